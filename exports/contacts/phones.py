"""Converts phone numbers to E.164, without ever making up a number that the text does not contain.

libphonenumber alone would dial the letters of a label, and join two numbers into one.
"""

import re
import unicodedata
from dataclasses import dataclass
from enum import IntEnum
from functools import cache
from typing import Final

import phonenumbers
from phonenumbers import PhoneMetadata, PhoneNumber

MAX_DIGITS: Final = 15
"""The maximum length of an international number (ITU-T E.164)."""
MAX_TEXT_LENGTH: Final = 250

_PLAIN: Final = re.compile(r"\+?[0-9 ()-]{6,30}")
_PUNCTUATION: Final = str.maketrans("", "", " ()-")
_FLOAT: Final = re.compile(r"(\+?\d{7,})[.,]0+")
_MANGLED: Final = re.compile(
    r"\d[^\W\d_xX]\d|\d[Ee][+-]\d"  # a letter among the digits, or scientific notation
    r"|^\+?\d{7,}[.,]\d\d?$|^\d\d?[./]\d\d?[./]\d{4}$"  # a fraction, or a date
)
_SEPARATOR: Final = re.compile(r"[^\d\s()\[\]./+\u2010-\u2015\u2212-]+|[\r\n]|(?<=\d)[\s(]*(?=\+)")
_NON_DIGITS: Final = re.compile(r"\D")
_EXTENSION_MARK: Final = re.compile(r"(?<!\W)\W*(x|ext|extension|#)\W*+", re.IGNORECASE)
_LAST_EXTENSION: Final = re.compile(rf"{_EXTENSION_MARK.pattern}\d{{1,6}}\W*$", re.IGNORECASE)
_BEFORE_SLASH: Final = re.compile(r"(?<=\d)(\D++)(\d{1,6})([)\]]?)\s*/(?=([\d\s()./+-]*))")
"""A few digits after a number and before a slash. They end a remark, or are the area code of the next number."""
_OTHER_DIGITS: Final = re.compile(
    r"(19|20)\d\d-[01]\d-[0-3]\d|[0-3]?\d[./][0-3]?\d[./](19|20)\d\d"  # a date
    r"|[012]?\d\.[0-5]\d ?[-\u2013] ?[012]?\d\.[0-5]\d"  # opening hours
    r"|[0\W]+"  # a placeholder
)
_OTHER_FORMS: Final = (
    (re.compile(r"(\+55\d\d)9([6-9]\d{7})"), r"\1\2"),  # Brazil's mobile numbers gained a ninth digit by 2016.
    (re.compile(r"(\+55\d\d)([6-9]\d{7})"), r"\g<1>9\2"),
    (re.compile(r"\+549(\d{10})"), r"+54\1"),  # Argentina's take a 9 from abroad, which people omit.
    (re.compile(r"\+54(\d{10})"), r"+549\1"),
)
_MEXICAN_MOBILE: Final = re.compile(r"^\+?52[ (-]*1[ )-]*(?=(?:[ ()-]*\d){10}$)")
"""The 1 that Mexico's mobile numbers had until 2019, and that messaging services still write."""
_NO_NUMBER: Final = "$^"
"""A pattern that no number matches."""
_MIN_UNPREFIXED_DIGITS: Final = 8
_MIN_INTERNATIONAL_DIGITS: Final = 11
_WRITTEN: Final = re.compile(r"\+?\d[\d\s()./\u2010-\u2015-]*")
_TRUNK_PREFIX: Final = re.compile(
    r"8(?=[3479]\d{9}$|[1-7]\d{7}$)"  # Russia, Kazakhstan and Turkmenistan
    r"|80(?=\d{9}$)"  # Belarus
    r"|06(?=\d{8,9}$)"  # Hungary
)
"""The trunk prefixes that are not just a zero."""
_EXIT_CODE: Final = re.compile(r"00|011(?=[\s.-])")
_MAIN_COUNTRIES: Final = {str(code): regions[0] for code, regions in phonenumbers.COUNTRY_CODE_TO_REGION_CODE.items()}


class PhoneLength(IntEnum):
    """How many digits make a text look like a phone number. The less else points to one, the more it takes.

    The first three decide which keys are stored, so they must not change.
    """

    POSSIBLE = 6
    """Where a number is expected. Fewer digits are an area code, or part of a remark."""
    IDENTIFYING = 7
    """Enough to stand for a person, even without a country. A shorter number would be too many people's."""
    IN_TEXT = 8
    """In a text field, which may hold any code."""
    IN_UNKNOWN_COLUMN = 10
    """In a column that only its values speak for. This is one more than a ZIP+4 code has."""


