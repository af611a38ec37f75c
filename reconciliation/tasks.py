"""Celery tasks for partner polls."""

from uuid import UUID

from celery import shared_task

from reconciliation import polling

CYCLE_EXPIRY_SECONDS = 2.0
"""The expiry time of a queued poll cycle. It equals the periodic job's interval, so at most one cycle is queued."""
POLL_EXPIRY_SECONDS = 10.0
"""The time after which a queued poll is dropped. Its destination remains due."""


@shared_task(name="reconciliation.poll_due_destinations", ignore_result=True)
def poll_due_destinations() -> None:
    """Queue a poll for each destination with pending work."""
    for destination_id in polling.start_poll_cycle():
        poll_destination.apply_async(
            (str(destination_id),), queue="acknowledgments", expires=POLL_EXPIRY_SECONDS, retry=False
        )


def request_polls() -> None:
    """Queue a poll cycle. This is the entry point of the periodic job."""
    poll_due_destinations.apply_async(queue="acknowledgments", expires=CYCLE_EXPIRY_SECONDS)


@shared_task(name="reconciliation.poll_destination", ignore_result=True)
def poll_destination(destination_id: str) -> None:
    """Run the pending work of one destination."""
    polling.poll_destination(UUID(destination_id))
