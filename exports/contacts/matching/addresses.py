"""Reads a postal address, whichever columns and lines it is spread over.

No rule depends on the country, because a letter or a list often omits it, and must still give the same parts.
The results are a stored format; see the package's docstring.
"""

import re
from collections.abc import Iterable
from functools import lru_cache
from itertools import chain
from string import ascii_lowercase
from typing import Final, NamedTuple

from exports.contacts.matching.text import (
    LETTER,
    fold_digraphs,
    get_stem,
    index_spellings,
    load_words,
    squeeze,
    standardize,
)

STEM_LENGTH: Final = 4
MAX_RANGE: Final = 10
"""The greatest difference between the ends of a house's range of numbers, as in "12-14"."""

_WORDS: Final = load_words("addresses")
_TABLES: Final = ("final_street_types", "other_street_types", "directions", "unit_words", "other_words")
_STANDARD_FORMS: Final = index_spellings(*(_WORDS[table] for table in _TABLES))
_FINAL_TYPES: Final = frozenset(_WORDS["final_street_types"])
_TYPES: Final = _FINAL_TYPES | frozenset(_WORDS["other_street_types"])
_FRENCH_TYPES: Final = frozenset(_WORDS["french_street_types"])
_OPTIONAL: Final = frozenset(["#", *_WORDS["optional_words"]])
_DIRECTIONS: Final = frozenset(_WORDS["directions"])
_UNIT_WORDS: Final = frozenset(_WORDS["unit_words"])
_UNIT_SIGNS: Final = frozenset(_WORDS["unit_signs"])
_FLOOR_LABELS: Final = frozenset(_WORDS["floor_labels"])
_HOUSE_WORDS: Final = frozenset(_WORDS["house_words"])
_NUMBER_WORDS: Final = frozenset(["bis", "ter", *_WORDS["number_signs"]])
_INITIALS: Final = index_spellings(_WORDS["initials"])
_GENERIC: Final = _TYPES | _DIRECTIONS | frozenset(_WORDS["articles"])
_PHRASES: Final = index_spellings(_WORDS["phrases"])

_PHRASE: Final = re.compile(rf"\b(?:{'|'.join(map(re.escape, _PHRASES))})\b")
_NUMBER_NOTATIONS: Final = (
    (re.compile(r"^([^\d]{4,})\bn[. ]+(?=\d+[a-z]?\b)"), r"\1"),  # "Via Roma n. 5", but not "100 N 200 E"
    (re.compile(r"(\d[a-z]?)[, ]+m[. ]*(?=\d)"), r"\1/"),  # Polish "Lipowa 10 m. 3"
    (re.compile(r"(\d)(?:丁目|番地?|号)(?=\d)"), r"\1-"),  # Japanese block numbers
    (re.compile(r"(\d)(?:番地?|号)"), r"\1 "),
    (re.compile(rf"\b(?:{'|'.join(_WORDS['number_signs'])})\b[\s.:]*(?=\d)"), ""),
    (re.compile(r"(\d[a-z]?)\s*([/-])\s*(?=\d)"), r"\1\2"),
)
_ORDINAL_INDICATOR: Final = re.compile(r"(?<=\d)\.?[ºª]")
_NUMBER_PADDING: Final = re.compile(r"(?<=\d)(?:\s+(?=[a-z]$)|[.,]0+$)")  # "12 a", or a spreadsheet's "12.0"
_DIGITS: Final = re.compile(r"[1-9]\d*")
_TOWN_LINE: Final = re.compile(r"[a-z ]+ \d{5}(?:-\d{4})?|\d{5} [a-z ]+")
_COMPOUND: Final = re.compile(rf"(.{{2,}}?)({'|'.join(_WORDS['compound_endings'])})")
_TOKEN: Final = re.compile(
    r"\d+(?:st|nd|rd|th)\b"
    r"|\d+(?:\ ?(?:bis|ter)\b|[a-z](?![a-z]))?(?:[/-]\d+(?:[a-z](?![a-z]))?)*"
    rf"|\b[a-z]\d+\b|[{LETTER}]+|[#,;\n]"
)
_NUMBER_THEN_NAME: Final = re.compile(r"(?P<number>[1-9][0-9]*[a-z]?) (?P<name>[a-z][a-z .-]*)")
_NAME_THEN_NUMBER: Final = re.compile(r"(?P<name>[a-z][a-z .-]*) (?P<number>[1-9][0-9]*[a-z]?)")
_DUTCH_ORDINAL: Final = re.compile(r"^([1-3])(?:e|de|ste)(?= [a-z]{4})")
_ORDINAL: Final = re.compile(r"(\d+)(?:st|nd|rd|th)")
_RANGE: Final = re.compile(r"(\d+)-(\d+)")
_NUMBER_SEPARATOR: Final = re.compile(r"[/-]")
_FLAT: Final = re.compile(r"[a-z]{0,2}\d+[a-z]?|[a-z]")
_LETTERS: Final = frozenset(ascii_lowercase)
_SEPARATORS: Final = frozenset(",;\n")

