"""Builds the file for an export attempt.

The output of a PostgreSQL COPY is streamed to a private local file, and is hashed as it is written.
Nothing is sent to the partner during a build. A failed build leaves no file behind.
"""

import errno
import hashlib
import json
import re
import select
from collections import Counter
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager, suppress
from datetime import date, datetime
from functools import lru_cache
from typing import IO, Any, BinaryIO, Final, cast
from uuid import UUID
from zoneinfo import ZoneInfo

import django.db
import psycopg
from django import db
from psycopg import sql
from psycopg.pq import DiagnosticField, ExecStatus
from psycopg.pq.abc import PGconn, PGresult

from exports.compat.driver_connection import open_driver_connection
from exports.conf import get_settings
from exports.contacts.conditions import find_list_conditions
from exports.contacts.fields import get_fields
from exports.contracts.checks import describe_character, find_missing_character
from exports.contracts.contract import ContentTerms
from exports.contracts.file_format import Encoding, Layout
from exports.contracts.selection import LetterCase
from exports.errors import BuildInterruptedError, BuildStoppedError, ExportBuildError, ExportError
from exports.files import deltas
from exports.files.contact_set import ContactSet
from exports.files.counts import BuildCounts
from exports.files.fixed_width import FixedWidthWriter
from exports.files.layout import FIND_THE_CONTACT, LineWriter, compose_copy
from exports.files.packing import pack
from exports.files.source import LARGE_MEMORY, ContactQuery
from exports.files.spool import ExportFile, FileOwner, create_file, create_scratch, file_name
from exports.files.workbook import WorkbookWriter, open_workbook
from exports.sql import execute
from exports.support.stop_signal import StopSignal

BLOCK_BYTES: Final = 32 * 1024
"""The size of the blocks in which a file is hashed and written. Larger blocks overflow the CPU cache and are slower."""
STOP_POLL_MS: Final = 50
"""How often a file build checks for a stop signal while waiting for PostgreSQL."""
CANCEL_TIMEOUT_SECONDS: Final = 1.0
"""The timeout for a request to cancel a PostgreSQL query.

It is short because a database server on the same network responds within milliseconds.
"""

SETTINGS: Final = {
    # The role's timeout suits single writes. A build reads millions of rows, but its snapshot also delays vacuum.
    "statement_timeout": "4h",
    # A migration or VACUUM FULL can lock the contacts for minutes.
    "lock_timeout": "5min",
    # A build may read the whole table.
    "enable_seqscan": "on",
    # Each parallel worker would take the large memory of a join or a comparison again.
    "max_parallel_workers_per_gather": "0",
    # The contact number at the start of each row must have a fixed width.
    "bytea_output": "hex",
}
"""PostgreSQL settings for the build's transaction."""

_WITH_WORKER: Final = {
    # Only one, because the session alone formats the rows, and other exports need the processors.
    "max_parallel_workers_per_gather": "1",
    # The planner underrates the work on a row's cells, and so would never pass all rows between two processes.
    "parallel_tuple_cost": "0",
}
"""Lets PostgreSQL read a large table in two processes, which share the snapshot and end with the statement."""

# The lock precedes the snapshot: a table that is rewritten while the build waits would appear empty.
_TRANSACTION: Final = sql.SQL("""
BEGIN ISOLATION LEVEL REPEATABLE READ {access};
{settings};
LOCK TABLE contacts IN ACCESS SHARE MODE;
{queries};
COMMIT""")
_FIELDS: Final = """
SELECT position, key, label, role, opt_out_value, opt_out_purposes::text
FROM contact_fields WHERE tenant_id = %(tenant_id)s::uuid ORDER BY position
"""

