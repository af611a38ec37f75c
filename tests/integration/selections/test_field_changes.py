"""Tests for editing contact fields and contacts (invariant I11).

An edit must not undo a privacy request or change the meaning of a selection.
"""

import pytest

from exports.choices import FieldRole
from exports.contacts.fields import get_fields
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.contacts.store import save_contacts
from exports.models import ContactField, ContactImport, ContractDraft, ImportStatus, Selection
from tests.support.console.pages import EXPORTS, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text, read_values, run_imports
from tests.support.factories import ContactFieldFactory, ContractDraftFactory, DestinationFactory
from tests.support.privacy import erase, suppress
from tests.support.roles import RoleClient
from tests.support.selections import GermanPartner
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

BY_PHONE = {"field": "phone", "operator": "is", "values": ["+49 30 1234567"]}


@pytest.fixture
def manager(german_partner: GermanPartner) -> RoleClient:
    return sign_in_as("Contact managers", german_partner.tenant)


def get_field_url(german_partner: GermanPartner, key: str, page: str = "") -> str:
    return f"/admin/fields/{get_fields(german_partner.tenant.id)[key].id}/{page}"


def confirm_change(manager: RoleClient, preview_url: str) -> ContactImport:
    """Preview a change to a contact field, and try to confirm it.

    Return the `ContactImport` that represents the change.
    """
    run_imports()
    submit_form(manager, preview_url, action="confirm")
    run_imports()
    return ContactImport.objects.latest("created_at")


@pytest.mark.soak_except("conversion")
@pytest.mark.parametrize("page", ["", "delete/"], ids=["conversion", "deletion"])
def test_possible_match_stays_out_after_the_email_field_has_changed(
    german_partner: GermanPartner, manager: RoleClient, page: str
) -> None:
    suppress(german_partner.tenant, email="eve@example.org")
    save_contacts(german_partner.tenant.id, {"eve": {"country": "DE"}})
    save_contacts(german_partner.tenant.id, {"eve": {"email": "eve@example.org"}})
    url = get_field_url(german_partner, "email", page)

    assert confirm_change(manager, submit_form(manager, url, type="text").url).status == ImportStatus.COMPLETED

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]


@pytest.mark.soak_except("conversion")
@pytest.mark.parametrize("page", ["", "delete/"], ids=["conversion", "deletion"])
def test_possible_match_stays_out_after_the_phone_field_has_changed(
    german_partner: GermanPartner, manager: RoleClient, page: str
) -> None:
    suppress(german_partner.tenant, phone="+49 89 7654321")
    save_contacts(german_partner.tenant.id, {"eve": {"country": "DE"}})
    save_contacts(german_partner.tenant.id, {"eve": {"phone": "0897654321"}})
    url = get_field_url(german_partner, "phone", page)

    assert confirm_change(manager, submit_form(manager, url, type="text").url).status == ImportStatus.COMPLETED

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]


def test_field_cannot_be_deleted_while_a_suppression_depends_on_it(
    german_partner: GermanPartner, manager: RoleClient
) -> None:
    # Once the request has found Fay, Eve is left out only for as long as she has the number.
    save_contacts(german_partner.tenant.id, {"fay": {"country": "DE", "email": "fay@example.org"}})
    suppress(german_partner.tenant, email="fay@example.org", phone="+49 89 7654321")
    save_contacts(german_partner.tenant.id, {"eve": {"country": "DE", "notes": "+49 89 7654321"}})
    url = get_field_url(german_partner, "notes", "delete/")

    refused = confirm_change(manager, submit_form(manager, url).url)

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]
    assert "suppressed only through a value in this field" in refused.detail
    assert "for all purposes). First decide any possible matches" in refused.detail
    suppress(german_partner.tenant, external_id="eve")
    assert confirm_change(manager, submit_form(manager, url).url).status == ImportStatus.COMPLETED


def test_only_possible_match_stays_out_when_its_field_is_deleted(german_partner, manager):
    suppress(german_partner.tenant, phone="+49 89 7654321")
    save_contacts(german_partner.tenant.id, {"eve": {"country": "DE", "notes": "+49 89 7654321"}})
    url = get_field_url(german_partner, "notes", "delete/")

    assert confirm_change(manager, submit_form(manager, url).url).status == ImportStatus.COMPLETED
    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]


def test_role_moves_to_another_field_and_then_identifies_people(
    german_partner: GermanPartner, manager: RoleClient
) -> None:
    tenant = german_partner.tenant
    ContactFieldFactory.create(tenant=tenant, key="line_1")
    eve = {"given_name": "Eve", "family_name": "Ott", "postal_code": "12345", "country": "DE"}
    other = eve | {"street": "1 High St", "line_1": "9 Low Road"}
    save_contacts(tenant.id, {"eve": eve | {"line_1": "1 High St"}, "other": other})

    preview = submit_form(manager, get_field_url(german_partner, "line_1"), role="street").url
    assert confirm_change(manager, preview).status == ImportStatus.COMPLETED
    suppress(tenant, name="Eve Ott", street="1 High St", postal_code="12345")

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy", "other"]


