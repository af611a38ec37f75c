"""The `remove_expired` management command."""

from exports.background.jobs import find_job
from exports.management.job_command import JobCommand


class Command(JobCommand):
    """Delete expired disclosure lists, expired delivery evidence, and obsolete rows in internal tables."""

    help = __doc__ or ""
    job = find_job("retention")