_NON_BLOCKING: Final = 1
_UNTRANSLATABLE_CHARACTER: Final = "22P05"
_FAILURES: Final = {
    "57014": ("The database cancelled the build: it took too long, or an administrator ended it.", ""),
    "42501": ("Our database role may not read the contacts.", "Run provision_roles."),
    "53100": ("The disk of the database is full.", ""),
}
"""Maps the SQLSTATE of each permanent database error to the (cause, advice) pair for the failed build."""
_INTERRUPTIONS: Final = {
    "": "The database could not be reached, or the connection was lost.",
    "08": "The connection to the database was lost.",
    "25": "The database became read-only, or ended the build's transaction.",
    "40": "The build conflicted with a concurrent change.",
    "53": "The database ran out of connections, memory or disk space.",
    "55": "The contacts stayed locked by another session for too long.",
    "57": "The database was shut down, or ended the build's session.",
}
"""Maps each SQLSTATE class to the message for a transient database error that interrupts a file build."""
_DISK_FAILURES: Final = {
    errno.ENOSPC: "The disk of the spool directory is full.",
    errno.EDQUOT: "The disk quota of the spool directory is used up.",
    errno.EEXIST: "A file of this export already exists in the spool directory.",
}


def build(
    job_id: UUID,
    attempt_id: UUID,
    tenant_id: UUID,
    contract: ContentTerms,
    stop: StopSignal,
    *,
    contract_id: UUID | None = None,
    name: str = "contacts.csv",
    day: date | None = None,
    query: ContactQuery | None = None,
    progress: Callable[[int, int], None] = lambda _rows, _size: None,
) -> ExportFile:
    """Build the file for an export attempt from a single snapshot of the contacts.

    The caller must delete the file.

    Args:
        stop: A signal that stops the build within 100 ms, even if the query is waiting for a lock.
        contract_id: The ID of the contract version. If given, the SQL for a full file is cached,
            unless the export has a selection of its own, merges contacts or uses a list.
        day: The date for anniversaries, and for header and trailer records. Defaults to today in the contract's
            time zone.
        query: The query for this contract and day, if the export has a selection of its own.
        progress: A function that is called after each block is written. It receives the row count
            and the byte count so far.

    Raises:
        BuildStoppedError: `stop` was set.
        BuildInterruptedError: The database interrupted the build. The next attempt may succeed.
        ExportBuildError: The build cannot succeed until something is changed.
    """
    today = datetime.now(ZoneInfo(contract.time_zone)).date()
    copy = _CopyReader(contract, stop)
    try:
        is_cacheable = not (contract.only_changes or contract.one_row_per or find_list_conditions(contract.filters))
        if query is None and not (is_cacheable and contract_id):
            query = ContactQuery.load(tenant_id, contract, day=day)

        if query and contract.only_changes:
            statements = _compose_delta_build(query, job_id, attempt_id)
        elif query:
            statements = _compose_full_build(_compose_full_queries(query), _choose_settings(query), attempt_id)
        else:
            repairs = any(column.letter_case is LetterCase.REPAIR for column in contract.columns)
            depends_on_fields = contract.filters or contract.purposes or contract.order or repairs
            fields = tuple(execute(_FIELDS, {"tenant_id": tenant_id})) if depends_on_fields else ()
            queries = _get_cached_queries(tenant_id, contract, day, contract_id, today, fields)
            statements = _compose_full_build(queries, SETTINGS | _WITH_WORKER, attempt_id)

        copy.check_stop()
        with create_file(job_id, attempt_id) as stream, _borrow_connection() as connection:
            written = _HashedFile(stream)
            with (
                pack(cast("IO[bytes]", written), contract, name) as packed,
                _open_writer(
                    packed,
                    contract,
                    name,
                    day or today,
                    tenant_id=tenant_id,
                    owner=FileOwner(job_id, attempt_id),
                    check_stop=copy.check_stop,
                ) as writer,
            ):
                for _ in copy.pass_on(connection.pgconn, statements.as_string(), writer):
                    progress(copy.rows, written.size)
                    copy.check_stop()

        path = get_settings().spool_dir / file_name(job_id, attempt_id)
        revision = copy.statistics.pop("revision", 0)
        cut = Counter(copy.statistics.pop("cut", {})) + writer.cut
        counts = BuildCounts.model_validate({"selected": copy.rows, "cut": cut} | copy.statistics)
        return ExportFile(
            path=path,
            rows=copy.rows,
            bytes=written.size,
            sha256=written.digest.digest(),
            contacts=copy.contacts,
            counts=counts,
            revision=revision,
        )
    except ExportError:
        raise
    except Exception as error:  # noqa: BLE001 - any message may quote a contact
        failure = _translate_error(error, contract, copy.rows + 1)
    raise failure  # outside the handler, so that it does not chain a database error that quotes a contact


