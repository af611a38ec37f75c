"""The console warns if contacts have a street, but not the rest of what a request by post is matched by."""

from unittest.mock import patch

import pytest
from django.urls import reverse

from config.dev.partner import PartnerAccount
from exports.models import Tenant
from exports.sql import execute
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, run_imports, upload_text
from tests.support.crm import PAGES, Crm
from tests.support.privacy import ALIASES
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WARNING = "requests by post may miss people"
LETTER = {"name": "Z. Aubert", "street": "12 rue du Moulin", "postal_code": "75011"}


@pytest.fixture
def manager(tenant: Tenant) -> RoleClient:
    return sign_in_as("Contact managers", tenant)


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker)


@pytest.mark.parametrize(
    ("header", "gap"),
    [
        ("ID,Surname,Street,Zone", "no postal code"),
        ("ID,Donor,Street,Zip", "no name"),
        ("ID,First name,Street,Zip", "no name"),
        ("ID,Donor,Street,Zone", "no postal code and no name"),
        ("ID,Nombre,Calle,Apellidos del socio", "no postal code and no name"),
        ("ID,Name,Street,Zip", ""),
        ("ID,Donor,Remark,Zone", ""),
    ],
)
def test_mapping_and_preview_name_what_is_missing(manager: RoleClient, header: str, gap: str) -> None:
    url = upload_text(manager, f"{header}\n1,Aubert,12 rue du Moulin,75011\n")
    mapping = text_of(manager.get(f"{url}mapping/"))
    submit_form(manager, f"{url}mapping/")
    run_imports()
    preview = text_of(manager.get(url))

    for page in (mapping, preview):
        assert (WARNING in page) == (f"a street but {gap}, so" in page) == bool(gap)
    assert "Confirm import" in preview


def test_warning_ends_once_the_column_is_mapped(manager: RoleClient) -> None:
    url = upload_text(manager, "ID,Surname,Street,Zone\n1,Aubert,12 rue du Moulin,75011\n")
    advice = "If this file has postal codes, choose “Postal code” for that column in the mapping."
    assert f"{advice} You can still import this file." in text_of(manager.get(f"{url}mapping/"))

    submit_form(manager, f"{url}mapping/", column_3="postal_code")
    run_imports()

    assert WARNING not in text_of(manager.get(url)) + text_of(manager.get(f"{url}mapping/"))


def test_file_of_streets_gets_no_warning_if_contacts_have_the_rest(crm: Crm) -> None:
    crm.upload("Z,Zoé,Aubert,,,,12 rue du Moulin,75011")
    manager = sign_in_as("Contact managers", crm.recipient.tenant)

    url = upload_text(manager, "ID,Street\nZ,14 rue du Moulin\n")

    assert WARNING not in text_of(manager.get(f"{url}mapping/"))


def test_request_by_post_warns_until_its_advice_is_followed(crm: Crm) -> None:
    tenant = crm.recipient.tenant
    crm.upload("Z,Zoé,Aubert,,,,12 rue du Moulin")
    sign_in_as("Contact managers", tenant, username="carla")
    officer = crm.sign_in()
    by_post = f"{PAGES}{crm.object(**LETTER)['id']}/"
    by_phone = f"{PAGES}{crm.object(name='Al Roe', phone='+33 1 23 45 67 89')['id']}/"

    page = text_of(officer.get(by_post))
    assert "Your contacts have a street but no postal code, so this request may miss the person." in page
    assert "Ask carla to import the missing postal codes, so that later requests match." in page
    assert "may miss" not in text_of(officer.get(by_phone))

    import_text(tenant, "id,postal_code\nZ,75011\n")

    assert "may miss" not in text_of(officer.get(by_post))
    assert crm.send() == set()


def test_letter_in_hand_is_settled_by_the_contacts_id(crm: Crm) -> None:
    crm.upload("Z,Zoé,Aubert,,,,12 rue du Moulin")
    officer = crm.sign_in()
    page = text_of(officer.get(f"{PAGES}{crm.object(**LETTER)['id']}/"))
    assert "Find the person under Contacts, and record another request with their contact ID." in page
    assert "Zoé" in text_of(officer.get(reverse("admin:exports_contact_changelist"), {"q": "Aubert"}))

    crm.object(external_id="Z")

    assert crm.send() == set()


def test_whole_names_are_found_if_the_mapping_follows_the_advice(crm: Crm) -> None:
    manager = sign_in_as("Contact managers", crm.recipient.tenant)
    url = upload_text(manager, "ID,Donor,Street,Zip\nB,Bo Berg,1 Quai Est,75011\nZ,Zoé Aubert,12 rue du Moulin,75011\n")
    assert "If this file has names, choose “Family name” for that column" in text_of(manager.get(f"{url}mapping/"))

    preview_and_confirm(manager, url, column_1="family_name")
    crm.object(**LETTER)

    assert crm.send() == set()


def test_contacts_are_searched_for_a_value_only_when_needed(crm: Crm) -> None:
    crm.upload("Z,Zoé,Aubert,,,,12 rue du Moulin")
    manager = sign_in_as("Contact managers", crm.recipient.tenant)
    officer = crm.sign_in()
    request = f"{PAGES}{crm.object(**LETTER)['id']}/"

    def count_searches(user: RoleClient, url: str) -> int:
        with patch("exports.queries.contacts.execute", wraps=execute) as spy:
            assert user.get(url).status_code == 200
        return spy.call_count

    assert count_searches(manager, upload_text(manager, "ID,Email\nZ,z@example.org\n") + "mapping/") == 0
    assert count_searches(manager, upload_text(manager, "ID,Name,Street,Zip\nZ,Zoé,Ring 2,75011\n") + "mapping/") == 0
    assert count_searches(officer, request) > 0
    assert count_searches(officer, request) == 0
