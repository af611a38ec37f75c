"""What each process of a deployment does, again and again: exports begin, are cancelled, run, and are told of."""

from __future__ import annotations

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
from tests.support.faults.scenarios import wake
from tests.support.routing import run_as

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

CLICKED_EVERY = 3
"""Every third export is cancelled, wherever it is by then."""


def begin(ids: list[uuid.UUID], places: list[uuid.UUID]) -> None:
    """Create the exports that do not exist yet, and click on cancel, as the web process does."""
    jobs, clicks = ExportJob.objects.using("api"), CancellationRequest.objects.using("api")
    created, clicked = set(jobs.values_list("id", flat=True)), set(clicks.values_list("job_id", flat=True))
    destinations = Destination.objects.using("api").in_bulk(places)
    for number, job_id in enumerate(ids):
        place = destinations[places[number % len(places)]]
        if job_id not in created:
            run_as("api", create_export, place, ACTOR, job_id)
        if number % CLICKED_EVERY == 0 and job_id not in clicked:
            click = CancellationInput(
                tenant_id=place.tenant_id, job_id=job_id, request_id=uuid.uuid5(job_id, ""), requested_by=ACTOR
            )
            run_as("api", request_cancellation, click)


def work() -> None:
    """Take what is queued as far as it goes, and recover what earlier workers left, as a worker does."""
    while True:
        queued = ExportJob.objects.using("worker").filter(status=Status.QUEUED).order_by("?")
        for job_id in queued.values_list("id", flat=True)[:50]:
            wake(job_id, "worker")
        run_as("worker", recovery.recover)
        run_as("worker", holds.run_once)
        time.sleep(0.05)


def tell(mail: Mapping[str, Any]) -> None:
    """Send what is due, as the worker's thread for it does; a killed one's lease is over soon."""
    sending.LEASE = timedelta(seconds=0.5)  # a receiver of this test answers at once
    for name, value in mail.items():
        setattr(settings, name, value)
    while True:
        run_as("worker", sending.run)
        time.sleep(0.05)


OF_WEB, OF_SENDER = ("create.", "cancel."), ("feed.", "notification.")


@cache
def points_of(role: Callable[..., None]) -> list[str]:
    """Return the failpoints that a process passes."""
    if role is work:
        others = (*OF_WEB, *OF_SENDER, "dispatch.", "sweep.", "bulk.")
        return sorted(point for point in all_points() if not point.startswith(others))
    return sorted(point for point in all_points() if point.startswith(OF_WEB if role is begin else OF_SENDER))
