"""A new field, list or partner cannot have a name that differs from another's only by case."""

import pytest
from django.urls import reverse

from exports.models import ClientScope, ContactField, Destination, IdentifierList, Tenant
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFieldFactory,
    DestinationFactory,
    ListFactory,
    TenantFactory,
)
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADD_PARTNER = "/admin/exports/destination/add-partner/"
SERVER = {"host": "sftp.example.org", "port": 22}


@pytest.mark.parametrize("label", ["CITY", "City", "id"])
def test_new_field_needs_its_own_label(manager: RoleClient, label: str) -> None:
    refused = submit_form(manager, reverse("admin:field_new"), key="town", label=label, type="text")

    assert "A field is already labelled" in text_of(refused)
    assert not ContactField.objects.filter(key="town").exists()


def test_field_may_keep_its_label_or_change_its_case_but_take_no_other(tenant: Tenant, manager: RoleClient) -> None:
    ContactField.objects.filter(key="company").update(label="CITY")

    def relabel(key: str, label: str) -> int:
        url = reverse("admin:field_edit", args=[tenant.contact_fields.get(key=key).id])
        return submit_form(manager, url, label=label).status_code

    assert [relabel("company", "CITY"), relabel("email", "city"), relabel("email", "EMAIL")] == [302, 400, 302]


def test_import_numbers_a_label_that_is_taken(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="points", label="Score")
    content = "ID,points,SCORE\nann,1,2\n"

    import_text(tenant, content, "--add-fields", "--confirm")

    assert sorted(ContactField.objects.filter(label__istartswith="score").values_list("label", flat=True)) == [
        "SCORE (2)",
        "Score",
    ]


def test_new_list_needs_its_own_name(tenant: Tenant, manager: RoleClient) -> None:
    ListFactory.create(tenant=tenant, name="Große Spender", kind="phone")
    ListFactory.create(tenant=TenantFactory.create(), name="Elsewhere")
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values)

    def post(name: str) -> int:
        body = {"name": name, "kind": "phone"}
        return RoleClient().post("/api/v1/lists/", body, "application/json", headers=crm.headers).status_code

    refused = submit_form(manager, reverse("admin:list_new"), name="GROSSE  SPENDER", kind="email")

    assert "The list “Große Spender” already exists." in text_of(refused)
    assert [post("große spender"), post("elsewhere"), post("elsewhere")] == [409, 201, 200]
    assert IdentifierList.objects.filter(tenant=tenant).count() == 2


def test_new_partner_needs_its_own_name(tenant: Tenant) -> None:
    DestinationFactory.create(tenant=tenant, name="Müller Druck")

    refused = submit_form(sign_in_as("Export administrators", tenant), ADD_PARTNER, name="MÜLLER DRUCK", **SERVER)

    assert "Another partner already has this name." in text_of(refused)
    assert Destination.objects.count() == 1


def test_partner_may_keep_its_name_or_change_its_case_but_take_no_other(tenant: Tenant) -> None:
    _, twin, other = (DestinationFactory.create(tenant=tenant, name=name) for name in ("Post", "POST", "bank"))
    administrator = sign_in_as("Export administrators", tenant)

    def rename(partner: Destination, name: str) -> int:
        url = f"/admin/exports/destination/{partner.id}/settings/"
        return submit_form(administrator, url, name=name, reason="Tidying up").status_code

    assert [rename(twin, "POST"), rename(other, "post"), rename(other, "Bank")] == [302, 400, 302]
    assert set(Destination.objects.values_list("name", flat=True)) == {"Post", "POST", "Bank"}
