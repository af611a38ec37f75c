"""Changes the case of letters in SQL.

PostgreSQL's own functions follow the database's locale, and without one they know only ASCII. So the letters are
listed here, and every server writes the same text.
"""

import json
from collections.abc import Callable
from functools import cache
from itertools import chain
from typing import Final

from psycopg import sql

from exports.choices import FURTHER_LINES, FieldRole
from exports.contracts.selection import LetterCase

SCRIPTS: Final = (
    range(0x0020, 0x0250),  # Latin
    range(0x0259, 0x025A),  # the schwa of Azerbaijani
    range(0x0386, 0x03CF),  # Greek
    range(0x0400, 0x0587),  # Cyrillic and Armenian
    range(0x1E00, 0x1F00),  # more Latin, as in Vietnamese
)
"""Ranges that Unicode has filled, so that a newer Python finds no further letters in them."""
_UNCHANGED: Final = "µÿ"
"""Their capitals are not in ISO 8859-1, so an export in that encoding would fail."""

_LETTER: Final = "A-Za-zÀ-ÖØ-öø-\u024f\u0259\u0300-\u036f\u0386-\u0586\u1e00-\u1eff"
_WORD: Final = f"[0-9{_LETTER}]+(?:['\u2019][Ss](?![{_LETTER}]))?|[^0-9{_LETTER}]+"
"""A word, or what stands between two. An apostrophe ends a word, as in O'Brien, but not in John's."""

# These tables have no word that is as often a name, such as Vi, Van or La.
_NUMERALS: Final = "II III IV"
_LINES: Final = (FieldRole.STREET, *FURTHER_LINES)
_ABBREVIATIONS: Final[dict[str, str]] = {
    **dict.fromkeys(_LINES, f"NE NW SE SW GPO {_NUMERALS}"),
    FieldRole.FAMILY_NAME: _NUMERALS,
    FieldRole.FULL_NAME: _NUMERALS,
    FieldRole.CITY: "DC",
    FieldRole.REGION: "ACT NSW QLD",
    FieldRole.COMPANY: f"AG BV GbR GmbH KG LLC LLP NV OHG PLC SARL UK USA {_NUMERALS}",
}
_LINKING_WORDS: Final[dict[str, str]] = {
    FieldRole.FULL_NAME: "and und",
    FieldRole.CITY: "aan am an bei de del der en im ob of on sur upon",
    FieldRole.REGION: "and de of",
    FieldRole.COMPANY: "and for of und",
}
"""They are in lower case only between two other words: Frankfurt am Main, but Am Mellensee and Big Sur."""
_PHRASES: Final[dict[str, list[str]]] = {role: ["PO Box"] for role in _LINES}
_MAX_CODE_LENGTHS: Final[dict[str, int]] = {FieldRole.REGION: 2, FieldRole.POSTAL_CODE: 10}
"""A value up to this length is a code, such as NY or 1012 AB."""

_BY_LETTER: Final = sql.SQL("""
CASE WHEN octet_length({text}) = length({text}) THEN {function}({text} COLLATE "C")
ELSE translate({text}, {old}, {new}) END""")
# A word with a digit is a house number or a postal code, such as 12a or SW1A.
_WORD_BY_WORD: Final = sql.SQL("""
(SELECT string_agg(CASE WHEN word[1] ~ '[0-9]' THEN word[1]
                        ELSE coalesce({abbreviations}::jsonb ->> upper(word[1] COLLATE "C"), {initial} || {rest}) END,
                   '' ORDER BY place)
 FROM regexp_matches(value, {word}, 'g') WITH ORDINALITY AS words (word, place))""")
_REPAIRED: Final = sql.SQL("""
(SELECT CASE WHEN value ~ {capital} AND value ~ {small} THEN value
             WHEN length(value) <= {max_code_length} THEN {code} ELSE {words} END
 FROM (SELECT {text} OFFSET 0) cell (value))""")


def compose_case(text: sql.Composable, letter_case: LetterCase, role: str) -> sql.Composable:
    match letter_case:
        case LetterCase.UNCHANGED:
            return text
        case LetterCase.UPPER:
            return sql.SQL("replace({}, 'ß', 'SS')").format(_compose_upper(text))
        case LetterCase.REPAIR:
            # ß is no sign of lower case, because it has no capital on most keyboards: WEIß is all in capitals.
            return _REPAIRED.format(
                text=text,
                capital=f"[{''.join(_map_letters(_make_small))}]",
                small=f"[{''.join(_map_letters(str.upper))}]",
                max_code_length=_MAX_CODE_LENGTHS.get(role),
                code=_compose_upper(sql.SQL("value")),
                words=_capitalize_words(role),
            )


def _capitalize_words(role: str) -> sql.Composed:
    rest = compose_lower(sql.SQL("substr(word[1], 2)"))
    text = _WORD_BY_WORD.format(
        word=_WORD,
        abbreviations=json.dumps({word.upper(): word for word in _ABBREVIATIONS.get(role, "").split()}),
        initial=_compose_upper(sql.SQL("left(word[1], 1)")),
        rest=sql.SQL("regexp_replace({}, '\u03c3$', '\u03c2')").format(rest),  # A Greek word's last sigma.
    )
    links = [f"{gap}{word}{gap}" for word in _LINKING_WORDS.get(role, "").split() for gap in " -"]
    for phrase in (*_PHRASES.get(role, ()), *links):
        text = sql.SQL("replace({}, {}, {})").format(text, phrase.title(), phrase)
    return text


def compose_lower(text: sql.Composable) -> sql.Composed:
    return _compose_by_letter(text, "lower", _map_letters(_make_small))


def _compose_upper(text: sql.Composable) -> sql.Composed:
    return _compose_by_letter(text, "upper", _map_letters(str.upper))


def _compose_by_letter(text: sql.Composable, function: str, changes: dict[str, str]) -> sql.Composed:
    # translate() searches its list from the start for each character, so the common ones come first.
    letters = {character: character for character in map(chr, range(0x20, 0x7F))} | changes
    return _BY_LETTER.format(text=text, function=sql.SQL(function), old="".join(letters), new="".join(letters.values()))


def _make_small(letter: str) -> str:
    return letter.lower()[0]  # The Turkish İ would get a second dot.


@cache
def _map_letters(change: Callable[[str], str]) -> dict[str, str]:
    """Return the letters that `change` turns into one other letter, each with its result."""
    changed = {letter: change(letter) for letter in map(chr, chain(*SCRIPTS)) if letter not in _UNCHANGED}
    return {letter: result for letter, result in changed.items() if result != letter and len(result) == 1}
