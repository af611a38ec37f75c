"""Build and submit cancellation requests under the web process's database role."""

import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from exports.actions.request_cancellation import CancellationInput, CancellationResult, Recorded, request_cancellation
from tests.support.roles import run_as

if TYPE_CHECKING:
    from exports.models import CancellationRequest, ExportJob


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
