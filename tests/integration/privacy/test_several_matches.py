"""An erasure with several matches is refused, but a stand-in leaves them out until it is repeated."""

from unittest.mock import patch
from uuid import uuid4

import pytest

from exports.contacts.store import save_contacts
from exports.models import Contact, PrivacyRequest, RequestKind, RequestStatus
from exports.privacy.requests import Decisions, lift_request, record_request
from exports.privacy.subjects import Subject
from tests.support.constants import ALIASES
from tests.support.people import list_stored, post, receive, record_in_console

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HOME = "home@example.org"


@pytest.fixture
def numbers(letter_shop):
    contacts = {"ann": {"given_name": "Ann", "email": HOME}, "max": {"given_name": "Max", "email": HOME}, "bo": {}}
    save_contacts(letter_shop.tenant.id, contacts)
    return dict(Contact.objects.values_list("external_id", "id"))


def erase(shop, **body):
    return post(shop, "privacy-requests/", kind="Erasure", email=HOME, **body).status_code


def test_matches_are_left_out_until_the_repeat_decides(letter_shop, numbers):
    request_id = str(uuid4())
    assert [erase(letter_shop, id=request_id), erase(letter_shop, id=request_id), erase(letter_shop)] == [409] * 3
    stand_in = PrivacyRequest.objects.get()
    assert stand_in.status is RequestStatus.NEEDS_ATTENTION
    assert (list_stored(), receive(letter_shop)) == ({"ann", "max", "bo"}, {"bo"})

    assert erase(letter_shop, id=request_id, contacts=[numbers["ann"]], rejected_contacts=[numbers["max"]]) == 201

    assert str(PrivacyRequest.objects.get(lifted_at=None).id) == request_id
    assert list_stored() == receive(letter_shop) == {"max", "bo"}


def test_stand_in_that_has_erased_someone_stays(letter_shop, numbers):
    erase(letter_shop)
    stand_in = PrivacyRequest.objects.get()
    post(letter_shop, f"privacy-requests/{stand_in.id}/decisions/", contact=numbers["ann"], is_same_person=True)

    assert erase(letter_shop, contacts=[numbers["max"]]) == 201

    assert PrivacyRequest.objects.filter(lifted_at=None).count() == 2


@pytest.mark.usefixtures("numbers")
def test_lifted_stand_in_gets_a_successor_which_the_console_replaces(letter_shop):
    erase(letter_shop)
    lift_request(PrivacyRequest.objects.get(), "user:pia", "A mistake.")

    assert erase(letter_shop) == 409
    assert PrivacyRequest.objects.filter(lifted_at=None).count() == 1

    repeat = record_in_console(letter_shop, "Erasure", email=HOME)
    assert PrivacyRequest.objects.get(lifted_at=None) == repeat


def test_repeat_that_fails_lifts_nothing(letter_shop, numbers):
    erase(letter_shop)
    repeat = PrivacyRequest(tenant=letter_shop.tenant, kind=RequestKind.ERASURE, created_by="user:pia")

    with patch("exports.privacy.requests.erase_person", side_effect=OSError), pytest.raises(OSError):  # noqa: PT011
        record_request(repeat, Subject(email=HOME), Decisions([numbers["ann"]]))

    assert PrivacyRequest.objects.get().lifted_at is None
