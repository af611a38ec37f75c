"""Helpers for exports that a safety check may put on hold."""

from exports.actions.holds import EndHoldRequest, end_hold
from exports.choices import HoldCause
from exports.models import ExportJob, Hold
from exports.states import Status
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.worker import LocalWorker


def run(local_worker: LocalWorker, job: ExportJob) -> list[tuple[str, int, int]]:
    """Run an export. If a safety check puts it on hold, return the findings."""
    local_worker.run(job)
    recover()
    holds = Hold.objects.filter(job_id=job.id, ended_at=None)
    assert reload(job).status == (Status.QUEUED if holds else Status.COMPLETED)
    return [(each["check"], each["value"], each["reference"]) for hold in holds for each in hold.findings]


def release(job: ExportJob) -> None:
    hold = Hold.objects.get(job_id=job.id, cause=HoldCause.GUARD, ended_at=None)
    run_as("api", end_hold, EndHoldRequest(hold_id=hold.id, ended_by="user:omar", reason="Expected."))
