"""Delivers each subscription's pending events at least once, in the order of the event feed.

A worker takes a lease on one subscription at a time. It sends a message, waits for the receiver to
accept it, and only then marks it as sent. If the worker dies between the last two steps, the message is
sent again. A webhook event keeps its ID, and a retried one can arrive out of order.
"""

import json
import logging
import time
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import cast
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.core.mail import EmailMessage
from django.db import transaction
from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, Subquery, When
from django.db.models.functions import Greatest
from django.utils import timezone
from standardwebhooks import Webhook

from exports.background.backlogs import Backlog, lease_next
from exports.background.tenant_threads import TenantThreads, list_tenants
from exports.conf import get_settings
from exports.errors import describe_internal_error, redact
from exports.feed_kinds import PROBLEM_KINDS, FeedKind
from exports.models import Channel, Destination, FeedEvent, RefusedEvent, Subscription, Tenant
from exports.models.base import ClockTimestamp
from exports.notifications.connections import NotificationError, post
from exports.notifications.feed import number_events
from exports.notifications.messages import as_chat, as_json, as_text, get_subject, summarize_events
from exports.notifications.retries import find_refused, handle_failure, handle_success
from exports.notifications.subscribe import AUTH_BACKEND, find_unsubscribed_administrators, subscribe_administrators
from exports.sql import execute
from exports.support.credentials import SecretError, decrypt
from exports.support.failpoints import failpoint
from exports.support.printable import make_printable

logger = logging.getLogger(__name__)

MAX_RUN_SECONDS = 20.0
LEASE = timedelta(minutes=2)
"""How long a worker reserves a subscription while sending its notifications.

This is several times longer than the timeout for sending one message.
"""
MAX_EVENTS_PER_MESSAGE = 10_000
"""The maximum number of events in one email or chat message. Further events go into the next message."""
MAX_LOGGED_ATTEMPTS = 20

_VIEWERS = User.objects.with_perm("exports.view_exportjob", backend=AUTH_BACKEND)
_MEMBERS = _VIEWERS.filter(Q(is_superuser=True) | Q(memberships__tenant=OuterRef("tenant")), id=OuterRef("user"))
ACTIVE_SUBSCRIPTIONS = Subscription.objects.filter(
    Q(user=None) | Exists(_MEMBERS), is_active=True, tenant__is_active=True
)
"""The active subscriptions, except those of users who may no longer view the tenant's exports."""
_HAS_NEW_EVENTS = Q(newest__gt=F("cursor"))
_RETRIES = RefusedEvent.objects.filter(subscription=OuterRef("id"), due_at__isnull=False).order_by("due_at")
MESSAGES = Backlog(
    ACTIVE_SUBSCRIPTIONS.filter(_HAS_NEW_EVENTS | Exists(_RETRIES)),
    Greatest("due_at", "lease_expires_at", Case(When(~_HAS_NEW_EVENTS, then=Subquery(_RETRIES.values("due_at")[:1])))),
)
UNNUMBERED_EVENTS = Backlog(FeedEvent.objects.filter(number=None), F("recorded_at") + timedelta(seconds=30))
"""An event that has a subscriber wakes the job. The others can wait, because reading the feed numbers them too."""
BACKLOGS = (UNNUMBERED_EVENTS, MESSAGES)

# A message about routine events must not keep an alarm waiting for the rest of the interval.
_HURRY_PROBLEMS = """
UPDATE subscriptions s SET due_at = clock_timestamp()
WHERE s.newest > s.cursor AND s.due_at > clock_timestamp() AND s.channel <> 'webhook' AND s.failing_since IS NULL
  AND s.recent_attempts -> 0 -> 'is_routine' = 'true'
  AND EXISTS (SELECT FROM feed_events e
              WHERE e.tenant_id = s.tenant_id AND e.number > s.cursor
                AND e.kind = ANY (%(kinds)s::text[]) AND s.kinds ? e.kind
                AND (s.destination_id IS NULL OR s.destination_id = e.destination_id))
RETURNING s.id
"""

_threads = TenantThreads()


def run() -> None:
    subscribe_administrators()  # First, because a subscription receives only the events that are numbered after it.
    _threads.run(_find_due_tenants, send_next, MAX_RUN_SECONDS)


def find_unreachable(tenants: QuerySet[Tenant]) -> QuerySet[Tenant]:
    """Return the active ones of `tenants` in which nobody would be told about a held export."""
    can_send = Q(user=None)  # Only email subscriptions have a user.
    if settings.HAS_MAIL_SERVER:
        can_send |= Q(user__email__gt="")
    told = ACTIVE_SUBSCRIPTIONS.filter(can_send, kinds__contains=[FeedKind.GUARDED], failing_since=None)
    soon_subscribed = [tenant_id for tenant_id, _ in find_unsubscribed_administrators(tenants)]
    return tenants.filter(is_active=True).exclude(id__in=told.values("tenant_id")).exclude(id__in=soon_subscribed)


def _find_due_tenants() -> list[UUID]:
    number_events()
    execute(_HURRY_PROBLEMS, {"kinds": PROBLEM_KINDS})
    return list_tenants(MESSAGES.find_due(), "tenant_id", "due_at")


