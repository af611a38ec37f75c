"""A doubt that points to a few people leaves them out, and one that points to many does not."""

from functools import partial
from uuid import uuid4

import pytest

from exports.admin.base.access import TENANT_FIELD
from exports.contacts.store import save_contacts
from exports.models import PrivacyIdentifier, PrivacyLink, PrivacyRequest
from tests.support.console.pages import fields_of, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ContactFieldFactory, TenantFactory
from tests.support.people import (
    ANN,
    BO,
    LETTER,
    NEW_ADDRESS,
    POSTAL,
    SEARCH,
    decide_all,
    import_objections,
    list_ids,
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

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

UNREAD_STREET = "ID,First name,Last name,Mailing Address,Zip"
PHONE = {"phone": "+44 113 496 0002"}
SMITHS = [f"smith{n},John,Smith,{n} Dock Road,941{n}" for n in range(10, 16)]
SMITHS_LETTER = {"name": "John Smith", "street": "9 Pine Drive", "postal_code": "60601"}


def has_moved(shop):
    upload(shop, POSTAL, ANN, BO)
    return NEW_ADDRESS


def has_changed_her_email(shop):
    save_contacts(shop.tenant.id, {"ann": {"email": "ann@old.example"}, "bo": {"email": "bo@example.org"}})
    save_contacts(shop.tenant.id, {"ann": {"email": "ann@new.example"}})
    return {"email": "ann@old.example"}


def has_no_street(shop):
    upload(shop, POSTAL, "ann,Ann,Adler,,06457", BO)
    return LETTER


def has_an_unread_street(shop):
    upload(shop, UNREAD_STREET, ANN, BO)
    return LETTER


def has_no_country(shop):
    upload(shop, "ID,Phone", "ann,0113 496 0002", "bo,0113 496 0003")
    return PHONE


def has_an_inherited_country(shop):
    upload(shop, "ID,Phone", "bo,0113 496 0003", default_country="GB")
    upload(shop, "ID,Phone,State", "ann,(207) 946-0958,ME")
    return {"phone": "+1 207 946 0958"}


def has_her_number_as_text(shop):
    upload(shop, "ID,Contact number", "ann,+44 113 496 0002", "bo,+44 113 496 0003")
    return PHONE


def has_her_email_as_text(shop):
    upload(shop, "ID,Notes", "ann,Ann@example.org", "bo,Ask ann@example.org")
    return {"email": "ann@example.org"}


def has_her_number_with_a_label(shop):
    upload(shop, "ID,Reach at", "ann,Mobile: +44 113 496 0002", "bo,Spouse: +44 113 496 0002")
    return PHONE


def has_several_emails_as_text(shop):
    upload(shop, "ID,Notes", "ann,ann@work.example;Ann@example.org", "bo,bo@example.org;bo@work.example")
    return {"email": "ann@example.org"}


DOUBTS = {
    has_moved: "May have moved",
    has_changed_her_email: "Once had the email address",
    has_no_street: "and no street",
    has_an_unread_street: "and no street",
    has_no_country: "the number without its country",
    has_an_inherited_country: "the number without its country",
    has_her_number_as_text: "in a text field",
    has_her_number_with_a_label: "in a text field",
    has_her_email_as_text: "in a text field",
    has_several_emails_as_text: "in a text field",
}


@pytest.mark.parametrize("prepare", DOUBTS)
def test_doubtful_contact_is_left_out_but_neither_erased_nor_named(letter_shop, prepare):
    details = prepare(letter_shop)
    assert receive(letter_shop) == {"ann", "bo"}

    request = record_over_rest(letter_shop, "Erasure", **details)
    process_requests()

    assert [match["state"] for match in read(letter_shop, request)["matches"]] == ["Possible"]
    assert list_stored() == {"ann", "bo"}
    assert list(letter_shop.read_files()) == ["contacts-1.csv"]
    assert receive(letter_shop) == {"bo"}


@pytest.mark.soak_except("has_moved-May have moved", "has_no*country", "has_several*")
@pytest.mark.parametrize(("prepare", "reason"), DOUBTS.items())
def test_console_says_why_and_someone_else_lasts(letter_shop, prepare, reason):
    request = record_in_console(letter_shop, **prepare(letter_shop))
    page = text_of(letter_shop.sign_in_as("Privacy officers").get(f"/admin/privacy-requests/{request.id}/"))
    assert reason in page
    assert "1 possible match is left out" in page
    assert receive(letter_shop) == {"bo"}

    decide_all(letter_shop, request, is_same_person=False)
    PrivacyRequest.objects.update(is_stale=True)
    save_contacts(letter_shop.tenant.id, {"ann": {"city": "Middletown"}})

    assert receive(letter_shop) == {"ann", "bo"}


@pytest.mark.soak_except("has_moved", "has_no_country", "has_several_emails_as_text")
@pytest.mark.parametrize("prepare", DOUBTS)
def test_file_of_objections_leaves_out_all_but_namesakes(letter_shop, prepare):
    record_by_file(letter_shop, **prepare(letter_shop))

    assert receive(letter_shop) == ({"ann", "bo"} if prepare is has_moved else {"bo"})


@pytest.mark.soak_except("details0-lines0", "details4-lines4", "details8-lines8")
@pytest.mark.parametrize(
    ("details", "lines"),
    [
        (LETTER, (UNREAD_STREET, ANN, BO)),
        (LETTER, (POSTAL, "ann,Ann,Adler,N/A,06457", "copy,Ann,Adler,unknown,06457", BO)),
        (PHONE, ("ID,Phone", "ann,0044 113 496 0002", "bo,0113 496 0003")),
        (PHONE, ("ID,Phone", "ann,441134960002", "bo,1134960003")),
        (PHONE, ("ID,Phone", "ann,1134960002.0", "bo,")),
        (PHONE, ("ID,Phone", "ann,0113 496 0009 / 0113 496 0002", "bo,")),
        (PHONE, ("ID,Notes", "ann,0113 496 0002 x12", "bo,none")),
        ({"phone": "+7 916 123 45 67"}, ("ID,Phone", "ann,8 (916) 123-45-67", "bo,")),
        (LETTER | {"name": "Jürgen Müßig"}, (POSTAL, "ann,JÃ¼rgen,MÃ¼ÃŸig,12 Mill Road,06457", BO)),
    ],
)
def test_contact_that_comes_after_the_request_is_left_out(letter_shop, details, lines):
    record_over_rest(letter_shop, **details)
    upload(letter_shop, *lines)

    assert receive(letter_shop) == {"bo"}


def test_mention_is_noticed_when_it_is_the_only_changed_cell(letter_shop):
    upload(letter_shop, "ID,Email", "ann,ann@example.org")
    record_over_rest(letter_shop, email="ann@example.org", **PHONE)
    update(letter_shop, "ID,Notes", "cy,none", "bo,none")

    update(letter_shop, "ID,Notes", "cy,+44 113 496 0002", "bo,none")
    assert receive(letter_shop) == {"bo"}
    update(letter_shop, "ID,Notes", "cy,left", "bo,none")
    assert receive(letter_shop) == {"bo", "cy"}


@pytest.mark.parametrize("record", [record_over_rest, record_by_file])
@pytest.mark.parametrize("name", ["Adler", ""])
def test_contact_stays_out_when_her_address_leaves_its_text_field(letter_shop, record, name):
    header = "ID,Last name,Notes"
    upload(letter_shop, header, f"ann,{name},ann@example.org;ann@work.example", "bo,Berg,none")
    record(letter_shop, email="ann@example.org")

    update(letter_shop, header, f"ann,{name},ann@work.example")
    PrivacyRequest.objects.update(is_stale=True)
    update(letter_shop, header, f"ann,{name},none")
    assert receive(letter_shop) == {"bo"}

    update(letter_shop, header, "ann,Cole,none")
    assert receive(letter_shop) == {"ann", "bo"}


@pytest.mark.soak_except("Phone*rest", "Notes*file")
@pytest.mark.parametrize("record", [record_in_console, record_over_rest, record_by_file])
@pytest.mark.parametrize(("column", "cell"), [("Phone", "0113 496 0002"), ("Notes", "Mobile: +44 113 496 0002")])
def test_contact_stays_out_until_a_decision_when_the_crm_clears_her_loose_number(letter_shop, record, column, cell):
    header = f"ID,Last name,{column}"
    upload(letter_shop, header, f"ann,Adler,{cell}", "bo,Berg,")
    record(letter_shop, **PHONE)

    update(letter_shop, header, "ann,Adler,")
    PrivacyRequest.objects.update(is_stale=True)
    update(letter_shop, "ID,City", "ann,Leeds")
    assert receive(letter_shop) == {"bo"}

    decide_all(letter_shop, PrivacyRequest.objects.get(), is_same_person=False)
    assert receive(letter_shop) == {"ann", "bo"}


def test_contact_that_no_longer_mentions_her_is_sent_if_she_was_found(letter_shop):
    upload(letter_shop, "ID,Last name,Email,Notes", "ann,Adler,ann@example.org,none", "bo,Berg,,ann@example.org")
    record_over_rest(letter_shop, email="ann@example.org")
    update(letter_shop, "ID,Notes", "bo,none")

    assert receive(letter_shop) == {"bo"}


def test_garbled_name_and_street_are_confirmed_as_if_repaired(letter_shop):
    upload(letter_shop, POSTAL, "ann,JÃ¼rgen,KÃ¶hler,HauptstraÃŸe 5,10115", BO)

    request = record_over_rest(letter_shop, name="Jürgen Köhler", street="Hauptstraße 5", postal_code="10115")

    assert [match["state"] for match in read(letter_shop, request)["matches"]] == ["Confirmed"]


@pytest.mark.parametrize(("count", "are_sent"), [(5, False), (6, True)])
def test_up_to_five_namesakes_are_left_out(letter_shop, count, are_sent):
    upload(letter_shop, POSTAL, *SMITHS[:count], BO)
    record_over_rest(letter_shop, **SMITHS_LETTER)

    assert receive(letter_shop) == list_ids(*SMITHS[:count] * are_sent, BO)


def test_namesakes_are_sent_if_the_letter_finds_anyone(letter_shop):
    upload(letter_shop, POSTAL, "writer,John,Smith,19 Pine Drive,60601", *SMITHS[:3], BO)
    record_over_rest(letter_shop, **SMITHS_LETTER)

    assert receive(letter_shop) == list_ids(*SMITHS[:3], BO)


def test_namesake_stays_out_until_someone_decides_about_her(letter_shop):
    """The CRM has a new record for her new address, which does not show that the old one is a stranger's."""
    request = record_over_rest(letter_shop, **has_moved(letter_shop))
    update(letter_shop, POSTAL, "new,Ann,Adler,9 Pine Drive,94110")
    number = PrivacyLink.objects.get(contact__external_id="new").contact_id
    post(letter_shop, f"privacy-requests/{request.id}/decisions/", contact=number, is_same_person=True)

    assert receive(letter_shop) == {"bo"}


@pytest.mark.soak_except(
    "later0-sent0-record_over_rest",
    "later2-sent2-record_over_rest",
    "later3-sent3-record_by_file",
    "later4-sent4-record_by_file",
)
@pytest.mark.parametrize("record", [record_over_rest, record_by_file])
@pytest.mark.parametrize(
    ("later", "sent"),
    [
        (["ann,Annie,Adler,8 Pine Drive,94110"], {"bo"}),
        (["ann,Cy,Cole,8 Pine Drive,94110"], {"ann", "bo"}),
        (["ann,Annie,Adler,8 Pine Drive,94110", "ann,Annie,Adler,7 Dock Road,60601"], {"bo"}),
        (["ann,Annie,Adler,8 Pine Drive,94110", "copy,Annie,Adler,8 Pine Drive,94110"], {"bo"}),
        (["ann,Annie,Adler,8 Pine Drive,94110", "ann,Cy,Cole,8 Pine Drive,94110"], {"ann", "bo"}),
    ],
)
def test_near_contact_stays_out_after_a_move_while_it_keeps_its_name(letter_shop, record, later, sent):
    upload(letter_shop, POSTAL, ANN.replace(",Ann,", ",Annie,"), BO)
    record(letter_shop, **LETTER)
    for line in later:
        update(letter_shop, POSTAL, line)

    assert receive(letter_shop) == sent


@pytest.mark.parametrize(("name", "sent"), [("Annie,Adler", {"bo"}), ("Cy,Cole", {"ann", "bo"})])
def test_near_contact_that_returns_at_another_address_stays_out_under_its_name(letter_shop, name, sent):
    upload(letter_shop, POSTAL, ANN.replace(",Ann,", ",Annie,"), BO)
    record_over_rest(letter_shop, **LETTER)
    delete(letter_shop.tenant, "ann")
    update(letter_shop, POSTAL, f"ann,{name},8 Pine Drive,94110")

    assert receive(letter_shop) == sent


def test_near_contact_that_moves_is_sent_if_the_writer_was_found(letter_shop):
    upload(letter_shop, POSTAL, ANN, ANN.replace("ann,Ann,", "niece,Annie,"), BO)
    record_over_rest(letter_shop, **LETTER)
    update(letter_shop, POSTAL, "niece,Annie,Adler,8 Pine Drive,94110")

    assert receive(letter_shop) == {"niece", "bo"}


def test_someone_else_holds_for_a_repeated_letter_and_spares_a_new_customer(letter_shop):
    upload(letter_shop, POSTAL, SMITHS[0], BO)
    decide_all(letter_shop, record_over_rest(letter_shop, **SMITHS_LETTER), is_same_person=False)
    record_over_rest(letter_shop, **SMITHS_LETTER)
    update(letter_shop, POSTAL, SMITHS[1])

    assert receive(letter_shop) == list_ids(*SMITHS[:2], BO)


@pytest.mark.parametrize(("count", "are_sent"), [(5, False), (6, True)])
def test_up_to_five_former_holders_are_left_out_beside_the_present_one(letter_shop, count, are_sent):
    staff = [f"staff{n}" for n in range(count)]
    save_contacts(letter_shop.tenant.id, {name: {"email": "info@firm.example", "family_name": name} for name in staff})
    save_contacts(letter_shop.tenant.id, {name: {"email": f"{name}@firm.example"} for name in staff})
    save_contacts(letter_shop.tenant.id, {"desk": {"email": "info@firm.example", "family_name": "Desk"}, "bo": {}})
    record_over_rest(letter_shop, email="info@firm.example")

    assert receive(letter_shop) == {*staff * are_sent, "bo"}


def test_husband_is_released_when_he_gets_an_address_of_his_own(letter_shop):
    header = "ID,First name,Last name,Email"
    upload(letter_shop, header, "ann,Ann,Adler,home@example.org", "mark,Mark,Adler,home@example.org", "bo,Bo,Berg,")
    record_over_rest(letter_shop, name="Ann Adler", email="home@example.org")
    update(letter_shop, header, "mark,Mark,Adler,mark@example.org")

    assert receive(letter_shop) == {"mark", "bo"}


@pytest.mark.parametrize(("count", "are_sent"), [(9, False), (10, True)])
def test_mention_that_ten_contacts_share_finds_nobody(letter_shop, count, are_sent):
    """They have one name, so that only the number of contacts can decide."""
    donors = [f"donor{n},Anonymous,,jane@charity.example" for n in range(count)]
    upload(letter_shop, "ID,Last name,Email,Notes", *donors, "jane,Doe,jane@charity.example,Import", "bo,Berg,,Web")
    record_over_rest(letter_shop, email="jane@charity.example")

    assert receive(letter_shop) == list_ids(*donors * are_sent, "bo")


def test_relative_and_neighbour_without_a_street_are_sent(letter_shop):
    upload(letter_shop, UNREAD_STREET, "mark,Mark,Adler,12 Mill Road,06457", "next,Ann,Young,14 Mill Road,06457")
    record_over_rest(letter_shop, **LETTER)

    assert receive(letter_shop) == {"mark", "next"}


def test_numbers_that_are_not_hers_are_sent(letter_shop):
    ContactFieldFactory.create(tenant=letter_shop.tenant, key="reference", type="text")
    strangers = {
        "other area": {"phone": "0114 496 0002"},
        "stated country": {"phone": "+55 11 3496 0002"},
        "own country": {"phone": "(207) 946-0958", "country": "US"},
        "order": {"reference": "1134960002"},
        "customer": {"reference": "01134960002"},
        "date": {"reference": "05.12.2019"},
    }
    save_contacts(letter_shop.tenant.id, strangers)
    for number in ("+44 113 496 0002", "+44 20 7946 0958", "+372 512 2019"):
        record_over_rest(letter_shop, phone=number)

    assert receive(letter_shop) == set(strangers)


def test_objector_stays_out_when_the_crm_adds_her_country_code(letter_shop):
    has_no_country(letter_shop)
    refused = post(letter_shop, "privacy-requests/", kind="Objection", phone="0113 496 0002")
    assert "Enter it with its country code" in refused.content.decode()
    record_over_rest(letter_shop, **PHONE)
    update(letter_shop, "ID,Phone", "ann,+44 113 496 0002", "bo,+44 113 496 0003")

    assert receive(letter_shop) == {"bo"}


def test_national_number_does_not_block_other_details_or_their_retry(letter_shop):
    upload(letter_shop, "ID,Email,Phone", "ann,ann@example.org,", "old,,0113 496 0002", "bo,bo@example.org,")
    details = {"email": "ann@example.org", "phone": "0113 496 0002"}
    assert "ann@example.org" in text_of(letter_shop.sign_in_as("Privacy officers").post(SEARCH, details))
    request = record_over_rest(letter_shop, **details)
    assert receive(letter_shop) == {"bo"}

    update(letter_shop, "ID,Phone", "ann,+44 113 496 0002")
    retry = {"id": str(request.id), "kind": "Objection", **details}
    assert post(letter_shop, "privacy-requests/", **retry).status_code == 200
    assert post(letter_shop, "privacy-requests/", **retry | {"phone": "0113 496 0003"}).status_code == 409


def test_retry_of_a_request_without_loose_keys_is_a_replay(letter_shop):
    body = {"id": str(uuid4()), "email": "ann@example.org", **PHONE, **LETTER}
    record_over_rest(letter_shop, **body)
    PrivacyIdentifier.objects.filter(kind__in=("mention", "digits", "district")).delete()

    assert post(letter_shop, "privacy-requests/", kind="Objection", **body).status_code == 200


@pytest.mark.parametrize("stored", ["1001.0", "001001"])
def test_objection_finds_an_id_in_a_spreadsheets_notation(letter_shop, stored):
    upload(letter_shop, "ID,Email", f"{stored},ann@example.org", "1002.0,bo@example.org")
    import_objections(letter_shop, "external_id", "1001")

    assert receive(letter_shop) == {"1002.0"}


@pytest.mark.parametrize("typed", ["0113 496 0002", "01134960002", "+44 113 496 0002"])
@pytest.mark.parametrize("country", ["", "GB"])
def test_contact_search_finds_a_number_as_it_was_imported(letter_shop, typed, country):
    rows = (f"ann,Adler,0113 496 0002,{country}", f"bo,Berg,0113 496 0003,{country}")
    upload(letter_shop, "ID,Last name,Phone,Country", *rows)

    page = text_of(letter_shop.sign_in_as("Contact managers").post("/admin/contacts/", {"q": typed}))

    assert "Adler" in page
    assert "Berg" not in page


@pytest.mark.parametrize("stranger", ["young,Ann,Young,9 Pine Drive,94110,", "mark,Mark,Adler,,,ann@example.org"])
def test_letter_with_no_live_match_of_her_own_leaves_her_out(letter_shop, stranger):
    upload(letter_shop, f"{POSTAL},Notes", f"{ANN},", f"{BO},none", stranger)
    if stranger.startswith("young"):
        delete(letter_shop.tenant, "young")
    record_over_rest(letter_shop, **NEW_ADDRESS, email="ann@example.org")

    assert receive(letter_shop) == {"bo"}


@pytest.mark.parametrize(("record", "sent"), [(record_over_rest, {"bo"}), (record_by_file, {"ann", "bo"})])
def test_contact_without_a_street_becomes_a_namesake_when_her_old_street_arrives(letter_shop, record, sent):
    record(letter_shop, **has_no_street(letter_shop) | {"street": "9 Pine Drive"})
    update(letter_shop, POSTAL, ANN)

    assert receive(letter_shop) == sent


def test_deleted_copies_of_a_renumbered_contact_do_not_make_her_mention_shared(letter_shop):
    copies = [f"old{n}" for n in range(9)]
    update(letter_shop, "ID,Notes", *(f"{name},ann@example.org" for name in (*copies, "ann")), "bo,none")
    delete(letter_shop.tenant, *copies)
    record_over_rest(letter_shop, email="ann@example.org")

    assert receive(letter_shop) == {"bo"}


def test_namesake_in_a_second_organization_is_announced_and_left_out(letter_shop):
    home = TenantFactory.create()
    officer = sign_in_as("Privacy officers", home, letter_shop.tenant)

    page = officer.post(SEARCH, {**has_moved(letter_shop), TENANT_FIELD: home.id})
    officer.post(SEARCH, fields_of(page, "confirmation") | {"kind": "Objection"})

    assert f"1 contact of {letter_shop.tenant} has this name" in text_of(page)
    assert receive(letter_shop) == {"bo"}


def test_retry_is_a_replay_after_another_spelling_of_the_id_arrives(letter_shop):
    body = {"id": str(uuid4()), "kind": "Objection", "external_id": "10"}
    record_over_rest(letter_shop, **body)
    update(letter_shop, "ID,Notes", "00010,donor")

    assert post(letter_shop, "privacy-requests/", **body).status_code == 200
    assert post(letter_shop, "privacy-requests/", **body | {"external_id": "11"}).status_code == 409


def test_earlier_answer_holds_for_a_namesake_whom_an_import_brings_up(letter_shop):
    decide_all(letter_shop, record_over_rest(letter_shop, **has_moved(letter_shop)), is_same_person=False)
    update(letter_shop, POSTAL, "young,Ann,Young,9 Pine Drive,94110")
    record_over_rest(letter_shop, **NEW_ADDRESS)

    update(letter_shop, POSTAL, "young,Cy,Young,77 Dock Road,60601")

    assert receive(letter_shop) == {"ann", "bo", "young"}


@pytest.mark.parametrize("is_deleted_first", [True, False])
@pytest.mark.parametrize(("prepare", "cell"), [(has_moved, ""), (has_changed_her_email, "ann@new.example")])
def test_doubt_follows_a_contact_to_her_new_id(letter_shop, prepare, cell, is_deleted_first):
    request = record_over_rest(letter_shop, **prepare(letter_shop))
    header, copy = ("ID,Email", f"new,{cell}") if cell else (POSTAL, ANN.replace("ann,", "new,"))
    if is_deleted_first:
        delete(letter_shop.tenant, "ann")
    update(letter_shop, header, copy)
    if not is_deleted_first:
        delete(letter_shop.tenant, "ann")
    assert receive(letter_shop) == {"bo"}

    for match in reversed(read(letter_shop, request)["matches"]):
        post(letter_shop, f"privacy-requests/{request.id}/decisions/", contact=match["number"], is_same_person=False)

    assert receive(letter_shop) == {"new", "bo"}
    assert not PrivacyIdentifier.objects.filter(kind="copy").exists()


@pytest.mark.soak_except("Phone*deleted", "Notes*later")
@pytest.mark.parametrize("old_record", ["is deleted", "stays", "is cleared at once", "is cleared later"])
@pytest.mark.parametrize(("column", "cell"), [("Phone", "0113 496 0002"), ("Notes", "Mobile: +44 113 496 0002")])
def test_doubt_follows_a_contact_that_gets_a_new_id_without_her_loose_number(letter_shop, column, cell, old_record):
    header = f"{POSTAL},{column}"
    upload(letter_shop, header, f"{ANN},{cell}", f"{BO},", "mark,Mark,Adler,12 Mill Road,06457,")
    request = record_over_rest(letter_shop, **PHONE)

    cleared = f"{ANN},"
    copy = cleared.replace("ann,", "new,")
    if old_record == "is deleted":
        delete(letter_shop.tenant, "ann")
    update(letter_shop, header, *([copy, cleared] if old_record == "is cleared at once" else [copy]))
    if old_record == "is cleared later":
        update(letter_shop, header, cleared)
    assert receive(letter_shop) == {"bo", "mark"}

    for match in reversed(read(letter_shop, request)["matches"]):
        post(letter_shop, f"privacy-requests/{request.id}/decisions/", contact=match["number"], is_same_person=False)
    assert "new" in receive(letter_shop)


def test_copy_of_a_contact_that_mentions_her_is_sent_if_she_was_found(letter_shop):
    header = f"{POSTAL},Email,Notes"
    upload(letter_shop, header, f"{ANN},ann@example.org,", f"{BO},,ann@example.org", f"copy{BO},,")
    record_over_rest(letter_shop, email="ann@example.org")

    assert receive(letter_shop) == {"copybo"}


def test_first_contacts_with_a_mention_are_released_when_it_becomes_shared(letter_shop):
    rows = [f"c{n},{name},ann@example.org" for n, name in enumerate("ABCDEFGHIJ")]
    update(letter_shop, "ID,Last name,Notes", *rows[:9])
    record_over_rest(letter_shop, email="ann@example.org")
    update(letter_shop, "ID,Last name,Notes", rows[9])

    assert receive(letter_shop) == list_ids(*rows)


def test_doubt_does_not_pass_to_a_relative(letter_shop):
    header = f"{POSTAL},Email"
    upload(letter_shop, header, f"{ANN},home@example.org", f"{BO},")
    record_over_rest(letter_shop, **NEW_ADDRESS)
    update(letter_shop, header, "mark,Mark,Adler,12 Mill Road,06457,home@example.org")

    assert receive(letter_shop) == {"mark", "bo"}


@pytest.mark.parametrize("column", ["Phone", "Notes"])
def test_national_number_finds_a_later_contact_that_has_its_country_code(letter_shop, column):
    record_over_rest(letter_shop, email="ann@example.org", phone="0113 496 0002")
    upload(letter_shop, f"ID,{column}", "ann,+44 113 496 0002", "bo,+44 113 496 0003")

    assert receive(letter_shop) == {"bo"}


@pytest.mark.soak_except("*+49 30 1234567, 0113 496 0002", "record_in*1234567", "*/ +49 30 1234567")
@pytest.mark.parametrize(
    ("record", "phone"),
    [
        (record_over_rest, "+49 30 1234567, 0113 496 0002"),
        (record_in_console, "0113 496 0002; +49 30 1234567"),
        (record_over_rest, "+49 30 1234567, 030 1234567, 0113 496 0002"),
        (record_over_rest, "0113 496 0002 or 030 1234567"),
        (record_over_rest, "+49 30 1234567 ext. 5 / 0113 496 0002"),
        (record_over_rest, "+49 30 1234567 (ext 12) / 0113 496 0002"),
        (record_over_rest, "+49 30 1234567 (after 6) / 0113 496 0002"),
        (record_over_rest, "+49 30 1234567 / 0113/496 0002 / 030 1234567"),
        (record_over_rest, "0113 496 0002 / +49 30 1234567"),
    ],
)
def test_national_number_counts_beside_another_number(letter_shop, record, phone):
    rows = ["ann,ann@example.org,+49 30 1234567", "copy,,+44 113 496 0002", "old,,0113 496 0002"]
    upload(letter_shop, "ID,Email,Phone", *rows, "bo,,+44 113 496 0003")
    record(letter_shop, email="ann@example.org", phone=phone)

    assert receive(letter_shop) == {"bo"}


@pytest.mark.parametrize("remark", ["(since 01.02.2023)", "(added 2024-03-12)", "(Mon-Fri 9.00-17.00)"])
def test_remark_beside_a_number_leaves_out_no_stranger(letter_shop, remark):
    upload(letter_shop, "ID,Phone", "ann,+49 30 1234567", f"bo,+44 113 496 0003 {remark}", "dan,+45 20 24 03 12")
    record_over_rest(letter_shop, phone=f"+49 30 1234567 {remark}")

    assert receive(letter_shop) == {"bo", "dan"}


def test_short_number_after_an_extension_counts(letter_shop):
    upload(letter_shop, "ID,Phone", "ann,+45 33 12 34 57", "copy,+45 20 12 34 57", "bo,+45 20 12 34 58")
    record_over_rest(letter_shop, phone="+45 33 12 34 57 x12 / 20 12 34 57")

    assert receive(letter_shop) == {"bo"}


def test_request_with_two_numbers_can_be_retried_after_an_import(letter_shop):
    body = {"id": str(uuid4()), "phone": "+49 30 1234567, 0113 496 0002"}
    record_over_rest(letter_shop, **body)
    upload(letter_shop, "ID,Phone", "ann,+44 113 496 0002", "bo,+44 113 496 0003")

    assert post(letter_shop, "privacy-requests/", kind="Objection", **body).status_code == 200
    assert receive(letter_shop) == {"bo"}


def guess_from_contacts(shop):
    upload(shop, "ID,Phone", "ann,+55 11 3496 0002", "bo,")
    return partial(record_over_rest, shop, phone="0113 496 0002")


def guess_for_the_contact(shop):
    upload(shop, "ID,Phone", "ann,(207) 946-0958", "bo,020 7946 0001", default_country="GB")
    return partial(record_over_rest, shop, phone="+44 20 7946 0958")


def guess_for_the_file(shop):
    upload(shop, "ID,Phone", "ann,+44 20 7946 0958", "bo,+44 20 7946 0001")
    return partial(record_by_file, shop, phone="(207) 946-0958")


@pytest.mark.parametrize("prepare", [guess_from_contacts, guess_for_the_contact, guess_for_the_file])
def test_number_with_a_guessed_country_names_nobody(letter_shop, prepare):
    record = prepare(letter_shop)
    assert receive(letter_shop) == {"ann", "bo"}

    request = record()
    process_requests()

    assert [match["basis"] for match in read(letter_shop, request)["matches"]] == ["Mention"]
    assert list(letter_shop.read_files()) == ["contacts-1.csv"]
    assert receive(letter_shop) == {"bo"}
    decide_all(letter_shop, request, is_same_person=False)
    assert receive(letter_shop) == {"ann", "bo"}


@pytest.mark.parametrize(
    ("country", "stored", "details"),
    [
        ("GB", "020 7946 0958", {"phone": "+44 20 7946 0958"}),
        ("US", "(207) 946-0958", {"phone": "+1 207 946 0958"}),
        ("BR", "(11) 3496-0002", {"phone": "+55 11 3496 0002"}),
        ("GB", "2079460958", {"phone": "020 7946 0958", "name": "Ann Adler"}),
    ],
)
def test_number_that_fits_its_default_country_or_has_a_name_is_confirmed(letter_shop, country, stored, details):
    upload(letter_shop, "ID,Name,Phone", f"ann,Ann Adler,{stored}", default_country=country)

    request = record_over_rest(letter_shop, **details)

    assert [match["state"] for match in read(letter_shop, request)["matches"]] == ["Confirmed"]


@pytest.mark.soak_except("1001-1001.0-record_over_rest", "1001.0-1001-record_by_file")
@pytest.mark.parametrize("record", [record_over_rest, record_by_file])
@pytest.mark.parametrize(("entered", "imported"), [("1001", "1001.0"), ("1001.0", "1001"), ("1001", "001001")])
def test_id_finds_a_later_contact_in_a_spreadsheets_notation(letter_shop, record, entered, imported):
    record(letter_shop, external_id=entered)
    upload(letter_shop, "ID,Notes", f"{imported},donor", "bo,donor")

    assert receive(letter_shop) == {"bo"}


def test_other_notation_is_someone_else_if_a_contact_has_the_id_itself(letter_shop):
    record_over_rest(letter_shop, external_id="10")
    upload(letter_shop, "ID,Notes", "10,donor", "010,donor")

    assert receive(letter_shop) == {"010"}


@pytest.mark.parametrize("record", [record_over_rest, record_by_file])
def test_objection_by_id_finds_her_duplicate_without_a_street(letter_shop, record):
    upload(letter_shop, POSTAL, ANN, "copy,Ann,Adler,,06457", "mark,Mark,Adler,,06457", "far,Ann,Adler,,94110")
    record(letter_shop, external_id="ann")

    assert receive(letter_shop) == {"mark", "far"}


@pytest.mark.parametrize("record", [record_over_rest, record_by_file])
def test_objection_by_id_finds_only_her_own_email_address_in_a_text_field(letter_shop, record):
    ContactFieldFactory.create(tenant=letter_shop.tenant, key="assistant", type="email")
    upload(letter_shop, "ID,Notes", "copy,ann@example.org", "bo,bo@example.org")
    save_contacts(letter_shop.tenant.id, {"ann": {"email": "ann@example.org", "assistant": "bo@example.org"}})
    record(letter_shop, external_id="ann")

    assert receive(letter_shop) == {"bo"}
