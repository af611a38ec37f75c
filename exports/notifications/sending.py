"""Sends what waits for each subscription, in the feed's order, at least once.

A sender takes one subscription at a time, under a lease. It records what it sent after the receiver has accepted it:
one that dies in between leaves it to be sent again, under the same id.
"""

import json
import logging
import time
from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django.contrib.auth.models import User
from django.core.mail import EmailMessage
from django.db import transaction
from django.db.models import Exists, F, OuterRef, Q
from django.utils import timezone
from standardwebhooks import Webhook

from exports.conf import get_settings
from exports.credentials import SecretError, decrypt
from exports.failpoints import failpoint
from exports.leases import lease_next, run_until_idle
from exports.models import Channel, Destination, FeedEvent, RefusedEvent, Subscription
from exports.models.base import ClockTimestamp
from exports.notifications.connections import NotificationError, post
from exports.notifications.feed import number_events
from exports.notifications.messages import as_chat, as_json, as_text, get_subject, summarize_events
from exports.notifications.retries import find_refused, go_on, try_later
from exports.printable import make_printable
from exports.sql import execute

logger = logging.getLogger(__name__)

RUN_SECONDS = 20.0
"""How long one run goes on, before new events are numbered."""
LEASE = timedelta(minutes=2)
"""Several times longer than one message may take."""
MOST_EVENTS = 10_000
"""Events that one message to people sums up; the next message has the rest."""
KEPT_TRIES = 20
BACKEND = "django.contrib.auth.backends.ModelBackend"
"""Whose groups say who may see exports."""
_MAY_BE_DUE = """
    SELECT EXISTS (
        SELECT FROM subscriptions s WHERE s.is_active AND s.due_at <= clock_timestamp()
        AND (s.newest > s.cursor OR EXISTS (
            SELECT FROM refused_events r WHERE r.subscription_id = s.id AND r.due_at <= clock_timestamp())))"""
"""Asked each second by every worker, because `_take` is slow to find nothing. What that would find, this lets pass."""


def run() -> None:
    """Send what is due, for a while; new events get their place in the feed first."""
    number_events()
    if not execute(_MAY_BE_DUE, {})[0][0]:
        return
    run_until_idle(send_next, RUN_SECONDS)


def send_next() -> bool:
    """Send one message of the subscription that has waited longest; False when none is due."""
    subscription = _take()
    if subscription is None:
        return False
    refused = find_refused(subscription)
    events = [refused.event] if refused else _find_events(subscription)
    problem, began = None, time.monotonic()
    try:
        if events:
            _send(subscription, events)
            failpoint("notification.before")
    except (NotificationError, SecretError, OSError) as error:  # smtplib's errors are OSErrors
        problem = make_printable(str(error))
        logger.info("notification_not_accepted", extra={"subscription_id": subscription.id, "words": problem})
    _record(subscription, events, problem, timedelta(seconds=time.monotonic() - began))
    failpoint("notification.after")
    return True


def _take() -> Any:
    """Lease the subscription that is due longest, unless its person may no longer see what it tells of."""
    may_see = User.objects.with_perm("exports.view_exportjob", backend=BACKEND)
    members = may_see.filter(Q(is_superuser=True) | Q(memberships__tenant=OuterRef("tenant")), id=OuterRef("user"))
    refused = RefusedEvent.objects.filter(subscription=OuterRef("id"), due_at__lte=ClockTimestamp())
    due = Subscription.objects.filter(
        Q(user=None) | Exists(members),
        Q(newest__gt=F("cursor")) | Exists(refused),
        due_at__lte=ClockTimestamp(),
        is_active=True,
        tenant__is_active=True,
    )
    return lease_next(due.annotate(now=ClockTimestamp()).order_by("due_at"), LEASE)


def _find_events(subscription: Subscription) -> list[FeedEvent]:
    """Return what the next message tells of: one event to a program, all that wait to people."""
    events = FeedEvent.objects.filter(
        tenant_id=subscription.tenant_id,
        number__gt=subscription.cursor,
        number__lte=subscription.newest,
        kind__in=subscription.kinds,
    )
    if subscription.destination_id is not None:
        events = events.filter(destination_id=subscription.destination_id)
    most = 1 if subscription.channel == Channel.WEBHOOK else MOST_EVENTS
    return list(events.order_by("number")[:most])


def _send(subscription: Any, events: Sequence[FeedEvent]) -> None:
    """Send one message; raise what says why it was not accepted."""
    channel = Channel(subscription.channel)
    if channel is Channel.WEBHOOK:
        body = json.dumps(as_json(events[0]), default=str).encode()
        post(subscription.url, body, sign(subscription, str(events[0].number), body))
        return
    places = Destination.objects.filter(id__in={event.destination_id for event in events})
    summaries = summarize_events(events, dict(places.values_list("id", "name")))
    if channel is not Channel.MAIL:
        post(subscription.url, json.dumps(as_chat(channel, summaries)).encode(), {})
        return
    leave = f"{get_settings().public_url}/unsubscribe/{subscription.unsubscribe_key}/"
    EmailMessage(
        subject=make_printable(get_subject(summaries)),
        body=f"{as_text(summaries)}\n\n-- \nNo more of these mails: {leave}\n",
        to=[User.objects.values_list("email", flat=True).get(id=subscription.user_id)],
        # The button of mail programs, as RFC 8058 says.
        headers={"List-Unsubscribe": f"<{leave}>", "List-Unsubscribe-Post": "List-Unsubscribe=One-Click"},
    ).send()


def sign(subscription: Any, event_id: str, body: bytes) -> dict[str, str]:
    """Return the headers of Standard Webhooks, with a signature for each secret that is still good."""
    now = timezone.now()
    secrets = subscription.secrets.filter(Q(ends_at=None) | Q(ends_at__gt=ClockTimestamp())).order_by("-id")
    keys = [decrypt(bytes(each.ciphertext), get_settings().credential_keys).password for each in secrets]
    if not keys:
        raise NotificationError("It has no secret yet. Issue one.")
    signatures = " ".join(Webhook(key).sign(event_id, now, body) for key in keys)
    return {"webhook-id": event_id, "webhook-timestamp": str(int(now.timestamp())), "webhook-signature": signatures}


def _record(subscription: Any, events: Sequence[FeedEvent], problem: str | None, took: timedelta) -> None:
    """Record what became of a message and end the lease; nothing if the lease was taken away meanwhile."""
    about = {"at": subscription.now.isoformat(), "count": len(events), "problem": problem}
    tries = [about | {"number": event.number, "kind": event.kind} for event in events[:1]]
    mine = Subscription.objects.filter(id=subscription.id, lease_expires_at=subscription.lease_expires_at)
    with transaction.atomic():
        if not mine.select_for_update().exists():
            return
        changes = go_on(subscription, events, took) if problem is None else try_later(subscription, events, problem)
        mine.update(lease_expires_at=None, last_tries=[*tries, *subscription.last_tries][:KEPT_TRIES], **changes)
