"""Webhook signatures, ordering, retries and timeouts, tested against real HTTP servers."""

import json
import socket
import ssl
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from datetime import timedelta
from http.server import BaseHTTPRequestHandler
from itertools import chain, cycle
from typing import TYPE_CHECKING, Any, ClassVar
from unittest.mock import patch

import pytest
from django.utils import timezone

from config.dev.demo.receivers import WebhookReceiver
from exports.feed_kinds import FeedKind
from exports.models import Channel, FeedEvent, Subscription, SubscriptionSecret
from exports.notifications import connections as receivers
from exports.notifications.retries import MAX_RETRY_PERIOD
from exports.notifications.sending import send_next
from exports.notifications.subscribe import issue_secret, redeliver
from exports.support.program import BASE_DIR
from tests.support.factories import DestinationFactory, ExportFactory, FeedEventFactory, SubscriptionFactory
from tests.support.processes import worker_environment
from tests.support.roles import run_as
from tests.support.servers.tls import make_certificate
from tests.support.subscriptions import enable_tls, make_due, refresh, send_all
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from config.dev.stack import Stack
    from exports.models import Destination, Tenant

SECRET = "whsec_c2VjcmV0IHdpdGggYSBudWxsIABieXRl"
pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.fixture
def receiver() -> Iterator[WebhookReceiver]:
    with WebhookReceiver() as serving:
        yield serving


@pytest.fixture
def webhook(receiver: WebhookReceiver, tenant: Tenant) -> Subscription:
    subscription = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
    receiver.secret = run_as("api", issue_secret, subscription)
    return subscription


def get_export_ids(receiver: WebhookReceiver) -> list[str]:
    return [event["data"]["job_id"] for event in receiver.events]