def _choose_settings(query: ContactQuery) -> dict[str, str]:
    if query.compares_contacts:
        return SETTINGS | LARGE_MEMORY
    if not query.list_conditions:
        return SETTINGS | _WITH_WORKER
    if query.numbers is not None or query.contract.order:
        return SETTINGS | LARGE_MEMORY
    # The planner assumes that a list removes most contacts, and would sort the rest on disk.
    return SETTINGS | LARGE_MEMORY | {"enable_sort": "off"}


@contextmanager
def _open_writer(
    stream: IO[bytes],
    contract: ContentTerms,
    name: str,
    day: date,
    *,
    tenant_id: UUID,
    owner: FileOwner,
    check_stop: Callable[[], None],
) -> Iterator[LineWriter | WorkbookWriter]:
    match contract.layout:
        case Layout.CSV:
            yield LineWriter(stream, contract, name, day)
        case Layout.FIXED_WIDTH:
            yield FixedWidthWriter(stream, contract, name, day, get_fields(tenant_id))
        case Layout.WORKBOOK:
            fields = get_fields(tenant_id)
            with create_scratch(owner) as scratch, open_workbook(stream, contract, fields, scratch, check_stop) as book:
                yield book


class _HashedFile:
    def __init__(self, stream: BinaryIO) -> None:
        self.digest = hashlib.sha256()
        self.size = 0
        self._stream = stream

    def write(self, block: bytes) -> int:
        self.digest.update(block)
        self.size += len(block)
        return self._stream.write(block)

    def flush(self) -> None:
        """Do nothing. `zipfile` requires this method, and the file is flushed when it is closed."""


@lru_cache(maxsize=1_024)
def _get_cached_queries(
    tenant_id: UUID, contract: ContentTerms, day: date | None, _contract_id: UUID, _today: date, _fields: Hashable
) -> sql.SQL:
    """Return the cached result of `_compose_full_queries()` for a contract version.

    Caching is safe, because a contact field's key and type cannot be changed while a contract uses it.

    Three arguments serve only as cache keys. `_fields` has their labels, roles and opt-out marks, which can change.
    `_today` is needed because the SQL for a filter such as "within 30 days" depends on the current date.
    `_contract_id` distinguishes versions with identical terms. After a database restore, such versions may need
    different SQL, because a recreated contact field can have a different position.
    """
    return sql.SQL(_compose_full_queries(ContactQuery.load(tenant_id, contract, day=day)).as_string())


def _compose_full_queries(query: ContactQuery) -> sql.Composed:
    rows = query.select_rows(with_numbers=True)
    statistics = query.statistics(count_selected=query.contract.needs_count_first)
    return sql.SQL("; ").join([statistics, *query.cut_statistics(), compose_copy(rows, query.contract)])


def _compose_delta_build(query: ContactQuery, job_id: UUID, attempt_id: UUID) -> sql.Composed:
    settings = _compose_settings(SETTINGS | deltas.SETTINGS, attempt_id)
    queries = sql.SQL("{statistics}; {comparison} {copy}").format(
        statistics=query.statistics(count_selected=False),
        comparison=deltas.compose_comparison(query, attempt_id),
        copy=compose_copy(deltas.compose_rows(query, attempt_id), query.contract),
    )
    # An explicit READ WRITE would override the setting that makes the old server read-only after a failover.
    transaction = _TRANSACTION.format(access=sql.SQL(""), settings=settings, queries=queries)
    return deltas.compose_preparation(job_id, attempt_id, settings) + transaction


def _compose_full_build(queries: sql.Composable, settings: dict[str, str], attempt_id: UUID) -> sql.Composed:
    assignments = _compose_settings(settings, attempt_id)
    return _TRANSACTION.format(access=sql.SQL("READ ONLY"), settings=assignments, queries=queries)


