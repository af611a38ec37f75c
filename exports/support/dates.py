"""The one format in which people read dates and times: "31 Jan 2027 06:00". Machines get ISO 8601."""

from datetime import UTC, date, datetime


def format_day(day: date) -> str:
    return f"{day.day} {day:%b %Y}"


def format_time(at: datetime) -> str:
    """Format `at` to the minute, in its own time zone."""
    return f"{format_day(at)} {at:%H:%M}"


def format_zoned(at: datetime) -> str:
    """Format `at` with the abbreviation of its time zone, for a reader who may be in another one."""
    return f"{format_time(at)} {at:%Z}"


def format_utc(at: datetime) -> str:
    """Format `at` in UTC, to the second, for records."""
    at = at.astimezone(UTC)
    return f"{format_time(at)}:{at:%S} UTC"
