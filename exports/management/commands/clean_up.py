"""The `clean_up` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Delete stale heartbeats, stale progress records, and abandoned files in this host's spool directory."""

    help = __doc__ or ""
    job_name = "exports.clean_up"