def test_webhook_events_are_delivered_in_order_with_valid_signatures(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    for job in reversed(jobs):
        cancel(job)
    cancel(ExportFactory.create(destination=DestinationFactory.create()))

    assert send_all() == 3

    assert get_export_ids(receiver) == [str(job.id) for job in reversed(jobs)]
    assert {event["type"] for event in receiver.events} == {"export.Canceled"}
    assert [each["problem"] for each in refresh(webhook).recent_attempts] == [None] * 3


def test_subscription_filters_events_by_kind_and_destination(
    receiver: WebhookReceiver, tenant: Tenant, destination: Destination
) -> None:
    subscription = SubscriptionFactory.create(
        tenant=tenant, url=receiver.url, destination=destination, kinds=[FeedKind.CANCELED, FeedKind.FAILED]
    )
    receiver.secret = run_as("api", issue_secret, subscription)
    wanted = ExportFactory.create(destination=destination)
    cancel(ExportFactory.create(destination=DestinationFactory.create(tenant=tenant)))
    cancel(wanted)
    FeedEventFactory.create(tenant=tenant, destination=destination, kind=FeedKind.REJECTED)

    assert send_all() == 1
    assert get_export_ids(receiver) == [str(wanted.id)]


def test_previous_webhook_secret_is_valid_until_the_rotation_period_ends(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    old = receiver.secret
    new = run_as("api", issue_secret, webhook)
    for secret in (old, new):
        receiver.secret = secret
        cancel(ExportFactory.create(destination=destination))
        assert send_all() == 1
    assert len(receiver.events) == 2

    SubscriptionSecret.objects.exclude(ends_at=None).update(ends_at=timezone.now())
    receiver.secret = old
    cancel(ExportFactory.create(destination=destination))
    send_all()
    assert len(receiver.events) == 2
    assert "No matching signature" in refresh(webhook).recent_attempts[0]["problem"]


class RedirectHandler(BaseHTTPRequestHandler):
    """A webhook request handler that responds with a redirect, which the sender must not follow."""

    def do_POST(self) -> None:
        self.server.events.append(self.path)
        self.send_response(307)
        self.send_header("Location", "/elsewhere")
        self.end_headers()


class ErrorHandler(RedirectHandler):
    def do_POST(self) -> None:
        self.send_error(500, "broken\x1b[2J")


class SilentHandler(RedirectHandler):
    def do_POST(self) -> None:
        with suppress(OSError):
            self.rfile.read()  # blocks until the sender disconnects


class EndlessHeaderHandler(RedirectHandler):
    """A webhook receiver whose response header never ends.

    It keeps sending bytes, so the client's read timeout never expires.
    """

    def do_POST(self) -> None:
        with_status = b"HTTP/1.1 200 OK\r\nX-Endless: "
        with suppress(OSError):  # raised when the sender disconnects
            for byte in chain(with_status, cycle(b"a")):
                self.wfile.write(bytes([byte]))
                time.sleep(0.02)


@pytest.mark.soak_except("*redirect-False", "ErrorHandler-returned 500-True", "EndlessHeaderHandler*True")
@pytest.mark.parametrize("is_secure", [False, True])
@pytest.mark.parametrize(
    ("handler", "message"),
    [
        (RedirectHandler, "307, a redirect"),
        (ErrorHandler, "returned 500"),
        (SilentHandler, "timed out"),
        (EndlessHeaderHandler, "timed out"),
    ],
)
def test_webhook_is_retried_after_any_unsuccessful_request(  # noqa: PLR0917 - parameters and fixtures
    handler: Any,
    message: str,
    tenant: Tenant,
    destination: Destination,
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    *,
    is_secure: bool,
) -> None:
    if message == "timed out":
        monkeypatch.setattr(receivers, "TIMEOUT_SECONDS", 0.6)
    with WebhookReceiver(handler) as bad:
        if is_secure:
            monkeypatch.setenv("SSL_CERT_FILE", enable_tls(bad, tmp_path))
        subscription = SubscriptionFactory.create(tenant=tenant, channel=Channel.SLACK, url=bad.url)
        cancel(ExportFactory.create(destination=destination))
        assert send_all() == 1
        assert "/elsewhere" not in bad.events

    after = refresh(subscription)
    assert message in after.recent_attempts[0]["problem"]
    assert "\x1b" not in after.recent_attempts[0]["problem"]
    assert after.newest > after.cursor
    assert after.failing_since is not None
    assert after.due_at >= after.failing_since + timedelta(seconds=1)


def test_https_webhook_requires_a_trusted_certificate(
    receiver: WebhookReceiver, tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    certificate = enable_tls(receiver, tmp_path)
    subscription = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
    receiver.secret = run_as("api", issue_secret, subscription)
    job = cancel(ExportFactory.create(destination=destination)).job_id
    send_all()
    assert "certificate verify failed" in refresh(subscription).recent_attempts[0]["problem"]
    assert receiver.events == []

    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    make_due(subscription)
    assert send_all() == 1
    assert get_export_ids(receiver) == [str(job)]


def test_certificate_store_is_loaded_once_and_again_after_it_changes(
    receiver: WebhookReceiver, tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", enable_tls(receiver, tmp_path))
    subscription = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
    receiver.secret = run_as("api", issue_secret, subscription)
    with patch("ssl.create_default_context", wraps=ssl.create_default_context) as load:
        for _ in range(2):
            cancel(ExportFactory.create(destination=destination))
            assert send_all() == 1
    assert load.call_count == 1

    make_certificate(tmp_path)  # replaces the trusted one
    cancel(ExportFactory.create(destination=destination))
    send_all()

    assert "certificate verify failed" in refresh(subscription).recent_attempts[0]["problem"]
    assert len(receiver.events) == 2


def test_stalled_tls_handshake_times_out(
    tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(receivers, "TIMEOUT_SECONDS", 0.6)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        subscription = SubscriptionFactory.create(
            tenant=tenant, channel=Channel.SLACK, url=f"https://127.0.0.1:{silent.getsockname()[1]}/"
        )
        cancel(ExportFactory.create(destination=destination))
        assert send_all() == 1
    assert "No complete response" in refresh(subscription).recent_attempts[0]["problem"]


class SelectiveHandler(BaseHTTPRequestHandler):
    """A webhook request handler that returns 500 if the event's export is in `refused`, and 204 otherwise."""

    refused: ClassVar[set[str]] = set()

    def do_POST(self) -> None:
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        is_refused = event["data"]["job_id"] in self.refused
        self.server.events.append((event["data"]["job_id"], is_refused))
        self.send_response(500 if is_refused else 204)
        self.end_headers()


def test_webhook_sends_later_events_after_one_is_refused(tenant: Tenant, destination: Destination) -> None:
    first, poison, last = (ExportFactory.create(destination=destination) for _ in range(3))
    SelectiveHandler.refused = {str(poison.id)}
    with WebhookReceiver(SelectiveHandler) as receiver:
        subscription = SubscriptionFactory.create(tenant=tenant, url=receiver.url, kinds=[FeedKind.CANCELED])
        run_as("api", issue_secret, subscription)
        for job in (first, poison, last):
            cancel(job)
        send_all()
        for _ in range(2):  # skip the retry delay
            make_due(subscription)
            send_all()

        accepted = [job_id for job_id, is_refused in receiver.events if not is_refused]
        assert accepted == [str(first.id), str(last.id)]
        refused = refresh(subscription).refused.get()
        assert (refused.event.job_id, refused.problem) == (
            poison.id,
            "The receiver returned 500 Internal Server Error.",
        )
        assert refused.due_at is not None
        assert refused.due_at > refused.since

        refresh(subscription).refused.update(since=timezone.now() - MAX_RETRY_PERIOD, due_at=timezone.now())
        make_due(subscription)
        send_all()
        assert refresh(subscription).is_active
        assert refresh(subscription).refused.get().due_at is None
        notice = FeedEvent.objects.get(kind=FeedKind.GIVEN_UP)
        assert (notice.tenant_id, "The receiver returned 500" in str(notice.detail)) == (tenant.id, True)

        SelectiveHandler.refused = set()
        run_as("api", redeliver, subscription, refused.event)
        send_all()
        assert receiver.events[-1] == (str(poison.id), False)


def test_webhook_events_are_not_lost_when_the_retry_queue_is_full(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.notifications.retries.MAX_REFUSED_EVENTS", 2)
    secret = receiver.secret
    receiver.secret = SECRET
    jobs = [cancel(ExportFactory.create(destination=destination)).job_id for _ in range(5)]
    for _ in range(6):
        make_due(webhook)
        send_all()
    assert refresh(webhook).refused.count() == 2
    assert receiver.events == []

    receiver.secret = secret
    make_due(webhook)
    send_all()

    assert sorted(get_export_ids(receiver)) == sorted(map(str, jobs))
    assert not refresh(webhook).refused.exists()


def test_slow_receiver_does_not_delay_other_receivers(
    tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    slow, quick = (
        SubscriptionFactory.create(tenant=tenant, url=f"https://{name}.example.org/") for name in ("slow", "quick")
    )
    for each in (slow, quick):
        run_as("api", issue_secret, each)
    clock = [0.0]
    sent = []

    def fake_post(url: str, *_: Any) -> None:
        sent.append(url)
        clock[0] += 14 if "slow" in url else 0

    monkeypatch.setattr("exports.notifications.sending.post", fake_post)
    monkeypatch.setattr("exports.notifications.sending.time.monotonic", lambda: clock[0])
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))

    before = timezone.now()
    send_all()

    assert Counter(sent) == {slow.url: 1, quick.url: 3}
    assert before <= refresh(slow).due_at - timedelta(seconds=14) <= timezone.now()


def test_pending_webhook_events_are_delivered_in_order_after_an_outage(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    Subscription.objects.filter(id=webhook.id).update(url="http://127.0.0.1:9/")
    jobs = [ExportFactory.create(destination=destination) for _ in range(2)]
    for job in jobs:
        cancel(job)
    assert send_all() == 1, "the second waits for the first"

    make_due(webhook, url=receiver.url)
    assert send_all() == 2

    assert get_export_ids(receiver) == [str(job.id) for job in jobs]
    assert refresh(webhook).failing_since is None


def test_failing_webhook_backs_off_and_is_disabled_after_two_days(tenant: Tenant, destination: Destination) -> None:
    subscription = SubscriptionFactory.create(tenant=tenant, channel=Channel.SLACK, url="http://127.0.0.1:9/")
    cancel(ExportFactory.create(destination=destination))
    delays = {
        timedelta(0): timedelta(seconds=1),
        timedelta(minutes=1): timedelta(minutes=1),
        timedelta(hours=30): timedelta(hours=6),
        MAX_RETRY_PERIOD: timedelta(hours=6),
    }
    for failing_for, delay in delays.items():
        before = timezone.now()
        make_due(subscription, failing_since=before - failing_for if failing_for else None)
        assert refresh(subscription).is_active
        send_all()
        # The elapsed time both lengthens the delay and postpones its start.
        assert delay <= refresh(subscription).due_at - before <= delay + 2 * (timezone.now() - before)

    assert not refresh(subscription).is_active
    notice = FeedEvent.objects.get(kind=FeedKind.SWITCHED_OFF)
    assert (notice.tenant_id, "127.0.0.1:9" in str(notice.detail)) == (tenant.id, True)
    make_due(subscription)
    assert send_all() == 0


def test_webhook_is_blocked_if_its_address_is_private(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, settings: Any
) -> None:
    settings.EXPORTS = type(settings.EXPORTS)(credential_keys=settings.EXPORTS.credential_keys)
    for url, message in ((receiver.url, "not allowed"), (receiver.url.replace("http:", "https:"), "not allowed")):
        make_due(webhook, url=url)
        cancel(ExportFactory.create(destination=destination))
        send_all()
        assert message in refresh(webhook).recent_attempts[0]["problem"]
    assert receiver.events == []


def test_webhook_redelivery_resends_only_the_requested_event(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))
    send_all()

    run_as("api", redeliver, webhook, FeedEvent.objects.get(number=receiver.events[1]["id"]))
    assert send_all() == 1

    ids = [event["id"] for event in receiver.events]
    assert ids == [*ids[:3], ids[1]]
    assert not refresh(webhook).refused.exists()


SENDER = "from exports.notifications.sending import run; run()"


def test_webhook_is_resent_if_the_sender_crashes_before_recording_success(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, stack: Stack, tmp_path: Path
) -> None:
    cancel(ExportFactory.create(destination=destination))
    environment = worker_environment(stack.broker.url(), tmp_path)
    environment["EXPORT_FAILPOINTS"] = "notification.before=kill"
    done = subprocess.run(
        [sys.executable, "manage.py", "shell", "--no-imports", "-c", SENDER],
        cwd=BASE_DIR,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    assert done.returncode == -9, done.stderr
    assert len(receiver.events) == 1
    assert send_all() == 0, "the lease of the dead sender still holds"

    make_due(webhook, lease_expires_at=webhook.due_at)
    assert send_all() == 1

    assert [event["id"] for event in receiver.events] == [receiver.events[0]["id"]] * 2


def test_webhook_attempt_is_not_recorded_after_lease_loss(
    webhook: Subscription, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    cancel(ExportFactory.create(destination=destination))
    results: list[Any] = []

    def send_meanwhile(*_: Any) -> None:
        if results:
            return
        results.append(run_as("worker", send_next))
        make_due(webhook, lease_expires_at=webhook.due_at)  # expire the first sender's lease
        results.append(run_as("worker", send_next))

    monkeypatch.setattr("exports.notifications.sending.post", send_meanwhile)
    assert send_all() == 1

    assert results == [False, True]
    assert len(refresh(webhook).recent_attempts) == 1


@pytest.mark.parametrize(("value", "minutes"), [("1800", 30), ("Fri, 31 Dec 2100 23:59:59 GMT", 360), ("soon", 0)])
def test_chat_message_waits_as_long_as_the_receiver_asks(destination: Destination, value: str, minutes: int) -> None:
    class RateLimitedHandler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response_only(429)
            self.send_header("Retry-After", value)
            self.end_headers()

    with WebhookReceiver(RateLimitedHandler) as slack:
        chat = SubscriptionFactory.create(tenant=destination.tenant, channel=Channel.SLACK, url=slack.url)
        cancel(ExportFactory.create(destination=destination))
        send_all()

    chat = refresh(chat)
    assert chat.failing_since
    assert (chat.due_at - chat.failing_since) // timedelta(minutes=1) == minutes
