"""The `recover` management command."""

from exports.background.jobs import find_job
from exports.management.job_command import JobCommand
from reconciliation import recovery


class Command(JobCommand):
    """Take over attempts whose lease has expired."""

    help = __doc__ or ""
    job = find_job("reconciliation.recover")

    def work(self) -> object:
        return recovery.recover()
