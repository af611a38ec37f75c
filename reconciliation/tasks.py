"""Celery's way into the reconciliation app: a delegating line a task. Arguments are ids only."""

from uuid import UUID

from celery import shared_task

from exports.queue.heartbeats import record_heartbeats
from reconciliation import polling, rewind_scans

VISIT_WITHIN_SECONDS = 10.0
"""A visit that no worker has begun by then is dropped; its destination is still due."""


@shared_task(name="reconciliation.poll_due_destinations", ignore_result=True)
def poll_due_destinations() -> None:
    """Have every destination visited where something is to be done."""
    record_heartbeats({"partner_poll"})
    polling.end_interrupted_tests()
    rewind_scans.create_scans()
    for destination_id in polling.find_due_destinations():
        poll_destination.apply_async(
            (str(destination_id),), queue="acknowledgments", expires=VISIT_WITHIN_SECONDS, retry=False
        )


def request_polls() -> None:
    """Queue a search for destinations that are due; it expires when the next one is queued."""
    poll_due_destinations.apply_async(queue="acknowledgments", expires=polling.LOOKED_FOR_EVERY_SECONDS)


@shared_task(name="reconciliation.poll_destination", ignore_result=True)
def poll_destination(destination_id: str) -> None:
    """Do what is due at one partner."""
    polling.poll_destination(UUID(destination_id))
