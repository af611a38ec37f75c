"""Breaks the database connections of the test process."""

import os
import socket
from contextlib import suppress

from django.db import connections


def break_connection(using: str) -> None:
    """Shut down the socket of this thread's database connection, if connected."""
    raw = connections[using].connection
    if raw is not None and not raw.closed:
        with suppress(OSError), socket.socket(fileno=os.dup(raw.fileno())) as duplicate:
            duplicate.shutdown(socket.SHUT_RDWR)
