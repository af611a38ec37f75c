"""Tests for serializing evidence records and for escaping untrusted text."""

import json
from datetime import UTC, datetime
from typing import get_args
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st

from exports.delivery.evidence import (
    MAX_DETAIL_LENGTH,
    AboutToPublish,
    AccessRevoked,
    Acknowledged,
    Binding,
    CleanedUp,
    Document,
    Evidence,
    Fenced,
    FileToPublish,
    Found,
    FoundByReplacement,
    HistoryLost,
    Interrupted,
    LaterCheck,
    NameTaken,
    NotPublished,
    NotPublishedReason,
    PartnerStatement,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    Unreadable,
    Upload,
    UploadStarted,
    decode,
    encode,
)
from exports.support.printable import MAX_TEXT_LENGTH, make_printable

STAT_RESULT = StatResult(found=Found.PRESENT, size=3, sha256="aa" * 32)
MANUAL_FIELDS = {"reference": "T-1", "observed_by": "user:ann", "observed_at": datetime(2026, 1, 1, tzinfo=UTC)}
RECORDS = [
    UploadStarted(uploads=(Upload(key="a", upload_id="a"),)),
    AboutToPublish(files=(FileToPublish(temporary=".a.part", final="a", before=STAT_RESULT),)),
    Published(
        files=(PublishedFile(final="a", response=ServerResponse(reply=Reply.REFUSED, code=4), after=STAT_RESULT),),
        seconds=0.5,
    ),
    NotPublished(reason=NotPublishedReason.DEADLINE, text="“slow”"),
    Interrupted(step="write", text="Größe"),
    LaterCheck(files={"a": STAT_RESULT}),
    FoundByReplacement(files={"a": STAT_RESULT}),
    NameTaken(files={"a": STAT_RESULT}),
    CleanedUp(),
    HistoryLost(),
    Fenced(by_job_id=UUID(int=1)),
    Acknowledged(binding=Binding.KEY, accepted=False),
    PartnerStatement(received=True, size=3, **MANUAL_FIELDS),
    AccessRevoked(**MANUAL_FIELDS),
    Document(**MANUAL_FIELDS, note="see page 2"),
    Unreadable(text="?"),
]


@pytest.mark.parametrize("record", RECORDS, ids=lambda each: each.kind)
def test_evidence_record_survives_a_serialization_round_trip(record: Evidence) -> None:
    assert decode(encode(record)) == record


@pytest.mark.parametrize("note", ["The partner cannot tell whether the file arrived.", "see page 2"])
def test_undecided_answer_of_an_earlier_release_is_told_from_a_note(note: str) -> None:
    stored = Document(**MANUAL_FIELDS, note=note).model_dump(mode="json", exclude={"is_partner_answer"})

    record = decode(json.dumps(stored | {"schema_version": 3}))

    assert record == Document(**MANUAL_FIELDS, note=note, is_partner_answer="cannot tell" in note)


def test_every_evidence_type_has_an_example() -> None:
    assert {type(each) for each in RECORDS} == set(get_args(Evidence))


@given(st.text() | st.sampled_from(["{}", "[]", '{"kind": "published"}', "9" * (MAX_DETAIL_LENGTH + 1)]))
def test_invalid_evidence_record_is_decoded_as_unreadable(text: str) -> None:
    assert isinstance(decode(text), Unreadable)


@given(st.binary(max_size=3 * MAX_TEXT_LENGTH) | st.text(max_size=2 * MAX_TEXT_LENGTH))
def test_untrusted_text_is_truncated_and_made_printable(raw: bytes | str) -> None:
    shown = make_printable(raw)

    assert len(shown) <= MAX_TEXT_LENGTH
    assert shown.isprintable()
    assert make_printable(shown) == shown


@pytest.mark.parametrize(
    ("raw", "shown"),
    [
        ("no\nspace", "no␊space"),
        (b"\xff full", "� full"),
        ("\u202egnp.exe", "<U+202E>gnp.exe"),
        ("\x1b[2Jgone", "␛[2Jgone"),
        ("Größe 3 MB", "Größe 3 MB"),
    ],
)
def test_control_characters_are_escaped(raw: bytes | str, shown: str) -> None:
    record = Interrupted(step="write", text=raw)

    assert record.text == shown
