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
from typing import NamedTuple, cast
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, Subquery, When
from django.db.models.functions import Greatest
from django.utils import timezone
from standardwebhooks import Webhook

from exports.background.backlogs import Backlog, lease_next
from exports.background.tenant_threads import TenantThreads, list_tenants
from exports.conf import get_settings
from exports.errors import describe_internal_error, redact
from exports.feed_kinds import FeedKind
from exports.models import Channel, FeedEvent, RefusedEvent, Subscription, Tenant
from exports.models.base import ClockTimestamp
from exports.notifications.connections import NotificationError, ReceiverGoneError, post
from exports.notifications.emails import SubscriptionEmail
from exports.notifications.feed import number_events
from exports.notifications.messages import (
    add_remainder,
    as_json,
    as_text,
    encode_for_chat,
    get_subject,
    summarize_topics,
)
from exports.notifications.readers import load_readers
from exports.notifications.retries import find_refused, handle_failure, handle_success, switch_off
from exports.notifications.subscribe import AUTH_BACKEND, list_due_defaults, update_defaults
from exports.notifications.topics import list_topics
from exports.support.credentials import SecretError, decrypt
from exports.support.failpoints import failpoint
from exports.support.mail_errors import explain_mail_failure
from exports.support.printable import make_printable

logger = logging.getLogger(__name__)

MAX_RUN_SECONDS = 20.0
LEASE = timedelta(minutes=2)
"""How long a worker reserves a subscription while sending its notifications.

This is twice the longest time for sending one message, which is an email; see `exports.support.smtp`.
"""
MAX_EVENTS_PER_MESSAGE = 10_000
"""The maximum number of events in one email or chat message. Further events go into the next message."""
MAX_LOGGED_ATTEMPTS = 20
MAX_MESSAGES_PER_HOUR = 4
"""After this many, even another kind of problem waits for the subscription's interval."""
URGENT_KINDS = frozenset(kind.value for kind in FeedKind if kind.is_problem or kind.duty.permissions)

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

_threads = TenantThreads()


class _Attempt(NamedTuple):
    """One try to send a message. `last_number` is that of the last event that it has sent or left out."""

    events: Sequence[FeedEvent]
    last_number: int | None
    problem: str | None
    duration: timedelta
    retry_after: timedelta
    is_gone: bool


def run() -> None:
    update_defaults()  # First, because a subscription receives only the events that are numbered after it.
    _threads.run(_find_due_tenants, send_next, MAX_RUN_SECONDS)
    # Someone who gets their access back must not be emailed all that happened meanwhile.
    Subscription.objects.filter(_HAS_NEW_EVENTS, ~Exists(_MEMBERS), channel=Channel.MAIL).update(cursor=F("newest"))


def find_unreachable(tenants: QuerySet[Tenant]) -> QuerySet[Tenant]:
    """Return the active ones of `tenants` in which nobody would be told about a held export."""
    can_send = Q(user=None)  # Only email subscriptions have a user.
    if settings.HAS_MAIL_SERVER:
        can_send |= Q(user__email__gt="")
    told = ACTIVE_SUBSCRIPTIONS.filter(can_send, kinds__contains=[FeedKind.GUARDED], failing_since=None)
    untold = tenants.filter(is_active=True).exclude(id__in=told.values("tenant_id"))
    soon_told = [due.tenant_id for due in list_due_defaults(untold) if due.is_active and FeedKind.GUARDED in due.kinds]
    return untold.exclude(id__in=soon_told)


def _find_due_tenants() -> list[UUID]:
    number_events()
    _hurry_other_problems()
    return list_tenants(MESSAGES.find_due(), "tenant_id", "due_at")


def _hurry_other_problems() -> None:
    """End the wait of each digest that has a kind of problem of which its reader has not just been told."""
    waiting = ACTIVE_SUBSCRIPTIONS.filter(_HAS_NEW_EVENTS, due_at__gt=ClockTimestamp(), failing_since=None)
    for subscription in waiting.exclude(channel=Channel.WEBHOOK).annotate(now=ClockTimestamp()):
        if len(_list_messages(subscription, subscription.now - timedelta(hours=1))) >= MAX_MESSAGES_PER_HOUR:
            continue
        told = _list_messages(subscription, subscription.now - timedelta(seconds=subscription.interval_seconds))
        if _find_unsent(subscription).filter(kind__in=URGENT_KINDS.difference(*told)).exists():
            Subscription.objects.filter(id=subscription.id, due_at=subscription.due_at).update(due_at=subscription.now)


