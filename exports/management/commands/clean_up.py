"""The `clean_up` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Delete abandoned files from this host's spool directory, and stale heartbeats and progress records."""

    help = __doc__ or ""
    job_name = "exports.clean_up"
