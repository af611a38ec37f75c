"""The condition editor: its warning about empty values, the filter on the Contacts page and the suggested mailing."""

import re
from typing import Any

import pytest

from exports.models import AuditEntry, Destination, Tenant
from tests.support.console.pages import fields_of, sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ContactFieldFactory, DestinationFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CONTACTS = "/admin/contacts/"


@pytest.fixture
def user(tenant: Tenant) -> RoleClient:
    """Return a user with all roles, in a tenant where C-0 blocks mail, C-1 does not, and C-2 to C-4 have no value."""
    ContactFieldFactory.create(tenant=tenant, key="block", label="BlockMail", type="boolean")
    for number, block in enumerate(("Y", "N", "", "", "")):
        name = "Marsh" if number % 2 else "Nair"
        ContactFactory.create(tenant=tenant, external_id=f"C-{number}", family_name=name, block=block)
    ContactFactory.create(external_id="C-9")
    return sign_in_with_all_roles(tenant)


def condition(field: str = "block", operator: str = "is_not", value: str = "Yes") -> dict[str, Any]:
    row = {"filters-0-field": field, "filters-0-operator": operator, "filters-0-value": value}
    return {"filters-TOTAL_FORMS": 1, "filters-INITIAL_FORMS": 0, **row}


def selection_step(destination: Destination) -> str:
    return f"/admin/exports/destination/{destination.id}/contract/selection/"


def list_ids(response: Any) -> list[str]:
    return re.findall(r"<td>(C-\d)</td>", response.content.decode())


def test_editor_counts_empty_values_and_includes_them_on_request(user: RoleClient, destination: Destination) -> None:
    url = selection_step(destination)

    warned = submit_form(user, url, preview="yes", **condition())
    included = user.post(url, fields_of(warned) | {"edit": "filters-0-empty"})

    assert "1 of 5 match" in text_of(warned)
    assert "Condition 1 is not met by the 3 contacts whose BlockMail is empty. Include them" in text_of(warned)
    assert "4 of 5 match" in text_of(included)
    assert "Include them" not in text_of(included)


def test_empty_values_are_not_counted_without_access_to_contacts(user: RoleClient, destination: Destination) -> None:
    url = selection_step(destination)
    administrator = sign_in_as("Export administrators", destination.tenant)

    assert "not met by contacts whose BlockMail" in text_of(
        submit_form(administrator, url, preview="yes", **condition())
    )
    # Nobody is invited to take an empty value for consent, or warned about a field that every contact fills.
    for harmless in (condition(operator="is"), condition(value="No"), condition("family_name", value="Nair")):
        assert "Include them" not in text_of(submit_form(user, url, preview="yes", **harmless))


def test_previewing_a_schedule_does_not_save_it(user: RoleClient, approved_destination: Destination) -> None:
    response = submit_form(user, "/admin/exports/schedule/add/", preview="yes", **condition())

    assert "the 3 contacts whose BlockMail is empty" in text_of(response)
    assert not approved_destination.schedules.exists()


def test_fields_are_offered_in_alphabetical_order(user: RoleClient, tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="z", label="ärzte")

    html = submit_form(user, CONTACTS, edit="filters-add").content.decode()

    options = re.findall(r">([^<]+)</option>", html.partition('name="filters-0-field"')[2].partition("</select>")[0])
    assert options[:4] == ["Choose a field", "ärzte", "Birthday", "BlockMail"]


def test_contacts_are_filtered_page_by_page(user: RoleClient, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.admin.contacts.contacts.PAGE_SIZE", 3)

    assert list_ids(user.post(CONTACTS, condition())) == ["C-1"]
    first = user.post(CONTACTS, condition() | {"edit": "filters-0-empty"})
    assert list_ids(first) == ["C-1", "C-2", "C-3"]
    assert "4 of 5 match" in text_of(first)
    assert list_ids(user.post(CONTACTS, fields_of(first) | {"start": "3"})) == ["C-4"]
    assert list_ids(user.post(CONTACTS, fields_of(first) | {"q": "marsh"})) == ["C-1", "C-3"]
    assert list_ids(user.post(CONTACTS, fields_of(first) | {"edit": "filters-add"})) == ["C-1", "C-2", "C-3"]
    assert "C-0" in list_ids(user.post(CONTACTS, fields_of(first) | {"edit": "filters-0-remove"}))
    assert AuditEntry.objects.filter(action="Searched contacts").count() == 5


def test_invalid_filter_lists_no_contacts(user: RoleClient) -> None:
    for invalid in (condition(value="perhaps"), condition("gone"), {"filters-0-field": "block"}):
        response = user.post(CONTACTS, invalid)
        assert (list_ids(response), "Correct the conditions." in text_of(response)) == ([], True)
    assert user.post(CONTACTS, condition() | {"start": "-1"}).status_code == 400


def test_suggested_mailing_honors_postal_opt_outs_only(user: RoleClient, tenant: Tenant) -> None:
    for label in ("DoNotEmail", "Email opt-out", "Do not mail", "Deceased", "Postal consent", "Email consent"):
        ContactFieldFactory.create(tenant=tenant, key=re.sub(r"\W", "_", label.lower()), label=label, type="boolean")
    url = selection_step(DestinationFactory.create(tenant=tenant))

    submit_form(user, url, suggest="mailing", **condition("family_name", "is", "Nair"))

    terms = user.get(url).context["draft"].terms
    assert [(each["field"], each["operator"], each["include_empty"]) for each in terms["filters"]] == [
        ("family_name", "is", False),
        *((key, "is_not", True) for key in ("block", "do_not_mail", "deceased")),
        ("postal_consent", "is", False),
        *((key, "not_empty", False) for key in ("street", "postal_code")),
    ]
    assert terms["one_row_per"]["field"] == "postal-household"


@pytest.mark.usefixtures("approved_destination")
def test_waterfall_tells_steps_on_one_field_apart_without_their_values(user: RoleClient) -> None:
    rows = [
        ("block", "is", "No"),
        ("street", "not_empty", ""),
        ("street", "contains", "Elm"),
        ("street", "contains", "Oak"),
    ]
    data = {
        f"filters-{index}-{name}": value
        for index, row in enumerate(rows)
        for name, value in zip(("field", "operator", "value"), row, strict=True)
    }

    response = submit_form(user, "/admin/exports/exportjob/start/", **data, **{"filters-TOTAL_FORMS": len(rows)})

    assert [line.label for line in response.context["review"].counts.waterfall[1:5]] == [
        "BlockMail",
        "Street has a valid value",
        "Street contains … (condition 3)",
        "Street contains … (condition 4)",
    ]
