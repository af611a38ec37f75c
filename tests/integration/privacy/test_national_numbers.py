"""The pages of an import say which country its national numbers get, but nothing waits because of it."""

import pytest
from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.models import ContactImport, PrivacyIdentifier, Tenant
from tests.support.console.pages import fields_of, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, run_imports, upload_text
from tests.support.crm import PAGES, Crm
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

NATIONAL = "external_id,company,Phone\nB,Old,+441134960001\n2,Old,0113 496 0002\n3,Old,0113 496 0003\n"
TWO_COUNTRIES = "external_id,Phone,Country\nB,+441134960001,\n2,0113 496 0002,GB\n3,(207) 946-0958,US\n"
WARNING = "Without a country, they are invalid"


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker, columns=["external_id", "company"])


@pytest.mark.parametrize(
    ("content", "choices", "is_warned"),
    [
        pytest.param(NATIONAL, {}, True, id="no country"),
        pytest.param(NATIONAL, {"default_country": "GB"}, False, id="default country"),
        pytest.param(TWO_COUNTRIES, {}, False, id="column of countries"),
    ],
)
def test_mapping_and_preview_warn_of_numbers_without_a_country(
    crm: Crm, content: str, choices: dict[str, str], *, is_warned: bool
) -> None:
    manager = sign_in_as("Contact managers", crm.recipient.tenant)
    url = upload_text(manager, content)
    submit_form(manager, f"{url}mapping/", **choices)
    run_imports()
    assert (WARNING in text_of(manager.get(f"{url}mapping/"))) is is_warned
    assert ("needs a country code" in text_of(manager.get(url))) is is_warned

    submit_form(manager, url, action="confirm")
    run_imports()
    crm.object(phone="+441134960002")

    assert crm.send() == {"3"}


@pytest.mark.parametrize(
    ("content", "columns"),
    [
        ("id,Phone,Mobile,Landline\n1,0113 496 0001,+447700900001,0113 496 0002\n", "“Phone” and “Landline”"),
        ("id,Phone,Country\n1,0113 496 0001,GB\n2,0113 496 0002,\n", "“Phone”"),
        ("id,Phone,Country\n1,0113 496 0001,Untied Kingdom\n", "“Phone”"),
        ("id,Phone,Country,Country of birth\n1,0113 496 0001,,GB\n", "“Phone”"),
    ],
)
def test_mapping_page_names_the_columns_that_lack_a_country(manager: RoleClient, content: str, columns: str) -> None:
    page = manager.get(f"{upload_text(manager, content)}mapping/")

    assert f"Some numbers in {columns} have no country code." in text_of(page)


@pytest.mark.parametrize(
    "content",
    ["id,Phone\n1,n/a\n2,+44 113 496\n3,\n", "id,Dial code,Phone\n1,+44,113 496 0001\n", "id,Order\n1,01134960001\n"],
)
def test_mapping_page_does_not_warn_if_a_country_would_not_help(manager: RoleClient, content: str) -> None:
    page = manager.get(f"{upload_text(manager, content)}mapping/")

    assert "Map the columns" in text_of(page)
    assert WARNING not in text_of(page)


def upload_british_file(manager: RoleClient) -> None:
    preview_and_confirm(manager, upload_text(manager, "id,Phone\n1,020 7946 0958\n"), default_country="GB")


@pytest.mark.parametrize(
    ("content", "is_named"),
    [
        pytest.param("id,Phone,State\n2,(207) 946-0958,NY\n", True, id="one more column"),
        pytest.param("id,Phone\n2,(207) 946-0958\n", True, id="repeated upload"),
        pytest.param("id,Phone,State\n2,+1 207 946 0958,NY\n", False, id="country codes"),
        pytest.param("id,Phone,Country\n2,(207) 946-0958,US\n", False, id="column of countries"),
    ],
)
def test_mapping_page_names_an_inherited_country_if_numbers_need_it(
    manager: RoleClient, content: str, *, is_named: bool
) -> None:
    upload_british_file(manager)
    url = upload_text(manager, content)
    run_imports()

    page = manager.get(f"{url}mapping/")

    assert fields_of(page)["default_country"] == "GB"
    assert ("They will get the country “United Kingdom”" in text_of(page)) is is_named


def test_preview_names_the_country_of_a_column_that_is_mapped_by_hand(manager: RoleClient) -> None:
    upload_british_file(manager)
    url = upload_text(manager, "id,Contact number\n2,(207) 946-0958\n")
    submit_form(manager, f"{url}mapping/", column_1="phone")
    run_imports()

    assert "get the country “United Kingdom”" in text_of(manager.get(url))


def test_preview_gives_the_code_of_a_country_that_the_list_lacks(manager: RoleClient, tenant: Tenant) -> None:
    import_text(tenant, NATIONAL)
    with pytest.raises(CommandError, match="Confirm the import"):
        import_text(tenant, "external_id,company,Phone\n2,Old,044 123 456\n", "--full", "--default-country=Kosovo")

    preview = manager.get(f"/admin/imports/{ContactImport.objects.latest('created_at').id}/")

    assert "get the country “XK”" in text_of(preview)


