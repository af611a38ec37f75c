"""Reconciles many exports at once, using a partner's list of received files.

The proof rules and the SQL statement are the same as for reconciling one export.
"""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Final, TypedDict
from uuid import UUID

from django.db.models import QuerySet

from exports.actions.bulk_action import BUSY
from exports.delivery.evidence import Document, PartnerStatement
from exports.delivery.facts import Case
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.delivery.statements import describe_differences, find_current_statement, find_differences
from exports.models import BulkAction, BulkActionItem, ExportJob
from exports.queries.delivery_case import add_lookalikes, load_cases, load_evidence
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, append_record, find_event, reconcile_outcome
from reconciliation.partner_list import ListedFile

BATCH_SIZE: Final = 500


class Group(StrEnum):
    """The category of an export in a bulk reconciliation.

    The category depends on how the partner's list compares with the export's delivery evidence.

    Attributes:
        DISPUTED: The file is on the list, but the export is recorded as failed. Only a correction changes that.
        DIFFERENT: The listed file has another size or hash. The answer is saved, and the status stays.
        NAMED: The file's name is on the list, but the list does not prove that the partner received the
            correct content.
        MISSING: The file's name is not on the list, and the evidence proves neither outcome.
        UNCLEAR: The file's entry in the list is ambiguous or contradicts the evidence, or there is nothing to
            reconcile.
    """

    DISPUTED = "disputed"
    DIFFERENT = "different"
    DELIVERED = "delivered"
    NOT_DELIVERED = "not_delivered"
    NAMED = "named"
    MISSING = "missing"
    UNCLEAR = "unclear"


STATUS_BY_GROUP: Final = {
    Group.DELIVERED: Status.COMPLETED,
    Group.NAMED: Status.COMPLETED,
    Group.NOT_DELIVERED: Status.FAILED,
    Group.MISSING: Status.FAILED,
}
"""The status that a bulk reconciliation assigns to the exports in each `Group`.

Exports in the `UNCLEAR` group are skipped.
"""
PROVED: Final = frozenset({Group.DELIVERED, Group.NOT_DELIVERED})
"""The bulk reconciliation groups whose exports have a proven outcome.

Exports in the `NAMED` and `MISSING` groups lack proof, so the user must confirm them explicitly.
"""

# Results of items that were not reconciled. The result of a reconciled item is its new status.
SKIPPED = "Skipped"
ANSWER_SAVED = "AnswerSaved"
DIFFERENCE_SAVED = "DifferenceSaved"
CHANGED = "ChangedMeanwhile"


class Proposal(TypedDict):
    """The proposed outcome for one export in a bulk reconciliation, stored as JSON.

    Attributes:
        size: The file size that the partner reported in its list of received files.
        sha256: The file hash from the same list.
    """

    group: str
    reason: str
    reference: str
    attempt_id: str
    evidence_count: int
    size: int | None
    sha256: str | None


def find_other_failures(action: BulkAction) -> QuerySet[ExportJob]:
    """Return the partner's exports that were not chosen, and that its list could show to be wrongly recorded."""
    failures = ExportJob.objects.filter(
        destination_id__in=action.items.values("job__destination_id"),
        status=Status.FAILED,
        failure_reason=FailureReason.NOT_DELIVERED,
    )
    return failures.exclude(id__in=action.items.values("job_id"))


def add_listed_failures(action: BulkAction, listed: Mapping[str, set[ListedFile]]) -> None:
    """Add the failed exports that the partner has listed, because someone might otherwise send them again."""
    failures = find_other_failures(action).filter(expected_file_name__in=listed).order_by("created_at")
    items = [BulkActionItem(action=action, job=job) for job in failures]
    BulkActionItem.objects.bulk_create(items, ignore_conflicts=True)


