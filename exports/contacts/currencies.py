"""Recognizes the currency of an amount such as "£25.00" or "25,00 EUR"."""

import re
from collections import Counter
from collections.abc import Iterable
from functools import cache
from typing import Final

import pycountry

_KRONA: Final = ("SEK", "DKK", "NOK", "ISK")
_SIGNS: Final = {
    "$": ("USD", "CAD", "AUD", "NZD", "SGD", "HKD", "MXN"),
    "US$": ("USD",),
    "C$": ("CAD",),
    "CA$": ("CAD",),
    "A$": ("AUD",),
    "AU$": ("AUD",),
    "NZ$": ("NZD",),
    "R$": ("BRL",),
    "£": ("GBP",),
    "€": ("EUR",),
    "¥": ("JPY", "CNY"),
    "₹": ("INR",),
    "₩": ("KRW",),
    "₪": ("ILS",),
    "₺": ("TRY",),
    "FR.": ("CHF",),
    "KČ": ("CZK",),
    "KR": _KRONA,
    "KR.": _KRONA,
    "ZŁ": ("PLN",),
}
"""The ISO 4217 codes that each sign, in upper case, can stand for. The likeliest comes first."""

_MARK: Final = r"[^\d\s.,+\N{MINUS SIGN}-]+"
_BEFORE: Final = re.compile(rf"(?P<sign>[+\N{{MINUS SIGN}}-]?)(?P<mark>{_MARK}(?:(?<=R)\.)?)\s*(?P<number>.+)")
_AFTER: Final = re.compile(rf"(?P<sign>)(?P<number>.*\d)\s*(?P<mark>{_MARK}\.?)")


@cache
def list_currencies() -> dict[str, str]:
    """Return the names of all currencies by ISO 4217 code."""
    return {currency.alpha_3: currency.name for currency in pycountry.currencies}


def split_currency(text: str) -> tuple[str, tuple[str, ...]]:
    """Return an amount without its currency, and the codes of the currencies that it may be in, if it names any."""
    amount = text.strip().upper()
    match = _BEFORE.fullmatch(amount) or _AFTER.fullmatch(amount)
    if match is None or not any(map(str.isdigit, amount)):
        return text, ()

    number = match["sign"] + match["number"]
    mark = match["mark"]
    if mark in list_currencies():
        return number, (mark,)
    return number, _SIGNS.get(mark, ())


def suggest_currency(values: Iterable[str]) -> str:
    """Return the code of the currency that fits the most values, or "" if none of them names a currency."""
    votes: Counter[str] = Counter()
    for value in values:
        _, codes = split_currency(value)
        votes.update(codes)
    return max(votes, key=lambda code: votes[code], default="")
