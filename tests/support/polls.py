"""Lets time pass for the polls of partners' servers."""

from datetime import timedelta

from django.db.models import F

from exports.models import Destination, Hold
from reconciliation.polling import poll_due_destinations
from tests.support.roles import run_as

STEP_SECONDS = 11
"""Just above the delay of a hold's first retry."""


def pass_time(*destinations: Destination, **passed: float) -> None:
    """Simulate elapsed time by backdating all holds and the last poll of each given destination.

    The keyword arguments are passed to `timedelta`.
    """
    time = timedelta(**passed)
    polled = Destination.objects.filter(id__in=[destination.id for destination in destinations])
    polled.update(polled_at=F("polled_at") - time, responses_unread_since=F("responses_unread_since") - time)
    Hold.objects.update(created_at=F("created_at") - time, retry_at=F("retry_at") - time)


def poll_once(destination: Destination) -> None:
    """Let `STEP_SECONDS` pass, and run the poll if it is then due."""
    pass_time(destination, seconds=STEP_SECONDS)
    run_as("acknowledger", poll_due_destinations)


def poll_for(destination: Destination, *, seconds: int) -> None:
    for _ in range(seconds // STEP_SECONDS):
        poll_once(destination)
