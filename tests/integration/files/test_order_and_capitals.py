"""Tests a file's order, repaired capitals and control characters by the bytes at the partner."""

import csv
import io

import pytest

from exports.choices import FieldRole
from exports.contacts.store import save_contacts
from exports.models import ContactField
from tests.support.factories import ContactFieldFactory
from tests.support.layouts import FIXED_WIDTH
from tests.support.letter_shop import LetterShop

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


@pytest.fixture
def make_shop(partner, local_worker):
    """Return a function that makes a partner of one column. The contacts' IDs are in the order of `values`."""

    def make_shop(values, column, *, role="", **terms):
        shop = LetterShop(partner, local_worker, {}, **{"columns": [column], "header": False} | terms)
        key = column["field"]
        if not ContactField.objects.filter(tenant=shop.tenant, key=key).exists():
            ContactFieldFactory.create(tenant=shop.tenant, key=key, type="text")
        give_role(shop, key, role)
        save_contacts(shop.tenant.id, {f"{number:02}": {key: value} for number, value in enumerate(values)})
        return shop

    return make_shop


def give_role(shop, key, role):
    fields = ContactField.objects.filter(tenant=shop.tenant)
    fields.filter(role=role).update(role="")
    fields.filter(key=key).update(role=role)


def receive(shop, encoding="utf-8"):
    job = shop.export()
    job.refresh_from_db()
    return [cell for (cell,) in csv.reader(io.StringIO(shop.read_files()[job.expected_file_name].decode(encoding)))]


NUMBERS = ["1", "1A", "2", "03", "9b", "10", "10-2", "10-12", "19", "100", "1200", "10500"]


@pytest.mark.parametrize(
    ("role", "values"),
    [
        ("family_name", ["O'Brien", "O\u2019Connor", "O'Dell"]),
        ("family_name", ["Lee-Adams", "Lee\u2011Baker", "Lee-Cole", "van\u00a0Aalst", "van der Berg"]),
        ("house_number", NUMBERS),
        ("street", ["9 Oak Road", "10 Elm Road", "Mühlweg 2", "Mühlweg 10", "Mühlweg A", "Mühlweger Allee 1"]),
        ("street", ["Flat 2, 9 Mill Road", "Flat 2, 10 Mill Road", "Flat 3", "Flat 10 (rear)", "Мира 2", "Мира 10"]),
        ("postal_code", ["01234", "10", "2", "LS10 1AA", "LS2 1AA"]),
        ("company", ["20th Century", "3M"]),
    ],
)
def test_text_sorts_as_a_reader_sees_it(make_shop, role, values):
    shop = make_shop(reversed(values), {"field": "notes"}, role=role, order=["notes"])

    assert receive(shop) == values


@pytest.mark.parametrize(
    ("column", "expected"),
    [
        ({}, ["Atlantis", "france", "Germany", "Österreich", "Spain", "Switzerland", ""]),
        ({"format": "normalized"}, ["AT", "CH", "DE", "ES", "FR", "", ""]),
        ({"format": "country_or_default", "value": "BE"}, ["AT", "BE", "CH", "DE", "ES", "FR", ""]),
    ],
)
def test_countries_sort_as_they_are_sent(make_shop, column, expected):
    countries = ["", "Switzerland", "Spain", "Österreich", "Germany", "france", "Atlantis"]

    assert (
        receive(make_shop(countries, {"field": "country"} | column, order=["country"], max_invalid_percent=100))
        == expected
    )


@pytest.mark.parametrize(
    ("terms", "values", "expected"),
    [
        ({"encoding": "ascii"}, ["Jung", "Иванов", "Émile", "Zorn"], ["Emile", "Ivanov", "Jung", "Zorn"]),
        ({"line_breaks": "space"}, ["Mill\nYard", "Mill Road"], ["Mill Road", "Mill Yard"]),
    ],
)
def test_respelled_text_sorts_as_it_is_sent(make_shop, terms, values, expected):
    assert receive(make_shop(values, {"field": "notes"}, order=["notes"], **terms)) == expected


@pytest.mark.parametrize(
    ("role", "values"),
    [
        ("street", ["PO Box 12", "900 Main St NW, Apt 3", "NW 5 Road", "Via Po 7", "3 Newton Row", "Seçil Sokak 4"]),
        ("address_line_2", ["PO Box 12"]),
        ("full_name", ["John Smith III", "Ann Ivey", "Tuong Vi", "Nguyen Van An", "Mr and Mrs Lee"]),
        ("family_name", ["Smith III", "Po", "Vi"]),
        ("given_name", ["Vi", "Iv", "An"]),
        ("company", ["Acme GmbH & Co. KG", "Bank of Ireland", "For Good LLC", "Agfa"]),
        ("city", ["Frankfurt am Main", "Neustadt an der Aisch", "Stoke-on-Trent", "Am Mellensee", "Big Sur"]),
        ("region", ["NY", "NSW", "Uri", "Isle of Wight"]),
        ("postal_code", ["1012 AB"]),
        ("", ["Po Box Am Main Gmbh"]),
    ],
)
def test_repair_knows_the_words_of_each_role(make_shop, role, values):
    broken = [change(value) for change in (str.upper, str.lower) for value in values]

    assert receive(make_shop(broken, {"field": "notes", "letter_case": "repair"}, role=role)) == values * 2


@pytest.mark.parametrize(
    ("column", "terms", "before", "after"),
    [
        ({"letter_case": "repair"}, {}, ["10 Nw", "9 Nw"], ["10 NW", "9 NW"]),
        ({}, {"order": ["notes"]}, ["10 NW", "9 NW"], ["9 NW", "10 NW"]),
    ],
)
def test_next_file_follows_a_new_role(make_shop, column, terms, before, after):
    shop = make_shop(["10 NW", "9 NW"], {"field": "notes"} | column, **terms)
    assert receive(shop) == before

    give_role(shop, "notes", FieldRole.STREET)

    assert receive(shop) == after


@pytest.mark.parametrize("encoding", ["utf-8", "latin-1", "windows-1252"])
def test_control_character_in_a_fixed_width_is_a_space_in_every_encoding(make_shop, encoding):
    values = [f"Sæ{control}bø" for control in "\u2028\u2029\x85\x81\x96\n"]
    width = len("Sæ bø".encode(encoding))

    shop = make_shop(values, {"field": "notes", "width": width}, encoding=encoding, **FIXED_WIDTH)

    assert receive(shop, encoding) == ["Sæ bø"] * len(values)
