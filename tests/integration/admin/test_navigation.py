"""The sidebar and the tenant switcher."""

import pytest

from exports.admin.base.access import current_tenant
from exports.models import Destination, Membership
from tests.support.console.pages import EXPORTS, fields_of, list_export_ids, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory, TenantFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SWITCH = "/admin/tenant/"


def test_tenant_switcher_acts_as_a_list_filter(destination: Destination) -> None:
    other = DestinationFactory.create()
    first = ExportFactory.create(destination=destination)
    second = ExportFactory.create(destination=other)
    HoldFactory.create(destination=destination, reason="Server move")
    web_client = sign_in_as("Export viewers", destination.tenant, other.tenant)

    response = web_client.post(f"{SWITCH}?next={EXPORTS}", {"_tenant": other.tenant_id})

    assert response["Location"] == EXPORTS
    assert list_export_ids(web_client) == [str(second.id)]
    assert destination.name not in text_of(web_client.get("/admin/"))
    assert "Server move" not in text_of(web_client.get("/admin/exports/hold/"))
    assert list_export_ids(web_client, destination=destination.id) == [str(first.id)]
    assert web_client.get(f"{EXPORTS}{first.id}/change/").status_code == 200

    Membership.objects.filter(tenant=other.tenant).delete()
    assert list_export_ids(web_client) == [str(first.id)]


def test_tenant_switcher_does_not_trust_user_input(viewer: RoleClient) -> None:
    assert viewer.post(SWITCH, {"_tenant": TenantFactory.create().id}).status_code == 404
    assert viewer.post(f"{SWITCH}?next=//evil.example/", {"_tenant": ""})["Location"] == "/admin/"


def test_sidebar_shows_only_entries_that_the_user_can_use(viewer: RoleClient) -> None:
    text = text_of(viewer.get("/admin/"))

    assert "Schedules" in text
    assert not [label for label in ("Audit log", "API clients", "All organizations") if label in text]


def test_switching_tenants_does_not_affect_an_open_form() -> None:
    first = TenantFactory.create()
    second = TenantFactory.create()
    web_client = sign_in_as("Export administrators", first, second)
    url = "/admin/exports/hold/freeze/"
    web_client.post(SWITCH, {"_tenant": first.id})
    form = fields_of(web_client.get(url))

    web_client.post(SWITCH, {"_tenant": second.id})

    assert current_tenant(web_client.post(url, form).wsgi_request) == first


@pytest.mark.usefixtures("healthy_processes")
def test_sidebar_caches_the_number_of_items_needing_attention(viewer: RoleClient, destination: Destination) -> None:
    ExportFactory.create(destination=destination, failed=True)
    assert b'data-load="/admin/attention/count/"' in viewer.get(EXPORTS).content

    assert viewer.get("/admin/attention/count/").content == b"1"

    response = viewer.get(EXPORTS)
    assert "Needs attention 1" in text_of(response)
    assert b"data-load" not in response.content
