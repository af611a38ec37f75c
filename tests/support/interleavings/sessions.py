"""Non-blocking database sessions.

They let a single thread run several transactions, even when the transactions wait for each other's locks.
"""

import select
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

import psycopg
from psycopg.pq import DiagnosticField, ExecStatus, TransactionStatus
from psycopg.pq.abc import PGresult

RESPONSE_TIMEOUT_SECONDS = 60.0
"""The timeout for a statement that is not blocked by a lock."""


@dataclass(frozen=True, slots=True)
class Result:
    """The result of an SQL statement: either rows of text values or an error."""

    rows: list[tuple[str | None, ...]] = field(default_factory=list)
    sqlstate: str | None = None
    error: str = ""


class Session:
    """A database connection that can send a statement without waiting for the response."""

    def __init__(self, parameters: Mapping[str, Any]) -> None:
        self._connection = psycopg.connect(**parameters, autocommit=True, cursor_factory=psycopg.ClientCursor)
        self._libpq = self._connection.pgconn
        self._last = Result()
        self.pid = self._libpq.backend_pid

    @property
    def has_failed(self) -> bool:
        """Whether an error has aborted the current transaction."""
        return self._libpq.transaction_status == TransactionStatus.INERROR

    def compose(self, text: str, parameters: Mapping[str, Any]) -> str:
        """Return a statement with its parameter values inlined."""
        with self._connection.cursor() as cursor:
            assert isinstance(cursor, psycopg.ClientCursor)
            return cursor.mogrify(text, parameters)

    def send(self, text: str) -> None:
        """Send a statement without waiting for the response."""
        self._last = Result()
        self._libpq.send_query(text.encode())

    def receive(self) -> Result | None:
        """Return the result of the most recent SQL statement, or None if it is still running."""
        self._libpq.consume_input()
        while not self._libpq.is_busy():
            result = self._libpq.get_result()
            if result is None:
                return self._last
            self._last = _read(result)
        return None

    def finish(self, text: str) -> Result:
        """Run a statement and wait for its response."""
        self.send(text)
        deadline = time.monotonic() + RESPONSE_TIMEOUT_SECONDS
        while (result := self.receive()) is None:
            assert time.monotonic() < deadline, f"no response to {text[:80]}"
            wait_for_any([self], RESPONSE_TIMEOUT_SECONDS)
        return result

    def execute(self, text: str) -> list[tuple[str | None, ...]]:
        """Run SQL, assert that it succeeds, and return the rows of its last statement."""
        result = self.finish(text)
        assert result.sqlstate is None, f"{result.error} in {text[:2000]}"
        return result.rows

    def waits(self, pids: Iterable[int]) -> dict[int, set[int]]:
        """For each given database session, return the PIDs of the sessions that block it."""
        values = ", ".join(f"({pid}, pg_blocking_pids({pid}))" for pid in pids)
        return {
            int(pid or 0): {int(blocker) for blocker in (blockers or "").strip("{}").split(",") if blocker}
            for pid, blockers in self.execute(f"VALUES {values}")
        }

    def fileno(self) -> int:
        """Return the connection's file descriptor, so that the session can be passed to `select()`."""
        return self._libpq.socket

    def close(self) -> None:
        """End the session."""
        self._connection.close()


def wait_for_any(sessions: Iterable[Session], seconds: float) -> None:
    """Wait up to `seconds` until any of the sessions has data to read."""
    select.select(list(sessions), [], [], seconds)


def _read(result: PGresult) -> Result:
    if result.status in {ExecStatus.FATAL_ERROR, ExecStatus.BAD_RESPONSE}:
        state = result.error_field(DiagnosticField.SQLSTATE) or b""
        return Result(sqlstate=state.decode(), error=result.get_error_message())
    rows = [
        tuple(_text(result.get_value(row, column)) for column in range(result.nfields)) for row in range(result.ntuples)
    ]
    return Result(rows)


def _text(value: bytes | None) -> str | None:
    return None if value is None else bytes(value).decode()
