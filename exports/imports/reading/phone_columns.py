"""Joins a phone number with the calling code or area code that a file has in a column of its own."""

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from phonenumbers import UNKNOWN_REGION, country_code_for_region

from exports.contacts.normalization import normalize_country
from exports.contacts.phones import is_assigned
from exports.imports.reading.aliases import simplify
from exports.imports.reading.tables import Table, is_unnamed

CALLING_CODE: Final = "calling_code"
AREA_CODE: Final = "area_code"

_HEADERS: Final = {
    CALLING_CODE: re.compile(
        r"(country|international)?(calling|dial|diall?ing|isd|idd)(code|prefix)|(country|international)(code|prefix)"
        r"|phonecode|(landes|lander|laender)(vorwahl|kennzahl)|landcode|landnummer|indicatif(pays)?|codigo(de)?pais"
        r"|phonecountry(code)?|ddi$"
    ),
    AREA_CODE: re.compile(r"(area|std)code|phoneprefix|(orts)?vorwahl|netnummer|prefisso|prefijo|ddd$|^npa$|^lada$"),
}
_ABOUT_PHONES: Final = re.compile(r"phone|^tel|mobil|dial|calling|area|vorwahl")
_GENERIC_WORDS: Final = re.compile(r"(tele)?(phone|fono?)|^tel|number|nummer")
_CODE: Final = re.compile(r"[^+\d]*(?P<prefix>\+|00)? ?(?P<digits>\d-\d{3}|\d{1,6})(?:\.0)?\D*", re.ASCII)
_FRACTION_AND_NON_DIGITS: Final = re.compile(r"\.0$|\D")
_MAX_AREA_DIGITS: Final = 3
"""The length of an area code that neither a header nor a leading zero marks as one."""
_MAX_LOCAL_DIGITS: Final = 9
_MIN_SHARE: Final = 0.8


class SplitPhone(NamedTuple):
    """The indexes of the columns that make up one phone number."""

    number: int
    codes: dict[str, int]
    """By CALLING_CODE and AREA_CODE."""

    def join(self, cells: Sequence[str]) -> str:
        """Return a row's number, with the codes that it lacks."""
        number = cells[self.number]
        digits = _FRACTION_AND_NON_DIGITS.sub("", number)
        if not digits or "+" in number or (digits.startswith("00") and not _is_local(number)):
            return number

        parts = self._read_codes(cells)
        # A spreadsheet that took the number for a quantity has appended ".0".
        if AREA_CODE in parts and _is_local(number):
            number = f"{parts[AREA_CODE]} {number.strip().removesuffix('.0')}"
        if code := parts.get(CALLING_CODE, "").lstrip("0"):
            number = f"+{code} {number.strip().removesuffix('.0')}"
        return number

    def _read_codes(self, cells: Sequence[str]) -> dict[str, str]:
        codes = {}
        for kind, index in self.codes.items():
            match = _CODE.fullmatch(cells[index])
            if match and match["prefix"]:  # A header such as "Vorwahl" is used for both kinds.
                codes[CALLING_CODE] = match["digits"]
            elif match:
                codes[kind] = match["digits"]
            elif kind == CALLING_CODE:  # The cell may name a country. An unknown one has the code 0.
                country = normalize_country(cells[index]) or UNKNOWN_REGION
                codes[kind] = str(country_code_for_region(country))
        return codes


def find_code_columns(table: Table, phones: Collection[str]) -> dict[str, str]:
    """Return the kind of each column that holds codes for the phone numbers in the columns `phones`."""
    if not phones:
        return {}
    header = table.header
    kinds = {}
    for index, name in enumerate(header):
        if name in phones:
            continue
        kind = _read_kind_from_header(table, index)
        precedes_phone = index + 1 < len(header) and header[index + 1] in phones
        if not kind and precedes_phone:
            kind = _guess(table, index)
        if kind:
            kinds[name] = kind
    return kinds


