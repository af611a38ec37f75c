"""An export, its delivery key and its first wake-up are created together or not at all (invariants I2 and I5)."""

import pytest
from django.db import IntegrityError, connection

from exports.actions.create_export import create_export
from exports.models import Destination
from tests.support.constants import ACTOR, ALIASES
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

TABLES = ("export_jobs", "deliveries", "outbox")


def count_rows(table: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT count(*) FROM {table}")
        return int(cursor.fetchone()[0])


@pytest.mark.parametrize("refusing", TABLES)
def test_creation_writes_all_three_rows_or_none(destination: Destination, refusing: str) -> None:
    with connection.cursor() as cursor:
        cursor.execute(f"ALTER TABLE {refusing} ADD CONSTRAINT refuses_all CHECK (false)")
        try:
            with pytest.raises(IntegrityError, match="refuses_all"):
                run_as("api", create_export, destination, ACTOR)
        finally:
            cursor.execute(f"ALTER TABLE {refusing} DROP CONSTRAINT refuses_all")
    assert [count_rows(table) for table in TABLES] == [0, 0, 0]

    run_as("api", create_export, destination, ACTOR)

    assert [count_rows(table) for table in TABLES] == [1, 1, 1]
