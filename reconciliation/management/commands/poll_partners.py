"""The `poll_partners` management command."""

from exports.background.jobs import find_job
from exports.management.job_command import JobCommand
from reconciliation import polling


class Command(JobCommand):
    """Poll every partner that is due, one at a time, without a Celery worker."""

    help = __doc__ or ""
    job = find_job("reconciliation.poll_partners")

    def work(self) -> object:
        return polling.poll_due_destinations()
