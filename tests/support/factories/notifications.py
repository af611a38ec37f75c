"""Factories for notification subscriptions and feed events."""

from typing import Any

import factory
from django.utils import timezone
from factory.django import DjangoModelFactory

from exports.conf import get_settings
from exports.feed_kinds import FeedKind
from exports.models import Channel, FeedEvent, Interval, RefusedEvent, Subscription, SubscriptionSecret
from exports.notifications.subscribe import subscribe
from exports.support.credentials import Secret, encrypt
from tests.support.factories.accounts import TenantFactory, UserFactory
from tests.support.roles import run_as


class SubscriptionFactory(DjangoModelFactory[Subscription]):
    """Creates a webhook subscription to all of a tenant's future events.

    With `by_email=True`, creates an email subscription for a user with the viewer role instead.
    """

    class Meta:
        model = Subscription

    class Params:
        by_email = factory.Trait(
            channel=Channel.MAIL,
            user=factory.LazyAttribute(
                lambda subscription: UserFactory.create(
                    tenants=[subscription.tenant], role="Export viewers", email="vera@example.org"
                )
            ),
        )

    tenant = factory.SubFactory(TenantFactory)
    channel = Channel.WEBHOOK
    kinds = factory.LazyFunction(lambda: list(FeedKind))
    interval_seconds = Interval.HOUR

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> Subscription:
        subscription = Subscription(**values)
        run_as("api", subscribe, subscription)
        return subscription


class SubscriptionSecretFactory(DjangoModelFactory[SubscriptionSecret]):
    """Adds a signing secret to a webhook subscription. Accepts `secret` and `keys`, like `DestinationSecretFactory`."""

    class Meta:
        model = SubscriptionSecret

    class Params:
        secret = Secret(password="unused")
        keys = factory.LazyFunction(lambda: get_settings().credential_keys)

    subscription = factory.SubFactory(SubscriptionFactory)
    ciphertext = factory.LazyAttribute(lambda row: encrypt(row.secret, row.keys))


class FeedEventFactory(DjangoModelFactory[FeedEvent]):
    """Creates a feed event that does not belong to an export. By default, its `number` is not set."""

    class Meta:
        model = FeedEvent

    tenant = factory.SubFactory(TenantFactory)
    kind = FeedKind.FAILED


class RefusedEventFactory(DjangoModelFactory[RefusedEvent]):
    """Creates a record of an event that a webhook receiver rejected.

    The event is retried only if `due_at` is given.
    """

    class Meta:
        model = RefusedEvent

    subscription = factory.SubFactory(SubscriptionFactory)
    event = factory.SubFactory(FeedEventFactory, tenant=factory.SelfAttribute("..subscription.tenant"))
    since = factory.LazyFunction(timezone.now)
