"""Tests that an undocumented Django method still behaves as `exports.compat.connection_params` expects."""

import psycopg
import pytest
from django.db import connections

from exports.compat.connection_params import get_connection_params, get_role_name


@pytest.mark.django_db(databases=["default", "worker"])
def test_connection_uses_the_configured_database_and_role() -> None:
    connection = connections["worker"]

    with psycopg.connect(**get_connection_params(connection), autocommit=True) as session:
        identity = session.execute("SELECT current_database(), current_user").fetchone()

    assert identity == (connection.settings_dict["NAME"], "exports_worker")
    assert get_role_name(connection) == "exports_worker"
