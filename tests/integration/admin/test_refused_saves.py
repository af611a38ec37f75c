"""After a refused save, a page describes the record as it is stored."""

import pytest

from exports.models import Channel, Client, Subscription
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.factories import ClientFactory, SubscriptionFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


@pytest.mark.parametrize("is_active", [True, False])
def test_api_client_keeps_its_status(tenant, is_active):
    client = ClientFactory.create(tenants=[tenant], scopes=["view"], is_active=is_active)
    path = f"/admin/exports/client/{client.id}/change/"

    page = submit_form(sign_in_as("Export administrators", tenant), path, is_active=not is_active, scopes=[])

    assert (page.status_code, Client.objects.get().is_active) == (400, is_active)
    assert ("Inactive" not in text_of(page)) == is_active


def test_webhook_keeps_its_status(tenant):
    webhook = SubscriptionFactory.create(tenant=tenant, channel=Channel.WEBHOOK, url="https://hooks.example.org/a")
    path = f"/admin/exports/subscription/{webhook.pk}/change/"

    page = submit_form(sign_in_as("Export administrators", tenant), path, is_active="", kinds=[])

    assert (page.status_code, Subscription.objects.get(pk=webhook.pk).is_active) == (400, True)
    assert "Disabled" not in text_of(page)