def find_split_phones(table: Table, phones: Collection[str], kinds: Mapping[str, str]) -> list[SplitPhone]:
    """Assign the columns of codes to those of numbers, and add a note about each to the table.

    A code belongs to the number that its header names, or else to the nearest one. A calling code that names no
    number also applies to all those that have none.
    """
    header = table.header
    candidates = [SplitPhone(index, {}) for index, name in enumerate(header) if name in phones]
    if not candidates:
        return []

    for index, name in enumerate(header):
        kind = kinds.get(name, "")
        if kind not in _HEADERS:
            continue
        stem = ""
        if not is_unnamed(name):
            stem = _get_stem(_HEADERS[kind].sub("", simplify(name)))
        _find_owner(candidates, header, index, stem).codes[kind] = index
        if kind == CALLING_CODE and not stem:
            for phone in candidates:
                phone.codes.setdefault(kind, index)

    found = [phone for phone in candidates if phone.codes]
    for phone in found:
        names = " and ".join(f"“{header[index]}”" for index in phone.codes.values())
        table.notes.append(f"The phone numbers in “{header[phone.number]}” were joined with the codes in {names}.")
    return found


def join_split_phones(rows: Sequence[list[str]], phones: Iterable[SplitPhone]) -> None:
    """Add the codes to the numbers in `rows`, in place."""
    for phone in phones:
        for cells in rows:
            cells[phone.number] = phone.join(cells)


def join_phones(values: Mapping[str, str], phones: Collection[str]) -> dict[str, str]:
    """Return one contact's values by field key, with the codes that other fields have for its numbers."""
    cells = list(values.values())
    table = Table(list(values), iter(()), lambda: 0, sample=[cells])
    found = find_split_phones(table, phones, find_code_columns(table, phones))
    return dict(values) | {table.header[phone.number]: phone.join(cells) for phone in found}


def _find_owner(phones: Sequence[SplitPhone], header: Sequence[str], code_index: int, stem: str) -> SplitPhone:
    """Return the number that a column of codes belongs to: the nearest, among those with its stem if there are any."""
    named = [phone for phone in phones if _get_stem(simplify(header[phone.number])) == stem]
    if named:
        phones = named
    # A code usually precedes its number, so the column on the right wins a tie.
    return min(reversed(phones), key=lambda phone: abs(phone.number - code_index))


def _read_kind_from_header(table: Table, index: int) -> str:
    name = simplify(table.header[index])
    for kind, pattern in _HEADERS.items():
        if not pattern.search(name):
            continue
        # Unlike "Phone country code", a plain "Country code" is the contact's country unless it holds numbers.
        if _ABOUT_PHONES.search(name) or any(_CODE.fullmatch(row[index]) for row in table.sample):
            return kind
    return ""


def _guess(table: Table, index: int) -> str:
    """Return the kind of the codes that a column without a known header has for the next column's numbers, if any."""
    pairs = [(row[index], row[index + 1]) for row in table.sample if row[index] and row[index + 1]]

    def is_usual(predicate: Callable[[str, str], bool]) -> bool:
        matching = [pair for pair in pairs if predicate(*pair)]
        return len(matching) > _MIN_SHARE * len(pairs)

    if not is_usual(lambda code, _number: code.startswith("+")):
        if not is_unnamed(table.header[index]):
            return ""  # Plain digits under an unknown header could be anything.
        if is_usual(_may_be_area_code):
            return AREA_CODE
    if is_usual(_may_be_calling_code):
        return CALLING_CODE
    return ""


def _may_be_calling_code(code: str, number: str) -> bool:
    joined = SplitPhone(number=1, codes={CALLING_CODE: 0}).join([code, number])
    return joined != number and is_assigned(joined)


def _may_be_area_code(code: str, number: str) -> bool:
    if not code.isdecimal() or not _is_local(number):
        return False
    return code.startswith("0") or 1 < len(code) <= _MAX_AREA_DIGITS


def _is_local(number: str) -> bool:
    """Return whether a number is too short to include its area code. A trunk zero suggests that it does."""
    digits = _FRACTION_AND_NON_DIGITS.sub("", number)
    if digits.startswith("0"):
        return len(digits) < _MAX_LOCAL_DIGITS
    return len(digits) <= _MAX_LOCAL_DIGITS


def _get_stem(header: str) -> str:
    """Return what tells a simplified header from those of other numbers: "work" for "workphonenumber"."""
    return _GENERIC_WORDS.sub("", header)
