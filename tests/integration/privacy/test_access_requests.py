"""The answer to an access request has all that is held about the person, and nothing about anyone else."""

import json

import pytest

from exports.contacts.store import save_contacts
from exports.models import AuditEntry, Contact
from tests.support.console.pages import search_and_submit, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ApiTestClientFactory, ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.people import LETTER, SEARCH, decide_all, post, record_in_console, record_over_rest, upload
from tests.support.privacy import process_requests
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PATH = "privacy-requests/personal-data/"
HOME = {"family_name": "Adler", "street": "12 Mill Road", "postal_code": "06457"}
ANN = HOME | {"given_name": "Ann", "email": "ann@old.example", "phone": "+44 113 496 0002", "notes": "<b>Donor</b>"}
ANNA = HOME | {"given_name": "Anna", "email": "anna@example.org"}
OTHERS = ("Anna", "anna@", "Neighbours", "Her sister", "TICKET", "client:crm")


@pytest.fixture
def shop(partner, local_worker):
    """Return a partner that got Ann and her similar sister. Ann then changed her email address, and both objected."""
    (partner.directory / "privacy").mkdir()
    shop = LetterShop(partner, local_worker, {"ann": ANN, "anna": ANNA}, notices_to="/privacy")
    shop.export()
    save_contacts(shop.tenant.id, {"ann": {"email": "ann@new.example"}})
    ListFactory.create(tenant=shop.tenant, name="Do not call", content="+441134960002\n")
    ListFactory.create(tenant=shop.tenant, name="Her sister", kind="email", content="anna@example.org\n")
    neighbours = "name,street,postal_code\nAnna Adler,12 Mill Road,06457\n"
    ListFactory.create(tenant=shop.tenant, name="Neighbours", kind="name_postal", content=neighbours)
    record_over_rest(shop, external_id="ann", reference="TICKET-1", received_on="2024-03-01")
    record_over_rest(shop, external_id="anna", received_on="2024-04-02")
    process_requests()
    return shop


def get_number(external_id):
    return Contact.objects.get(external_id=external_id).id


def test_officer_downloads_one_readable_page_and_is_audited(shop):
    officer = shop.sign_in_as("Privacy officers")
    search = {"name": "Ann Adler", "street": "12 Mill Road", "postal_code": "06457"}
    assert "Anna Adler" in text_of(officer.post(SEARCH, search))

    file = search_and_submit(officer, search, contacts=get_number("ann"))

    assert file["Content-Disposition"] == 'attachment; filename="personal-data.html"'
    page = file.content.decode()
    held = ("ann@new.example", "ann@old.example", "&lt;b&gt;Donor", "Do not call", "1 Mar 2024", "Letter shop, on")
    assert [text for text in (*held, "Delivered") if text not in page] == []
    assert [text for text in (*OTHERS, "2 Apr 2024", "<b>") if text in page] == []
    entry = AuditEntry.objects.get(action="Downloaded personal data")
    assert entry.detail == f"Contact numbers: {get_number('ann')}"


def test_rest_gives_the_same_as_json(shop):
    data = post(shop, PATH, email="ann@new.example").json()

    (contact,) = data["contacts"]
    values = {each["field"]: each["value"] for each in contact["values"]}
    assert values == ANN | {"external_id": "ann", "email": "ann@new.example"}
    assert [each["value"] for each in contact["former_values"]] == ["ann@old.example"]
    assert data["lists"] == [{"name": "Do not call", "kind": "phone"}]
    (request,) = data["requests"]
    assert (request["received_on"], len(request["notices"])) == ("2024-03-01", 1)
    assert [each["destination_name"] for each in data["disclosures"]] == ["Letter shop"]
    assert [text for text in OTHERS if text in json.dumps(data)] == []
    assert AuditEntry.objects.get(action="Downloaded personal data").actor == "client:crm"


def test_deleted_contact_shows_the_values_that_are_retained(shop):
    delete(shop.tenant, "ann")

    (contact,) = post(shop, PATH, external_id="ann").json()["contacts"]

    assert contact["values"] == []
    assert {each["value"] for each in contact["former_values"]} == {"ann", "ann@old.example", "ann@new.example"}


@pytest.mark.parametrize("is_vouched_for", [False, True])
def test_new_holder_of_an_id_learns_nothing_about_the_earlier_one(shop, is_vouched_for):
    stranger = {"given_name": "Cy", "family_name": "Cole", "email": "cy@example.org", "phone": "", "street": ""}
    save_contacts(shop.tenant.id, {"ann": stranger})

    data = post(shop, PATH, email="cy@example.org", always_same_person=is_vouched_for).json()

    (contact,) = data["contacts"]
    assert (contact["former_values"], contact["former_email_count"]) == ([], 0)
    assert (data["requests"], data["disclosures"]) == ([], [])


