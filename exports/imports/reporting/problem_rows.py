"""Writes the rows that a preview finds fault with to a CSV file, so that a user can correct them at their source."""

import csv
import io
from collections.abc import Callable, Collection, Iterator
from typing import Final

from exports.contacts.values import NO_RESULT, NOT_TEXT
from exports.files.columns import escape_formula
from exports.imports.reading.readers import ABSENT, DECIMAL_POINT, SEPARATOR
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.models import Contact

MAX_LENGTH: Final = 8 * 1024 * 1024

_SENTINELS: Final = str.maketrans({DECIMAL_POINT: ".", ABSENT: "", NO_RESULT: "", NOT_TEXT: ""})


def write_problem_rows(header: list[str], table: Table, report: Report, on_batch: Callable[[], None]) -> bytes:
    """Return the columns in use of the first problem rows, followed by the IDs that the import would delete.

    Args:
        header: The column names that the report refers to.
        table: The imported table, opened again.
    """
    settings = report.settings
    used = [index for index, name in enumerate(header) if name == settings.id_column or settings.columns.get(name)]
    text = io.StringIO()
    writer = csv.writer(text)

    def write(line: object, problem: str, cells: list[str]) -> None:
        padded = cells + [""] * (len(header) - len(cells))
        values = [padded[index].translate(_SENTINELS) for index in used]
        writer.writerow([line, escape_formula(problem), *map(escape_formula, values)])

    write("Line", "Problem", header)
    problems = report.list_problem_lines()
    for line, cells in _find_rows(table, problems, on_batch):
        if text.tell() > MAX_LENGTH:
            write(line, "This and later rows are not listed, because the file would be too large.", [])
            break
        write(line, " ".join(problems[line]), cells)

    deleted = Contact.objects.filter(id__in=report.deleted_numbers).order_by("external_id")
    for external_id in deleted.values_list("external_id", flat=True):
        cells = [str(external_id) if name == settings.id_column else "" for name in header]
        write("", "Not in the file, so the contact would be deleted.", cells)
    return text.getvalue().encode("utf-8-sig", "replace")


def _find_rows(table: Table, lines: Collection[int], on_batch: Callable[[], None]) -> Iterator[tuple[int, list[str]]]:
    last = max(lines, default=0)
    for batch in table.batches:
        for line, record in zip(batch.lines, batch.records, strict=True):
            if line in lines:
                yield line, record.split(SEPARATOR)
        if batch.lines and batch.lines[-1] >= last:
            return
        on_batch()
