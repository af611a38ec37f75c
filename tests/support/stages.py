"""Exports brought to any point of their life by the product's own statements, each under its own role."""

import hashlib
import secrets
import uuid
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

from django.db import connections

from config.dev.partner import PartnerAccount
from exports.contracts.contract import Contract
from exports.credentials import Secret, encrypt
from exports.delivery.verdicts.evidence import (
    AboutToPublish,
    Document,
    Evidence,
    FileToPublish,
    Found,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    encode,
)
from exports.models import (
    Destination,
    DestinationContract,
    DestinationSecret,
    ExportAttemptEvent,
    ExportJob,
    OutboxMessage,
    Tenant,
)
from exports.states import Authorization, Claim, Status, Written
from tests.support.samples import COLUMNS

ALIASES = ["default", "api", "worker", "dispatcher", "acknowledger", "reconciliation", "auditor"]
"""The owner as `default`, and every role: what these tests mark themselves with."""

LEASE_SECONDS = 60.0
CONTENT = b"id,email\n1,a@example.org\n"
SHA256 = hashlib.sha256(CONTENT).digest()
CLOSED_PORT = 9
NOBODYS_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"
"""Of a server that does not exist; a contract must pin one."""
SOMETHING = Document(reference="ticket 1", observed_by="user:ann", observed_at=datetime(2026, 5, 3, tzinfo=UTC))
"""Evidence that proves nothing."""


@dataclass(frozen=True)
class Place:
    """A tenant's destination with the contract version that attempts are claimed under."""

    tenant: Tenant
    destination: Destination
    contract_id: UUID
    contract: Contract

    def final_name(self, job: ExportJob) -> str:
        return self.contract.final_name(job.delivery_key)


def a_place(
    account: PartnerAccount | None = None,
    *,
    sealed_under: str = "",
    tenant: Tenant | None = None,
    port: int = CLOSED_PORT,
    **contract: Any,
) -> Place:
    """Make a tenant, a destination and its active contract: with `account`, or with a partner nobody can reach."""
    tenant = tenant or Tenant.objects.create(slug=f"t-{secrets.token_hex(4)}", name="Tenant")
    destination = Destination.objects.create(tenant=tenant, name=f"d-{secrets.token_hex(4)}")
    fields: dict[str, Any] = {
        "host": "127.0.0.1",
        "port": account.port if account else port,
        "user": account.username if account else "nobody",
        "credential_id": _secret(destination, account, sealed_under),
        "columns": COLUMNS,
        "host_keys": (account.host_key if account else NOBODYS_KEY,),
        "folder": "/",
    }
    terms = Contract(**fields | contract)
    row = DestinationContract.objects.create(
        destination=destination, version=1, terms=terms.model_dump(mode="json"), reason="test", created_by="user:test"
    )
    destination.active_contract = row
    destination.save()
    return Place(tenant, destination, row.id, terms)


def _secret(destination: Destination, account: PartnerAccount | None, sealed_under: str) -> UUID:
    if not sealed_under:
        return uuid.uuid4()
    sealed = encrypt(Secret(password=account.password if account else "none"), [sealed_under])
    secret = DestinationSecret.objects.create(destination=destination, ciphertext=sealed, created_by="user:test")
    return secret.id


def queued(place: Place) -> ExportJob:
    job_id = uuid.uuid4()
    written = ExportJob.objects.db_manager("api").create_export(
        job_id=job_id,
        tenant_id=place.tenant.id,
        destination_id=place.destination.id,
        delivery_key=str(uuid.uuid4()),
        created_by="client:crm",
    )
    assert written is Written.APPLIED
    return now(job_id)


def a_claim(job: ExportJob, place: Place, *, version: int | None = None, max_running: int = 1_000) -> dict[str, Any]:
    """Return what a claim by an attempt of its own is called with."""
    return {
        "job_id": job.id,
        "checked_version": version or job.version,
        "attempt_id": uuid.uuid4(),
        "worker_id": "worker:test",
        "contract_id": str(place.contract_id),
        "lease_seconds": LEASE_SECONDS,
        "destination_id": job.destination_id,
        "max_running": max_running,
    }


