"""A call centre whose tenant fills lists through the REST API."""

from typing import Any

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.files.safety import Finding
from exports.models import ExportJob, Hold
from exports.states import Status
from tests.support.contacts import run_imports
from tests.support.roles import RoleClient
from tests.support.selections import GermanPartner
from tests.support.worker import LocalWorker

PEOPLE = {
    "ann": {
        "phone": "+49 30 1111111",
        "given_name": "Ann",
        "family_name": "Öst",
        "street": "Ring 2",
        "postal_code": "10115",
    },
    "bob": {
        "phone": "+49 30 2222222",
        "given_name": "Bob",
        "family_name": "Öst",
        "street": "Ring 2",
        "postal_code": "10115",
    },
    "cy": {
        "phone": "+49 30 3333333",
        "given_name": "Cy",
        "family_name": "Lang",
        "street": "Kai 3",
        "postal_code": "20457",
    },
}


def not_on(name: str, kind: str = "phone") -> dict[str, Any]:
    return {"field": f":{kind}", "operator": "not_on_list", "values": [name]}


def on(name: str, kind: str = "phone") -> dict[str, Any]:
    return not_on(name, kind) | {"operator": "on_list"}


class CallCentre(GermanPartner):
    """A partner that receives the IDs of `ann`, `bob` and `cy`. The first two share a home."""

    def __init__(self, account: PartnerAccount, local_worker: LocalWorker) -> None:
        super().__init__(account, local_worker)
        save_contacts(self.tenant.id, PEOPLE)

    def call(self, method: str, path: str, body: Any = None) -> Any:
        """Send a request to /api/v1/. A text body is sent as CSV."""
        content_type = "text/csv" if isinstance(body, str) else "application/json"
        options = {} if body is None else {"data": body, "content_type": content_type}
        return getattr(RoleClient(), method)(f"/api/v1/{path}", headers=self.api_client.headers, **options)

    def add_list(self, name: str, kind: str, content: str = "", **settings: Any) -> str:
        """Create a list, fill it if `content` is given, and return its path."""
        response = self.call("post", "lists/", {"name": name, "kind": kind, **settings})
        assert response.status_code == 201, response.content
        path = f"lists/{response.json()['id']}/"
        if content:
            result = self.run_import(f"{path}imports/", content)
            assert result["status"] == "Completed", result
        return path

    def run_import(self, path: str, body: Any) -> dict[str, Any]:
        """Queue an import, run it, and return its result."""
        response = self.call("post", path, body)
        assert response.status_code == 201, response.content
        run_imports()
        return dict(self.call("get", response["Location"].partition("/api/v1/")[2]).json())

    def receive_where(self, *conditions: dict[str, Any]) -> list[str]:
        return self.receive(self.create(selection={"conditions": conditions}))

    def run_until_held(self, job: ExportJob) -> list[str]:
        """Run an export that must not be sent, and return why it is held."""
        files = self.recipient.list_files()
        assert self.run(job).status != Status.COMPLETED
        assert self.recipient.list_files() == files
        return [Finding.model_validate(each).describe() for each in Hold.objects.get(job_id=job.id).findings]
