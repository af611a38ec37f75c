"""Streams the result of a read-only query from an external PostgreSQL, MySQL or MariaDB server.

The driver connects only to an address that passed the SSRF check, and users cannot set driver options.
A truncated result raises an error, so it is never imported as if it were complete.

This module runs in a child process; see `exports.contacts.sync`.
"""

import csv
import io
import json
import socket
import ssl
from collections.abc import Generator, Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from tempfile import NamedTemporaryFile
from typing import IO, Any, Final

import psycopg
import pymysql
from psycopg.types.string import TextLoader
from pymysql.constants import FIELD_TYPE

from exports.compat.mysql import abandon_result
from exports.compat.psycopg_timeout import set_response_timeout
from exports.contacts.values import to_text
from exports.errors import ExportError
from exports.isolation import limit_cpu

CONNECT_TIMEOUT_SECONDS: Final = 10
READ_TIMEOUT_SECONDS: Final = 600
"""How long a database sync waits for more rows. With ORDER BY, the first row may take minutes to arrive."""
RESPONSE_MARGIN_SECONDS: Final = 5
FETCH_ROWS: Final = 2_000
MAX_CPU_SECONDS: Final = 60
"""The maximum CPU time that a database sync may spend on each batch of `FETCH_ROWS` rows."""
MAX_PART_LENGTH: Final = 256 * 1024

_Batches = Generator[Sequence[Sequence[object]], None, None]

# Without decoders, values arrive as the server's own text. BIT values have no text form.
_MYSQL_CONVERTERS: Final[dict[Any, Any]] = {**pymysql.converters.encoders, FIELD_TYPE.BIT: int.from_bytes}
# Only errors about the connection, privileges or the query's text are shown in full. Others can quote a value.
_SHOWN_SQLSTATE_CLASSES: Final = ("08", "0A", "25", "28", "3D", "3F", "42", "53", "57")
_SHOWN_MYSQL_ERRORS: Final = frozenset(
    {1040, 1044, 1045, 1049, 1052, 1054, 1060, 1064, 1130, 1142, 1143, 1146, 1305, 1792, 3159, *range(2000, 2100)}
)


@dataclass(frozen=True, slots=True)
class SyncRequest:
    """The SQL query and connection settings for a database sync."""

    is_postgresql: bool
    host: str
    addresses: Sequence[str]
    port: int
    database: str
    username: str
    password: str = field(repr=False)
    uses_tls: bool
    verifies_certificate: bool
    ca_certificate: str
    query: str


def read_csv(request: IO[bytes]) -> Iterator[tuple[int, str]]:
    """Run the query for a database sync, and yield the result as CSV text in chunks.

    Args:
        request: A binary file that contains a JSON-encoded `SyncRequest`.

    Yields:
        Tuples of (number of rows read so far, chunk of text).
    """
    limit_cpu(MAX_CPU_SECONDS)
    sync = SyncRequest(**json.load(request))
    query = _query_postgresql if sync.is_postgresql else _query_mysql
    rows_read = -1  # the header does not count
    try:
        with closing(query(sync)) as batches:
            for batch in batches:
                text = io.StringIO()
                csv.writer(text).writerows(map(to_text, row) for row in batch)
                rows_read += len(batch)
                text.seek(0)
                while part := text.read(MAX_PART_LENGTH):
                    yield rows_read, part
                limit_cpu(MAX_CPU_SECONDS)
    except (psycopg.Error, pymysql.Error, OSError) as error:
        raise ExportError(f"Could not read from {sync.host}: {_describe(error)}") from None