# A code is followed by a spreadsheet's decimals, by the rest of a ZIP+4 code, or by its city.
_POSTAL_CODE_START: Final = re.compile(
    r"(\d{4,6})(?:[.,]0+|-\d{4})$"
    rf"|((?:nl-)?\d{{4}} ?[a-z]{{2}})\s+[{LETTER}]{{3}}"  # A Dutch code ends in two letters.
    rf"|((?:[a-z]{{1,3}}-)?\d[\d -]{{2,8}}\d)\s+[{LETTER}]{{2}}\.?\s*[{LETTER}]"
)
_POSTAL_CODE_FORMS: Final = re.compile(
    r"[a-z]{0,3}(\d{4,6})"  # with a country's letters, as in D-10115
    r"|nl(\d{4}[a-z]{2})"
    r"|(\d{5})\d{4}"  # ZIP+4
    r"|[a-z](\d{4})[a-z]{3}"  # Argentina's long form
)
_BRITISH_POSTCODE: Final = re.compile(r"[a-z]{1,2}\d[a-z\d]?\d[a-z]{2}")
_ZIP_PLUS_4_LENGTH: Final = 9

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
        all_numbers: Every number in the lines, in ascending order. They need no word list to be found.
        is_one_house: False unless the lines have a house number or a house's name.
        language: "en" or "fr", if the kind of street and its position suggest that language.
        direction: The point of the compass in the street's name, such as "nw".
        flat: The unit, if it is one label such as "4b". Only such units are certain to differ if their texts do:
            "Flat 2, Block A" may be "2nd floor, Flat 2".
    """

    number: str = ""
    name: str = ""
    unit: str = ""
    rest: str = ""
    number_stem: str = ""
    name_stem: str = ""
    all_numbers: str = ""
    is_one_house: bool = False
    language: str = ""
    direction: str = ""
    flat: str = ""


def read_street(street: str, house_number: str = "", second_line: str = "") -> Street:
    """Return the parts of lines such as `Flat 4, 12 Mill Road`, or `Mill Rd`, `12` and `#4`."""
    first_line = _join_number(_standardize_line(house_number), _standardize_line(street))
    if not second_line and (simple := _read_simple_street(first_line)):
        return simple
    return _read_any_street(f"{first_line},{_standardize_line(second_line)}")


def _read_simple_street(line: str) -> Street | None:
    """Read a line that has only a street's name and a house number. Return None for any other line.

    This is a shortcut for the most common form. It gives the result of `_read_any_street()`, but faster.
    """
    match = _NUMBER_THEN_NAME.fullmatch(line) or _NAME_THEN_NUMBER.fullmatch(line)
    if match is None or _PHRASE.search(line):
        return None
    written = match["name"].replace(".", " ").replace("-", " ").split()
    name = _standardize_words(written)
    if not (_NUMBER_WORDS.isdisjoint(written) and _OPTIONAL.isdisjoint(name) and all(map(_is_name, name))):
        return None

    number = match["number"]
    digits = number.rstrip(ascii_lowercase)
    whole_name = "".join(name)
    return Street(
        number=number,
        name=fold_digraphs(whole_name),
        number_stem=digits,
        name_stem=_get_name_stem(name),
        all_numbers=digits,
        is_one_house=whole_name not in _WORDS["routes"],
        language=_guess_language(name),
        direction=_get_direction(name),
    )


@lru_cache(maxsize=8_192)
def _read_any_street(text: str) -> Street:
    """Read an address's standardized lines, which commas separate."""
    lines = _split_lines(text)
    if (position := _find_street(lines)) is None:
        return Street(name=_join(chain(*lines)))

    line = lines.pop(position)
    number, name, leftovers = _split_street(line, lines)
    is_english = not _FINAL_TYPES.isdisjoint(name)
    others = [words for words in leftovers + lines if words]
    if number and not is_english and len(others) == 1 and "".join(others[0]) in _LETTERS:  # Dutch "12", "A"
        number += others.pop()[0]
    is_unit_first = is_english and not _is_number(line[-1])
    number, unit_words = _split_number(number, name, is_unit_first=is_unit_first)
    number = number.lstrip("0")

    other_words = []
    for words in _drop_repeated_floor(others):
        if _is_unit(words):
            unit_words += _drop_sign(words)
        else:
            other_words += words
    unit = _join_unit(unit_words)
    rest = _join(other_words)

    if number:
        is_one_house = _join(name) not in _WORDS["routes"]
    else:  # Text before the street is a house's name.
        is_one_house = bool(rest and position) or name[-1] in _HOUSE_WORDS
    return Street(
        number=number or rest,
        name=fold_digraphs(_join(name)),
        unit=unit,
        rest=rest,
        number_stem=number.rstrip(ascii_lowercase) or rest,
        name_stem=_get_name_stem(name),
        all_numbers="+".join(sorted(_DIGITS.findall(text), key=int)),
        is_one_house=is_one_house,
        language=_guess_language(name),
        direction=_get_direction(name),
        flat=unit if _FLAT.fullmatch(unit) else "",
    )


