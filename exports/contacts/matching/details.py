"""Turns a written name and postal address into the texts and keys that are hashed.

The results are a stored format; see the package's docstring.
"""

from typing import Final, NamedTuple

from ftfy import fix_encoding
from ftfy.badness import is_bad

from exports.contacts.matching.addresses import Street, may_be_house_name, read_city, read_postal_code, read_street
from exports.contacts.matching.names import Name, read_name
from exports.contacts.matching.near import (
    ANY_UNIT,
    NearKey,
    list_address_keys,
    list_resident_keys,
)
from exports.contacts.matching.text import fold_digraphs

MAX_LENGTH: Final = 200
"""The number of characters of a name or an address line that are read. The readers cache their arguments."""

ADDRESS_PARTS: Final = ("street", "house_number", "address_line_2", "address_line_3", "postal_code")
"""The parts of `Details` that a list or a privacy request can give for an address."""


class Details(NamedTuple):
    """A name and a postal address as they were written, by field role."""

    full_name: str = ""
    given_name: str = ""
    family_name: str = ""
    street: str = ""
    house_number: str = ""
    address_line_2: str = ""
    address_line_3: str = ""
    postal_code: str = ""
    city: str = ""


class Address(NamedTuple):
    """The standardized address in `Details`.

    Attributes:
        readings: `street`, and what the address is without its third line, which the other side may not have read.
    """

    street: Street
    readings: list[Street]
    postal_code: str
    town: str


def shorten(details: Details) -> Details:
    if len("".join(details)) <= MAX_LENGTH:
        return details
    return Details._make(text[:MAX_LENGTH] for text in details)


def repair(details: Details) -> Details:
    """Undo a wrong decoding that happened before the text reached us, as in `JÃ¼rgen`."""
    text = "\n".join(details)
    if text.isascii() or not is_bad(text):
        return details
    return Details._make(map(fix_encoding, details))


def parse_name(details: Details) -> Name:
    return read_name(details.full_name, details.given_name, details.family_name)


def parse_address(details: Details) -> Address:
    street = read_street(details.street, details.house_number, details.address_line_2)
    readings = [street]
    if details.address_line_3:
        further_lines = f"{details.address_line_2},{details.address_line_3}"
        street = read_street(details.street, details.house_number, further_lines)
        readings.insert(0, street)
    postal_code = read_postal_code(details.postal_code, street.language)
    return Address(street, readings, postal_code, read_city(details.city))


def format_address(address: Address, unit: str) -> str:
    """Return the text of `address_hash`, which is empty without a street or a postal code."""
    street = address.street
    if not (street.name and address.postal_code):
        return ""
    return f"{address.postal_code}|{street.name}|{street.number}|{unit}"


def format_district(name: Name, details: Details) -> str:
    """Return the text of `district_hash`, which is empty without a name or a postal code."""
    postal_code = read_postal_code(details.postal_code)
    if not (name.whole and postal_code):
        return ""
    return f"{postal_code}|{fold_digraphs(name.whole)}"


def format_first_two_lines(address: Address) -> str:
    """Return the text by which a list knows the address if it was filled before the third line got its role."""
    if len(address.readings) == 1:
        return ""
    shorter = address.readings[-1]
    if address.street.unit and not shorter.unit:  # That text stands for the whole building.
        return ""
    return format_address(address._replace(street=shorter), shorter.unit)


def format_mailbox(name: Name, address: Address) -> str:
    """Return the text of `mailbox_hash`, which is empty unless the address names one house."""
    street = address.street
    start = format_address(address, street.unit)
    if not start:
        return ""
    mailbox = f"{start}|{street.rest}|{address.town}"
    if street.is_one_house:
        return mailbox
    if name.family and may_be_house_name(street, address.postal_code):
        return f"{mailbox}|{name.family}"  # It may also be a hamlet, with several families.
    return ""


def list_person_keys(name: Name, address: Address) -> list[NearKey]:
    keys = []
    for reading in address.readings:
        keys += list_resident_keys(name, reading, address.postal_code)
    return keys


def list_unit_keys(address: Address) -> list[NearKey]:
    keys = []
    for reading in address.readings:
        keys += list_address_keys(reading, address.postal_code, reading.unit or address.street.unit)
    return keys


def list_building_keys(address: Address) -> list[NearKey]:
    keys = []
    for reading in address.readings:
        if reading.unit or address.street.unit:
            keys += list_address_keys(reading, address.postal_code, ANY_UNIT)
    return keys
