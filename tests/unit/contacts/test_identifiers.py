"""Different spellings of an identifier have the same hash, and different identifiers do not."""

from collections import defaultdict
from collections.abc import Callable
from itertools import chain

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from exports.choices import IdentifierKind
from exports.contacts.matching.details import Details
from exports.contacts.matching.directory import make_record
from exports.contacts.matching.emails import find_emails
from exports.contacts.matching.identifiers import Hasher
from exports.contacts.matching.records import find_common_kinds
from exports.contacts.phones import find_phones, list_forms

HASHER = Hasher(b"key")


@pytest.mark.parametrize(
    "text",
    [
        "P@Example.org",
        "p@example.org\u200b",
        "\ufeffp@exam\u00adple.org",
        "'p@example.org'",
        "\u2018p@example.org\u2019",
        '"p"@example.org',
        "Pat <p@example.org>",
        "[p@example.org].",
        "MAILTO:p@example.org?subject=Stop",
        "p\uff20example.org",
    ],
)
def test_email_is_found_in_any_wrapping(text: str) -> None:
    assert find_emails(text) == ["p@example.org"]


def test_emails_keep_apostrophes_and_have_ascii_domains() -> None:
    found = find_emails("o'brien@MÜLLER.example; b@xn--mller-kva.example ::: none, @, c@")

    assert found == ["o'brien@xn--mller-kva.example", "b@xn--mller-kva.example"]


def test_every_phone_number_in_a_cell_is_found() -> None:
    assert find_phones("030 1234567 (office), +44 20 7946 0958", "DE") == ["+49301234567", "+442079460958"]


def test_phone_number_has_its_other_national_forms() -> None:
    assert list_forms("+5511987654321") == ["+5511987654321", "+551187654321"]
    assert list_forms("+551187654321") == ["+551187654321", "+5511987654321"]
    assert list_forms("+5511923456789") == ["+5511923456789"]  # without the 9, it would be someone's landline
    assert list_forms("+5491123456789") == ["+5491123456789", "+541123456789"]
    assert find_phones("+52 1 55 1234 5678") == find_phones("55 1234 5678", "MX") == ["+525512345678"]


def hash_address(lines: str, postal_code: str = "12345") -> int | None:
    """Hash an address whose street, house number and second line are separated by `|`."""
    street, number, second_line, *_ = *lines.split("|"), "", ""
    details = Details(street=street, house_number=number, address_line_2=second_line, postal_code=postal_code)
    return HASHER.identify(details).address_hash


