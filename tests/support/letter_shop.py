"""The partner of most tests of features, and its view of what arrives."""

from collections.abc import Mapping
from typing import Any

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import ClientScope, Destination, ExportJob
from exports.states import Status
from tests.support.console.pages import EXPORTS, sign_in_as, start_export
from tests.support.factories import ApiTestClientFactory, RecipientFactory
from tests.support.queries import get_export
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

ANN_AND_BOB = {"ann": {"email": "ann@example.org"}, "bob": {"email": "bob@example.org"}}


def read_files(account: PartnerAccount) -> dict[str, bytes]:
    """Return every file in an SFTP account, including temporary ones, by its relative path."""
    files = (path for path in account.directory.rglob("*") if path.is_file())
    return {str(path.relative_to(account.directory)): path.read_bytes() for path in files}


def run_queued_exports(worker: LocalWorker) -> None:
    """Give the worker a wake-up for each queued export, oldest first, as the dispatcher does."""
    for job in ExportJob.objects.filter(status=Status.QUEUED).order_by("created_at"):
        worker.run(job)


def send_from_console(user: RoleClient, destination: Destination, worker: LocalWorker) -> ExportJob:
    """Start an export in the console, skip its cancellation window with "Send now", and let the worker run it."""
    start_export(user, destination=destination.id)
    job: ExportJob = ExportJob.objects.latest("created_at")
    user.post(f"{EXPORTS}{job.id}/send_now/")
    worker.run(job)
    return job


class LetterShop:
    """An SFTP partner with an approved contract, in a tenant that has `contacts` and an API client with all scopes.

    Unless `terms` say otherwise, it gets IDs and email addresses in `contacts-1.csv`, `contacts-2.csv` and so on.
    """

    def __init__(
        self, account: PartnerAccount, worker: LocalWorker, contacts: Mapping[str, dict[str, str]], **terms: Any
    ) -> None:
        terms = {"columns": ["external_id", "email"], "file_name": "contacts-{n}.csv"} | terms
        recipient = RecipientFactory.create(account=account, contacts=0, destination__name="Letter shop", terms=terms)
        self.account = account
        self.worker = worker
        self.tenant = recipient.tenant
        self.destination = recipient.destination
        self.crm = ApiTestClientFactory.create(name="crm", tenants=[self.tenant], scopes=ClientScope.values)
        if contacts:
            save_contacts(self.tenant.id, contacts)

    def sign_in_as(self, role: str, **values: Any) -> RoleClient:
        """Sign in a new user of the tenant who has only this role."""
        return sign_in_as(role, self.tenant, **values)

    def start_export(self, **body: Any) -> ExportJob:
        """Request an export over REST."""
        response = self.crm.post({"destination_id": str(self.destination.id), **body})
        assert response.status_code == 201, response.content
        return get_export(response.json()["id"])

    def export(self, **body: Any) -> ExportJob:
        """Request an export over REST, and let the worker run it."""
        job = self.start_export(**body)
        self.worker.run(job)
        return job

    def read_files(self) -> dict[str, bytes]:
        return read_files(self.account)
