"""The `poll_partners` management command."""

from exports.periodic import PeriodicCommand, PeriodicJob
from reconciliation import polling


class Command(PeriodicCommand):
    """Poll every partner that is due, without a Celery worker."""

    help = __doc__ or ""
    job_name = "poll_partners"

    def run_job(self, _job: PeriodicJob) -> object:
        """Poll the partners that are due for polling, one at a time, without queuing tasks."""
        return polling.poll_due_destinations()
