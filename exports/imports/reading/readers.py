"""The base of the readers that stream rows as text, and the one for JSON Lines. No error quotes a value."""

import io
import json
from collections import defaultdict
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import closing
from itertools import chain
from typing import IO, Any, Final, NamedTuple

from pyroaring import BitMap

from exports.contacts.fields import ContactDataError
from exports.contacts.values import (
    MAX_COLUMNS,
    MAX_LINE_LENGTH,
    NOT_TEXT,
    UNREADABLE,
    to_text,
)
from exports.files.temporary import open_temporary
from exports.import_settings import ImportSettings
from exports.imports.reading.clues import Identity
from exports.imports.reading.questions import Answers
from exports.support.isolation import IsolatedError, run_isolated

Row = tuple[int, list[str]]
"""One row of an imported file, as (line number, cells).

Line numbers start at 1. A row that spans several lines has the number of its first line.
"""

MAX_SAMPLE_ROWS: Final = 100
MAX_BATCH_ROWS: Final = 2_000
MAX_BATCH_LENGTH: Final = 128 * 1024
"""The number of characters after which a batch ends."""

SEPARATOR: Final = "\0"
"""Separates the cells of a record. No storable value contains this character."""
DECIMAL_POINT: Final = "\udffd"
"""Stands for the point in a workbook's number, until the import's decimal separator is known."""

ABSENT: Final = "\uffff"
"""The placeholder value for a key that is missing from an imported JSON object.

Unicode reserves U+FFFF for internal use, so it can serve as a sentinel.
"""


class Batch(NamedTuple):
    """Consecutive rows, and the line number of each.

    A record is a row's cells, joined by `SEPARATOR`. Most rows of a daily import are unchanged, and are never split.
    """

    lines: list[int]
    records: list[str]

    def list_rows(self) -> list[list[str]]:
        return [record.split(SEPARATOR) for record in self.records]

    def split(self, index: int) -> tuple[Batch, Batch]:
        return Batch(self.lines[:index], self.records[:index]), Batch(self.lines[index:], self.records[index:])

    def extend(self, other: Batch) -> None:
        self.lines.extend(other.lines)
        self.records.extend(other.records)

    def append(self, line: int, cells: Iterable[str]) -> None:
        self.lines.append(line)
        self.records.append(SEPARATOR.join([cell.replace(UNREADABLE, NOT_TEXT) for cell in cells]))


def batched(rows: Iterable[Row]) -> Generator[Batch]:
    batch = Batch([], [])
    length = 0
    for line, cells in rows:
        batch.append(line, cells)
        length += len(batch.records[-1])
        if len(batch.lines) == MAX_BATCH_ROWS or length > MAX_BATCH_LENGTH:
            yield batch
            batch = Batch([], [])
            length = 0
    if batch.lines:
        yield batch


class Reader:
    """Reads the rows of a file in one format. The attributes grow as the rows are read.

    Attributes:
        layout: Words for the user on the file's format, such as its encoding and delimiter.
        notes: Remarks for the user about the whole file.
        hidden_lines: The rows that were left out because the file's author cannot see them.
        zero_results: The lines on which a formula has the saved result 0, by the index of its column.
        identity: Decides which of the cells that are left out matter. The table sets it once its columns are mapped.
        ends_mid_line: Whether the file's last line has no line break.
    """

    def __init__(
        self, file: IO[bytes], settings: ImportSettings, answers: Answers, on_wait: Callable[[], None]
    ) -> None:
        self.layout: list[str] = []
        self.notes: list[str] = []
        self.hidden_lines: list[int] = []
        self.zero_results: defaultdict[int, BitMap] = defaultdict(BitMap)
        self.identity = Identity()
        self.ends_mid_line = False
        self._file = file
        self._settings = settings
        self._answers = answers
        self._on_wait = on_wait
        self._size = file.seek(0, io.SEEK_END)

    def read(self) -> Generator[Batch]:
        """Yield all rows that are not blank lines. Their widths can differ."""
        raise NotImplementedError

    def ask(self) -> None:
        """Raise QuestionError if the rows read so far leave a question open."""

    def get_percent(self) -> int:
        return 100 * self._file.tell() // max(self._size, 1)


def run_parser(
    function: str, file: IO[bytes], failure: str, on_wait: Callable[[], None], *arguments: object
) -> Generator[Any]:
    file.seek(0)
    try:
        with closing(run_isolated(function, file, failure, on_wait, arguments, open_copy=open_temporary)) as values:
            for value in values:
                on_wait()
                yield value
    except IsolatedError as error:
        raise ContactDataError(str(error)) from None


def read_blocks(file: IO[bytes], encoding: str) -> Generator[list[str]]:
    """Yield a file's lines, with their line breaks, in lists of about MAX_BATCH_LENGTH characters."""
    file.seek(0)
    text = io.TextIOWrapper(file, encoding=encoding, errors="surrogateescape", newline="")
    count = 0
    try:
        while block := text.read(MAX_BATCH_LENGTH) + text.readline(MAX_LINE_LENGTH + 1):
            lines = io.StringIO(block.replace(UNREADABLE, NOT_TEXT), newline="").readlines()
            count += len(lines)
            if len(lines[-1]) > MAX_LINE_LENGTH:
                raise ContactDataError(f"Line {count} is longer than {MAX_LINE_LENGTH:,} characters.")
            yield lines
    except UnicodeError:
        raise ContactDataError(f"The file is not valid {encoding}. Choose another encoding.") from None
    finally:
        if not text.closed:
            text.detach()  # the caller owns the file


class JsonLinesReader(Reader):
    """Reads one JSON object per line. The first row, on line 0, lists every key that occurs in any object."""

    def read(self) -> Generator[Batch]:
        return batched(self._read_rows())

    def _read_rows(self) -> Iterator[Row]:
        keys: dict[str, None] = {}
        for _, record in self._read_objects():
            self._on_wait()
            if record.keys() <= keys.keys():
                continue
            keys |= dict.fromkeys(record)
            if sum(map(len, keys)) > MAX_LINE_LENGTH:
                raise ContactDataError(f"The objects' keys are longer than {MAX_LINE_LENGTH:,} characters in total.")
            if len(keys) > MAX_COLUMNS:
                raise ContactDataError(f"The objects have more than {MAX_COLUMNS:,} different keys.")
        if not keys:
            raise ContactDataError("The file contains no JSON objects. Write one object on each line.")
        yield 0, list(keys)
        for line, record in self._read_objects():
            if record:
                yield line, [to_text(record.get(key, ABSENT)) for key in keys]
            else:
                yield line, [UNREADABLE] * len(keys)

    def _read_objects(self) -> Iterator[tuple[int, dict[str, object]]]:
        """Yield (line number, object) for each nonblank line. If a line is malformed, the object is empty."""
        for number, line in enumerate(chain.from_iterable(read_blocks(self._file, "utf-8-sig")), start=1):
            if line.isspace():
                continue
            try:
                record = json.loads(line)
            except ValueError, RecursionError:
                record = None
            yield number, record if isinstance(record, dict) else {}
