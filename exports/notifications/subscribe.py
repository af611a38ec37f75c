"""Create and change subscriptions, issue webhooks' secrets, and send events again."""

import secrets
from base64 import b64encode
from collections.abc import Iterable
from datetime import timedelta

from django.db import transaction
from django.db.models import Case, F, Q, When

from exports.conf import get_settings
from exports.credentials import Secret, encrypt
from exports.models import Channel, FeedEvent, RefusedEvent, Subscription, SubscriptionSecret
from exports.models.base import ClockTimestamp
from exports.notifications.feed import hold_numbers

OVERLAP = timedelta(days=1)
"""How long webhooks are signed with the earlier secrets too, so that the receiver can change over."""


def subscribe(subscription: Subscription) -> None:
    """Save a new subscription; it tells of what happens from now on."""
    with hold_numbers() as latest:
        subscription.cursor = subscription.newest = latest
        subscription.save(force_insert=True)


def change_subscription(subscription: Subscription, names: Iterable[str]) -> None:
    """Save these columns. It tells of what happens from now on, and of what waits already.

    What was refused or given up is tried for two days again, so that nothing is lost where a receiver was repaired.
    Somebody who had ended their mails is not told of the time without them.
    """
    now, rows = ClockTimestamp(), Subscription.objects.filter(id=subscription.id)
    changed = {name: getattr(subscription, name) for name in names}
    with hold_numbers() as latest:
        had_ended = Q(channel=Channel.MAIL, is_active=False)
        waits = Case(When(Q(newest__gt=F("cursor")) & ~had_ended, then=F("cursor")), default=latest)
        rows.update(cursor=waits, newest=latest, due_at=now, failing_since=None, **changed)
        subscription.refused.update(since=now, due_at=now)


def issue_secret(subscription: Subscription) -> str:
    """Return a new secret, which nobody can read again; the earlier ones end after OVERLAP."""
    secret = f"whsec_{b64encode(secrets.token_bytes(32)).decode()}"
    sealed = encrypt(Secret(password=secret), get_settings().credential_keys)
    with transaction.atomic():
        earlier = SubscriptionSecret.objects.filter(subscription=subscription, ends_at=None)
        earlier.update(ends_at=ClockTimestamp() + OVERLAP)
        SubscriptionSecret.objects.create(subscription=subscription, ciphertext=sealed)
    return secret


def send_again(webhook: Subscription, event: FeedEvent) -> None:
    """Send an event again within seconds; whoever has it already knows it by its id."""
    again = {"since": ClockTimestamp(), "due_at": ClockTimestamp()}
    RefusedEvent.objects.update_or_create(subscription=webhook, event=event, defaults=again)
    Subscription.objects.filter(id=webhook.id).update(due_at=ClockTimestamp())