def _compose_settings(settings: dict[str, str], attempt_id: UUID) -> sql.Composed:
    settings = settings | {"application_name": f"contact-exports build {attempt_id}"}
    assignment = sql.SQL("SET LOCAL {} = {}")
    return sql.SQL("; ").join(assignment.format(sql.Identifier(name), value) for name, value in settings.items())


@contextmanager
def _borrow_connection() -> Iterator[psycopg.Connection[Any]]:
    """Yield this thread's psycopg connection. If the block raises, cancel the query and close the connection."""
    connection = open_driver_connection(db.connection)
    try:
        yield connection
    except BaseException:
        with suppress(psycopg.Error):
            connection.cancel_safe(timeout=CANCEL_TIMEOUT_SECONDS)
        db.connection.close()  # a late cancel request would abort the next statement
        raise


class _CopyReader:
    """Streams the content of an export file from PostgreSQL in blocks.

    This class uses `psycopg.pq`, psycopg's documented wrapper of libpq, because `Cursor.copy()` has two
    limitations. It cannot check for a stop signal while it waits. It also cannot send the COPY and the
    build's other SQL statements in one round trip.

    Attributes:
        rows: The number of rows received so far.
        contacts: The internal IDs (contact numbers) of the contacts in those rows.
        statistics: The JSON objects from all result columns named `statistics`, merged into one dictionary.
    """

    def __init__(self, contract: ContentTerms, stop: StopSignal) -> None:
        self.rows = 0
        self.contacts = ContactSet()
        self.statistics: dict[str, Any] = {}
        self._contract = contract
        self._stop = stop

    def check_stop(self) -> None:
        """Raise BuildStoppedError if the build has been signaled to stop."""
        if self._stop.is_set:
            raise BuildStoppedError

    def pass_on(self, server: PGconn, statements: str, writer: LineWriter | WorkbookWriter) -> Iterator[None]:
        """Send the SQL `statements` to PostgreSQL in one round trip, and write the rows. Yield after each block.

        Raises:
            _QueryError: PostgreSQL rejected a statement.
            psycopg.Error: The connection failed.
        """
        server.send_query(statements.encode())
        while server.flush():
            self._wait(server, select.POLLIN | select.POLLOUT)
        while self._read_result(server) is not ExecStatus.COPY_OUT:
            pass
        # The writer may need the row count. A delta reports it as `rows`, and a full file as `selected`.
        expected_rows = self.statistics.pop("rows", self.statistics.get("selected", 0))
        writer.begin(expected_rows)
        yield
        is_last = False
        while not is_last:
            lines, is_last = self._fetch_lines(server)
            if self._contract.encoding is Encoding.ASCII:
                self._require_ascii(lines)
            self.rows += len(lines)
            writer.write(self._finish_lines(lines))
            yield
        while self._read_result(server) is not None:
            pass
        writer.end(self.rows)
        yield

    def _read_result(self, server: PGconn) -> ExecStatus | None:
        """Wait for the result of the next SQL statement and return its status. Return None if no statements remain."""
        while server.is_busy():
            self._wait(server)
        result = server.get_result()
        if result is None:
            return None
        if result.status == ExecStatus.FATAL_ERROR:
            raise _QueryError(result)
        if result.ntuples and result.fname(0) == b"statistics":
            self.statistics |= json.loads(result.get_value(0, 0) or b"{}")
        return ExecStatus(result.status)

    def _fetch_lines(self, server: PGconn) -> tuple[list[memoryview], bool]:
        """Return the next block of lines, and whether the COPY has ended."""
        lines: list[memoryview] = []
        size = 0
        while size < BLOCK_BYTES:
            length, line = server.get_copy_data(_NON_BLOCKING)
            if length > 0:
                lines.append(line)
                size += length
            elif length < 0:  # libpq's sign for the end of the COPY.
                return lines, True
            else:  # No complete line has arrived yet.
                self._wait(server)
        return lines, False

    def _require_ascii(self, lines: list[memoryview]) -> None:
        if b"".join(lines).isascii():
            return
        for row, line in enumerate(lines, start=self.rows + 1):
            if character := find_missing_character(bytes(line).decode(), Encoding.ASCII):
                raise _explain_unencodable(character, self._contract, row)

    def _finish_lines(self, lines: list[memoryview]) -> list[memoryview]:
        r"""Convert lines of COPY output into rows, without a line ending.

        Each input line starts with an extra cell that holds the contact's primary key. This method removes
        that cell, and adds the primary key to `contacts`.

        The extra cell consists of \x and 16 hexadecimal digits. It is quoted if the contract quotes all cells.
        The text format doubles the backslash.
        """
        quote = '"' if self._contract.quotes_all else ""
        digits_start = len(quote + (r"\x" if self._contract.layout is Layout.CSV else r"\\x"))
        digits_end = digits_start + 16
        digits = slice(digits_start, digits_end)
        numbers = [line[digits] for line in lines]
        if self._contract.only_changes:
            numbers = [number for number in numbers if number != deltas.REMOVAL_NUMBER]
        self.contacts.add(b"".join(numbers))

        cells_start = digits_end + len(quote + self._contract.delimiter)
        cells = slice(cells_start, -1)  # COPY ends each line with LF.
        return [line[cells] for line in lines]

    def _wait(self, server: PGconn, events: int = select.POLLIN) -> None:
        """Wait briefly for the PostgreSQL socket to be ready, then read any data that has arrived.

        If the build has been signaled to stop, raise BuildStoppedError instead of reading.
        """
        poller = select.poll()
        poller.register(server.socket, events)
        poller.poll(STOP_POLL_MS)
        self.check_stop()
        server.consume_input()


