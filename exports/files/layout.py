"""The layout of an export file: its CSV dialect and the lines that precede and follow its data rows."""

import csv
import io
from codecs import BOM_UTF8
from datetime import date
from typing import Final

from psycopg import sql

from exports.contracts.contract import ContentTerms
from exports.contracts.file_format import Encoding, LineEnd
from exports.contracts.records import render_record

_POSTGRES_ENCODINGS: Final = {
    Encoding.UTF_8: "UTF8",
    Encoding.UTF_8_SIG: "UTF8",
    Encoding.LATIN_1: "LATIN1",
    Encoding.WINDOWS_1252: "WIN1252",
    Encoding.ASCII: "UTF8",  # PostgreSQL's SQL_ASCII checks nothing, so the builder does.
}


def compose_copy(select: sql.Composable, contract: ContentTerms) -> sql.Composed:
    """Return the COPY statement that streams a query's rows as CSV, with LF line endings.

    The contract determines the delimiter, encoding and quoting.
    """
    return sql.SQL("COPY ({}) TO STDOUT (FORMAT csv, DELIMITER {}, ENCODING {}{})").format(
        select,
        contract.delimiter.value,
        _POSTGRES_ENCODINGS[contract.encoding],
        sql.SQL(", FORCE_QUOTE *" if contract.quotes_all else ""),
    )


def begin_file(contract: ContentTerms, name: str, day: date, rows: int) -> bytes:
    """Return the bytes that precede the data rows of a file.

    These are the byte order mark, the header record (an extra first line) and the row of column names. Each
    part is included only if the contract requires it.
    """
    start = BOM_UTF8 if contract.encoding is Encoding.UTF_8_SIG else b""
    if contract.header_record:
        start += _encode_line(render_record(contract.header_record, name, day, rows), contract)
    if contract.header:
        start += _encode_line(_render_header_row(contract), contract)
    return start


def end_file(contract: ContentTerms, name: str, day: date, rows: int) -> bytes:
    if not contract.trailer_record:
        return b""
    return _encode_line(render_record(contract.trailer_record, name, day, rows), contract)


def _render_header_row(contract: ContentTerms) -> str:
    quoting: Final = csv.QUOTE_ALL if contract.quotes_all and not contract.unquoted_header else csv.QUOTE_MINIMAL
    line = io.StringIO()
    writer = csv.writer(line, delimiter=contract.delimiter, quoting=quoting, lineterminator="\n")
    writer.writerow(column.title for column in contract.columns)
    return line.getvalue().removesuffix("\n")


def _encode_line(text: str, contract: ContentTerms) -> bytes:
    end = "\r\n" if contract.line_end is LineEnd.CRLF else "\n"
    # Python's utf-8-sig would start every line with a byte order mark.
    encoding = "utf-8" if contract.encoding is Encoding.UTF_8_SIG else contract.encoding
    return (text + end).encode(encoding)