SPELLINGS_OF_ADDRESSES = [
    ["12 Mill Road", "12 MILL RD.", "Mill Rd|12", "12, Mill Road", "12 Mill Rd|12", "Mill Road|No. 12"],
    ["13 Mill Road", "Mill Road|13.0", "13 Mill Rd, Middletown, NY 10940"],
    ["12 Mill Rd Ste 400", "12 Mill Road||Suite 400, 4th Floor"],
    ["12 Mill Road||Suite 400, 5th Floor"],
    ["12 Mill Rd Unit 10005"],
    ["12a Mill Road", "12 A Mill Rd", "Mill Rd|12 a"],
    [
        "Flat 4, 12 Mill Road",
        "12 Mill Rd Apt 4",
        "12 Mill Rd #4",
        "12 Mill Rd||Apt. #4",
        "12 Mill Rd||4",
        "4/12 Mill Rd",
        "Apt 4||12 Mill Road",
        "Apt 4 12 Mill Rd",
        "12 Mill Rd 4",
        "12 Mill Rd Apt 4||c/o J Berg",
        "12 Mill Rd Apt 4, New York, NY 10005",
        "12 Mill Rd\nSuite 4",
    ],
    ["12 Mill Rd Apt 5"],
    ["12 Mill Rd, 4th Floor", "12 Mill Rd Fl 4", "Floor 4, 12 Mill Rd"],
    ["1/12 Mill St", "1 - 12 Mill St.", "1/12, Mill St"],
    ["11/2 Mill St"],
    ["112 Mill St", "112 Mill Street"],
    ["12 West 5th Avenue", "12 W 5 Ave", "W Fifth Av|12"],
    ["12 E 5th Ave"],
    ["12 Avenue St Jean", "12 av. Saint-Jean"],
    ["12 Avenue St Paul"],
    ["Rose Cottage, Mill Lane", "Mill Ln|Rose Cottage", "Rose Cottage||Mill Lane"],
    ["Ivy Cottage, Mill Lane"],
    ["P.O. Box 12", "PO Box 12", "Post Office Box 12", "Box 12"],
    ["Hauptstraße 5a", "Hauptstr. 5 A", "Haupt-Str.5a", "Hauptstrasse|5 a", "Haupt Strasse Nr. 5a"],
    ["Hauptstraße 5", "Hauptstr. 5||c/o Berg"],
    ["Straße des 17. Juni 5", "Str. des 17. Juni|5"],
    ["Calle Mayor, 5, 3º B", "C/ Mayor 5 3º B", "Calle Mayor|5|3º B", "Calle Mayor nº 5, 3ºB", "C. Mayor n° 5, 3B"],
    ["12 bis rue de la Paix", "12bis, r. de la Paix", "Rue de la Paix|12 bis"],
    ["Via Roma, 12", "V. Roma 12", "Via Roma n. 12"],
    ["Mühlenstraße 5", "Muehlenstrasse 5"],
    ["Rua Augusta 5", "R. Augusta, 5"],
    ["ul. Lipowa 10 m. 3", "Lipowa 10/3", "ulica Lipowa 10, lok. 3", "Lipowa 10 lok. 3", "Lipowa|10|3"],
    ["ul. Lipowa 3/10"],
    ["os. Tysiąclecia 12/45", "Osiedle Tysiaclecia 12 m 45"],
    ["S:t Eriksgatan 20 lgh 1403", "Sankt Eriksgatan 20||lgh 1403"],
    ["銀座1丁目2番3号", "銀座1-2-3"],
    ["銀座1丁目3番2号"],
    ["Kerkstraat 12-2", "Kerkstr. 12/2", "Kerkstraat|12|2", "Kerkstraat|12-2"],
    ["ул. Ленина, д. 5, кв. 12", "Улица Ленина 5||кв 12"],
    ["गांधी मार्ग १२", "गांधी मार्ग 12"],
    ["गंधी मार्ग 12"],
    ["Via 25 Aprile, 12", "Via 25 Aprile 12", "Via 25 Aprile|12"],
    ["Rua 7 de Setembro, 100", "Rua 7 de Setembro 100"],
    ["Rua 7 de Abril, 100"],
    ["Calle 16 de Septiembre #12", "Calle 16 de Septiembre 12"],
    ["Kerkstraat 12-II", "Kerkstraat|12|II"],
    ["Kerkstraat 12-III"],
    ["Tweede Daalsedijk 14", "2e Daalsedijk 14", "2e Daalsedijk|14"],
    ["Kerkstraat 12A", "Kerkstraat|12|A"],
    ["9 Oak St Apt AA"],
    ["9 Oak St Apt BB"],
    ["Top Flat, 9 Oak St"],
    ["Garden Flat, 9 Oak St"],
    ["Ringweg 5/2 Top 3", "Ringweg 5/2/3"],
    ["Ringweg 5/3/2"],
]
SPELLINGS_OF_POSTAL_CODES = [
    ["06457", "06457-7792", "064577792", "6457", "6457-7792", "6457.0", "64577792"],
    ["1012 AB", "NL-1012 AB", "1012AB Amsterdam"],
    ["1012 AC"],
    ["35650", "35650 Le Rheu"],
    ["9000", "CH-9000 St. Gallen"],
    ["113 51", "SE-113 51 Stockholm"],
    ["10115", "D-10115", "10115 Berlin"],
    ["SW1A 1AA", "sw1a1aa"],
    ["SW1A 1AB"],
    ["100-0001", "〒100-0001"],
    ["100-0002"],
    ["1425", "C1425DKA"],
]
SPELLINGS_OF_NAMES = [
    ["Ann Adler", "ANN|Adler", "Adler, Ann", "Mrs Ann Adler", "Dr. med. Ann|Adler", "Adler, Prof. Ann, PhD"],
    ["Łukasz  O'Néill", "lukasz oneill", "Lukasz|O\u2019Neill"],
    ["Jan van der Berg", "Jan|van der Berg", "Van der Berg, Jan", "Berg, Jan van der"],
    ["John Smith", "John Smith, M.D.", "John Smith Ph.D.", "Capt John Smith"],
    ["Smith, M.D.", "M D Smith"],
    ["John Smith Jr.", "Smith, John, Jr", "John|Smith Junior"],
    ["Mr A Adler"],
    ["Mrs A Adler", "Mrs. A.|Adler"],
    ["Thúy Nguyễn", "THUÝ|NGUYỄN", "Nguyễn, Thu\u0301y"],
    ["Thùy Nguyễn"],
    ["Hùng Lê"],
    ["Húng Lê"],
    ["René Le Goff", "Rene|Le Goff"],
    ["Maj Britt Lundin", "Maj-Britt|Lundin"],
    ["Britt Lundin"],
    ["राम शर्मा"],
    ["रमा शर्मा"],
    ["山田 太郎", "太郎|山田", "山田太郎", "山田 太郎 様"],
    ["はしもと"],
    ["ばしもと"],
    ["Фёдор Зайцев", "Федор Зайцев"],
    ["Федор Заицев"],
    ["مُحَمَّد علي", "محمد علي"],
]


