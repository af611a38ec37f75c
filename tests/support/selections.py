"""A test partner with a real SFTP server, for testing the timing and contents of exports."""

import csv
from typing import Any

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import ClientScope, ExportJob
from tests.support.export_series import ExportSeries
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

CONTACTS = {
    "ann": {"email": "ann@example.org", "country": "Germany", "city": "Berlin"},
    "bob": {"email": "bob@example.org", "country": "DE", "city": "Bonn"},
    "cy": {"email": "cy@example.org", "country": "DE", "city": "Berlin", "phone": "+49 30 1234567"},
    "dee": {"email": "dee@example.org", "country": "US", "city": "Berlin"},
}


class GermanPartner(ExportSeries):
    """A test partner whose contract selects only contacts in Germany.

    The contacts `ann`, `bob` and `cy` are selected, and `dee` is excluded.
    """

    def __init__(self, account: PartnerAccount, local_worker: LocalWorker) -> None:
        super().__init__(
            account, local_worker, columns=["external_id"], filters=[{"field": "country", "values": ["DE"]}]
        )
        self.tenant = self.recipient.tenant
        self.destination = self.recipient.destination
        self.api_client = ApiTestClientFactory.create(tenants=[self.tenant], scopes=ClientScope.values)
        save_contacts(self.tenant.id, CONTACTS)

    def post(self, **body: Any) -> Any:
        """Request an export through the API, and return the response."""
        return self.api_client.post({"destination_id": str(self.destination.id), **body})

    def create(self, **body: Any) -> ExportJob:
        """Create an export through the API."""
        response = self.post(**body)
        assert response.status_code == 201, response.content
        job: ExportJob = ExportJob.objects.get(id=response.json()["id"])
        return job

    def explain(self, external_id: str) -> list[dict[str, Any]]:
        """Ask the API whether a contact would be sent now."""
        response = RoleClient().get(f"/api/v1/explanations/{external_id}/", headers=self.api_client.headers)
        answers: list[dict[str, Any]] = response.json()["answers"]
        return answers

    def receive(self, job: ExportJob) -> list[str]:
        """Deliver an export, and return the contact IDs in the partner's file."""
        lines = self.path(self.deliver(job)).read_text(encoding="utf-8-sig").splitlines()
        return [row["external_id"] for row in csv.DictReader(lines)]
