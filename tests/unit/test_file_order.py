"""The dates in the names that CRMs give their files."""

from datetime import UTC, datetime, timedelta

import pytest

from exports.imports.file_order import get_position, read_named_time

WRITTEN_AT = datetime(2027, 3, 5, 2, tzinfo=UTC)


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("contacts-2027-03-04.csv", "2027-03-04 00:00:00"),
        ("CRM_4711_20270304_231500.csv.gz", "2027-03-04 23:15:00"),
        ("optouts202703042315.txt", "2027-03-04 23:15:00"),
        ("2027-03-04T23:15:07Z.csv", "2027-03-04 23:15:07"),
        ("Kunden 04.03.2027.xlsx", "2027-03-04 00:00:00"),
        ("Unsubscribes_03042027.csv", "2027-03-04 00:00:00"),
        ("export-20279999.csv", None),
        ("report1803020270304.csv", None),
        ("crm-31.csv", None),
    ],
)
def test_date_is_read_from_a_name(name: str, expected: str | None) -> None:
    named_at = read_named_time(name, WRITTEN_AT)

    assert named_at == (datetime.fromisoformat(f"{expected}Z") if expected else None)


def test_mistyped_year_does_not_hide_later_files() -> None:
    next_day = WRITTEN_AT + timedelta(days=1)

    assert get_position("crm-2072-03-05.csv", WRITTEN_AT) < get_position("crm-2027-03-06.csv", next_day)
