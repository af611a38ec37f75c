"""What each combination of facts proves, and what the partner's word and the asker change about it."""

from dataclasses import replace
from datetime import UTC, datetime
from itertools import product
from uuid import UUID

import pytest

from exports.contracts.contract import Contract
from exports.contracts.delivery import IfNameTaken, Publishing
from exports.delivery.verdicts import proof_rules
from exports.delivery.verdicts.evidence import (
    AboutToPublish,
    AccessRevoked,
    Acknowledged,
    Binding,
    Evidence,
    Fenced,
    FileToPublish,
    Found,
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
)
from exports.delivery.verdicts.facts import After, Before, Case, ExpectedFile, Facts, Temporary, read_facts
from exports.delivery.verdicts.proof_rules import Conclusion, Evaluator, apply_rules, evaluate, find_obstacle

HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
CONTRACT = Contract(host="partner.example", user="acme", columns=("email",), host_keys=(HOST_KEY,), folder="/in")
FILE = ExpectedFile("contacts-k1.csv", 10, "aa" * 32)
MARKER = ExpectedFile("contacts-k1.csv.ready", 0, "bb" * 32)
NOW = datetime(2026, 1, 1, tzinfo=UTC)

ABSENT, HIDDEN, SILENT = (StatResult(found=each) for each in (Found.ABSENT, Found.HIDDEN, Found.NO_RESPONSE))
OURS = StatResult(found=Found.PRESENT, size=FILE.size)
OURS_BY_CONTENT = StatResult(found=Found.PRESENT, size=FILE.size, sha256=FILE.sha256)
OTHER_FILE = StatResult(found=Found.PRESENT, size=99, sha256="cc" * 32)

BOOLS = (False, True)
EVERY_COMBINATION = [
    Facts(*each) for each in product(BOOLS, BOOLS, Reply, Before, After, Temporary, BOOLS, BOOLS, BOOLS)
]


def expect(facts: Facts) -> Conclusion:
    """State the table once more, as conditions for each outcome instead of rows in order."""
    accepted, free = facts.reply is Reply.ACCEPTED, facts.before is Before.FREE
    gone = facts.after is After.GONE
    taken = free and gone and facts.temporary is Temporary.GONE
    proofs = (
        accepted and facts.accepted_is_delivered and (facts.after is After.HIDDEN or (facts.directly and gone)),
        facts.after is After.OURS_BY_CONTENT and facts.before is not Before.UNKNOWN,
        facts.after is After.OURS_BY_SIZE and free,
        taken and accepted,
        taken and facts.reply is Reply.NO_RESPONSE and facts.immediate_pickup and facts.checked_in_time,
    )
    untouched = facts.temporary is Temporary.PRESENT and (facts.after is After.AS_BEFORE or (free and gone))
    if not facts.announced or (facts.reply in (Reply.REFUSED, Reply.NOT_SENT) and untouched and not any(proofs)):
        return Conclusion.NOT_DELIVERED
    return Conclusion.COMPLETED if any(proofs) else Conclusion.OUTCOME_UNKNOWN


def test_every_combination_of_facts_has_the_outcome_that_its_facts_prove() -> None:
    assert [each for each in EVERY_COMBINATION if apply_rules(each).conclusion is not expect(each)] == []


