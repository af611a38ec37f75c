"""Test helpers that reconcile, correct and replace exports.

By default, a different user performs each of these three actions.
"""

import uuid
from dataclasses import replace
from typing import Any

from exports.actions.create_replacement import (
    Answers,
    ReplacementRequest,
    ReplacementResult,
    YesNoAnswer,
    create_replacement,
)
from exports.delivery.evidence import PartnerStatement
from exports.models import ExportJob
from exports.states import FailureReason, Status
from reconciliation.actions import (
    Decision,
    DecisionResult,
    add_evidence,
    correct_outcome,
    count_evidence,
    reconcile_outcome,
)
from tests.support.queries import get_attempt_id, get_export, get_file_hash
from tests.support.roles import run_as

RECONCILER = "user:rosa"
CORRECTOR = "user:rudi"
APPROVER = "user:ruth"
SAFE_ANSWERS = Answers(
    original_may_still_upload=YesNoAnswer(yes=False, source="its credentials were revoked"),
    reconciliation_was_tried=YesNoAnswer(yes=True, source="ticket 7"),
    partner_deduplicates=YesNoAnswer(yes=True, source="contract, section 4"),
)


def build_partner_statement(job: ExportJob) -> PartnerStatement:
    """Return a `PartnerStatement` confirming that the export's file arrived, with the correct name, size and hash."""
    return PartnerStatement(
        received=True,
        reference="mail of 3 May",
        observed_by=CORRECTOR,
        observed_at=job.created_at,
        name=job.expected_file_name,
        size=job.expected_file_bytes,
        sha256=get_file_hash(job),
    )


def build_denial(job: ExportJob) -> PartnerStatement:
    return PartnerStatement(
        received=False, reference="mail of 2 May", observed_by=RECONCILER, observed_at=job.created_at
    )


def build_decision(job: ExportJob, status: Status = Status.COMPLETED, **changes: Any) -> Decision:
    """Build a `Decision` that sets an export's outcome to `status`.

    By default, the decision is based on the export's current status and delivery evidence. Keyword arguments
    override individual fields.
    """
    defaults = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        found_status=Status(job.status),
        status=status,
        failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
        evidence_count=count_evidence(job.id, job.attempt_id),
        decided_by=RECONCILER,
        evidence_ref="ticket 7",
        reason="the partner confirmed it by telephone",
    )
    return replace(defaults, **changes)


def reconcile(
    job: ExportJob,
    status: Status = Status.COMPLETED,
    justification: str = "the evidence is inconclusive",
    **changes: Any,
) -> DecisionResult:
    """Reconcile an export's unknown outcome on behalf of the user `RECONCILER`."""
    return run_as("api", reconcile_outcome, build_decision(job, status, **changes), justification)


def correct(job: ExportJob, status: Status = Status.FAILED, **changes: Any) -> DecisionResult:
    """Correct an export's outcome as the user `CORRECTOR`."""
    return run_as("api", correct_outcome, build_decision(job, status, **{"decided_by": CORRECTOR} | changes))


def correct_to_delivered(job: ExportJob) -> DecisionResult:
    """Record that the partner confirmed receipt, then change the outcome from `Failed` to `Completed`."""
    assert add_evidence(job.tenant_id, job.id, get_attempt_id(job), build_partner_statement(job))
    return correct(job, Status.COMPLETED)


def build_replacement_request(job: ExportJob, **changes: Any) -> ReplacementRequest:
    """Build a valid `ReplacementRequest` for an export, with `APPROVER` as the requesting user.

    Keyword arguments override the request's fields.
    """
    defaults = ReplacementRequest(
        tenant_id=job.tenant_id,
        replaced_job_id=job.id,
        decided_by=APPROVER,
        reason="the partner asked for it",
        answers=replace(SAFE_ANSWERS, why_nevertheless="the partner no longer has its logs"),
        job_id=uuid.uuid4(),
        is_approver=True,
    )
    return replace(defaults, **changes)


def request_replacement(job: ExportJob, **changes: Any) -> ReplacementResult:
    """Request a replacement export as the user `APPROVER`, and return the result."""
    return run_as("api", create_replacement, build_replacement_request(job, **changes))


def complete_original_of(job: ExportJob) -> None:
    """Given a replacement export, reconcile its original as `Completed`."""
    assert job.replaces_job_id is not None
    assert reconcile(get_export(job.replaces_job_id)) is DecisionResult.RECORDED
