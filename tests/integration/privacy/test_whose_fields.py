"""A value that is someone else's leaves a contact out, but no suggestion erases, names or discloses her for it."""

from importlib import import_module

import pytest
from django.apps import apps

from exports.contacts.store import delete_contacts
from exports.models import AuditEntry, Contact, ContactField
from tests.support.console.pages import fields_of, search_and_submit, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.factories import ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.people import (
    ANN,
    BO,
    LETTER,
    POSTAL,
    SEARCH,
    list_stored,
    post,
    read,
    receive,
    record_by_file,
    record_in_console,
    record_over_rest,
    update,
    upload,
)
from tests.support.privacy import process_requests
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PATH = "privacy-requests/personal-data/"
HEADER = f"{POSTAL},Email,Landline,Spouse phone,Assistant email,Notes"
OWN_EMAIL = {"email": "ann@example.org"}
LANDLINE = {"phone": "+44 113 496 0002"}
SPOUSE = {"phone": "+44 7400 123456"}
ASSISTANT = {"email": "pat@example.org"}


@pytest.fixture
def shop(letter_shop):
    ann = f"{ANN},ann@example.org,+44 113 496 0002,+44 7400 123456,pat@example.org,Her son is ill"
    upload(letter_shop, HEADER, ann, f"{BO},bo@example.org,+44 113 496 0003,+44 113 496 0003,,")
    return letter_shop


def list_states(shop, request):
    return [match["state"] for match in read(shop, request)["matches"]]


def mark(shop, key, *, is_someone_elses):
    manager = shop.sign_in_as("Contact managers")
    url = f"/admin/fields/{ContactField.objects.get(key=key).id}/"
    preview = submit_form(manager, url, is_someone_elses="on" if is_someone_elses else "").url
    if preview.startswith("/admin/imports/"):
        run_imports()
        submit_form(manager, preview, action="confirm")
        run_imports()
    assert ContactField.objects.get(key=key).is_someone_elses == is_someone_elses


def test_suggested_ticks_erase_only_by_her_id_or_her_own_email_address(shop):
    for details in (SPOUSE, ASSISTANT, LANDLINE, LETTER):
        record_in_console(shop, "Erasure", contacts=None, **details)
    process_requests()
    assert (list_stored(), receive(shop)) == ({"ann", "bo"}, {"bo"})

    record_in_console(shop, "Erasure", contacts=None, **OWN_EMAIL)
    record_in_console(shop, "Erasure", contacts=None, external_id="bo")
    assert list_stored() == set()


def test_spouse_gets_no_download_by_accepting_the_page(shop):
    page = search_and_submit(shop.sign_in_as("Privacy officers"), SPOUSE, download=shop.tenant.id)

    assert page.status_code == 400
    assert "Found in “Spouse phone”, which is someone else's" in text_of(page)
    own = search_and_submit(shop.sign_in_as("Privacy officers"), SPOUSE | {"name": "Max Adler"}).text
    assert ("We found no record" in own, "Ann" in own) == (True, False)
    assert post(shop, PATH, **SPOUSE).json()["matches"][0]["found_in"] == ["spouse_phone"]


@pytest.mark.parametrize(("details", "is_ticked"), [(LANDLINE, False), (OWN_EMAIL, True)])
def test_confirmed_objection_becomes_an_erasure_only_of_a_certain_match(shop, details, is_ticked):
    request = record_over_rest(shop, **details)
    assert list_states(shop, request) == ["Confirmed"]

    submit_form(shop.sign_in_as("Privacy officers"), f"/admin/privacy-requests/{request.id}/erase/")

    assert ("ann" in list_stored()) != is_ticked


@pytest.mark.parametrize(
    "details",
    [SPOUSE, ASSISTANT, SPOUSE | {"name": "Ann Adler"}, SPOUSE | {"external_id": "ann"}],
    ids=["number", "address", "with a name", "with an ID"],
)
@pytest.mark.parametrize("record", [record_over_rest, pytest.param(record_by_file, marks=pytest.mark.soak)])
def test_objection_by_someone_elses_value_leaves_out_but_confirms_nobody(shop, record, details):
    request = record(shop, **details)

    assert "Confirmed" not in list_states(shop, request)
    assert receive(shop) == {"bo"}


