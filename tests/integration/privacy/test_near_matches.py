"""A person who is spelled differently is left out, but is never erased or named on that evidence (I15, I16)."""

from datetime import date, timedelta
from typing import Any

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import Contact, PrivacyRequest
from tests.support.console.pages import fields_of, search_and_submit, signed_in, text_of
from tests.support.contacts import import_text
from tests.support.crm import PAGES, Crm, list_stored
from tests.support.factories import TenantFactory, UserFactory
from tests.support.privacy import ALIASES, deliver
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

ANN = "Ann,Adler,,,,12 Mill Road,06457-7792"
LETTER: dict[str, Any] = {"name": "Ann Adler", "street": "12 Mill Road", "postal_code": "06457"}


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker)


def list_states(request: Any) -> dict[str, str]:
    return {each["external_id"]: each["state"] for each in request["matches"]}


def get_number(external_id: str) -> int:
    return Contact.objects.get(external_id=external_id).id


def test_file_of_objections_leaves_out_other_spellings_and_lists_its_doubts(crm: Crm) -> None:
    people = {
        # The contact, and how its objection is written.
        "Ann,Adler,,,,12 Mill Road,06457-7792": '"Adler, Ann",12 Mill Rd,06457',
        "Cleo,Cole,,,,3 Oak Avenue,02134": "Mrs C Cole,3 Oak Ave,2134",
        "Jörg,Köhler,,,,Hauptstraße 5,10115": "Joerg Koehler,Hauptstr. 5,10115",
        "Robert,Stone,,,,7 Elm Street,60601": "Bob Stone,7 Elm St,60601",
        "Liz,Trent,,,,8 Bay Lane,30301": "Elizabeth Trent,8 Bay Ln,30301",
        "Mia,Wolf,,,,9 Pine Drive Apt 4,94105": "Wolf Mia,9 Pine Dr,94105",
        "Noor,Young,,,,21 King Street,10001": "Noor Young,12 King Street,10001",
        "Olga,Zeller,,,,4 Park Road,20001": "Olga Miller,4 Park Road,20001",
        "Pia,Voss,,,,6 Lake Road,73301": "Pia Voss,6 Lake Road,",
        "Ida & Tom,Quinn,,,,2 Dock Road,85001": "Tom Quinn,2 Dock Road,85001",
        "Uma,Rao,,,,5 Hill Road,98101": "Ms Rao,5 Hill Road,98101",
    }
    others = {"spouse": "Mark,Adler,,,,12 Mill Road,06457", "namesake": "Ann,Adler,,,,40 Sea View,99501"}
    others["neighbour"] = "Olga,Berg,,,,4 Park Road Apt 9,20001"
    others["brother"] = "William,Stone,,,,7 Elm Street,60601"
    crm.upload(*(f"{number},{row}" for number, row in [*enumerate(people), *others.items()]))
    crm.send()
    rows = ["Name,Street,ZIP", *people.values(), "No One,1 Void Way,11111"]

    output = import_text(crm.recipient.tenant, "\n".join(rows), "--confirm", command="import_objections")

    assert crm.send() == set(others)
    assert crm.named() == [{"external_id": "0"}]
    assert "we found no contact: 1." in output
    assert "possible match to decide under Privacy requests: 10." in output


@pytest.mark.parametrize(
    "content",
    [
        "id,Name,Street,House number,Address2,Postcode\nA,Dr Ann Adler,Mill Road,12,Flat 4,AB1 2CD\n",
        "id,Vorname,Name,Straße,Hausnummer,PLZ\nA,Ann,Adler,Mill Rd,4/12,AB12CD\n",
        "id,Name,Address 1,Address 2,Address 3,Postcode\nA,Ann Adler,Flat 4,Rose Court,12 Mill Road,AB1 2CD\n",
    ],
    ids=["full name", "German", "three lines"],
)
def test_letter_finds_a_contact_whose_name_and_address_are_in_other_columns(crm: Crm, content: str) -> None:
    crm.upload("N,Ann,Berg,,,,14 Mill Road,AB1 2CD")
    import_text(crm.recipient.tenant, content, "--add-fields", "--confirm")

    request = crm.object(name="Ann Adler", street="Apt 4, 12 Mill Rd", postal_code="ab12cd")

    assert list_states(request) == {"A": "Confirmed"}
    assert crm.send() == {"N"}


