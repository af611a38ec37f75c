"""The `remove_expired` management command."""

from exports.background.jobs import find_task
from exports.management.job_command import JobCommand
from exports.operations import pruning


class Command(JobCommand):
    """Delete expired disclosure lists, expired delivery evidence, and obsolete rows in internal tables."""

    help = __doc__ or ""
    task = find_task("retention")

    def work(self) -> object:
        return pruning.apply_retention()
