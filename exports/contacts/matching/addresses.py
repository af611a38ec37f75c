"""Reads a postal address, whichever columns and lines it is spread over.

No rule depends on the country, because a letter or a list often omits it, and must still give the same parts.
"""

import re
from collections.abc import Sequence
from functools import lru_cache
from string import ascii_lowercase
from typing import Final, NamedTuple

from exports.contacts.matching.text import LETTER, get_stem, index_spellings, load_words, squeeze, standardize

STEM_LENGTH: Final = 4

_WORDS: Final = load_words("addresses")
_TABLES: Final = ("final_street_types", "other_street_types", "directions", "unit_words", "other_words")
_STANDARD_FORMS: Final = index_spellings(*(_WORDS[each] for each in _TABLES))
_FINAL_TYPES: Final = frozenset(_WORDS["final_street_types"])
_TYPES: Final = _FINAL_TYPES | frozenset(_WORDS["other_street_types"])
_DIRECTIONS: Final = frozenset(_WORDS["directions"])
_UNIT_WORDS: Final = frozenset(_WORDS["unit_words"])
_UNIT_SIGNS: Final = frozenset(_WORDS["unit_signs"])
_GENERIC: Final = _TYPES | _DIRECTIONS | frozenset(_WORDS["articles"])
_PHRASES: Final = index_spellings(_WORDS["phrases"])

_PHRASE: Final = re.compile(rf"\b(?:{'|'.join(map(re.escape, _PHRASES))})\b")
_NUMBER_SIGN: Final = re.compile(rf"\b(?:{'|'.join(_WORDS['number_signs'])})\b[\s.:]*(?=\d)")
_COMPOUND: Final = re.compile(rf"(.{{2,}}?)({'|'.join(_WORDS['compound_endings'])})")
_BETWEEN_NUMBERS: Final = re.compile(r"(?:(?<=\d)|(?<=\d[a-z]))\s*[/-]\s*(?=\d)")
_TOKEN: Final = re.compile(
    r"\d+(?:st|nd|rd|th)\b"
    r"|\d+(?:\ ?(?:bis|ter)\b|[a-z](?![a-z]))?(?:/\d+(?:[a-z](?![a-z]))?)*"
    rf"|\b[a-z]\d+\b|[{LETTER}]+|[#,;\n]"
)
_ORDINAL: Final = re.compile(r"(\d+)(?:st|nd|rd|th)")
_LETTERS: Final = frozenset(ascii_lowercase)
_SEPARATORS: Final = frozenset(",;\n")

# A code is followed by a spreadsheet's decimals, by the rest of a ZIP+4 code, or by its city.
_POSTAL_CODE_START: Final = re.compile(rf"(\d{{4,6}})(?:[.,]0+$|-\d{{4}}$|\s+[{LETTER}]{{3}})")
_POSTAL_CODE_FORMS: Final = re.compile(
    r"[a-z]{0,3}(\d{4,6})"  # with a country's letters, as in D-10115
    r"|(\d{5})\d{4}"  # ZIP+4
    r"|[a-z](\d{4})[a-z]{3}"  # Argentina's long form
)

_Words = list[str]


class Street(NamedTuple):
    """The standardized parts of an address's lines. Each part is empty if it is unknown.

    Attributes:
        number: The house number, or the name of a house that has none.
        name: The street's name.
        unit: The apartment, floor or suite.
        rest: Any other text, such as "c/o Berg".
        number_stem: The house number without a letter.
        name_stem: The start of the street's first distinctive word.
        is_one_house: False if the lines name only a street or a village.
    """

    number: str = ""
    name: str = ""
    unit: str = ""
    rest: str = ""
    number_stem: str = ""
    name_stem: str = ""
    is_one_house: bool = False


