"""Streams the result of a read-only query from an external PostgreSQL, MySQL or MariaDB server.

The driver connects only to an address that passed the SSRF check, and users cannot set driver options.
A truncated result raises an error, so it is never imported as if it were complete.

This module runs in a child process; see `exports.imports.sources.database`.
"""

import csv
import io
import json
import re
import socket
import ssl
from collections.abc import Generator, Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from tempfile import NamedTemporaryFile
from typing import IO, Any, Final, cast

import psycopg
import pymysql
from psycopg.adapt import Loader
from psycopg.pq import Format
from psycopg.types.string import TextLoader
from pymysql.constants import FIELD_TYPE

from exports.compat.mysql import abandon_result
from exports.compat.psycopg_timeout import set_response_timeout
from exports.contacts.values import ARRAY_SEPARATOR, ARRAY_SUFFIX, UNREADABLE, to_text
from exports.errors import ExportError
from exports.support.isolation import limit_cpu

CONNECT_TIMEOUT_SECONDS: Final = 10
READ_TIMEOUT_SECONDS: Final = 600
"""How long a database sync waits for more rows. With ORDER BY, the first row may take minutes to arrive."""
RESPONSE_MARGIN_SECONDS: Final = 5
FETCH_ROWS: Final = 2_000
MAX_CPU_SECONDS: Final = 60
"""The maximum CPU time that a database sync may spend on each batch of `FETCH_ROWS` rows."""
MAX_PART_LENGTH: Final = 256 * 1024
MAX_MESSAGE_LENGTH: Final = 500

_Batches = Generator[Sequence[Sequence[object]]]

# These settings of the server would change values, or cut the result short without an error.
_CONFIGURE_POSTGRESQL: Final = f"""
SET LOCAL statement_timeout = '{READ_TIMEOUT_SECONDS}s'; SET LOCAL timezone = 'UTC'; SET LOCAL datestyle = ISO;
SET LOCAL intervalstyle = postgres; SET LOCAL extra_float_digits = 1
"""
_CONFIGURE_MYSQL: Final = """
SET SESSION time_zone = '+00:00', sql_select_limit = 18446744073709551615, group_concat_max_len = 16777216
"""
_FIND_ARRAY_TYPES: Final = "SELECT oid FROM pg_catalog.pg_type WHERE typcategory = 'A' AND oid = ANY (%s::oid[])"
_MYSQL_TRUNCATIONS: Final = frozenset({1260, 1301, 1931})
"""The warnings that a value or the result is incomplete."""
_CONTROL_CHARACTER: Final = re.compile(rb"[\0-\x08\x0b\x0c\x0e-\x1f]")
_UUID_BYTES: Final = 16

_BAD_ENCODING: Final = (
    "a value is not valid in the encoding that the database declares. Correct the value, or convert its column in "
    "the query, for example with convert_from() or CONVERT"
)
_CONFLICT: Final = (
    "the server cancelled the query because of a conflict, which on a standby means that replication needed its rows. "
    "Run the sync again, turn on hot_standby_feedback, raise max_standby_streaming_delay, or use the primary server"
)
_BAD_VALUE: Final = "the query cannot convert or calculate one of the values. Check its casts and its divisions"
_SEVERAL_ROWS: Final = "a subquery returned several rows where one was expected. Aggregate them, or add LIMIT 1"
_LOCKED: Final = "the query was blocked by another transaction. Run the sync again, or schedule it at a quieter time"
_TIMED_OUT: Final = "the query exceeded a limit of the server. Make it faster, or raise the limit for this account"
_UNEXPLAINED: Final = "the query failed. Run it in a database client to see the message, which may quote a contact"
_EXPLANATIONS: Final[dict[str | int, str]] = {
    **dict.fromkeys(("22021", "22P05", 1300, 1366, 1977, 3854), _BAD_ENCODING),
    **dict.fromkeys(("22", 1292, 1365, 1690), _BAD_VALUE),
    **dict.fromkeys(("21", 1242), _SEVERAL_ROWS),
    **dict.fromkeys(("55P03", 1205, 1213), _LOCKED),
    **dict.fromkeys((1104, 1317, 1969, 3024), _TIMED_OUT),
    "40": _CONFLICT,
}
"""Causes and remedies, by PostgreSQL's SQLSTATE or its class, or by MySQL's error number."""
# Only errors about the connection, privileges or the query's text are shown in full. Others can quote a value.
_SHOWN_SQLSTATE_CLASSES: Final = ("08", "0A", "25", "28", "3D", "3F", "42", "53", "57")
_SHOWN_MYSQL_ERRORS: Final = frozenset(
    {1040, 1044, 1045, 1049, 1052, 1054, 1060, 1064, 1130, 1142, 1143, 1146, 1305, 1792, 3159, *range(2000, 2100)}
)


