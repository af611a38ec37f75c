"""Exports with every history the product can write, each by its own statements under its own role."""

from collections.abc import Callable

from exports.models import Destination, ExportJob
from exports.states import Authorization, FailureReason, Status, WriteResult
from reconciliation.actions import count_evidence
from reconciliation.managers import outcomes
from tests.support.cancellation import build_cancellation, submit
from tests.support.factories import ExportFactory
from tests.support.queries import get_attempt_id, reload
from tests.support.recovery import recover
from tests.support.transitions import about_to_publish, append_evidence, authorize, claim, expire_lease, finish


def queued(destination: Destination) -> ExportJob:
    """Create a queued export."""
    return ExportFactory.create(destination=destination)


def running(destination: Destination) -> ExportJob:
    """Create a running export."""
    return ExportFactory.create(destination=destination, running=True)


def delivering(destination: Destination) -> ExportJob:
    """Create a delivering export."""
    return ExportFactory.create(destination=destination, delivering=True)


def cancelled(destination: Destination) -> ExportJob:
    """Cancel while queued, and click on once more."""
    job = ExportFactory.create(destination=destination)
    submit(build_cancellation(job))
    submit(build_cancellation(job))
    return reload(job)


def rejected(destination: Destination) -> ExportJob:
    """Refuse by policy, with reasons."""
    job = ExportFactory.create(destination=destination)
    ExportJob.objects.db_manager("worker").reject(job_id=job.id, checked_version=1, reasons=["test"])
    return reload(job)


def stop_requested(destination: Destination) -> ExportJob:
    """Ask a running export to stop, twice."""
    job = ExportFactory.create(destination=destination, running=True)
    submit(build_cancellation(job))
    submit(build_cancellation(job))
    return reload(job)


def stopped(destination: Destination) -> ExportJob:
    """Stop by its own worker."""
    job = stop_requested(destination)
    ExportJob.objects.db_manager("worker").finish_stopped(
        job_id=job.id, attempt_id=get_attempt_id(job), worker_id="worker:test", stop_point="while building"
    )
    submit(build_cancellation(job))
    return reload(job)


def build_failed(destination: Destination) -> ExportJob:
    """Fail before anything leaves the process."""
    job = ExportFactory.create(destination=destination, running=True)
    ExportJob.objects.db_manager("worker").finish_failed(
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        worker_id="worker:test",
        reason=FailureReason.BUILD_FAILED,
        detail=None,
    )
    return reload(job)


def requeued(destination: Destination) -> ExportJob:
    """Take over, claim again, and take over once more."""
    job = ExportFactory.create(destination=destination)
    for _ in range(2):
        claim(reload(job), destination)
        expire_lease(job)
        recover()
    return reload(job)


def stopped_by_recovery(destination: Destination) -> ExportJob:
    """Ask to stop, and find it expired."""
    job = stop_requested(destination)
    expire_lease(job)
    recover()
    return reload(job)


def exhausted(destination: Destination) -> ExportJob:
    """Use up every attempt."""
    job = ExportFactory.create(destination=destination)
    for _ in range(5):
        claim(reload(job), destination)
        expire_lease(job)
        recover()
    return reload(job)


def completed(destination: Destination) -> ExportJob:
    """Deliver, and click too late."""
    job = finish(ExportFactory.create(destination=destination, delivering=True))
    submit(build_cancellation(job))
    return reload(job)


def unknown(destination: Destination) -> ExportJob:
    """End by its worker without knowing."""
    return finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN)


def unknown_by_recovery(destination: Destination) -> ExportJob:
    """Find it expired after it was announced, with a partner that does not answer."""
    job = ExportFactory.create(destination=destination, delivering=True)
    append_evidence(job, about_to_publish(job))
    expire_lease(job, seconds=10_000)
    recover()
    return reload(job)


def failed_by_recovery(destination: Destination) -> ExportJob:
    """Find it expired after cutoff 2, before anything was announced."""
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)
    recover()
    return reload(job)


def settle(job: ExportJob, resolution: Status) -> ExportJob:
    """Reconcile an unknown outcome."""
    written = outcomes.db_manager("reconciliation").reconcile(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        resolution=resolution,
        evidence_count=count_evidence(job.id, job.attempt_id),
        reconciled_by="user:rita",
        evidence_ref="ticket 1",
        reason="the partner said so",
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def correct(job: ExportJob, to: Status) -> ExportJob:
    """Correct a record that turned out wrong."""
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
        allow_same_person=False,
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def reconciled(destination: Destination) -> ExportJob:
    """Settle as never delivered."""
    return settle(unknown(destination), Status.FAILED)


def corrected_twice_over(destination: Destination) -> ExportJob:
    """Settle as never delivered, then correct to delivered."""
    return correct(reconciled(destination), Status.COMPLETED)


def corrected_to_failed(destination: Destination) -> ExportJob:
    """Record as delivered, then correct it."""
    return correct(completed(destination), Status.FAILED)


def delivering_replacement(destination: Destination) -> ExportJob:
    """Bring a replacement of a lost delivery past cutoff 2."""
    job = ExportFactory.create(original=reconciled(destination))
    claim(job, destination)
    assert authorize(reload(job), destination) is Authorization.AUTHORIZED
    return reload(job)


def replaced(destination: Destination) -> ExportJob:
    """Deliver a replacement of a lost delivery."""
    return finish(delivering_replacement(destination))


HISTORIES: tuple[Callable[[Destination], ExportJob], ...] = (
    queued,
    cancelled,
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
    corrected_twice_over,
    corrected_to_failed,
    replaced,
)
