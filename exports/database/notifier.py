"""Sends the notifications that the trigger function `exports_wake` asks for, after their transaction has committed.

A transaction that notifies holds a server-wide lock until its commit is durable, so such commits cannot overlap. A
transaction that only notifies has nothing to make durable. If the process dies in between, a hint is lost, and the
receiver's slow poll finds the work.
"""

import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any, Final

import psycopg
from django.db.backends.base.base import BaseDatabaseWrapper
from psycopg import sql
from psycopg.errors import Diagnostic

from exports.compat.driver_connection import open_driver_connection
from exports.compat.execute_wrappers import install_once

SETTING: Final = "exports.notifies_after_commit"
"""The session setting that makes `exports_wake` send a notice with the channel's name, instead of notifying."""
NOTICE_SQLSTATE: Final = "XJ100"
MAX_TURN_SECONDS: Final = 0.1
"""How long a thread waits for another one's notification, whose connection may be stuck."""

_committed: Final[set[str]] = set()
"""The channels that this process has yet to notify."""
_sending: Final = threading.Lock()


def install(connection: BaseDatabaseWrapper) -> None:
    """Make a connection notify after its commits. The caller must turn on `SETTING` in its session."""
    handler = install_once(connection, _Notifier).receive_notice
    session = open_driver_connection(connection)
    with suppress(ValueError):  # A session may be prepared more than once.
        session.remove_notice_handler(handler)
    session.add_notice_handler(handler)


class _Notifier:
    def __init__(self) -> None:
        self._channels: set[str] = set()

    def receive_notice(self, notice: Diagnostic) -> None:
        if notice.sqlstate == NOTICE_SQLSTATE and notice.message_primary:
            self._channels.add(notice.message_primary)

    def __call__(self, execute: Callable[..., Any], text: str, params: Any, many: bool, context: dict[str, Any]) -> Any:  # noqa: FBT001 - Django's signature
        result = execute(text, params, many, context)
        if self._channels:
            connection = context["connection"]
            connection.on_commit(partial(self._notify, open_driver_connection(connection)))
        return result

    def _notify(self, session: psycopg.Connection) -> None:
        """Notify the channels. While another thread does so, wait, so that one statement serves all who waited."""
        if not self._channels:
            return
        _committed.update(self._channels)
        self._channels.clear()
        has_turn = _sending.acquire(timeout=MAX_TURN_SECONDS)
        try:
            if channels := _committed.copy():
                _committed.difference_update(channels)
                statements = (sql.SQL("NOTIFY {}").format(sql.Identifier(channel)) for channel in channels)
                with suppress(psycopg.Error):  # The write has committed, and must not appear to have failed.
                    session.execute(sql.SQL("; ").join(statements), prepare=False)
        finally:
            if has_turn:
                _sending.release()