@pytest.mark.parametrize(("number", "is_named"), [("(207) 946-0958", True), ("+1 207 946 0958", False)])
def test_preview_of_a_repeated_upload_names_the_country_if_numbers_need_it(
    manager: RoleClient, number: str, *, is_named: bool
) -> None:
    upload_british_file(manager)
    url = upload_text(manager, f"id,Phone\n2,{number}\n")
    run_imports()

    preview = text_of(manager.get(url))

    assert "Confirm import" in preview
    assert ("get the country “United Kingdom”" in preview) is is_named


def test_mapping_page_names_the_country_of_the_upload_that_a_file_repeats(manager: RoleClient) -> None:
    upload_british_file(manager)
    other_feed = upload_text(manager, "id,Phone\n2,(207) 946-0958\n", name="us.csv")
    run_imports()
    preview_and_confirm(manager, other_feed, default_country="US")
    url = upload_text(manager, "id,Phone\n1,020 7946 0958\n")
    run_imports()

    assert "They will get the country “United Kingdom”" in text_of(manager.get(f"{url}mapping/"))


def test_mapping_page_does_not_call_a_country_inherited_that_was_chosen_for_this_file(manager: RoleClient) -> None:
    upload_british_file(manager)
    url = upload_text(manager, "id,Phone,State\n2,(207) 946-0958,NY\n")
    submit_form(manager, f"{url}mapping/", default_country="US")
    run_imports()

    page = manager.get(f"{url}mapping/")

    assert fields_of(page)["default_country"] == "US"
    assert "have no country code" not in text_of(page)


def test_mapping_page_warns_of_no_country_if_it_cannot_offer_the_inherited_one(
    manager: RoleClient, tenant: Tenant
) -> None:
    import_text(tenant, "external_id,Phone\n1,044 123 456\n", "--default-country=Kosovo")
    url = upload_text(manager, "external_id,Phone,City\n2,044 123 457,Peja\n")

    page = manager.get(f"{url}mapping/")

    assert WARNING in text_of(page)


def test_only_a_request_without_the_numbers_digits_says_what_it_misses(crm: Crm) -> None:
    page = f"{PAGES}{crm.object(phone='+441134960002')['id']}/"
    limit = "This request finds no number that was imported without a country."
    assert limit not in text_of(crm.sign_in().get(page))

    PrivacyIdentifier.objects.filter(kind="digits").delete()

    assert limit in text_of(crm.sign_in().get(page))


def test_placeholder_does_not_make_a_weekly_upload_ask(manager: RoleClient) -> None:
    content = "id,Phone\n1,+441134960001\n2,0000000000\n"
    preview_and_confirm(manager, upload_text(manager, content))

    url = upload_text(manager, content)
    run_imports()

    assert "Confirm import" in text_of(manager.get(url))


@pytest.mark.parametrize(
    ("cells", "arguments", "advice"),
    [
        pytest.param("n/a,,", [], "Choose a default country", id="no email address"),
        pytest.param("ann@example.org,,", [], "Choose a default country", id="a contact may have only the number"),
        pytest.param(",,EMEA", ["--default-country=GB"], "Correct their countries", id="unknown country"),
    ],
)
def test_objection_with_a_countryless_number_waits_whatever_its_other_cells_hold(
    tenant: Tenant, cells: str, arguments: list[str], advice: str
) -> None:
    usable = "".join(f"+4420794600{number},,,\n" for number in range(10, 40))
    content = f"phone,email,street,country\n{usable}020 7946 0958,{cells}\n"

    with pytest.raises(CommandError):
        import_text(tenant, content, *arguments, command="import_objections")

    page = text_of(sign_in_as("Privacy officers", tenant).get(f"/admin/imports/{ContactImport.objects.get().id}/"))
    assert f"without a country code: 1. They find nobody. {advice}" in page


@pytest.mark.parametrize(
    "cells",
    [
        "+442079460099,020 7946 0958",
        "+442079460099 or 020 7946 0958,",
        "+44 20 7946 0099 / 020 7946 0958,",
        "020 7946 0958 / +442079460099,",
        "+442079460099,2079460958.0",
        "+442079460099,020\uff0d7946\uff0d0958",
    ],
)
def test_countryless_number_beside_an_international_one_waits(tenant: Tenant, cells: str) -> None:
    usable = "".join(f"+4420794600{number},\n" for number in range(10, 40))
    remarks = "+442079460097 (since 2021-03-04),0000000000\n+442079460098 (new 4.3.2021),Mon-Fri 9.00-17.00\n"
    content = f"phone,mobile\n{usable}{remarks}+49 8151/123456,\n4.42079E+11,\n{cells}\n"

    with pytest.raises(CommandError):
        import_text(tenant, content, command="import_objections")

    record = ContactImport.objects.get()
    assert "Phone numbers without a country code: 1." in str(record.risks[0])
    assert [problem.line for problem in record.problems if problem.lacks_country] == [36]