@lru_cache(maxsize=16_384)
def read_street(street: str, house_number: str = "", second_line: str = "") -> Street:
    """Return the parts of lines such as `Flat 4, 12 Mill Road`, or `Mill Rd`, `12` and `#4`."""
    lines, units = _split_lines(
        f"{_join_number(standardize(house_number), standardize(street))},{standardize(second_line)}"
    )
    named = [each for each in lines if any(map(_is_name, each))]
    if not named:
        return Street(name=_join([word for line in lines + units for word in line]))
    chosen = _choose_street(named)
    lines.remove(chosen)
    number, name, leftovers = _split_street(chosen)
    number = number or _take_number(lines) or _take_number(units, sign="#")
    if "/" in number:
        first, _, last = number.partition("/")
        # "4/12 Mill St" is unit 4, and "Hauptstr. 12/4" is unit 4 too.
        is_unit_first = not (_is_number(chosen[-1]) or _FINAL_TYPES.isdisjoint(name))
        number, unit = (last, first) if is_unit_first else (first, last)
        units.append(unit.split("/"))
    others = [each for each in leftovers + lines if each]
    units += [each for each in others if any(map(_is_unit_part, each))]
    rest = _join([word for each in others if each not in units for word in each])
    in_unit = [word for each in units for word in each if word not in _UNIT_SIGNS]
    return Street(
        number=number.lstrip("0") or rest,
        name=_join(name),
        # Sorted, so that "2nd floor" is "floor 2".
        unit=_join(sorted(in_unit, key=_UNIT_WORDS.__contains__)),
        rest=rest,
        number_stem=number.lstrip("0").rstrip(ascii_lowercase) or rest,
        name_stem=_get_name_stem(name),
        is_one_house=bool(number or rest) or (_TYPES.isdisjoint(name) and sum(map(_is_name, name)) > 1),
    )


@lru_cache(maxsize=16_384)
def read_postal_code(text: str) -> str:
    """Return a postal code without what national rules make optional, and without the zeros that spreadsheets drop."""
    if not (text.isascii() and text.isdigit()):
        text = standardize(text).strip()
        text = match[1] if (match := _POSTAL_CODE_START.match(text)) else squeeze(text)
    if match := _POSTAL_CODE_FORMS.fullmatch(text):
        text = match[match.lastindex or 0]
    return text.lstrip("0")


@lru_cache(maxsize=16_384)
def read_city(text: str) -> str:
    return _join([word for line in _split_lines(standardize(text))[0] for word in line])


def _join_number(number: str, street: str) -> str:
    """Put a separate house number before the street, unless the street already has it."""
    number = re.sub(r"(?<=\d)\s+(?=[a-z]$)", "", number.strip())
    words = street.replace(",", " ").split()
    if not number or number in words[:1] + words[-1:]:
        return street
    return f"{number} {street}" if number[0].isdigit() else f"{number},{street}"


def _split_lines(text: str) -> tuple[list[_Words], list[_Words]]:
    """Return the standardized words of each line or comma-separated part, and separately the phrases like "Apt 4"."""
    text = _PHRASE.sub(lambda match: _PHRASES[match[0]], text)
    text = _BETWEEN_NUMBERS.sub("/", _NUMBER_SIGN.sub("", text))
    words = [word for token in _TOKEN.findall(text) for word in _standardize_word(token)]
    lines: list[_Words] = [[]]
    units: list[_Words] = []
    while words:
        word = words.pop(0)
        if word in _UNIT_SIGNS and words[:1] == ["#"]:
            words.pop(0)
        if word in _UNIT_SIGNS and words and _is_label(words[0]):
            units.append([word, words.pop(0)])
            lines.append([])
        elif word in _SEPARATORS:
            lines.append([])
        elif word != "#":
            lines[-1].append(word)
    return list(filter(None, lines)), units


@lru_cache(maxsize=16_384)
def _standardize_word(word: str) -> tuple[str, ...]:
    compound = None if word in _STANDARD_FORMS else _COMPOUND.fullmatch(word)
    return tuple(
        _STANDARD_FORMS.get(each, each) for each in (compound.groups() if compound else [word.replace(" ", "")])
    )