def hash_name(name: str) -> int | None:
    given, separator, family = name.partition("|")
    return HASHER.identify(Details("", given, family) if separator else Details(name)).full_name_hash


@pytest.mark.parametrize(
    ("groups", "hash_text"),
    [
        (SPELLINGS_OF_ADDRESSES, hash_address),
        (SPELLINGS_OF_POSTAL_CODES, lambda code: hash_address("1 High St", code)),
        ([["01310-100", "01310100", "1310100"], ["01310-200"]], lambda code: hash_address("Av. Paulista, 1", code)),
        (SPELLINGS_OF_NAMES, hash_name),
    ],
    ids=["addresses", "postal codes", "Brazilian codes", "names"],
)
def test_only_spellings_of_one_thing_have_one_hash(groups: list[list[str]], hash_text: Callable[[str], int]) -> None:
    found = defaultdict(list)
    for text in chain(*groups):
        found[hash_text(text)].append(text)

    assert None not in found
    assert list(found.values()) == groups


@pytest.mark.parametrize(
    ("building", "apartment"),
    [
        ("12-14 Mill Road", "Flat 3, 12-14 Mill Road"),
        ("34-12 36th St", "34-12 36th St Apt 4B"),
        ("12 Mill St", "4-12 Mill St"),
        ("100 N 200 E", "100 N 200 E Apt 3"),
        ("Hauptstr. 12-14", "Hauptstr. 12-14||Whg. 3"),
        ("Hauptstr. 5", "Hauptstr. 5||c/o Berg, Ringweg 3"),
    ],
)
def test_apartment_is_in_its_building(building: str, apartment: str) -> None:
    street, _, second_line = apartment.partition("||")
    hashes = HASHER.identify(Details(street=street, address_line_2=second_line, postal_code="12345"))

    assert hashes.building_hash == hash_address(building) != hashes.address_hash


def test_listed_address_still_matches_when_the_third_line_gets_its_role() -> None:
    """A list of recipients has only the exact hash of the first two lines."""
    before = Details(street="Flat 2", address_line_2="Rose Court", postal_code="AB1 2CD")
    after = before._replace(address_line_3="12 Mill Road")

    assert HASHER.identify(before).address_hash in HASHER.identify(after).near_address_hashes


@pytest.mark.parametrize("street", ["Main Street, Ballina", "Via Roma, snc", "Waldweg 0", "RR 2", "Address unknown"])
def test_address_without_a_house_is_never_merged(street: str) -> None:
    assert HASHER.identify(Details(street=street, postal_code="12345")).mailbox_hash is None


@pytest.mark.parametrize(
    ("street", "other_name", "is_merged"),
    [
        ("Rose Cottage", "Berg", True),
        ("Hill Farm, Little Snoring", "Berg", True),
        ("The Willows", "Adler", True),
        ("Little Snoring", "Berg", False),
        ("Mill Road", "Adler", False),
    ],
)
def test_named_house_is_one_mailbox(street: str, other_name: str, *, is_merged: bool) -> None:
    people = (Details(name, street=street, postal_code="AB1 2CD") for name in ("Ann Adler", f"Mark {other_name}"))
    one, other = (HASHER.identify(details).mailbox_hash for details in people)

    assert (one is not None and one == other) == is_merged


def are_near(first: Details, second: Details) -> bool:
    """Return whether a request by either person finds the other. The direction must not matter."""
    one, other = (make_record(HASHER.identify(each)) for each in (first, second))
    is_near = IdentifierKind.NEAR in find_common_kinds(one.taught, other.identifiers)
    assert (IdentifierKind.NEAR in find_common_kinds(other.taught, one.identifiers)) == is_near
    return is_near


