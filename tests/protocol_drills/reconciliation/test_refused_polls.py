"""A poll that is refused while a response is awaited opens a hold, so that someone is told and no account is locked."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import asyncssh
import pytest
from django.core.mail import EmailMessage
from pytest_django.fixtures import Settings

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.feed_kinds import FeedKind
from exports.models import ExportJob, FeedEvent, Hold
from exports.queries.responses import has_response
from exports.support.credentials import Secret
from tests.support.background import run_job
from tests.support.console.pages import find_link, submit_form, text_of
from tests.support.constants import ALIASES, UNUSED_HOST_KEY
from tests.support.contracts import approve, change_terms, propose
from tests.support.factories import ContractFactory, DestinationFactory, DestinationSecretFactory, ExportFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.polls import pass_time, poll_for, poll_once
from tests.support.queries import get_terms
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, FlakyFiles, PasswordServer, run_flaky_server
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REJECTS = {"rejection_name": "{name}.rej"}
ATTENTION = "/admin/attention/"
UNREAD = "We may not see whether they have accepted or rejected a file."


@dataclass
class Server:
    """The state of a partner's SFTP server."""

    password: str = PASSWORD
    is_down: bool = False
    is_full: bool = False
    hangs_up_on_upload: bool = False
    failed_sign_ins: int = 0


@pytest.fixture
def server() -> Server:
    return Server()


@pytest.fixture
def account(server: Server, partner: PartnerAccount, tmp_path: Path) -> Iterator[PartnerAccount]:
    class Login(PasswordServer):
        def connection_made(self, conn: asyncssh.SSHServerConnection) -> None:
            if server.is_down:
                conn.abort()

        def kbdint_auth_supported(self) -> bool:
            return False

        def validate_password(self, username: str, password: str) -> bool:
            del username
            server.failed_sign_ins += password != server.password
            return password == server.password

    def has_test_file() -> bool:
        return any(tmp_path.glob("*reconnect*"))

    async def refuse_new_files(request: str, files: FlakyFiles) -> None:
        is_upload = request == "close" and has_test_file()
        if is_upload and server.hangs_up_on_upload:
            await files.drop()
        if is_upload and server.is_full:
            raise asyncssh.SFTPFailure("Disk quota exceeded")

    with run_flaky_server(tmp_path, Behaviour(before=refuse_new_files), login=Login) as running:
        (host_key,) = running.terms.host_keys
        yield replace(partner, port=running.terms.port, host_key=host_key, password=PASSWORD, directory=tmp_path)


def deliver(account: PartnerAccount, worker: LocalWorker, **terms: Any) -> LetterShop:
    shop = LetterShop(account, worker, ANN_AND_BOB, **terms)
    shop.export()
    assert list(shop.read_files()) == ["contacts-1.csv"]
    return shop


@pytest.fixture
def shop(account: PartnerAccount, local_worker: LocalWorker, server: Server) -> LetterShop:
    """Return a partner that has rejected its file, and changed its password before any poll."""
    shop = deliver(account, local_worker, **REJECTS)
    (account.directory / "contacts-1.csv.rej").touch()
    server.password = "the new password"
    return shop


def is_rejection_known() -> bool:
    return FeedEvent.objects.filter(kind=FeedKind.REJECTED_BY_PARTNER).exists()


def is_held() -> bool:
    return Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None).exists()


def test_changed_password_is_reported_once_and_rarely_tried(
    shop: LetterShop, server: Server, settings: Settings, mailoutbox: list[EmailMessage]
) -> None:
    settings.HAS_MAIL_SERVER = True
    administrator = shop.sign_in_as("Export administrators", email="ada@example.org")
    run_job("exports.notify")
    mailoutbox.clear()

    poll_for(shop.destination, seconds=25)
    assert server.failed_sign_ins == 2  # The first retry comes after ten seconds.
    poll_for(shop.destination, seconds=575)
    assert server.failed_sign_ins == 5

    run_job("exports.notify")
    (mail,) = mailoutbox
    assert "Partner cannot be reached" in mail.subject
    assert "refused the user name" in mail.body
    page = administrator.get(ATTENTION)
    assert f"{UNREAD} Authentication at 127.0.0.1 failed" in text_of(page)
    assert "Check connection details" in text_of(page)
    assert UNREAD in text_of(shop.sign_in_as("Export operators").get(ATTENTION))


def test_approved_password_ends_the_hold_at_once(shop: LetterShop, server: Server) -> None:
    poll_for(shop.destination, seconds=70)
    shop.start_export()
    run_queued_exports(shop.worker)
    assert "contacts-2.csv" not in shop.read_files()

    stored = DestinationSecretFactory.create(destination=shop.destination, secret=Secret(password=server.password))
    approve(propose(shop.destination, contract=change_terms(get_terms(shop.destination), credential_id=stored.id)))
    assert not is_held()
    run_queued_exports(shop.worker)
    poll_for(shop.destination, seconds=70)

    assert shop.read_files()["contacts-2.csv"] == shop.read_files()["contacts-1.csv"]
    assert is_rejection_known()
    assert UNREAD not in text_of(shop.sign_in_as("Export administrators").get(ATTENTION))


def test_try_again_now_ends_the_long_wait(shop: LetterShop, server: Server) -> None:
    poll_for(shop.destination, seconds=70)
    server.password = PASSWORD
    poll_once(shop.destination)
    assert not is_rejection_known()
    administrator = shop.sign_in_as("Export administrators")

    submit_form(administrator, find_link(administrator.get(ATTENTION), "Try again now"), reason="They changed it back")
    poll_once(shop.destination)

    assert is_rejection_known()


