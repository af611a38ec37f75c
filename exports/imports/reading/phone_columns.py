"""Joins a phone number with the calling code or area code that a file has in a column of its own."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from phonenumbers import country_code_for_region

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
_CODE: Final = re.compile(r"[^+\d]*(\+|00)? ?(\d-\d{3}|\d{1,6})(?:\.0)?\D*", re.ASCII)
_NON_DIGITS: Final = re.compile(r"\.0$|\D")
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
        digits = _NON_DIGITS.sub("", number)
        if not digits or "+" in number or (digits.startswith("00") and not _is_local(number)):
            return number
        parts = {}
        for kind, index in self.codes.items():
            if match := _CODE.fullmatch(cells[index]):
                # A header such as "Vorwahl" is used for both kinds.
                parts[CALLING_CODE if match[1] else kind] = match[2]
            elif kind == CALLING_CODE:
                parts[kind] = str(country_code_for_region(normalize_country(cells[index]) or "ZZ"))  # 0 if unknown
        if AREA_CODE in parts and _is_local(number):
            number = f"{parts[AREA_CODE]} {number.strip().removesuffix('.0')}"
        if code := parts.get(CALLING_CODE, "").lstrip("0"):
            number = f"+{code} {number.strip().removesuffix('.0')}"
        return number


def find_code_columns(table: Table, phones: Collection[str]) -> dict[str, str]:
    """Return the kind of each column that holds codes for the phone numbers in the columns `phones`."""
    kinds = {}
    for index, name in enumerate(table.header):
        if not phones or name in phones:
            continue
        kind = next((kind for kind, pattern in _HEADERS.items() if pattern.search(simplify(name))), "")
        cells = [row[index] for row in table.sample if row[index]]
        # Unlike "Phone country code", a plain "Country code" is the contact's country unless it holds numbers.
        if (kind and (_ABOUT_PHONES.search(simplify(name)) or any(map(_CODE.fullmatch, cells)))) or (
            any(each in phones for each in table.header[index + 1 : index + 2]) and (kind := _guess(table, index))
        ):
            kinds[name] = kind
    return kinds


def find_split_phones(table: Table, phones: Collection[str], kinds: Mapping[str, str]) -> list[SplitPhone]:
    """Assign the columns of codes to those of numbers, and add a note about each to the table.

    A code belongs to the number that its header names, or else to the nearest one. A calling code that names no
    number also applies to all those that have none.
    """
    header = table.header
    codes: dict[int, dict[str, int]] = {index: {} for index, name in enumerate(header) if name in phones}
    for index, name in enumerate(header):
        if not codes or (kind := kinds.get(name, "")) not in _HEADERS:
            continue
        stem = "" if is_unnamed(name) else _get_stem(_HEADERS[kind].sub("", simplify(name)))
        named = [each for each in codes if _get_stem(simplify(header[each])) == stem]
        _, _, nearest = min((abs(each - index), each < index, each) for each in named or codes)
        codes[nearest][kind] = index
        if kind == CALLING_CODE and not stem:
            for each in codes.values():
                each.setdefault(kind, index)
    found = [SplitPhone(number, each) for number, each in codes.items() if each]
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
    return dict(values) | {table.header[each.number]: each.join(cells) for each in found}


def _guess(table: Table, index: int) -> str:
    """Return the kind of the codes that a column without a known header has for the next column's numbers, if any."""
    rows = [row[index : index + 2] for row in table.sample if row[index] and row[index + 1]]

    def is_usual(results: list[bool]) -> bool:
        return sum(results) > _MIN_SHARE * len(rows)

    if not is_usual([code.startswith("+") for code, _ in rows]):
        if not is_unnamed(table.header[index]):
            return ""
        if is_usual([_may_be_area_code(code) and _is_local(number) for code, number in rows]):
            return AREA_CODE
    joined = SplitPhone(1, {CALLING_CODE: 0})
    is_complete = [joined.join(row) != row[1] and is_assigned(joined.join(row)) for row in rows]
    return CALLING_CODE if is_usual(is_complete) else ""


def _may_be_area_code(text: str) -> bool:
    return text.isdecimal() and (text.startswith("0") or 1 < len(text) <= _MAX_AREA_DIGITS)


def _is_local(number: str) -> bool:
    """Return whether a number is too short to include its area code. A trunk zero suggests that it does."""
    digits = _NON_DIGITS.sub("", number)
    return len(digits) + digits.startswith("0") <= _MAX_LOCAL_DIGITS


def _get_stem(header: str) -> str:
    return _GENERIC_WORDS.sub("", header)