@pytest.mark.parametrize("details", [LETTER | SPOUSE, {"phone": "+44 113 496 0003"}], ids=["letter", "shared landline"])
def test_her_own_details_still_confirm_her(shop, details):
    assert list_states(shop, record_over_rest(shop, **details)) == ["Confirmed"]


def test_import_keeps_a_namesake_who_has_only_the_number_of_an_erased_persons_spouse(shop):
    record_over_rest(shop, "Erasure", external_id="ann")

    update(shop, "ID,First name,Last name,Landline", "new,Ann,Adler,+44 7400 123456")

    assert (list_stored(), receive(shop)) == ({"bo", "new"}, {"bo"})


def test_page_of_a_field_changes_whose_it_is(shop):
    mark(shop, "spouse_phone", is_someone_elses=False)
    mark(shop, "email", is_someone_elses=True)
    mark(shop, "notes", is_someone_elses=True)

    assert list_states(shop, record_over_rest(shop, **SPOUSE)) == ["Confirmed"]
    record_over_rest(shop, "Erasure", email="bo@example.org")
    assert list_stored() == {"ann", "bo"}
    assert "Her son" not in post(shop, PATH, external_id="ann").text


@pytest.mark.parametrize(("key", "details"), [("spouse_phone", SPOUSE), ("email", OWN_EMAIL)])
def test_mark_of_a_field_also_protects_a_contact_that_is_already_deleted(shop, key, details):
    mark(shop, key, is_someone_elses=False)
    delete_contacts(shop.tenant.id, [Contact.objects.get(external_id="ann").id])

    mark(shop, key, is_someone_elses=True)

    assert list_states(shop, record_over_rest(shop, **details)) == ["Linked"]
    assert list_states(shop, record_over_rest(shop, external_id="ann")) == ["Confirmed"]


def test_built_in_email_erases_nobody_unasked_once_it_is_someone_elses(shop):
    mark(shop, "email", is_someone_elses=True)

    record_over_rest(shop, "Erasure", **LETTER, **OWN_EMAIL)

    assert (list_stored(), receive(shop)) == ({"ann", "bo"}, {"bo"})


def test_search_says_which_match_each_file_contained(shop):
    receive(shop)
    update(shop, "ID,First name,Last name,Landline", "max,Max,Adler,+44 7400 123456")

    page = text_of(shop.sign_in_as("Privacy officers").post(SEARCH, SPOUSE))

    assert ("Contains ann" in page, "Contains max" in page) == (True, False)


def test_name_by_which_she_is_confirmed_cannot_be_someone_elses(shop):
    mark(shop, "notes", is_someone_elses=True)
    manager = shop.sign_in_as("Contact managers")

    for key, change in (("notes", {"role": "full_name"}), ("given_name", {"is_someone_elses": "on"})):
        page = submit_form(manager, f"/admin/fields/{ContactField.objects.get(key=key).id}/", **change)
        assert "A field with a role describes the contact" in text_of(page)


@pytest.mark.usefixtures("shop")
def test_upgrade_marks_fields_by_their_labels():
    ContactField.objects.update(is_someone_elses=False)

    import_module("exports.migrations.0051_whose_fields").mark_fields(apps, None)

    marked = ContactField.objects.filter(is_someone_elses=True)
    assert {field.label for field in marked} == {"Spouse phone", "Assistant email"}


def test_download_has_her_lists_and_nothing_about_anyone_else(shop):
    ListFactory.create(tenant=shop.tenant, name="Do not call", content="+441134960002\n")
    officer = shop.sign_in_as("Privacy officers")
    form = fields_of(officer.post(SEARCH, OWN_EMAIL), "confirmation")
    assert "Her son" in officer.post(SEARCH, form).text
    form["shown_fields"].remove(str(ContactField.objects.get(key="notes").id))

    for answer in (officer.post(SEARCH, form), post(shop, PATH, **OWN_EMAIL, omitted_fields=["notes"])):
        assert [text for text in ("Do not call", "496 0002") if text not in answer.text] == []
        assert [text for text in ("123456", "pat@", "Her son") if text in answer.text] == []
    assert post(shop, PATH, **OWN_EMAIL, omitted_fields=["note"]).status_code == 400


