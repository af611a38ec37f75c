"""The `sweep` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Send a new wake-up message for each export that has been waiting too long for a worker."""

    help = __doc__ or ""
    job_name = "exports.sweep"
