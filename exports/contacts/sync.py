"""Streams the result of a read-only query from a company's PostgreSQL, MySQL or MariaDB server.

Users cannot set driver options, and the connection goes to an address that passed the SSRF check. A truncated result
raises an error, so that it is never imported as if it were complete.
"""

import csv
import io
import socket
import ssl
from collections.abc import Generator, Sequence
from contextlib import closing, suppress
from tempfile import NamedTemporaryFile
from typing import IO, Any, Final

import psycopg
import pymysql
from psycopg.types.string import TextLoader
from pymysql.constants import FIELD_TYPE

from exports.compat.mysql import abandon_result
from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.contacts.lease import Progress
from exports.contacts.readers import to_text
from exports.contacts.uploads import MAX_FILE_BYTES, TOO_LARGE
from exports.credentials import decrypt
from exports.database.sessions import apply_response_timeout
from exports.models import DatabaseEngine, DatabaseSync, TlsMode
from exports.network import AddressError, resolve

CONNECT_TIMEOUT_SECONDS: Final = 10
READ_TIMEOUT_SECONDS: Final = 600
"""How long a database sync waits for more rows. A query that sorts may take minutes to return its first row."""
FETCH_ROWS: Final = 2_000

_Batches = Generator[Sequence[Sequence[object]], None, None]

# Without decoders, values arrive as the server's own text. BIT values have no text form.
_MYSQL_CONVERTERS: Final[dict[Any, Any]] = {**pymysql.converters.encoders, FIELD_TYPE.BIT: int.from_bytes}
_SSL_MODES: Final[dict[str, str]] = {TlsMode.VERIFY: "verify-full", TlsMode.ENCRYPT: "require", TlsMode.OFF: "disable"}
# Only errors about the connection, privileges or the query's text are shown in full. Others can quote a value.
_SHOWN_SQLSTATE_CLASSES: Final = ("08", "0A", "25", "28", "3D", "3F", "42", "53", "57")
_SHOWN_MYSQL_ERRORS: Final = frozenset(
    {1040, 1044, 1045, 1049, 1052, 1054, 1060, 1064, 1130, 1142, 1143, 1146, 1305, 1792, 3159, *range(2000, 2100)}
)


def download(sync: DatabaseSync, file: IO[bytes], checkpoint: Progress) -> None:
    """Write the complete result of a sync's query to `file`, as UTF-8 CSV with a header.

    Raises:
        ContactDataError: The server is not allowed or not reachable, or the query did not complete.
    """
    password = decrypt(bytes(sync.ciphertext), get_settings().credential_keys).password
    query = _query_postgresql if sync.engine == DatabaseEngine.POSTGRESQL else _query_mysql
    rows_read = -1  # the header does not count
    try:
        addresses = resolve(
            sync.host,
            sync.port,
            get_settings().sync_allowed_networks,
            CONNECT_TIMEOUT_SECONDS,
            setting_name="EXPORT_SYNC_ALLOWED_NETWORKS",
        )
        with closing(query(sync, addresses, password)) as batches:
            for batch in batches:
                text = io.StringIO()
                csv.writer(text).writerows(map(to_text, row) for row in batch)
                file.write(text.getvalue().encode())
                if file.tell() > MAX_FILE_BYTES:
                    raise ContactDataError(TOO_LARGE)
                rows_read += len(batch)
                checkpoint(rows_read, 0)
    except AddressError as error:
        raise ContactDataError(str(error)) from None
    except (psycopg.Error, pymysql.Error, OSError) as error:
        raise ContactDataError(f"Could not read from {sync.host}: {_describe(error)}") from None


def _query_postgresql(sync: DatabaseSync, addresses: Sequence[str], password: str) -> _Batches:
    with closing(_connect_postgresql(sync, addresses, password)) as connection:
        apply_response_timeout(connection, READ_TIMEOUT_SECONDS)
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


def _connect_postgresql(sync: DatabaseSync, addresses: Sequence[str], password: str) -> psycopg.Connection:
    with NamedTemporaryFile("w") as ca_file:
        ca_file.write(sync.ca_certificate)
        ca_file.flush()
        trusted = ca_file.name if sync.ca_certificate else ssl.get_default_verify_paths().cafile or "system"
        return psycopg.connect(
            host=",".join([sync.host] * len(addresses)),
            hostaddr=",".join(addresses),
            port=sync.port,
            dbname=sync.database,
            user=sync.username,
            password=password,
            sslmode=_SSL_MODES[sync.tls_mode],
            sslrootcert=trusted if sync.tls_mode == TlsMode.VERIFY else None,
            # Authenticate only by the given password, never by this machine's address, certificate or ticket.
            require_auth="scram-sha-256,md5,password",
            sslcertmode="disable",
            gssencmode="disable",
            client_encoding="UTF8",
            application_name="contact-exports sync",
            connect_timeout=CONNECT_TIMEOUT_SECONDS,
        )


def _query_mysql(sync: DatabaseSync, addresses: Sequence[str], password: str) -> _Batches:
    connection = pymysql.connect(
        host=sync.host,
        database=sync.database,
        user=sync.username,
        password=password.encode(),
        ssl=_make_tls_context(sync),
        ssl_disabled=sync.tls_mode == TlsMode.OFF,
        local_infile=False,  # a malicious server could request any file of this machine
        charset="utf8mb4",
        conv=_MYSQL_CONVERTERS,
        read_timeout=READ_TIMEOUT_SECONDS,
        write_timeout=CONNECT_TIMEOUT_SECONDS,
        defer_connect=True,
    )
    with _open_socket(addresses, sync.port) as opened, closing(connection):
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


def _make_tls_context(sync: DatabaseSync) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=sync.ca_certificate or None)
    if sync.tls_mode != TlsMode.VERIFY:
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