@dataclass(frozen=True, slots=True)
class SyncRequest:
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
                csv.writer(text).writerows(map(_format_value, row) for row in batch)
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
        connection.execute(_CONFIGURE_POSTGRESQL)
        adapters = connection.adapters
        array_loader = cast("type[Loader]", adapters.get_loader(adapters.types["text"].array_oid, Format.TEXT))
        # Python's types cannot represent every value, such as the date 'infinity'.
        for known_type in adapters.types:
            if known_type.name not in {"bool", "bytea", "oid"}:
                adapters.register_loader(known_type.oid, TextLoader)
        # DECLARE CURSOR accepts only a single SELECT.
        with connection.cursor("contacts") as cursor:
            cursor.execute(sync.query.encode())
            columns = cursor.description or []
            column_types = [column.type_code for column in columns]
            array_types = {oid for (oid,) in connection.execute(_FIND_ARRAY_TYPES, [column_types])}
            for oid in array_types:
                cursor.adapters.register_loader(oid, array_loader)

            header = []
            for column in columns:
                if column.type_code in array_types:
                    header.append(column.name + ARRAY_SUFFIX)
                else:
                    header.append(column.name)
            yield [header]
            while rows := cursor.fetchmany(FETCH_ROWS):
                yield rows


def _connect_postgresql(sync: SyncRequest) -> psycopg.Connection:
    with NamedTemporaryFile("w") as ca_file:
        ssl_mode = "disable"
        root_certificates = None
        if sync.verifies_certificate:
            ssl_mode = "verify-full"
            root_certificates = ssl.get_default_verify_paths().cafile or "system"
            if sync.ca_certificate:  # libpq reads certificates only from files.
                ca_file.write(sync.ca_certificate)
                ca_file.flush()
                root_certificates = ca_file.name
        elif sync.uses_tls:
            ssl_mode = "require"

        return psycopg.connect(
            # libpq connects to each address in turn, and checks the certificate against its name.
            host=",".join([sync.host] * len(sync.addresses)),
            hostaddr=",".join(sync.addresses),
            port=sync.port,
            dbname=sync.database,
            user=sync.username,
            password=sync.password,
            sslmode=ssl_mode,
            sslrootcert=root_certificates,
            # Authenticate only by the given password, never by this machine's address, certificate or ticket.
            require_auth="scram-sha-256,md5,password",
            sslcertmode="disable",
            gssencmode="disable",
            client_encoding="UTF8",
            application_name="contact-exports sync",
            connect_timeout=CONNECT_TIMEOUT_SECONDS,
        )


