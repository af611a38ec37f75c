"""Judges by its looks whether a cell that is not imported could identify someone."""

import re
from collections.abc import Collection
from enum import Enum, auto
from typing import Final, NamedTuple

from exports.choices import DateOrder
from exports.contacts.normalization import normalize_date
from exports.contacts.phones import PhoneLength

SUMMARY_START: Final = re.compile(
    r"\W*(\d+ )?((grand )?totals?|sum|count|rows|row affected|records|contacts|generated|exported|report|copyright"
    r"|confidential|summe|gesamt|anzahl|erstellt)([ :)]|$)",
    re.IGNORECASE,
)
"""Begins a row that describes the file."""

_MAX_LABEL_WORDS: Final = 4
_MAX_POSTAL_WORDS: Final = 6
_MAX_SHORT_LENGTH: Final = 100
_YEAR: Final = re.compile(r"(19|20)\d\d")
_EMAIL_OR_PHONE: Final = re.compile(rf"\w ?(@|[(\[]at[)\]]) ?\w|(\d[ ()/.-]{{0,3}}){{{PhoneLength.IDENTIFYING:d}}}")
_CODE: Final = re.compile(r"\d{4}|\d\d[ -]\d\d|[^\W\d]-?\d")


class Clue(Enum):
    EMAIL_OR_PHONE = auto()
    CODE = auto()
    """Such as a postal code, or an ID that is too long to be mistaken for a count."""
    NAME_OR_STREET = auto()
    NUMBER = auto()
    WORD = auto()


class Identity(NamedTuple):
    """How a file identifies its people: by the columns with these indexes, and by cells with these looks."""

    columns: Collection[int] = ()
    clues: Collection[Clue] = tuple(Clue)


def is_date(text: str) -> bool:
    return _YEAR.search(text) is not None and any(normalize_date(text, order) for order in DateOrder)


def find_clue(cell: str | float) -> Clue | None:
    """Return the most telling thing that a cell looks like. A fraction, a date or a sentence looks like none."""
    if not isinstance(cell, str) or cell.endswith("%"):
        return None
    words = cell.split()
    if len(cell) <= _MAX_SHORT_LENGTH:
        words = _drop_date(words)
    text = " ".join(words)
    if _EMAIL_OR_PHONE.search(text):
        return Clue.EMAIL_OR_PHONE
    if not words or len(text) > _MAX_SHORT_LENGTH:
        return None
    if _CODE.search(text):
        return Clue.CODE
    if len(words) == 1:
        return Clue.NUMBER if any(map(str.isdigit, text)) else Clue.WORD
    is_sentence = len(words) > _MAX_POSTAL_WORDS or words[0].islower() or words[-1].islower()
    return None if is_sentence else Clue.NAME_OR_STREET


def _drop_date(words: list[str]) -> list[str]:
    """Return the label of a cell such as "Last updated: 8 January 2027"."""
    for count in range(min(len(words), _MAX_LABEL_WORDS + 1)):
        if is_date(" ".join(words[count:])):
            return words[:count]
    return words
