"""Tests of the fault-injecting PostgreSQL proxy itself."""

from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

import psycopg
import pytest

from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault, WireProxy, containing
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Iterator

    from config.dev.stack import Stack


@pytest.fixture
def direct(stack: Stack) -> Iterator[psycopg.Connection]:
    """Yield a connection that bypasses the proxy, with a scratch table named `effects`."""
    with psycopg.connect(stack.postgres.url(), autocommit=True) as connection:
        connection.execute("CREATE TABLE effects (n int)")
        yield connection
        connection.execute("DROP TABLE effects")


@contextmanager
def connect_through(proxy: WireProxy, stack: Stack) -> Iterator[psycopg.Connection]:
    url = stack.postgres.url().replace(f":{stack.postgres.port}/", f":{proxy.port}/")
    with closing(psycopg.connect(url, autocommit=True, connect_timeout=5)) as connection:
        yield connection


def effects(direct: psycopg.Connection) -> list[int]:
    return [row[0] for row in direct.execute("SELECT n FROM effects ORDER BY n")]


def is_active(direct: psycopg.Connection, pid: int) -> bool:
    found = direct.execute("SELECT state FROM pg_stat_activity WHERE pid = %s", [pid]).fetchone()
    return found == ("active",)


def assert_waiting(direct: psycopg.Connection, pid: int) -> None:
    wait_until(lambda: direct.execute("SELECT cardinality(pg_blocking_pids(%s))", [pid]).fetchone() == (1,))


INSERT = "INSERT INTO effects VALUES (%s)"


def test_database_proxy_forwards_every_kind_of_query(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    with connect_through(proxy, stack) as connection:
        connection.execute(INSERT, [1])
        psycopg.ClientCursor(connection).execute(INSERT, [2])
        with connection.cursor().copy("COPY effects FROM STDIN") as copy:
            copy.write_row([3])
        with connection.cursor().copy("COPY effects TO STDOUT") as copy:
            assert len(list(copy.rows())) == 3
    assert effects(direct) == [1, 2, 3]


def test_proxy_can_drop_the_response_to_a_committed_statement(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    injected = proxy.inject(containing("INSERT INTO effects"), Fault.CUT_REPLY)
    with connect_through(proxy, stack) as connection, pytest.raises(psycopg.OperationalError):
        connection.execute(INSERT, [1])
    injected.wait()
    assert effects(direct) == [1]


def test_proxy_can_drop_a_request_before_it_reaches_the_database(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    injected = proxy.inject(containing("INSERT INTO effects"), Fault.DROP_REQUEST)
    with connect_through(proxy, stack) as connection, pytest.raises(psycopg.OperationalError):
        connection.execute(INSERT, [1])
    injected.wait()
    assert effects(direct) == []


def test_proxy_injects_the_fault_at_the_nth_matching_statement(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    proxy.inject(containing("INSERT INTO effects"), Fault.DROP_REQUEST, nth=2)
    with connect_through(proxy, stack) as connection:
        connection.execute("SELECT 1")
        connection.execute(INSERT, [1])
        with pytest.raises(psycopg.OperationalError):
            connection.execute(INSERT, [2])
    assert effects(direct) == [1]


def test_statement_keeps_running_after_the_proxy_disconnects_the_client(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    with closing(psycopg.connect(stack.postgres.url())) as holder:
        holder.execute("LOCK TABLE effects")
        injected = proxy.inject(containing("INSERT INTO effects"), Fault.LOSE_CLIENT)
        with connect_through(proxy, stack) as connection:
            zombie = connection.info.backend_pid
            with pytest.raises(psycopg.OperationalError):
                connection.execute(INSERT, [1])
        injected.wait()
        assert_waiting(direct, zombie)
        holder.rollback()
    wait_until(lambda: not is_active(direct, zombie))
    assert effects(direct) == [1]


def test_proxy_can_discard_a_response_without_closing_the_connection(
    proxy: WireProxy, stack: Stack, direct: psycopg.Connection
) -> None:
    injected = proxy.inject(containing("INSERT INTO effects"), Fault.BLACK_HOLE)
    with connect_through(proxy, stack) as connection:
        connection.pgconn.send_query(b"INSERT INTO effects VALUES (1)")
        connection.pgconn.flush()
        injected.wait()
        wait_until(lambda: effects(direct) == [1])
        connection.pgconn.consume_input()
        assert connection.pgconn.is_busy()


@pytest.mark.parametrize("accept_mode", [AcceptMode.RESET, AcceptMode.CLOSED])
def test_proxy_refuses_connections_until_reopened(accept_mode: AcceptMode, proxy: WireProxy, stack: Stack) -> None:
    proxy.set_accept_mode(accept_mode)
    with pytest.raises(psycopg.OperationalError), connect_through(proxy, stack):
        pass
    proxy.set_accept_mode(AcceptMode.OPEN)
    with connect_through(proxy, stack) as connection:
        assert connection.execute("SELECT 1").fetchone() == (1,)
