"""Tenants with contacts and a destination, which the parts export from and to."""

import secrets
import uuid
from dataclasses import dataclass
from typing import Any

from exports.conf import get_settings
from exports.contacts.store import save_contacts
from exports.contracts.contract import Contract
from exports.credentials import Secret, encrypt
from exports.models import Destination, DestinationContract, DestinationSecret, ExportJob, Tenant
from exports.states import WriteResult
from tests.support.contracts import make_contract

BY = "client:bench"
CONTACTS = 10


@dataclass(frozen=True, slots=True)
class BenchDestination:
    """One tenant and one destination of it, under a contract in force."""

    tenant_id: uuid.UUID
    destination_id: uuid.UUID
    contract_id: uuid.UUID
    contract: Contract

    def create(self) -> ExportJob:
        """Create an export as the API does; return it as it now stands in the queue."""
        job_id = uuid.uuid4()
        names: dict[str, Any] = {
            "tenant_id": self.tenant_id,
            "destination_id": self.destination_id,
            "delivery_key": job_id.hex,
        }
        jobs = ExportJob.objects.db_manager("api")
        assert jobs.create_export(job_id=job_id, created_by=BY, **names) is WriteResult.APPLIED
        return ExportJob(id=job_id, version=1, **names)


def make_place(
    contract: Contract | None = None, secret: Secret | None = None, contacts: int = CONTACTS
) -> BenchDestination:
    """Make a tenant with contacts and a destination; by default at a partner that does not exist."""
    slug = f"bench-{secrets.token_hex(4)}"
    tenant = Tenant.objects.create(slug=slug, name=slug)
    save_contacts(tenant.id, {f"{number:06}": {} for number in range(contacts)})
    destination = Destination.objects.create(tenant=tenant, name=slug)
    ciphertext = encrypt(secret or Secret(password="none"), get_settings().credential_keys)
    stored = DestinationSecret.objects.create(destination=destination, ciphertext=ciphertext, created_by=BY)
    agreed = (contract or make_contract(max_running=1_000)).model_copy(update={"credential_id": stored.id})
    version = DestinationContract.objects.create(
        destination=destination, version=1, terms=agreed.model_dump(mode="json"), reason="to measure", created_by=BY
    )
    Destination.objects.filter(id=destination.id).update(active_contract=version)
    return BenchDestination(tenant.id, destination.id, version.id, agreed)