def has_phone_length(text: str, length: PhoneLength) -> bool:
    return count_digits(text) >= length


def count_digits(text: str) -> int:
    return sum(map(str.isdigit, text))


def normalize_phone(text: str, country: str = "") -> str | None:
    """Return a phone number in E.164, or None unless `text` contains exactly one.

    A national number needs `country`, an ISO alpha-2 code. Labels and extensions are dropped.
    """
    if len(text) > MAX_TEXT_LENGTH:
        return None
    numbers = _parse_all(text, country)
    return numbers[0] if len(numbers) == 1 else None


def keep_digits(text: str) -> str:
    return _NON_DIGITS.sub("", text)


def looks_national(text: str) -> bool:
    """Return whether text may be a phone number that lacks only its country code."""
    return "+" not in text and has_phone_length(text, PhoneLength.POSSIBLE)


def list_national_numbers(text: str) -> list[str]:
    """Return the parts of `text` that may be numbers, and lack only their country code."""
    text = _clean(text[: 4 * MAX_TEXT_LENGTH])
    if _MANGLED.search(text):
        return []
    parts = [part for piece in _SEPARATOR.split(text) for part in _split_at_slashes(piece, country="")]
    return [part for part in parts if looks_national(part) and not _OTHER_DIGITS.fullmatch(part.strip(" ()[]."))]


def looks_like_several(text: str) -> bool:
    """Return whether text has the digits of more than one number, whatever their country is."""
    parts = [part for piece in _SEPARATOR.split(text[:MAX_TEXT_LENGTH]) for part in piece.split("/")]
    lengths = [len(keep_digits(part)) for part in parts]
    return sum(length >= PhoneLength.POSSIBLE for length in lengths) > 1 or max(lengths) > len("00") + MAX_DIGITS


def find_phones(text: str, country: str = "") -> list[str]:
    """Return the phone numbers in text such as `+49 30 123456 (office), 0171 2345678`, in E.164."""
    text = text[: 4 * MAX_TEXT_LENGTH]
    if text.startswith("+52") or country == "MX":
        text = _MEXICAN_MOBILE.sub(r"+52", text)
    return list(dict.fromkeys(filter(None, _parse_all(text, country))))


def find_written_numbers(text: str) -> list[str]:
    """Return the phone numbers in `text` without assuming a country. These are a stored format.

    A number that states its country, or may do so, is in E.164. One without a plus sign also gives its digits without
    leading zeros, as `strip_country()` does.
    """
    text = text[:MAX_TEXT_LENGTH]
    if match := _FLOAT.fullmatch(text):
        text = match[1]
    numbers = []
    for written in _WRITTEN.findall(text):
        digits = keep_digits(written)
        if len(digits) > MAX_DIGITS and "/" in written:
            numbers += find_written_numbers(written.replace("/", ";"))
        elif written.startswith("+"):
            numbers += find_phones(written)
        else:
            if exit_code := _EXIT_CODE.match(written):
                numbers += find_phones(f"+{written[exit_code.end() :]}")
            if not (exit_code and exit_code[0] == "00"):  # 011 is also the code of Delhi, Johannesburg and Turin.
                numbers += _read_without_country(digits)
    return numbers


def _read_without_country(digits: str) -> list[str]:
    significant = digits.lstrip("0")
    if not has_phone_length(significant, PhoneLength.IDENTIFYING):
        return []
    numbers = [significant]
    if significant == digits and len(digits) >= _MIN_INTERNATIONAL_DIGITS:
        numbers.append(f"+{digits}")  # A spreadsheet may have dropped the plus sign.
    if prefix := _TRUNK_PREFIX.match(digits):  # A list has only the digits that follow it.
        numbers.append(digits[prefix.end() :])
    return numbers


def strip_country(number: str) -> str:
    """Return the digits of an E.164 number that follow its calling code, without leading zeros."""
    return number[1 + len(_read_calling_code(number)) :].lstrip("0")


def list_national_forms(number: str) -> list[str]:
    """Return what `find_written_numbers()` can make of an E.164 number that is written as in its own country."""
    national = strip_country(number)
    plan = _get_main_plan(_read_calling_code(number))
    # Most trunk prefixes are a zero, but Russia's is an 8.
    if plan and (prefix := plan.usual_prefix.lstrip("0")):
        return [national, prefix + national]
    return [national]