def classify_exports(action: BulkAction, listed: Mapping[str, set[ListedFile]], reference: str) -> None:
    """Classify each export in a bulk reconciliation, and store a proposed outcome for the user to confirm.

    Args:
        action: An unconfirmed bulk action.
        listed: The partner's list of received files, keyed by file name.
    """
    items = list(action.items.order_by("id").values_list("id", "job_id"))
    for start in range(0, len(items), BATCH_SIZE):
        batch = {job_id: item_id for item_id, job_id in items[start : start + BATCH_SIZE]}
        jobs = list(ExportJob.objects.filter(id__in=batch))
        cases = load_cases(jobs)
        proposals = [_build_proposal(job, cases[job.id], listed, action, reference) for job in jobs]
        changed = [
            BulkActionItem(id=batch[job.id], proposal=proposal) for job, proposal in zip(jobs, proposals, strict=True)
        ]
        BulkActionItem.objects.bulk_update(changed, ["proposal"])


def _build_proposal(
    job: ExportJob, case: Case | None, listed: Mapping[str, set[ListedFile]], action: BulkAction, reference: str
) -> Proposal:
    statements = []
    if case is not None:
        if find_current_statement(case.evidence):  # Unlike a list, a saved answer may lack the file's name.
            case = add_lookalikes(job, case)
        sent = case.files[0]
        statements = [_make_statement(sent.name, file, action, reference) for file in listed.get(sent.name, ())]
        matching = [statement for statement in statements if not find_differences(statement, sent)]
        if case.namesakes and matching:  # a reused name is listed once for each delivery
            statements = matching

    statement = statements[0] if statements else None
    if len(statements) > 1:
        group, reason = Group.UNCLEAR, "The partner's list names this file twice, with different sizes or content."
    elif case and job.status == Status.OUTCOME_UNKNOWN:
        group, reason = _choose_group(case, statement)
    elif case and statement and job.failure_reason == FailureReason.NOT_DELIVERED:
        group, reason = _classify_failure(case, statement)
    else:
        group, reason = Group.UNCLEAR, "There is nothing to reconcile."
    return {
        "group": group,
        "reason": reason,
        "reference": reference,
        "attempt_id": str(job.attempt_id),
        "evidence_count": len(case.evidence) if case else 0,
        "size": statement.size if statement else None,
        "sha256": statement.sha256 if statement else None,
    }


def _group_difference(case: Case) -> Group:
    if case.namesakes or case.original:  # The listed file may be another export's, so it is no answer about this one.
        return Group.UNCLEAR
    return Group.DIFFERENT


def _classify_failure(case: Case, statement: PartnerStatement) -> tuple[Group, str]:
    if difference := describe_differences(statement, case.files[0]):
        return _group_difference(case), f"It is recorded as failed, but a file of its name is listed. {difference}"
    is_identified = evaluate(case.with_evidence(statement), Evaluator.USER).conclusion is Conclusion.COMPLETED
    if (case.namesakes or case.original) and not is_identified:
        return Group.UNCLEAR, "It is recorded as failed. The listed file may be another export's, of the same name."
    return Group.DISPUTED, "Do not send it again. The answer is saved, and the record then waits for a correction."


def _classify_unlisted(case: Case) -> tuple[Group, str]:
    verdict = evaluate(case, Evaluator.USER)
    if verdict.conclusion is Conclusion.COMPLETED:
        return Group.DELIVERED, verdict.reason
    if verdict.conclusion is Conclusion.NOT_DELIVERED:
        return Group.NOT_DELIVERED, verdict.reason
    saved = find_current_statement(case.evidence)
    if saved and saved.received:  # The list may be older than that answer, or incomplete.
        return Group.UNCLEAR, "This file is not in the list, but a saved answer says that the partner has a file."
    return Group.MISSING, "This file is not in the partner's list."


