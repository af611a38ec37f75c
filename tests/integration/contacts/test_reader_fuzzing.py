"""Any bytes give a table or a clear error, and a table is read back unchanged from every supported format."""

import csv
import gzip
import io
import json
import zipfile
from contextlib import suppress
from typing import Any
from unittest.mock import Mock, patch
from xml.sax.saxutils import escape

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from exports.contacts.fields import ContactDataError
from exports.contacts.values import NOT_TEXT
from exports.import_settings import AUTOMATIC, DELIMITERS, ImportSettings
from exports.imports.reading import readers
from exports.imports.reading.encodings import ENCODINGS
from exports.imports.reading.tables import open_table
from tests.support.scale import SCALE
from tests.support.workbooks import make_workbook, make_zip, text_row

HEADER = ["id", "email", "notes"]
FRAGMENTS = [b"id", b"email", b"a@b.example", b"1", b"Total", b"sep=", b"NULL", b'{"id":', b"}", b"\xff\xfe", b"\xfc"]
FRAGMENTS += [bytes([byte]) for byte in b',,,;\t|""\r\n\n\n \0']
NOISE = st.binary() | st.lists(st.sampled_from(FRAGMENTS), max_size=60).map(b"".join)
CHARACTERS = st.characters(codec="utf-8", exclude_characters="\u3164\ufffe\uffff") | st.sampled_from(',;|\t"\r\n éŁЖ表')
DEPTHS = [1, pytest.param(5 * SCALE, marks=pytest.mark.soak)]


def tables(encoding: str = "utf-8") -> st.SearchStrategy[list[list[str]]]:
    def restrict(text: str) -> str:
        return text.encode(encoding, "ignore").decode(encoding)

    cells = st.text(CHARACTERS, max_size=12).map(restrict).filter(lambda text: restrict(text) == text)
    # If most cells began with a space, that would be taken for padding.
    rows = st.lists(st.tuples(cells.map(str.lstrip), cells), max_size=8)
    return rows.map(lambda pairs: [HEADER, *([str(number), *pair] for number, pair in enumerate(pairs))])


def read(content: bytes, options: ImportSettings = AUTOMATIC, *, has_only_identifiers: bool = False) -> list[list[str]]:
    with open_table(io.BytesIO(content), options, has_only_identifiers=has_only_identifiers) as table:
        batches = table.read(options.replace(id_column=table.header[0]), Mock())
        rows = (cells for batch in batches for cells in batch.list_rows())
        return [table.header, *([cell.replace(NOT_TEXT, "\0") for cell in cells] for cells in rows)]


def assert_readable_or_refused(content: bytes, options: ImportSettings = AUTOMATIC) -> None:
    with suppress(ContactDataError):
        header, *rows = read(content, options)
        assert len(set(header)) == len(header)
        assert all(len(cells) == len(header) for cells in rows)


def to_workbook(rows: list[list[str]]) -> bytes:
    def encode(text: str) -> str:
        return escape("".join(f"_x{ord(char):04X}_" if char < " " or char == "_" else char for char in text))

    return make_workbook("".join(text_row(*map(encode, cells)) for cells in rows))


@pytest.mark.parametrize("depth", DEPTHS)
def test_any_bytes_give_a_table_or_a_clear_error(depth: int) -> None:
    @settings(max_examples=400 * depth, deadline=None)
    @given(NOISE, st.none() | st.sampled_from(list(ENCODINGS)), st.sampled_from([False, False, True]))
    def check(content: bytes, encoding: str | None, is_json_lines: bool) -> None:  # noqa: FBT001
        assert_readable_or_refused(content, ImportSettings(encoding=encoding, is_json_lines=is_json_lines))

    check()


@pytest.mark.parametrize("depth", DEPTHS)
def test_damaged_workbook_gives_a_table_or_a_clear_error(depth: int) -> None:
    with zipfile.ZipFile(io.BytesIO(to_workbook([HEADER, ["1", "a", "b"]]))) as archive:
        parts = {name: archive.read(name) for name in archive.namelist()}

    @settings(max_examples=4 * depth, deadline=None)
    @given(st.sampled_from(list(parts)), st.integers(0, 500), st.binary(max_size=8))
    def check(name: str, offset: int, noise: bytes) -> None:
        assert_readable_or_refused(make_zip(parts | {name: parts[name][:offset] + noise + parts[name][offset + 4 :]}))

    check()


@pytest.mark.parametrize("depth", DEPTHS)
def test_csv_is_read_back_unchanged_in_any_dialect_and_encoding(depth: int) -> None:
    @settings(max_examples=150 * depth, deadline=None)
    @given(st.sampled_from(list(ENCODINGS)), st.sampled_from(DELIMITERS), st.data())
    def check(encoding: str, delimiter: str, data: st.DataObject) -> None:
        rows = data.draw(tables(encoding))
        ending = data.draw(st.sampled_from(["\r\n", "\n", "\r"]))
        # The writer quotes only those line breaks that occur in its own line ending.
        quoting: Any = csv.QUOTE_MINIMAL if ending == "\r\n" and data.draw(st.booleans()) else csv.QUOTE_ALL
        csv.writer(text := io.StringIO(), delimiter=delimiter, lineterminator=ending, quoting=quoting).writerows(rows)
        declared = None if encoding.startswith("utf-") else encoding

        with patch.object(readers, "MAX_BATCH_LENGTH", data.draw(st.integers(20, 200))):  # records span blocks
            assert read(text.getvalue().encode(encoding), ImportSettings(encoding=declared)) == rows

    check()


@pytest.mark.parametrize("depth", DEPTHS)
def test_workbook_and_compressed_json_lines_are_read_back_unchanged(depth: int) -> None:
    @settings(max_examples=4 * depth, deadline=None)
    @given(tables().filter(lambda rows: len(rows) > 1))
    def check(rows: list[list[str]]) -> None:
        lines = "".join(json.dumps(dict(zip(HEADER, cells, strict=True))) + "\n" for cells in rows[1:])

        assert read(to_workbook(rows)) == rows
        assert read(gzip.compress(lines.encode()), ImportSettings(is_json_lines=True)) == rows

    check()


@pytest.mark.parametrize("header", ["", "Phone\n"])
def test_list_of_phone_numbers_is_read_with_or_without_a_header(header: str) -> None:
    numbers = ["+49 171 2345678", "030/123456"]

    _, *rows = read((header + "\n".join(numbers)).encode(), has_only_identifiers=True)

    assert rows == [[number] for number in numbers]