def may_be_house_name(street: Street, postal_code: str) -> bool:
    """Return whether an address without a number, such as "The Willows", is probably one house.

    A British postcode covers only about fifteen, so such addresses often name no street.
    """
    return not street.language and bool(_BRITISH_POSTCODE.fullmatch(postal_code))


def read_postal_code(text: str, language: str = "") -> str:
    """Return a postal code without what national rules make optional, and without the zeros that spreadsheets drop.

    `language` is that of the street. It tells a ZIP+4 code that has lost its zero from a Brazilian code.
    """
    if not (text.isascii() and text.isdigit()):
        text = standardize(text).strip()
        if match := _POSTAL_CODE_START.match(text):
            text = "".join(match.groups(""))  # Each alternative has one group.
        text = squeeze(text)
    elif language == "en" and len(text) == _ZIP_PLUS_4_LENGTH - 1:
        text = text.zfill(_ZIP_PLUS_4_LENGTH)
    if match := _POSTAL_CODE_FORMS.fullmatch(text):
        text = "".join(match.groups(""))
    return text.lstrip("0")


@lru_cache(maxsize=8_192)
def read_city(text: str) -> str:
    lines = _split_lines(standardize(text))
    return fold_digraphs(_join(chain(*lines)))


def _standardize_line(text: str) -> str:
    if "º" in text or "ª" in text:  # Otherwise, "3º" would become "3o".
        text = _ORDINAL_INDICATOR.sub(" ", text)
    return standardize(text)


def _join_number(number: str, street: str) -> str:
    """Put a separate house number before the street, unless the street already has it."""
    if not number and not _DUTCH_ORDINAL.match(street):
        return street
    number = _NUMBER_PADDING.sub("", number.strip())
    words = street.replace(",", " ").split()

    # Beside another number, the "2e" of "2e Daalsedijk" is no house number.
    if number or any(word[0].isdigit() for word in words[2:3]):
        street = _DUTCH_ORDINAL.sub(r"\1th", street)
    if not number or number in words[:1] + words[-1:]:
        return street
    if number[0].isdigit():
        return f"{number} {street}"
    return f"{number},{street}"  # The house has a name.


def _split_lines(text: str) -> list[_Words]:
    """Return the standardized words of each line or comma-separated part. A phrase like "Apt 4" is a line too."""
    text = _PHRASE.sub(lambda match: _PHRASES[match[0]], text)
    for notation, standard in _NUMBER_NOTATIONS:
        if notation.search(text):  # faster than a substitution that finds nothing
            text = notation.sub(standard, text)

    words = _standardize_words(_TOKEN.findall(text))
    lines: list[_Words] = [[]]
    while words:
        word = words.pop(0)
        if word in _UNIT_SIGNS and words[:1] == ["#"]:
            words.pop(0)
        if word in _UNIT_SIGNS and words and _can_follow_sign(words[0]):
            lines += [[word, words.pop(0)], []]
        elif word in _SEPARATORS:
            lines.append([])
        elif word not in _OPTIONAL:
            lines[-1].append(word)
    return [_expand_initial(line) for line in lines if line]


def _expand_initial(words: _Words) -> _Words:
    """Spell out a kind of street that is one letter before the name, as in "C/ Mayor" and "5 r Victor Hugo"."""
    index = 1 if _is_number(words[0]) else 0
    is_initial = len(words) > index + 1 and words[index] in _INITIALS
    if is_initial and _is_name(words[index + 1]) and _FINAL_TYPES.isdisjoint(words):
        words[index] = _INITIALS[words[index]]
    return words


