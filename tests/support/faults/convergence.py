"""Simulate how the system recovers from a crash, then check the invariants."""

from typing import TYPE_CHECKING

from django.conf import settings
from django.db import connections

from exports.models import ExportJob
from exports.states import TERMINAL, Status
from reconciliation import recovery
from tests.support.audit import find_violations
from tests.support.factories import Recipient
from tests.support.faults.scenarios import process_wake_up
from tests.support.roles import run_as
from tests.support.transitions import expire_lease

if TYPE_CHECKING:
    import uuid
    from pathlib import Path

    from tests.support.faults.scenarios import Scenario

MAX_STEPS = 6
"""The maximum number of recovery steps that a test runs while waiting for exports to finish."""
IN_PROGRESS = {Status.RUNNING, Status.DELIVERING}
NOTHING_SENT = {Status.QUEUED, Status.CANCELED, Status.REJECTED, Status.STOPPED, Status.FAILED}


def converge(scenario: Scenario, job_id: uuid.UUID) -> ExportJob:
    """Advance the export step by step until it reaches a final status."""
    job: ExportJob | None = None
    for _ in range(MAX_STEPS):
        job = ExportJob.objects.filter(id=job_id).first()
        if job is not None and (
            job.status in scenario.final_statuses or (job.status in TERMINAL and not retries_after_crash(scenario))
        ):
            return job
        advance(scenario, job_id)
    raise AssertionError(f"Export {job_id} did not reach a final status: {job and job.status}")


def advance(scenario: Scenario, job_id: uuid.UUID) -> None:
    """Advance the export by one step.

    Depending on the scenario and the export's status, this repeats the client's request, runs a worker,
    or runs recovery.
    """
    for connection in connections.all(initialized_only=True):
        connection.close()  # In production, a different process would continue.
    job = ExportJob.objects.filter(id=job_id).first()
    if retries_after_crash(scenario):
        scenario.act(job_id, scenario.role)
    if job is not None and job.status == Status.QUEUED:
        process_wake_up(job_id, "worker")
    elif job is not None and job.status in IN_PROGRESS:
        expire_lease(job)
        run_as("worker", recovery.recover)


def retries_after_crash(scenario: Scenario) -> bool:
    """Return whether the scenario simulates a client that retries its request after a crash."""
    return scenario.role in {"api", "acknowledger"}


def assert_invariants(recipient: Recipient, job: ExportJob) -> None:
    """Assert that the database and the files are consistent after an export.

    The database must pass the audit. The files on the partner's server must match the export's status.
    None of the export's files may remain in the spool directory.
    """
    connections["auditor"].close()
    violations = find_violations()
    assert violations == [], violations
    published = [name for name in recipient.list_files() if name.endswith(".csv")]
    assert published in ([], [recipient.file_path(job).name])
    if job.status in NOTHING_SENT:
        assert published == [] or recipient.file_path(job).read_bytes() == b"another's"
    elif recipient.file_path(job).exists() or job.status == Status.COMPLETED:
        assert recipient.has_authorized_file(job)
    assert list_spool_files(job.id, settings.EXPORTS.spool_dir) == []


def list_spool_files(job_id: uuid.UUID, spool: Path) -> list[Path]:
    """Return the files in the spool directory that belong to the export `job_id`."""
    return list(spool.glob(f"{job_id}.*"))
