"""Read the current state and history of an export."""

from datetime import datetime
from uuid import UUID

from exports.contracts.contract import Contract
from exports.models import Destination, DestinationContract, ExportAttemptEvent, ExportJob, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.models.for_policy import find_for_policy
from exports.queue.policy import Decision, PolicyHold, get_policy
from tests.support.roles import run_as


def get_export(job_id: UUID) -> ExportJob:
    """Fetch an export by ID."""
    job: ExportJob = ExportJob.objects.get(id=job_id)
    return job


def reload(job: ExportJob) -> ExportJob:
    """Fetch the export's current row without modifying the given instance."""
    return get_export(job.id)


def get_attempt_id(job: ExportJob) -> UUID:
    """Return the attempt ID of a claimed export."""
    assert job.attempt_id is not None
    return job.attempt_id


def get_file_hash(job: ExportJob) -> str:
    """Return the SHA-256 of the export's file in hexadecimal, as recorded when the delivery was authorized."""
    return bytes(job.expected_file_sha256 or b"").hex()


def get_event_kinds(job: ExportJob) -> list[str]:
    """Return the kinds of the export's events, oldest first."""
    return list(ExportAttemptEvent.objects.filter(job_id=job.id).order_by("id").values_list("kind", flat=True))


def get_transitions(job: ExportJob) -> list[str]:
    """Return the `kind` of each of the export's events, oldest first. Omit `DeliveryEvidence` events."""
    return [kind for kind in get_event_kinds(job) if kind != "DeliveryEvidence"]


def get_evidence(job: ExportJob) -> list[str]:
    """Return the export's delivery evidence as JSON strings, oldest first."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id, kind="DeliveryEvidence")
    return [detail or "" for detail in events.order_by("id").values_list("detail", flat=True)]


def get_wake_up_ids(job: ExportJob) -> list[UUID]:
    """Return the IDs of the export's outbox messages, oldest first."""
    messages = OutboxMessage.objects.filter(job_id=job.id).order_by("created_at")
    return list(messages.values_list("message_id", flat=True))


def is_lease_expired(job: ExportJob) -> bool:
    """Return whether the export's lease has expired according to the database clock."""
    return ExportJob.objects.filter(id=job.id, lease_expires_at__lt=ClockTimestamp()).exists()


def get_lease_expiry(job: ExportJob) -> datetime:
    """Fetch the current expiry time of the export's lease."""
    expires_at = reload(job).lease_expires_at
    assert expires_at is not None
    return expires_at


def get_contract_version(destination: Destination) -> DestinationContract:
    """Return the destination's active contract version, or its first version if none is active."""
    return destination.active_contract or destination.contracts.earliest("version")


def get_terms(destination: Destination) -> Contract:
    """Return the parsed terms of the destination's contract."""
    return Contract.model_validate(get_contract_version(destination).terms)


def evaluate_policy(job: ExportJob) -> Decision:
    """Return the policy decision that a worker would get for the export."""
    export = run_as("worker", find_for_policy, job.id)
    assert export is not None
    return run_as("worker", get_policy().evaluate, export)


def find_hold(job: ExportJob) -> str | None:
    """Return the export policy's reason for putting `job` on hold, or None."""
    decision = evaluate_policy(job)
    return decision.reason if isinstance(decision, PolicyHold) else None


def count_replacements() -> int:
    return ExportJob.objects.exclude(replaces_job_id=None).count()
