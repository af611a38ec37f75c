"""Gives each test the same starting state, whatever ran before it in the process.

The factories count from zero. A test that commits also starts with empty tables, an empty broker, no sign of a database
rewind, no unfinished background work, and open sessions for the aliases in `REUSED_ALIASES`.
"""

import threading
from collections.abc import Collection, Iterator
from typing import Any

import psycopg
import pytest
import redis
from django.core.management.sql import emit_post_migrate_signal
from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from django.db.models import DateTimeField, Func
from django.test import TransactionTestCase
from factory.base import Factory
from psycopg.pq import TransactionStatus

from exports.background.tenant_threads import TenantThreads
from exports.compat.driver_connection import get_driver_connection, open_driver_connection
from exports.models import DatabaseIdentity
from exports.models.base import ClockTimestamp
from exports.worker import stop_watcher
from tests.support import factories
from tests.support.database.cleanup import empty_tables
from tests.support.servers.template import TEST_DATABASE
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, other_sessions, wait_until

REUSED_ALIASES = ("default", "api", "worker", "reconciliation")
"""Their sessions are reset instead of closed. Filling a new session's catalog caches takes a third of a short test."""

_LINGERING_THREADS = {"tenant", "remote-file-check"}
"""The names of the application's threads that may outlive the call that started them."""
_TENANT_THREADS = ("exports.notifications.sending._threads", "exports.privacy.processing._threads")

# Like DISCARD ALL, which psycopg would count as a repeated query, and then keep using its prepared statements.
_DISCARD = """
    CLOSE ALL; RESET ROLE; RESET ALL; DEALLOCATE ALL; UNLISTEN *; SELECT pg_advisory_unlock_all();
    DISCARD PLANS; DISCARD TEMP; DISCARD SEQUENCES"""

_reusable: dict[str, psycopg.Connection[Any]] = {}


def pytest_configure() -> None:
    """Replace Django's clean-up, for which there is no public hook."""
    TransactionTestCase._fixture_teardown = lambda _case: empty_tables("default")
    TransactionTestCase._should_reload_connections = lambda _case: False


@pytest.fixture(scope="session")
def django_db_setup(django_db_blocker: Any) -> Iterator[None]:
    """Use the test database that came with the cluster, where pytest-django would create one."""
    for connection in connections.all():
        connection.settings_dict["NAME"] = TEST_DATABASE
    with django_db_blocker.unblock():
        # The grants and the groups come from code, which may have changed since the template was made.
        emit_post_migrate_signal(verbosity=0, interactive=False, db="default")
        DatabaseIdentity.objects.update(checked_at=ClockTimestamp())
    yield
    connections.close_all()


@pytest.fixture(autouse=True)
def _reset_sequences() -> None:
    for member in vars(factories).values():
        if isinstance(member, type) and issubclass(member, Factory):
            member.reset_sequence(force=True)


@pytest.fixture(autouse=True)
def _isolate(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    marker = request.node.get_closest_marker("django_db")
    options = marker.kwargs if marker else {}
    if not options.get("transaction") and not {"transactional_db", "live_server"} & set(request.fixturenames):
        yield
        return
    request.getfixturevalue("transactional_db")
    with redis.Redis.from_url(request.getfixturevalue("stack").broker.url()) as broker:
        broker.flushdb()
    _open_reused_sessions(options.get("databases", ["default"]))
    runs_worker = {"local_worker", "proxied_worker", "empty_broker"} & set(request.fixturenames)
    earlier = _get_foreign_pids() if runs_worker else None
    # An earlier test may have restarted the server, after which retention waits for a check that no session here makes.
    started_at = Func(function="pg_postmaster_start_time", output_field=DateTimeField())
    DatabaseIdentity.objects.filter(checked_at__lt=started_at).update(checked_at=started_at)
    identity = DatabaseIdentity.objects.values().get()
    with pytest.MonkeyPatch.context() as patch:
        for name in _TENANT_THREADS:
            patch.setattr(name, TenantThreads())
        patch.setattr(stop_watcher, "MAX_IDLE_SECONDS", 0.05)  # Shortens the wait for its session to end.
        yield
        _join_lingering_threads()
        monkeypatch.undo()  # Otherwise, the reused sessions would be prepared with the test's patches.
        for connection in connections.all(initialized_only=True):
            reset_session(connection)
        DatabaseIdentity.objects.update(**identity)
        if earlier is not None:
            wait_until(lambda: _get_foreign_pids() <= earlier)  # Fails if the test has leaked a session.


def _open_reused_sessions(databases: Collection[str]) -> None:
    """Open the reused sessions that the `databases` option of the test's marker allows, and close all others."""
    _reusable.clear()
    for connection in connections.all():
        if connection.alias in REUSED_ALIASES and (databases == "__all__" or connection.alias in databases):
            connection.close_if_unusable_or_obsolete()
            connection.close_if_health_check_failed()
            _reusable[connection.alias] = open_driver_connection(connection)
        else:
            connection.close()


def _get_foreign_pids() -> set[int]:
    """Return the PIDs of the test database's sessions, except those that this thread keeps for the next test."""
    kept = {session.info.backend_pid for session in _reusable.values() if not session.closed}
    return {pid for pid, _, _ in other_sessions()} - kept


def _join_lingering_threads() -> None:
    for thread in threading.enumerate():
        if thread.name in _LINGERING_THREADS:
            thread.join(WAIT_TIMEOUT_SECONDS)
            assert not thread.is_alive(), f"The test left the thread {thread.name} running."


def reset_session(connection: BaseDatabaseWrapper) -> None:
    """Discard a session's state, as a connection pooler does, or close the session.

    A session that the test itself has opened is always closed, because it may have other connection settings.
    """
    connection.close_if_unusable_or_obsolete()
    session = get_driver_connection(connection)
    is_idle = session is not None and session.info.transaction_status == TransactionStatus.IDLE
    if not is_idle or session is not _reusable.get(connection.alias):
        connection.close()
        return
    try:
        _reusable[connection.alias].execute(_DISCARD)
        connection.init_connection_state()
        connection_created.send(sender=type(connection), connection=connection)
    except Error, psycopg.Error:
        connection.close()
