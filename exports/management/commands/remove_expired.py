"""The `remove_expired` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Delete disclosure lists, evidence and working data whose retention period has ended."""

    help = __doc__ or ""
    job_name = "retention"
