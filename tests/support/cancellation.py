"""Build and submit cancellation requests under the web process's database role."""

from __future__ import annotations

import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from exports.actions.request_cancellation import CancellationInput, CancellationResult, Recorded, request_cancellation
from tests.support.roles import run_as

if TYPE_CHECKING:
    from exports.models import CancellationRequest, ExportJob
    from exports.states import CancellationOutcome


def build_cancellation(job: ExportJob, **values: Any) -> CancellationInput:
    """Build a cancellation request for an export, with a new request ID."""
    cancellation = CancellationInput(
        tenant_id=job.tenant_id,
        job_id=job.id,
        request_id=uuid.uuid4(),
        requested_by="user:ann",
        reason="wrong list",
    )
    return replace(cancellation, **values)


def submit(cancellation: CancellationInput) -> CancellationResult:
    return run_as("api", request_cancellation, cancellation)


def assert_recorded(result: CancellationResult) -> CancellationRequest:
    """Assert that `result` is `Recorded`, and return the saved `CancellationRequest`."""
    assert isinstance(result, Recorded), result
    return result.request


def get_record_parameters(
    cancellation: CancellationInput, outcome: CancellationOutcome, found: ExportJob
) -> dict[str, Any]:
    """Return the parameters for the `record_cancellation` SQL statement."""
    return {
        "tenant_id": cancellation.tenant_id,
        "request_id": cancellation.request_id,
        "job_id": cancellation.job_id,
        "requested_by": cancellation.requested_by,
        "reason": cancellation.reason,
        "outcome": outcome.value,
        "found_status": found.status,
        "found_attempt_id": found.attempt_id,
        "found_attempt_count": found.attempt_count,
        "found_delivery_authorized_at": found.delivery_authorized_at,
    }