@pytest.mark.parametrize("rule", proof_rules.RULES, ids=lambda rule: rule.name)
def test_no_row_can_be_left_out(rule: proof_rules.Rule, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(proof_rules, "ROWS", tuple(each for each in proof_rules.RULES if each is not rule))

    assert any(apply_rules(each).conclusion is not expect(each) for each in EVERY_COMBINATION)


def plan(before: StatResult = ABSENT, *, directly: bool = False) -> AboutToPublish:
    return AboutToPublish(files=(FileToPublish(temporary=".t", final=FILE.name, before=before),), directly=directly)


def result(
    reply: Reply,
    after: StatResult = ABSENT,
    temporary: StatResult = SILENT,
    *,
    name: str = FILE.name,
    seconds: float = 0,
) -> Published:
    file = PublishedFile(final=name, response=ServerResponse(reply=reply), after=after, temporary=temporary)
    return Published(files=(file,), seconds=seconds)


def conclude(*evidence: Evidence, evaluator: Evaluator = Evaluator.ATTEMPT, **changes: object) -> Conclusion:
    contract = CONTRACT.model_copy(update=changes)
    return evaluate(Case(contract, (FILE,), evidence), evaluator).conclusion


COMPLETED, UNKNOWN, NOT_DELIVERED = Conclusion.COMPLETED, Conclusion.OUTCOME_UNKNOWN, Conclusion.NOT_DELIVERED
PRESENT = StatResult(found=Found.PRESENT)


@pytest.mark.parametrize(
    ("evidence", "outcome"),
    [
        ([plan(), result(Reply.ACCEPTED, OURS)], COMPLETED),
        ([plan(), result(Reply.NO_RESPONSE, OURS)], COMPLETED),
        ([plan(), result(Reply.ACCEPTED, StatResult(found=Found.PRESENT))], COMPLETED),  # the server tells no sizes
        ([plan(), result(Reply.ACCEPTED, OTHER_FILE)], UNKNOWN),
        ([plan(), result(Reply.ACCEPTED, ABSENT, ABSENT)], COMPLETED),
        ([plan(), result(Reply.NO_RESPONSE, ABSENT, ABSENT)], UNKNOWN),
        ([plan(), result(Reply.REFUSED, ABSENT, PRESENT)], NOT_DELIVERED),
        ([plan(), result(Reply.NO_RESPONSE), plan(), result(Reply.REFUSED, ABSENT, PRESENT)], UNKNOWN),
        ([plan(), plan(), result(Reply.REFUSED, ABSENT, PRESENT)], UNKNOWN),  # one answer was never recorded
        ([plan(), result(Reply.ACCEPTED, OURS), LaterCheck(files={FILE.name: ABSENT})], COMPLETED),
        ([plan(OTHER_FILE), result(Reply.ACCEPTED, OURS)], UNKNOWN),  # a size cannot show that a file was replaced
        ([plan(OTHER_FILE), result(Reply.ACCEPTED, OURS_BY_CONTENT)], COMPLETED),
        ([plan(OURS_BY_CONTENT), result(Reply.ACCEPTED, OURS_BY_CONTENT)], UNKNOWN),
        ([plan(directly=True), result(Reply.NO_RESPONSE, OURS)], UNKNOWN),  # it may be incomplete
        ([plan(directly=True), result(Reply.ACCEPTED, OURS)], COMPLETED),
        ([plan()], UNKNOWN),
        ([], NOT_DELIVERED),
        ([NotPublished(reason=NotPublishedReason.NAME_TAKEN)], Conclusion.FINAL_NAME_OCCUPIED),
        ([NotPublished(reason=NotPublishedReason.ORIGINAL_DELIVERED)], Conclusion.ORIGINAL_DELIVERED),
    ],
)
def test_recorded_evidence_proves(evidence: list[Evidence], outcome: Conclusion) -> None:
    assert conclude(*evidence) is outcome


@pytest.mark.parametrize(
    ("proof", "pattern", "after_fence"),
    [
        (result(Reply.NO_RESPONSE, ABSENT, ABSENT), "{key}.csv", UNKNOWN),
        (result(Reply.NO_RESPONSE, OURS), "{key}.csv", COMPLETED),
        (result(Reply.NO_RESPONSE, OURS), "people.csv", UNKNOWN),
        (LaterCheck(files={FILE.name: OURS_BY_CONTENT}), "{key}.csv", COMPLETED),
        (LaterCheck(files={FILE.name: OURS_BY_CONTENT}), "people.csv", UNKNOWN),
    ],
)
def test_fence_discounts_only_later_ambiguous_evidence(proof: Evidence, pattern: str, after_fence: Conclusion) -> None:
    fence = Fenced(by_job_id=UUID(int=1))
    assert conclude(plan(), proof, fence, file_name=pattern, immediate_pickup=True) is COMPLETED
    assert conclude(plan(), fence, proof, file_name=pattern, immediate_pickup=True) is after_fence


@pytest.mark.parametrize(
    ("reply", "after", "outcome"),
    [
        (Reply.ACCEPTED, OURS_BY_CONTENT, COMPLETED),
        (Reply.NO_RESPONSE, OURS_BY_CONTENT, UNKNOWN),
        (Reply.ACCEPTED, OURS, UNKNOWN),
    ],
)
def test_identical_overwrite_needs_response_and_read_back(reply: Reply, after: StatResult, outcome: Conclusion) -> None:
    assert conclude(plan(OURS_BY_CONTENT), result(reply, after), if_name_taken=IfNameTaken.OVERWRITE) is outcome


def test_a_file_that_is_gone_without_an_answer_was_taken_only_where_files_are_taken_at_once_and_soon() -> None:
    gone: list[Evidence] = [plan(), result(Reply.NO_RESPONSE, ABSENT, ABSENT, seconds=3_600)]
    late: list[Evidence] = [plan(), result(Reply.NO_RESPONSE, ABSENT, ABSENT, seconds=3_601)]

    assert conclude(*gone, immediate_pickup=True) is COMPLETED
    assert conclude(*late, immediate_pickup=True) is UNKNOWN


def test_where_nothing_may_be_looked_at_the_answer_counts_only_if_agreed() -> None:
    hidden: list[Evidence] = [plan(HIDDEN), result(Reply.ACCEPTED, HIDDEN)]

    assert conclude(*hidden) is UNKNOWN
    assert conclude(*hidden, accepted_is_delivered=True) is COMPLETED


def test_a_data_file_without_its_marker_is_not_a_complete_delivery() -> None:
    files = tuple(FileToPublish(temporary=".t", final=each.name, before=ABSENT) for each in (FILE, MARKER))
    data = PublishedFile(final=FILE.name, response=ServerResponse(reply=Reply.ACCEPTED), after=OURS)
    marker = PublishedFile(final=MARKER.name, response=ServerResponse(reply=Reply.NO_RESPONSE), after=SILENT)
    evidence: list[Evidence] = [AboutToPublish(files=files), Published(files=(data, marker))]
    case = Case(CONTRACT, (FILE, MARKER), evidence)

    assert evaluate(case, Evaluator.ATTEMPT).conclusion is UNKNOWN
    found = LaterCheck(files={MARKER.name: StatResult(found=Found.PRESENT, size=0)})
    assert evaluate(replace(case, evidence=[*evidence, found]), Evaluator.RECOVERY).conclusion is COMPLETED


UNSURE: list[Evidence] = [plan(), result(Reply.NO_RESPONSE, ABSENT, ABSENT)]
RECEIVED = PartnerStatement(received=True, sha256=FILE.sha256, reference="T-1", observed_by="user:ann", observed_at=NOW)
VAGUE = RECEIVED.model_copy(update={"sha256": None, "size": FILE.size})
DENIED = RECEIVED.model_copy(update={"received": False, "sha256": None})
REVOKED = AccessRevoked(reference="T-2", observed_by="user:ann", observed_at=NOW)
YES = Acknowledged(binding=Binding.ATTEMPT)
NO = Acknowledged(binding=Binding.ATTEMPT, accepted=False)


@pytest.mark.parametrize(
    ("evidence", "outcome"),
    [
        ([*UNSURE, YES], COMPLETED),
        ([*UNSURE, YES, NO], UNKNOWN),
        ([plan(), result(Reply.ACCEPTED, OURS), NO], UNKNOWN),
        ([YES], UNKNOWN),  # of a file that was never published
        ([*UNSURE, Acknowledged(binding=Binding.KEY)], UNKNOWN),
        ([*UNSURE, RECEIVED], COMPLETED),
        ([*UNSURE, RECEIVED.model_copy(update={"lacks_control_files": True})], UNKNOWN),
        ([*UNSURE, VAGUE], UNKNOWN),
        ([*UNSURE, RECEIVED, DENIED], UNKNOWN),
        ([*UNSURE, DENIED], UNKNOWN),
        ([*UNSURE, DENIED.model_copy(update={"sha256": FILE.sha256})], UNKNOWN),
        ([plan(), result(Reply.ACCEPTED, OURS), VAGUE], COMPLETED),
        ([*UNSURE, DENIED, REVOKED], NOT_DELIVERED),
        ([plan(), result(Reply.ACCEPTED, OURS), DENIED, REVOKED], UNKNOWN),
        ([plan(), result(Reply.REFUSED, ABSENT, PRESENT), VAGUE], UNKNOWN),
    ],
)
def test_the_partners_word_counts_more_and_a_contradiction_is_left_to_a_person(
    evidence: list[Evidence], outcome: Conclusion
) -> None:
    assert conclude(*evidence, evaluator=Evaluator.USER, acknowledgment_name="{name}.ok") is outcome


@pytest.mark.parametrize(
    ("evaluator", "evidence", "changes", "outcome"),
    [
        (Evaluator.RECOVERY, [plan(), result(Reply.REFUSED, ABSENT, PRESENT)], {}, UNKNOWN),
        (Evaluator.RECOVERY, [], {}, NOT_DELIVERED),
        (Evaluator.RECOVERY, [*UNSURE, RECEIVED], {}, UNKNOWN),
        (Evaluator.RECOVERY, [plan(), LaterCheck(files={FILE.name: OURS})], {}, COMPLETED),
        (Evaluator.ACKNOWLEDGER, [*UNSURE, YES], {"acknowledgment_name": "{name}.ok"}, UNKNOWN),
        (
            Evaluator.ACKNOWLEDGER,
            [*UNSURE, YES],
            {"acknowledgment_name": "{name}.ok", "acknowledgment_completes": True},
            COMPLETED,
        ),
        (
            Evaluator.ACKNOWLEDGER,
            [plan(), result(Reply.ACCEPTED, OURS)],
            {"acknowledgment_name": "{name}.ok", "acknowledgment_completes": True},
            UNKNOWN,
        ),
        (Evaluator.USER, [NotPublished(reason=NotPublishedReason.NAME_TAKEN)], {}, UNKNOWN),
    ],
)
def test_nobody_concludes_more_than_their_place_allows(
    evaluator: Evaluator, evidence: list[Evidence], changes: dict[str, object], outcome: Conclusion
) -> None:
    assert conclude(*evidence, evaluator=evaluator, **changes) is outcome


@pytest.mark.parametrize(
    ("found", "changes", "reason"),
    [
        (ABSENT, {}, None),
        (HIDDEN, {}, None),
        (OTHER_FILE, {}, NotPublishedReason.NAME_TAKEN),
        (OTHER_FILE, {"may_overwrite": True}, None),
        (OURS_BY_CONTENT, {"original": FILE}, NotPublishedReason.ORIGINAL_DELIVERED),
        (OURS_BY_CONTENT, {"original": FILE, "may_overwrite": True}, NotPublishedReason.ORIGINAL_DELIVERED),
        (OURS, {"original": FILE}, NotPublishedReason.NAME_TAKEN),  # its size alone identifies no file
        (ABSENT, {"original_acknowledged": True}, NotPublishedReason.ORIGINAL_DELIVERED),
    ],
)
def test_what_stands_under_the_final_name_decides_whether_to_publish(
    found: StatResult, changes: dict[str, object], reason: NotPublishedReason | None
) -> None:
    case = replace(Case(CONTRACT, (FILE,)), **changes)  # type: ignore[arg-type]

    assert find_obstacle(case, {FILE.name: found}) is reason


def test_an_acknowledgment_of_the_original_keeps_its_replacement_from_being_published() -> None:
    contract = CONTRACT.model_copy(update={"acknowledgment_name": "{name}.ok"})
    case = Case(contract, (FILE,), [Acknowledged(binding=Binding.ORIGINAL)], original=FILE)

    assert find_obstacle(case, {FILE.name: ABSENT}) is NotPublishedReason.ORIGINAL_DELIVERED
    assert find_obstacle(replace(case, evidence=[]), {}) is None


def test_a_statement_proves_a_replacement_only_where_it_cannot_mean_the_original() -> None:
    case = Case(CONTRACT, (FILE,), [*UNSURE, RECEIVED])

    assert evaluate(replace(case, original=FILE), Evaluator.USER).conclusion is UNKNOWN
    assert evaluate(replace(case, original=replace(FILE, sha256="dd" * 32)), Evaluator.USER).conclusion is COMPLETED


def test_the_reason_names_what_is_missing_only_of_a_file_that_arrived_and_a_cause_only_where_there_is_one() -> None:
    both = Case(CONTRACT, (FILE, MARKER), [plan()])
    interrupted = Case(CONTRACT, (FILE,), [Interrupted(step="writing")])

    assert evaluate(both, Evaluator.ATTEMPT).reason == proof_rules.UNPROVEN.reason
    assert evaluate(interrupted, Evaluator.ATTEMPT).reason == proof_rules.RULES[0].verdict.reason


def test_a_file_written_directly_and_gone_counts_like_one_nobody_may_look_at() -> None:
    contract = CONTRACT.model_copy(update={"publishing": Publishing.DIRECT})
    case = Case(contract, (FILE,), [plan(directly=True), result(Reply.ACCEPTED, ABSENT)])

    assert read_facts(case, FILE).directly
    assert evaluate(case, Evaluator.ATTEMPT).conclusion is UNKNOWN
