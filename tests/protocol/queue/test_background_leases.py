"""Tests for the helpers that background jobs use to lease a database row.

The tests use notification subscriptions as sample rows.
"""

from datetime import timedelta

import pytest
from django.db import transaction

from exports.background.backlogs import lease_next, lock_next
from exports.models import Subscription, Tenant
from exports.models.base import ClockTimestamp
from tests.support.database.sessions import BackgroundCall
from tests.support.factories import SubscriptionFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


@pytest.fixture
def subscription(tenant: Tenant) -> Subscription:
    return SubscriptionFactory.create(tenant=tenant, url="https://a.example")


def lease() -> Subscription | None:
    return lease_next(Subscription.objects.all(), timedelta(hours=1))


def test_row_cannot_be_leased_until_its_current_lease_expires(subscription: Subscription) -> None:
    leased = lease()
    assert leased is not None
    assert leased.lease_expires_at == Subscription.objects.get().lease_expires_at
    assert lease() is None

    Subscription.objects.update(lease_expires_at=ClockTimestamp())
    assert lease() == subscription


def test_background_job_does_not_lease_a_locked_row(subscription: Subscription) -> None:
    with transaction.atomic():
        assert lock_next(Subscription.objects.all()) == subscription
        assert BackgroundCall(lease).result() is None
