"""Extra database connections and background threads for concurrency tests."""

import threading
import time
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

import psycopg
from django.db import connections

from exports.sql import STATEMENTS
from exports.states import Role
from tests.support.database.parameters import make_parameters
from tests.support.waiting import WAIT_TIMEOUT_SECONDS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

ALIAS_BY_ROLE: dict[str, str] = {
    Role.OWNER: "default",
    Role.API: "api",
    Role.WORKER: "worker",
    Role.DISPATCHER: "dispatcher",
    Role.ACKNOWLEDGER: "acknowledger",
    Role.RECONCILER: "reconciliation",
    Role.AUDITOR: "auditor",
    Role.RETENTION: "retention",
}
"""The database alias of each role in the test settings."""


@contextmanager
def session(alias: str) -> Iterator[psycopg.Connection[Any]]:
    """Open a separate autocommit connection, using the credentials of the database alias `alias`."""
    settings = connections[alias].get_connection_params()
    names = ("dbname", "user", "password", "host", "port")
    with psycopg.connect(**{name: settings[name] for name in names}, autocommit=True) as connection:
        yield connection


@contextmanager
def repeatable_read_by_default(admin_url: str, target: str) -> Iterator[None]:
    """Make new sessions of the test database start under REPEATABLE READ. `target` is a role's name, or ALL."""
    alter = f'ALTER ROLE {target} IN DATABASE "{connections["default"].settings_dict["NAME"]}"'
    with psycopg.connect(admin_url, autocommit=True) as admin:
        admin.execute(f"{alter} SET default_transaction_isolation = 'repeatable read'")
        try:
            yield
        finally:
            admin.execute(f"{alter} RESET default_transaction_isolation")


def run_statement(connection: psycopg.Connection[Any], name: str, /, **given: Any) -> list[tuple[Any, ...]]:
    """Run a registered statement and return its rows. Parameters that are not given have their defaults."""
    return connection.execute(STATEMENTS[name].text.encode(), make_parameters(name, **given)).fetchall()


class BackgroundCall:
    """Runs a function in a thread. `result()` waits for the function, and returns its value or raises its error."""

    def __init__(self, call: Callable[[], Any]) -> None:
        self._call = call
        self._value: Any = None
        self._error: BaseException | None = None
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        try:
            self._value = self._call()
        except BaseException as error:  # noqa: BLE001 - re-raised by result()
            self._error = error
        finally:
            connections.close_all()

    @property
    def is_running(self) -> bool:
        return self._thread.is_alive()

    def result(self) -> Any:
        self._thread.join(WAIT_TIMEOUT_SECONDS)
        assert not self._thread.is_alive(), "the call did not end"
        if self._error is not None:
            raise self._error
        return self._value


def wait_until_blocked_by(holder: psycopg.Connection[Any] | int) -> int:
    """Wait until `holder` (a connection or PID) blocks a session, and return the blocked session's PID."""
    pid = holder if isinstance(holder, int) else holder.info.backend_pid
    deadline = time.monotonic() + WAIT_TIMEOUT_SECONDS
    with session("default") as observer:
        while time.monotonic() < deadline:
            row = observer.execute(
                "SELECT pid FROM pg_stat_activity WHERE %s = ANY(pg_blocking_pids(pid)) LIMIT 1", [pid]
            ).fetchone()
            if row is not None:
                return int(row[0])
    raise AssertionError("no session was blocked by the lock holder")
