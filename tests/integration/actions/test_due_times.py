"""When schedules are due: pure calendar arithmetic, over twenty years of clock changes."""

from datetime import UTC, date, datetime, time, timedelta
from itertools import islice, takewhile
from zoneinfo import ZoneInfo

import pytest
from cronsim import CronSimError

from exports.models.schedules import due_times

START, END = datetime(2020, 1, 1, tzinfo=UTC), datetime(2040, 1, 1, tzinfo=UTC)
ZONES = {
    "Europe/Berlin": time(2, 30),
    "America/New_York": time(2, 30),
    "Australia/Lord_Howe": time(2, 15),
    "America/Santiago": time(0, 0),
    "Asia/Kolkata": time(2, 30),
}
"""A time that the clock skips in each: by an hour, by half an hour, at midnight, and one that it never skips."""


def clock(line: str, zone: str, after: datetime, count: int) -> list[str]:
    runs = islice(due_times(line, zone, after), count)
    return [f"{run.astimezone(ZoneInfo(zone)):%m-%d %H:%M %Z}" for run in runs]


@pytest.mark.parametrize(("zone", "at"), ZONES.items())
def test_a_daily_run_happens_once_on_every_day_of_twenty_years(zone: str, at: time) -> None:
    here = ZoneInfo(zone)
    runs = list(takewhile(END.__gt__, due_times(f"{at.minute} {at.hour} * * *", zone, START)))

    days = [run.astimezone(here).date() for run in runs]
    assert days == [days[0] + timedelta(days=number) for number in range(len(days))]
    assert days[-1] >= date(2039, 12, 31)
    assert runs == sorted(runs)
    for day, run in zip(days, runs, strict=True):
        wanted = datetime.combine(day, at, tzinfo=here).astimezone(UTC)  # the first of two
        is_there = wanted.astimezone(here).time() == at
        local = run.astimezone(here)
        assert run == wanted if is_there else local.time() > at, day
        # Where the clock skips the time, the minute before the run is still before the change.
        assert is_there or (run - timedelta(minutes=1)).astimezone(here).utcoffset() != local.utcoffset(), day


def test_half_past_two_runs_once_when_it_does_not_exist_and_once_when_it_exists_twice() -> None:
    spring, autumn = datetime(2026, 3, 28, 12, tzinfo=UTC), datetime(2026, 10, 24, 12, tzinfo=UTC)

    assert clock("30 2 * * *", "Europe/Berlin", spring, 2) == ["03-29 03:00 CEST", "03-30 02:30 CEST"]
    assert clock("30 2 * * *", "Europe/Berlin", autumn, 2) == ["10-25 02:30 CEST", "10-26 02:30 CET"]
    # Asked between the two, and for several times that fall together.
    between = datetime(2026, 10, 25, 1, 10, tzinfo=UTC)
    assert clock("30 2 * * *", "Europe/Berlin", between, 1) == ["10-26 02:30 CET"]
    assert clock("0,30 2,3 * * *", "Europe/Berlin", spring, 3) == [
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
def test_weekdays_weeks_months_and_leap_years(line: str, days: list[str]) -> None:
    found = clock(line, "UTC", datetime(2026, 1, 29, 12, tzinfo=UTC), 3)
    assert found == [f"{day} 06:00 UTC" for day in days]


@pytest.mark.parametrize("line", ["0 0 31 2 *", "61 * * * *", "x", "", "0 0 0 * * *", "@daily", "* * * * * * *"])
def test_a_line_that_is_none_or_never_due_is_refused(line: str) -> None:
    with pytest.raises(CronSimError):
        next(due_times(line, "UTC", START))
