"""Test helpers that create exports with valid histories.

Each helper creates one kind of export, such as a canceled or a requeued one. The helpers use the same
SQL statements and database roles as production.
"""

from collections.abc import Callable

from exports.models import Destination, ExportJob
from exports.states import FailureReason, Status, WriteResult
from reconciliation.actions import count_evidence
from reconciliation.managers import outcomes
from tests.support.factories import ExportFactory
from tests.support.queries import get_attempt_id, reload
from tests.support.recovery import recover
from tests.support.transitions import (
    about_to_publish,
    append_evidence,
    cancel,
    claim,
    expire_lease,
    finish,
    stop,
)


def queued(destination: Destination) -> ExportJob:
    """Create a queued export."""
    return ExportFactory.create(destination=destination)


def running(destination: Destination) -> ExportJob:
    """Create a running export."""
    return ExportFactory.create(destination=destination, running=True)


def delivering(destination: Destination) -> ExportJob:
    """Create an export with the status `Delivering`."""
    return ExportFactory.create(destination=destination, delivering=True)


def canceled(destination: Destination) -> ExportJob:
    """Create a queued export, and request its cancellation twice."""
    job = ExportFactory.create(destination=destination)
    cancel(job)
    cancel(job)
    return reload(job)


def rejected(destination: Destination) -> ExportJob:
    """Create an export with the status `Rejected`."""
    return ExportFactory.create(destination=destination, rejected=True)


def stop_requested(destination: Destination) -> ExportJob:
    """Create a running export, and request its cancellation twice."""
    job = ExportFactory.create(destination=destination, running=True)
    cancel(job)
    cancel(job)
    return reload(job)


def stopped(destination: Destination) -> ExportJob:
    """Create an export that was canceled while running and is now `Stopped`."""
    job = stop(stop_requested(destination))
    cancel(job)
    return reload(job)


def build_failed(destination: Destination) -> ExportJob:
    """Create an export whose build failed."""
    return ExportFactory.create(destination=destination, failed=True)


def requeued(destination: Destination) -> ExportJob:
    """Create an export that was requeued twice by the recovery job."""
    job = ExportFactory.create(destination=destination)
    for _ in range(2):
        claim(reload(job), destination)
        expire_lease(job)
        recover()
    return reload(job)


def stopped_by_recovery(destination: Destination) -> ExportJob:
    """Create an export that was stopped by the recovery job after the worker's lease expired."""
    job = stop_requested(destination)
    expire_lease(job)
    recover()
    return reload(job)


def exhausted(destination: Destination) -> ExportJob:
    """Create an export that failed after using all its attempts."""
    job = ExportFactory.create(destination=destination)
    for _ in range(5):
        claim(reload(job), destination)
        expire_lease(job)
        recover()
    return reload(job)


def completed(destination: Destination) -> ExportJob:
    """Create a completed export with a cancellation request that arrived too late."""
    job = finish(ExportFactory.create(destination=destination, delivering=True))
    cancel(job)
    return reload(job)


def unknown(destination: Destination) -> ExportJob:
    """Create an export for which the worker has recorded an unknown outcome."""
    return finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN)


def unknown_by_recovery(destination: Destination) -> ExportJob:
    """Create an export with the status `OutcomeUnknown`.

    The recovery job sets this status because it cannot reach the partner's server.
    """
    job = ExportFactory.create(destination=destination, delivering=True)
    append_evidence(job, about_to_publish(job))
    expire_lease(job, seconds=10_000)
    recover()
    return reload(job)


def failed_by_recovery(destination: Destination) -> ExportJob:
    """Create an export that the recovery job has marked as `Failed`.

    The export's delivery was authorized, but its lease expired before the file was published.
    """
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)
    recover()
    return reload(job)


def correct(job: ExportJob, to: Status) -> ExportJob:
    """Correct an export's outcome to the given status."""
    written = outcomes.db_manager("reconciliation").correct(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        recorded_status=Status(job.status),
        corrected_status=to,
        failure_reason=FailureReason.NOT_DELIVERED if to is Status.FAILED else None,
        evidence_count=count_evidence(job.id, job.attempt_id),
        corrected_by="user:carl",
        evidence_ref="ticket 2",
        reason="late acknowledgment to Completed: as the partner wrote",
        allow_same_user=False,
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def reconciled(destination: Destination) -> ExportJob:
    """Create an export whose unknown outcome was reconciled as `Failed` (not delivered)."""
    return ExportFactory.create(destination=destination, reconciled_to_failed=True)


def corrected_to_completed(destination: Destination) -> ExportJob:
    """Create an export that was reconciled as not delivered and then corrected to `Completed`."""
    return correct(reconciled(destination), Status.COMPLETED)


def corrected_to_failed(destination: Destination) -> ExportJob:
    """Create a completed export, then correct its outcome to `Failed`."""
    return correct(completed(destination), Status.FAILED)


def delivering_replacement(destination: Destination) -> ExportJob:
    """Create a replacement export in the `Delivering` status."""
    return ExportFactory.create(original=reconciled(destination), delivering=True)


def replaced(destination: Destination) -> ExportJob:
    """Create an undelivered export and a completed replacement for it, and return the replacement."""
    return finish(delivering_replacement(destination))


HISTORIES: tuple[Callable[[Destination], ExportJob], ...] = (
    queued,
    canceled,
    rejected,
    running,
    stop_requested,
    stopped,
    build_failed,
    requeued,
    stopped_by_recovery,
    exhausted,
    delivering,
    completed,
    unknown,
    unknown_by_recovery,
    failed_by_recovery,
    reconciled,
    corrected_to_completed,
    corrected_to_failed,
    replaced,
)