def _standardize_words(written: _Words) -> _Words:
    words: _Words = []
    for word in written:
        words += _standardize_word(word)
    return words


@lru_cache(maxsize=8_192)
def _standardize_word(word: str) -> tuple[str, ...]:
    """Return a word's standard form. A compound such as "hauptstrasse" becomes two words."""
    if word in _STANDARD_FORMS:
        return (_STANDARD_FORMS[word],)
    if compound := _COMPOUND.fullmatch(word):
        start, ending = compound.groups()
        return _STANDARD_FORMS.get(start, start), _STANDARD_FORMS.get(ending, ending)
    return (word.replace(" ", ""),)  # as in "12 bis"


def _find_street(lines: list[_Words]) -> int | None:
    """Return which line most looks like a street. A building's name, such as "Rose Court", comes before it."""
    candidates = [index for index, line in enumerate(lines) if _can_be_street(line)]
    if not candidates:
        return None
    if numbered := [index for index in candidates if any(map(_is_number, lines[index]))]:
        candidates = numbered

    best = candidates[0]
    for index in range(best + 1, len(lines)):
        # Neither a post office box nor the address of someone who takes mail may displace the street.
        if "box" in lines[index] or "careof" in lines[index]:
            break
        if index in candidates and not _TYPES.isdisjoint(lines[index]):
            best = index
    return best


def _can_be_street(words: _Words) -> bool:
    if _has_sign(words):
        return False
    if any(map(_is_name, words)):
        return True
    directions = [word for word in words if word in _DIRECTIONS]
    return _is_number(words[0]) and len(directions) > 1  # a grid, as in "100 N 200 E"


def _split_street(words: _Words, lines: list[_Words]) -> tuple[str, _Words, list[_Words]]:
    """Return the house number, the street's name, and the words before and after them.

    If the house number stands alone in one of the other `lines`, it is removed from there.
    """
    numbers = [index for index, word in enumerate(words) if _is_number(word)]
    if not numbers:
        return _take_number(lines), words, []

    # In "Straße des 17. Juni 5" the last number counts, and in "Calle Mayor 5 3 B" the first of the last run.
    start = 0 if numbers[0] == 0 else numbers[-1]
    while start - 1 in numbers:
        start -= 1
    before, number, after = words[:start], words[start], words[start + 1 :]
    is_leading = not before or not _FINAL_TYPES.isdisjoint(after)

    # The number may be part of the name, as in "Via 25 Aprile, 12" and "Calle 45 #12".
    is_in_name = not is_leading and (_GENERIC.issuperset(before) or (after and _is_name(after[0])))
    if is_in_name and "box" not in before and (alone := _take_number(lines)):
        return alone, words, []
    if after and _is_number_suffix(after, is_leading=is_leading):
        number += after.pop(0)
    if not is_leading:
        return number, before, [after]
    for end in range(2, len(after)):
        if _starts_unit(after, end):
            return number, after[:end], [before, after[end:]]
    return number, after, [before]


def _split_number(number: str, name: _Words, *, is_unit_first: bool) -> tuple[str, _Words]:
    """Return the house number and the unit in a number such as that of "4/12 Mill St" or "Hauptstr. 12/4"."""
    if ends := _RANGE.fullmatch(number):
        step = int(ends[2]) - int(ends[1])
        is_queens = is_unit_first and (step <= 0 or name[0][0].isdigit())  # as in "34-12 36th St"
        # The numbers on one side of a street are all odd or all even.
        is_range = 0 < step <= MAX_RANGE and step % 2 == 0 and len(ends[1]) == len(ends[2])
        if is_queens or is_range:
            return number, []
    parts = _NUMBER_SEPARATOR.split(number)
    if is_unit_first:
        return parts[-1], parts[:-1]
    return parts[0], parts[1:]


def _is_number_suffix(words: _Words, *, is_leading: bool) -> bool:
    """Return whether the first of the words after a house number belongs to it, as in "12 A Mill Rd"."""
    if words[0] not in _LETTERS:
        return False
    if not is_leading:
        return True
    # The letter is a direction in "12 N Mill Rd", and the street's name in "12 K St".
    return words[0] not in _GENERIC and not _GENERIC.issuperset(words[1:])


def _starts_unit(words: _Words, index: int) -> bool:
    """Return whether a unit without a sign follows the street's name at `index`, as in "Mill Rd NW 4B"."""
    if words[index] in _DIRECTIONS or not _is_unit_part(words[index]):
        return False
    end_of_name = index - 1
    if words[end_of_name] in _DIRECTIONS:
        end_of_name -= 1
    return end_of_name > 0 and words[end_of_name] in _FINAL_TYPES


