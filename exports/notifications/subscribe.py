"""Create and change subscriptions, issue webhook secrets, and redeliver events."""

import secrets
from base64 import b64encode
from collections.abc import Iterable
from contextlib import suppress
from datetime import timedelta
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.contrib.postgres.expressions import ArraySubquery
from django.db import IntegrityError, transaction
from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, When

from exports.conf import get_settings
from exports.feed_kinds import PROBLEM_KINDS, FeedKind
from exports.models import Channel, FeedEvent, RefusedEvent, Subscription, SubscriptionSecret, Tenant
from exports.models.base import ClockTimestamp
from exports.notifications.feed import lock_numbering, number_events
from exports.support.credentials import Secret, encrypt

AUTH_BACKEND = "django.contrib.auth.backends.ModelBackend"
SECRET_OVERLAP = timedelta(days=1)
"""How long an old webhook signing secret stays in use after a new one is issued.

During this time, webhooks are signed with both secrets, so that receivers can switch to the new one.
"""


def subscribe(subscription: Subscription) -> None:
    """Save a new subscription, which receives only future events. A default one also gets the unnumbered ones."""
    if not subscription.is_default:
        number_events()
    with lock_numbering() as latest:
        subscription.cursor = subscription.newest = latest
        subscription.save(force_insert=True)


def find_unsubscribed_administrators(tenants: QuerySet[Tenant]) -> list[tuple[UUID, int]]:
    """Return the (tenant, user) IDs of the owners and administrators who have yet to be subscribed by default."""
    if not settings.HAS_MAIL_SERVER:
        return []
    has_chosen = Q(is_default=True) | Q(destination=None, kinds__contains=[FeedKind.GUARDED])
    own = Subscription.objects.filter(has_chosen, user=OuterRef("id"), tenant=OuterRef(OuterRef("id")))
    users = User.objects.with_perm("exports.change_destination", backend=AUTH_BACKEND).exclude(email="")
    members = users.filter(Q(is_superuser=True) | Q(memberships__tenant=OuterRef("id")), ~Exists(own))
    missing = tenants.filter(is_active=True).values_list("id", ArraySubquery(members.values("id").distinct()))
    pairs = []
    for tenant_id, user_ids in missing:
        pairs += [(tenant_id, user_id) for user_id in user_ids]
    return pairs


def subscribe_administrators() -> None:
    """Subscribe owners and administrators to their tenants' problems, however they came by their access."""
    for tenant_id, user_id in find_unsubscribed_administrators(Tenant.objects.all()):
        with suppress(IntegrityError):  # A concurrent run was first.
            subscribe(Subscription(tenant_id=tenant_id, user_id=user_id, kinds=PROBLEM_KINDS, is_default=True))


def change_subscription(subscription: Subscription, field_names: Iterable[str]) -> None:
    """Save the given fields of a subscription, and reset the retry schedule of its failed events.

    Unsent events normally remain queued. However, if an email subscription was inactive before this
    change, its unsent events are dropped. A user who resubscribes therefore receives only new events.
    """
    now = ClockTimestamp()
    rows = Subscription.objects.filter(id=subscription.id)
    changed = {name: getattr(subscription, name) for name in field_names}
    number_events()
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
