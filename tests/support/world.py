"""One tenant with contacts, one partner, and exports for it: the ordinary world in which things then break."""

from __future__ import annotations

import hashlib
import os
import secrets
import uuid
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from django.db import connections
from pysequoia import Tsk

from exports.conf import get_settings
from exports.contacts.store import save_contacts
from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract
from exports.credentials import Secret, encrypt
from exports.files.baseline import apply_contract_change
from exports.models import (
    Destination,
    DestinationContract,
    DestinationSecret,
    ExportAttemptEvent,
    ExportJob,
    Tenant,
)
from exports.models.base import ClockTimestamp
from exports.states import BaselineChoice, Written
from tests.support.samples import COLUMNS

if TYPE_CHECKING:
    from datetime import datetime
    from pathlib import Path

    from config.dev.partner import PartnerAccount

CONTACTS = 20
BY = "user:tests"
ENCRYPTION = (
    {"pgp_keys": str(Tsk.generate("files@partner.example").extract_certificate())}
    if os.environ.get("EXPORT_TEST_ENCRYPTED")
    else {}
)
"""`EXPORT_TEST_ENCRYPTED=1 make test ARGS=tests/integration/faults` meets each fault with encrypted files."""


@dataclass(frozen=True)
class World:
    """What a fault test needs to know of its surroundings."""

    tenant: Tenant
    destination: Destination
    contract: DestinationContract
    inbox: Path
    """Where the partner keeps what arrived."""

    def queued(self) -> ExportJob:
        """Create an export as the API does."""
        job_id = uuid.uuid4()
        written = ExportJob.objects.db_manager("api").create_export(
            job_id=job_id,
            tenant_id=self.tenant.id,
            destination_id=self.destination.id,
            delivery_key=secrets.token_hex(8),
            created_by=BY,
        )
        assert written is Written.APPLIED
        return now_of(job_id)

    def final(self, job: ExportJob) -> Path:
        """Where this export's file arrives."""
        return self.inbox / f"contacts-{job.delivery_key}.csv"

    def arrived(self) -> list[str]:
        """Return the names of everything that stands at the partner."""
        return sorted(entry.name for entry in self.inbox.iterdir())

    def arrived_as_recorded(self, job: ExportJob) -> bool:
        """Whether the file at the partner is the one cutoff 2 recorded."""
        recorded = now(job).expected_file_sha256
        content = self.final(job).read_bytes()
        return recorded is not None and hashlib.sha256(content).digest() == bytes(recorded)


def now(job: ExportJob) -> ExportJob:
    """Return the row as it stands now."""
    return now_of(job.id)


def now_of(job_id: uuid.UUID) -> ExportJob:
    """Return the row of this id as it stands now."""
    found: ExportJob = ExportJob.objects.get(id=job_id)
    return found


def kinds(job: ExportJob) -> list[str]:
    """Return the transitions in the job's history, oldest first; evidence left out."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id).exclude(kind="DeliveryEvidence")
    return list(events.order_by("id").values_list("kind", flat=True))


def evidence(job: ExportJob) -> list[str]:
    """Return the stored evidence of the job, oldest first."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id, kind="DeliveryEvidence")
    return [detail or "" for detail in events.order_by("id").values_list("detail", flat=True)]


def a_world(account: PartnerAccount, contacts: int = CONTACTS, **terms: Any) -> World:
    """Make a tenant with contacts, and a destination at this partner under a contract with these terms."""
    slug = f"tenant-{secrets.token_hex(4)}"
    tenant = Tenant.objects.create(slug=slug, name=slug)
    save_contacts(tenant.id, {f"{n:06}": {"email": f"person{n}@example.org"} for n in range(contacts)})
    destination = Destination.objects.create(tenant=tenant, name=account.username)
    contract = agree(destination, account, **terms)
    return World(tenant, destination, contract, account.directory)


def agree(
    destination: Destination, account: PartnerAccount, baseline: BaselineChoice | None = None, **terms: Any
) -> DestinationContract:
    """Record a contract with this partner and put it in force."""
    credential = DestinationSecret.objects.create(
        destination=destination,
        ciphertext=encrypt(Secret(password=account.password), get_settings().credential_keys),
        created_by=BY,
    )
    with_partner = {
        "host": account.host,
        "port": account.port,
        "user": account.username,
        "credential_id": credential.id,
        "columns": COLUMNS,
        "host_keys": (account.host_key,),
        "folder": "/",
        "may_read": True,
    }
    contract = DestinationContract.objects.create(
        destination=destination,
        version=DestinationContract.objects.filter(destination=destination).count() + 1,
        terms=Contract.model_validate(with_partner | ENCRYPTION | terms).model_dump(mode="json"),
        reason="for a test",
        created_by=BY,
    )
    if destination.active_contract_id is not None:
        old, new = find_contract(destination.active_contract_id), Contract.model_validate(contract.terms)
        apply_contract_change(destination.id, old, new, baseline)
    destination.active_contract = contract
    destination.save(update_fields=["active_contract"])
    return contract


def expire(job: ExportJob) -> None:
    """Let the current attempt's lease lie in the past, as if its worker had been silent for that long."""
    past = "UPDATE export_jobs SET lease_expires_at = clock_timestamp() - interval '1 s' WHERE id = %s"
    with connections["default"].cursor() as cursor:
        cursor.execute(past, [job.id])


def lease_is_over(job: ExportJob) -> bool:
    """Whether the current attempt's lease has lapsed by the database's clock."""
    return ExportJob.objects.filter(id=job.id, lease_expires_at__lt=ClockTimestamp()).exists()


def lease_of(job: ExportJob) -> datetime:
    """Return until when the job's lease stands now."""
    expires_at = now(job).lease_expires_at
    assert expires_at is not None
    return expires_at
