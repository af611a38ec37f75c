"""Displays the numbers in a workbook's cells according to their format codes (ECMA-376 Part 1, 18.8.31)."""

import operator
import re
import unicodedata
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime
from decimal import Decimal
from functools import lru_cache
from typing import Final

from openpyxl.styles.numbers import is_date_format, is_timedelta_format
from openpyxl.utils.datetime import from_excel

_DISPLAYED_DIGITS: Final = 15
_TOKEN: Final = re.compile(r'"[^"]*"|[\\_*].|\[[^\]]*\]|General|.', re.DOTALL | re.IGNORECASE)
_CONDITION: Final = re.compile(r"\[(?P<operator><=|>=|<|>|=)(?P<limit>\d{1,20})\]")
_COMPARISONS: Final[dict[str, Callable[[int, int], bool]]] = {
    "<=": operator.le,
    ">=": operator.ge,
    "<": operator.lt,
    ">": operator.gt,
    "=": operator.eq,
}
_PLACEHOLDERS: Final = frozenset("0#?")
_QUANTITY_TOKENS: Final = frozenset({".", ",", "E", "e", "@", "General"})


def display_number(stored: str, code: str, epoch: datetime) -> str | float:
    """Return the text of a numeric cell, or a float if the text depends on the decimal separator.

    A date is written in ISO 8601. A code such as a postal code or a phone number is written as it is displayed.
    A quantity is never rounded, and has no grouping or unit, because those would not survive as a number.
    """
    number = float(f"{float(stored):.{_DISPLAYED_DIGITS}g}")
    if _is_date(code):
        with suppress(OverflowError, ValueError):
            moment = from_excel(number, epoch, timedelta=is_timedelta_format(code))
            return str(moment).removesuffix(" 00:00:00")
    if "%" in _split_sections(code)[0]:
        return f"{(Decimal(repr(number)) * 100).normalize():f}%"
    if not number.is_integer():
        return number
    # Programs other than Excel store IDs with more digits than a float has.
    whole = int(stored) if stored.isdecimal() else int(Decimal(repr(number)))
    return _apply_mask(whole, _choose_section(whole, code)) or str(whole)


@lru_cache
def _is_date(code: str) -> bool:
    return is_date_format(code)


@lru_cache
def _split_sections(code: str) -> list[list[str]]:
    """Return the tokens of each of a format's alternatives, which semicolons separate."""
    sections: list[list[str]] = [[]]
    for token in _TOKEN.findall(code):
        if token == ";":  # noqa: S105 - not a password
            sections.append([])
        else:
            sections[-1].append(token)
    return sections


def _choose_section(number: int, code: str) -> list[str]:
    """Return the first alternative whose conditions, such as `[<=99999]`, the number meets."""
    for section in _split_sections(code):
        conditions = filter(None, map(_CONDITION.fullmatch, section))
        if all(_COMPARISONS[condition["operator"]](number, int(condition["limit"])) for condition in conditions):
            return section
    return []


def _apply_mask(number: int, section: list[str]) -> str | None:
    """Fill a format such as `00000-0000` with a number's digits. Return None if the format is that of a quantity."""
    places = [index for index, token in enumerate(section) if token in _PLACEHOLDERS]
    if number < 0 or not places or not _QUANTITY_TOKENS.isdisjoint(section):
        return None
    parts = list(map(_read_literal, section))
    has_unit = any(map(str.isalpha, "".join(parts[places[-1] :])))
    has_currency = "Sc" in map(unicodedata.category, "".join(parts))
    if has_unit or has_currency:
        return None

    # Fill the places from the right. The leftmost one takes all digits that remain.
    digits = str(number)
    for index in reversed(places):
        if not digits:
            parts[index] = "0" if section[index] == "0" else ""
        elif index == places[0]:
            parts[index] = digits
        else:
            parts[index] = digits[-1]
        digits = digits[:-1]
    return "".join(parts).strip()


def _read_literal(token: str) -> str:
    if token.startswith(("_", "*", "[")):  # padding, a color, a condition, or a locale with its currency
        return ""
    if token.startswith("\\"):
        return token[1:]
    return token.strip('"')
