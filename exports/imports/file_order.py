"""Tells which of a sync's files has the newer data.

A modification time says only when a file was last uploaded, so a date in its name comes first.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, date, datetime
from typing import Final, NamedTuple

UNKNOWN_TIME: Final = datetime.min.replace(tzinfo=UTC)
MAX_SKIPPED_NUMBERS: Final = 30

_YEAR: Final = r"(?P<year>20\d\d)"
_MONTH: Final = r"(?P<month>\d\d)"
_DAY: Final = r"(?P<day>\d\d)"
_TIME: Final = r"[T_ -]?(?P<hour>[01]\d|2[0-3])[-_.:]?(?P<minute>[0-5]\d)(?:[-_.:]?(?P<second>[0-5]\d))?"
_NOTATIONS: Final = [
    re.compile(rf"(?<!\d){first}([-_.]?){second}\2{third}(?:{_TIME})?(?!\d)")
    for first, second, third in ((_YEAR, _MONTH, _DAY), (_DAY, _MONTH, _YEAR), (_MONTH, _DAY, _YEAR))
]
_NUMBER: Final = re.compile(r"\d+")


class Position(NamedTuple):
    """A file's place among the others. The greater one has the newer data."""

    day: date
    named_at: datetime
    modified_at: datetime


def get_position(name: str, modified_at: datetime | None) -> Position:
    named_at = read_named_time(name, modified_at)
    if modified_at is None:
        modified_at = named_at or UNKNOWN_TIME
    if named_at is None:
        named_at = modified_at
    # Data is never newer than its file. Otherwise, a mistyped year would hide all later files.
    day = min(named_at, modified_at).date()
    return Position(day, named_at, modified_at)


def read_named_time(name: str, modified_at: datetime | None = None) -> datetime | None:
    """Return the date and time in a file's name, if any. `03-04-2027` means the day nearer to `modified_at`."""
    readings = []
    for notation in _NOTATIONS:
        if match := notation.search(name):
            parts = {part: int(digits) for part, digits in match.groupdict("0").items()}
            with suppress(ValueError):  # There is no such day.
                readings.append(datetime(**parts, tzinfo=UTC))
    if not readings:
        return None
    if modified_at is None:
        return readings[0]
    return min(readings, key=lambda reading: abs(reading - modified_at))


def is_dated(name: str) -> bool:
    """Return whether a name has a date. A second upload under such a name is a repair, and not the next day's data."""
    return read_named_time(name) is not None


def pad_numbers(name: str) -> str:
    """Return a name in a form that sorts `9` before `10`."""
    return _NUMBER.sub(lambda number: number[0].zfill(20), name.lower())


def has_lower_number(name: str, other: str) -> bool:
    """Return whether two names differ only in their numbers, no date decides, and those of the first are lower."""
    if is_dated(name) and is_dated(other) and read_named_time(name) != read_named_time(other):
        return False
    is_same_series = _NUMBER.split(name.lower()) == _NUMBER.split(other.lower())
    return is_same_series and pad_numbers(name) < pad_numbers(other)


def find_overtaking_name(name: str, imported: Sequence[str]) -> str | None:
    """Return the imported file that has skipped this one's number, as 19 has skipped 18 if it came after 16.

    `imported` has the earliest import first. If numbers start again, only one that an earlier round left out counts.
    """
    if name in imported:
        return None
    follows_lower_number = False
    for other in imported:
        if not _has_nearby_number(name, other):
            continue
        if has_lower_number(other, name):
            follows_lower_number = True
        elif follows_lower_number and has_lower_number(name, other):
            return other
    return None


def _has_nearby_number(name: str, other: str) -> bool:
    """Return whether just one number differs, by a little. That tells a counter from a short date such as 301126."""
    distances = []
    for number, other_number in zip(_NUMBER.findall(name), _NUMBER.findall(other), strict=False):
        if number != other_number:
            distances.append(abs(int(number) - int(other_number)))
    return len(distances) == 1 and distances[0] <= MAX_SKIPPED_NUMBERS
