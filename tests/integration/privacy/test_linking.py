"""A privacy request follows the person through the CRM's changes, and harms no one else (invariants I15, I16).

The CRM uploads full files and calls the REST API. The results are read from the partner's files and notices.
"""

import pytest
from django.db import transaction

from config.dev.partner import PartnerAccount
from exports.contacts.changes import Change
from exports.contacts.fields import get_fields
from exports.contacts.normalization import DEFAULT_OPTIONS
from exports.contacts.store import ContactWriter, changing_contacts, save_contacts
from exports.imports.targets.field_changes import rename_field
from exports.models import Contact, PrivacyRequest
from exports.privacy.requests import record_objections
from exports.privacy.subjects import Subject
from tests.support.console.pages import get_choices, submit_form, text_of
from tests.support.contacts import import_text
from tests.support.crm import PAGES, TERMS, Crm, list_stored
from tests.support.factories import (
    ContractFactory,
)
from tests.support.privacy import ALIASES, deliver
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

PAT = "Pat,Lee,p@example.org"


@pytest.fixture
def crm(partner: PartnerAccount, local_worker: LocalWorker) -> Crm:
    return Crm.create(partner, local_worker)


def test_objection_matches_any_spelling_and_a_second_address(crm: Crm) -> None:
    crm.upload(
        "A,Pat,Lee,p@example.org\u200b",
        "C,Cy,Cox,'c@example.org'",
        "D,Di,Day,d@example.org,d@work.example",
        "E,Ed,Eck,e@müller.example",
        "F,Flo,Fox,,,+49 30 1234567",
        "G,Gül,Gray,,,,Große Str. 4,SW1A 1AA",
        "H,Hal,Gray,,,,Große Str. 4,SW1A 1AA",
    )
    subjects = [{"email": each} for each in ("p@example.org", "c@example.org", "D@work.example")]
    subjects += [{"email": "e@xn--mller-kva.example"}, {"name": "Flo Fox", "phone": "(030) 123 45 67"}]
    subjects += [{"name": "gul gray", "street": "Grosse Str 4", "postal_code": "sw1a1aa"}]

    assert [len(crm.object(**each)["contacts"]) for each in subjects] == [1] * 6
    assert crm.send() == {"H"}


@pytest.mark.parametrize(
    ("merge", "state"),
    [
        ("id,email,city\nA,P@example.org,Bonn\n", "Confirmed"),
        ("id,email,email_other\nA,p@example.org,\n", "Possible"),
        ("id,email\nA,other@example.org\n", "Possible"),
    ],
)
def test_second_address_survives_a_merge_that_says_nothing_about_it(crm: Crm, merge: str, state: str) -> None:
    crm.upload(f"A,{PAT}")  # While no row has two addresses, both columns are mapped to one field.
    crm.upload(f"A,{PAT},pat@home.example")
    import_text(crm.recipient.tenant, merge, "--confirm")

    (match,) = crm.object(email="pat@home.example")["matches"]

    assert (match["state"], crm.send()) == (state, set())


def test_second_address_survives_an_update_of_other_fields(crm: Crm) -> None:
    crm.upload("D,Di,Day,d@example.org,d@work.example")
    save_contacts(crm.recipient.tenant.id, {"D": {"city": "Bonn"}})
    crm.object(email="d@work.example")
    assert crm.send() == set()


