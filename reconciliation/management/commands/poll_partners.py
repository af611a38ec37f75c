"""The `poll_partners` management command."""

from exports.periodic import PeriodicCommand, PeriodicJob
from reconciliation import polling


class Command(PeriodicCommand):
    """Poll every partner that is due, without a Celery worker."""

    help = __doc__ or ""
    job_name = "poll_partners"

    def run_job(self, _job: PeriodicJob) -> object:
        """Poll each partner that is due, one after another, instead of queuing a task for each."""
        return polling.poll_due_destinations()
