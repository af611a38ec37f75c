"""The `clean_up` management command."""

from exports.conf import get_settings
from exports.management.job_command import JobCommand
from exports.support.periodic import Job


class Command(JobCommand):
    """Delete stale heartbeats, stale progress records, and abandoned files in this host's spool directory."""

    help = __doc__ or ""
    job = Job("exports.clean_up", "exports.worker.spool_clean_up.run", None, get_settings().clean_up_every_seconds)
