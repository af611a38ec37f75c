"""Reconciles many exports at once, using a partner's list of received files.

The proof rules and the SQL statement are the same as for reconciling one export.
"""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Final, TypedDict
from uuid import UUID

from exports.actions.bulk_action import BUSY
from exports.delivery.evidence import Document, PartnerStatement
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import BulkAction, BulkActionItem, ExportJob
from exports.queries.delivery_case import load_cases, load_evidence
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, append_record, find_event, reconcile_outcome
from reconciliation.partner_list import ListedFile

BATCH_SIZE: Final = 500


class Group(StrEnum):
    """The category of an export in a bulk reconciliation.

    The category depends on how the partner's list compares with the export's delivery evidence.

    Attributes:
        NAMED: The file's name is on the list, but the list does not prove that the partner received the
            correct content.
        MISSING: The file's name is not on the list, and the evidence proves neither outcome.
        UNCLEAR: The file's entry in the list is ambiguous or contradicts the evidence, or there is nothing to
            reconcile.
    """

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
        proposals = [_propose(job, cases[job.id], listed, action, reference) for job in jobs]
        changed = [
            BulkActionItem(id=batch[job.id], proposal=proposal) for job, proposal in zip(jobs, proposals, strict=True)
        ]
        BulkActionItem.objects.bulk_update(changed, ["proposal"])


def _propose(
    job: ExportJob, case: Case | None, listed: Mapping[str, set[ListedFile]], action: BulkAction, reference: str
) -> Proposal:
    if case is None or job.status != Status.OUTCOME_UNKNOWN:
        group = Group.UNCLEAR
        reason = "There is nothing to reconcile."
        file = None
    else:
        entries = listed.get(case.files[0].name, set())
        if case.namesakes:  # a reused name is listed once for each delivery
            entries = {each for each in entries if not _find_difference(each, case.files[0])} or entries
        file = next(iter(entries)) if len(entries) == 1 else None
        group, reason = _classify(case, entries, _make_statement(file, action, reference) if file else None)
    return {
        "group": group,
        "reason": reason,
        "reference": reference,
        "attempt_id": str(job.attempt_id),
        "evidence_count": len(case.evidence) if case else 0,
        "size": file.size if file else None,
        "sha256": file.sha256 if file else None,
    }


def _classify(case: Case, entries: set[ListedFile], statement: PartnerStatement | None) -> tuple[Group, str]:
    if len(entries) > 1:
        return Group.UNCLEAR, "The partner's list names this file twice, with different sizes or content."
    if statement is None:
        verdict = evaluate(case, Evaluator.USER)
        proved = {Conclusion.COMPLETED: Group.DELIVERED, Conclusion.NOT_DELIVERED: Group.NOT_DELIVERED}
        if (group := proved.get(verdict.conclusion)) is not None:
            return group, verdict.reason
        return Group.MISSING, "This file is not in the partner's list."
    if difference := _find_difference(statement, case.files[0]):
        return Group.UNCLEAR, difference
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


def _find_difference(statement: PartnerStatement | ListedFile, expected: ExpectedFile) -> str:
    if statement.sha256 not in (None, expected.sha256.lower()):
        return "The partner has a file of this name with other content."
    if statement.size not in (None, expected.size):
        return f"The partner's file has {statement.size:,} bytes, ours has {expected.size:,}."
    return ""


def _make_statement(file: ListedFile, action: BulkAction, reference: str, *, received: bool = True) -> PartnerStatement:
    return PartnerStatement(
        received=received,
        reference=reference,
        observed_by=action.requested_by,
        observed_at=action.created_at,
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
    record = _make_record(group, action, proposal)
    evidence = load_evidence(job)
    is_recorded = record in evidence
    if job.status != Status.OUTCOME_UNKNOWN and is_recorded:  # An earlier run crashed before saving its result.
        event = find_event(job, EventKind.RECONCILED)
        return str(job.status) if event and event.observed_by == action.requested_by else CHANGED
    if job.attempt_id != attempt_id or len(evidence) != proposal["evidence_count"] + is_recorded:
        return CHANGED
    if not is_recorded and not append_record(job.id, attempt_id, record):
        return CHANGED
    status = STATUS_BY_GROUP[group]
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
    return {DecisionResult.RECORDED: str(status), DecisionResult.NO_RESPONSE: BUSY}.get(result, CHANGED)


def _make_record(group: Group, action: BulkAction, proposal: Proposal) -> PartnerStatement | Document:
    """Build the delivery evidence for one export in a bulk reconciliation.

    The evidence is normally a `PartnerStatement`, based on the partner's list of received files.

    If the export's outcome is already proved and the partner listed neither a size nor a hash, return a
    `Document` instead. It contains only a reference, such as a ticket number.
    """
    file = ListedFile(proposal["size"], proposal["sha256"])
    if group is Group.NAMED or file != ListedFile():
        return _make_statement(file, action, proposal["reference"])
    if group is Group.MISSING:
        return _make_statement(file, action, proposal["reference"], received=False)
    return Document(reference=proposal["reference"], observed_by=action.requested_by, observed_at=action.created_at)
