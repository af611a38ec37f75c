"""Works out the time of a fetched file's data.

A modification time says only when a file was last uploaded, so a date in its name limits it.
"""

import re
from contextlib import suppress
from datetime import UTC, date, datetime, time
from typing import Final, NamedTuple
from zoneinfo import ZoneInfo

from exports.models import Sync, TimeSource

MIN_MODIFICATION_TIME: Final = datetime(2001, 1, 1, tzinfo=UTC)
"""An earlier time, such as 1970 or 1980, is a placeholder."""

_MONTHS: Final = (
    *("january", "february", "march", "april", "may", "june"),
    *("july", "august", "september", "october", "november", "december"),
)
_MONTH_NUMBERS: Final = {month[:3]: number for number, month in enumerate(_MONTHS, start=1)}

_YEAR: Final = r"(?P<year>20\d\d)"
_MONTH: Final = r"(?P<month>\d\d)"
_DAY: Final = r"(?P<day>\d\d)"
_MONTH_NAME: Final = f"(?P<month>{'|'.join([*_MONTHS, 'sept', *_MONTH_NUMBERS])})"
_SHORT_DAY: Final = r"(?P<day>\d\d?)(?:st|nd|rd|th)?"
_GAP: Final = "[-_., ]{0,2}"
_DATES: Final = (
    rf"{_YEAR}(?P<gap>[-_.]?){_MONTH}(?P=gap){_DAY}",
    rf"{_DAY}(?P<gap>[-_.]?){_MONTH}(?P=gap){_YEAR}",
    rf"{_MONTH}(?P<gap>[-_.]?){_DAY}(?P=gap){_YEAR}",
    f"{_YEAR}{_GAP}{_MONTH_NAME}{_GAP}{_SHORT_DAY}",
    f"{_SHORT_DAY}{_GAP}{_MONTH_NAME}{_GAP}{_YEAR}",
    f"{_MONTH_NAME}{_GAP}{_SHORT_DAY}{_GAP}{_YEAR}",
)
# `_0001` after a date is far more often the number of a part than a minute past midnight.
_TIME: Final = (
    r"(?:t|[_ -]?(?!00\d))(?P<hour>[01]\d|2[0-3])[-_.:]?(?P<minute>[0-5]\d)(?:[-_.:]?(?P<second>[0-5]\d))?"
    r"(?:[-_ ]?(?P<suffix>z|utc|am|pm)(?![a-z]))?"
)
_NOTATIONS: Final = [re.compile(rf"(?<!\d){notation}(?:{_TIME})?(?!\d)") for notation in _DATES]


class FileTime(NamedTuple):
    data_time: datetime
    source: TimeSource


def get_file_time(sync: Sync, name: str, modified_at: datetime | None, fetched_at: datetime) -> FileTime:
    """Return the earliest of a file's fetch, its modification time, and the last date or time in its name."""
    file_time = FileTime(fetched_at, TimeSource.FETCH)
    if modified_at and MIN_MODIFICATION_TIME < modified_at <= fetched_at:
        file_time = FileTime(modified_at, TimeSource.MODIFICATION)
    if sync.is_running_list or sync.has_fixed_name:  # Such a name can only say when the feed began.
        return file_time

    readings = _read_last_date(name, ZoneInfo(sync.time_zone))
    # `03-04-2027` means the day nearer to the upload.
    named_at = min(readings, key=lambda reading: abs(reading - file_time.data_time), default=None)
    if named_at and named_at < file_time.data_time:
        return FileTime(named_at, TimeSource.NAME)
    return file_time


def is_dated(name: str) -> bool:
    return bool(_read_last_date(name, ZoneInfo("UTC")))


def _read_last_date(name: str, zone: ZoneInfo) -> list[datetime]:
    """Return each time that the last date in a name can mean."""
    readings_by_end: dict[int, list[datetime]] = {}
    for notation in _NOTATIONS:
        for start in range(len(name)):  # Matches may overlap: the year of a second date can look like a time of day.
            if match := notation.match(name.lower(), start):
                with suppress(ValueError):  # There is no such day.
                    reading = _read_match(match, zone)
                    readings_by_end.setdefault(match.end(), []).append(reading)
    if not readings_by_end:
        return []
    return readings_by_end[max(readings_by_end)]


def _read_match(match: re.Match[str], zone: ZoneInfo) -> datetime:
    month = _MONTH_NUMBERS.get(match["month"][:3]) or int(match["month"])
    day = date(int(match["year"]), month, int(match["day"]))
    if match["hour"] is None:
        return datetime.combine(day, time.max, zone).astimezone(UTC)

    hour = int(match["hour"])
    if match["suffix"] == "am":
        hour %= 12
    elif match["suffix"] == "pm":
        hour = hour % 12 + 12
    elif match["suffix"]:
        zone = ZoneInfo("UTC")
    time_of_day = time(hour, int(match["minute"]), int(match["second"] or 0))
    return datetime.combine(day, time_of_day, zone).astimezone(UTC)
