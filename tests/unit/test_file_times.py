"""The time of a fetched file, from its name and its modification time."""

from datetime import UTC, datetime, timedelta

import pytest

from exports.imports.state.file_times import get_file_time
from exports.models import Sync

UPLOADED_AT = datetime(2037, 3, 6, 2, tzinfo=UTC)
FETCHED_AT = UPLOADED_AT + timedelta(hours=3)
BERLIN = Sync(pattern="*", time_zone="Europe/Berlin")


@pytest.mark.parametrize(
    ("name", "in_utc"),
    [
        ("contacts-2036-12-24.csv", "2036-12-24 22:59"),
        ("contacts-2036-07-24.csv", "2036-07-24 21:59"),
        ("CRM_20361224_0300.CSV", "2036-12-24 02:00"),
        ("crm_20361224030512.csv", "2036-12-24 02:05"),
        ("export-2036-12-24T03-00-00Z.csv", "2036-12-24 03:00"),
        ("Contacts 12-24-2036 03-15-00 PM.xlsx", "2036-12-24 14:15"),
        ("optouts_20361224_0001.csv", "2036-12-24 22:59"),
        ("Kunden 24.12.2036.csv", "2036-12-24 22:59"),
        ("03-04-2037.csv", "2037-03-04 22:59"),
        ("04-03-2037.csv", "2037-03-04 22:59"),
        ("c_31Dec2036.csv", "2036-12-31 22:59"),
        ("Opt-outs January 5, 2037.csv", "2037-01-05 22:59"),
        ("2036-DEC-24_part2.csv", "2036-12-24 22:59"),
        ("changes_2036-12-01_2036-12-24.csv", "2036-12-24 22:59"),
        ("changes_20361201-20361224.csv", "2036-12-24 22:59"),
    ],
)
def test_last_date_in_a_name_limits_the_time(name: str, in_utc: str) -> None:
    data_time, source = get_file_time(BERLIN, name, UPLOADED_AT, FETCHED_AT)
    assert (f"{data_time:%Y-%m-%d %H:%M}", source) == (in_utc, "name")


@pytest.mark.parametrize("name", ["crm-11", "crm_123136", "2036-02-30", "Dec2036", "2037-03-06", "2073-01-01"])
def test_other_numbers_and_later_dates_mean_nothing(name: str) -> None:
    assert get_file_time(BERLIN, name, UPLOADED_AT, FETCHED_AT) == (UPLOADED_AT, "modification")


@pytest.mark.parametrize("modified_at", [None, datetime(1980, 1, 1, tzinfo=UTC), FETCHED_AT + timedelta(hours=1)])
def test_fetch_stands_in_for_a_missing_or_impossible_time(modified_at: datetime | None) -> None:
    assert get_file_time(BERLIN, "crm.csv", modified_at, FETCHED_AT) == (FETCHED_AT, "fetch")


@pytest.mark.parametrize("sync", [Sync(pattern="*", is_running_list=True), Sync(pattern="since-2030-01-01.csv")])
def test_fixed_name_and_name_of_a_running_list_do_not_count(sync: Sync) -> None:
    assert get_file_time(sync, "since-2030-01-01.csv", UPLOADED_AT, FETCHED_AT).data_time == UPLOADED_AT
