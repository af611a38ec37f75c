"""The `recover` management command."""

from exports.periodic import PeriodicCommand


class Command(PeriodicCommand):
    """Take over attempts whose lease has expired."""

    help = __doc__ or ""
    job_name = "reconciliation.recover"