def test_objection_follows_a_merge_and_then_a_new_address(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    crm.object(external_id="A")
    crm.upload(f"Z,{PAT}")
    crm.upload("Z,Pat,Lee,new@example.org")
    assert crm.send() == set()
    crm.upload("Y,Pat,Lee,new@example.org", "N,Pat,Lee,namesake@example.org")
    assert crm.send() == {"N"}


@pytest.mark.parametrize("kept", ["+49301234567,2 Low Rd,999", ",1 High St,12345"])
def test_objection_follows_a_name_with_a_phone_number_or_postal_address(crm: Crm, kept: str) -> None:
    crm.upload("A,Pat,Lee,,,+49301234567,1 High St,12345")
    crm.object(external_id="A")
    crm.upload(f"Z,PAT,Lée,,,{kept}", f"S,Sam,Lee,,,{kept}")
    assert crm.send() == {"S"}


def test_erasing_an_objector_after_a_merge_asks_again_and_erases_the_new_contact(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    objection = crm.object(external_id="A")
    crm.upload(f"Z,{PAT}")
    officer = crm.sign_in()
    url = f"{PAGES}{objection['id']}/erase/"

    offered = get_choices(officer.get(url), "contacts")
    page = submit_form(officer, url, contacts=offered)["Location"]
    crm.named()

    assert len(offered) == 2
    assert list_stored() == set()
    assert crm.read(objection)["status"] == "Completed"
    assert "We found 2 contacts for this person, and deleted their values and identifiers." in text_of(
        officer.get(page)
    )


def test_erasure_after_a_merge_notifies_the_partner_of_the_deleted_contact(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    crm.send()
    crm.upload(f"Z,{PAT}")

    refused = crm.post(status=409, kind="Erasure", external_id="Z")
    assert list_stored() == {"Z"}
    crm.post(kind="Erasure", external_id="Z", contacts=[each["number"] for each in refused["matches"]])

    assert crm.named() == [{"external_id": "A", "email": "p@example.org"}]


def test_import_skips_a_person_who_was_erased_after_the_crm_deleted_them(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    crm.upload()
    crm.post(kind="Erasure", external_id="A")

    assert crm.upload(f"Z,{PAT},,+49301234567").skipped == 1
    assert crm.upload("Y,Pat,Lee,,,+49301234567", "N,Pat,Lee").skipped == 1
    assert crm.send() == list_stored() == {"N"}


@pytest.mark.parametrize("name", ["Person,{}", ","])
def test_placeholder_address_links_and_names_no_one(crm: Crm, name: str) -> None:
    ids = {f"P{number}" for number in range(40)}
    crm.upload(*(f"{each},{name.format(each)},noemail@example.com" for each in ids))
    crm.send()

    assert crm.post(status=409, kind="Objection", email="noemail@example.com")["code"] == "SharedValue"
    crm.object(external_id="P0")

    assert crm.send() == ids - {"P0"}
    assert crm.named() == [{"external_id": "P0"}]
    crm.object(email="noemail@example.com", allow_shared=True)
    assert crm.send() == set()


def test_objector_with_a_placeholder_address_is_the_only_removal_row(crm: Crm, partner: PartnerAccount) -> None:
    columns = ["external_id", {"format": "change", "header": "op", "value": "a/c/r"}]
    terms = TERMS | {"only_changes": True, "key_column": "external_id", "columns": columns}
    ContractFactory.create(destination=crm.recipient.destination, account=partner, active=True, terms=terms)
    crm.upload(*(f"P{number},,,noemail@example.com" for number in range(40)))
    crm.send()
    crm.object(external_id="P0")
    assert crm.recipient.file_path(deliver(crm.recipient, crm.worker)).read_text() == "external_id,op\nP0,r\n"


def test_possible_matches_are_released_while_their_address_is_shared(crm: Crm) -> None:
    rows = [f"P{number},Person,{number},office@example.org" for number in range(10)]
    crm.upload(*rows[:9])
    crm.object(external_id="P0")
    assert crm.send() == set()
    crm.upload(*rows)
    assert len(crm.send()) == 9
    crm.upload(*rows[:9])
    assert crm.send() == set()


def test_erasure_does_not_skip_a_file_full_of_its_placeholder(crm: Crm) -> None:
    crm.upload("A,,,none@example.org")
    crm.post(kind="Erasure", external_id="A")
    crm.upload(*(f"P{number},,,none@example.org" for number in range(10)))
    assert len(crm.send()) == 10


def test_postal_notice_does_not_depend_on_field_keys(crm: Crm, partner: PartnerAccount) -> None:
    crm.upload("A,Pat,Lee,,,,1 High St,12345")
    run_as("api", rename_field, get_fields(crm.recipient.tenant.id)["family_name"], "surname")
    terms = TERMS | {"columns": ["surname", "street"]}
    ContractFactory.create(destination=crm.recipient.destination, account=partner, active=True, terms=terms)
    deliver(crm.recipient, crm.worker)

    crm.post(kind="Erasure", external_id="A")

    assert crm.named() == [{"surname": "Lee", "street": "1 High St"}]


def test_reused_id_leaves_the_stranger_out_until_a_decision_and_never_names_them(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    crm.send()
    request = crm.object(external_id="A")
    crm.upload("A,Sam,Roe,sam@example.org")
    assert crm.send() == set()
    assert crm.named() == [{"external_id": "A", "email": "p@example.org"}]

    crm.decide(request, "A", is_same_person=False)
    crm.upload("A,Sam,Roe,sam@example.org", f"Z,{PAT}")
    assert crm.send() == {"A"}

    crm.object(external_id="A")
    assert crm.named() == [{"external_id": "A", "email": "sam@example.org"}]


def test_only_match_is_not_erased_if_it_has_another_name_than_was_entered(crm: Crm) -> None:
    crm.upload("S,Sam,Lee,p@example.org")
    crm.post(kind="Erasure", name="Pat Lee", email="p@example.org")
    assert (list_stored(), crm.send()) == ({"S"}, set())


def test_erasure_waits_for_decisions_and_acts_on_them(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", f"D,{PAT}", "S,Sam,Lee,p@example.org")
    crm.send()
    request = crm.post(kind="Erasure", external_id="A", contacts=[])
    officer = crm.sign_in()
    page = f"{PAGES}{request['id']}/"
    assert [each["external_id"] for each in crm.named()] == ["A"]
    assert (crm.send(), list_stored()) == (set(), {"D", "S"})
    assert "2 contacts may be the person" in text_of(officer.get("/admin/attention/"))
    assert "and deleted its values and identifiers. 2 possible matches are left out until you decide." in text_of(
        officer.get(page)
    )

    for external_id, decision in (("D", "same"), ("S", "other")):
        assert crm.read(request)["status"] == "NeedsAttention"
        officer.post(page, {"contact": Contact.objects.get(external_id=external_id).id, "decision": decision})

    assert [each["external_id"] for each in crm.named()] == ["D"]
    assert crm.send() == list_stored() == {"S"}
    assert crm.read(request)["status"] == "Completed"
    assert crm.decide(request, "S", is_same_person=True, status=409)["code"] == "AlreadyDecided"


def test_rejection_drops_what_was_linked_only_through_the_contact(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", "S,Sam,Lee,p@example.org,,+49301234567", "T,Sam,Lee,,,+49301234567", f"U,{PAT}")
    request = crm.object(email="p@example.org")
    assert (crm.send(), crm.named()) == (set(), [])

    crm.decide(request, "S", is_same_person=False)
    crm.upload(f"A,{PAT}", "S,Sammy,Lee,p@example.org", "T,Sam,Lee,,,+49301234567", f"U,{PAT}")

    assert crm.send() == {"S", "T"}


def test_rejected_namesake_stays_released(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", f"N,{PAT}")
    crm.decide(crm.object(external_id="A"), "N", is_same_person=False)
    crm.upload(f"A,{PAT}", f"N,{PAT},,+49301234567")
    assert crm.send() == {"N"}


@pytest.mark.parametrize(("kind", "stored"), [("Objection", {"T", "Z"}), ("Erasure", {"T"})])
def test_rejected_relative_with_a_new_id_is_not_taken_for_a_nameless_person(
    crm: Crm, kind: str, stored: set[str]
) -> None:
    crm.upload("A,,,lees@example.org", "S,Sam,Lee,lees@example.org")
    request = crm.post(kind=kind, external_id="A", contacts=[Contact.objects.get(external_id="A").id])
    crm.decide(request, "S", is_same_person=False)

    crm.upload("T,Sam,Lee,lees@example.org")
    crm.upload("T,Sam,Lee,lees@example.org", "Z,,,lees@example.org")

    assert (list_stored(), crm.send()) == (stored, set())
    crm.decide(request, "T", is_same_person=False)
    assert crm.send() == {"T"}


def test_objector_is_left_out_when_their_id_returns_from_a_rejected_stranger(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    request = crm.object(external_id="A")
    crm.upload("A,Sam,Roe,sam@example.org")
    crm.decide(request, "A", is_same_person=False)
    assert crm.send() == {"A"}

    crm.upload(f"A,{PAT}")

    assert crm.send() == set()
    crm.decide(request, "A", is_same_person=True)
    assert crm.named() == []


def test_objector_is_left_out_when_merged_into_a_rejected_contact(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", "S,Sam,Lee,p@example.org")
    crm.decide(crm.object(external_id="A"), "S", is_same_person=False)
    crm.upload(f"S,{PAT}")
    assert crm.send() == set()


@pytest.mark.parametrize("was_deleted", [False, True])
def test_rejected_contact_that_gains_the_objectors_email_address_is_left_out(crm: Crm, *, was_deleted: bool) -> None:
    pat = f"A,{PAT},pat@example.org"
    crm.upload(pat, "S,Sam,Lee,p@example.org")
    request = crm.object(external_id="A")
    crm.decide(request, "S", is_same_person=False)
    if was_deleted:
        crm.upload(pat)
    crm.upload(pat, "S,Sam,Lee,p@example.org,sam@example.org")
    assert crm.send() == {"S"}

    if was_deleted:
        crm.upload(pat)
    crm.upload(pat, "S,Sam,Lee,p@example.org,pat@example.org")
    assert crm.send() == set()
    assert {match["state"] for match in crm.read(request)["matches"]} == {"Confirmed", "Possible"}

    crm.decide(request, "S", is_same_person=False)
    crm.upload(pat, "S,Sam,Lee,p@example.org,pat@example.org,+49301234567")
    assert crm.send() == {"S"}


def test_placeholder_does_not_make_the_earlier_holder_of_an_id_the_same_person(crm: Crm) -> None:
    others = [f"P{number},Person,{number},noemail@example.com" for number in range(10)]
    crm.upload("A,Sam,Roe,noemail@example.com,sam@example.org", *others)
    crm.send()
    crm.upload("A,Pat,Lee,noemail@example.com", *others)

    crm.post(kind="Erasure", external_id="A")

    assert crm.named() == []


def test_only_match_is_not_erased_if_it_has_another_id_than_was_entered(crm: Crm) -> None:
    crm.upload("S,Sam,Lee,p@example.org")
    crm.post(kind="Erasure", external_id="A", email="p@example.org")
    assert (list_stored(), crm.send()) == ({"S"}, set())


def test_spreadsheet_error_is_not_another_name(crm: Crm) -> None:
    crm.upload("A,Pat,Lee")
    crm.object(external_id="A")
    crm.upload("A,#N/A,#N/A")
    assert crm.send() == set()


def test_chain_of_referrals_ends_after_twenty_links(crm: Crm) -> None:
    crm.upload(*(f"P{number},,,{number}@example.org,{number + 1}@example.org" for number in range(30)))
    request = crm.object(external_id="P0")
    # The objector, twenty links, and a possible match that holds the last learned address.
    assert crm.send() == {f"P{number}" for number in range(22, 30)}
    assert "no more contacts are linked" in text_of(crm.sign_in().get(f"{PAGES}{request['id']}/"))


def test_possible_match_ends_when_its_deleted_id_returns_with_other_values(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", "S,Sam,Lee,p@example.org", "D,Di,Day")
    crm.object(external_id="A")
    crm.upload(f"A,{PAT}", "D,Di,Day")

    crm.upload(f"A,{PAT}", "S,Nia,New,n@example.org", "D,Di,Day")

    assert crm.send() == {"S", "D"}


def test_objection_that_races_an_import_neither_waits_nor_misses_a_contact(crm: Crm) -> None:
    crm.upload(f"A,{PAT}")
    tenant_id = crm.recipient.tenant.id
    pat = {"given_name": "Pat", "family_name": "Lee", "email": "p@example.org"}

    with changing_contacts(tenant_id) as linker:  # on another connection than the API's
        ContactWriter(tenant_id, DEFAULT_OPTIONS, linker).save([Change("Z", pat)])
        assert len(crm.object(external_id="A")["matches"]) == 1

    assert crm.send() == set()


def test_objection_does_not_wait_for_a_file_of_objections(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", "C,Cy,Cox", "D,Di,Day")
    tenant = crm.recipient.tenant

    with transaction.atomic():  # on another connection than the API's
        record_objections(tenant.id, [(PrivacyRequest(tenant=tenant, kind="Objection"), Subject(external_id="C"))])
        crm.object(external_id="A")

    assert crm.send() == {"D"}


def test_batch_of_objections_records_the_valid_ones_once(crm: Crm) -> None:
    crm.upload(f"A,{PAT}", "C,Cy,Cox,,,+49301234567", "D,Di,Day")
    crm.send()
    subjects = Subject(email="p@example.org"), Subject(email="n/a"), Subject(phone="030 1234567", country="DE")
    batch = [(PrivacyRequest(tenant=crm.recipient.tenant, kind="Objection"), each) for each in subjects]

    for _ in range(2):
        errors = run_as("api", record_objections, crm.recipient.tenant.id, batch)
        assert [error and str(error) for error in errors] == [None, "Enter a valid email address.", None]

    assert crm.send() == {"D"}
    assert sorted(each["external_id"] for each in crm.named()) == ["A", "C"]


def test_search_by_name_tells_namesakes_apart(crm: Crm) -> None:
    crm.upload("A,Pat,Lee,,,,1 High St,SW1A 1AA", "N,Pat,Lee,n@example.org,,,2 Low Rd,12345")
    officer = crm.sign_in()

    def search(**form: str) -> str:
        return text_of(officer.post(f"{PAGES}search/", form))

    assert all(each in search(name="lee pat") for each in ("1 High St", "2 Low Rd", "n@example.org"))
    for page in (search(name="Pat Lee", postal_code="sw1a1aa"), search(postal_code="SW1A 1AA")):
        assert ("1 High St" in page, "2 Low Rd" in page, "Record objection" in page) == (True, False, False)
    assert "Record objection" in search(external_id="A", postal_code="sw1a1aa")
    assert "Enter a name, postal code" in search(street="1 High St")


def test_entered_id_with_another_name_is_left_out_but_not_named(crm: Crm) -> None:
    crm.upload("A,Sam,Roe,sam@example.org")
    crm.send()
    request = crm.object(external_id="A", name="Pat Lee")
    assert (crm.send(), crm.named()) == (set(), [])
    crm.decide(request, "A", is_same_person=False)
    assert crm.send() == {"A"}
