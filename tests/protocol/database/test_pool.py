"""Threads that wait for servers share a few database sessions. Also the contract test of `thread_connections`."""

import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any

import psycopg
import pytest
from django.db import OperationalError, connection, transaction

from exports.database import pool as pool_module
from exports.database.lost_response import write_or_reread
from exports.database.pool import ConnectionPool
from exports.sql import execute
from exports.support.network import before_remote_wait

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def pool() -> Iterator[ConnectionPool]:
    with closing(ConnectionPool(1)) as created:
        yield created


def get_pid() -> int:
    return int(execute("SELECT pg_backend_pid()")[0][0])


def get_pid_in_thread(pool: ConnectionPool) -> int:
    with ThreadPoolExecutor(1) as threads:
        return threads.submit(pool.share()(get_pid)).result()


def test_waiting_threads_take_turns_with_one_session(pool: ConnectionPool) -> None:
    all_waiting = threading.Barrier(10, timeout=20)

    def deliver(_: int) -> set[int]:
        with pool.share():
            before = get_pid()
            before_remote_wait.get()()
            all_waiting.wait()
            return {before, get_pid()}

    with ThreadPoolExecutor(10) as threads:
        assert len(set().union(*threads.map(deliver, range(10)))) == 1


def test_thread_has_its_own_session_again_afterwards(pool: ConnectionPool) -> None:
    own = get_pid()
    with pool.share():
        assert get_pid() != own
    assert get_pid() == own


def test_transaction_keeps_its_session_and_others_time_out(
    pool: ConnectionPool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pool_module, "MAX_WAIT_SECONDS", 0.05)
    with pool.share(), transaction.atomic():
        before_remote_wait.get()()
        with pytest.raises(OperationalError, match="No database connection became free"):
            get_pid_in_thread(pool)


def test_session_that_ended_while_it_was_idle_is_replaced(
    pool: ConnectionPool, superuser_connection: psycopg.Connection[Any]
) -> None:
    ended = get_pid_in_thread(pool)
    superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [ended])

    assert get_pid_in_thread(pool) != ended


def test_lost_response_ends_the_session_that_another_thread_opened(pool: ConnectionPool) -> None:
    def lose_response() -> bool:
        with connection.cursor() as cursor:
            cursor.connection.pgconn.send_query(b"SELECT pg_sleep(60)")
        raise OperationalError

    def has_ended() -> bool:
        return not execute("SELECT FROM pg_stat_activity WHERE pid = %(pid)s", {"pid": opened})

    opened = get_pid_in_thread(pool)
    with pool.share():
        assert write_or_reread(lose_response, has_ended, unknown=False, deadline=time.monotonic())
