"""An objection by phone misses a number without a country. The pages say so, but nothing waits because of it."""

import pytest
from django.core.management import CommandError
from django.urls import reverse

from config.dev.partner import PartnerAccount
from exports.models import ContactImport, Tenant
from tests.support.console.pages import fields_of, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, run_imports, upload_text
from tests.support.crm import PAGES, Crm
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

NATIONAL = "external_id,company,Phone\nB,Old,+441134960001\n2,Old,0113 496 0002\n3,Old,0113 496 0003\n"
TWO_COUNTRIES = "external_id,Phone,Country\nB,+441134960001,\n2,0113 496 0002,GB\n3,(207) 946-0958,US\n"
WARNING = "we may not find them by their number"
LIMIT = "We cannot find people by a phone number that was imported without a country. Search for their name alone."


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker, columns=["external_id", "company"])


@pytest.mark.parametrize(
    ("content", "choices", "is_warned", "sent"),
    [
        pytest.param(NATIONAL, {}, True, {"2", "3"}, id="no country"),
        pytest.param(NATIONAL, {"default_country": "GB"}, False, {"3"}, id="default country"),
        pytest.param(TWO_COUNTRIES, {}, False, {"3"}, id="column of countries"),
    ],
)
def test_mapping_and_preview_warn_if_an_objector_would_be_sent(
    crm: Crm, content: str, choices: dict[str, str], sent: set[str], *, is_warned: bool
) -> None:
    manager = sign_in_as("Contact managers", crm.recipient.tenant)
    url = upload_text(manager, content)
    submit_form(manager, f"{url}mapping/", **choices)
    run_imports()
    assert (WARNING in text_of(manager.get(f"{url}mapping/"))) is is_warned
    assert ("before an objection can match it" in text_of(manager.get(url))) is is_warned

    submit_form(manager, url, action="confirm")
    run_imports()
    crm.object(phone="+441134960002")

    assert crm.send() == sent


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


def find_person(crm: Crm, **details: str) -> str:
    return text_of(crm.sign_in().post(f"{PAGES}search/", details))


def read_objection(crm: Crm, **details: str) -> str:
    return text_of(crm.sign_in().get(f"{PAGES}{crm.object(**details)['id']}/"))


def search_contacts(crm: Crm, text: str) -> str:
    return text_of(crm.sign_in().post(reverse("admin:exports_contact_changelist"), {"q": text}))


def import_objections(crm: Crm, content: str) -> str:
    return import_text(crm.recipient.tenant, content, command="import_objections")


def test_limit_is_stated_wherever_a_phone_number_finds_nobody(crm: Crm) -> None:
    import_text(crm.recipient.tenant, NATIONAL)

    answers = {
        "national search": find_person(crm, phone="0113 496 0003"),
        "international search": find_person(crm, phone="+441134960003"),
        "request": read_objection(crm, phone="+441134960002"),
        "contact list": search_contacts(crm, "+441134960003"),
        "file of objections": import_objections(crm, "phone\n+441134960003\n"),
        "API": str(crm.post(status=400, kind="Objection", phone="0113 496 0003")),
    }

    assert [place for place, text in answers.items() if LIMIT not in text] == []
    # An upload with a country can make the feed that has none wait, and hold exports. So nothing advises one.
    assert [place for place, text in answers.items() if "Default country" in text] == []


def test_limit_is_not_stated_for_a_match_or_for_other_details(crm: Crm) -> None:
    import_text(crm.recipient.tenant, NATIONAL)

    answers = {
        "search with a match": find_person(crm, phone="+441134960001"),
        "request with a match": read_objection(crm, phone="+441134960001"),
        "search by email": find_person(crm, email="nobody@example.org"),
        "request by email": read_objection(crm, email="nobody@example.org"),
        "contact list": search_contacts(crm, "Nobody"),
        "file of objections": import_objections(crm, "email\nno.one@example.org\n"),
    }

    assert [place for place, text in answers.items() if LIMIT in text] == []


def test_placeholder_does_not_make_a_weekly_upload_ask(manager: RoleClient) -> None:
    content = "id,Phone\n1,+441134960001\n2,0000000000\n"
    preview_and_confirm(manager, upload_text(manager, content))

    url = upload_text(manager, content)
    run_imports()

    assert "Confirm import" in text_of(manager.get(url))