def test_row_stays_when_the_refusal_turns_into_an_outage(shop: LetterShop, server: Server) -> None:
    poll_once(shop.destination)
    server.is_down = True

    poll_once(shop.destination)

    page = shop.sign_in_as("Export administrators").get(ATTENTION)
    assert f"{UNREAD} 127.0.0.1, port {shop.account.port}, closed the connection" in text_of(page)
    assert find_link(page, "Open partner")


def test_waiting_export_shows_the_hold_instead(shop: LetterShop) -> None:
    poll_once(shop.destination)
    job = shop.start_export()
    ExportJob.objects.filter(id=job.id).update(created_at=job.created_at - timedelta(minutes=1))

    page = text_of(shop.sign_in_as("Export operators").get(ATTENTION))

    assert "1 export is waiting. Authentication" in page
    assert UNREAD not in page


@pytest.mark.parametrize(
    ("fault", "reason"), [("is_full", "Disk quota exceeded"), ("hangs_up_on_upload", "The connection broke")]
)
def test_response_is_read_although_the_test_upload_fails(
    shop: LetterShop, server: Server, fault: str, reason: str
) -> None:
    poll_once(shop.destination)
    server.password = PASSWORD
    setattr(server, fault, True)

    poll_once(shop.destination)

    assert is_rejection_known()
    assert reason in Hold.objects.get(ended_at=None).reason


def test_sign_in_ends_the_polls_hold_if_test_uploads_are_off(
    account: PartnerAccount, local_worker: LocalWorker, server: Server
) -> None:
    shop = deliver(account, local_worker, test_writes_files=False, **REJECTS)
    server.password = "the new password"
    poll_once(shop.destination)
    assert is_held()
    server.password = PASSWORD
    server.hangs_up_on_upload = True

    poll_once(shop.destination)

    assert not is_held()


def test_sign_in_does_not_end_an_exports_hold(account: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(account, local_worker, ANN_AND_BOB, test_writes_files=False, folder="/missing")
    shop.export()

    poll_for(shop.destination, seconds=70)

    assert is_held()


def test_missing_file_is_no_acknowledgment_until_the_server_works(
    account: PartnerAccount, local_worker: LocalWorker, server: Server
) -> None:
    shop = deliver(account, local_worker, acknowledgment_name="{name}", acknowledged_by="disappears")
    acknowledged = ExportJob.objects.filter(has_response())
    server.password = "the new password"
    poll_once(shop.destination)
    (account.directory / "contacts-1.csv").unlink()  # It may only be on a disk that is not mounted.
    server.password = PASSWORD
    server.is_full = True

    poll_once(shop.destination)
    assert not acknowledged.exists()

    server.is_full = False
    poll_for(shop.destination, seconds=25)
    assert acknowledged.exists()


def test_hold_that_is_ended_during_an_outage_opens_again_until_a_poll_succeeds(
    shop: LetterShop, server: Server
) -> None:
    (shop.account.directory / "contacts-1.csv.rej").unlink()
    poll_once(shop.destination)
    server.is_down = True
    server.password = PASSWORD
    administrator = shop.sign_in_as("Export administrators")

    submit_form(administrator, find_link(administrator.get(ATTENTION), "Try again now"), reason="They changed it back")
    poll_for(shop.destination, seconds=70)
    assert UNREAD in text_of(administrator.get(ATTENTION))

    server.is_down = False
    poll_for(shop.destination, seconds=50)
    server.is_down = True
    poll_for(shop.destination, seconds=70)
    assert not is_held()


def test_changed_host_key_is_offered_for_review(account: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = deliver(account, local_worker, **REJECTS)
    terms = get_terms(shop.destination).flat_terms | {"host_keys": (UNUSED_HOST_KEY,)}
    ContractFactory.create(destination=shop.destination, terms=terms, active=True)

    poll_once(shop.destination)

    page = shop.sign_in_as("Export administrators").get(ATTENTION)
    assert UNREAD in text_of(page)
    assert "Review new host key" in text_of(page)


def test_try_again_now_accepts_no_new_host_key(shop: LetterShop, server: Server) -> None:
    terms = get_terms(shop.destination).flat_terms | {"host_keys": (UNUSED_HOST_KEY,)}
    ContractFactory.create(destination=shop.destination, terms=terms, active=True)
    poll_once(shop.destination)
    administrator = shop.sign_in_as("Export administrators")
    url = find_link(administrator.get(ATTENTION), "Try again now")
    assert "This does not accept the new host key." in text_of(administrator.get(url))

    submit_form(administrator, url, reason="They changed it back")
    assert not is_held()
    shop.export()

    assert Hold.objects.get(ended_at=None).has_new_identity
    assert server.failed_sign_ins == 0  # The server has seen no password.
    assert "contacts-2.csv" not in shop.read_files()


def test_outage_opens_no_hold(shop: LetterShop, server: Server) -> None:
    server.is_down = True

    poll_for(shop.destination, seconds=70)

    assert not is_held()


@pytest.mark.parametrize(
    ("terms", "state"), [({}, "unknown"), (REJECTS, "completed")], ids=["no response files", "already rejected"]
)
def test_refusal_opens_no_hold_if_no_response_is_awaited(
    account: PartnerAccount, server: Server, terms: dict[str, Any], state: str
) -> None:
    destination = DestinationFactory.create(approved=True, contract__account=account, terms=terms)
    job = ExportFactory.create(destination=destination, **{state: True})
    (account.directory / f"{job.expected_file_name}.rej").touch()
    poll_once(destination)
    server.password = "the new password"

    pass_time(destination, days=1)
    poll_once(destination)

    assert server.failed_sign_ins == 1
    assert not is_held()
