"""Missing input never widens the audience of an export, a schedule or a contract."""

import re
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.urls import reverse

from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.urls import export_url
from exports.models import CreationRequest, ExportJob, Schedule
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    SOME,
    fields_of,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, DestinationFactory
from tests.support.roles import RoleClient
from tests.support.selections import GermanPartner
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
ADD_SCHEDULE = "/admin/exports/schedule/add/"
SUBMITTED = {"confirmed": "yes", "days": "* * *", "at": "06:00"}
BERLIN = {
    "filters-TOTAL_FORMS": "1",
    "filters-0-field": "city",
    "filters-0-operator": "is",
    "filters-0-value": "Berlin",
}
BLANK_SECOND_ROW = {"filters-TOTAL_FORMS": "2", "filters-1-field": "", "filters-1-operator": "is"}
NO_CHOICE = "Choose who receives it"
NO_FIELD = "Choose a field, or remove this condition."


@pytest.fixture
def user(german_partner: GermanPartner) -> RoleClient:
    return sign_in_with_all_roles(german_partner.tenant)


def read_button(page: Any) -> tuple[str, str]:
    """Return the label of the button that starts the export, and the value that it submits."""
    ((value, label),) = re.findall(r'<button id="start"[^>]*? value="([^"]*)"[^>]*>([^<]*)<', page.text)
    return label.strip(), value


@pytest.mark.parametrize("url", [START, ADD_SCHEDULE])
def test_incomplete_form_starts_nothing(user: RoleClient, url: str) -> None:
    opened = fields_of(user.get(url)) | SUBMITTED

    for entered, error in (
        ({}, NO_CHOICE),
        (SOME, NO_CHOICE),
        (SOME | {"external_ids": " \n"}, NO_CHOICE),
        ({"merge_by": "city"}, NO_CHOICE),
        (EVERYONE | {"external_ids": "ann"}, "To send everyone, remove the conditions and IDs."),
        (SOME | BERLIN | BLANK_SECOND_ROW, NO_FIELD),
        (SOME | BERLIN | {"filters-TOTAL_FORMS": "2"}, NO_FIELD),
        (SOME | BERLIN | {"filters-0-value": ""}, "Enter a value to compare with."),
        (EVERYONE | {"filters-TOTAL_FORMS": "1"}, NO_FIELD),
    ):
        response = user.post(url, opened | entered)
        assert (response.status_code, error in text_of(response)) == (400, True), entered

    assert not ExportJob.objects.exists()
    assert not Schedule.objects.exists()


def test_invalid_name_is_refused_beside_the_preview(user: RoleClient) -> None:
    response = submit_form(user, START, name="x" * 1_000, **SUBMITTED, **EVERYONE)

    assert response.status_code == 400
    assert list(response.context["form"].errors) == ["name"]
    assert "Rows in the file" in text_of(response)
    assert not ExportJob.objects.exists()


def test_download_needs_the_choice_too(german_partner: GermanPartner, user: RoleClient) -> None:
    shop = DestinationFactory.create(tenant=german_partner.tenant, kind="download", approved=True)

    response = submit_form(user, f"{START}?destination={shop.id}", **SUBMITTED)

    assert NO_CHOICE in text_of(response)
    assert not ExportJob.objects.exists()


def test_emptied_schedule_keeps_its_selection(user: RoleClient) -> None:
    url = submit_form(user, ADD_SCHEDULE, external_ids="ann", **SUBMITTED)["Location"]

    assert NO_CHOICE in text_of(submit_form(user, url, keep_list=""))
    assert Schedule.objects.get().selection is not None

    assert submit_form(user, url, keep_list="", **EVERYONE).status_code == 302
    assert Schedule.objects.get().selection is None
    assert submit_form(user, url, name="Renamed").status_code == 302


def test_blank_condition_keeps_a_contract_from_being_proposed(german_partner: GermanPartner, user: RoleClient) -> None:
    step, review = (
        reverse(f"admin:exports_destination_contract_{name}", args=[german_partner.destination.id])
        for name in ("selection", "review")
    )
    with_blank_row = fields_of(submit_form(user, step, edit="filters-add"))

    response = user.post(step, with_blank_row)

    assert (response.status_code, NO_FIELD in text_of(response)) == (400, True)
    assert fields_of(user.get(step))["filters-TOTAL_FORMS"] == with_blank_row["filters-TOTAL_FORMS"]
    assert user.get(review).context["problems"]


