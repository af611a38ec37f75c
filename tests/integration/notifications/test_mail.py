"""Email notifications, sent to a real SMTP server."""

import re
import socketserver
import threading
import time
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from queue import Queue
from typing import TYPE_CHECKING, Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.urls import reverse
from django.utils import timezone

from config.dev.demo.receivers import MailServer
from config.service_urls import mailer_options
from exports.choices import HoldCause
from exports.feed_kinds import FeedKind
from exports.imports.state.lifecycle import start_sync
from exports.models import ContactImport, DestinationContract, FeedEvent, PrivacyNotice, Subscription
from exports.notifications import sending, watch
from exports.notifications.subscribe import change_subscription
from exports.privacy import processing
from exports.queue.holds import hold_destination
from exports.support import smtp
from tests.support import privacy
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.contacts import import_text, run_imports
from tests.support.factories import (
    BackgroundJobFactory,
    ExportFactory,
    FeedEventFactory,
    RecipientFactory,
    SubscriptionFactory,
    SyncFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.rewinds import rewind_database
from tests.support.roles import role, run_as
from tests.support.subscriptions import make_due, refresh, send_all
from tests.support.transitions import cancel
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from config.dev.partner import PartnerAccount
    from exports.models import Destination, Tenant
    from tests.support.factories import Recipient
    from tests.support.roles import RoleClient
    from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])
CONSOLE = "https://exports.example.org"


@pytest.fixture
def use_server(settings: Any) -> Callable[[str], None]:
    """Return a function that configures the SMTP server from a MAIL_URL value."""
    settings.EXPORTS = replace(settings.EXPORTS, public_url=CONSOLE)

    def use(url: str) -> None:
        settings.MAILERS = {"default": mailer_options(url)}

    return use


@pytest.fixture
def server(use_server: Callable[[str], None]) -> Iterator[MailServer]:
    with MailServer() as serving:
        use_server(serving.url)
        yield serving


def test_email_explains_the_event_and_links_to_the_export(
    server: MailServer, tenant: Tenant, destination: Destination
) -> None:
    SubscriptionFactory.create(tenant=tenant, by_email=True)
    job = ExportFactory.create(destination=destination, failed=True)
    FeedEvent.objects.filter(kind=FeedKind.PROPOSED).delete()

    send_all()

    (mail,) = server.mails
    text = mail.get_content()
    assert (mail["To"], mail["Subject"]) == ("vera@example.org", f"Failed: 1 export to {destination.name}")
    assert "The file could not be built. Nothing was sent. We resend nothing unless someone decides" in text
    assert CONSOLE + reverse("admin:exports_exportjob_change", args=[job.id]) in text


def test_multiple_events_are_grouped_into_one_email(
    server: MailServer, tenant: Tenant, destination: Destination
) -> None:
    subscription = SubscriptionFactory.create(tenant=tenant, by_email=True)
    run_as("worker", hold_destination, destination.id, HoldCause.UNREACHABLE, "no route to host\x1b[2J", "worker:1")
    send_all()
    FeedEventFactory.create_batch(200, tenant=tenant, destination=destination, kind=FeedKind.CANCELED)
    ExportFactory.create(destination=destination, publish_timed_out=True)
    assert send_all() == 0

    make_due(subscription)
    assert send_all() == 1

    first, second = server.mails
    assert first["Subject"] == f"Partner cannot be reached: {destination.name}"
    assert "no route to host␛[2J" in first.get_content()
    assert second["Subject"] == f"Outcome unknown: 1 export to {destination.name} and 2 more"
    assert f"Cancelled before sending began: 200 exports to {destination.name}" in second.get_content()
    assert (
        f"{CONSOLE}{reverse('admin:exports_exportjob_changelist')}?destination={destination.id}" in second.get_content()
    )


class EndlessGreetingHandler(socketserver.StreamRequestHandler):
    """A fake SMTP server whose greeting never ends.

    It keeps sending lines, so the client's read timeout never expires.
    """

    def handle(self) -> None:
        with suppress(OSError):
            while True:
                self.wfile.write(b"220-and\r\n")
                time.sleep(0.02)


class RejectingHandler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(b"554 no service\r\n")


