"""An objection by phone misses a number without a country. The pages say so, but nothing waits because of it."""

import pytest
from django.urls import reverse

from config.dev.partner import PartnerAccount
from tests.support.console.pages import sign_in_as, submit_form, text_of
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
    ("content", "choices", "sent"),
    [(NATIONAL, {}, {"2", "3"}), (NATIONAL, {"default_country": "GB"}, {"3"}), (TWO_COUNTRIES, {}, {"3"})],
    ids=["no country", "default country", "column of countries"],
)
def test_mapping_page_warns_if_an_objector_would_be_sent(
    crm: Crm, content: str, choices: dict[str, str], sent: set[str]
) -> None:
    manager = sign_in_as("Contact managers", crm.recipient.tenant)
    url = upload_text(manager, content)
    submit_form(manager, f"{url}mapping/", **choices)
    run_imports()
    pages = text_of(manager.get(f"{url}mapping/")), text_of(manager.get(url))

    submit_form(manager, url, action="confirm")
    run_imports()
    crm.object(phone="+441134960002")

    assert crm.send() == sent
    assert (WARNING in pages[0], "before an objection can match it" in pages[1]) == ("2" in sent, "2" in sent)


@pytest.mark.parametrize(
    ("content", "columns"),
    [
        ("id,Phone,Mobile,Landline\n1,0113 496 0001,+447700900001,0113 496 0002\n", "“Phone” and “Landline”"),
        ("id,Phone,Country\n1,0113 496 0001,GB\n2,0113 496 0002,\n", "“Phone”"),
        ("id,Phone,Country\n1,0113 496 0001,Untied Kingdom\n", "“Phone”"),
        ("id,Phone,Country,Country of birth\n1,0113 496 0001,,GB\n", "“Phone”"),
        ("id,Phone\n1,n/a\n2,+44 113 496\n3,\n", ""),
        ("id,Dial code,Phone\n1,+44,113 496 0001\n", ""),
        ("id,Order\n1,01134960001\n", ""),
    ],
)
def test_mapping_page_names_the_columns_that_lack_a_country(manager: RoleClient, content: str, columns: str) -> None:
    page = text_of(manager.get(f"{upload_text(manager, content)}mapping/"))

    assert (WARNING in page) == (f"Some numbers in {columns} have no country code" in page) == bool(columns)


def test_pages_state_the_limit_wherever_a_phone_number_finds_nobody(crm: Crm) -> None:
    tenant = crm.recipient.tenant
    import_text(tenant, NATIONAL)
    officer = crm.sign_in()
    manager = sign_in_as("Contact managers", tenant)

    pages = [
        text_of(officer.post(f"{PAGES}search/", {"phone": "0113 496 0003"})),
        text_of(officer.post(f"{PAGES}search/", {"phone": "+441134960003"})),
        text_of(officer.get(f"{PAGES}{crm.object(phone='+441134960002')['id']}/")),
        text_of(manager.post(reverse("admin:exports_contact_changelist"), {"q": "+441134960003"})),
        import_text(tenant, "phone\n+441134960003\n", command="import_objections"),
        str(crm.post(status=400, kind="Objection", phone="0113 496 0003")),
    ]

    assert [LIMIT in page for page in pages] == [True] * len(pages)
    # An upload with a country would make the feed that has none wait, and hold exports.
    assert not any("Default country" in page for page in pages)


def test_other_requests_and_searches_do_not_state_the_limit(crm: Crm) -> None:
    tenant = crm.recipient.tenant
    import_text(tenant, NATIONAL)
    officer = crm.sign_in()

    pages = [import_text(tenant, "email\nnobody@example.org\n", command="import_objections")]
    for details in ({"phone": "+441134960001"}, {"email": "nobody@example.org"}):
        pages.append(text_of(officer.post(f"{PAGES}search/", details)))
        pages.append(text_of(officer.get(f"{PAGES}{crm.object(**details)['id']}/")))

    assert not any(LIMIT in page for page in pages)


def test_placeholder_does_not_make_a_weekly_upload_ask(manager: RoleClient) -> None:
    content = "id,Phone\n1,+441134960001\n2,0000000000\n"
    preview_and_confirm(manager, upload_text(manager, content))

    url = upload_text(manager, content)
    run_imports()

    assert "Confirm import" in text_of(manager.get(url))
