"""Who marks a field as holding an opt-out, and where the console suggests it."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import IntegrityError

from exports.admin.partners.base import version_url
from exports.models import AuditEntry, Destination, Tenant
from tests.support.console.pages import fields_of, sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, run_imports
from tests.support.factories import ContactFieldFactory, ContractFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

FILE = b"id,Consent,Do not call,Robinson\n1,yes,no,no\n"


def read_marks(tenant: Tenant) -> dict[str, str]:
    return dict(tenant.contact_fields.filter(type="boolean").values_list("key", "opt_out_value"))


def test_mapping_keeps_the_users_marks_and_leaves_existing_fields_alone(manager: RoleClient, tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="consent", type="boolean")
    mapping_url = submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile("crm.csv", FILE)).url
    import_url = submit_form(manager, mapping_url, column_2="new:boolean", column_3="new:boolean:true").url
    run_imports()

    preview_and_confirm(manager, import_url)

    assert read_marks(tenant) == {"consent": "", "do_not_call": "", "robinson": "true"}


def test_unattended_import_marks_a_refusal_but_no_consent(tenant: Tenant) -> None:
    import_text(tenant, FILE, "--add-fields", "--answer=opt_out:Robinson=none", "--answer=opt_out:Consent=none")
    assert read_marks(tenant) == {"consent": "", "do_not_call": "true", "robinson": ""}


def test_field_pages_set_the_mark_with_the_chosen_or_suggested_purposes(manager: RoleClient, tenant: Tenant) -> None:
    values = {"label": "Phone consent", "key": "stop", "opt_out_value": "false"}
    assert "Only a field of the type Boolean" in text_of(submit_form(manager, "/admin/fields/new/", **values))
    submit_form(manager, "/admin/fields/new/", type="boolean", **values)
    assert "Boolean (“No” means opt-out of marketing by phone)" in text_of(manager.get("/admin/fields/"))

    url = f"/admin/fields/{ContactFieldFactory.create(tenant=tenant, key='gone', type='boolean').id}/"
    old_tab = fields_of(manager.get(url))
    submit_form(manager, url, opt_out_value="true", opt_out_purposes=["service"])
    manager.post(url, old_tab)

    assert read_marks(tenant) == {"stop": "false", "gone": "true"}
    assert AuditEntry.objects.filter(detail="Holds no opt-out → “Yes” means opt-out of service").exists()


def test_conversion_is_refused_if_the_field_is_marked_before_it_is_confirmed(
    manager: RoleClient, tenant: Tenant
) -> None:
    field = ContactFieldFactory.create(tenant=tenant, type="boolean")
    import_url = submit_form(manager, f"/admin/fields/{field.id}/", type="text").url
    run_imports()
    submit_form(manager, f"/admin/fields/{field.id}/", opt_out_value="true")

    submit_form(manager, import_url, action="confirm")
    run_imports()

    assert "Remove its mark first" in text_of(manager.get(import_url))
    assert read_marks(tenant) == {field.key: "true"}
    with pytest.raises(IntegrityError, match="ck_contact_fields_opt_out_value"):
        tenant.contact_fields.update(type="text")


def test_contract_review_suggests_a_mark_for_a_tested_field_until_it_has_one(destination: Destination) -> None:
    tenant = destination.tenant
    field = ContactFieldFactory.create(tenant=tenant, key="robinson", type="boolean")
    ContactFieldFactory.create(tenant=tenant, key="untested", type="boolean")
    filters = [{"any_of": [{"field": "robinson", "values": ["no"]}, {"field": "city", "values": ["Ulm"]}]}]
    url = version_url(ContractFactory.create(destination=destination, terms={"filters": filters}))
    field_url = f"/admin/fields/{field.id}/"
    user = sign_in_with_all_roles(tenant)

    assert "If “Robinson” holds an opt-out" in text_of(user.get(url))
    assert field_url in user.get(url).text
    without_permission = sign_in_as("Export viewers", tenant).get(url)
    assert "to mark the value" in text_of(without_permission)
    assert field_url not in without_permission.text

    submit_form(user, field_url, opt_out_value="true")
    assert "holds an opt-out" not in text_of(user.get(url))
