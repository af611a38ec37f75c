"""Only an ID or the contact's own email address erases unasked. Any other only match waits for a decision."""

import re

import pytest
from django.core.management import CommandError

from exports.choices import FieldType
from exports.contacts.fields import get_fields
from exports.contacts.matching.doubts import MAX_DOUBTS
from exports.import_settings import AUTOMATIC
from exports.imports.targets.field_changes import request_conversion, request_deletion
from exports.models import Contact, ContactImport, FeedEvent, Selection
from exports.notifications import watch
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text, run_imports, upload_text
from tests.support.people import (
    ANN,
    BO,
    LETTER,
    POSTAL,
    decide_all,
    list_stored,
    post,
    read,
    receive,
    record_in_console,
    record_over_rest,
    update,
    upload,
)
from tests.support.privacy import process_requests
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

NAMED = "ID,First name,Last name"
STRANGERS = {
    "colleague": ({"phone": "+1 202 555 0123 x7"}, f"{NAMED},Phone", "bo,Bo,Berg,+1 202 555 0123 x12"),
    "spouse's phone": ({"phone": "+44 7400 123456"}, f"{NAMED},Spouse phone", "bo,Bo,Berg,+44 7400 123456"),
    "assistant's email": (
        {"email": "ann@example.org"},
        f"{NAMED},Email,Assistant email",
        "bo,Bo,Berg,bo@example.org,ann@example.org",
    ),
    "wife": (
        {"name": "Mr John Smith", "street": "1 High St", "postal_code": "06457"},
        "ID,Name,Street,Zip",
        "bo,Mrs John Smith,1 High St,06457",
    ),
    "wife with his email": (
        {"name": "Mr John Smith", "email": "john@example.org"},
        "ID,Name,Email,Spouse email",
        "bo,Mrs John Smith,,john@example.org",
    ),
    "another system's ID": (
        {"external_id": "17", "name": "Bo Berg", "email": "bo@example.org"},
        f"{NAMED},Email",
        "bo,Bo,Berg,bo@example.org",
    ),
}


@pytest.mark.parametrize("is_imported_later", [False, True], ids=["stored", "imported later"])
@pytest.mark.parametrize("case", list(STRANGERS)[:-1])
def test_stranger_is_kept_and_returns_after_someone_else(letter_shop, case, is_imported_later):
    details, *lines = STRANGERS[case]
    if not is_imported_later:
        upload(letter_shop, *lines)
    request = record_over_rest(letter_shop, "Erasure", **details)
    if is_imported_later:
        upload(letter_shop, *lines)
    update(letter_shop, "ID,Notes", "cy,")
    assert list_stored() == {"bo", "cy"}
    assert receive(letter_shop) == {"cy"}

    decide_all(letter_shop, request, is_same_person=False)

    assert receive(letter_shop) == {"bo", "cy"}


@pytest.mark.parametrize("address", ["ann@example.org", "cy@example.org"])
@pytest.mark.parametrize("is_merged_later", [False, True])
def test_no_address_in_a_further_field_is_the_contacts_own(letter_shop, address, is_merged_later):
    rows = ["bo,bo@example.org,ann@example.org ::: cy@example.org", "dan,dan@example.org,eve@example.org"]
    upload(letter_shop, "ID,Email,Assistant email", *rows)
    if is_merged_later:
        update(letter_shop, "ID,Last name", "bo,Berg")

    record_over_rest(letter_shop, "Erasure", email=address)

    assert list_stored() == {"bo", "dan"}
    assert receive(letter_shop) == {"dan"}


def test_second_address_in_the_email_field_is_the_contacts_own(letter_shop):
    upload(letter_shop, "ID,Email", "bo,bo@example.org ::: bo@example.com", "dan,dan@example.org")
    update(letter_shop, "ID,Last name", "bo,Berg")

    record_over_rest(letter_shop, "Erasure", email="bo@example.com")

    assert list_stored() == {"dan"}


def convert(field, field_type):
    return request_conversion(field, field_type, AUTOMATIC, "user:cy")


def complete(shop, change):
    run_imports()
    submit_form(shop.sign_in_as("Contact managers"), f"/admin/imports/{change.id}/", action="confirm")
    run_imports()
    change.refresh_from_db()
    assert change.status == "Completed"


def test_further_address_does_not_become_the_contacts_own_when_its_field_becomes_text(letter_shop):
    details, *lines = STRANGERS["assistant's email"]
    upload(letter_shop, *lines)
    field = get_fields(letter_shop.tenant.id)["assistant_email"]
    complete(letter_shop, convert(field, FieldType.TEXT))

    record_over_rest(letter_shop, "Erasure", **details)

    assert list_stored() == {"bo"}


