"""The Celery tasks of recovery and of partner polls. `config.jobs` has the beat schedule of all background jobs."""

from contextlib import closing
from uuid import UUID

from celery import shared_task

from exports.background import jobs
from exports.database.pool import ConnectionPool
from reconciliation import polling, recovery

POLL_EXPIRY_SECONDS = 10.0
"""How long a polling task may stay in the queue before Celery discards it.

Discarding the task is harmless. The poll remains due, so a later task polls the partner's server.
"""
MAX_CONNECTIONS = 4

_connections = ConnectionPool(MAX_CONNECTIONS)


@shared_task(name="reconciliation.recover")
def recover() -> None:
    """Take over the attempts whose lease has expired (invariants I1 and I3).

    Celery beat sends this task every EXPORT_RECOVER_EVERY_SECONDS.
    """
    jobs.run_task("reconciliation.recover", recovery.recover)


@shared_task(name="reconciliation.poll_partners")
def poll_partners() -> None:
    """Run the job that starts polls. Without the pool, each of the worker's many threads would keep a connection."""
    with _connections.share():
        jobs.run_task("reconciliation.poll_partners", start_polls)


def start_polls() -> None:
    """Send a task for each due poll, so that an unresponsive server does not delay the others."""
    for destination_id in polling.start_poll_cycle():
        poll_destination.apply_async(
            (str(destination_id),), queue="acknowledgments", expires=POLL_EXPIRY_SECONDS, retry=False
        )


@shared_task(name="reconciliation.poll_destination", ignore_result=True)
def poll_destination(destination_id: str) -> None:
    with closing(_connections), _connections.share():
        polling.poll_destination(UUID(destination_id))