def test_duplicate_in_another_spelling_is_left_out_but_not_named_or_learned_from(crm: Crm) -> None:
    crm.upload(f"A,{ANN}", "D,Annie,Adler,annie@example.org,,,12 Mill Rd,06457", "E,Eve,Eck,annie@example.org")
    crm.send()

    request = crm.object(external_id="A")

    assert list_states(request) == {"A": "Confirmed", "D": "Possible"}
    assert (crm.send(), crm.named()) == ({"E"}, [{"external_id": "A"}])


def test_son_is_not_erased_for_his_father_who_is_stored_under_a_nickname(crm: Crm) -> None:
    home = "1 High St,12345"
    crm.upload(
        "F,Bob,Stone,,,,1 High St Flat 1,12345", f"S,Robert,Stone,jr@example.org,,,{home}", f"W,Sue,Stone,,,,{home}"
    )
    letter: dict[str, Any] = {"name": "Robert Stone", "street": "1 High St", "postal_code": "12345"}

    refusal = crm.post(status=409, kind="Erasure", **letter)

    assert (list_states(refusal), list_stored()) == ({"F": "Possible", "S": "Linked"}, {"F", "S", "W"})
    assert "A parent, child or spouse can have" in text_of(crm.sign_in().post(f"{PAGES}search/", letter))
    with_email: dict[str, Any] = letter | {"email": "jr@example.org"}
    assert "A parent, child or spouse can have" not in text_of(crm.sign_in().post(f"{PAGES}search/", with_email))
    crm.post(kind="Erasure", **with_email)
    assert list_stored() == {"F", "W"}


def test_similar_contact_does_not_keep_an_objection_from_being_confirmed(crm: Crm) -> None:
    crm.upload(f"A,{ANN}", "N,Anna,Adler,,,,14 Mill Road,06457")

    assert list_states(crm.object(**LETTER)) == {"A": "Confirmed", "N": "Possible"}


def test_disclosure_list_is_not_empty_merely_because_nobody_is_confirmed(crm: Crm) -> None:
    crm.upload(f"A,{ANN}")
    crm.send()
    letter = LETTER | {"name": "Mrs A Adler"}
    officer = crm.sign_in()
    request = crm.object(**letter)
    page = f"{PAGES}{request['id']}/"

    assert "Select the contacts" in text_of(search_and_submit(officer, letter))
    assert "Decide the possible matches first" in text_of(officer.post(page, {"download": "yes"}, follow=True))
    crm.decide(request, "A", is_same_person=True)
    assert crm.recipient.destination.name in officer.post(page, {"download": "yes"}).content.decode()


def test_duplicate_of_an_erased_father_is_not_compared_with_his_son(crm: Crm) -> None:
    home = "1 High St,12345"
    crm.upload(f"F,Robert,Stone,,,,{home}", f"S,Robert,Stone,jr@example.org,,,{home}", f"D,Bob,Stone,,,,{home}")
    request = crm.post(kind="Erasure", external_id="F", contacts=[get_number("F")])

    page = text_of(crm.sign_in().get(f"{PAGES}{request['id']}/"))

    assert "Bob Stone" in page
    assert "Differs in" not in page


def test_erased_id_that_returns_with_only_a_namesakes_address_needs_a_new_decision(crm: Crm) -> None:
    home = "1 High St,12345"
    daughter = f"D,Ann,Stone,jr@example.org,,,{home}"
    crm.upload(f"M,Ann,Stone,,,,{home}", daughter)
    request = crm.post(kind="Erasure", external_id="M", contacts=[get_number("M")])
    crm.decide(request, "D", is_same_person=False)

    crm.upload(f"M,Ann,Adler,,,,{home}", daughter)

    assert (crm.send(), list_stored()) == ({"D"}, {"D", "M"})
    crm.decide(request, "M", is_same_person=True)
    assert list_stored() == {"D"}


def test_later_contact_with_a_near_name_and_the_same_phone_is_left_out(crm: Crm) -> None:
    crm.upload("A,Robert,Stone,,,+5511987654321")
    crm.object(external_id="A")

    crm.upload("Z,Bob,Stone,,,+55 11 8765 4321", "S,Sue,Stone,,,+5511987654321")

    assert crm.send() == {"S"}


