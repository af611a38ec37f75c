"""A list of phone numbers or email addresses also leaves out text fields, and numbers that have the wrong country."""

import pytest

from exports.models import Contact, ListEntry
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.factories import ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.people import list_ids, receive, update, upload

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

NAME = "Do not call"
NUMBERS_AS_TEXT = ("ID,Contact number", "ann,+44 113 496 0002", "bo,+44 113 496 0003")


@pytest.fixture
def shop(partner, local_worker):
    return LetterShop(partner, local_worker, {}, columns=["external_id"])


def fill(shop, content, *arguments):
    import_text(shop.tenant, content, "--list", NAME, "--confirm", *arguments, command="import_list")


@pytest.mark.soak_except(
    "phone-+441134960002-lines0-True",
    "phone-+12079460958-lines2-True",
    "phone-+79161234567-lines3-False",
    "phone-+36301234567-lines5-False",
    "phone-+27111234567-lines6-True",
    "email*False",
)
@pytest.mark.parametrize("is_list_first", [True, False])
@pytest.mark.parametrize(
    ("kind", "entry", "lines"),
    [
        ("phone", "+441134960002", NUMBERS_AS_TEXT),
        ("phone", "+441134960002", ("ID,Notes", "ann,0113 496 0002", "bo,01134960002")),
        ("phone", "+12079460958", ("ID,Phone,Country", "ann,(207) 946-0958,", "bo,020 7946 0958,GB")),
        ("phone", "+79161234567", ("ID,Notes", "ann,8 (916) 123-45-67", "bo,8 (916) 123-45-68")),
        ("phone", "+441134960002", ("ID,Notes", "ann,\u202a+44\u00a0113 496\u20110002\u202c", "bo,none")),
        ("phone", "+36301234567", ("ID,Notes", "ann,06 30 123 4567", "bo,06 30 123 4568")),
        ("phone", "+27111234567", ("ID,Notes", "ann,011 123 4567", "bo,011 123 4568")),
        ("phone", "+441134960002", ("ID,Notes", "ann,07700 900123 | 0113 496 0002", "bo,07700 900124 | 0113 496 0003")),
        ("email", "ann@example.org", ("ID,Notes", "ann,ANN@example.org", "bo,bo@example.org")),
    ],
)
def test_list_leaves_out_a_mention(shop, kind, entry, lines, is_list_first):
    if not is_list_first:
        upload(shop, *lines, default_country="GB")
    ListFactory.create(tenant=shop.tenant, name=NAME, kind=kind, content=f"{entry}\n")
    if is_list_first:
        upload(shop, *lines, default_country="GB")

    assert receive(shop, not_on(NAME, kind)) == {"bo"}


@pytest.mark.parametrize(("count", "are_sent"), [(9, False), (10, True)])
def test_mention_that_ten_contacts_share_leaves_nobody_out(shop, count, are_sent):
    donors = [f"donor{n},,jane@charity.example" for n in range(count)]
    upload(shop, "ID,Email,Notes", *donors, "jane,jane@charity.example,Import", "bo,,Web")
    ListFactory.create(tenant=shop.tenant, name=NAME, kind="email", content="jane@charity.example\n")

    assert receive(shop, not_on(NAME, "email")) == list_ids(*donors * are_sent, "bo")


def test_someone_else_releases_a_mention_also_after_the_next_file(shop):
    upload(shop, *NUMBERS_AS_TEXT)
    target = ListFactory.create(tenant=shop.tenant, name=NAME, content="+441134960002\n")
    manager = shop.sign_in_as("Contact managers")
    assert "Near matches among them 1" in text_of(manager.get(f"/admin/lists/{target.id}/"))
    url = f"/admin/lists/{target.id}/near-matches/"
    assert "A listed number is in a text field" in text_of(manager.get(url))

    manager.post(url, {"contact": Contact.objects.get(external_id="ann").id})
    fill(shop, "+441134960002\n+441134960009\n")

    assert receive(shop, not_on(NAME)) == {"ann", "bo"}


def test_mention_ends_with_its_value_or_its_entry(shop):
    upload(shop, "ID,Notes", "ann,0113 496 0002", "bo,0113 496 0003", "cy,0113 496 0004")
    ListFactory.create(tenant=shop.tenant, name=NAME, content="+441134960002\n+441134960003\n+441134960004\n")

    update(shop, "ID,Notes", "ann,none")
    fill(shop, "phone,change\n+441134960003,delete\n")

    assert receive(shop, not_on(NAME)) == {"ann", "bo"}


def test_entry_without_digits_gains_them_from_the_next_file(shop):
    upload(shop, "ID,Notes", "ann,0113 496 0002", "bo,none")
    target = ListFactory.create(tenant=shop.tenant, name=NAME, content="+441134960002\n")
    ListEntry.objects.update(digits_hash=None)

    fill(shop, "+441134960002\n")

    target.refresh_from_db()
    assert (target.size, ListEntry.objects.exclude(digits_hash=None).count()) == (1, 1)
    assert receive(shop, not_on(NAME)) == {"bo"}
