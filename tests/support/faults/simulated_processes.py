"""Simplified web, worker and notification processes for crash tests."""

import time
import uuid
from datetime import timedelta
from functools import cache
from typing import TYPE_CHECKING, Any

from django.conf import settings

from exports.actions.create_export import create_export
from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.models import CancellationRequest, Destination, ExportJob
from exports.notifications import sending
from exports.queue import holds
from exports.states import Status
from reconciliation import recovery
from tests.support.constants import ACTOR
from tests.support.faults.failpoint_list import all_points
from tests.support.faults.scenarios import process_wake_up
from tests.support.roles import run_as

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

CANCEL_EVERY = 3
"""The simulated web process tries to cancel every nth export, regardless of its status."""


def run_web(ids: list[uuid.UUID], destination_ids: list[uuid.UUID]) -> None:
    """Create the given exports and cancel some of them. Safe to run again after a crash."""
    jobs = ExportJob.objects.using("api")
    cancellations = CancellationRequest.objects.using("api")
    created = set(jobs.values_list("id", flat=True))
    cancelled = set(cancellations.values_list("job_id", flat=True))
    destinations = Destination.objects.using("api").in_bulk(destination_ids)
    for number, job_id in enumerate(ids):
        destination = destinations[destination_ids[number % len(destination_ids)]]
        if job_id not in created:
            run_as("api", create_export, destination, ACTOR, job_id)
        if number % CANCEL_EVERY == 0 and job_id not in cancelled:
            request = CancellationInput(
                tenant_id=destination.tenant_id, job_id=job_id, request_id=uuid.uuid5(job_id, ""), requested_by=ACTOR
            )
            run_as("api", request_cancellation, request)


def run_worker() -> None:
    """Run queued exports and recover expired attempts in an endless loop."""
    while True:
        queued = ExportJob.objects.using("worker").filter(status=Status.QUEUED).order_by("?")
        for job_id in queued.values_list("id", flat=True)[:50]:
            process_wake_up(job_id, "worker")
        run_as("worker", recovery.recover)
        run_as("worker", holds.run_once)
        time.sleep(0.05)


def run_sender(mailer: Mapping[str, Any]) -> None:
    """Send notifications until the process is killed."""
    sending.LEASE = timedelta(seconds=0.5)  # lets the next process take over quickly after a crash
    settings.MAILERS = {"default": mailer}
    while True:
        run_as("worker", sending.run)
        time.sleep(0.05)


WEB_PREFIXES = ("create.", "cancel.")
SENDER_PREFIXES = ("feed.", "notification.")


@cache
def list_failpoints(role: Callable[..., None]) -> list[str]:
    """Return the failpoints that a simulated web, worker or notification process can reach."""
    if role is run_worker:
        others = (*WEB_PREFIXES, *SENDER_PREFIXES, "dispatch.", "sweep.", "bulk.")
        return sorted(point for point in all_points() if not point.startswith(others))
    return sorted(
        point for point in all_points() if point.startswith(WEB_PREFIXES if role is run_web else SENDER_PREFIXES)
    )