@pytest.mark.parametrize("change", ["delete", "convert"])
@pytest.mark.parametrize("is_imported_first", [True, False])
def test_further_address_does_not_become_the_contacts_own_when_the_email_field_goes(
    letter_shop, change, is_imported_first
):
    details, *lines = STRANGERS["assistant's email"]
    if is_imported_first:
        upload(letter_shop, *lines)

    field = get_fields(letter_shop.tenant.id)["email"]
    complete(letter_shop, request_deletion(field, "user:cy") if change == "delete" else convert(field, FieldType.TEXT))
    if not is_imported_first:
        upload(letter_shop, *lines)
    record_over_rest(letter_shop, "Erasure", **details)

    assert list_stored() == {"bo"}


@pytest.mark.soak_except("colleague", "assistant's email")
@pytest.mark.parametrize("case", STRANGERS)
def test_waiting_erasure_tells_the_officer_and_erases_after_same_person(letter_shop, case):
    details, *lines = STRANGERS[case]
    upload(letter_shop, *lines)
    assert receive(letter_shop) == {"bo"}
    request = record_over_rest(letter_shop, "Erasure", **details)
    process_requests()
    for _ in range(2):
        run_as("worker", watch.run)

    shown = read(letter_shop, request)
    assert (shown["status"], shown["erased_at"], shown["contacts"]) == ("NeedsAttention", None, [])
    assert [match["basis"] for match in shown["matches"]] == [
        "Ambiguous" if re.search("Spouse|Assistant", lines[0]) else "OnlyMatch"
    ]
    assert FeedEvent.objects.get(kind="erasure.Waiting").subject_id == request.id
    page = text_of(letter_shop.sign_in_as("Privacy officers").get(f"/admin/privacy-requests/{request.id}/"))
    assert "Nobody has been erased yet. 1 possible match is left out until you decide." in page
    assert list(letter_shop.read_files()) == ["contacts-1.csv"]

    decide_all(letter_shop, request, is_same_person=True)
    process_requests()

    assert list_stored() == set()
    (notice,) = (content for name, content in letter_shop.read_files().items() if name.startswith("privacy/"))
    assert b"person.Erasure" in notice


@pytest.mark.parametrize("details", [{"external_id": "ann"}, {"email": "ann@example.org"}], ids=["ID", "email"])
@pytest.mark.parametrize("when", ["stored", "deleted", "never stored"])
def test_id_or_own_email_erases_unasked_and_keeps_her_out(letter_shop, details, when):
    lines = (f"{POSTAL},Email", f"{BO},bo@example.org", f"{ANN},ann@example.org")
    upload(letter_shop, *(lines[:2] if when == "never stored" else lines))
    if when == "deleted":
        delete(letter_shop.tenant, "ann")

    record_over_rest(letter_shop, "Erasure", **details)
    assert list_stored() == {"bo"}
    update(letter_shop, *lines)
    assert list_stored() == {"bo"}
    run_as("worker", watch.run)
    assert not FeedEvent.objects.filter(kind="erasure.Waiting").exists()


def test_several_matches_are_refused_and_a_named_contact_is_erased(letter_shop):
    upload(letter_shop, POSTAL, ANN, ANN.replace("ann,", "daughter,"))
    assert post(letter_shop, "privacy-requests/", kind="Erasure", **LETTER).status_code == 409

    record_over_rest(letter_shop, "Erasure", contacts=[Contact.objects.get(external_id="ann").id], **LETTER)

    assert list_stored() == {"daughter"}


@pytest.mark.parametrize("record", [record_in_console, record_over_rest])
@pytest.mark.parametrize("count", [0, MAX_DOUBTS + 1], ids=["her own", "too many former holders to be a doubt"])
def test_waiting_erasure_keeps_her_out_when_the_crm_clears_her_number(letter_shop, record, count):
    former_holders = [f"lodger{number}" for number in range(count)]
    rows = [f"{key},Cy,Cole,+44 113 496 0002" for key in former_holders]
    upload(letter_shop, f"{NAMED},Phone", *rows, "ann,Ann,Adler,+44 113 496 0002", "bo,Bo,Berg,+44 113 496 0003")
    update(letter_shop, f"{NAMED},Phone", "bo,Bo,Berg,", *(f"{key},Cy,Cole," for key in former_holders))
    record(letter_shop, "Erasure", phone="+44 113 496 0002")
    update(letter_shop, f"{NAMED},Phone", "ann,Ann,Adler,")

    assert receive(letter_shop) == {"bo", *former_holders}


def test_objection_by_phone_still_reaches_the_partner(letter_shop):
    upload(letter_shop, "ID,Phone", "ann,+44 113 496 0002", "bo,+44 113 496 0003")
    assert receive(letter_shop) == {"ann", "bo"}
    record_over_rest(letter_shop, phone="+44 113 496 0002")
    process_requests()

    (notice,) = (content for name, content in letter_shop.read_files().items() if name.startswith("privacy/"))
    assert b'"ann"' in notice


