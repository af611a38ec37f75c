"""Celery tasks for partner polls."""

from uuid import UUID

from celery import shared_task

from reconciliation import polling

CYCLE_EXPIRY_SECONDS = 2.0
"""How long the `poll_due_destinations` task may wait in the queue before Celery discards it.

This value equals the interval at which the task is queued, so the tasks never pile up.
"""
POLL_EXPIRY_SECONDS = 10.0
"""How long a polling task may stay in the queue before Celery discards it.

Discarding the task is harmless. The poll remains due, so a later task polls the partner's server.
"""


@shared_task(name="reconciliation.poll_due_destinations", ignore_result=True)
def poll_due_destinations() -> None:
    """Queue a polling task for each destination that is due to be polled."""
    for destination_id in polling.start_poll_cycle():
        poll_destination.apply_async(
            (str(destination_id),), queue="acknowledgments", expires=POLL_EXPIRY_SECONDS, retry=False
        )


def request_polls() -> None:
    """Queue the Celery task that starts polling the partners' servers. A periodic job calls this function."""
    poll_due_destinations.apply_async(queue="acknowledgments", expires=CYCLE_EXPIRY_SECONDS)


@shared_task(name="reconciliation.poll_destination", ignore_result=True)
def poll_destination(destination_id: str) -> None:
    """Poll one partner's server and do any pending work, such as collecting acknowledgments."""
    polling.poll_destination(UUID(destination_id))
