"""Receives the notifications that the trigger function `exports_wake` causes when a transaction commits."""

import selectors
from collections.abc import Collection

import psycopg
from django.db import connection
from psycopg import sql

from exports.compat.driver_connection import open_driver_connection


class Listener:
    def __init__(self, channels: Collection[str]) -> None:
        self._channels = channels
        self._session: psycopg.Connection | None = None

    def wait(self, seconds: float) -> set[str]:
        """Return the channels that were notified since the last call, waiting up to `seconds` for the first.

        After a reconnection, return all channels at once, because notifications may have been missed.
        """
        session = open_driver_connection(connection)
        with connection.wrap_database_errors:
            if session is not self._session:
                for channel in self._channels:
                    session.execute(sql.SQL("LISTEN {}").format(sql.Identifier(channel)))
                self._session = session
                return set(self._channels)
            if notified := _read(session):
                return notified
            # psycopg's own wait would wake the thread ten times a second.
            with selectors.DefaultSelector() as selector:
                selector.register(session.fileno(), selectors.EVENT_READ)
                selector.select(seconds)
            return _read(session)


def _read(session: psycopg.Connection) -> set[str]:
    return {notification.channel for notification in session.notifies(timeout=0)}
