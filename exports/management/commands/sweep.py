"""The `sweep` management command."""

from exports.background.jobs import find_job
from exports.management.job_command import JobCommand


class Command(JobCommand):
    """Send a new wake-up message for each export that has been waiting too long for a worker."""

    help = __doc__ or ""
    job = find_job("exports.sweep")
