"""Different spellings of an identifier have the same hash, and different identifiers do not."""

import pytest

from exports.contacts.matching.identifiers import Hasher, find_emails
from exports.contacts.phones import find_phones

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


def test_name_and_postal_address_ignore_case_accents_spaces_and_punctuation() -> None:
    assert HASHER.hash_name("Łukasz  O'Néill") == HASHER.hash_name("lukasz oneill") != HASHER.hash_name("Luka O'Neill")
    assert HASHER.hash_postal("SW1A 1AA", "Große Str. 4") == HASHER.hash_postal("sw1a1aa", "GROSSE STR 4")
    assert HASHER.hash_postal("1234", "5 High St") != HASHER.hash_postal("12345", "High St")
    assert HASHER.hash_postal("", "5 High St") is HASHER.hash_name(" - ") is None


def test_numbers_in_a_street_stay_apart() -> None:
    streets = ("1/12 Mill St", "11/2 Mill St", "112 Mill St")

    assert len({HASHER.hash_postal("EH1 1AA", street) for street in streets}) == 3
    assert HASHER.hash_postal("EH1 1AA", "1/12 Mill St") == HASHER.hash_postal("EH1 1AA", "1 - 12, Mill St.")


def test_hash_depends_on_the_key_and_the_kind() -> None:
    assert len({HASHER.hash_id("ann"), HASHER.hash_name("ann"), Hasher(b"other").hash_id("ann")}) == 3
