"""The `poll_partners` management command."""

from exports.background.jobs import find_task
from exports.management.job_command import JobCommand
from reconciliation import polling


class Command(JobCommand):
    """Poll every partner that is due, one at a time, without a Celery worker."""

    help = __doc__ or ""
    task = find_task("reconciliation.poll_partners")

    def work(self) -> object:
        return polling.poll_due_destinations()