@pytest.mark.parametrize("handler", [EndlessGreetingHandler, RejectingHandler, None])
def test_email_is_retried_after_server_failure(
    handler: Any,
    use_server: Callable[[str], None],
    tenant: Tenant,
    destination: Destination,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("exports.support.smtp.TIMEOUT_SECONDS", 0.6)
    subscription = SubscriptionFactory.create(tenant=tenant, by_email=True)
    cancel(ExportFactory.create(destination=destination))
    with MailServer(handler) as bad:
        use_server(bad.url if handler else "smtp://127.0.0.1:9")
        assert send_all() == 1
    assert refresh(subscription).recent_attempts[0]["problem"].startswith(("The mail server", "The connection to the"))

    with MailServer() as good:
        use_server(good.url)
        make_due(subscription, failing_since=timezone.now() - timedelta(days=9))
        assert send_all() == 1
        assert len(good.mails) == 1, "email is retried indefinitely"


class StallingHandler(socketserver.StreamRequestHandler):
    """Keeps each message, and calls the server's `stall()` before its reply to the server's `slow_step`."""

    def handle(self) -> None:
        server: Any = self.server
        with suppress(OSError):
            self.wfile.write(b"220 ready\r\n")
            while step := self.rfile.readline()[:4].decode().upper():
                if step == "DATA":
                    self.wfile.write(b"354 go on\r\n")
                    server.mails.append(b"".join(iter(self.rfile.readline, b".\r\n")))
                    step = "message"
                if step == server.slow_step:
                    server.stall()
                self.wfile.write(b"250 ok\r\n")


def stall_at(server: Any, step: str, stall: Callable[[], object]) -> None:
    server.RequestHandlerClass, server.slow_step, server.stall = StallingHandler, step, stall


def test_server_that_scans_a_message_gets_it_once(
    server: MailServer, destination: Destination, settings: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings.MAILERS["default"]["OPTIONS"]["timeout"] = 1
    monkeypatch.setattr("exports.support.smtp.TIMEOUT_SECONDS", 1)
    stall_at(server, "message", lambda: time.sleep(1.2))
    subscription = SubscriptionFactory.create(tenant=destination.tenant, by_email=True)
    cancel(ExportFactory.create(destination=destination))

    send_all()
    make_due(subscription)
    send_all()

    assert (len(server.mails), refresh(subscription).failing_since) == (1, None)


@pytest.mark.soak_except("RCPT-False")
@pytest.mark.parametrize(("step", "is_sent"), [("RCPT", False), ("message", False), ("QUIT", True)])
def test_silence_ends_at_the_timeout_of_its_step(
    server: MailServer,
    destination: Destination,
    settings: Any,
    monkeypatch: pytest.MonkeyPatch,
    step: str,
    *,
    is_sent: bool,
) -> None:
    if step == "message":
        monkeypatch.setattr("exports.support.smtp.ANSWER_TIMEOUT_SECONDS", 0.2)
    else:
        settings.MAILERS["default"]["OPTIONS"]["timeout"] = 1
    has_given_up = threading.Event()
    was_silent_until_then: Queue[bool] = Queue()
    stall_at(server, step, lambda: was_silent_until_then.put(has_given_up.wait(8)))
    subscription = SubscriptionFactory.create(tenant=destination.tenant, by_email=True)
    cancel(ExportFactory.create(destination=destination))

    send_all()
    has_given_up.set()

    assert was_silent_until_then.get(timeout=20)
    assert (refresh(subscription).failing_since is None) == is_sent


def test_longest_email_ends_well_inside_the_lease() -> None:
    assert sending.LEASE.total_seconds() >= 2 * (smtp.TIMEOUT_SECONDS + smtp.ANSWER_TIMEOUT_SECONDS)


def test_silent_server_delays_no_export(
    server: MailServer, recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sending, "MAX_RUN_SECONDS", 0.5)
    is_delivered = threading.Event()
    stall_at(server, "message", lambda: is_delivered.wait(30))
    subscription = SubscriptionFactory.create(tenant=recipient.tenant, by_email=True)
    cancel(ExportFactory.create(destination=recipient.destination))
    wait_until(lambda: run_as("worker", sending.run) or bool(server.mails))

    privacy.deliver(recipient, local_worker)

    assert refresh(subscription).lease_expires_at, "The job has returned, and its thread still waits for the answer."
    is_delivered.set()
    wait_until(lambda: refresh(subscription).lease_expires_at is None)


def test_only_notifications_ask_for_no_automatic_reply(
    server: MailServer, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"notices_to": "help@partner.example"})
    SubscriptionFactory.create(tenant=recipient.tenant, by_email=True)
    privacy.deliver(recipient, local_worker)
    privacy.suppress(recipient.tenant, external_id="000003")

    privacy.process_requests()
    send_all()

    headers = {mail["To"]: mail["Auto-Submitted"] for mail in server.mails}
    assert headers == {"help@partner.example": None, "vera@example.org": "auto-generated"}


def test_unsubscribe_link_requires_post(
    server: MailServer, tenant: Tenant, destination: Destination, web_client: RoleClient
) -> None:
    subscription = SubscriptionFactory.create(tenant=tenant, by_email=True)
    cancel(ExportFactory.create(destination=destination))
    send_all()
    (mail,) = server.mails
    # As it was sent, because mail programs do not decode this header.
    (path,) = re.findall(rf"<{CONSOLE}(.*)>", dict(mail.raw_items())["List-Unsubscribe"])
    assert f"{CONSOLE}{path}" in mail.get_content()
    assert mail["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"

    assert web_client.get(path).status_code == 200, "link scanners send GET requests"
    assert refresh(subscription).is_active
    web_client.handler.enforce_csrf_checks = True
    assert web_client.post(path, {"List-Unsubscribe": "One-Click"}).status_code == 200

    assert not refresh(subscription).is_active
    assert web_client.post(f"{path[:-2]}{'1' if path[-2] == '0' else '0'}/").status_code == 404


def test_reactivated_subscription_does_not_receive_missed_events(
    server: MailServer, tenant: Tenant, destination: Destination
) -> None:
    subscription = SubscriptionFactory.create(tenant=tenant, by_email=True, is_active=False)
    for is_active in (False, True):
        cancel(ExportFactory.create(destination=destination))
        assert send_all() == is_active
        subscription.is_active = True
        with role("api"):
            change_subscription(subscription, ["is_active"])
    assert "1 export to" in server.mails[0].get_content()


@pytest.mark.usefixtures("configured_server")
def test_default_subscription_reports_imports_that_need_attention(server: MailServer, tenant: Tenant) -> None:
    viewer = sign_in_as("Export viewers", tenant, email="vera@example.org")
    kinds = viewer.get("/admin/exports/subscription/add/").context["form"]["kinds"].value()
    assert submit_form(viewer, "/admin/exports/subscription/add/", kinds=kinds).status_code == 302
    import_text(tenant, "id\n1\n2\n3\n4\n")
    for content in ("id\n1\n2\n3\n", "id,city\n1,Bonn\n1,Ulm\n"):
        with pytest.raises(CommandError):
            import_text(tenant, content, "--full")

    send_all()

    (mail,) = server.mails
    assert "Import failed: Line 3 repeats the ID" in mail.get_content()
    assert "Import needs confirmation: This import would delete 1 of 4 contacts" in mail.get_content()
    assert CONSOLE + reverse("admin:imports") in mail.get_content()


@pytest.fixture
def configured_server(server: MailServer, settings: Any) -> MailServer:
    settings.HAS_MAIL_SERVER = True
    return server


def test_owners_and_administrators_are_told_of_problems_until_they_unsubscribe(
    configured_server: MailServer, destination: Destination, web_client: RoleClient
) -> None:
    tenant, mails = destination.tenant, configured_server.mails
    UserFactory.create(is_superuser=True, email="owner@example.org")
    UserFactory.create(is_superuser=True, email="former@example.org", is_active=False)
    UserFactory.create(tenants=[tenant], role="Export administrators", email="admin@example.org")
    UserFactory.create(tenants=[tenant], role="Export administrators")
    UserFactory.create(tenants=[tenant], role="Export viewers", email="viewer@example.org")
    UserFactory.create(tenants=[TenantFactory.create()], role="Export administrators", email="stranger@example.org")

    cancel(ExportFactory.create(destination=destination))
    FeedEventFactory.create(tenant=tenant, kind=FeedKind.IMPORT_FAILED, detail="No header")
    run_as("worker", sending.run)

    assert sorted(mail["To"] for mail in mails) == ["admin@example.org", "owner@example.org"]
    assert {mail["Subject"] for mail in mails} == {"Import failed: No header"}

    web_client.post(f"/unsubscribe/{Subscription.objects.get(tenant=tenant, user__is_superuser=True).unsubscribe_key}/")
    Subscription.objects.update(due_at=timezone.now())
    FeedEventFactory.create(tenant=tenant, kind=FeedKind.IMPORT_FAILED, detail="No header")
    run_as("worker", sending.run)
    assert [mail["To"] for mail in mails[2:]] == ["admin@example.org"]


def test_overview_warns_if_nobody_can_be_reached(tenant: Tenant, settings: Any) -> None:
    administrator = sign_in_as("Export administrators", tenant, email="admin@example.org")

    def is_warned() -> bool:
        return "Nobody is told" in text_of(administrator.get("/admin/"))

    assert is_warned()
    settings.HAS_MAIL_SERVER = True
    assert not is_warned()
    run_as("worker", sending.run)
    assert not is_warned()
    Subscription.objects.update(is_active=False)
    assert is_warned()
    SubscriptionFactory.create(tenant=tenant, url="https://crm.example.org/", kinds=[FeedKind.GUARDED])
    assert not is_warned()


def test_rewind_expiring_key_and_unsent_notice_are_each_mailed_once(
    configured_server: MailServer, partner: PartnerAccount, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    UserFactory.create(is_superuser=True, email="owner@example.org")
    recipient = RecipientFactory.create(account=partner)
    privacy.deliver(recipient, local_worker)
    privacy.suppress(recipient.tenant, external_id="000003")
    run_as("worker", processing.run)  # The contract has no address for notices.
    PrivacyNotice.objects.update(created_at=timezone.now() - timedelta(hours=3))
    DestinationContract.objects.update(is_encrypted=True)
    monkeypatch.setattr("exports.queries.attention.find_expiry", lambda _: datetime(2031, 5, 4, tzinfo=UTC))
    rewind_database()

    for work in (watch.run, watch.run, sending.run):
        run_as("worker", work)

    (mail,) = configured_server.mails
    assert mail["Subject"].startswith("Database restored")
    assert "Valid until 4 May 2031." in mail.get_content()
    assert f"Privacy notice not sent: {recipient.destination.name}" in mail.get_content()
    assert FeedEvent.objects.filter(job_id=None).exclude(kind=FeedKind.PROPOSED).count() == 3


def test_overdue_backup_is_mailed_once(configured_server: MailServer, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    TenantFactory.create()
    UserFactory.create(is_superuser=True, email="owner@example.org")
    BackgroundJobFactory.create(name="backup", seconds_ago=28 * 3600)

    for work in (watch.run, watch.run, sending.run):
        run_as("worker", work)

    (mail,) = configured_server.mails
    assert mail["Subject"].startswith("Backup overdue")


def test_preview_that_a_user_is_watching_sends_no_email(server: MailServer, tenant: Tenant) -> None:
    import_text(tenant, "id\n1\n2\n3\n4\n")
    SubscriptionFactory.create(tenant=tenant, by_email=True, kinds=list(FeedKind))
    manager = sign_in_as("Contact managers", tenant)
    upload = manager.post("/admin/imports/new/", {"file": SimpleUploadedFile("crm.csv", b"id\n1\n"), "mode": "full"})
    submit_form(manager, upload["Location"])
    unreachable = SyncFactory.create(tenant=tenant, host="127.0.0.1", port=1)
    run_as("api", start_sync, unreachable, "user:mia", needs_review=True)
    run_imports()

    send_all()

    assert {record.status for record in ContactImport.objects.exclude(detail="")} == {"Waiting", "Failed"}
    assert server.mails == []


def test_routine_email_does_not_delay_the_first_alarm(server: MailServer, destination: Destination) -> None:
    kinds = [FeedKind.CANCELED, FeedKind.UNREACHABLE]
    SubscriptionFactory.create(tenant=destination.tenant, by_email=True, kinds=kinds)
    counts = []

    for kind in (FeedKind.CANCELED, FeedKind.CANCELED, FeedKind.MISSED, FeedKind.UNREACHABLE, FeedKind.UNREACHABLE):
        FeedEventFactory.create(tenant=destination.tenant, destination=destination, kind=kind)
        run_as("worker", sending.run)
        counts.append(len(server.mails))

    assert counts == [1, 1, 1, 2, 2]