def test_uncertain_match_must_be_named_and_must_match(shop):
    asked = post(shop, PATH, phone=ANN["phone"])
    assert (asked.status_code, asked.json()["code"]) == (409, "ConfirmationRequired")

    assert post(shop, PATH, phone=ANN["phone"], contacts=[get_number("ann")]).status_code == 200
    assert post(shop, PATH, email="nobody@example.org", contacts=[get_number("ann")]).status_code == 400


def test_person_without_a_contact_learns_of_her_entry_and_request(shop):
    ListFactory.create(tenant=shop.tenant, name="Bounces", kind="email", content="zoe@example.org\n")
    record_over_rest(shop, email="zoe@example.org", received_on="2024-05-03")
    record_over_rest(shop, email="zoe@example.org", name="Max Zander", received_on="2024-06-04")

    file = search_and_submit(shop.sign_in_as("Privacy officers"), {"email": "zoe@example.org"})

    page = file.content.decode()
    assert [text for text in ("We found no record", "Bounces", "3 May 2024") if text not in page] == []
    assert "4 Jun 2024" not in page


@pytest.mark.parametrize("scope", ["privacy", "read_contacts"])
def test_client_needs_both_scopes(shop, scope):
    client = ApiTestClientFactory.create(tenants=[shop.tenant], scopes=[scope])

    response = RoleClient().post(f"/api/v1/{PATH}", {"external_id": "ann"}, "application/json", headers=client.headers)

    assert response.status_code == 403


def test_lists_and_requests_of_an_assistant_or_a_spouse_are_not_shown(letter_shop):
    header = "ID,Name,Email,Assistant email,Phone,Mobile,Spouse phone"
    upload(letter_shop, header, "bo,Bo Berg,bo@example.org,ann@example.org,,+44 7400 123455,+44 7400 123456")
    ListFactory.create(tenant=letter_shop.tenant, name="Assistant's", kind="email", content="ann@example.org\n")
    ListFactory.create(tenant=letter_shop.tenant, name="Spouse's", content="+447400123456\n")
    ListFactory.create(tenant=letter_shop.tenant, name="His", content="+447400123455\n")
    record_over_rest(letter_shop, phone="+44 7400 123456", received_on="2024-03-01")
    record_over_rest(letter_shop, phone="+44 7400 123455", received_on="2024-04-02")

    data = post(letter_shop, PATH, email="bo@example.org").json()

    assert [each["name"] for each in data["lists"]] == ["His"]
    assert [each["received_on"] for each in data["requests"]] == ["2024-04-02"]


def test_list_with_her_former_address_is_shown(shop):
    ListFactory.create(tenant=shop.tenant, name="Bounces", kind="email", content="ann@old.example\n")

    assert [each["name"] for each in post(shop, PATH, external_id="ann").json()["lists"]] == ["Bounces", "Do not call"]


def test_request_that_was_answered_with_someone_else_is_not_shown(letter_shop):
    save_contacts(letter_shop.tenant.id, {"ann": ANN})
    decide_all(letter_shop, record_over_rest(letter_shop, "Erasure", **LETTER), is_same_person=False)

    assert post(letter_shop, PATH, **LETTER, contacts=[get_number("ann")]).json()["requests"] == []


@pytest.mark.parametrize("is_lifted", [False, True])
def test_request_of_an_earlier_holder_of_the_id_is_not_shown(letter_shop, is_lifted):
    save_contacts(letter_shop.tenant.id, {"ann": ANNA})
    request = record_over_rest(letter_shop, external_id="ann")
    if is_lifted:
        officer = letter_shop.sign_in_as("Privacy officers")
        submit_form(officer, f"/admin/privacy-requests/{request.id}/lift/", reason="She asked.")
    stranger = {"given_name": "Cy", "family_name": "Cole", "email": "cy@example.org", "street": ""}
    save_contacts(letter_shop.tenant.id, {"ann": stranger})

    assert post(letter_shop, PATH, external_id="ann").json()["requests"] == []


def test_undecided_request_with_her_name_and_email_address_is_shown(letter_shop):
    save_contacts(letter_shop.tenant.id, {"ann": ANN})
    record_in_console(letter_shop, name="Ann Adler", email=ANN["email"])
    record_in_console(letter_shop, "Erasure", name="Mark Adler", email=ANN["email"])

    assert [each["kind"] for each in post(letter_shop, PATH, external_id="ann").json()["requests"]] == ["Objection"]


@pytest.mark.parametrize(("email", "status"), [("zoe@example.org", 200), ("bo@example.org", 400)])
def test_download_needs_no_selection_if_a_stranger_only_mentions_her(letter_shop, email, status):
    upload(letter_shop, "ID,Name,Email,Notes", "bo,Bo Berg,bo@example.org,zoe@example.org")

    response = search_and_submit(letter_shop.sign_in_as("Privacy officers"), {"email": email}, contacts=[])

    assert (response.status_code, "We found no record" in response.text) == (status, status == 200)
