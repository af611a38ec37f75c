"""Tests for what each kind of record shows under a replacement's names (invariant I8)."""

from datetime import UTC, datetime
from uuid import UUID

import pytest

from exports.contracts.connection import ProofTerms
from exports.delivery.evidence import (
    Acknowledged,
    Binding,
    Evidence,
    Fenced,
    Found,
    LaterCheck,
    NameTaken,
    PartnerStatement,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    Unreadable,
)
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.recorded_files import read_recorded_files

FILES = (ExpectedFile("c1.csv", 204, "a" * 64), ExpectedFile("c1.csv.fin", 0, "b" * 64))
CASE = Case(ProofTerms(), FILES)
SEEN = StatResult(found=Found.PRESENT, size=204)
ABSENT = StatResult(found=Found.ABSENT)
YES = PartnerStatement(received=True, reference="Pia", observed_by="user:rosa", observed_at=datetime.now(UTC))


def result(reply: Reply, after: StatResult, name: str = "c1.csv") -> Published:
    return Published(files=(PublishedFile(final=name, response=ServerResponse(reply=reply), after=after),))


@pytest.mark.parametrize(
    ("evidence", "seen", "reported"),
    [
        pytest.param([NameTaken(files={"c1.csv": SEEN})], ["c1.csv"], [], id="name taken"),
        pytest.param([LaterCheck(files={"c1.csv": ABSENT, "c1.csv.fin": SEEN})], ["c1.csv.fin"], [], id="control file"),
        pytest.param([result(Reply.NO_RESPONSE, SEEN)], ["c1.csv"], [], id="seen after a lost response"),
        pytest.param([result(Reply.ACCEPTED, ABSENT)], [], ["c1.csv"], id="accepted"),
        pytest.param([Acknowledged(binding=Binding.KEY)], [], ["c1.csv"], id="acknowledged"),
        pytest.param(
            [LaterCheck(files={"c1.csv": SEEN}), LaterCheck(files={"c1.csv": ABSENT})], ["c1.csv"], [], id="collected"
        ),
        pytest.param([result(Reply.NO_RESPONSE, ABSENT), result(Reply.REFUSED, ABSENT)], [], [], id="never there"),
        pytest.param(
            [NameTaken(files={"c2.csv": SEEN}), result(Reply.ACCEPTED, SEEN, "c2.csv")], [], [], id="other name"
        ),
        pytest.param([Acknowledged(binding=Binding.ATTEMPT, accepted=False)], [], [], id="rejected"),
        pytest.param([YES, Unreadable()], [], [], id="an answer, and an unreadable record"),
    ],
)
def test_records_show_the_files_that_were_seen_or_reported(
    evidence: list[Evidence], seen: list[str], reported: list[str]
) -> None:
    recorded = read_recorded_files(evidence, CASE)

    assert (recorded.seen, recorded.reported) == (dict.fromkeys(seen, SEEN), set(reported))


def test_report_does_not_hide_what_was_seen() -> None:
    evidence: list[Evidence] = [LaterCheck(files={"c1.csv": SEEN}), Acknowledged(binding=Binding.KEY)]

    assert read_recorded_files(evidence, CASE).as_if_still_there == {"c1.csv": SEEN}


@pytest.mark.parametrize(
    ("immediate_pickup", "before", "reply", "temporary", "is_reported"),
    [
        pytest.param(True, [], Reply.NO_RESPONSE, ABSENT, True, id="picked up"),
        pytest.param(False, [], Reply.NO_RESPONSE, ABSENT, False, id="no immediate pickup"),
        pytest.param(True, [Fenced(by_job_id=UUID(int=1))], Reply.NO_RESPONSE, ABSENT, False, id="fenced"),
        pytest.param(True, [], Reply.REFUSED, ABSENT, False, id="refused"),
        pytest.param(True, [], Reply.NO_RESPONSE, SEEN, False, id="not renamed"),
    ],
)
def test_upload_that_is_gone_counts_only_where_it_proves_a_pickup(
    before: list[Evidence], reply: Reply, temporary: StatResult, *, immediate_pickup: bool, is_reported: bool
) -> None:
    file = PublishedFile(final="c1.csv", response=ServerResponse(reply=reply), after=ABSENT, temporary=temporary)
    case = Case(ProofTerms(immediate_pickup=immediate_pickup), FILES)

    assert bool(read_recorded_files([*before, Published(files=(file,))], case).reported) is is_reported