def list_readings(text: str) -> set[str]:
    """Return what the national numbers in `text` are in each country where they are possible, in E.164."""
    readings = {number for country in phonenumbers.SUPPORTED_REGIONS for number in find_phones(text, country)}
    return readings - set(find_phones(text))


def list_forms(number: str) -> list[str]:
    """Return an E.164 number, and any other number that national rules make the same line."""
    forms = [number]
    if number.startswith(("+54", "+55")):
        for pattern, other_form in _OTHER_FORMS:
            if match := pattern.fullmatch(number):
                forms.append(match.expand(other_form))
    return forms


def is_assigned(text: str) -> bool:
    """Return whether an international number is in a range that is in use, rather than merely of a possible length."""
    number = _try_parse(text, "")
    return number is not None and phonenumbers.is_valid_number(number)


def _parse_all(text: str, country: str) -> list[str | None]:
    """Return one item for each part of `text` that should be a number. It is None if that part is invalid."""
    if _PLAIN.fullmatch(text) and (number := _parse_common(text.translate(_PUNCTUATION), country)):
        return [number]

    text = _clean(text)
    if _MANGLED.search(text):
        return [None]

    pieces = _SEPARATOR.split(text)
    numbers: list[str | None] = []
    for piece in pieces:
        for part in _split_at_slashes(piece, country):
            digits = keep_digits(part)
            if numbers and 0 < len(digits) < _MIN_UNPREFIXED_DIGITS:
                # The end of a second number, as in "030 123456 / 654321", or a remark such as "after 6".
                if part is not piece or len(digits) >= PhoneLength.POSSIBLE:
                    numbers.append(None)
            elif digits:
                # What is left of "0800 123 TAXI" has a possible length, so next to words a number must be valid.
                numbers.append(_parse_to_e164(part, country, is_strict=len(pieces) > 1))
    return numbers


def _clean(text: str) -> str:
    """Remove extensions, and what keyboards and spreadsheets add to a number."""
    text = "".join(char for char in unicodedata.normalize("NFKC", text) if unicodedata.category(char) != "Cf")
    text = _LAST_EXTENSION.sub("", text.strip().removeprefix("'"))
    text = _BEFORE_SLASH.sub(lambda match: ";" if _is_remark(*match.groups()) else match[0], text)
    if match := _FLOAT.fullmatch(text):  # written by a program that took the number for a quantity
        return match[1]
    return text


def _is_remark(words: str, digits: str, bracket: str, following: str) -> bool:
    """Tell "x12 / 20 12 34 56" and "(after 6) / 0171 2345678" from an area code, as in "cel 11/98765-4321"."""
    length = len(keep_digits(following))
    is_extension = _EXTENSION_MARK.fullmatch(words) is not None
    if digits.startswith("0"):  # Eight digits can still follow an area code, as in "#030/23456789".
        return is_extension and length > _MIN_UNPREFIXED_DIGITS
    if is_extension:
        return length >= _MIN_UNPREFIXED_DIGITS
    if not any(map(str.isalpha, words)) or words.rstrip().endswith(("(", "[", "+")):
        return False
    if bracket:
        return length >= _MIN_UNPREFIXED_DIGITS
    # Without the space, it could be a date.
    return following.startswith((" 0", " (0")) and length > _MIN_UNPREFIXED_DIGITS


def _split_at_slashes(text: str, country: str) -> list[str]:
    """Split at each slash that follows a whole number. Other slashes follow an area code, as in "030 / 123456"."""
    parts = text.split("/")
    numbers = parts[:1]
    for part in parts[1:]:
        if "+" in part or _is_whole(numbers[-1], country):
            numbers.append(part)
        else:
            numbers[-1] += f"/{part}"
    return numbers if len(numbers) > 1 else [text]


def _is_whole(text: str, country: str) -> bool:
    number = _try_parse(text, country)
    if number is None:  # Without its country, only its length tells a number from an area code.
        return len(keep_digits(text).lstrip("0")) >= _MIN_UNPREFIXED_DIGITS
    return len(str(number.national_number)) >= PhoneLength.POSSIBLE and _is_possible(number)