def _choose_group(case: Case, statement: PartnerStatement | None) -> tuple[Group, str]:
    if statement is None:
        return _classify_unlisted(case)
    if difference := describe_differences(statement, case.files[0]):
        return _group_difference(case), difference
    verdict = evaluate(case.with_evidence(statement), Evaluator.USER)
    if verdict.conclusion is Conclusion.COMPLETED:
        return Group.DELIVERED, verdict.reason
    if case.namesakes:
        return Group.UNCLEAR, "Several deliveries used this name, and the partner's list does not identify this one."
    verdict_with_hash = evaluate(
        case.with_evidence(statement.model_copy(update={"sha256": case.files[0].sha256})), Evaluator.USER
    )
    if verdict_with_hash.conclusion is Conclusion.COMPLETED:
        return Group.NAMED, "The partner has a file of this name, but its list does not identify the content."
    return Group.UNCLEAR, verdict_with_hash.reason


def _make_statement(
    name: str | None, file: ListedFile, action: BulkAction, reference: str, *, received: bool = True
) -> PartnerStatement:
    return PartnerStatement(
        received=received,
        reference=reference,
        observed_by=action.requested_by,
        observed_at=action.created_at,
        name=name,
        size=file.size,
        sha256=file.sha256,
    )


def choose_groups(action: BulkAction, groups: Sequence[Group]) -> None:
    """Limit a bulk reconciliation to the exports in `groups`, and mark the rest as skipped."""
    action.items.exclude(proposal__group__in=groups).update(outcome=SKIPPED)


def reconcile_item(item: BulkActionItem) -> str:
    """Record the proposed outcome for one export in a bulk reconciliation.

    Return the export's new status, or the reason why the status was not changed. This function is
    idempotent.
    """
    proposal: Proposal = item.proposal
    action = item.action
    job = item.job
    group = Group(proposal["group"])
    attempt_id = UUID(proposal["attempt_id"])
    record = _make_record(job, group, action, proposal)
    evidence = load_evidence(job)
    is_recorded = record in evidence
    if group is Group.DISPUTED:
        if not is_recorded:
            append_record(job.id, attempt_id, record)
        return ANSWER_SAVED
    if group is Group.DIFFERENT and is_recorded:
        return DIFFERENCE_SAVED
    if job.status != Status.OUTCOME_UNKNOWN and is_recorded:  # An earlier run crashed before saving its result.
        event = find_event(job, EventKind.RECONCILED)
        return str(job.status) if event and event.observed_by == action.requested_by else CHANGED
    expected_count = proposal["evidence_count"]
    if is_recorded:
        expected_count += 1
    if job.attempt_id != attempt_id or len(evidence) != expected_count:
        return CHANGED
    if not is_recorded and not append_record(job.id, attempt_id, record):
        return CHANGED
    if group is Group.DIFFERENT:
        return DIFFERENCE_SAVED
    return _record_outcome(item, STATUS_BY_GROUP[group], attempt_id)


def _record_outcome(item: BulkActionItem, status: Status, attempt_id: UUID) -> str:
    proposal: Proposal = item.proposal
    action = item.action
    job = item.job
    decision = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=attempt_id,
        found_status=Status.OUTCOME_UNKNOWN,
        status=status,
        failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
        evidence_count=proposal["evidence_count"] + 1,
        decided_by=action.requested_by,
        evidence_ref=proposal["reference"],
        reason=action.reason,
    )
    result = reconcile_outcome(decision, proposal["reason"])
    if result is DecisionResult.RECORDED:
        return str(status)
    if result is DecisionResult.NO_RESPONSE:
        return BUSY
    return CHANGED


def _make_record(job: ExportJob, group: Group, action: BulkAction, proposal: Proposal) -> PartnerStatement | Document:
    """Build the delivery evidence for one export in a bulk reconciliation.

    The evidence is normally a `PartnerStatement`, based on the partner's list of received files.

    If the export's outcome is already proved and the partner listed neither a size nor a hash, return a
    `Document` instead. It contains only a reference, such as a ticket number.
    """
    file = ListedFile(proposal["size"], proposal["sha256"])
    if group in {Group.NAMED, Group.DISPUTED} or file != ListedFile():
        return _make_statement(job.expected_file_name, file, action, proposal["reference"])
    if group is Group.MISSING:
        return _make_statement(None, file, action, proposal["reference"], received=False)
    return Document(reference=proposal["reference"], observed_by=action.requested_by, observed_at=action.created_at)
