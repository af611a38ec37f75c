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

_MAX_POSTAL_WORDS: Final = 6
_MAX_SHORT_LENGTH: Final = 100
_YEAR: Final = re.compile(r"(19|20)\d\d")
_DATE: Final = re.compile(
    r"(?<!\d)((19|20)\d\d[./-][01]?\d[./-][0-3]?\d|[0-3]?\d[./-][0-3]?\d[./-](19|20)\d\d"
    r"|T?\d\d?:\d\d(:\d\d(\.\d+)?)?( ?[AP]M)?|\b(mon|tues|wednes|thurs|fri|satur|sun)day\b"
    r"|\b(week|woche) \d\d?(( of |\W{1,3})20\d\d)?|20\d{6}[\d_T-]{0,7}\.(xlsx|csv))(?!\d|\S{0,64}@)",
    re.IGNORECASE,
)
"""A date without separators can be an ID or a phone number, unless it ends the name of a file."""
_NAMED_DATE: Final = re.compile(r"\b(\d\d?\w{0,2}\W{1,2})?[^\W\d]{3,10}\W{1,2}(\d\d?\w{0,2}\W{1,2})?\d{4}\b(?!@)")
_EMAIL: Final = re.compile(r"\w ?(@|[(\[]at[)\]]) ?\w")
_PHONE: Final = re.compile(rf"(\d[ ()/.-]{{0,3}}){{{PhoneLength.IDENTIFYING:d}}}")
_CODE: Final = re.compile(r"\d{4}|\d\d[ -]\d\d|[^\W\d]-?\d")


class Clue(Enum):
    EMAIL = auto()
    PHONE = auto()
    CODE = auto()
    """Such as a postal code, or an ID that is too long to be mistaken for a count."""
    NAME_OR_STREET = auto()
    NUMBER = auto()
    WORD = auto()


class Identity(NamedTuple):
    """How a file identifies its people: by the columns with these indexes, and by cells with these looks.

    Another sheet may have opt-outs for a file of contacts if it has `id_header` and one of `yes_no_headers`.
    """

    columns: Collection[int] = ()
    clues: Collection[Clue] = tuple(Clue)
    id_header: str = ""
    yes_no_headers: Collection[str] = ()


def is_date(text: str) -> bool:
    return _YEAR.search(text) is not None and any(normalize_date(text, order) for order in DateOrder)


def drop_dates(cell: str | float) -> str:
    """Return a cell's words without its dates and times. A fraction has none."""
    if not isinstance(cell, str) or cell.endswith("%"):
        return ""
    text = _DATE.sub(" ", cell)
    text = _NAMED_DATE.sub(lambda found: " " if is_date(found[0]) else found[0], text)
    return " ".join(text.split())


def find_clue(text: str) -> Clue | None:
    """Return the most telling thing that a result of `drop_dates()` looks like. A sentence looks like none."""
    for pattern, clue in (_EMAIL, Clue.EMAIL), (_PHONE, Clue.PHONE), (_CODE, Clue.CODE):
        if pattern.search(text):
            return clue
    words = text.split()
    if not words or len(text) > _MAX_SHORT_LENGTH:
        return None
    if len(words) == 1:
        return Clue.NUMBER if any(map(str.isdigit, text)) else Clue.WORD
    is_sentence = len(words) > _MAX_POSTAL_WORDS or words[0].islower() or words[-1].islower()
    return None if is_sentence else Clue.NAME_OR_STREET
