"""People who write by post are found by their name and address: on a list, in a file of objections, and one by one."""

import pytest

from exports.models import Contact
from tests.support.constants import ALIASES
from tests.support.factories import ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.people import LETTER, import_objections, post, receive, record_in_console

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

ADLERS = {"family_name": "Adler", "street": "12 Mill Road", "postal_code": "06457"}
CONTACTS = {
    "ann": ADLERS | {"given_name": "Ann"},
    "anna": ADLERS | {"given_name": "Anna"},
    "bo": {"given_name": "Bo", "family_name": "Berg", "street": "3 Elm Street", "postal_code": "10001"},
}


@pytest.fixture
def shop(partner, local_worker):
    return LetterShop(partner, local_worker, CONTACTS, columns=["external_id"], check_size_change=False)


def test_postal_list_leaves_out_its_entry(shop):
    content = "name,street,postal_code\nBo Berg,3 Elm St,10001\n"
    ListFactory.create(tenant=shop.tenant, name="Returns", kind="name_postal", content=content)

    assert receive(shop, not_on("Returns", "name_postal")) == {"ann", "anna"}


def test_file_of_objections_leaves_out_its_row(shop):
    import_objections(shop, "name,street,postal_code", "Bo Berg,3 Elm St,10001")

    assert receive(shop) == {"ann", "anna"}


def test_similar_contact_is_left_out_until_someone_decides(shop):
    request = record_in_console(shop, **LETTER)
    assert receive(shop) == {"bo"}

    anna = Contact.objects.get(external_id="anna")
    post(shop, f"privacy-requests/{request.id}/decisions/", contact=anna.id, is_same_person=False)
    assert receive(shop) == {"anna", "bo"}


def test_access_request_gets_only_the_persons_own_data(shop):
    answer = post(shop, "privacy-requests/personal-data/", external_id="ann").content.decode()

    assert "12 Mill Road" in answer
    assert "Anna" not in answer