def _query_mysql(sync: SyncRequest) -> _Batches:
    # Without decoders, values arrive as the server's own text. BIT values have no text form.
    converters: dict[Any, Any] = {**pymysql.converters.encoders, FIELD_TYPE.BIT: int.from_bytes}
    converters |= dict.fromkeys((FIELD_TYPE.DATE, FIELD_TYPE.DATETIME, FIELD_TYPE.TIMESTAMP), _drop_zero_date)
    connection = pymysql.connect(
        host=sync.host,
        database=sync.database,
        user=sync.username,
        password=sync.password.encode(),
        ssl=_make_tls_context(sync),
        ssl_disabled=not sync.uses_tls,
        local_infile=False,  # a malicious server could request any file of this machine
        charset="utf8mb4",
        conv=converters,
        read_timeout=READ_TIMEOUT_SECONDS,
        write_timeout=CONNECT_TIMEOUT_SECONDS,
        defer_connect=True,
    )
    with _open_socket(sync.addresses, sync.port) as opened, closing(connection):
        connection.connect(opened)
        cursor = connection.cursor(pymysql.cursors.SSCursor)
        try:
            cursor.execute("SET SESSION TRANSACTION READ ONLY")
            cursor.execute(_CONFIGURE_MYSQL)
            cursor.execute(f"SELECT * FROM (\n{sync.query}\n) AS contacts")  # only a SELECT can be a subquery
            yield [[column[0] for column in cursor.description or ()]]
            while rows := cursor.fetchmany(FETCH_ROWS):
                yield rows
            warnings = connection.show_warnings() if cursor.warning_count else ()  # type: ignore[no-untyped-call]
            if any(int(code) in _MYSQL_TRUNCATIONS for _, code, _ in warnings):
                raise ExportError(
                    f"The result from {sync.host} is incomplete. "
                    "Raise the server's max_allowed_packet or max_recursive_iterations, or simplify the query."
                )
        finally:
            abandon_result(cursor)


def _drop_zero_date(text: str) -> str | None:
    return None if text.startswith("0000-00-00") else text


def _format_value(value: object) -> str:
    if isinstance(value, list):
        return ARRAY_SEPARATOR.join(filter(None, map(_format_value, value)))
    if isinstance(value, bytes):
        return _decode_binary(value)
    return to_text(value)


def _decode_binary(value: bytes) -> str:
    """Return the text in a binary column, or hexadecimal digits if it holds something else, such as a UUID."""
    unpadded = value.rstrip(b"\0")
    if _CONTROL_CHARACTER.search(unpadded) or (value and not unpadded):
        return value.hex()
    try:
        return unpadded.decode()
    except UnicodeDecodeError:
        if len(value) == _UUID_BYTES:
            return value.hex()
        return UNREADABLE  # text in an unknown encoding


def _open_socket(addresses: Sequence[str], port: int) -> socket.socket:
    for address in addresses[:-1]:
        with suppress(OSError):
            return socket.create_connection((address, port), CONNECT_TIMEOUT_SECONDS)
    return socket.create_connection((addresses[-1], port), CONNECT_TIMEOUT_SECONDS)


def _make_tls_context(sync: SyncRequest) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=sync.ca_certificate or None)
    if sync.ca_certificate:
        # Python demands extensions that private authorities often omit. libpq does not.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if not sync.verifies_certificate:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return context


def _describe(error: Exception) -> str:
    """Return the cause of a failed query, without any value that the server's message may quote."""
    message = str(error)
    if isinstance(error, psycopg.Error) and error.sqlstate:
        state = error.sqlstate
        state_class = state[:2]
        for code in (state, state_class):
            if code in _EXPLANATIONS:
                return f"{_EXPLANATIONS[code]} (SQLSTATE {state})."
        if state_class not in _SHOWN_SQLSTATE_CLASSES:
            return f"{_UNEXPLAINED} (SQLSTATE {state})."
        message = str(error.diag.message_primary)
    elif isinstance(error, pymysql.Error):
        number = error.args[0]
        if number in _SHOWN_MYSQL_ERRORS:
            message = str(error.args[-1])
        else:
            message = f"{_EXPLANATIONS.get(number, _UNEXPLAINED)} (error {number})."

    one_line = " ".join(message.replace("\0", "").split())
    return one_line[:MAX_MESSAGE_LENGTH]