@pytest.mark.parametrize("record", [record_in_console, record_over_rest])
def test_erasure_that_erases_nobody_spares_a_colleagues_import(letter_shop, record):
    upload(letter_shop, POSTAL, ANN)
    manager = letter_shop.sign_in_as("Contact managers")
    url = upload_text(manager, f"{POSTAL}\n{BO}\n")
    run_imports()

    record(letter_shop, "Erasure", **LETTER)
    submit_form(manager, url, action="confirm")
    run_imports()

    assert ContactImport.objects.latest("created_at").status == "Completed"
    assert receive(letter_shop) == {"bo"}


def test_erased_id_that_returns_without_its_zeros_makes_the_import_wait(letter_shop):
    upload(letter_shop, "ID,Notes", "00010,donor", "12345,donor")
    record_over_rest(letter_shop, "Erasure", external_id="00010")

    with pytest.raises(CommandError):
        import_text(letter_shop.tenant, "ID,Notes\n10,donor\n12345,donor\n")

    assert "differ from known ones only in notation" in str(ContactImport.objects.latest("created_at").risks)
    assert list_stored() == {"12345"}


def test_erasure_removes_her_name_from_a_condition_with_other_typographic_marks(letter_shop):
    upload(letter_shop, NAMED, "ann,Ann,O\N{RIGHT SINGLE QUOTATION MARK}Brien", "bo,Bo,Berg")
    assert receive(letter_shop, {"field": "family_name", "operator": "is", "values": ["O'Brien"]}) == {"ann"}

    record_over_rest(letter_shop, "Erasure", external_id="ann")

    assert "Brien" not in str(Selection.objects.get().rules)


@pytest.mark.parametrize(
    ("erased", "stranger"),
    [
        pytest.param(
            "John Smith,1 High St,06457,john@example.org,", "John Smith,1 High St,06457,jr@example.org,", id="son"
        ),
        pytest.param("Mr John Smith,,,john@example.org,", "Mrs John Smith,,,,john@example.org", id="wife"),
        pytest.param(",,,ann@example.org,", "Bo Berg,,,bo@example.org,ann@example.org", id="her boss"),
        pytest.param("Bo Berg,,,bo@example.org,ann@example.org", ",,,ann@example.org,", id="his assistant"),
    ],
)
def test_stranger_who_is_imported_after_an_erasure_is_not_skipped(letter_shop, erased, stranger):
    header = "ID,Name,Street,Zip,Email,Assistant email"
    upload(letter_shop, header, f"erased,{erased}", "cy,Cy Cole,,,cy@example.org,di@example.org")
    request = record_over_rest(letter_shop, "Erasure", external_id="erased")

    update(letter_shop, header, f"stranger,{stranger}")
    assert receive(letter_shop) == {"cy"}
    decide_all(letter_shop, request, is_same_person=False)

    assert receive(letter_shop) == {"cy", "stranger"}


def test_someone_else_is_not_erased_by_a_second_request_from_the_same_address(letter_shop):
    upload(letter_shop, f"{NAMED},Email", "mark,Mark,Adler,home@example.org", "bo,Bo,Berg,bo@example.org")
    decide_all(letter_shop, record_in_console(letter_shop, "Erasure", email="home@example.org"), is_same_person=False)

    assert post(letter_shop, "privacy-requests/personal-data/", email="home@example.org").status_code == 409
    record_over_rest(letter_shop, "Erasure", email="home@example.org")
    assert list_stored() == {"mark", "bo"}

    record_over_rest(letter_shop, "Erasure", name="Mark Adler", email="home@example.org")
    assert list_stored() == {"bo"}


@pytest.mark.parametrize("entrance", ["search", "confirmed objection", "undecided objection"])
def test_no_page_ticks_someone_else_for_a_second_request_from_the_same_address(letter_shop, entrance):
    home = {"email": "home@example.org"}
    upload(letter_shop, f"{NAMED},Email", "mark,Mark,Adler,home@example.org")
    decide_all(letter_shop, record_in_console(letter_shop, **home), is_same_person=False)

    if entrance == "search":
        record_in_console(letter_shop, "Erasure", contacts=None, **home)
    else:
        record = record_over_rest if entrance == "confirmed objection" else record_in_console
        url = f"/admin/privacy-requests/{record(letter_shop, **home).id}/erase/"
        assert submit_form(letter_shop.sign_in_as("Privacy officers"), url).status_code == 302

    assert list_stored() == {"mark"}


def test_erasure_of_a_letter_without_a_match_promises_what_imports_do(letter_shop):
    url = f"/admin/privacy-requests/{record_over_rest(letter_shop, **LETTER).id}/erase/"
    officer = letter_shop.sign_in_as("Privacy officers")
    assert "Any other match is left out until you decide." in text_of(officer.get(url))

    assert officer.post(url).status_code == 302
    update(letter_shop, POSTAL, ANN, BO)

    assert (list_stored(), receive(letter_shop)) == ({"ann", "bo"}, {"bo"})
