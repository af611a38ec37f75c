"""A team with untouched settings follows an incident under `serve`, and each person starts from their own email."""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from urllib.parse import urljoin

import pytest
import requests
from django.contrib.auth.hashers import PBKDF2PasswordHasher, make_password
from django.contrib.auth.models import User

from config.dev.demo.receivers import MailServer
from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from exports.feed_kinds import FeedKind
from exports.models import ExportJob, FeedEvent, Subscription, Tenant
from exports.notifications.sending import MESSAGES
from exports.states import Status
from tests.support.console.pages import fields_of, find_suggested, text_of
from tests.support.constants import PASSWORD
from tests.support.docs.banners import TEAM
from tests.support.factories import ContactFactory, DestinationFactory, ExportFactory, TenantFactory, UserFactory
from tests.support.installation import TIMEOUT_SECONDS, run_service, wait_for
from tests.support.letter_shop import read_files
from tests.support.processes import TIMINGS, worker_environment
from tests.support.recovery import recover
from tests.support.sftp.troubles import run_troubled_server
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("check_invariants", "empty_broker"),
    pytest.mark.django_db(transaction=True, databases="__all__"),
]


@pytest.fixture
def processes() -> str:
    return "web worker maintenance dispatcher beat"


@pytest.fixture
def mail(tenant: Tenant, stack: Stack, spool: Path, processes: str) -> Iterator[MailServer]:
    """Create the team, and serve it."""
    for name, role in TEAM.items():
        UserFactory.create(tenants=[tenant], role=role, username=name, email=f"{name}@example.org")
    UserFactory.create(tenants=[TenantFactory.create()], role="Export administrators", email="stranger@example.org")

    # Only the tests' settings accept the factory's quick hash.
    User.objects.update(password=make_password(PASSWORD, hasher=PBKDF2PasswordHasher()))

    port = find_free_port()
    address = f"http://localhost:{port}"
    with MailServer() as server:
        variables = {"MAIL_URL": server.url, "WEB_BIND": f"127.0.0.1:{port}", "PUBLIC_URL": address}
        environment = worker_environment(stack.broker.url(), spool) | variables
        defaults = {name: value for name, value in environment.items() if name not in TIMINGS}
        command = [sys.executable, "manage.py", "serve", *processes.split()]
        with run_service(command, defaults, spool.parent / "serve.log") as service:
            wait_for(service, lambda: is_serving(address) and Subscription.objects.exists())
            yield server


def is_serving(address: str) -> bool:
    with suppress(requests.ConnectionError):
        return requests.get(f"{address}/admin/", timeout=TIMEOUT_SECONDS).ok
    return False


def count_mails(server: MailServer) -> Counter[str]:
    return Counter(mail["To"].partition("@")[0] for mail in server.mails)


def read_first_email(server: MailServer, name: str) -> str:
    wait_until(lambda: name in count_mails(server), TIMEOUT_SECONDS)
    return str(next(mail.get_content() for mail in server.mails if mail["To"] == f"{name}@example.org"))


def post(session: requests.Session, url: str, data: dict[str, str]) -> requests.Response:
    token = {"csrfmiddlewaretoken": str(session.cookies["csrftoken"])}
    return session.post(url, data | token, timeout=TIMEOUT_SECONDS)


def open_first_link(session: requests.Session, server: MailServer, name: str) -> requests.Response:
    """Open the first link in a person's first email, and sign in."""
    session.headers["Connection"] = "close"
    login = session.get(re.findall(r"http\S+", read_first_email(server, name))[0], timeout=TIMEOUT_SECONDS)
    return post(session, login.url, {"login": name, "password": PASSWORD})


def follow_email(server: MailServer, name: str, button: str, **values: str) -> None:
    """Open a person's only email, click the suggested button and submit its form."""
    with requests.Session() as session:
        page = open_first_link(session, server, name)
        assert count_mails(server)[name] == 1
        form = session.get(urljoin(page.url, find_suggested(page)[button]), timeout=TIMEOUT_SECONDS)
        result = post(session, form.url, fields_of(form) | values)
        if "reauthenticate" in result.url:
            result = post(session, result.url, {"password": PASSWORD})
        assert result.history, text_of(result)


