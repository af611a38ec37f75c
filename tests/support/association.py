"""An association whose members go to a mailing house, a call centre, and an insurer that gets deltas."""

import csv
import json

from exports.actions.change_contract import ApprovalResult
from exports.contacts.store import save_contacts
from exports.contracts.versions import read_contract
from exports.models import ClientScope
from exports.states import Status
from tests.support import contracts
from tests.support.console.pages import sign_in_as
from tests.support.factories import ApiTestClientFactory, ContactFieldFactory, RecipientFactory, TenantFactory
from tests.support.privacy import process_requests
from tests.support.queries import get_export

MEMBERS = {"ann", "bob", "cem"}
PARTNERS = {
    "mailing": {"purposes": ["marketing_post"]},
    "calls": {"purposes": ["marketing_phone"]},
    "insurer": {"purposes": ["service"], "only_changes": True, "key_column": "external_id"},
}


class Association:
    """Each partner has a folder of its own for files, and one for notices."""

    def __init__(self, account, worker):
        self.account = account
        self.worker = worker
        self.tenant = TenantFactory.create()
        self.crm = ApiTestClientFactory.create(name="crm", tenants=[self.tenant], scopes=ClientScope.values)
        save_contacts(self.tenant.id, {name: {"email": f"{name}@example.org"} for name in sorted(MEMBERS)})
        self.partners = {}
        self.insured = set()
        for name, terms in PARTNERS.items():
            self.add_partner(name, **terms)

    def add_partner(self, name, **terms):
        (self.account.directory / name / "notices").mkdir(parents=True)
        defaults = {
            "columns": ["external_id"],
            "folder": f"/{name}",
            "notices_to": f"/{name}/notices",
            "send_empty": True,
            "check_size_change": False,
            "max_removed_percent": 100,
        }
        self.partners[name] = RecipientFactory.create(
            account=self.account, tenant=self.tenant, destination__name=name, terms=defaults | terms
        ).destination

    def sign_in_as(self, role):
        return sign_in_as(role, self.tenant)

    def add_mark(self, key, value, purposes, **values):
        """Add a marked field, and give members their `values` in it."""
        field = ContactFieldFactory.create(
            tenant=self.tenant, key=key, type="boolean", opt_out_value=value, opt_out_purposes=purposes
        )
        save_contacts(self.tenant.id, {name: {key: text} for name, text in values.items()})
        return field

    def propose(self, name, **changes):
        partner = self.partners[name]
        partner.refresh_from_db()
        contract = contracts.change_terms(read_contract(partner.active_contract_id), **changes)
        return contracts.propose(partner, contract=contract)

    def agree(self, name, **changes):
        assert contracts.approve(self.propose(name, **changes)) is ApprovalResult.RECORDED

    def start(self, name, *conditions, **selection):
        body = {"selection": {"conditions": conditions, **selection}} if conditions else {}
        response = self.crm.post({"destination_id": str(self.partners[name].id), **body})
        assert response.status_code == 201, response.content
        return get_export(response.json()["id"])

    def receive(self, name, *conditions, **selection):
        """Send a partner a file, and return whom it then has."""
        job = self.start(name, *conditions, **selection)
        self.worker.run(job)
        return self.load(name, job)

    def load(self, name, job):
        assert get_export(job.id).status == Status.COMPLETED
        path = self.account.directory / name / get_export(job.id).expected_file_name
        rows = list(csv.DictReader(path.read_text().splitlines()))
        sent = {row["external_id"] for row in rows if row.get("change") != "removed"}
        if name != "insurer":
            return sent
        self.insured = self.insured - {row["external_id"] for row in rows} | sent
        return self.insured

    def list_left_out(self):
        """Send every partner a file, and return whom each lacks, if anyone."""
        missing = {name: MEMBERS - self.receive(name) for name in self.partners}
        return {name: people for name, people in missing.items() if people}

    def take_notices(self):
        """Run the privacy job, and return the partner, the person and the purposes of each new notice."""
        process_requests()
        notices = []
        for name in self.partners:
            for path in (self.account.directory / name / "notices").iterdir():
                data = json.loads(path.read_text())["data"]
                notices.append((name, data["identifiers"][0]["external_id"], data["purposes"]))
                path.unlink()
        return sorted(notices)

    def list_notified(self):
        return [name for name, *_ in self.take_notices()]
