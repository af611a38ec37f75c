"""File name patterns, such as `contacts_{yyyy}{mm}{dd}_{nnn}.csv`.

A pattern is *unique* if it contains a placeholder for the delivery key or a sequence number. With a
unique pattern, two exports never get the same file name if their delivery keys differ (invariant I8).
Any other pattern is *reusable*.
"""

import re
import string
from dataclasses import dataclass
from datetime import date, datetime
from itertools import product
from typing import Final

from anyascii import anyascii

PLACEHOLDER: Final = re.compile(r"\{(export|key|yyyy|yy|mm|dd|hh|mi|ss|unix|n{1,9})\}")
UNIQUE_PART: Final = r"\{(key|n{1,9})\}"
SUGGESTED_PATTERN: Final = "{export}-{key}.csv"
"""It has no number and no date, because a restore could repeat the one and change the other."""
MAX_EXPORT_LENGTH: Final = 40

_KEY: Final = "[0-9a-f]{8}-[0-9a-f]{4}-5[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}"
"""A UUID of version 5. The names of other files, such as a connection test's, contain random ones."""
_WILDCARDS: Final = {"#": string.digits, "*": string.ascii_lowercase + string.digits + "-"}
"""The characters of a shape that stand for a digit, and for a character of an export's name."""
_TIME_FORMATS: Final = {"yyyy": "%Y", "yy": "%y", "mm": "%m", "dd": "%d", "hh": "%H", "mi": "%M", "ss": "%S"}


@dataclass(frozen=True, slots=True)
class ParsedName:
    """The placeholder values parsed from a file name. An attribute is None if the pattern lacks that placeholder."""

    key: str | None
    day: date | None
    number: int | None


def list_parts(pattern: str) -> list[str]:
    """Return the placeholders of a file name pattern, in order.

    Both `{yy}` and `{yyyy}` are returned as `year`. A placeholder for the sequence number, such as
    `{nnn}`, is returned as `number`.
    """
    return [_get_part(placeholder) for placeholder in PLACEHOLDER.findall(pattern)]


def is_numbered(pattern: str) -> bool:
    return "number" in list_parts(pattern)


def get_number_width(pattern: str) -> int:
    """Return the length of a numbered pattern's placeholder, such as 3 for `{nnn}`."""
    return next(len(placeholder) for placeholder in PLACEHOLDER.findall(pattern) if _get_part(placeholder) == "number")


def has_export_name(pattern: str) -> bool:
    return "export" in list_parts(pattern)


def is_unique(pattern: str) -> bool:
    """Return whether the pattern produces a different file name for each delivery key."""
    return re.search(UNIQUE_PART, pattern) is not None


def add_number(pattern: str) -> str:
    """Return the pattern with a sequence number before its extensions, which makes it unique."""
    return re.sub(r"(\.[A-Za-z]\w*)*$", r"_{nnn}\g<0>", pattern, count=1)


def is_predictable(pattern: str) -> bool:
    """Return whether a file's name follows from its export alone, whenever that runs."""
    return set(list_parts(pattern)) <= {"key", "export"}


def has_full_date(pattern: str) -> bool:
    return {"year", "mm", "dd"} <= set(list_parts(pattern))


def may_coincide(pattern: str, other: str) -> bool:
    """Return whether two patterns can give the same name to exports with different delivery keys."""
    if "{key}" in pattern or "{key}" in other:
        return False
    for shape, other_shape in product(_list_shapes(pattern), _list_shapes(other)):
        if len(shape) == len(other_shape) and all(map(_may_be_same_character, shape, other_shape, strict=True)):
            return True
    return False


def _list_shapes(pattern: str) -> set[str]:
    """Return the pattern with wildcards for its placeholders, once for each length that they can have."""

    def get_width(placeholder: str, digits: int) -> int:
        match _get_part(placeholder):
            case "number":
                return max(len(placeholder), digits)
            case "unix":
                return 10
            case _:
                return len(placeholder)

    def make_shape(digits: int, letters: int) -> str:
        named = pattern.replace("{export}", "*" * letters)
        return PLACEHOLDER.sub(lambda match: "#" * get_width(match[1], digits), named)

    return {make_shape(digits, letters) for digits, letters in product(range(1, 10), range(1, MAX_EXPORT_LENGTH + 1))}


def _may_be_same_character(first: str, second: str) -> bool:
    return any(character in _WILDCARDS.get(second, second) for character in _WILDCARDS.get(first, first))


def format_name(pattern: str, key: str, local_time: datetime, number: int, export_name: str) -> str:
    """Fill in the placeholders of a file name pattern, and return the file name.

    `number` is padded with zeros to the width of its placeholder. It is never truncated.
    """

    def format_part(found: re.Match[str]) -> str:
        placeholder = found[1]
        match _get_part(placeholder):
            case "export":
                return _make_safe(export_name)
            case "key":
                return key
            case "number":
                return str(number).zfill(len(placeholder))
            case "unix":
                return str(int(local_time.timestamp()))
            case _:
                return local_time.strftime(_TIME_FORMATS[placeholder])

    return PLACEHOLDER.sub(format_part, pattern)


def _make_safe(export_name: str) -> str:
    """Return "spring-appeal" for "Spring appeal!". Nobody approves the name, so it must not add a dot or a slash."""
    words = re.findall(r"[a-z0-9]+", anyascii(export_name).lower().replace("'", ""))
    return "-".join(words)[:MAX_EXPORT_LENGTH].rstrip("-") or "contacts"


def parse_name(pattern: str, name: str) -> ParsedName | None:
    """Extract the delivery key, date and sequence number from a file name.

    Return None if `pattern` cannot produce `name`.
    """
    match = _match(pattern, name)
    if match is None:
        return None
    values = match.groupdict()
    day = None
    if has_full_date(pattern):
        century = 2000 if "{yy}" in pattern else 0
        try:
            day = date(century + int(values["year"]), int(values["mm"]), int(values["dd"]))
        except ValueError:
            return None
    number = int(values["number"]) if "number" in values else None
    return ParsedName(values.get("key"), day, number)


def convert_name(name: str, source_pattern: str, target_pattern: str) -> str | None:
    """Convert a file name from one pattern to another, keeping the values of its placeholders.

    Return None if `name` does not match `source_pattern`. Both patterns must have the same placeholders.
    """
    match = _match(source_pattern, name)
    if match is None:
        return None
    return PLACEHOLDER.sub(lambda placeholder: match[_get_part(placeholder[1])], target_pattern)


def _match(pattern: str, name: str) -> re.Match[str] | None:
    expression = ""
    for index, piece in enumerate(PLACEHOLDER.split(pattern)):
        # Splitting on a group alternates between literal text and placeholders.
        is_placeholder = index % 2 == 1
        expression += _make_group(piece, pattern) if is_placeholder else re.escape(piece)
    return re.fullmatch(expression, name, re.ASCII)


def _get_part(placeholder: str) -> str:
    if placeholder.startswith("y"):
        return "year"
    if placeholder.startswith("n"):
        return "number"
    return placeholder


def _make_group(placeholder: str, pattern: str) -> str:
    part = _get_part(placeholder)
    width = len(placeholder)
    expressions = {"key": "[0-9a-f-]+", "number": rf"\d{{{width},9}}", "unix": r"\d{10}"}
    if "{export}" in pattern:  # A name such as "cafe-2027" must not be read as part of the key.
        expressions |= {"export": f"[a-z0-9-]{{1,{MAX_EXPORT_LENGTH}}}", "key": _KEY}
    expression = expressions.get(part, rf"\d{{{width}}}")
    return f"(?P<{part}>{expression})"