@pytest.mark.parametrize(
    ("written", "stored"),
    [
        ("M. García López", "María|García López"),
        ("A Smith Jones", "Ann|Smith-Jones"),
        ("Smith J", "John|Smith"),
        ("M. et Mme Dupont", "Jean|Dupont"),
        ("Петров Сергей Иванович", "Сергей|Петров"),
        ("Wang Xiao Ming", "Xiaoming|Wang"),
        ("Ann Adler, Director", "Ann|Adler"),
        ("J & A Adler", "Ann|Adler"),
        ("Exors of Mrs A Adler", "Ann|Adler"),
        ("Ann Adler", "Unknown|Adler"),
        ("De heer J. de Vries", "Jan|de Vries"),
        ("Sr. García López", "Juan|García López"),
        ("D. Juan García López", "Juan|García López"),
        ("Don Juan García López", "Juan|García López"),
        ("Doña María José García López", "María José|García López"),
        ("Peter Meier", "Hans-Peter|Meier"),
        ("Mr R Stone", "Bob|Stone"),
        ("Maj John Smith", "John|Smith"),
        ("Thuy Nguyen", "Thúy|Nguyễn"),
        ("太郎 山田", "太郎|山田"),
        ("山田様", "太郎|山田"),
    ],
)
def test_undivided_name_is_near_its_parts(written: str, stored: str) -> None:
    home = {"street": "1 High St", "postal_code": "12345"}
    given_name, family_name = stored.split("|")

    assert are_near(Details(written, **home), Details("", given_name, family_name, **home))


@pytest.mark.parametrize(
    ("first", "second", "is_near"),
    [
        ("ul. Tadeusza Kościuszki 5 m. 18", "Kościuszki 5/18", True),
        ("ul. 3 Maja 7/2", "3-go Maja 7 m 2", True),
        ("PO Box 214, RR 2", "BOX 214 RR2", True),
        ("Flat 4, Rose Court, Mill Road", "4 Rose Court, Mill Road", True),
        ("Cumhuriyet Mah. Atatürk Cad. 12 Daire 5", "Atatürk Caddesi 12/5", True),
        ("Kościuszki 5/18", "Lipowa 7/18", False),
    ],
)
def test_name_is_near_at_an_address_with_the_same_numbers(first: str, second: str, *, is_near: bool) -> None:
    assert are_near(*(Details("Ewa Król", street=each, postal_code="12345") for each in (first, second))) == is_near


@pytest.mark.parametrize(("street", "is_near"), [("3 rue Haute", True), ("3 High Avenue", False)])
def test_initial_m_may_be_monsieur_in_a_french_street(street: str, *, is_near: bool) -> None:
    people = (Details(name, street=street, postal_code="12345") for name in ("M. Dupont", "Jean Dupont"))

    assert are_near(*people) == is_near


@pytest.mark.parametrize(
    ("first", "second", "is_near"),
    [
        ("John Smith|Flat 4", "Johnn Smith|Flat 4", True),
        ("John Smith|Flat 4", "J Smith|", True),
        ("John Smith|", "J Smith|Flat 4", True),
        ("John Smith|", "JP Smith|", True),
        ("John Smith|", "Jean Smith|", False),
        ("John Smith|", "Joan Smith|", False),
        ("James Smith|", "Jim Smith|", True),
        ("Liz Smith|", "Beth Smith|", True),
        ("Lan Thi Nguyen|", "Hoa Thi Nguyen|", False),
        ("Thanh Nguyen|Apt 4B", "Thao Nguyen|Apt 19F", False),
        ("Tom Smith|Flat 2", "Thomas Smith|2nd floor, Flat 2", True),
        ("Tom Smith|Flat 2", "Thomas Smith|Flat 2, Block A", True),
        ("Tom Smith|Flat 1", "Thomas Smith|Flat 01", True),
        ("John Smith|Flat 4", "J Smith|Flat 9", False),
        ("John Smith|Flat 4", "John Smith|Flat 9", True),
        ("John Smith|Flat 4", "Mr Smith|Flat 9", False),
        ("John Smith|Flat 4", "Jane Smith|Flat 9", False),
        ("John Smith|Flat 4", "John Berg|Flat 9", False),
        ("John Smith|", "Sue Smith|", False),
        ("John S Smith|", "Sue Smith|", False),
        ("Bob Stone|", "Rita Stone|", False),
        ("García López, Juan|", "García López, Ana|", False),
    ],
)
def test_neighbours_are_near_unless_a_name_and_the_apartment_differ(first: str, second: str, *, is_near: bool) -> None:
    people = (each.split("|") for each in (first, second))
    one, other = (Details(name, street=f"1 High St, {unit}", postal_code="12345") for name, unit in people)

    assert are_near(one, other) == is_near


@given(st.lists(st.text("ab n12#/-,.\n&٣éराßº") | st.sampled_from(["Apt", "5 Rd", "Mr", "van", "jr"]), min_size=10))
@settings(derandomize=True, max_examples=300, deadline=None)
def test_any_text_can_be_hashed(texts: list[str]) -> None:
    hashes = HASHER.identify(Details._make(texts[: len(Details._fields)]))

    assert (hashes.address_hash is None) == (hashes.building_hash is None)


def test_hash_depends_on_the_key_and_the_kind() -> None:
    assert len({HASHER.hash_id("ann"), hash_name("ann"), Hasher(b"other").hash_id("ann")}) == 3
