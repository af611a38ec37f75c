"""Settle many unknown outcomes by one decision: what a partner says of each, what that proves, and recording it.

Each export is judged by the same table as a single one, and settled by the same statement with its own answer.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from enum import StrEnum
from typing import Any, Final
from uuid import UUID

from exports.delivery.verdicts.evidence import Document, PartnerStatement
from exports.delivery.verdicts.facts import Case, ExpectedFile
from exports.delivery.verdicts.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import BulkAction, BulkActionItem, ExportJob
from exports.queries.delivery_case import load_cases, load_evidence
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, append_record, find_event, reconcile_outcome
from reconciliation.partner_list import ListedFile

BATCH: Final = 500
"""Exports judged at once."""


class Group(StrEnum):
    """What is known of an export once the partner has spoken.

    NAMED: the partner has a file of this name, but no hash proves that it is ours. MISSING: it did not name it.
    UNCLEAR: what it says contradicts our records, or the outcome has been settled meanwhile.
    """

    DELIVERED = "delivered"
    NOT_DELIVERED = "not_delivered"
    NAMED = "named"
    MISSING = "missing"
    UNCLEAR = "unclear"


STATUS_OF: Final = {
    Group.DELIVERED: Status.COMPLETED,
    Group.NAMED: Status.COMPLETED,
    Group.NOT_DELIVERED: Status.FAILED,
    Group.MISSING: Status.FAILED,
}
"""What a decision records for a group; unclear ones are left alone."""
PROVED: Final = frozenset({Group.DELIVERED, Group.NOT_DELIVERED})
"""Groups that the evidence settles; the others of STATUS_OF only on a person's word."""

SKIPPED, CHANGED, BUSY = "Skipped", "ChangedMeanwhile", "Busy"
"""Outcomes of an export that was not settled; the others are statuses."""


def classify_exports(action: BulkAction, listed: Mapping[str, set[ListedFile]], reference: str) -> None:
    """Judge each export of a planned action with what the partner says, and keep the result with it."""
    items = list(action.items.order_by("id").values_list("id", "job_id"))
    for at in range(0, len(items), BATCH):
        batch = {job_id: item_id for item_id, job_id in items[at : at + BATCH]}
        jobs = list(ExportJob.objects.filter(id__in=batch))
        cases = load_cases(jobs)
        proposals = [_propose(job, cases[job.id], listed, action, reference) for job in jobs]
        changed = [
            BulkActionItem(id=batch[job.id], proposal=proposal) for job, proposal in zip(jobs, proposals, strict=True)
        ]
        BulkActionItem.objects.bulk_update(changed, ["proposal"])


def _propose(
    job: ExportJob, case: Case | None, listed: Mapping[str, set[ListedFile]], action: BulkAction, reference: str
) -> dict[str, Any]:
    if case is None or job.status != Status.OUTCOME_UNKNOWN:
        group, reason, file = Group.UNCLEAR, "There is nothing to settle.", None
    else:
        answers = listed.get(case.files[0].name, set())
        if case.namesakes:  # a reused name is listed once for each delivery
            answers = {each for each in answers if not _find_difference(each, case.files[0])} or answers
        file = next(iter(answers)) if len(answers) == 1 else None
        group, reason = _classify(case, answers, _state(file, action, reference) if file else None)
    return {
        "group": group,
        "reason": reason,
        "reference": reference,
        "attempt_id": str(job.attempt_id),
        "evidence_count": len(case.evidence) if case else 0,
        "size": file.size if file else None,
        "sha256": file.sha256 if file else None,
    }


def _classify(case: Case, answers: set[ListedFile], statement: PartnerStatement | None) -> tuple[Group, str]:
    """Return an export's group and why, from the evidence and what the partner's list says of its file."""
    if len(answers) > 1:
        return Group.UNCLEAR, "The partner's list names this file twice, with different sizes or content."
    if statement is None:
        verdict = evaluate(case, Evaluator.USER)
        proved = {Conclusion.COMPLETED: Group.DELIVERED, Conclusion.NOT_DELIVERED: Group.NOT_DELIVERED}
        if (group := proved.get(verdict.conclusion)) is not None:
            return group, verdict.reason
        return Group.MISSING, "The partner did not name this file."
    if difference := _find_difference(statement, case.files[0]):
        return Group.UNCLEAR, difference
    verdict = evaluate(_add(case, statement), Evaluator.USER)
    if verdict.conclusion is Conclusion.COMPLETED:
        return Group.DELIVERED, verdict.reason
    if case.namesakes:
        return Group.UNCLEAR, "Several deliveries used this name, and the partner's list does not identify this one."
    if_ours = evaluate(_add(case, statement.model_copy(update={"sha256": case.files[0].sha256})), Evaluator.USER)
    if if_ours.conclusion is Conclusion.COMPLETED:
        return Group.NAMED, "The partner has a file of this name, but did not say what is in it."
    return Group.UNCLEAR, if_ours.reason


def _add(case: Case, statement: PartnerStatement) -> Case:
    return replace(case, evidence=(*case.evidence, statement))


def _find_difference(statement: PartnerStatement | ListedFile, ours: ExpectedFile) -> str:
    if statement.sha256 not in (None, ours.sha256.lower()):
        return "The partner has a file of this name with other content."
    if statement.size not in (None, ours.size):
        return f"The partner's file has {statement.size:,} bytes, ours has {ours.size:,}."
    return ""


def _state(file: ListedFile, action: BulkAction, reference: str, *, received: bool = True) -> PartnerStatement:
    return PartnerStatement(
        received=received,
        reference=reference,
        observed_by=action.requested_by,
        observed_at=action.created_at,
        size=file.size,
        sha256=file.sha256,
    )


def choose_groups(action: BulkAction, groups: Sequence[Group]) -> None:
    """Leave the exports of all other groups as they are."""
    action.items.exclude(proposal__group__in=groups).update(outcome=SKIPPED)


def settle(item: BulkActionItem) -> str:
    """Record the decision about one export; return what became of it. Doing it twice has the same effect as once."""
    proposal, action, job = item.proposal, item.action, item.job
    group, attempt_id = Group(proposal["group"]), UUID(proposal["attempt_id"])
    record = _make_record(group, action, proposal)
    evidence = load_evidence(job)
    is_recorded = record in evidence
    if job.status != Status.OUTCOME_UNKNOWN and is_recorded:  # the worker was lost before it could say so
        event = find_event(job, EventKind.RECONCILED)
        return str(job.status) if event and event.observed_by == action.requested_by else CHANGED
    if job.attempt_id != attempt_id or len(evidence) != proposal["evidence_count"] + is_recorded:
        return CHANGED
    if not is_recorded and not append_record(job.id, attempt_id, record):
        return CHANGED
    status = STATUS_OF[group]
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
    answer = reconcile_outcome(decision, proposal["reason"])
    return {DecisionResult.RECORDED: str(status), DecisionResult.NO_RESPONSE: BUSY}.get(answer, CHANGED)


def _make_record(group: Group, action: BulkAction, proposal: Mapping[str, Any]) -> PartnerStatement | Document:
    """Return what is put beside the evidence: the partner's word, or where the decision is written down."""
    file = ListedFile(proposal["size"], proposal["sha256"])
    if group is Group.NAMED or file != ListedFile():
        return _state(file, action, proposal["reference"])
    if group is Group.MISSING:
        return _state(file, action, proposal["reference"], received=False)
    by, at = action.requested_by, action.created_at
    return Document(reference=proposal["reference"], observed_by=by, observed_at=at)
