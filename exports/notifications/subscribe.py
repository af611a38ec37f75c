"""Create and change subscriptions, issue webhook secrets, and redeliver events."""

import secrets
from base64 import b64encode
from collections.abc import Iterable
from datetime import timedelta

from django.db import transaction
from django.db.models import Case, F, Q, When

from exports.conf import get_settings
from exports.models import Channel, FeedEvent, RefusedEvent, Subscription, SubscriptionSecret
from exports.models.base import ClockTimestamp
from exports.notifications.feed import lock_numbering
from exports.support.credentials import Secret, encrypt

SECRET_OVERLAP = timedelta(days=1)
"""How long an old webhook signing secret stays in use after a new one is issued.

During this time, webhooks are signed with both secrets, so that receivers can switch to the new one.
"""


def subscribe(subscription: Subscription) -> None:
    """Save a new subscription, which receives only future events."""
    with lock_numbering() as latest:
        subscription.cursor = subscription.newest = latest
        subscription.save(force_insert=True)


def change_subscription(subscription: Subscription, field_names: Iterable[str]) -> None:
    """Save the given fields of a subscription, and reset the retry schedule of its failed events.

    Unsent events normally remain queued. However, if an email subscription was inactive before this
    change, its unsent events are dropped. A user who resubscribes therefore receives only new events.
    """
    now = ClockTimestamp()
    rows = Subscription.objects.filter(id=subscription.id)
    changed = {name: getattr(subscription, name) for name in field_names}
    with lock_numbering() as latest:
        was_unsubscribed = Q(channel=Channel.MAIL, is_active=False)
        cursor = Case(When(Q(newest__gt=F("cursor")) & ~was_unsubscribed, then=F("cursor")), default=latest)
        rows.update(cursor=cursor, newest=latest, due_at=now, failing_since=None, **changed)
        subscription.refused.update(since=now, due_at=now)


def issue_secret(subscription: Subscription) -> str:
    """Create and return a signing secret, which is shown only once. Earlier secrets expire after SECRET_OVERLAP."""
    secret = f"whsec_{b64encode(secrets.token_bytes(32)).decode()}"
    ciphertext = encrypt(Secret(password=secret), get_settings().credential_keys)
    with transaction.atomic():
        earlier = SubscriptionSecret.objects.filter(subscription=subscription, ends_at=None)
        earlier.update(ends_at=ClockTimestamp() + SECRET_OVERLAP)
        SubscriptionSecret.objects.create(subscription=subscription, ciphertext=ciphertext)
    return secret


def redeliver(webhook: Subscription, event: FeedEvent) -> None:
    """Queue an event for immediate redelivery to a webhook. The event keeps its ID."""
    schedule = {"since": ClockTimestamp(), "due_at": ClockTimestamp()}
    RefusedEvent.objects.update_or_create(subscription=webhook, event=event, defaults=schedule)
    Subscription.objects.filter(id=webhook.id).update(due_at=ClockTimestamp())
