"""Runs background jobs inside the test process."""

from exports.background import jobs
from exports.conf import QUEUES_BY_ROLE
from exports.tasks import sweep
from reconciliation.tasks import _connections, poll_partners, recover
from tests.support.roles import run_as

_OWN_TASKS = {task.name: task for task in (sweep, recover, poll_partners)}


def run_job(name: str) -> None:
    """Run a job once as its Celery task does, under the database role of its queue."""
    job = jobs.find_task(name)
    role = next(role for role, queues in QUEUES_BY_ROLE.items() if job.queue in queues)
    if job.function:
        run_as(role, jobs.run_task, name, job.load())
    else:
        run_as(role, _OWN_TASKS[name].run)
        _connections.close()  # A worker would keep the pool of the polls open.
