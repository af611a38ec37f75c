"""A CRM that uploads full files and makes privacy requests over REST, and the partner that receives its contacts."""

import csv
import io
from dataclasses import dataclass
from typing import Any, Self

from config.dev.partner import PartnerAccount
from exports.imports.runner import import_file
from exports.models import Contact, ContactImport, ImportMode
from tests.support.console.pages import signed_in
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    Recipient,
    RecipientFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import OFFICER, collect_notices, deliver
from tests.support.roles import RoleClient, role
from tests.support.worker import LocalWorker

HEADER = "id,given_name,family_name,email,email_other,phone,street,postal_code"
TERMS = {
    "columns": ["external_id", "email"],
    "notices_to": "/privacy",
    "max_invalid_percent": 100,
    "check_size_change": False,
}
BYSTANDER = "B,Bo,Berg,bo@example.org"
PAGES = "/admin/privacy-requests/"


@dataclass
class Crm:
    recipient: Recipient
    worker: LocalWorker
    client: ApiTestClient

    @classmethod
    def create(cls, partner: PartnerAccount, worker: LocalWorker, **terms: Any) -> Self:
        recipient = RecipientFactory.create(tenant=TenantFactory.create(), account=partner, terms=TERMS | terms)
        return cls(recipient, worker, ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=["privacy"]))

    def upload(self, *rows: str) -> ContactImport:
        """Replace all contacts with `rows` and a bystander. Missing cells are empty."""
        lines = [row + "," * (HEADER.count(",") - row.count(",")) for row in (BYSTANDER, *rows)]
        file = io.BytesIO("\n".join([HEADER, *lines, ""]).encode())
        with role("api"):
            record = import_file(
                self.recipient.tenant.id, file, mode=ImportMode.FULL, created_by=OFFICER, is_confirmed=True
            )
        assert record.status == "Completed", record.detail
        return record

    def post(self, path: str = "", status: int = 201, **body: Any) -> Any:
        url = f"/api/v1/privacy-requests/{path}"
        response = RoleClient().post(url, body, content_type="application/json", headers=self.client.headers)
        assert response.status_code == status, response.json()
        return response.json()

    def object(self, **body: Any) -> Any:
        return self.post(kind="Objection", **body)

    def read(self, request: Any) -> Any:
        return RoleClient().get(f"/api/v1/privacy-requests/{request['id']}/", headers=self.client.headers).json()

    def decide(self, request: Any, external_id: str | None, *, is_same_person: bool, status: int = 200) -> Any:
        (number,) = (each["number"] for each in self.read(request)["matches"] if each["external_id"] == external_id)
        return self.post(f"{request['id']}/decisions/", status, contact=number, is_same_person=is_same_person)

    def send(self) -> set[str]:
        """Deliver a file, and return the IDs in it, besides the bystander's."""
        lines = self.recipient.file_path(deliver(self.recipient, self.worker)).read_text().splitlines()
        sent = {row["external_id"] for row in csv.DictReader(lines)}
        assert "B" in sent
        return sent - {"B"}

    def named(self) -> list[dict[str, str]]:
        """Return the rows that new notices name."""
        return [row for notice in collect_notices(self.recipient) for row in notice["identifiers"]]

    def sign_in(self) -> RoleClient:
        return signed_in(UserFactory.create(tenants=[self.recipient.tenant], role="Privacy officers"))


def list_stored() -> set[str]:
    return {str(each) for each in Contact.objects.exclude(external_id="B")}
