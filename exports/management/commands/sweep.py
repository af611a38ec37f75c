"""The `sweep` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Write a new wake-up for each export that has been queued for too long."""

    help = __doc__ or ""
    job_name = "exports.sweep"
