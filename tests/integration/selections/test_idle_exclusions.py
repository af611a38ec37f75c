"""An exclusion that leaves nobody out says so."""

from typing import Any
from unittest.mock import patch

import pytest
from django.db import OperationalError

from exports.admin.partners.base import destination_url, version_url
from exports.contacts.store import save_contacts
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory, ContractFactory, ListFactory
from tests.support.lists import not_on
from tests.support.roles import RoleClient
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
ADD_SCHEDULE = "/admin/exports/schedule/add/"


def without_tags(*tags: str) -> dict[str, Any]:
    return {"field": "tags", "operator": "has_none", "values": tags}


def enter_cities(comparison: str, *texts: str) -> dict[str, str]:
    """Return the form data of one condition on the city for each text."""
    data = {"audience": "some", "filters-TOTAL_FORMS": str(len(texts))}
    for index, text in enumerate(texts):
        row = {"field": "city", "operator": comparison, "value": text}
        data |= {f"filters-{index}-{name}": value for name, value in row.items()}
    return data


def add_schedule(administrator: RoleClient, comparison: str, text: str) -> str:
    saved = submit_form(administrator, ADD_SCHEDULE, cron_line="0 6 * * 1", **enter_cities(comparison, text))
    assert saved.status_code == 302, text_of(saved)
    return str(saved["Location"])


@pytest.fixture
def administrator(german_partner: GermanPartner) -> RoleClient:
    """Return a user who edits schedules and contracts, but may not view contacts."""
    return sign_in_as("Export administrators", german_partner.tenant)


@pytest.fixture
def tagged(german_partner: GermanPartner) -> GermanPartner:
    ContactFieldFactory.create(tenant=german_partner.tenant, key="tags", type="tags")
    donors = {f"d{number}": {"tags": "Donor"} for number in range(250)}
    save_contacts(german_partner.tenant.id, donors | {"zed": {"tags": '"No mail","Gala, 2026"'}})
    return german_partner


def test_editor_approval_and_review_warn_of_exclusions_that_match_nobody(tagged: GermanPartner) -> None:
    ListFactory.create(tenant=tagged.tenant, name="Strangers", content="+49309999999\n")
    ListFactory.create(tenant=tagged.tenant, name="Register", content="+49301234567\n")
    filters = [
        without_tags("donor", "Do not mail", "NO MAIL"),
        {"field": "city", "operator": "is_not", "values": ["Bon"], "include_empty": True},
        {"field": "country", "operator": "none_of", "values": ["United States", "DE"]},
        not_on("Strangers"),
        not_on("Register"),
    ]
    tagged.change_contract(filters=filters)
    viewer, blind = sign_in_with_all_roles(tagged.tenant), sign_in_as("Export administrators", tagged.tenant)
    editor = destination_url(tagged.destination, "contract_selection")
    responses = [viewer.get(editor), viewer.get(START)]
    proposal = ContractFactory.create(destination=tagged.destination, terms={"filters": filters})

    for response in (*responses, viewer.get(version_url(proposal))):
        assert text_of(response).count("No contact ") == 3
        assert (
            "No contact has “Do not mail” in Tags, so nobody is left out for that. "
            "No contact has “Bon” in City, so nobody is left out for that. "
            "No contact is on the list “Strangers”, so nobody is left out for that."
        ) in text_of(response)
    assert "No contact " not in text_of(blind.get(editor))


@pytest.mark.parametrize("operator", ["not_on_list", "on_list"])
def test_list_that_was_never_filled_is_said_to_hold_the_export(german_partner: GermanPartner, operator: str) -> None:
    ListFactory.create(tenant=german_partner.tenant, name="Register")
    row = {"filters-0-field": ":phone", "filters-0-operator": operator, "filters-0-value": "Register"}
    user = sign_in_with_all_roles(german_partner.tenant)

    saved = submit_form(user, ADD_SCHEDULE, cron_line="0 6 * * 1", **enter_cities("is", "") | row)

    text = text_of(user.get(saved["Location"]))
    assert "The list “Register” has not been filled yet, so a safety check will hold the export." in text
    assert "No contact is on the list" not in text


def test_several_tags_in_one_value_are_refused(tagged: GermanPartner) -> None:
    def post(tag: str) -> int:
        return int(tagged.post(selection={"conditions": [without_tags(tag)]}).status_code)

    viewer = sign_in_with_all_roles(tagged.tenant)
    row = {"filters-0-field": "tags", "filters-0-operator": "has_none", "filters-0-value": "Donor;No mail"}

    page = viewer.post(START, fields_of(viewer.get(START)) | row | {"filters-TOTAL_FORMS": "1", "confirmed": "yes"})

    assert "Enter each tag as a value of its own" in text_of(page)
    assert list(map(post, ["Donor;No mail", '["Donor","No mail"]', "Gala, 2026", "New"])) == [400, 400, 201, 201]


@pytest.mark.soak_except("none_of-Bon-True", "not_contains-ERL-False")
@pytest.mark.parametrize(
    ("comparison", "text", "is_idle"),
    [
        ("none_of", "Bon", True),
        ("none_of", "Bonn", False),
        ("not_contains", "burg", True),
        ("not_contains", "ERL", False),
    ],
)
def test_schedule_warns_of_an_idle_exclusion_only_those_who_may_view_contacts(
    german_partner: GermanPartner, administrator: RoleClient, comparison: str, text: str, *, is_idle: bool
) -> None:
    url = add_schedule(administrator, comparison, text)

    warning = f"No contact has “{text}” in City, so nobody is left out for that."
    assert (warning in text_of(sign_in_with_all_roles(german_partner.tenant).get(url))) == is_idle
    assert warning not in text_of(administrator.get(url))


def test_schedule_says_if_its_exclusions_could_not_be_checked(
    german_partner: GermanPartner, administrator: RoleClient
) -> None:
    url = add_schedule(administrator, "none_of", "Bon")
    viewer = sign_in_with_all_roles(german_partner.tenant)

    with patch("exports.files.samples.execute", side_effect=OperationalError):
        assert "could not be checked in time" in text_of(viewer.get(url))
