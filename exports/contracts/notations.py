"""SQL that writes dates, phone numbers and text in a partner's notation.

It is SQL because maximum lengths, quoting, previews and the comparison of deltas must all see the final text.
"""

import json
import re
from functools import cache
from itertools import chain
from typing import Final

import phonenumbers
from anyascii import anyascii
from psycopg import sql

_DATE_PARTS: Final = {
    "yyyy": "left({0}, 4)",
    "yy": "substr({0}, 3, 2)",
    "mm": "substr({0}, 6, 2)",
    "m": "ltrim(substr({0}, 6, 2), '0')",
    "dd": "right({0}, 2)",
    "d": "ltrim(right({0}, 2), '0')",
}
_DATE_TOKEN: Final = re.compile(r"y+|m+|d+|.")
_DATE_SEPARATORS: Final = frozenset("-./ ")

_TRANSLITERATED: Final = (
    range(0x0080, 0x0530),  # Latin, accents, Greek and Cyrillic
    range(0x1E00, 0x1F00),  # more Latin, as in Vietnamese
    range(0x2000, 0x2150),  # punctuation, currencies and signs such as №
)
"""Other scripts cannot be spelled letter by letter: a Chinese character has another sound in a Japanese name."""
_ASCII: Final = sql.SQL("""
CASE WHEN octet_length({text}) = length({text}) THEN {text}
ELSE (SELECT string_agg(coalesce({spellings}::jsonb ->> letter, letter), '' ORDER BY place)
      FROM unnest(string_to_array({text}, NULL)) WITH ORDINALITY AS letters (letter, place)) END""")


def check_date_pattern(pattern: str) -> None:
    parts = [token for token in _DATE_TOKEN.findall(pattern.lower()) if token not in _DATE_SEPARATORS]
    units = {part[0] for part in parts}
    if not parts or len(units) < len(parts) or not _DATE_PARTS.keys() >= set(parts):
        raise ValueError("Enter a pattern such as mm-dd-yyyy. Use d or dd, m or mm, yy or yyyy, and - . / or spaces.")


def compose_date(iso_date: sql.Composable, pattern: str) -> sql.Composed:
    pieces: list[sql.Composable] = []
    for token in _DATE_TOKEN.findall(pattern.lower()):
        if token in _DATE_PARTS:
            pieces.append(sql.SQL(_DATE_PARTS[token]).format(iso_date))
        else:
            pieces.append(sql.Literal(token))
    return sql.SQL(" || ").join(pieces)


def check_phone_country(country: str) -> None:
    if country not in phonenumbers.SUPPORTED_REGIONS:
        raise ValueError("Enter the two-letter code of the partner's country, such as US.")


def compose_national_phone(e164: sql.Composable, country: str) -> sql.Composed:
    """Return the digits of libphonenumber's national format, such as 6155550142 in the US and 0301234567 in Germany.

    A number from abroad stays in E.164. Without its calling code, it would be a stranger's number in `country`.
    """
    code = phonenumbers.country_code_for_region(country)
    # Of the countries that share a calling code, only the main one has formats.
    plan = phonenumbers.PhoneMetadata.metadata_for_region(phonenumbers.region_code_for_country_code(code))
    assert plan is not None, "the contract's country was validated"  # noqa: S101

    case = sql.SQL("WHEN {0} ~ {1} THEN regexp_replace({0}, {1}, {2})")
    cases = []
    for layout in plan.number_format:
        leading = layout.leading_digits_pattern[-1] if layout.leading_digits_pattern else ""
        cases.append(case.format(e164, f"^[+]{code}(?={leading}){layout.pattern}$", _make_digit_template(layout)))
    cases.append(case.format(e164, f"^[+]{code}", ""))
    return sql.SQL("CASE {} ELSE {} END").format(sql.SQL(" ").join(cases), e164)


def _make_digit_template(layout: phonenumbers.NumberFormat) -> str:
    r"""Return a layout's replacement text with its trunk prefix and without punctuation, such as `0\1\2`."""
    prefix, _, infix = (layout.national_prefix_formatting_rule or "").partition(r"\1")
    template = re.sub(r"\\\d", lambda first_group: prefix + first_group[0] + infix, layout.format or "", count=1)
    return re.sub(r"[^\\\d]", "", template)


def compose_ascii(text: sql.Composable) -> sql.Composed:
    """Return `text` with "Jose" for "José". A character without a spelling in ASCII is kept."""
    return _ASCII.format(text=text, spellings=_dump_spellings())


@cache
def _dump_spellings() -> str:
    spellings = {letter: anyascii(letter) for letter in map(chr, chain(*_TRANSLITERATED))}
    spellings |= dict.fromkeys("\u0085\u2028\u2029", "\n")  # The contract decides what becomes of line breaks.
    return json.dumps(spellings, ensure_ascii=False, separators=(",", ":"))