def _parse_to_e164(text: str, country: str, *, is_strict: bool) -> str | None:
    number = _try_parse(text, country)
    digits = keep_digits(text)
    plan = _get_plan(country)
    if plan and plan.has_trunk_zero and "+" not in text and not text.lstrip(" ([").startswith("0"):
        number = _choose_reading(number, digits, plan.calling_code)
        is_strict = True
    if number and number.italian_leading_zero:  # few plans have such numbers, but many placeholders do
        is_strict = True

    # Without a reason for doubt, accept number ranges that were assigned after the library's release.
    if number is None or not _is_possible(number) or (is_strict and not phonenumbers.is_valid_number(number)):
        return None
    e164 = phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164)
    return e164 if len(e164) <= MAX_DIGITS + 1 else None


def _choose_reading(national: PhoneNumber | None, digits: str, calling_code: str) -> PhoneNumber | None:
    """Read digits from which a spreadsheet may have dropped either the trunk prefix or the plus sign."""
    if national and phonenumbers.is_valid_number(national):
        usual = phonenumbers.format_number(national, phonenumbers.PhoneNumberFormat.NATIONAL)
        if len(digits) < _MIN_INTERNATIONAL_DIGITS or keep_digits(usual) == digits:
            return national
    international = _try_parse(f"+{digits}", "")
    if international and phonenumbers.is_valid_number(international):
        # A foreign number without its plus sign would be a guess.
        return international if digits.startswith(calling_code) else None
    return national


def _try_parse(text: str, country: str) -> PhoneNumber | None:
    try:
        return phonenumbers.parse(text, country or None)
    except phonenumbers.NumberParseException:
        return None


def _is_possible(number: PhoneNumber) -> bool:
    return phonenumbers.is_possible_number_with_reason(number) == phonenumbers.ValidationResult.IS_POSSIBLE


@dataclass(frozen=True, slots=True)
class _Plan:
    """The parts of a country's numbering plan that decide the common cases."""

    calling_code: str
    has_trunk_zero: bool
    usual_prefix: str
    lengths: frozenset[int]
    national_number: re.Pattern[str]
    trunk_prefix: re.Pattern[str]
    international_prefix: re.Pattern[str]


@cache
def _get_plan(country: str) -> _Plan | None:
    metadata = PhoneMetadata.metadata_for_region(country)
    if metadata is None or metadata.general_desc is None or metadata.country_code is None:
        return None
    code = str(metadata.country_code)
    possible = set(metadata.general_desc.possible_length) - set(metadata.general_desc.possible_length_local_only)
    lengths = frozenset(length for length in possible if len(code) + length <= MAX_DIGITS)

    # Where countries share a calling code, libphonenumber checks the lengths of the main one.
    main_country = phonenumbers.region_code_for_country_code(metadata.country_code)
    if main_country != country and (main_plan := _get_plan(main_country)):
        lengths = main_plan.lengths
    return _Plan(
        calling_code=code,
        has_trunk_zero=metadata.national_prefix == "0",
        usual_prefix=metadata.national_prefix or "",
        lengths=lengths,
        national_number=re.compile(metadata.general_desc.national_number_pattern or _NO_NUMBER),
        trunk_prefix=re.compile(metadata.national_prefix_for_parsing or _NO_NUMBER),
        international_prefix=re.compile(metadata.international_prefix or _NO_NUMBER),
    )


def _get_main_plan(calling_code: str) -> _Plan | None:
    return _get_plan(_MAIN_COUNTRIES.get(calling_code, ""))


def _read_calling_code(number: str) -> str:
    """Return the calling code after a plus sign. It has one to three digits, and none is the start of another."""
    if number[1:2] in _MAIN_COUNTRIES:
        return number[1:2]
    return number[1:3] if number[1:3] in _MAIN_COUNTRIES else number[1:4]


def _parse_common(digits: str, country: str) -> str | None:
    """Parse a number that needs no rewriting, many times faster than `_parse_to_e164`. Return None for any other."""
    if digits.startswith("+"):
        plan = _get_main_plan(_read_calling_code(digits))
        if plan is None:
            return None
        national = digits[1 + len(plan.calling_code) :]
    else:
        plan = _get_plan(country)
        if plan is None or plan.international_prefix.match(digits) or digits.startswith(plan.calling_code):
            return None
        if plan.has_trunk_zero and not digits.startswith("0"):
            return None
        national = digits

    if prefix := plan.trunk_prefix.match(national):
        if prefix[0] != "0" or prefix.lastindex:  # A group means that the plan rewrites the number.
            return None
        national = national[1:]
    if len(national) in plan.lengths and national[0] != "0" and plan.national_number.fullmatch(national):
        return f"+{plan.calling_code}{national}"
    return None
