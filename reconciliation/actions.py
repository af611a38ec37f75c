"""What reconciliation staff decide about an attempt's outcome, each once for an attempt, with evidence and a reason.

They reconcile an unknown outcome, correct a recorded one that was wrong, and add what they have learned as evidence.
"""

import logging
import time
from dataclasses import dataclass, replace
from enum import Enum, auto
from typing import Final
from uuid import UUID

from django.db import IntegrityError

from exports.conf import get_settings
from exports.database.lost_response import write_or_reread
from exports.delivery.verdicts.evidence import AccessRevoked, Document, PartnerStatement, encode
from exports.delivery.verdicts.proof_rules import Conclusion, Evaluator, Verdict, evaluate
from exports.failpoints import failpoint
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_case
from exports.states import EventKind, FailureReason, Status, WriteResult
from reconciliation.apps import ALIAS
from reconciliation.managers import outcomes

logger = logging.getLogger(__name__)

STATUS_OF: Final = {Conclusion.COMPLETED: Status.COMPLETED, Conclusion.NOT_DELIVERED: Status.FAILED}
"""What to record when the evidence proves it."""
GIVE_UP_SECONDS: Final = 5.0
"""How long a locked row is tried again: a person waits for the answer."""


UserEvidence = PartnerStatement | AccessRevoked | Document
"""What a person can put beside the worker's evidence."""


class DecisionResult(Enum):
    """What became of a decision. Nothing was recorded unless it says so."""

    RECORDED = auto()
    NOT_FOUND = auto()
    """This tenant has no such export."""
    ALREADY_DECIDED = auto()
    """The record is no longer the one looked at."""
    NEW_EVIDENCE = auto()
    """Evidence came that the person was not shown."""
    AGAINST_EVIDENCE = auto()
    """The evidence proves something else, or nothing: say why you decide this."""
    NOT_PROVED = auto()
    """Only evidence that identifies the file corrects a record to Completed."""
    NOT_AUTHORIZED = auto()
    """Delivery was never authorized, so there is no record of one to correct."""
    SAME_USER = auto()
    """Who reconciled an attempt does not correct it."""
    REPLACEMENT_EXISTS = auto()
    """Another replacement of the same original is under way or has delivered; it has to end first."""
    NO_RESPONSE = auto()
    """The database did not answer. Ask again: it is recorded once at most."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Decision:
    """What a person wants the record of an attempt to say; they were shown `evidence_count` records of evidence."""

    tenant_id: UUID
    job_id: UUID
    attempt_id: UUID
    found_status: Status
    status: Status
    failure_reason: FailureReason | None
    evidence_count: int
    decided_by: str
    evidence_ref: str
    reason: str


def reconcile_outcome(decision: Decision, justification: str = "") -> DecisionResult:
    """Record what an unknown outcome was: Completed, or Failed as not delivered.

    `justification` is needed when the evidence does not prove it, and is kept with the reason.
    """
    job = find_export(decision.tenant_id, decision.job_id)
    if job is None:
        return DecisionResult.NOT_FOUND
    if (job.status, job.attempt_id) != (Status.OUTCOME_UNKNOWN, decision.attempt_id):
        return DecisionResult.ALREADY_DECIDED
    verdict = evaluate_for_user(job)
    if (verdict is None or STATUS_OF.get(verdict.conclusion) is not decision.status) and not justification.strip():
        return DecisionResult.AGAINST_EVIDENCE
    proved = f"The evidence proves {verdict.conclusion}." if verdict else "The evidence cannot be judged."
    reason = f"{decision.reason} [{f'{proved} {justification}'.strip()}]"
    return _record(replace(decision, reason=reason), EventKind.RECONCILED)


def correct_outcome(decision: Decision) -> DecisionResult:
    """Correct a recorded Completed or Failed that later evidence proved wrong."""
    job = find_export(decision.tenant_id, decision.job_id)
    if job is None:
        return DecisionResult.NOT_FOUND
    is_corrected = find_event(job, EventKind.CORRECTED) is not None
    if is_corrected or (job.status, job.attempt_id) != (decision.found_status, decision.attempt_id):
        return DecisionResult.ALREADY_DECIDED
    if job.delivery_authorized_at is None:
        return DecisionResult.NOT_AUTHORIZED
    if decision.status is Status.COMPLETED:
        verdict = evaluate_for_user(job)
        if verdict is None or verdict.conclusion is not Conclusion.COMPLETED:
            return DecisionResult.NOT_PROVED
    assert decision.failure_reason in list_failure_reasons(job, decision.status), "the page offers no other"  # noqa: S101
    reconciled = find_event(job, EventKind.RECONCILED)
    if reconciled is not None and reconciled.observed_by == decision.decided_by:
        if not get_settings().allow_same_person_correction:
            return DecisionResult.SAME_USER
        decision = replace(decision, reason=f"{decision.reason} [by the person who reconciled it, as a setting allows]")
    return _record(decision, EventKind.CORRECTED)


def list_failure_reasons(job: ExportJob, status: Status) -> tuple[FailureReason | None, ...]:
    """Return what a correction to this status may give as the failure's reason; None with Completed."""
    if status is Status.COMPLETED:
        return (None,)
    return (FailureReason.NOT_DELIVERED, *((FailureReason.ORIGINAL_DELIVERED,) if job.replaces_job_id else ()))


