"""Clicks on cancel, as the web process makes them."""

from __future__ import annotations

import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from exports.actions.request_cancellation import CancellationInput, CancellationResult, Recorded, request_cancellation
from tests.support.routing import run_as

if TYPE_CHECKING:
    from exports.models import CancellationRequest, ExportJob
    from exports.states import CancellationOutcome


def a_click(job: ExportJob, **values: Any) -> CancellationInput:
    click = CancellationInput(
        tenant_id=job.tenant_id,
        job_id=job.id,
        request_id=uuid.uuid4(),
        requested_by="user:ann",
        reason="wrong list",
    )
    return replace(click, **values)


def submit(click: CancellationInput) -> CancellationResult:
    return run_as("api", request_cancellation, click)


def recorded(answer: CancellationResult) -> CancellationRequest:
    """Return the record of an answer that must have one."""
    assert isinstance(answer, Recorded), answer
    return answer.request


def record_of(click: CancellationInput, outcome: CancellationOutcome, found: ExportJob) -> dict[str, Any]:
    """Return the parameters with which a session of one's own records a click."""
    return {
        "tenant_id": click.tenant_id,
        "request_id": click.request_id,
        "job_id": click.job_id,
        "requested_by": click.requested_by,
        "reason": click.reason,
        "outcome": outcome.value,
        "found_status": found.status,
        "found_attempt_id": found.attempt_id,
        "found_attempt_count": found.attempt_count,
        "found_delivery_authorized_at": found.delivery_authorized_at,
    }
