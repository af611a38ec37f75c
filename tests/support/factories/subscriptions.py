"""The factory for notification subscriptions."""

from typing import Any

import factory
from factory.django import DjangoModelFactory

from exports.models import Channel, Interval, Subscription
from exports.notifications.subscribe import subscribe
from exports.states import FeedKind
from tests.support.factories.accounts import TenantFactory, UserFactory
from tests.support.routing import run_as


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
