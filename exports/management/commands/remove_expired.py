"""The `remove_expired` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Delete expired disclosure lists and delivery evidence, and obsolete rows of internal tables."""

    help = __doc__ or ""
    job_name = "retention"
