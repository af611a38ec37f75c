"""The console warns if contacts have a street or a postal code, but not the rest of what matches a request by post."""

from unittest.mock import patch

import pytest
from django.urls import reverse

from config.dev.partner import PartnerAccount
from exports.choices import FieldRole
from exports.contacts.fields import get_fields
from exports.models import PrivacyIdentifier, Tenant
from exports.sql import execute
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, run_imports, upload_text
from tests.support.crm import PAGES, Crm
from tests.support.factories import ContractFactory
from tests.support.privacy import ALIASES, deliver
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WARNING = "requests by post may miss people"
LETTER = {"name": "Z. Aubert", "street": "12 rue du Moulin", "postal_code": "75011"}
ROWS = "B,Bo Berg,1 Quai Est,75012\nZ,Zoé Aubert,12 rue du Moulin,75011\n"


@pytest.fixture
def manager(tenant: Tenant) -> RoleClient:
    return sign_in_as("Contact managers", tenant)


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker)


@pytest.mark.soak_except("ID*code", "ID,Nombre*name", "ID,Donor,Remark,Zone-")
@pytest.mark.parametrize(
    ("header", "gap"),
    [
        ("ID,Surname,Street,Zone", "a street but no postal code"),
        ("ID,Donor,Street,Zip", "a street but no name"),
        ("ID,First name,Street,Zip", "a street but no name"),
        ("ID,Donor,Street,Zone", "a street but no postal code and no name"),
        ("ID,Nombre,Calle,Apellidos del socio", "a street but no postal code and no name"),
        ("ID,Name,Mailing Address,Zip", ""),
        ("ID,Donor,Line,Zip", "a postal code but no street and no name"),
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
        assert (WARNING in page) == (f"would have {gap}, so" in page) == bool(gap)
    assert "Confirm import" in preview


def test_warning_ends_once_the_column_is_mapped(manager: RoleClient) -> None:
    url = upload_text(manager, "ID,Surname,Street,Zone\n1,Aubert,12 rue du Moulin,75011\n")
    advice = "If this file has postal codes, choose “Postal code” for that column in the mapping."
    assert f"{advice} You can still import this file." in text_of(manager.get(f"{url}mapping/"))

    submit_form(manager, f"{url}mapping/", column_3="postal_code")
    run_imports()

    assert WARNING not in text_of(manager.get(url)) + text_of(manager.get(f"{url}mapping/"))


@pytest.mark.parametrize("text", ["ID,Street\nZ,14 rue du Moulin\n", "ID,Zip\nZ,75012\n"], ids=["street", "zip"])
def test_file_of_one_part_gets_no_warning_if_contacts_have_the_rest(crm: Crm, text: str) -> None:
    crm.upload("Z,Zoé,Aubert,,,,12 rue du Moulin,75011")
    manager = sign_in_as("Contact managers", crm.recipient.tenant)

    url = upload_text(manager, text)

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


def test_request_without_a_district_key_warns_until_the_streets_are_imported(crm: Crm) -> None:
    tenant = crm.recipient.tenant
    crm.upload("Z,Zoé,Aubert,,,,,75011")
    sign_in_as("Contact managers", tenant, username="carla")
    officer = crm.sign_in()
    request = f"{PAGES}{crm.object(**LETTER)['id']}/"
    assert "may miss" not in text_of(officer.get(request))
    PrivacyIdentifier.objects.filter(kind="district").delete()

    page = text_of(officer.get(request))
    assert "Your contacts have a postal code but no street, so this request may miss the person." in page
    assert "their contact ID. Ask carla to import the missing streets, so that later requests match." in page

    import_text(tenant, "id,street\nZ,12 rue du Moulin\n")

    assert "may miss" not in text_of(officer.get(request))
    assert crm.send() == set()


@pytest.mark.parametrize(
    ("header", "key", "role", "expected"),
    [
        ("ID,Donor,Street,Zip", "donor", FieldRole.FAMILY_NAME, "B,Bo Lind"),
        ("ID,Name,Street,Zone", "zone", FieldRole.POSTAL_CODE, "B,75019"),
    ],
)
def test_custom_field_that_gets_the_role_is_matched_and_stays_current(
    crm: Crm, partner: PartnerAccount, *, header: str, key: str, role: FieldRole, expected: str
) -> None:
    """Moving the column would leave her out too, but the partner would keep getting Bo's old values."""
    recipient = crm.recipient
    manager = sign_in_as("Contact managers", recipient.tenant, username="carla")
    preview_and_confirm(manager, upload_text(manager, f"{header}\n{ROWS}"))
    terms = {"columns": ["external_id", key], "check_size_change": False}
    ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=terms)
    request = f"{PAGES}{crm.object(**LETTER)['id']}/"
    next_week = upload_text(
        manager, f"{header}\n" + ROWS.replace("1 Quai Est,75012", "7 Quai Nord,75019").replace("Berg", "Lind")
    )
    run_imports()

    preview = text_of(manager.get(next_week))
    assert preview.index(f"give it the role “{role.label}”") < preview.index(f"choose “{role.label}”")
    advice = text_of(crm.sign_in().get(request))
    assert advice.index(f"give it the role “{role.label}”") < advice.index("Ask carla to import")

    change = submit_form(manager, f"/admin/fields/{get_fields(recipient.tenant.id)[key].id}/", role=role)["Location"]
    for url in (change, next_week):
        run_imports()
        submit_form(manager, url, action="confirm")
    run_imports()

    lines = recipient.file_path(deliver(recipient, crm.worker)).read_text().splitlines()
    assert lines[1:] == [expected]


@pytest.mark.parametrize(
    ("earlier", "header"),
    [
        pytest.param("ID,Notes,Street,Zip", "ID,Notes,Street,Zip", id="a built-in field"),
        pytest.param("ID,Giver,Street,Zip", "ID,Donor,Street,Zip", id="a field without a column"),
        pytest.param("ID,Notes,Street,Visits", "ID,Notes,Street,Visits", id="a number field"),
    ],
)
def test_mapping_advises_no_role_for_another_field(manager: RoleClient, earlier: str, header: str) -> None:
    preview_and_confirm(manager, upload_text(manager, f"{earlier}\n{ROWS}"))

    url = upload_text(manager, f"{header}\n{ROWS}")
    run_imports()

    assert "If this file has names, choose “Family name”" in text_of(manager.get(f"{url}mapping/"))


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