def claim(job: ExportJob, place: Place, *, version: int | None = None) -> UUID:
    call = a_claim(job, place, version=version)
    assert ExportJob.objects.db_manager("worker").claim(**call) is Claim.CLAIMED
    attempt_id: UUID = call["attempt_id"]
    return attempt_id


def attempt_of(job: ExportJob) -> UUID:
    """Return the job's current attempt; it must have one."""
    assert job.attempt_id is not None
    return job.attempt_id


def authorize(
    job: ExportJob,
    place: Place,
    *,
    attempt_id: UUID | None = None,
    size: int = len(CONTENT),
    sha256: bytes = SHA256,
) -> Authorization:
    """Ask for cutoff 2 as the job's attempt, or as another one."""
    return ExportJob.objects.db_manager("worker").authorize_delivery(
        job_id=job.id,
        attempt_id=attempt_id or attempt_of(job),
        final_name=place.final_name(job),
        file_rows=1,
        file_bytes=size,
        file_sha256=sha256,
        parts=[],
        members=b"",
    )


def running(place: Place) -> ExportJob:
    job = queued(place)
    claim(job, place)
    return now(job.id)


def delivering(place: Place, **file: Any) -> ExportJob:
    job = running(place)
    assert authorize(job, place, **file) is Authorization.AUTHORIZED
    return now(job.id)


def finish(job: ExportJob, outcome: Status = Status.COMPLETED) -> ExportJob:
    append(job)
    written = ExportJob.objects.db_manager("worker").finish_delivery(
        job_id=job.id,
        attempt_id=attempt_of(job),
        worker_id="worker:test",
        outcome=outcome,
        reason=None,
        detail=f"{outcome}: test",
    )
    assert written is Written.APPLIED
    return now(job.id)


def append(job: ExportJob, *records: Evidence, attempt_id: UUID | None = None) -> None:
    """Append evidence of the job's attempt as its worker does."""
    events = ExportAttemptEvent.objects.db_manager("worker")
    for detail in [encode(record) for record in records or (SOMETHING,)]:
        written = events.append_evidence(
            job_id=job.id, attempt_id=attempt_id or attempt_of(job), observed_by="worker:test", detail=detail
        )
        assert written is Written.APPLIED


def about_to_publish(job: ExportJob, before: Found = Found.ABSENT) -> AboutToPublish:
    """Return what an attempt records right before it renames its file."""
    name = str(job.expected_file_name)
    file = FileToPublish(temporary=f".{name}.part", final=name, before=StatResult(found=before))
    return AboutToPublish(files=(file,))


def published(job: ExportJob, reply: Reply = Reply.ACCEPTED, after: StatResult | None = None) -> Published:
    """Return what an attempt records afterwards; by default that its file is there with the right content."""
    seen = after or StatResult(found=Found.PRESENT, size=job.expected_file_bytes, sha256=hash_of(job))
    file = PublishedFile(final=str(job.expected_file_name), answer=ServerResponse(reply=reply), after=seen)
    return Published(files=(file,))


def hash_of(job: ExportJob) -> str:
    return bytes(job.expected_file_sha256 or b"").hex()


def expire(*jobs: ExportJob, seconds: float = 1.0) -> None:
    """Let these leases have ended so many seconds ago; only the owner can move the clock of a row."""
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET lease_expires_at = clock_timestamp() - make_interval(secs => %s)"
            " WHERE id = ANY(%s)",
            [seconds, [job.id for job in jobs]],
        )


def age(*jobs: ExportJob, seconds: float) -> None:
    """Let the last wake-up of these be so many seconds ago."""
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET woken_at = clock_timestamp() - make_interval(secs => %s) WHERE id = ANY(%s)",
            [seconds, [job.id for job in jobs]],
        )


def now(job_id: UUID) -> ExportJob:
    job: ExportJob = ExportJob.objects.get(id=job_id)
    return job


def events_of(job: ExportJob) -> list[str]:
    """Return the kinds of a job's events, oldest first."""
    return list(ExportAttemptEvent.objects.filter(job_id=job.id).order_by("id").values_list("kind", flat=True))


def wake_ups_of(job: ExportJob) -> list[UUID]:
    rows = OutboxMessage.objects.filter(job_id=job.id).order_by("created_at")
    return list(rows.values_list("message_id", flat=True))