HOME = {"street": "12 Mill Road", "postal_code": "06457"}
JOHN = HOME | {"given_name": "John", "family_name": "Adler", "email": "john@example.org", "phone": "+44 7400 123455"}
CY = {"given_name": "Cy", "family_name": "Cole", "email": "cy@example.org"}


@pytest.mark.parametrize(
    ("earlier", "calls"),
    [
        pytest.param(JOHN, [("put", CY | HOME | {"given_name": "Mary", "family_name": "Adler"})], id="widow"),
        pytest.param(JOHN, [("delete", {}), ("put", CY | HOME)], id="next tenant"),
        pytest.param(JOHN, [("patch", {"given_name": "Cy", "family_name": "Cole"}), ("put", CY)], id="two steps"),
        pytest.param({"email": JOHN["email"]}, [("delete", {}), ("put", {"email": CY["email"]})], id="no names"),
    ],
)
def test_download_has_nothing_of_an_earlier_holder_of_the_id(partner, local_worker, earlier, calls):
    shop = LetterShop(partner, local_worker, {"17": earlier}, columns=["external_id", "email", "phone"])
    shop.export()
    record_over_rest(shop, external_id="17", received_on="2024-03-01")
    for method, values in calls:
        body = {"data": {"values": values}, "content_type": "application/json"} if values else {}
        assert getattr(RoleClient(), method)("/api/v1/contacts/17/", headers=shop.crm.headers, **body).status_code < 300

    answer = post(shop, PATH, email=CY["email"])

    assert [text for text in ("john@", "123455", "2024-03-01") if text in answer.text] == []
    assert (answer.json()["is_history_withheld"], answer.json()["disclosures"]) == (True, [])


def test_married_woman_gets_her_history_once_an_officer_vouches_for_it(shop):
    shop.export()
    update(shop, POSTAL, ANN.replace("Adler", "Baker"))
    officer = shop.sign_in_as("Privacy officers")

    withheld = search_and_submit(officer, OWN_EMAIL).text
    whole = search_and_submit(officer, OWN_EMAIL, same_person=shop.tenant.id).text

    assert ("withheld" in withheld, "Letter shop" in withheld) == (True, False)
    assert ("withheld" in whole, "Letter shop" in whole) == (False, True)
    assert post(shop, PATH, **OWN_EMAIL, always_same_person=True).json()["disclosures"]
    number = Contact.objects.get(external_id="ann").id
    assert AuditEntry.objects.filter(detail=f"Contact numbers: {number}. Always the same person.").count() == 2


def test_husband_is_not_said_to_have_her_number_as_his_own(letter_shop):
    hers, his = "+44 7400 123456", "+44 7400 654321"
    upload(letter_shop, f"{POSTAL},Phone,Spouse phone", f"{ANN},{hers},{his}", f"{BO},{his},{hers}")

    request = record_over_rest(letter_shop, external_id="ann", phone=hers)

    assert [match["found_in"] for match in read(letter_shop, request)["matches"]] == [["phone"], ["spouse_phone"]]


def test_search_does_not_take_her_own_number_for_her_husbands(letter_shop):
    header = "ID,First name,Last name,Phone,Spouse phone"
    upload(
        letter_shop, header, "max,Max,Adler,+447400123456,+447400123457", "ann,Ann,Adler,+447400123457,+447400123456"
    )

    found = post(letter_shop, "privacy-requests/search/", name="Max Adler", phone="+447400123456").json()["matches"]

    assert {match["external_id"]: match["found_in"] for match in found} == {"max": ["phone"], "ann": ["spouse_phone"]}