def _query_postgresql(sync: SyncRequest) -> _Batches:
    with closing(_connect_postgresql(sync)) as connection:
        set_response_timeout(connection, READ_TIMEOUT_SECONDS + RESPONSE_MARGIN_SECONDS)
        connection.read_only = True
        connection.execute(f"SET LOCAL statement_timeout = '{READ_TIMEOUT_SECONDS}s'; SET LOCAL datestyle = ISO")
        # Python's types cannot represent every value, such as the date 'infinity'.
        for known_type in connection.adapters.types:
            connection.adapters.register_loader(known_type.array_oid, TextLoader)
            if known_type.name != "bool":
                connection.adapters.register_loader(known_type.oid, TextLoader)
        # DECLARE CURSOR accepts only a single SELECT.
        with connection.cursor("contacts") as cursor:
            cursor.execute(sync.query.encode())
            yield [[column.name for column in cursor.description or ()]]
            while rows := cursor.fetchmany(FETCH_ROWS):
                yield rows


def _connect_postgresql(sync: SyncRequest) -> psycopg.Connection:
    with NamedTemporaryFile("w") as ca_file:
        ca_file.write(sync.ca_certificate)
        ca_file.flush()
        trusted = ca_file.name if sync.ca_certificate else ssl.get_default_verify_paths().cafile or "system"
        return psycopg.connect(
            host=",".join([sync.host] * len(sync.addresses)),
            hostaddr=",".join(sync.addresses),
            port=sync.port,
            dbname=sync.database,
            user=sync.username,
            password=sync.password,
            sslmode="verify-full" if sync.verifies_certificate else "require" if sync.uses_tls else "disable",
            sslrootcert=trusted if sync.verifies_certificate else None,
            # Authenticate only by the given password, never by this machine's address, certificate or ticket.
            require_auth="scram-sha-256,md5,password",
            sslcertmode="disable",
            gssencmode="disable",
            client_encoding="UTF8",
            application_name="contact-exports sync",
            connect_timeout=CONNECT_TIMEOUT_SECONDS,
        )


def _query_mysql(sync: SyncRequest) -> _Batches:
    connection = pymysql.connect(
        host=sync.host,
        database=sync.database,
        user=sync.username,
        password=sync.password.encode(),
        ssl=_make_tls_context(sync),
        ssl_disabled=not sync.uses_tls,
        local_infile=False,  # a malicious server could request any file of this machine
        charset="utf8mb4",
        conv=_MYSQL_CONVERTERS,
        read_timeout=READ_TIMEOUT_SECONDS,
        write_timeout=CONNECT_TIMEOUT_SECONDS,
        defer_connect=True,
    )
    with _open_socket(sync.addresses, sync.port) as opened, closing(connection):
        connection.connect(opened)
        cursor = connection.cursor(pymysql.cursors.SSCursor)
        try:
            cursor.execute("SET SESSION TRANSACTION READ ONLY")
            cursor.execute(f"SELECT * FROM (\n{sync.query}\n) AS contacts")  # only a SELECT can be a subquery
            yield [[column[0] for column in cursor.description or ()]]
            while rows := cursor.fetchmany(FETCH_ROWS):
                yield [[value.hex() if isinstance(value, bytes) else value for value in row] for row in rows]
        finally:
            abandon_result(cursor)


def _open_socket(addresses: Sequence[str], port: int) -> socket.socket:
    for address in addresses[:-1]:
        with suppress(OSError):
            return socket.create_connection((address, port), CONNECT_TIMEOUT_SECONDS)
    return socket.create_connection((addresses[-1], port), CONNECT_TIMEOUT_SECONDS)


def _make_tls_context(sync: SyncRequest) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=sync.ca_certificate or None)
    if not sync.verifies_certificate:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return context


def _describe(error: Exception) -> str:
    message = str(error)
    if isinstance(error, psycopg.Error) and error.sqlstate:
        is_shown = error.sqlstate.startswith(_SHOWN_SQLSTATE_CLASSES)
        message = str(error.diag.message_primary) if is_shown else f"the query failed with SQLSTATE {error.sqlstate}"
    elif isinstance(error, pymysql.Error):
        code = error.args[0]
        message = str(error.args[-1]) if code in _SHOWN_MYSQL_ERRORS else f"the query failed with error {code}"
    return " ".join(message.replace("\0", "").split())[:500]