def test_partner_that_takes_only_whole_lists_asks_nothing_but_drops_no_ids(
    german_partner: GermanPartner, user: RoleClient
) -> None:
    german_partner.change_contract(only_changes=True, key_column="external_id")

    # As if the user had listed the ID for another partner, and then switched to this one.
    switched = submit_form(user, START, external_ids="ann")
    assert user.post(START, fields_of(switched) | SUBMITTED).status_code == 400

    assert read_button(user.get(START))[0] == "Send 3 rows"
    assert submit_form(user, START, **SUBMITTED).status_code == 302


@pytest.mark.soak_except("entered1-expected1", "entered3-expected3")
@pytest.mark.parametrize(
    ("entered", "expected"),
    [
        (EVERYONE, ["ann", "bob", "cy"]),
        (EVERYONE | {"merge_by": "city"}, ["ann", "bob"]),
        (BERLIN, ["ann", "cy"]),
        ({"external_ids": "bob"}, ["bob"]),
    ],
)
def test_button_counts_what_the_partner_gets_and_run_again_keeps_the_choice(
    german_partner: GermanPartner, user: RoleClient, entered: dict[str, str], expected: list[str]
) -> None:
    page = submit_form(user, START, **entered)
    label, value = read_button(page)
    assert label.removesuffix("s") == f"Send {len(expected)} row"
    waiting = user.post(START, fields_of(page) | {"confirmed": value}, follow=True)
    assert f"we counted {len(expected)} row" in text_of(waiting)
    first = ExportJob.objects.get()
    cancel(first)

    again = user.get(repeat_url(first))
    assert read_button(again)[0] == label
    user.post(repeat_url(first), fields_of(again) | {"confirmed": read_button(again)[1]})
    second = ExportJob.objects.exclude(id=first.id).get()
    user.post(export_url(second.id, "send_now"))

    assert german_partner.receive(second) == expected
    assert "we counted" not in text_of(user.get(export_url(second.id)))


def test_button_names_no_number_until_the_user_has_chosen(user: RoleClient) -> None:
    assert read_button(user.get(START))[0] == "Start the export"
    assert read_button(submit_form(user, START, edit="filters-add", **EVERYONE))[0] == "Start the export"


def test_button_that_counted_another_selection_starts_nothing(user: RoleClient) -> None:
    page = submit_form(user, START, external_ids="ann")
    _label, value = read_button(page)

    response = user.post(START, fields_of(page) | EVERYONE | {"external_ids": "", "confirmed": value})

    assert "Nothing was started, because the selection has changed." in text_of(response)
    assert read_button(response)[0] == "Send 3 rows"
    assert not ExportJob.objects.exists()


def test_stored_count_is_rounded_for_those_who_may_not_see_contacts(german_partner: GermanPartner) -> None:
    ContactFactory.create_batch(15, tenant=german_partner.tenant, country="DE", city="Berlin")
    operator = sign_in_as("Export operators", german_partner.tenant, username="olga")
    assert read_button(submit_form(operator, START, **BERLIN))[0] == "Send about 20 rows"

    url = submit_form(operator, START, **BERLIN, **SUBMITTED)["Location"]

    shown = text_of(operator.get(url))
    assert "we counted about 20 rows" in shown
    assert "counted_rows" not in shown
    ContactFactory.create(tenant=german_partner.tenant, country="DE", city="Berlin")
    User.objects.get(username="olga").groups.add(Group.objects.get(name="Contact managers"))
    assert "we counted 17 rows" in text_of(operator.get(url))


def test_used_form_names_its_export_and_offers_a_new_form(german_partner: GermanPartner, user: RoleClient) -> None:
    opened = user.get(START)
    address = opened.context["form_url"]
    form = fields_of(opened) | {"name": "Spring appeal"}
    url = user.post(address, form | SUBMITTED | {"external_ids": "ann"})["Location"]

    reuses = [SUBMITTED, SUBMITTED | EVERYONE, SUBMITTED | {"external_ids": "bob"}, {"edit": "filters-add"}]
    for page in (user.get(address), *(user.post(address, form | entered) for entered in reuses)):
        assert "You have already used this form" in text_of(page)
        assert f'<a href="{url}">Open “Spring appeal”' in page.text
        assert f'<a href="{START}">Start another export</a>' in page.text
    retry = user.post(address, form | SUBMITTED | {"external_ids": "ann"}, follow=True)

    assert retry.redirect_chain == [(url, 302)]
    assert "The form had already started this export. Start another export" in text_of(retry)
    assert CreationRequest.objects.count() == 1
    colleague = sign_in_as("Export operators", german_partner.tenant)
    assert submit_form(colleague, address, external_ids="bob", **SUBMITTED).status_code == 302
