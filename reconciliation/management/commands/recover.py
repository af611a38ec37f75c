"""The `recover` management command."""

from exports.background.jobs import find_task
from exports.management.job_command import JobCommand
from reconciliation import recovery


class Command(JobCommand):
    """Take over attempts whose lease has expired."""

    help = __doc__ or ""
    task = find_task("reconciliation.recover")

    def work(self) -> object:
        return recovery.recover()