def send_next(tenant_id: UUID | None = None) -> bool:
    """Send one notification for the most overdue subscription of a tenant, or of any tenant.

    Return False if no subscription is due.
    """
    due = MESSAGES.find_due()
    if tenant_id:
        due = due.filter(tenant_id=tenant_id)
    subscription = lease_next(due.order_by("due_at"), LEASE)
    if subscription is None:
        return False
    refused = find_refused(subscription)
    events = [refused.event] if refused else _find_events(subscription)
    problem = None
    retry_after = timedelta(0)
    started_at = time.monotonic()
    try:
        if events:
            _send(subscription, events)
            failpoint("notification.before")
    except (NotificationError, SecretError, OSError) as error:  # smtplib's errors are OSErrors
        problem = make_printable(str(error))
        if isinstance(error, NotificationError):
            retry_after = error.retry_after
        logger.info("notification_failed", extra={"subscription_id": subscription.id, "detail": problem})
    except Exception as error:  # one subscription must not block the others
        problem = describe_internal_error(error)
        logger.exception("notification_failed", exc_info=redact(error), extra={"subscription_id": subscription.id})
    _record(subscription, events, problem, timedelta(seconds=time.monotonic() - started_at), retry_after)
    failpoint("notification.after")
    return True


def _find_events(subscription: Subscription) -> list[FeedEvent]:
    events = FeedEvent.objects.filter(
        tenant_id=subscription.tenant_id,
        number__gt=subscription.cursor,
        number__lte=subscription.newest,
        kind__in=subscription.kinds,
    )
    if subscription.destination_id is not None:
        events = events.filter(destination_id=subscription.destination_id)
    limit = 1 if subscription.channel == Channel.WEBHOOK else MAX_EVENTS_PER_MESSAGE
    return list(events.order_by("number")[:limit])


def _send(subscription: Subscription, events: Sequence[FeedEvent]) -> None:
    """Send one message. Raise NotificationError, SecretError or OSError on failure."""
    channel = Channel(subscription.channel)
    if channel is Channel.WEBHOOK:
        body = json.dumps(as_json(events)[0], default=str).encode()
        post(subscription.url, body, sign(subscription, str(events[0].number), body))
        return
    destinations = Destination.objects.filter(id__in={event.destination_id for event in events if event.destination_id})
    summaries = summarize_events(events, dict(destinations.values_list("id", "name")))
    if channel is not Channel.MAIL:
        post(subscription.url, json.dumps(as_chat(channel, summaries)).encode(), {})
        return
    unsubscribe_url = f"{get_settings().public_url}/unsubscribe/{subscription.unsubscribe_key}/"
    users = User.objects.filter(id__in=[subscription.user_id] if subscription.user_id else [])
    EmailMessage(
        subject=make_printable(get_subject(summaries)),
        body=f"{as_text(summaries)}\n\n-- \nUnsubscribe: {unsubscribe_url}\n",
        to=list(users.values_list("email", flat=True)),
        # One-click unsubscribe (RFC 8058).
        headers={"List-Unsubscribe": f"<{unsubscribe_url}>", "List-Unsubscribe-Post": "List-Unsubscribe=One-Click"},
    ).send()


def sign(subscription: Subscription, event_id: str, body: bytes) -> dict[str, str]:
    """Return the Standard Webhooks headers, with one signature for each unexpired secret."""
    now = timezone.now()
    secrets = subscription.secrets.filter(Q(ends_at=None) | Q(ends_at__gt=ClockTimestamp())).order_by("-id")
    keys = [decrypt(bytes(secret.ciphertext), get_settings().credential_keys).password for secret in secrets]
    if not keys:
        raise NotificationError("The webhook has no signing secret. Issue one in the console.")
    signatures = " ".join(Webhook(key).sign(event_id, now, body) for key in keys)
    return {"webhook-id": event_id, "webhook-timestamp": str(int(now.timestamp())), "webhook-signature": signatures}


def _record(
    subscription: Subscription,
    events: Sequence[FeedEvent],
    problem: str | None,
    duration: timedelta,
    retry_after: timedelta,
) -> None:
    """Record the result of sending a notification, and release this worker's lease on the subscription.

    Do nothing if the worker has already lost that lease.
    """
    now = cast("datetime", subscription.lease_expires_at) - LEASE  # the database's time when sending began
    attempts = list(subscription.recent_attempts)
    if events:
        attempt = {
            "at": now.isoformat(),
            "count": len(events),
            "problem": problem,
            "is_routine": not any(event.kind in PROBLEM_KINDS for event in events),
            "number": events[0].number,
            "kind": events[0].kind,
        }
        attempts.insert(0, attempt)

    leased = Subscription.objects.filter(id=subscription.id, lease_expires_at=subscription.lease_expires_at)
    with transaction.atomic():
        if not leased.select_for_update().exists():
            return
        if problem is None:
            changes = handle_success(subscription, events, duration)
        else:
            changes = handle_failure(subscription, events, problem, now, retry_after)
        leased.update(lease_expires_at=None, recent_attempts=attempts[:MAX_LOGGED_ATTEMPTS], **changes)
