"""The keys by which similar people are found. `docs/matching.md` gives the rules, under "Near matches".

Each way of leaving one part out is one key, so no similarity is computed, and only the keys' hashes are stored.
The text of a key is a stored format; see the package's docstring.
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

ANY_UNIT: Final = "*"

NearKey = tuple[str, int]
"""A text and its side. It is a plain tuple, because an import makes millions."""


def counterpart(value: int) -> int:
    """Return the hash that pairs with `value`, for a match that needs two different sides."""
    return value ^ 1


def list_near_matches(near_hashes: Iterable[int]) -> list[int]:
    """Return the hashes of which another person must have one to be near the person with `near_hashes`."""
    matches = []
    for near_hash in near_hashes:
        side = near_hash & SIDE_BITS
        if side != SPECIFIC:
            matches.append(near_hash)
        if side != EQUAL:
            matches.append(counterpart(near_hash))
    return matches


def list_resident_keys(name: Name, street: Street, code: str, *, is_list_entry: bool = False) -> list[NearKey]:
    """Return the keys of a name at an address. There are none if more than one of the five parts is missing."""
    if not name.family_stem:
        return []
    keys = []
    if name.given_stem:
        keys += _list_other_addresses(name, street, code, is_list_entry=is_list_entry)
    if street.name_stem and code and (street.number_stem or street.is_one_house):
        keys += _list_other_names(name, street, code)

    if street.name_stem and street.number_stem:
        for given, family in name.other_stems + name.weak_stems:
            # Liz and Beth may be one Elizabeth, but a common middle name, such as Thi, makes nobody similar.
            side = GENERAL if given in name.formal_stems else SPECIFIC
            keys.append((f"{_pair(given, family)}|{street.number_stem}|{street.name_stem}|", side))
    elif street.name_stem and code:
        for given, family in name.other_stems:
            keys.append((f"{_pair(given, family)}||{street.name_stem}|{code}", EQUAL))
    return keys


def _list_other_addresses(name: Name, street: Street, code: str, *, is_list_entry: bool) -> list[NearKey]:
    """Return the keys that leave out the house number, the postal code or the street."""
    both = _pair(name.given_stem, name.family_stem)
    number, stem = street.number_stem, street.name_stem
    keys = []
    if stem and code:
        at_any_number = (f"{both}||{stem}|{code}", EQUAL)
        without_number = (f"{both}|?|{stem}|{code}", EQUAL)
        if not number[:1].isdigit():
            keys += [at_any_number, without_number]
        elif is_list_entry:  # Nobody has to review a list's matches, so it must not remove namesakes down the street.
            keys.append(without_number)
        else:
            keys.append(at_any_number)
    if number and stem:
        keys.append((f"{both}|{number}|{stem}|", GENERAL))
    if number and code:
        keys.append((f"{both}|{number}||{code}", EQUAL))
    # Words that we do not know can hide both the street's name and which number is the house's.
    if code and street.all_numbers not in {"", number}:
        keys.append((f"{both}|{street.all_numbers}||{code}", EQUAL))
    return keys


def _list_other_names(name: Name, street: Street, code: str) -> list[NearKey]:
    """Return the keys that leave out a part of the name. They need the whole address."""
    home = f"{street.number_stem}|{street.name_stem}|{code}"
    relatives = f"family|{name.family_stem}|{home}"
    if name.given_stem:
        may_be_monsieur = name.given_stem == "m" and street.language == "fr"
        keys = [(relatives, GENERAL if may_be_monsieur else SPECIFIC)]
        keys += _list_half_names(name.given_stem, name.family_stem, home, street.unit)
    else:  # The only name may be either one, and stands for anyone of that name at this address.
        keys = [(f"given|{name.family_stem}|{home}|{street.unit}", EQUAL), (relatives, GENERAL)]
    for given, family in name.other_stems:
        if len(given) == 1:
            keys += _list_half_names(given, family, home)
    return keys


def list_phone_keys(name: Name, phone_hashes: Iterable[int]) -> list[NearKey]:
    """Return the keys of a name with each of the person's phone numbers."""
    if not name.given_stem:
        return []
    keys = []
    for phone in map(str, phone_hashes):
        keys += _list_half_names(name.given_stem, name.family_stem, phone)
        for given, family in ((name.given_stem, name.family_stem), *name.other_stems):
            keys.append((f"{_pair(given, family)}|{phone}", EQUAL))
    return keys


def _list_half_names(given: str, family: str, place: str, unit: str = "") -> list[NearKey]:
    """Return the keys for a person with another family name, and for one who gives only an initial.

    "J Smith" finds John and Jean, who do not find each other.
    """
    by_initial = f"initial|{given[0]}|{family}|{place}"
    if len(given) == 1:
        return [(by_initial, GENERAL)]
    return [(f"given|{given}|{place}|{unit}", EQUAL), (by_initial, SPECIFIC)]


def list_address_keys(street: Street, code: str, unit: str) -> list[NearKey]:
    """Return the keys of one unit of a house, for lists without names. `unit` may be empty or `ANY_UNIT`."""
    if not (street.name and code):
        return []
    # Without a number, the stem would be all that tells Rose Cottage from Rosemary Lane.
    street_name = street.name_stem if street.number else street.name
    key = f"address|{street.number}|{street_name}|{code}|{unit}"
    if street.direction:  # "500 Main St" finds "500 N Main St" and "500 S Main St", which do not find each other.
        return [(key, SPECIFIC), (f"{key}|{street.direction}", EQUAL)]
    return [(key, GENERAL)]


def _pair(first: str, second: str) -> str:
    """Join two stems in alphabetical order, so that swapped names have the same key."""
    if first < second:
        return f"{first}&{second}"
    return f"{second}&{first}"