def _choose_street(lines: list[_Words]) -> _Words:
    """Return the line that most looks like a street. A building's name, such as "Rose Court", comes before it."""
    numbered = [each for each in lines if any(map(_is_number, each))] or lines
    typed = [each for each in numbered if not _TYPES.isdisjoint(each)]
    # A post office box in the second line must not displace the street.
    return next((each for each in reversed(typed) if "box" not in each), numbered[0])


def _split_street(words: _Words) -> tuple[str, _Words, list[_Words]]:
    """Return the house number in a line, the street's name, and the words before and after them."""
    numbers = [index for index, word in enumerate(words) if _is_number(word)]
    if not numbers:
        return "", words, []
    # In "Straße des 17. Juni 5" the last number counts, and in "Calle Mayor 5 3 B" the first of the last run.
    start = 0 if numbers[0] == 0 else numbers[-1]
    while start - 1 in numbers:
        start -= 1
    before, number, after = words[:start], words[start], words[start + 1 :]
    is_leading = not before or not _FINAL_TYPES.isdisjoint(after)
    if after and _is_number_suffix(after, is_leading=is_leading):
        number += after.pop(0)
    if not is_leading:
        return number, before, [after]
    end = next((index for index in range(2, len(after)) if _starts_unit(after, index)), len(after))
    return number, after[:end], [before, after[end:]]


def _is_number_suffix(words: _Words, *, is_leading: bool) -> bool:
    """Return whether the first of the words after a house number belongs to it, as in "12 A Mill Rd"."""
    return words[0] in _LETTERS and not (is_leading and (words[0] in _GENERIC or _GENERIC.issuperset(words[1:])))


def _starts_unit(words: _Words, index: int) -> bool:
    """Return whether a unit without a sign follows the street's name at `index`, as in "Mill Rd NW 4B"."""
    last = index - 2 if words[index - 1] in _DIRECTIONS else index - 1
    return last > 0 and words[last] in _FINAL_TYPES and words[index] not in _DIRECTIONS and _is_unit_part(words[index])


def _take_number(lines: list[_Words], sign: str = "") -> str:
    """Remove and return a house number that stands alone, as in "Via Roma, 12", or after `sign`."""
    for line in lines:
        words = line[1:] if line[0] == sign else line
        if _is_number(words[0]):
            number, *after = words
            if after and _is_number_suffix(after, is_leading=False):
                number += after.pop(0)
            line[:] = after
            return number
    return ""


def _get_name_stem(name: _Words) -> str:
    distinctive = [word for word in name if word not in _GENERIC] or name
    is_whole_word = len(distinctive[0]) >= STEM_LENGTH - 1
    return get_stem(_join(distinctive[:1] if is_whole_word else distinctive), STEM_LENGTH)


def _join(words: Sequence[str]) -> str:
    """Join words without spaces, so that "Mill Road" is "Millroad". Numbers stay apart, and "5th" is "5"."""
    text = ""
    for word in words:
        ordinal = _ORDINAL.fullmatch(word) if word[0].isdigit() else None
        separator = "/" if word[0].isdigit() and text[-1:].isdigit() else ""
        text += separator + (ordinal[1] if ordinal else word)
    return text


def _is_number(word: str) -> bool:
    return word[0].isdigit() and not _ORDINAL.fullmatch(word)


def _is_label(word: str) -> bool:
    """Return whether a word can name a unit, as `4`, `4b`, `b4` and `b` can."""
    return word[-1].isdigit() or word[0].isdigit() or word in _LETTERS


def _is_unit_part(word: str) -> bool:
    return word in _UNIT_WORDS or _is_label(word)


def _is_name(word: str) -> bool:
    return not _is_unit_part(word) and word not in _UNIT_SIGNS
