"""The feed has only the events of the client's tenants."""

import pytest
from django.urls import reverse

from tests.support.factories import ApiTestClientFactory, ExportFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def test_feed_hides_the_events_of_another_tenant(web_client: RoleClient) -> None:
    own, foreign = ExportFactory.create_batch(2, canceled=True)
    client = ApiTestClientFactory.create(tenants=[own.tenant], scopes=["view"])

    feed = web_client.get(reverse("api:feed"), headers=client.headers).text

    assert str(own.id) in feed
    assert str(foreign.id) not in feed
