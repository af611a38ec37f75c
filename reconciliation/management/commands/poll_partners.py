"""The `poll_partners` management command."""

from dataclasses import replace

from exports.background.jobs import find_job
from exports.management.job_command import JobCommand


class Command(JobCommand):
    """Poll every partner that is due, one at a time, without a Celery worker."""

    help = __doc__ or ""
    job = replace(find_job("reconciliation.poll_partners"), function="reconciliation.polling.poll_due_destinations")
