"""Exports whose outcome a person has to decide, and decisions about them."""

import uuid
from dataclasses import replace
from typing import Any

from exports.actions.create_replacement import Answer, Answers, Replacement, ReplacementRequest, create_replacement
from exports.delivery.verdicts.evidence import PartnerStatement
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
from tests.support.queries import get_attempt_id, get_file_hash
from tests.support.routing import run_as

ROSA, RUDI, RUTH = "user:rosa", "user:rudi", "user:ruth"
FOR_IT = Answers(
    original_may_still_upload=Answer(yes=False, source="its credentials were revoked"),
    reconciliation_was_tried=Answer(yes=True, source="ticket 7"),
    partner_deduplicates=Answer(yes=True, source="contract, section 4"),
)


def proof(job: ExportJob) -> PartnerStatement:
    """Return the partner's word that it has this file."""
    return PartnerStatement(
        received=True,
        reference="mail of 3 May",
        observed_by=RUDI,
        observed_at=job.created_at,
        size=job.expected_file_bytes,
        sha256=get_file_hash(job),
    )


def decision(job: ExportJob, status: Status = Status.COMPLETED, **changes: Any) -> Decision:
    """Return a decision about an export as it is now."""
    made = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        found_status=Status(job.status),
        status=status,
        failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
        evidence_count=count_evidence(job.id, job.attempt_id),
        decided_by=ROSA,
        evidence_ref="ticket 7",
        reason="the partner confirmed it by telephone",
    )
    return replace(made, **changes)


def reconcile(
    job: ExportJob,
    status: Status = Status.COMPLETED,
    justification: str = "the evidence alone does not tell",
    **changes: Any,
) -> DecisionResult:
    """Have Rosa reconcile an export."""
    return reconcile_outcome(decision(job, status, **changes), justification)


def correct(job: ExportJob, status: Status = Status.FAILED, **changes: Any) -> DecisionResult:
    """Have Rudi correct an export's record."""
    return correct_outcome(decision(job, status, **{"decided_by": RUDI} | changes))


def correct_to_delivered(job: ExportJob) -> DecisionResult:
    """Record the partner's confirmation of a failed export, and correct the export on that evidence."""
    assert add_evidence(job.tenant_id, job.id, get_attempt_id(job), proof(job))
    return correct(job, Status.COMPLETED)


def wish(job: ExportJob, **changes: Any) -> ReplacementRequest:
    """Return Ruth's wish to send an export again."""
    made = ReplacementRequest(
        tenant_id=job.tenant_id,
        replaced_job_id=job.id,
        decided_by=RUTH,
        reason="the partner asked for it",
        answers=replace(FOR_IT, why_nevertheless="nobody can settle it any more"),
        job_id=uuid.uuid4(),
    )
    return replace(made, **changes)


def replacement(job: ExportJob, **changes: Any) -> Replacement:
    """Have Ruth send an export again."""
    return run_as("api", create_replacement, wish(job, **changes))
