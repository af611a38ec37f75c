"""Evidence as it is stored: every record comes back equal, and anything else is shown and proves nothing."""

from datetime import UTC, datetime
from typing import get_args
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st

from exports.delivery.verdicts.evidence import (
    MAX_DETAIL_LENGTH,
    AboutToPublish,
    AccessRevoked,
    Acknowledged,
    Binding,
    Document,
    Evidence,
    Fenced,
    FileToPublish,
    Found,
    HistoryLost,
    Interrupted,
    LaterCheck,
    NotPublished,
    NotPublishedReason,
    PartnerStatement,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    Unreadable,
    decode,
    encode,
)
from exports.printable import MAX_TEXT_LENGTH, make_printable

SIGHTING = StatResult(found=Found.PRESENT, size=3, sha256="aa" * 32)
PERSON = {"reference": "T-1", "observed_by": "user:ann", "observed_at": datetime(2026, 1, 1, tzinfo=UTC)}
RECORDS = [
    AboutToPublish(files=(FileToPublish(temporary=".a.part", final="a", before=SIGHTING),)),
    Published(
        files=(PublishedFile(final="a", response=ServerResponse(reply=Reply.REFUSED, code=4), after=SIGHTING),),
        seconds=0.5,
    ),
    NotPublished(reason=NotPublishedReason.DEADLINE, text="“slow”"),
    Interrupted(step="write", text="Größe"),
    LaterCheck(files={"a": SIGHTING}),
    HistoryLost(),
    Fenced(by_job_id=UUID(int=1)),
    Acknowledged(binding=Binding.KEY, accepted=False),
    PartnerStatement(received=True, size=3, **PERSON),
    AccessRevoked(**PERSON),
    Document(**PERSON, note="see page 2"),
    Unreadable(text="?"),
]


@pytest.mark.parametrize("record", RECORDS, ids=lambda each: each.kind)
def test_every_record_is_read_back_as_it_was_written(record: Evidence) -> None:
    assert decode(encode(record)) == record


def test_every_kind_of_record_is_tried() -> None:
    assert {type(each) for each in RECORDS} == set(get_args(Evidence))


@given(st.text() | st.sampled_from(["{}", "[]", '{"kind": "published"}', "9" * (MAX_DETAIL_LENGTH + 1)]))
def test_anything_else_is_unreadable(text: str) -> None:
    assert isinstance(decode(text), Unreadable)


@given(st.binary(max_size=3 * MAX_TEXT_LENGTH) | st.text(max_size=2 * MAX_TEXT_LENGTH))
def test_a_strangers_text_is_bounded_and_printable(raw: bytes | str) -> None:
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
def test_control_characters_are_shown_as_marks(raw: bytes | str, shown: str) -> None:
    record = Interrupted(step="write", text=raw)

    assert record.text == shown
