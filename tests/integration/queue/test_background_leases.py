"""Tests for the helper that leases rows to background jobs, using notification subscriptions as the rows."""

from datetime import timedelta

import pytest
from django.db import transaction

from exports.leases import lease_next, lock_next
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


def test_row_leased_by_a_background_job_is_unavailable_until_its_lease_expires(subscription: Subscription) -> None:
    leased = lease()
    assert leased is not None
    assert leased.lease_expires_at == Subscription.objects.get().lease_expires_at
    assert lease() is None

    Subscription.objects.update(lease_expires_at=ClockTimestamp())
    assert lease() == subscription


def test_background_job_skips_a_locked_row_when_it_acquires_a_lease(subscription: Subscription) -> None:
    with transaction.atomic():
        assert lock_next(Subscription.objects.all()) == subscription
        assert BackgroundCall(lease).result() is None