def test_switchboard_makes_no_near_match_and_does_not_void_a_mobile_number(crm: Crm) -> None:
    staff = {f"P{number}": f"John,Miller{number},,,+49301234567" for number in range(10)}
    crm.upload("A,John,Quill,,,+49301234567", "M,Mo,Bile,,,+491712345678", *map(",".join, staff.items()))

    crm.object(external_id="A")
    import_text(crm.recipient.tenant, "phone,mobile\n+49301234567,+491712345678\n", command="import_objections")

    assert crm.send() == set(staff)


def test_objector_who_keeps_only_her_id_stays_left_out(crm: Crm) -> None:
    crm.upload(f"A,{ANN}")
    request = crm.object(external_id="A")

    crm.upload("A,Anne-Marie,Berg,,,,Rose Cottage,06457")

    assert (crm.send(), crm.read(request)["status"]) == (set(), "NeedsAttention")


def test_erasure_neither_erases_nor_skips_a_relative_in_another_script(crm: Crm) -> None:
    relative = "R,रमा,शर्मा,,,,12 गांधी मार्ग,110001"
    crm.upload(relative, "X,राम,शर्मा,,,,12 गांधी मार्ग,110001")

    crm.post(kind="Erasure", contacts=[get_number("X")], name="राम शर्मा", street="१२ गांधी मार्ग", postal_code="110001")

    assert list_stored() == {"R"}
    assert crm.upload(relative.replace("R", "S"), "Y,राम,शर्मा,,,,12 गांधी मार्ग,110001").skipped == 1
    assert list_stored() == {"S"}


@pytest.mark.parametrize("email", ["p@example.org", "unknown@example.org"])
def test_id_of_another_system_names_no_stranger(crm: Crm, email: str) -> None:
    crm.upload("17,Sam,Roe,sam@example.org", "A,Pat,Lee,p@example.org", "D,Sam,Roe,sam@example.org")
    crm.send()

    import_text(crm.recipient.tenant, f"CONTACT ID;EMAIL\n17;{email}\n", command="import_objections")

    assert crm.named() == []
    assert crm.send() == ({"D"} if email.startswith("p") else {"A", "D"})
    crm.post(status=409 if email.startswith("p") else 201, kind="Erasure", external_id="17", email=email)
    assert list_stored() == {"17", "A", "D"}


def test_id_without_its_zeros_is_a_possible_match(crm: Crm) -> None:
    crm.upload("00017,Sam,Roe")
    assert list_states(crm.object(external_id="17")) == {"00017": "Possible"}


def test_father_is_not_preselected_and_his_new_record_is_imported(crm: Crm) -> None:
    father, son = "John,Smith,,,,1 High St,12345", "John,Smith,jr@example.org,,,1 High St,12345"
    crm.upload(f"F,{father}", f"S,{son}")
    save_contacts(crm.recipient.tenant.id, {"F": {"birthday": "1950-03-01"}, "S": {"birthday": "1980-07-09"}})
    officer = crm.sign_in()

    page = officer.post(f"{PAGES}search/", {"name": "John Smith", "email": "jr@example.org"})
    assert get_number("F") not in page.context["checked"]
    assert "Birthday: 1950-03-01" in text_of(page)
    objection = crm.object(external_id="S")
    assert "Birthday 1950-03-01 1980-07-09" in text_of(officer.get(f"{PAGES}{objection['id']}/"))

    crm.decide(objection, "F", is_same_person=False)
    crm.post(kind="Erasure", external_id="S", rejected_contacts=[get_number("F")])
    assert crm.upload(f"F2,{father}", f"S2,{son}").skipped == 1
    assert list_stored() == {"F2"}