class _QueryError(Exception):
    """PostgreSQL rejected an SQL statement while an export file was being built.

    Do not log `message`, because it may contain contact data.
    """

    def __init__(self, result: PGresult) -> None:
        self.sqlstate = (result.error_field(DiagnosticField.SQLSTATE) or b"").decode()
        self.message = result.error_field(DiagnosticField.MESSAGE_PRIMARY) or b""
        super().__init__(self.sqlstate)


def _translate_error(error: Exception, contract: ContentTerms, row: int) -> ExportError:
    """Convert an exception to a build error. The original message is dropped, because it may contain contact data."""
    if isinstance(error, _QueryError) and error.sqlstate == _UNTRANSLATABLE_CHARACTER:
        return _explain_unencodable(_find_character(error.message), contract, row)
    cause = error.__cause__ if isinstance(error, django.db.Error) else error
    if isinstance(cause, psycopg.Error | _QueryError):
        state = cause.sqlstate or ""
        if state in _FAILURES:
            return ExportBuildError(*_FAILURES[state])
        state_class = state[:2]
        if state_class in _INTERRUPTIONS:
            return BuildInterruptedError(_INTERRUPTIONS[state_class])
        return ExportBuildError(f"The database refused the build's query (SQLSTATE {state}).")
    if isinstance(error, django.db.OperationalError):  # Raised by the failover guard or the pool, not by the driver.
        return BuildInterruptedError(_INTERRUPTIONS[""])
    if isinstance(error, OSError):
        name = errno.errorcode.get(error.errno or 0, type(error).__name__)
        message = f"The file could not be written to the spool directory: {name}."
        return ExportBuildError(_DISK_FAILURES.get(error.errno or 0, message))
    return ExportBuildError(f"The file could not be built: {type(error).__name__}.")


def _explain_unencodable(character: str, contract: ContentTerms, row: int) -> ExportBuildError:
    return ExportBuildError(
        f"Row {row} contains {character}, which {contract.encoding} cannot represent.",
        FIND_THE_CONTACT,
    )


def _find_character(message: bytes) -> str:
    """Describe the character that caused a PostgreSQL encoding error.

    Only the byte values in the error message are parsed, so the language of the message does not matter.
    """
    found = bytes(int(byte, 16) for byte in re.findall(rb"0x([0-9a-f]{2})\b", message))
    return describe_character(found.decode()[0]) if found else "a character"