def _list_messages(subscription: Subscription, since: datetime) -> list[list[str]]:
    """Return the kinds of event in each message that was accepted since a time."""
    return [
        attempt["kinds"]
        for attempt in subscription.recent_attempts
        if attempt["problem"] is None and datetime.fromisoformat(attempt["at"]) > since
    ]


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
    limit = 1 if subscription.channel == Channel.WEBHOOK else MAX_EVENTS_PER_MESSAGE
    events = [refused.event] if refused else list(_find_unsent(subscription).order_by("number")[:limit])
    last_number = events[-1].number if events else subscription.newest
    problem = None
    retry_after = timedelta(0)
    is_gone = False
    started_at = time.monotonic()
    try:
        if events:
            events = _send(subscription, events)
            failpoint("notification.before")
    except (NotificationError, SecretError, OSError) as error:  # smtplib's errors are OSErrors
        problem = explain_mail_failure(error) if isinstance(error, OSError) else make_printable(str(error))
        if isinstance(error, NotificationError):
            retry_after = error.retry_after
        is_gone = isinstance(error, ReceiverGoneError)
        logger.info("notification_failed", extra={"subscription_id": subscription.id, "detail": problem})
    except Exception as error:  # one subscription must not block the others
        problem = describe_internal_error(error)
        logger.exception("notification_failed", exc_info=redact(error), extra={"subscription_id": subscription.id})
    duration = timedelta(seconds=time.monotonic() - started_at)
    _record(subscription, _Attempt(events, last_number, problem, duration, retry_after, is_gone))
    failpoint("notification.after")
    return True


def _find_unsent(subscription: Subscription) -> QuerySet[FeedEvent]:
    events = FeedEvent.objects.filter(
        tenant_id=subscription.tenant_id,
        number__gt=subscription.cursor,
        number__lte=subscription.newest,
        kind__in=subscription.kinds,
    )
    if subscription.destination_id is not None:
        events = events.filter(destination_id=subscription.destination_id)
    return events


def _send(subscription: Subscription, events: list[FeedEvent]) -> list[FeedEvent]:
    """Send at most one message, and return its events. Raise NotificationError, SecretError or OSError on failure."""
    match channel := Channel(subscription.channel):
        case Channel.MAIL:
            return _send_email(subscription, events)
        case Channel.WEBHOOK:
            body = json.dumps(as_json(events)[0], default=str).encode()
            post(subscription.url, body, sign(subscription, str(events[0].number), body))
        case _:
            post(subscription.url, encode_for_chat(channel, list_topics(events)), {})
    return events


def _send_email(subscription: Subscription, events: list[FeedEvent]) -> list[FeedEvent]:
    (reader,) = load_readers(User.objects.filter(id=cast("int", subscription.user_id)))
    topics = list_topics(events)
    if subscription.is_default:
        topics = [
            topic
            for topic in topics
            if topic.is_sent_by_default(reader) or (subscription.is_edited and topic.is_beyond_role_of(reader))
        ]
    if not topics:
        return []

    text = as_text(add_remainder(summarize_topics(topics, reader), topics))
    tenant_count = Tenant.objects.count() if reader.is_owner else len(reader.tenant_ids)
    if tenant_count > 1:
        text = f"Organization: {make_printable(subscription.tenant.name)}\n\n{text}"

    unsubscribe_url = f"{get_settings().public_url}/unsubscribe/{subscription.unsubscribe_key}/"
    subject = make_printable(get_subject(topics))
    SubscriptionEmail(subject, text, to=reader.email, unsubscribe_url=unsubscribe_url).send()
    return [event for topic in topics for event in topic.events]


def sign(subscription: Subscription, event_id: str, body: bytes) -> dict[str, str]:
    """Return the Standard Webhooks headers, with one signature for each unexpired secret."""
    now = timezone.now()
    secrets = subscription.secrets.filter(Q(ends_at=None) | Q(ends_at__gt=ClockTimestamp())).order_by("-id")
    keys = [decrypt(bytes(secret.ciphertext), get_settings().credential_keys).password for secret in secrets]
    if not keys:
        raise NotificationError("The webhook has no signing secret. Issue one in the console.")
    signatures = " ".join(Webhook(key).sign(event_id, now, body) for key in keys)
    return {"webhook-id": event_id, "webhook-timestamp": str(int(now.timestamp())), "webhook-signature": signatures}


def _record(subscription: Subscription, attempt: _Attempt) -> None:
    """Record the result of sending a notification, and release this worker's lease on the subscription.

    Do nothing if the worker has already lost that lease.
    """
    now = cast("datetime", subscription.lease_expires_at) - LEASE  # the database's time when sending began
    attempts = list(subscription.recent_attempts)
    if events := attempt.events:
        entry = {
            "at": now.isoformat(),
            "count": len(events),
            "problem": attempt.problem,
            "kinds": sorted({event.kind for event in events}),
            "number": events[0].number,
            "kind": events[0].kind,
        }
        attempts.insert(0, entry)

    leased = Subscription.objects.filter(id=subscription.id, lease_expires_at=subscription.lease_expires_at)
    with transaction.atomic():
        if not leased.select_for_update().exists():
            return
        if attempt.problem is None:
            changes = handle_success(subscription, events, attempt.duration)
            changes["cursor"] = Greatest("cursor", attempt.last_number)
        elif attempt.is_gone:
            changes = switch_off(subscription, attempt.problem)
        else:
            changes = handle_failure(subscription, events, attempt.problem, now, attempt.retry_after)
        leased.update(lease_expires_at=None, recent_attempts=attempts[:MAX_LOGGED_ATTEMPTS], **changes)
