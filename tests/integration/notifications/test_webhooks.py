"""Webhooks to real receivers: signed, in order, at least once, and over in time whatever a receiver does."""

from __future__ import annotations

import json
import socket
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from datetime import timedelta
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any, ClassVar

import pytest
from django.utils import timezone

from config.dev.demo.receivers import WebhookReceiver
from config.dev.processes import PROJECT
from exports.models import Channel, FeedEvent, Subscription, SubscriptionSecret
from exports.notifications import connections as receivers
from exports.notifications.retries import MAX_RETRY_PERIOD
from exports.notifications.sending import send_next
from exports.notifications.subscribe import issue_secret, redeliver
from exports.states import FeedKind
from tests.support.factories import DestinationFactory, ExportFactory, SubscriptionFactory
from tests.support.processes import worker_environment
from tests.support.routing import run_as
from tests.support.subscriptions import enable_tls, make_due, send_all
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
    made = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
    receiver.secret = run_as("api", issue_secret, made)
    return made


def now(subscription: Subscription) -> Subscription:
    return Subscription.objects.get(id=subscription.id)


def ended(receiver: WebhookReceiver) -> list[str]:
    return [event["data"]["job_id"] for event in receiver.events]


def test_each_event_comes_once_in_order_with_a_signature_that_the_library_verifies(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    for job in reversed(jobs):
        cancel(job)
    cancel(ExportFactory.create(destination=DestinationFactory.create()))

    assert send_all() == 3

    assert ended(receiver) == [str(job.id) for job in reversed(jobs)]
    assert {event["type"] for event in receiver.events} == {"export.Canceled"}
    assert [each["problem"] for each in now(webhook).last_tries] == [None] * 3


def test_only_the_kinds_and_the_destination_that_were_chosen_are_sent(
    receiver: WebhookReceiver, tenant: Tenant, destination: Destination
) -> None:
    made = SubscriptionFactory.create(
        tenant=tenant, url=receiver.url, destination=destination, kinds=[FeedKind.CANCELED, FeedKind.FAILED]
    )
    receiver.secret = run_as("api", issue_secret, made)
    wanted = ExportFactory.create(destination=destination)
    cancel(ExportFactory.create(destination=DestinationFactory.create(tenant=tenant)))
    cancel(wanted)
    FeedEvent.objects.create(tenant=tenant, destination=destination, kind=FeedKind.REJECTED)

    assert send_all() == 1
    assert ended(receiver) == [str(wanted.id)]


def test_for_a_day_after_a_new_secret_the_old_one_is_still_good(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    old, new = receiver.secret, run_as("api", issue_secret, webhook)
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
    assert "No matching signature" in now(webhook).last_tries[0]["problem"]


class Redirects(BaseHTTPRequestHandler):
    """Would lead to whatever the receiver likes."""

    def do_POST(self) -> None:
        self.server.events.append(self.path)  # type: ignore[attr-defined]
        self.send_response(307)
        self.send_header("Location", "/elsewhere")
        self.end_headers()


class Fails(Redirects):
    def do_POST(self) -> None:
        self.send_error(500, "broken\x1b[2J")


class IsSilent(Redirects):
    def do_POST(self) -> None:
        time.sleep(3)


class NeverEnds(Redirects):
    """Sends a byte of its answer whenever a timeout would be near."""

    def do_POST(self) -> None:
        with_status = b"HTTP/1.1 200 OK\r\nX-Endless: "
        with suppress(OSError):  # until it is cut off
            for byte in with_status + b"a" * 1_000:
                self.wfile.write(bytes([byte]))
                time.sleep(0.02)


@pytest.mark.parametrize("is_secure", [False, True])
@pytest.mark.parametrize(
    ("handler", "words"),
    [
        (Redirects, "307, a redirect"),
        (Fails, "returned 500"),
        (IsSilent, "No complete"),
        (NeverEnds, "No complete"),
    ],
)
def test_a_receiver_that_does_not_accept_is_tried_again_later_and_never_followed_or_waited_for(  # noqa: PLR0917 - the case is a row
    handler: Any,
    words: str,
    tenant: Tenant,
    destination: Destination,
    monkeypatch: Any,
    tmp_path: Path,
    *,
    is_secure: bool,
) -> None:
    monkeypatch.setattr(receivers, "TIMEOUT_SECONDS", 0.6)
    with WebhookReceiver(handler) as bad:
        if is_secure:
            monkeypatch.setenv("SSL_CERT_FILE", enable_tls(bad, tmp_path))
        made = SubscriptionFactory.create(tenant=tenant, channel=Channel.SLACK, url=bad.url)
        cancel(ExportFactory.create(destination=destination))
        began = time.monotonic()
        assert send_all() == 1
        assert time.monotonic() - began < 2.5
        assert "/elsewhere" not in bad.events

    after = now(made)
    assert words in after.last_tries[0]["problem"]
    assert "\x1b" not in after.last_tries[0]["problem"]
    assert after.newest > after.cursor
    assert after.due_at > timezone.now()


def test_over_tls_only_a_receiver_with_a_trusted_certificate_gets_anything(
    receiver: WebhookReceiver, tenant: Tenant, destination: Destination, monkeypatch: Any, tmp_path: Path
) -> None:
    certificate = enable_tls(receiver, tmp_path)
    made = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
    receiver.secret = run_as("api", issue_secret, made)
    job = cancel(ExportFactory.create(destination=destination)).job_id
    send_all()
    assert "certificate verify failed" in now(made).last_tries[0]["problem"]
    assert receiver.events == []

    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    make_due(made)
    assert send_all() == 1
    assert ended(receiver) == [str(job)]


def test_a_receiver_that_never_begins_tls_is_not_waited_for(
    tenant: Tenant, destination: Destination, monkeypatch: Any
) -> None:
    monkeypatch.setattr(receivers, "TIMEOUT_SECONDS", 0.6)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        made = SubscriptionFactory.create(
            tenant=tenant, channel=Channel.SLACK, url=f"https://127.0.0.1:{silent.getsockname()[1]}/"
        )
        cancel(ExportFactory.create(destination=destination))
        began = time.monotonic()
        assert send_all() == 1
        assert time.monotonic() - began < 2.5
    assert "No complete response" in now(made).last_tries[0]["problem"]


class RefusesSome(BaseHTTPRequestHandler):
    """Answers an event of one export with an error, and accepts the others."""

    refused: ClassVar[set[str]] = set()

    def do_POST(self) -> None:
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        is_refused = event["data"]["job_id"] in self.refused
        self.server.events.append((event["data"]["job_id"], is_refused))  # type: ignore[attr-defined]
        self.send_response(500 if is_refused else 204)
        self.end_headers()


def test_an_event_that_is_refused_for_two_days_holds_no_other_up_and_is_given_up_with_a_notice(
    tenant: Tenant, destination: Destination
) -> None:
    first, poison, last = (ExportFactory.create(destination=destination) for _ in range(3))
    RefusesSome.refused = {str(poison.id)}
    with WebhookReceiver(RefusesSome) as receiver:
        made = SubscriptionFactory.create(tenant=tenant, url=receiver.url, kinds=[FeedKind.CANCELED])
        run_as("api", issue_secret, made)
        for job in (first, poison, last):
            cancel(job)
        send_all()
        for _ in range(2):  # the one second for which the receiver rests
            make_due(made)
            send_all()

        accepted = [job_id for job_id, is_refused in receiver.events if not is_refused]
        assert accepted == [str(first.id), str(last.id)]
        refused = now(made).refused.get()
        assert (refused.event.job_id, refused.problem) == (
            poison.id,
            "The receiver returned 500 Internal Server Error.",
        )
        assert refused.due_at is not None
        assert refused.due_at > timezone.now()

        now(made).refused.update(since=timezone.now() - MAX_RETRY_PERIOD, due_at=timezone.now())
        make_due(made)
        send_all()
        assert now(made).is_active
        assert now(made).refused.get().due_at is None
        notice = FeedEvent.objects.get(kind=FeedKind.GIVEN_UP)
        assert (notice.tenant_id, "The receiver returned 500" in str(notice.detail)) == (tenant.id, True)

        RefusesSome.refused = set()
        run_as("api", redeliver, made, refused.event)
        send_all()
        assert receiver.events[-1] == (str(poison.id), False)


def test_a_receiver_that_refuses_too_much_gets_no_later_events_but_loses_none(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.notifications.retries.MAX_REFUSED_EVENTS", 2)
    secret, receiver.secret = receiver.secret, SECRET
    jobs = [cancel(ExportFactory.create(destination=destination)).job_id for _ in range(5)]
    for _ in range(6):
        make_due(webhook)
        send_all()
    assert now(webhook).refused.count() == 2
    assert receiver.events == []

    receiver.secret = secret
    make_due(webhook)
    send_all()

    assert sorted(ended(receiver)) == sorted(map(str, jobs))
    assert not now(webhook).refused.exists()


def test_a_slow_receiver_rests_while_others_are_served(
    tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    slow, quick = (
        SubscriptionFactory.create(tenant=tenant, url=f"https://{name}.example.org/") for name in ("slow", "quick")
    )
    for each in (slow, quick):
        run_as("api", issue_secret, each)
    clock, sent = [0.0], []

    def take(url: str, *_: Any) -> None:
        sent.append(url)
        clock[0] += 14 if "slow" in url else 0

    monkeypatch.setattr("exports.notifications.sending.post", take)
    monkeypatch.setattr("exports.notifications.sending.time.monotonic", lambda: clock[0])
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))

    send_all()

    assert Counter(sent) == {slow.url: 1, quick.url: 3}
    assert (now(slow).due_at - timezone.now()).total_seconds() == pytest.approx(14, abs=2)


def test_a_receiver_that_was_down_gets_everything_in_order_once_it_is_back(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    Subscription.objects.filter(id=webhook.id).update(url="http://127.0.0.1:9/")
    jobs = [ExportFactory.create(destination=destination) for _ in range(2)]
    for job in jobs:
        cancel(job)
    assert send_all() == 1, "the second waits for the first"

    make_due(webhook, url=receiver.url)
    assert send_all() == 2

    assert ended(receiver) == [str(job.id) for job in jobs]
    assert now(webhook).failing_since is None


def test_gaps_grow_over_two_days_and_then_the_webhook_is_switched_off_with_a_notice(
    tenant: Tenant, destination: Destination
) -> None:
    made = SubscriptionFactory.create(tenant=tenant, channel=Channel.SLACK, url="http://127.0.0.1:9/")
    cancel(ExportFactory.create(destination=destination))
    gaps = []
    for failing in (timedelta(0), timedelta(minutes=1), timedelta(hours=30), MAX_RETRY_PERIOD):
        make_due(made, failing_since=timezone.now() - failing if failing else None)
        assert now(made).is_active
        send_all()
        gaps.append((now(made).due_at - timezone.now()).total_seconds())

    assert gaps == pytest.approx([1, 60, 6 * 3600, 6 * 3600], abs=2)
    assert not now(made).is_active
    notice = FeedEvent.objects.get(kind=FeedKind.SWITCHED_OFF)
    assert (notice.tenant_id, "127.0.0.1:9" in str(notice.detail)) == (tenant.id, True)
    make_due(made)
    assert send_all() == 0


def test_an_address_inside_the_network_is_not_connected_to(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, settings: Any
) -> None:
    settings.EXPORTS = type(settings.EXPORTS)(credential_keys=settings.EXPORTS.credential_keys)
    for url, words in ((receiver.url, "not allowed"), (receiver.url.replace("http:", "https:"), "not allowed")):
        make_due(webhook, url=url)
        cancel(ExportFactory.create(destination=destination))
        send_all()
        assert words in now(webhook).last_tries[0]["problem"]
    assert receiver.events == []


def test_send_again_repeats_one_event(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination
) -> None:
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))
    send_all()

    run_as("api", redeliver, webhook, FeedEvent.objects.get(number=receiver.events[1]["id"]))
    assert send_all() == 1

    ids = [event["id"] for event in receiver.events]
    assert ids == [*ids[:3], ids[1]]
    assert not now(webhook).refused.exists()


SENDER = "from exports.notifications.sending import run; run()"


def test_a_sender_killed_between_sending_and_recording_leaves_the_event_to_be_sent_again(
    webhook: Subscription, receiver: WebhookReceiver, destination: Destination, stack: Stack, tmp_path: Path
) -> None:
    cancel(ExportFactory.create(destination=destination))
    environment = worker_environment(stack.broker.url(), tmp_path)
    environment["EXPORT_FAILPOINTS"] = "notification.before=kill"
    done = subprocess.run(
        [sys.executable, "manage.py", "shell", "--no-imports", "-c", SENDER],
        cwd=PROJECT,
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


def test_two_senders_never_work_for_one_subscription_and_a_late_one_records_nothing(
    webhook: Subscription, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    cancel(ExportFactory.create(destination=destination))
    answered: list[Any] = []

    def send_meanwhile(*_: Any) -> None:
        if answered:
            return
        answered.append(run_as("worker", send_next))
        make_due(webhook, lease_expires_at=webhook.due_at)  # so slow that its lease is over
        answered.append(run_as("worker", send_next))

    monkeypatch.setattr("exports.notifications.sending.post", send_meanwhile)
    assert send_all() == 1

    assert answered == [False, True]
    assert len(now(webhook).last_tries) == 1