def test_unknown_outcome_is_reconciled_and_replaced(mail: MailServer, tenant: Tenant, tmp_path: Path) -> None:
    ContactFactory.create(tenant=tenant, email="ann@example.org")
    with run_troubled_server(tmp_path / "in") as server:
        partner = server.add_partner(tenant, "Minster Print", console_cancellation_seconds=0)
        server.breaks_at_rename = server.loses_files = True
        ExportFactory.create(destination=partner, name="Spring appeal")

        follow_email(mail, "rosa", "Reconcile", statement="missing", evidence_ref="Pia by phone")
        server.breaks_at_rename = False
        follow_email(mail, "ruth", "Replace", deduplicates="no", reason="It is not in their log")
        wait_until(ExportJob.objects.filter(status=Status.COMPLETED).exists, TIMEOUT_SECONDS)

        ((_name, content),) = server.list_received()
    assert b"ann@example.org" in content
    assert count_mails(mail).keys() <= {"rosa", "rudi", "ruth", "olga", "alice"}


@pytest.mark.soak
@pytest.mark.parametrize("processes", ["web worker maintenance dispatcher"])  # Without beat, recovery waits for us.
def test_held_export_is_released_from_the_operators_email(
    mail: MailServer, tenant: Tenant, partner: PartnerAccount
) -> None:
    terms = {"columns": ["email"]}
    printer = DestinationFactory.create(tenant=tenant, approved=True, terms=terms, contract__account=partner)

    ExportFactory.create(destination=printer)

    assert "No contacts are selected" in read_first_email(mail, "alice")
    assert "Review the check" in read_first_email(mail, "olga")
    follow_email(mail, "olga", "Review", reason="They expect an empty file")
    assert recover().returned == 1
    wait_until(ExportJob.objects.filter(status=Status.COMPLETED).exists, TIMEOUT_SECONDS)
    assert list(read_files(partner).values()) == [b"email\n"]


@pytest.mark.soak
@pytest.mark.parametrize("processes", ["web maintenance dispatcher beat"])  # A worker would race with the factory.
def test_first_email_leads_to_the_form_for_twenty_unknown_outcomes(mail: MailServer, tenant: Tenant) -> None:
    partner = DestinationFactory.create(tenant=tenant, approved=True, name="Minster Print")
    for count in (1, 19):
        ExportFactory.create_batch(count, destination=partner, publish_timed_out=True)
        assert "1 export to Minster Print" in read_first_email(mail, "rosa")

    with requests.Session() as session:
        page = open_first_link(session, mail, "rosa")
        ((url, job_ids),) = re.findall(r'formaction="([^"]+)"\s+name="job" value="([^"]+)"', page.text)
        form = post(session, urljoin(page.url, url), {"job": job_ids})

    assert "Did 20 files reach Minster Print?" in text_of(form)


@pytest.mark.soak
def test_twenty_failures_send_each_person_at_most_two_emails(
    mail: MailServer, tenant: Tenant, partner: PartnerAccount
) -> None:
    ContactFactory.create(tenant=tenant, given_name="李")
    terms = {"columns": ["given_name"], "encoding": "windows-1252"}
    printer = DestinationFactory.create(tenant=tenant, approved=True, terms=terms, contract__account=partner)

    ExportFactory.create_batch(20, destination=printer)
    failures = FeedEvent.objects.filter(kind=FeedKind.FAILED).exclude(number=None)
    wait_until(lambda: failures.count() == 20 and len(count_mails(mail)) >= 3, TIMEOUT_SECONDS)
    wait_until(lambda: not MESSAGES.find_due().exists(), TIMEOUT_SECONDS)

    assert count_mails(mail).keys() == {"olga", "ruth", "alice"}
    assert max(count_mails(mail).values()) <= 2
