"""Which request a result answers, and what the records of releases up to 2.5 still prove."""

import json
from itertools import combinations_with_replacement
from uuid import UUID

import pytest

from exports.choices import Proof
from exports.contracts.connection import ProofTerms
from exports.delivery.evidence import (
    AboutToPublish,
    Evidence,
    Fenced,
    FileToPublish,
    Found,
    HistoryLost,
    Interrupted,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    decode,
    encode,
)
from exports.delivery.facts import Case, ExpectedFile, read_facts
from exports.delivery.proof_rules import Conclusion, evaluate_files
from exports.delivery.renames import is_rename_refused
from exports.delivery.tries import list_pending_files

FILE = ExpectedFile("a.csv", 10, "aa" * 32)
TERMS = ProofTerms(proofs=frozenset({Proof.SIZE, Proof.TAKEN, Proof.REFUSED}), immediate_pickup=True)
ABSENT = StatResult(found=Found.ABSENT)
RETRIES = Interrupted(step="publish")
GIVES_UP = Interrupted(step="deadline")


def intent(number: int) -> AboutToPublish:
    planned = FileToPublish(temporary=".a.part", final=FILE.name, before=ABSENT)
    return AboutToPublish(try_id=UUID(int=number), files=(planned,))


def result(number: int, reply: Reply = Reply.REFUSED, temporary: Found = Found.PRESENT, seconds: int = 0) -> Published:
    response = ServerResponse(reply=reply)
    file = PublishedFile(final=FILE.name, response=response, after=ABSENT, temporary=StatResult(found=temporary))
    return Published(try_id=UUID(int=number), files=(file,), seconds=seconds)


def conclude(*evidence: Evidence) -> Conclusion:
    return evaluate_files(Case(TERMS, (FILE,), evidence)).conclusion


def store_as_version_5(record: Evidence) -> Evidence:
    stored = json.loads(encode(record)) | {"schema_version": 5}
    stored.pop("try_id", None)
    return decode(json.dumps(stored))


def test_result_answers_only_its_own_intent() -> None:
    assert conclude(intent(1), result(1), intent(2), result(2)) is Conclusion.NOT_DELIVERED
    assert conclude(intent(1), intent(2), result(2), result(1)) is Conclusion.NOT_DELIVERED
    assert conclude(intent(1), result(1), intent(2), result(1, seconds=1)) is Conclusion.OUTCOME_UNKNOWN


@pytest.mark.parametrize("last", [result(2), result(2, Reply.NO_RESPONSE, Found.ABSENT), RETRIES])
def test_record_that_is_stored_twice_changes_nothing(last: Evidence) -> None:
    evidence: list[Evidence] = [intent(1), result(1), RETRIES, intent(2), last, Fenced(by_job_id=UUID(int=1))]
    facts = read_facts(Case(TERMS, (FILE,), evidence), FILE)

    for original, later in combinations_with_replacement(range(len(evidence)), 2):
        repeated = [*evidence[: later + 1], evidence[original], *evidence[later + 1 :]]
        assert read_facts(Case(TERMS, (FILE,), repeated), FILE) == facts


def test_only_a_try_without_a_result_is_pending() -> None:
    ended: list[Evidence] = [intent(1), result(1, Reply.NO_RESPONSE)]

    assert list_pending_files(ended) == []
    assert list_pending_files([*ended, intent(2)]) == list(intent(2).files)


def test_result_counts_although_a_rewind_has_lost_its_intent() -> None:
    case = Case(TERMS, (FILE,), [HistoryLost(), result(1, Reply.ACCEPTED)])

    assert read_facts(case, FILE).reply is Reply.ACCEPTED


@pytest.mark.parametrize(
    ("evidence", "conclusion"),
    [
        ([intent(1), result(1)], Conclusion.NOT_DELIVERED),
        ([intent(1), result(1, Reply.NO_RESPONSE, Found.ABSENT)], Conclusion.COMPLETED),
        ([RETRIES, intent(1), result(1)], Conclusion.NOT_DELIVERED),
        ([intent(1), result(1), RETRIES, GIVES_UP], Conclusion.NOT_DELIVERED),
        ([intent(1), result(1), RETRIES, intent(2), result(2, seconds=1), RETRIES, GIVES_UP], Conclusion.NOT_DELIVERED),
        ([intent(1), result(1), RETRIES, intent(2), result(2, Reply.ACCEPTED, Found.ABSENT)], Conclusion.COMPLETED),
        # The next try's intent may have been lost.
        ([intent(1), result(1), RETRIES], Conclusion.OUTCOME_UNKNOWN),
        ([intent(1), result(1), RETRIES, intent(2), result(2, seconds=1)], Conclusion.OUTCOME_UNKNOWN),
        ([intent(1), result(1), result(1), RETRIES, intent(2), GIVES_UP], Conclusion.OUTCOME_UNKNOWN),
    ],
)
def test_older_evidence_proves_only_what_is_beyond_doubt(evidence: list[Evidence], conclusion: Conclusion) -> None:
    older = [store_as_version_5(record) for record in evidence]

    assert conclude(*older) is conclusion
    assert is_rename_refused(older, FILE.name) == (conclusion is Conclusion.NOT_DELIVERED)


def test_current_worker_that_dies_between_two_tries_leaves_no_doubt() -> None:
    assert conclude(intent(1), result(1), RETRIES) is Conclusion.NOT_DELIVERED
