"""The keys by which similar people are found. `docs/matching.md` gives the rules, under "Near matches".

Each way of leaving one part out is one key, so no similarity is computed, and only the keys' hashes are stored.
"""

from collections.abc import Iterable
from typing import Final

from exports.contacts.matching.addresses import Street
from exports.contacts.matching.names import Name

SIDE_BITS: Final = 0b11
"""The bits of a near hash that hold its side, which says what it matches."""
EQUAL: Final = 0b00
"""The key has no sides, and matches itself."""
GENERAL: Final = 0b10
"""The key matches both sides. For example, a person without a given name matches the whole family."""
SPECIFIC: Final = 0b11
"""The key matches only the general side. The members of that family do not match each other."""

NearKey = tuple[str, int]
"""A text and its side."""


def list_address_keys(name: Name, street: Street, code: str) -> list[NearKey]:
    """Return the keys of a name at an address. There are none if more than one of the five parts is missing."""
    given, family, number, stem = name.given_stem, name.family_stem, street.number_stem, street.name_stem
    home = f"{number}|{stem}|{code}" if number and stem and code else ""
    if not (family and (given or home)):
        return []
    in_street = f"|{stem}|{code}" if stem and code else ""
    in_house = f"{number}|{stem}|" if number and stem else ""
    relatives = f"family|{family}|{home}"
    keys = []
    if given:
        both = _pair(given, family)
        if in_street:
            keys.append((f"{both}|{in_street}", EQUAL))
        if in_house:
            keys.append((f"{both}|{in_house}", GENERAL))
        if code and number:
            keys.append((f"{both}|{number}||{code}", EQUAL))
        # Words that we do not know can hide both the street's name and which number is the house's.
        if code and street.all_numbers not in {"", number}:
            keys.append((f"{both}|{street.all_numbers}||{code}", EQUAL))
        if home:
            may_be_monsieur = given == "m" and street.language == "fr"
            keys.append((relatives, GENERAL if may_be_monsieur else SPECIFIC))
            keys += _list_half_names(given, family, home, street.unit)
    else:  # The only name may be either one, and stands for anyone of that name at this address.
        keys += [(f"given|{family}|{home}|{street.unit}", EQUAL), (relatives, GENERAL)]
    return keys + _list_other_names(name, home, in_street, in_house)


def _list_other_names(name: Name, home: str, in_street: str, in_house: str) -> list[NearKey]:
    keys = []
    for other, last in name.other_stems:
        if len(other) == 1 and home:
            keys += _list_half_names(other, last, home)
        elif in_street:
            keys.append((f"{_pair(other, last)}|{in_street}", EQUAL))
    for other, last in name.weak_stems if in_house else ():
        keys.append((f"{_pair(other, last)}|{in_house}", SPECIFIC))
    return keys


def list_phone_keys(name: Name, phone_hashes: Iterable[int]) -> list[NearKey]:
    keys = []
    stems = name.given_stem, name.family_stem
    for phone in map(str, phone_hashes if name.given_stem else ()):
        keys += _list_half_names(*stems, phone)
        for given, family in (stems, *name.other_stems):
            keys.append((f"{_pair(given, family)}|{phone}", EQUAL))
    return keys


def _list_half_names(given: str, family: str, place: str, unit: str = "") -> list[NearKey]:
    """Return the keys for a person with another family name, and for one whose given name has the same initial.

    A large building has many such people. So another family name needs the same unit, and another given name
    must not come with another unit.
    """
    by_initial = f"initial|{given[0]}|{family}|{place}"
    if len(given) == 1:
        return [(by_initial, GENERAL)]
    by_given = f"given|{given}|{place}|{unit}", EQUAL
    if not unit.isdigit():  # "Flat 2, Block A" may be "2nd floor, Flat 2", so only plain numbers can differ.
        return [by_given, (by_initial, GENERAL)]
    return [by_given, (by_initial, SPECIFIC), (f"{by_initial}|{unit}", EQUAL)]


def _pair(first: str, second: str) -> str:
    return f"{first}&{second}" if first < second else f"{second}&{first}"
