"""A placeholder in a file of objections is ignored, however many contacts have it."""

from random import Random
from string import ascii_lowercase
from unittest.mock import patch

import pytest

from exports.contacts.matching import directory
from exports.contacts.store import save_contacts
from exports.privacy.subjects import MAX_MATCHES
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import LetterShop
from tests.support.people import post, receive

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PLACEHOLDER = "noemail@example.com"


def make_person(number):
    random = Random(number)  # noqa: S311 - only test data
    given, family, street = ("".join(random.choices(ascii_lowercase, k=8)).capitalize() for _ in range(3))
    address = {"street": f"{street}weg 1", "postal_code": str(10_000 + number)}
    return {"given_name": given, "family_name": family, "email": PLACEHOLDER, **address}


@pytest.mark.parametrize("sharers", ["have it", "once had it"])
def test_rest_of_the_row_counts_and_no_sharer_is_loaded(partner, local_worker, sharers):
    people = {str(number): make_person(number) for number in range(MAX_MATCHES + 1)}
    shop = LetterShop(partner, local_worker, people, columns=["external_id"])
    if sharers == "once had it":
        save_contacts(shop.tenant.id, {key: {"email": ""} for key in people})
    rows = [people["7"].keys(), people["7"].values(), *(make_person(number).values() for number in range(900, 920))]

    with patch.object(directory, "make_record", wraps=directory.make_record) as loaded:
        import_text(shop.tenant, "".join(",".join(row) + "\n" for row in rows), command="import_objections")

    assert loaded.call_count == 1
    assert receive(shop) == people.keys() - {"7"}
    assert post(shop, "privacy-requests/", kind="Objection", email=PLACEHOLDER).json()["code"] == "SharedValue"
    assert post(shop, "privacy-requests/", kind="Objection", email=PLACEHOLDER, allow_shared=True).status_code == 400