def _take_number(lines: list[_Words]) -> str:
    """Remove and return a house number that stands alone, as in "Via Roma, 12" or else in "Calle Mayor #12"."""
    for line in sorted(lines, key=lambda words: words[0] == "#"):  # those with a sign last
        number, *after = _drop_sign(line) if line[0] == "#" else line
        if _is_number(number):
            if after and _is_number_suffix(after, is_leading=False):
                number += after.pop(0)
            line[:] = after
            return number
    return ""


def _drop_repeated_floor(lines: list[_Words]) -> list[_Words]:
    """Remove a floor that the unit's number already gives, as in "Suite 400, 4th Floor"."""
    implied_floors = set()
    for line in lines:
        if _has_sign(line) and line[1].isdigit() and (hundreds := line[1][:-2]):
            implied_floors.add(hundreds)

    kept = []
    for line in lines:
        if "fl" in line:
            floor = _join(word for word in line if word != "fl")
            if floor in implied_floors:
                continue
        kept.append(line)
    return kept


def _get_direction(name: _Words) -> str:
    direction = ""
    for word in name:
        if word in _DIRECTIONS:
            direction += word
    return direction


def _guess_language(name: _Words) -> str:
    words = _drop_words(name, _DIRECTIONS)
    if words[-1] in _FINAL_TYPES:
        return "en"
    if words[0] in _FRENCH_TYPES:
        return "fr"
    return ""


def _get_name_stem(name: _Words) -> str:
    distinctive = _drop_words(name, _GENERIC)
    if len(distinctive[0]) >= STEM_LENGTH - 1:  # A shorter word may be part of the next, as in "Mc Kay".
        distinctive = distinctive[:1]
    return get_stem(_join(distinctive), STEM_LENGTH)


def _drop_words(name: _Words, unwanted: frozenset[str]) -> _Words:
    """Return a street's name without the unwanted words, unless it has no others."""
    if unwanted.isdisjoint(name) or unwanted.issuperset(name):
        return name
    return [word for word in name if word not in unwanted]


def _join(words: Iterable[str]) -> str:
    """Join words without spaces, so that "Mill Road" is "Millroad". Numbers stay apart, and "5th" is "5"."""
    text = ""
    for word in words:
        is_numeric = word[0].isdigit()
        if is_numeric and text[-1:].isdigit():
            text += "/"
        if is_numeric and (ordinal := _ORDINAL.fullmatch(word)):
            text += ordinal[1]
        else:
            text += word.replace("-", "/")
    return text


def _join_unit(words: _Words) -> str:
    """Join a unit's words with its labels first, so that "2nd floor" is "floor 02"."""
    labels, kinds = [], []
    for word in words:
        if word in _UNIT_WORDS:
            kinds.append(word)
        elif unpadded := word.lstrip("0"):
            labels.append(unpadded)
        else:
            labels.append(word)
    return _join(labels + kinds)


def _is_number(word: str) -> bool:
    return word[0].isdigit() and not _ORDINAL.fullmatch(word)


def _is_label(word: str) -> bool:
    """Return whether a word can name a unit, as `4`, `4b`, `b4` and `b` can."""
    return word[-1].isdigit() or word[0].isdigit() or word in _LETTERS or word in _FLOOR_LABELS


def _can_follow_sign(word: str) -> bool:
    """Return whether a word after "Apt" or the like names a unit. There, two letters such as "PH" can too."""
    if _is_label(word):
        return True
    return len(word) <= len("ph") and word.isascii() and word.isalpha() and word not in _GENERIC


def _has_sign(line: _Words) -> bool:
    """Return whether a line starts with a phrase like "Apt 4"."""
    return line[0] in _UNIT_SIGNS and len(line) > 1 and _can_follow_sign(line[1])


def _drop_sign(line: _Words) -> _Words:
    return line[1:] if _has_sign(line) else line


def _is_unit(line: _Words) -> bool:
    # The initial in "c/o J Berg" and the code in "NY 10005" are no labels.
    if line[0] == "careof" or (any(map(_is_name, line)) and _TOWN_LINE.fullmatch(" ".join(line))):
        return False
    return any(_is_unit_part(word) or word in _UNIT_SIGNS for word in line)


def _is_unit_part(word: str) -> bool:
    return word in _UNIT_WORDS or _is_label(word)


@lru_cache(maxsize=8_192)
def _is_name(word: str) -> bool:
    return not _is_unit_part(word) and word not in _UNIT_SIGNS