def test_notice_names_the_person_beside_a_shared_landline(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    crm = Crm.create(partner, local_worker, columns=["given_name", "family_name", "phone", "city"])
    crm.upload("A,Ann,Adler,,,+49301234567", "M,Mark,Adler,,,+49301234567")
    deliver(crm.recipient, crm.worker)

    crm.object(external_id="A")

    assert crm.named() == [{"given_name": "Ann", "family_name": "Adler", "phone": "+49301234567"}]


def test_request_without_a_match_says_so_and_offers_a_resident(crm: Crm) -> None:
    crm.upload(f"A,Eve,Young,,,,{LETTER['street']},{LETTER['postal_code']}", "S,Sam,Roe")
    request = crm.object(**LETTER)
    officer = crm.sign_in()
    page = f"{PAGES}{request['id']}/"

    assert (request["is_unmatched"], [each["external_id"] for each in request["similar"]]) == (True, ["A"])
    assert "We found no contact with these details. Check the similar ones below." in text_of(officer.get(page))
    assert "No contact found" in text_of(officer.get(PAGES))
    crm.post(f"{request['id']}/decisions/", 400, contact=get_number("S"), is_same_person=True)

    officer.post(page, {"contact": get_number("A"), "decision": "same"})

    assert "We found 1 contact for this person, and left it out." in text_of(officer.get(page))
    assert (crm.send(), crm.read(request)["is_unmatched"]) == ({"S"}, False)


def test_matches_of_many_requests_are_decided_on_one_page(crm: Crm) -> None:
    crm.upload(*(f"{number},Ann,Adler,,,,{number} Mill Road,{number}0000" for number in range(1, 5)))
    crm.send()
    letters = [{"name": "A Adler", "street": f"{n} Mill Rd", "postal_code": f"{n}0000"} for n in range(1, 5)]
    answers = {
        f"decision:{crm.object(**letter)['id']}:{get_number(letter['street'][0])}": answer
        for letter, answer in zip(letters, ["same", "other", "other", ""], strict=True)
    }
    officer = crm.sign_in()
    assert "4 privacy requests" in text_of(officer.get("/admin/attention/"))
    page = officer.get(f"{PAGES}matches/")
    assert all(name in page.content.decode() for name in answers)
    stranger = signed_in(UserFactory.create(tenants=[TenantFactory.create()], role="Privacy officers"))
    assert stranger.post(f"{PAGES}matches/", answers).status_code == 404

    officer.post(f"{PAGES}matches/", answers)

    assert (crm.send(), crm.named()) == ({"2", "3"}, [{"external_id": "1"}])


def test_unfinished_request_needs_attention_a_month_after_it_was_received(crm: Crm) -> None:
    crm.upload(f"A,{ANN}")
    today = timezone.localdate()
    crm.post(status=400, kind="Objection", received_on=str(today + timedelta(days=9)), **LETTER)
    for reference, days in (("T-1", 40), ("T-2", 20)):
        crm.object(**LETTER | {"name": "A Adler"}, reference=reference, received_on=str(today - timedelta(days=days)))

    attention = text_of(crm.sign_in().get("/admin/attention/"))

    assert "Overdue Objection: T-1" in attention
    assert "Same person? Objection: T-2" in attention
    assert PrivacyRequest(received_on=date(2027, 1, 31)).due_on == date(2027, 2, 28)
    assert PrivacyRequest(received_on=date(2027, 12, 5)).due_on == date(2028, 1, 5)


def test_erasure_is_recorded_in_each_of_the_officers_tenants_that_holds_the_person() -> None:
    brand, vehicles, foreign = TenantFactory.create_batch(3)
    ann = {"given_name": "Ann", "family_name": "Adler", "email": "ann@example.org"}
    save_contacts(brand.id, {"7": ann})
    save_contacts(vehicles.id, {"VIN1": ann, "7": {"given_name": "Sam", "family_name": "Roe"}})
    save_contacts(foreign.id, {"F": ann})
    officer = signed_in(UserFactory.create(tenants=[brand, vehicles], role="Privacy officers"))
    assert officer.post(f"{PAGES}search/", {"external_id": "7"}).status_code == 400
    assert officer.post(f"{PAGES}search/", {"chosen": Contact.objects.get(tenant=foreign).id}).status_code == 404

    found = officer.post(f"{PAGES}search/", {"chosen": Contact.objects.get(tenant=brand).id})
    assert "No name to compare" not in text_of(found)
    form = fields_of(found, "confirmation") | {"kind": "Erasure", "confirms_erasure": "on"}
    form["contacts"] = [form["contacts"], get_number("VIN1")]
    for _ in range(2):  # a double click
        assert officer.post(f"{PAGES}search/", form).status_code == 302

    assert set(Contact.objects.values_list("tenant", "external_id")) == {(vehicles.id, "7"), (foreign.id, "F")}
    assert sorted(PrivacyRequest.objects.values_list("tenant", flat=True)) == sorted([brand.id, vehicles.id])


@pytest.mark.parametrize(("stored", "writer"), [("Thúy,Nguyễn", "Thùy Nguyễn"), ("Britt,Lundin", "Maj Britt Lundin")])
def test_relative_whose_name_differs_by_a_tone_or_a_title_is_not_erased(crm: Crm, stored: str, writer: str) -> None:
    crm.upload(f"S,{stored},,,,1 High St,12345")
    crm.send()

    crm.post(kind="Erasure", name=writer, street="1 High St", postal_code="12345")

    assert (list_stored(), crm.named()) == ({"S"}, [])
    assert list(PrivacyRequest.objects.values_list("links__state", flat=True)) == ["Possible"]


@pytest.mark.parametrize(
    "letter",
    [
        {"name": "Paula Webb", "email": "junior@example.org", "phone": "+491712222222"},
        {"name": "Paula Webb", "email": "junior@example.org", "phone": "+49301234567"},
        {"name": "Paula Webb", "phone": "+491712222222"},
        {"name": "Paul A. Webb"},
        {"name": "Paul A. Webb", "email": "webb@example.org"},
    ],
)
def test_relative_whom_a_detail_tells_apart_is_neither_erased_nor_named(crm: Crm, letter: dict[str, Any]) -> None:
    crm.upload("R,Paula,Webb,webb@example.org,,+49301234567,12 Mill Road,06457")
    crm.send()

    crm.post(kind="Erasure", **LETTER | letter)
    crm.object(**LETTER | letter)

    assert (list_stored(), crm.send(), crm.named()) == ({"R"}, set(), [])


def test_import_does_not_skip_paula_for_the_erased_paul_a(crm: Crm) -> None:
    letter: dict[str, Any] = LETTER | {"name": "Paul A. Webb"}
    crm.upload("O,Paul A,Webb,,,,12 Mill Road,06457")
    crm.post(kind="Erasure", contacts=[get_number("O")], **letter)

    crm.upload("P,Paul A,Webb,,,,12 Mill Road,06457", "R,Paula,Webb,,,,12 Mill Road,06457")

    assert list_stored() == {"R"}


def test_unknown_id_beside_the_exact_name_and_email_address_needs_no_decision(crm: Crm) -> None:
    crm.upload("A,Pat,Lee,p@example.org")
    crm.send()

    import_text(crm.recipient.tenant, "Contact ID,Email,Name\n9f3,p@example.org,Pat Lee\n", command="import_objections")

    assert crm.named() == [{"external_id": "A", "email": "p@example.org"}]
    assert PrivacyRequest.objects.get().status == "Completed"


def test_someone_else_is_not_asked_again_for_the_same_persons_next_request(crm: Crm) -> None:
    crm.upload("A,Ann,Adler,home@example.org,,,12 Mill Road,06457", "M,Mark,Adler,home@example.org")
    crm.decide(crm.object(external_id="A"), "M", is_same_person=False)

    import_text(crm.recipient.tenant, "name,email\nAnn Adler,home@example.org\n", command="import_objections")
    assert list_states(crm.object(**LETTER)) == {"A": "Confirmed", "M": "Rejected"}
    crm.post(kind="Erasure", external_id="A")
    assert crm.send() == list_stored() == {"M"}

    crm.object(email="home@example.org")  # This one may be Mark's.
    assert crm.send() == set()


def test_mistaken_someone_else_is_mended_as_the_page_advises(crm: Crm) -> None:
    crm.upload(f"A,{ANN}", "M,A,Adler,,,,12 Mill Road,06457")
    request = crm.object(**LETTER)
    crm.decide(request, "M", is_same_person=False)
    assert crm.send() == {"M"}
    assert "record another request with the contact" in text_of(crm.sign_in().get(f"{PAGES}{request['id']}/"))

    assert list_states(crm.object(external_id="M"))["M"] == "Confirmed"
    assert crm.send() == set()


@pytest.mark.parametrize(
    ("name", "state"), [("Anna Adler", "Rejected"), ("A Adler", "Possible"), ("Ms Adler", "Possible")]
)
def test_repeated_letter_keeps_its_decision_unless_another_could_have_signed_it(
    crm: Crm, name: str, state: str
) -> None:
    crm.upload(f"A,{ANN}")
    letter = LETTER | {"name": name}
    crm.decide(crm.object(**letter), "A", is_same_person=False)

    assert list_states(crm.object(**letter)) == {"A": state}
    assert list_states(crm.object(**LETTER)) == {"A": "Confirmed"}


def test_possible_match_says_what_to_compare_it_with(crm: Crm) -> None:
    crm.upload(f"A,{ANN}")
    request = crm.object(**LETTER | {"name": "A Adler"}, reference="T-1")
    content = "name,street,zip\nNo One,1 Void Way,11111\nMrs Adler,12 Mill Rd,06457\n"
    import_text(crm.recipient.tenant, content, name="optouts.csv", command="import_objections")
    officer = crm.sign_in()

    assert "Compare with the letter or message “T-1”, received on" in text_of(officer.get(f"{PAGES}{request['id']}/"))
    assert "Compare with line 3 of optouts.csv, imported on" in text_of(officer.get(f"{PAGES}matches/"))


def test_confirmed_request_is_not_overdue_because_of_a_relative(crm: Crm) -> None:
    crm.upload(f"A,{ANN}", "R,Anna,Adler,,,,12 Mill Road,06457")
    crm.send()
    crm.object(**LETTER, reference="T-1", received_on=str(timezone.localdate() - timedelta(days=40)))
    officer = crm.sign_in()
    assert "Overdue" in text_of(officer.get("/admin/attention/"))

    assert crm.named() == [{"external_id": "A"}]

    assert "Same person? Objection: T-1" in text_of(officer.get("/admin/attention/"))
    assert "Overdue" not in text_of(officer.get(PAGES))


def test_request_that_finds_only_a_namesake_needs_attention_until_it_is_decided(crm: Crm) -> None:
    crm.upload("N,Ann,Adler,,,,40 Sea View,99501")
    request = crm.object(**LETTER, reference="T-1")
    assert (request["status"], crm.send()) == ("NeedsAttention", set())
    assert "Same person? Objection: T-1" in text_of(crm.sign_in().get("/admin/attention/"))

    crm.decide(request, "N", is_same_person=False)

    assert (crm.named(), crm.read(request)["status"]) == ([], "Completed")


def test_contact_that_a_notice_cannot_name_needs_attention(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    crm = Crm.create(partner, local_worker, columns=["email", "given_name"])
    crm.upload("A,Ann,Adler,ann@example.org,,,12 Mill Road,06457", f"D,{ANN}")
    deliver(crm.recipient, crm.worker)

    request = crm.object(**LETTER, contacts=[get_number("A"), get_number("D")])

    assert crm.named() == [{"email": "ann@example.org", "given_name": "Ann"}]
    assert sorted(notice["status"] for notice in crm.read(request)["notices"]) == ["NeedsAttention", "Sent"]
    page = text_of(crm.sign_in().get(f"{PAGES}{request['id']}/"))
    assert "Contact the partner. This concerns Ann Adler, ID D" in page


def test_rejected_relative_who_objects_with_their_own_email_address_is_left_out(crm: Crm) -> None:
    crm.upload("F,John,Smith,,,,12 Mill Road,06457", "S,Johnny,Smith,son@example.org,,,12 Mill Road,06457")
    letter = LETTER | {"name": "John Smith"}
    crm.decide(crm.object(external_id="F", **letter), "S", is_same_person=False)
    assert crm.send() == {"S"}

    request = crm.object(email="son@example.org", **letter)

    assert list_states(request)["F"] != "Confirmed"
    assert crm.send() == set()


def test_rejected_relative_who_objects_with_an_unknown_email_address_is_left_out(crm: Crm) -> None:
    crm.upload("F,John,Smith,father@example.org,,,12 Mill Road,06457", "S,Johnny,Smith,,,,12 Mill Road,06457")
    crm.decide(crm.object(external_id="F"), "S", is_same_person=False)

    request = crm.object(**LETTER | {"name": "John Smith", "email": "son@example.org"})

    assert list_states(request) == {"F": "Linked", "S": "Possible"}
    assert crm.send() == set()


def test_objector_who_was_merged_into_a_rejected_contact_can_object_again(crm: Crm) -> None:
    crm.upload("A,Ann,Adler,ann@example.org,,,12 Mill Road,06457", "R,A,Adler,,,,12 Mill Road,06457")
    crm.decide(crm.object(external_id="A"), "R", is_same_person=False)
    crm.upload("R,A,Adler,ann@example.org,,,12 Mill Road,06457")

    crm.object(name="Ann Adler", email="ann@example.org")

    assert crm.send() == set()


def test_objections_that_differ_only_in_the_third_address_line_are_both_recorded(crm: Crm) -> None:
    crm.upload(f"A,{ANN}")
    rows = [f"J Smith,12 Mill Road,Rose Court,Flat {flat},06457\n" for flat in (2, 3)]
    content = "name,street,address_line_2,address_line_3,zip\n" + "".join(rows)

    import_text(crm.recipient.tenant, content, command="import_objections")

    assert PrivacyRequest.objects.count() == 2
