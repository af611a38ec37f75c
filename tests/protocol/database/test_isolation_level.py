"""Tests that every role works under READ COMMITTED, whatever an administrator has configured."""

import pytest
from django.db import OperationalError, connections

from exports.database import sessions
from tests.support.database.sessions import ALIAS_BY_ROLE, repeatable_read_by_default, session

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def get_level_of_new_connection(alias: str) -> str:
    connections[alias].close()
    with connections[alias].cursor() as cursor:
        cursor.execute("SHOW transaction_isolation")
        return str(cursor.fetchone()[0])


def test_roles_do_not_inherit_the_isolation_level_of_the_database(admin_url: str) -> None:
    with repeatable_read_by_default(admin_url, "ALL"):
        for alias in ALIAS_BY_ROLE.values():
            with session(alias) as plain:
                assert plain.execute("SHOW transaction_isolation").fetchone() == ("read committed",), alias


def test_application_overrides_the_isolation_level_of_each_role(admin_url: str) -> None:
    for role, alias in ALIAS_BY_ROLE.items():
        with repeatable_read_by_default(admin_url, role):
            assert get_level_of_new_connection(alias) == "read committed", alias


def test_connection_is_refused_if_the_setting_has_no_effect(admin_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    forgotten_at_once = sessions._IDENTITY.replace("%s, false)", "%s, true)")
    monkeypatch.setattr(sessions, "_IDENTITY", forgotten_at_once)

    with repeatable_read_by_default(admin_url, "exports_worker"), pytest.raises(OperationalError, match="repeatable"):
        get_level_of_new_connection("worker")
