"""The `recover` management command."""

from exports.management.job_command import JobCommand
from exports.queue.jobs import find_job


class Command(JobCommand):
    """Take over attempts whose lease has expired."""

    help = __doc__ or ""
    job = find_job("reconciliation.recover")
