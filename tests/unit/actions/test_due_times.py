"""Tests for the due times of cron expressions, including daylight saving time (DST) changes."""

from datetime import UTC, date, datetime, time, timedelta
from itertools import islice, takewhile
from zoneinfo import ZoneInfo

import pytest
from cronsim import CronSimError

from exports.models.schedules import due_times

START = datetime(2020, 1, 1, tzinfo=UTC)
END = datetime(2040, 1, 1, tzinfo=UTC)
ZONES = {
    "Europe/Berlin": time(2, 30),
    "America/New_York": time(2, 30),
    "Australia/Lord_Howe": time(2, 15),
    "America/Santiago": time(0, 0),
    "Asia/Kolkata": time(2, 30),
}
"""Maps each time zone to a local time that is skipped when DST begins.

Asia/Kolkata has no DST, and is included for comparison.
"""


def format_due_times(line: str, zone: str, after: datetime, count: int) -> list[str]:
    runs = islice(due_times(line, zone, after), count)
    return [f"{run.astimezone(ZoneInfo(zone)):%m-%d %H:%M %Z}" for run in runs]


@pytest.mark.parametrize(("zone", "at"), ZONES.items())
def test_daily_schedule_is_due_once_per_day_for_twenty_years(zone: str, at: time) -> None:
    time_zone = ZoneInfo(zone)
    runs = list(takewhile(END.__gt__, due_times(f"{at.minute} {at.hour} * * *", zone, START)))

    days = [run.astimezone(time_zone).date() for run in runs]
    assert days == [days[0] + timedelta(days=number) for number in range(len(days))]
    assert days[-1] >= date(2039, 12, 31)
    assert runs == sorted(runs)
    for day, run in zip(days, runs, strict=True):
        expected = datetime.combine(day, at, tzinfo=time_zone).astimezone(UTC)  # the first occurrence, if ambiguous
        exists = expected.astimezone(time_zone).time() == at
        local = run.astimezone(time_zone)
        assert run == expected if exists else local.time() > at, day
        # A skipped time is due immediately after the DST change.
        assert exists or (run - timedelta(minutes=1)).astimezone(time_zone).utcoffset() != local.utcoffset(), day


def test_schedule_runs_exactly_once_across_a_daylight_saving_change() -> None:
    spring = datetime(2026, 3, 28, 12, tzinfo=UTC)
    autumn = datetime(2026, 10, 24, 12, tzinfo=UTC)

    assert format_due_times("30 2 * * *", "Europe/Berlin", spring, 2) == ["03-29 03:00 CEST", "03-30 02:30 CEST"]
    assert format_due_times("30 2 * * *", "Europe/Berlin", autumn, 2) == ["10-25 02:30 CEST", "10-26 02:30 CET"]
    # Start between the two occurrences of 02:30, then check skipped times that coincide.
    between = datetime(2026, 10, 25, 1, 10, tzinfo=UTC)
    assert format_due_times("30 2 * * *", "Europe/Berlin", between, 1) == ["10-26 02:30 CET"]
    assert format_due_times("0,30 2,3 * * *", "Europe/Berlin", spring, 3) == [
        "03-29 03:00 CEST",
        "03-29 03:30 CEST",
        "03-30 02:00 CEST",
    ]


@pytest.mark.parametrize(
    ("line", "days"),
    [
        ("0 6 * * 1-5", ["01-30", "02-02", "02-03"]),
        ("0 6 * * 7", ["02-01", "02-08", "02-15"]),
        ("0 6 L * *", ["01-31", "02-28", "03-31"]),
        ("0 6 29 2 *", ["02-29"] * 3),
    ],
)
def test_cron_schedule_is_due_on_the_expected_dates(line: str, days: list[str]) -> None:
    found = format_due_times(line, "UTC", datetime(2026, 1, 29, 12, tzinfo=UTC), 3)
    assert found == [f"{day} 06:00 UTC" for day in days]


@pytest.mark.parametrize("line", ["0 0 31 2 *", "61 * * * *", "x", "", "0 0 0 * * *", "@daily", "* * * * * * *"])
def test_invalid_or_impossible_cron_expression_is_rejected(line: str) -> None:
    with pytest.raises(CronSimError):
        next(due_times(line, "UTC", START))


def test_schedule_with_a_wildcard_hour_follows_the_clock() -> None:
    spring = datetime(2026, 3, 28, 22, tzinfo=UTC)
    autumn = datetime(2026, 10, 24, 23, tzinfo=UTC)

    assert format_due_times("0 */2 * * *", "Europe/Berlin", spring, 2) == ["03-29 00:00 CET", "03-29 04:00 CEST"]
    assert format_due_times("0 */2 * * *", "Europe/Berlin", autumn, 2) == ["10-25 02:00 CEST", "10-25 02:00 CET"]