def preview_role(german_partner: GermanPartner, manager: RoleClient, key: str, role: str) -> str:
    url = submit_form(manager, get_field_url(german_partner, key), role=role).url
    run_imports()
    return text_of(manager.get(url))


@pytest.mark.soak_except("street", "address_line_2")
@pytest.mark.parametrize("role", FieldRole)
def test_preview_counts_who_loses_by_a_role_that_moves(
    german_partner: GermanPartner, manager: RoleClient, role: FieldRole
) -> None:
    tenant = german_partner.tenant
    ContactField.objects.filter(role=role).update(role="")
    ContactField.objects.filter(id=ContactFieldFactory.create(tenant=tenant, key="full").id).update(role=role)
    ContactFieldFactory.create(tenant=tenant, key="sparse")
    values = [{"full": "a"}, {"full": "b", "sparse": ""}, {"full": "c", "sparse": "c"}, {"sparse": "d"}]
    save_contacts(tenant.id, {f"new-{number}": each for number, each in enumerate(values)})

    preview = preview_role(german_partner, manager, "sparse", role)

    assert f"2 contacts would lose their {role.label.lower()}: “Full” has a value for them, and “Sparse”" in preview


def test_preview_counts_who_loses_the_role_that_a_field_gives_up(
    german_partner: GermanPartner, manager: RoleClient
) -> None:
    save_contacts(german_partner.tenant.id, {"eve": {"street": "1 High St"}})

    for role in ("", "address_line_3"):
        assert "1 contact would lose their street, because" in preview_role(german_partner, manager, "street", role)

    ContactFieldFactory.create(tenant=german_partner.tenant, key="line_1")
    save_contacts(german_partner.tenant.id, {"eve": {"line_1": "1 High St"}})
    assert "would lose" not in preview_role(german_partner, manager, "line_1", "street")


def test_suppression_applies_to_email_addresses_used_as_contact_ids(german_partner: GermanPartner) -> None:
    suppress(german_partner.tenant, email="eve@example.org")
    erase(german_partner.tenant, email="fay@example.org")

    import_text(german_partner.tenant, "id,country\nEve@example.org,DE\nfay@example.org,DE\ngus@example.org,DE\n")

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy", "gus@example.org"]
    assert "fay@example.org" not in read_values(german_partner.tenant, "country")


def test_erasure_clears_filter_values_even_if_the_field_was_renamed(
    german_partner: GermanPartner, manager: RoleClient
) -> None:
    cancel(german_partner.create(selection={"conditions": [BY_PHONE]}))
    ContractDraftFactory.create(destination=german_partner.destination, base_version=1, changes={"filters": [BY_PHONE]})
    assert submit_form(manager, get_field_url(german_partner, "phone"), key="mobile").status_code == 302

    erase(german_partner.tenant, external_id="cy")

    conditions = [*Selection.objects.get().conditions, *ContractDraft.objects.get().changes["filters"]]
    assert [(each["field"], each["values"]) for each in conditions] == [("mobile", [])] * 2


def test_deleting_a_field_erases_its_values_from_saved_filters(
    german_partner: GermanPartner, manager: RoleClient, operator: RoleClient
) -> None:
    job = german_partner.create(selection={"conditions": [BY_PHONE]})
    cancel(job)

    confirm_change(manager, submit_form(manager, get_field_url(german_partner, "phone", "delete/")).url)

    assert Selection.objects.get().conditions[0]["values"] == []
    assert (
        submit_form(operator, operator.get(f"{EXPORTS}{job.id}/again/")["Location"], confirmed="yes").status_code == 400
    )


def test_erasing_a_deleted_contact_removes_its_data_from_filters(
    german_partner: GermanPartner,
) -> None:
    DestinationFactory.create(tenant=german_partner.tenant, approved=True, terms={"columns": ["phone"]})
    german_partner.create(selection={"conditions": [BY_PHONE]})
    delete(german_partner.tenant, "cy")

    erase(german_partner.tenant, external_id="cy")

    assert Selection.objects.get().conditions[0]["values"] == []


def test_contact_field_deletion_fails_if_another_field_takes_over_its_key(
    german_partner: GermanPartner, manager: RoleClient
) -> None:
    preview_url = submit_form(manager, get_field_url(german_partner, "city", "delete/")).url
    run_imports()
    submit_form(manager, get_field_url(german_partner, "city"), key="town")
    submit_form(manager, get_field_url(german_partner, "email"), key="city")

    assert confirm_change(manager, preview_url).status == ImportStatus.FAILED
    assert read_values(german_partner.tenant, "city")["ann"] == "ann@example.org"


def test_erasure_does_not_remove_a_placeholder_email_from_filters(
    german_partner: GermanPartner,
) -> None:
    placeholder = {"email": "none@example.org", "country": "DE"}
    save_contacts(german_partner.tenant.id, {f"P{number}": placeholder for number in range(MIN_SHARING_NAMES)})
    condition = {"field": "email", "operator": "is_not", "values": ["none@example.org"]}
    job = german_partner.create(selection={"conditions": [condition]})

    erase(german_partner.tenant, external_id="P0")

    assert german_partner.receive(job) == ["ann", "bob", "cy"]
