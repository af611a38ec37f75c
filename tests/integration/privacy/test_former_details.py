"""She objects with what a partner was sent, although her contact has other details by now."""

import pytest

from exports.choices import ListKind
from exports.contacts.store import save_contacts
from exports.imports.applying.rehashing import rehash_contacts
from exports.models import Contact, ContactField, ContactStore
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ListFactory, TenantFactory
from tests.support.lists import not_on
from tests.support.people import LETTER, NEW_ADDRESS, read, receive, record_by_file, record_in_console, record_over_rest

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

NUMBER = {"phone": "+44 113 496 0002"}
NEW_NUMBER = {"phone": "+44 7400 123456"}
ANN = {"given_name": "Ann", "family_name": "Adler"}
BO = {"given_name": "Bo", "family_name": "Berg"}
HOME = {"street": "12 Mill Road", "postal_code": "06457"}
NEW_HOME = {"street": "9 Pine Drive", "postal_code": "94110"}


def save(shop, **contacts):
    save_contacts(shop.tenant.id, contacts)


def list_matches(shop, request):
    return {match["external_id"]: (match["state"], match["basis"]) for match in read(shop, request)["matches"]}


@pytest.mark.soak_except("FormerAddress-record_by_file", "FormerPhone-record_in_console")
@pytest.mark.parametrize("record", [record_over_rest, record_in_console, record_by_file])
@pytest.mark.parametrize("basis", ["FormerAddress", "FormerPhone"])
def test_former_detail_leaves_her_out_without_confirming_her(letter_shop, record, basis):
    details, reason = {"FormerAddress": (LETTER, "name and postal address"), "FormerPhone": (NUMBER, "phone")}[basis]
    save(letter_shop, ann=ANN | HOME | NUMBER, bo=BO, namesake=ANN | {"street": "1 Dock Lane", "postal_code": "70010"})
    save(letter_shop, ann=NEW_HOME | NEW_NUMBER, bo=HOME)

    request = record(letter_shop, **details)

    assert list_matches(letter_shop, request) == {"ann": ("Possible", basis)}
    page = letter_shop.sign_in_as("Privacy officers").get(f"/admin/privacy-requests/{request.id}/")
    assert f"Once had the {reason}" in text_of(page)
    assert "Found in" not in text_of(page)
    assert receive(letter_shop) == {"bo", "namesake"}


def test_former_details_are_nobody_elses_and_on_no_list(letter_shop):
    save(letter_shop, ann=ANN | HOME | NUMBER)
    save(letter_shop, ann=NEW_HOME | NEW_NUMBER)
    record_over_rest(letter_shop, **LETTER | {"name": "Tom Young"})
    returned = "name,street,postal_code\nAnn Adler,12 Mill Road,06457\n"
    ListFactory.create(tenant=letter_shop.tenant, name="Returned", kind=ListKind.NAME_POSTAL, content=returned)
    ListFactory.create(tenant=letter_shop.tenant, name="Do not call", content="+441134960002\n")

    assert receive(letter_shop, not_on("Returned", "name_postal"), not_on("Do not call")) == {"ann"}


def test_number_alone_confirms_nobody_while_a_former_holder_is_left_out(letter_shop):
    save(letter_shop, ann=ANN | NUMBER, bo=BO)
    save(letter_shop, ann=NEW_NUMBER, bo=NUMBER)

    request = record_over_rest(letter_shop, **NUMBER)

    assert list_matches(letter_shop, request) == {"ann": ("Possible", "FormerPhone"), "bo": ("Possible", "Ambiguous")}


def test_former_holder_is_only_listed_if_she_is_found_by_name(letter_shop):
    save(letter_shop, ann=ANN, bo=BO | NUMBER)
    save(letter_shop, ann=NUMBER, bo=NEW_NUMBER)

    request = record_over_rest(letter_shop, name="Ann Adler", **NUMBER)

    expected = {"ann": ("Confirmed", "OnlyMatch"), "bo": ("Former", "UnlikelyFormerPhone")}
    assert list_matches(letter_shop, request) == expected


def test_former_holder_with_another_name_does_not_hide_her_namesake(letter_shop):
    save(letter_shop, ann=ANN | HOME, bo=BO | NUMBER)
    save(letter_shop, bo=NEW_NUMBER)

    request = record_over_rest(letter_shop, **NEW_ADDRESS, **NUMBER)

    assert list_matches(letter_shop, request) == {"ann": ("Possible", "Namesake"), "bo": ("Possible", "FormerPhone")}


def test_namesake_is_left_out_although_many_have_had_her_number(letter_shop):
    colleagues = {f"colleague{n}": BO | NUMBER for n in range(5)}
    save(letter_shop, ann=ANN | NUMBER, **colleagues)
    save(letter_shop, **dict.fromkeys(["ann", *colleagues], NEW_NUMBER))

    request = record_over_rest(letter_shop, name="Ann Adler", **NUMBER)

    expected = dict.fromkeys(colleagues, ("Former", "UnlikelyFormerPhone")) | {"ann": ("Possible", "Namesake")}
    assert list_matches(letter_shop, request) == expected


def test_detail_that_returns_is_no_longer_former():
    tenant = TenantFactory.create()
    for values in (ANN | HOME | NUMBER, NEW_HOME | NEW_NUMBER, HOME | NUMBER):
        save_contacts(tenant.id, {"ann": values})

    ann = Contact.objects.get()
    assert (len(ann.former_phone_hashes), len(ann.former_postal_hashes)) == (1, 1)
    assert ann.phone_hashes != ann.former_phone_hashes
    assert [ann.full_name_hash ^ ann.address_hash] != ann.former_postal_hashes


def test_contact_is_flagged_if_its_id_may_have_been_someone_elses():
    tenant = TenantFactory.create()
    no_name = dict.fromkeys(ANN, "")
    histories = {
        "marries": (ANN, {"family_name": "Berg"}),
        "loses her name": (ANN, no_name),
        "returns without having had a name": (NUMBER, NUMBER),
        "returns with another name": (ANN, BO),
        "returns": (ANN, ANN),
        "moves": (ANN | HOME | NUMBER, NEW_HOME | NEW_NUMBER),
        "gains a name": (NUMBER, ANN),
    }
    save_contacts(tenant.id, {key: before for key, (before, _after) in histories.items()})
    for key in histories:
        if key.startswith("returns"):
            delete(tenant, key)
    save_contacts(tenant.id, {key: after for key, (_before, after) in histories.items()})
    save_contacts(tenant.id, {"marries": ANN})  # The flag stays.

    assert {str(contact) for contact in Contact.objects.filter(may_be_reused=True)} == set(list(histories)[:4])


def test_new_role_of_a_field_changes_no_history():
    tenant = TenantFactory.create()
    save_contacts(tenant.id, {"ann": ANN | HOME})
    name_before = Contact.objects.get().full_name_hash
    ContactField.objects.filter(key="given_name").update(role="")
    ContactStore.objects.update(hashed_revision=None)

    rehash_contacts(report=lambda _: None)

    ann = Contact.objects.get()
    assert ann.full_name_hash != name_before
    assert (ann.may_be_reused, ann.former_postal_hashes) == (False, [])
