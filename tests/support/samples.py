"""Sample contacts with CSV and Unicode edge cases.

This module also contains an independent CSV writer, which produces the expected output.
"""

import io
import random
from collections.abc import Iterable, Iterator, Sequence

import openpyxl
from django.db import connection

from exports.contacts.matching.identifiers import get_hasher
from exports.models import Tenant
from tests.support.constants import COLUMNS

Row = tuple[str, ...]

NAMES = (
    "Zoë", "Łukasz", "Ñandú", "O'Brien", 'Ann "Sunny" Lee', "李小龍", "عبد الرحمن", "שרה", "Ζωή", "e\u0301le\u0300ve",
    "👩‍👩‍👧‍👦", "🇩🇪 Jürgen", "\u202eevil\u202c", "", " leading and trailing ", "semi;colon", "comma, Inc.", "tab\there",
)  # fmt: skip
NOTES = (
    "", "two\nlines", "carriage\r\nreturn", "\r", "\n\n", '"', '""', '","', "\\.", "\\N", "NULL", "=1+1", "@SUM(A1)",
    "\ufeffmark", "\u2028separator", "a" * 3000, "back\\slash", "'apostrophe", "café ☕, “quoted”\n", ";|\t,",
)  # fmt: skip


def edge_case_rows(number: int) -> Iterator[Row]:
    """Yield `number` reproducible rows with special characters, ordered by ID."""
    generator = random.Random(number)  # noqa: S311 - test data
    for index in range(number):
        name = generator.choice(NAMES)
        note = generator.choice(NOTES)
        yield (
            f"id-{index:07}",
            f"{index}@example.org",
            name,
            generator.choice(NAMES),
            f"+49 {index}",
            name,
            "DE",
            note,
        )


def load(tenant: Tenant, rows: Iterable[Row]) -> None:
    """Store contact rows without parsing them. Each value is saved as both the raw and the normalized value."""
    statement = "COPY contacts (tenant_id, external_id, id_hash, originals, normalized) FROM STDIN (FORMAT binary)"
    hasher = get_hasher(tenant.id)
    with connection.cursor() as cursor, cursor.copy(statement) as copy:
        copy.set_types(["uuid", "text", "bigint", "text[]", "text[]"])
        for external_id, *cells in rows:
            values = [cell or None for cell in cells]
            copy.write_row((tenant.id, external_id, hasher.hash_id(external_id), values, values))


def csv_cell(value: str, delimiter: str = ",") -> str:
    """Format one CSV cell according to RFC 4180, as PostgreSQL does."""
    if any(mark in value for mark in (delimiter, '"', "\r", "\n")):
        return '"' + value.replace('"', '""') + '"'
    return value


def csv_file(rows: Iterable[Row], *, delimiter: str = ",", end: str = "\n") -> str:
    """Return the expected content of a CSV file, computed without the code under test."""
    lines = [delimiter.join(COLUMNS)]
    lines += [delimiter.join(csv_cell(value, delimiter) for value in row) for row in rows]
    return "".join(line + end for line in lines)


def xlsx_file(rows: Iterable[Sequence[object]]) -> bytes:
    """Return a workbook whose only sheet contains the given rows."""
    workbook = openpyxl.Workbook()
    for row in rows:
        workbook.worksheets[0].append(list(row))
    workbook.save(content := io.BytesIO())
    return content.getvalue()