def add_evidence(tenant_id: UUID, job_id: UUID, attempt_id: UUID, record: UserEvidence) -> bool:
    """Append what a person learned about an attempt; it changes no status (I6). False: there is no such attempt."""
    return find_export(tenant_id, job_id) is not None and append_record(job_id, attempt_id, record)


def append_record(job_id: UUID, attempt_id: UUID, record: UserEvidence) -> bool:
    """Append it for an export that was found within the person's tenants."""
    failpoint("user_evidence.before")
    written = ExportAttemptEvent.objects.db_manager(ALIAS).append_evidence(
        job_id=job_id, attempt_id=attempt_id, observed_by=record.observed_by, detail=encode(record)
    )
    failpoint("user_evidence.after")
    return written is WriteResult.APPLIED


def find_other_replacement(job: ExportJob) -> ExportJob | None:
    """Return the live or delivered export that replaces the same original as this one."""
    others = ExportJob.objects.filter(tenant_id=job.tenant_id, replaces_job_id=job.replaces_job_id)
    ended = (Status.CANCELED, Status.REJECTED, Status.STOPPED, Status.FAILED)
    found: ExportJob | None = others.exclude(id=job.id).exclude(status__in=ended).first()
    return found


def find_export(tenant_id: UUID, job_id: UUID) -> ExportJob | None:
    """Return this tenant's export; None for a missing and a foreign one alike."""
    job: ExportJob | None = ExportJob.objects.filter(id=job_id, tenant_id=tenant_id).first()
    return job


def evaluate_for_user(job: ExportJob) -> Verdict | None:
    """Return what the evidence proves to reconciliation staff; None where it cannot be judged."""
    case = load_case(job)
    return evaluate(case, Evaluator.USER) if case else None


def count_evidence(job_id: UUID, attempt_id: UUID | None) -> int:
    """Return how many records of evidence an attempt has. None is ever removed, so the number says what was seen."""
    records = ExportAttemptEvent.objects.filter(job_id=job_id, attempt_id=attempt_id)
    return records.filter(kind=EventKind.DELIVERY_EVIDENCE).count()


def find_event(job: ExportJob, kind: EventKind) -> ExportAttemptEvent | None:
    """Return the current attempt's one event of this kind: who decided, when, and in which words."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id, attempt_id=job.attempt_id, kind=kind)
    event: ExportAttemptEvent | None = events.first()
    return event


def _record(decision: Decision, kind: EventKind) -> DecisionResult:
    try:
        return write_or_reread(
            lambda: _write(decision, kind),
            lambda: _read_answer(decision, kind),
            unknown=DecisionResult.NO_RESPONSE,
            give_up_at=time.monotonic() + GIVE_UP_SECONDS,
            using=ALIAS,
        )
    except IntegrityError as error:
        if "uq_export_jobs_one_replacement" not in str(error):
            raise
        return DecisionResult.REPLACEMENT_EXISTS


def _write(decision: Decision, kind: EventKind) -> DecisionResult:
    failpoint("decision.before")
    written = _reconcile(decision) if kind is EventKind.RECONCILED else _correct(decision)
    failpoint("decision.after")
    if written is not WriteResult.APPLIED:
        return _read_answer(decision, kind)
    ids = {name: str(getattr(decision, name)) for name in ("tenant_id", "job_id", "attempt_id")}
    logger.info("outcome_decided", extra=ids | {"actor": decision.decided_by, "kind": kind, "to": decision.status})
    return DecisionResult.RECORDED


def _reconcile(decision: Decision) -> WriteResult:
    return outcomes.db_manager(ALIAS).reconcile(
        tenant_id=decision.tenant_id,
        job_id=decision.job_id,
        attempt_id=decision.attempt_id,
        resolution=decision.status,
        evidence_count=decision.evidence_count,
        reconciled_by=decision.decided_by,
        evidence_ref=decision.evidence_ref,
        reason=decision.reason,
    )


def _correct(decision: Decision) -> WriteResult:
    return outcomes.db_manager(ALIAS).correct(
        tenant_id=decision.tenant_id,
        job_id=decision.job_id,
        attempt_id=decision.attempt_id,
        recorded_status=decision.found_status,
        corrected_status=decision.status,
        failure_reason=decision.failure_reason,
        evidence_count=decision.evidence_count,
        corrected_by=decision.decided_by,
        evidence_ref=decision.evidence_ref,
        reason=decision.reason,
        allow_same_person=get_settings().allow_same_person_correction,
    )


def _read_answer(decision: Decision, kind: EventKind) -> DecisionResult:
    """Say from the row and its one event of this kind what was recorded, and why not what was asked for."""
    job = ExportJob.objects.get(id=decision.job_id)
    event = find_event(job, kind)
    if (
        event is not None
        and event.observed_by == decision.decided_by
        and (event.detail or "").endswith(decision.reason)
    ):
        return DecisionResult.RECORDED
    if event is not None or job.status != decision.found_status:
        return DecisionResult.ALREADY_DECIDED
    was_shown = count_evidence(decision.job_id, decision.attempt_id) == decision.evidence_count
    return DecisionResult.NO_RESPONSE if was_shown else DecisionResult.NEW_EVIDENCE
