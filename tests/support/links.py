"""A print shop that collects its files with a link, and its people's view of the pages and emails."""

import re
from dataclasses import replace
from datetime import timedelta
from typing import Any

from django.db.models import F

from config.dev.demo.receivers import MailServer
from exports.actions.change_contract import ApprovalResult
from exports.contacts.store import save_contacts
from exports.models import ClientScope, ExportJob, Hold, Link, LinkCode
from exports.queue import holds
from exports.transports.link import mailing
from tests.support.console.pages import sign_in_as, text_of
from tests.support.contracts import approve, change_terms, propose
from tests.support.downloads import read_body
from tests.support.factories import ApiTestClientFactory, DestinationFactory, TenantFactory
from tests.support.letter_shop import ANN_AND_BOB
from tests.support.queries import get_export, get_terms
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

PUBLIC_URL = "https://exports.example.org"
PIA = "pia@print.example"
SAM = "sam@print.example"
CONTENT = b"external_id\nann\nbob\n"


def pass_time(**duration: float) -> None:
    """Move everything about links into the past."""
    age = timedelta(**duration)
    for model, names in {
        Link: ("expires_at", "mail_at", "mailed_at"),
        LinkCode: ("created_at", "used_at"),
        Hold: ("created_at", "until", "ended_at"),
        ExportJob: ("created_at", "woken_at"),
    }.items():
        model.objects.update(**{name: F(name) - age for name in names})


class Collector:
    """Someone with a browser, who reads the emails to `address`."""

    def __init__(self, mail_server: MailServer, address: str) -> None:
        self.address = address
        self.browser = RoleClient()
        self._mail_server = mail_server

    @property
    def mails(self) -> list[Any]:
        return [mail for mail in self._mail_server.mails if mail["To"] == self.address]

    def _find_latest(self, pattern: str) -> str:
        return re.findall(pattern, "".join(mail.get_content() for mail in self.mails))[-1]

    @property
    def path(self) -> str:
        return self._find_latest(rf"{PUBLIC_URL}(/collect/\S+)")

    def read_page(self) -> str:
        return text_of(self.browser.get(self.path))

    def press(self, button: str, **values: str) -> Any:
        return self.browser.post(self.path, {"do": button, **values})

    def ask_for_code(self) -> str:
        assert self.press("send").status_code == 302
        return self._find_latest(r"Your code is (\d{8})\b")

    def come(self) -> None:
        assert self.press("confirm", code=self.ask_for_code()).status_code == 302

    def download(self) -> bytes | None:
        """Press the button, and return the file if one arrives."""
        response = self.press("download")
        assert response.status_code != 500
        return read_body(response)


class LinkShop:
    """A partner of the kind `link`, for which Pia and Sam may collect."""

    def __init__(self, settings: Any, mail_server: MailServer, worker: LocalWorker, **terms: Any) -> None:
        settings.EXPORTS = replace(settings.EXPORTS, public_url=PUBLIC_URL)
        terms = {"columns": ["external_id"], "file_name": "appeal.csv", "addresses": f"{PIA}, {SAM}"} | terms
        self.worker = worker
        self.tenant = TenantFactory.create(name="Nordwind")
        self.destination = DestinationFactory.create(
            tenant=self.tenant, name="Print shop", kind="link", approved=True, terms=terms
        )
        self.crm = ApiTestClientFactory.create(tenants=[self.tenant], scopes=ClientScope.values)
        self.pia, self.sam = Collector(mail_server, PIA), Collector(mail_server, SAM)
        save_contacts(self.tenant.id, ANN_AND_BOB)

    def sign_in_as(self, role: str, **values: Any) -> RoleClient:
        return sign_in_as(role, self.tenant, **values)

    def change_contract(self, **changes: Any) -> None:
        version = propose(self.destination, contract=change_terms(get_terms(self.destination), **changes))
        assert approve(version) is ApprovalResult.RECORDED

    def offer(self, name: str = "Spring appeal", **body: Any) -> ExportJob:
        """Request an export over REST, and let its links be mailed."""
        response = self.crm.post({"destination_id": str(self.destination.id), "name": name, **body})
        assert response.status_code == 201, response.content
        job = get_export(response.json()["id"])
        self.work(job)
        return job

    def work(self, job: ExportJob) -> None:
        """Do what the background processes would do next for an export."""
        run_as("worker", holds.run)
        self.worker.run(job)
        run_as("worker", mailing.run)
