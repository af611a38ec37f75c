"""The `remove_expired` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Delete expired disclosure lists, expired delivery evidence, and obsolete rows in internal tables."""

    help = __doc__ or ""
    job_name = "retention"
