"""The `sweep` management command."""

from exports.background.jobs import find_task
from exports.management.job_command import JobCommand
from exports.queue import sweeper


class Command(JobCommand):
    """Send a new wake-up message for each export that has been waiting too long for a worker."""

    help = __doc__ or ""
    task = find_task("exports.sweep")

    def work(self) -> object:
        return sweeper.run()
