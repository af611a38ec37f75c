"""Reads XLSX workbooks in a child process, because even a small file can take unlimited time and memory to parse.

The XML is read directly (ECMA-376 Part 1, section 18). The streaming mode of openpyxl cannot tell which rows are
hidden or which formulas have no result, and it rejects a workbook for faults in its fonts and fills.
"""

import io
import posixpath
import re
import zipfile
from collections.abc import Iterator
from itertools import islice
from typing import IO, Final, NamedTuple
from xml.etree.ElementTree import Element, iterparse, parse

from openpyxl.styles.numbers import BUILTIN_FORMATS
from openpyxl.utils import column_index_from_string, get_column_letter
from openpyxl.utils.datetime import MAC_EPOCH, WINDOWS_EPOCH

from exports.contacts.values import MAX_COLUMNS, MAX_FILE_BYTES, MAX_LINE_LENGTH, NO_RESULT
from exports.errors import ExportError
from exports.imports.reading.number_formats import display_number
from exports.support.isolation import limit_cpu

MAX_LOADED_BYTES: Final = 50 * 1024 * 1024
"""The size limit for each part of an XLSX file that must be loaded into memory, such as its shared strings."""
MAX_ROWS: Final = 1_048_576
"""The maximum number of rows in an imported worksheet. This is the same as Excel's limit."""
MAX_EXPANSION: Final = 100
"""How many times larger than the file a sheet's text may be, beyond `MAX_LOADED_BYTES`. Cells can share one string."""
MAX_CPU_SECONDS: Final = 60
"""The CPU time limit for loading a workbook, and then for each ROWS_PER_CPU_LIMIT non-empty rows."""
ROWS_PER_CPU_LIMIT: Final = 1_000

_MAX_LISTED_NAMES: Final = 10
_TOO_LARGE: Final = "The workbook is too large. Save it as CSV."
_TRUE: Final = ("1", "true")
_ESCAPES: Final = re.compile(r"(?:_x[0-9A-Fa-f]{4}_)+")
_TALLY: Final = re.compile(r"\W*((ROUND|IFERROR)\W+)*(COUNT|SUM|SUBTOTAL|AVERAGE|ROWS)\w*\(.*[:\[]", re.IGNORECASE)
"""A formula that counts or adds up a range of cells."""
_EAST_ASIAN_DATES: Final = dict.fromkeys([*range(27, 37), *range(50, 59)], "yyyy-mm-dd")


class SheetRow(NamedTuple):
    """A row that is not empty, without its trailing empty cells.

    Attributes:
        formulas: The indexes of the cells that have a formula.
        zeros: Those of them whose saved result is 0, however it is displayed.
        percent: How much of the sheet has been read.
    """

    line: int
    cells: list[str | float]
    formulas: list[int]
    zeros: list[int]
    is_hidden: bool
    percent: int


Message = tuple[str, SheetRow | str | int] | tuple[str, str, dict[str, bool]]
"""`("row", row)`, `("note", text)`, `("other_sheets", text, whether each is visible)`, `("sheet", name)` or
`("damaged", checksum)`."""


def read_sheet(file: IO[bytes], sheet: str | None) -> Iterator[Message]:
    """Read the named sheet, or the first visible one."""
    limit_cpu(MAX_CPU_SECONDS)
    workbook = _Workbook(zipfile.ZipFile(file), file.seek(0, io.SEEK_END))
    name = workbook.choose_sheet(sheet)
    if others := [other for other in workbook.sheets if other != name and not workbook.is_empty(other)]:
        yield "note", f"The sheet {_quote([name])} was read. Not read: {_quote(others)}."
        yield "other_sheets", _quote(others), {other: other in workbook.visible for other in others}
    limit_cpu(MAX_CPU_SECONDS)
    yield from workbook.read_rows(name)


def read_other_sheets(file: IO[bytes], max_rows: int | None = None) -> Iterator[Message]:
    """Read all sheets but the first visible one, each after a message with its name. Tallies are left out."""
    limit_cpu(MAX_CPU_SECONDS)
    workbook = _Workbook(zipfile.ZipFile(file), file.seek(0, io.SEEK_END))
    first = workbook.choose_sheet(None)
    for name in workbook.sheets:
        if name != first:
            yield "sheet", name
            try:
                yield from islice(workbook.read_rows(name, skips_tallies=True), max_rows)
            except Exception:  # noqa: BLE001 - a damaged sheet must not fail the import of another
                yield "damaged", workbook.get_checksum(name)


class _Workbook:
    def __init__(self, archive: zipfile.ZipFile, size: int) -> None:
        self._archive = archive
        self._characters_left = min(MAX_LOADED_BYTES + MAX_EXPANSION * size, MAX_FILE_BYTES)
        self._members = {member.filename.lower(): member for member in archive.infolist()}
        if sum(member.file_size for member in archive.infolist()) > MAX_FILE_BYTES:
            raise ExportError(_TOO_LARGE)

        (path,) = self._find_parts("", "officeDocument").values()
        root = self._load(path)
        worksheets = self._find_parts(path, "worksheet")
        self.sheets: dict[str, str] = {}
        self.visible: list[str] = []
        for sheet in root.iterfind("{*}sheets/{*}sheet"):
            relationship = next(value for key, value in sheet.items() if key.endswith("}id"))
            if relationship in worksheets:  # otherwise, it is a chart
                self.sheets[sheet.attrib["name"]] = worksheets[relationship]
                if sheet.get("state", "visible") == "visible":
                    self.visible.append(sheet.attrib["name"])

        self._epoch = MAC_EPOCH if _has_flag(root.find("{*}workbookPr"), "date1904") else WINDOWS_EPOCH
        self._is_uncalculated = _has_flag(root.find("{*}calcPr"), "fullCalcOnLoad")
        self._strings: list[str] = []
        for part in self._find_parts(path, "sharedStrings").values():
            self._strings += self._read_strings(part)
        self._formats: dict[str | None, str] = {}
        for part in self._find_parts(path, "styles").values():
            self._formats = _read_formats(self._load(part))

    def choose_sheet(self, wanted: str | None) -> str:
        advice = f"Choose one of: {_quote(list(self.sheets))}."
        if not wanted:
            if not self.visible:
                raise ExportError(f"The workbook has no visible sheet. {advice}")
            return self.visible[0]

        for name in self.sheets:
            if name.casefold() == wanted.casefold():
                return name
        raise ExportError(f"The workbook has no sheet {_quote([wanted])}. {advice}")

    def is_empty(self, sheet: str) -> bool:
        """Return whether a sheet is known to have no values. Its cells may still be formatted."""
        try:
            with self._open(self.sheets[sheet]) as file:
                for _, element in iterparse(file):  # noqa: S314 - memory and CPU time are limited
                    if element.tag.rpartition("}")[2] == "row":
                        if any(self._read_cell(cell) != "" for cell in element):
                            return False
                        element.clear()
        except Exception:  # noqa: BLE001 - a damaged sheet must not fail the import of another
            return False
        return True

    def get_checksum(self, sheet: str) -> int:
        member = self._members.get(self.sheets[sheet])
        return member.CRC if member else 0

    def read_rows(self, sheet: str, *, skips_tallies: bool = False) -> Iterator[Message]:
        member = self._members[self.sheets[sheet]]
        line = count = 0
        shared_tallies: set[str] = set()
        with self._archive.open(member) as file:
            for _, element in iterparse(file):  # noqa: S314 - memory and CPU time are limited
                tag = element.tag.rpartition("}")[2]
                if tag == "row":
                    line = int(element.get("r", line + 1))
                    if skips_tallies:
                        _clear_tallies(element, shared_tallies)
                    if cells := self._read_row(element, line):
                        is_hidden = _has_flag(element, "hidden") or element.get("ht") == "0"
                        percent = 100 * file.tell() // member.file_size
                        yield "row", SheetRow(line, cells, *_find_formulas(element), is_hidden, percent)
                        count += 1
                        if count % ROWS_PER_CPU_LIMIT == 0:
                            limit_cpu(MAX_CPU_SECONDS)
                    element.clear()
                elif tag == "cols" and (letters := _list_hidden_columns(element)):
                    yield "note", f"Hidden columns were read like the others: {_quote(letters)}."
                elif tag == "mergeCells" and len(element):
                    yield "note", "The sheet has merged cells. Only the first cell of each has the value."

    def _read_row(self, row: Element, line: int) -> list[str | float]:
        if line > MAX_ROWS:
            raise ExportError(_TOO_LARGE)
        cells: list[str | float] = []
        for column, cell in _number_cells(row):
            if (value := self._read_cell(cell)) != "":
                if column > MAX_COLUMNS:
                    raise ExportError(f"Line {line} has more than {MAX_COLUMNS:,} columns.")
                cells += [""] * (column - len(cells))
                cells[column - 1] = value

        length = sum(len(value) for value in cells if isinstance(value, str))
        if length > MAX_LINE_LENGTH:
            raise ExportError(f"Line {line} is longer than {MAX_LINE_LENGTH:,} characters.")
        self._characters_left -= length + len(cells)
        if self._characters_left < 0:
            raise ExportError(_TOO_LARGE)
        return cells

    def _read_cell(self, cell: Element) -> str | float:
        """Return the value of a `<c>` element, which has a type `t`, a style `s`, a value `v` and a formula `f`."""
        namespace = cell.tag.removesuffix("c")
        kind = cell.get("t", "n")
        if (inline := cell.find(f"{namespace}is")) is not None:
            return _read_text(inline)
        stored = cell.findtext(f"{namespace}v")
        if cell.find(f"{namespace}f") is not None:
            # Libraries that cannot calculate store nothing or 0, and ask Excel to calculate when it opens the file.
            is_placeholder = self._is_uncalculated and stored in {"", "0"}
            if stored is None or is_placeholder or (not stored and kind != "str"):
                return NO_RESULT
        if not stored:
            return ""
        match kind:
            case "s":  # shared string
                return self._strings[int(stored)]
            case "b":  # boolean
                return "true" if stored in _TRUE else "false"
            case "n":  # number
                return display_number(stored, self._formats.get(cell.get("s", "0"), "General"), self._epoch)
            case "d":  # ISO date
                return stored.removesuffix("Z").removesuffix("T00:00:00")
        return _unescape(stored)

    def _find_parts(self, source: str, kind: str) -> dict[str, str]:
        """Return the paths of the parts of one kind that `source` refers to, by relationship ID."""
        directory, name = posixpath.split(source)
        paths = {}
        for relationship in self._load(posixpath.join(directory, "_rels", f"{name}.rels")):
            if not relationship.attrib["Type"].endswith(f"/{kind}"):
                continue
            target = posixpath.join("/", directory, relationship.attrib["Target"])
            path = posixpath.normpath(target).removeprefix("/").lower()
            # A missing sheet must not make the next one the first. Other parts matter only if a cell needs them.
            if path in self._members or kind == "worksheet":
                paths[relationship.attrib["Id"]] = path
        return paths

    def _open(self, path: str) -> IO[bytes]:
        if self._members[path].file_size > MAX_LOADED_BYTES:
            raise ExportError(_TOO_LARGE)
        return self._archive.open(self._members[path])

    def _load(self, path: str) -> Element:
        with self._open(path) as file:
            return parse(file).getroot()  # noqa: S314 - memory and CPU time are limited

    def _read_strings(self, path: str) -> Iterator[str]:
        with self._open(path) as file:
            for _, element in iterparse(file):  # noqa: S314 - memory and CPU time are limited
                if element.tag.endswith("}si"):
                    yield _read_text(element)
                    element.clear()


def _number_cells(row: Element) -> Iterator[tuple[int, Element]]:
    """Yield each cell with its column, counted from 1."""
    column = 0
    for cell in row:
        # Empty cells are left out, so a cell usually has a reference such as "C7".
        letters = cell.get("r", "").rstrip("0123456789")
        column = column_index_from_string(letters) if letters else column + 1
        yield column, cell


def _find_formulas(row: Element) -> tuple[list[int], list[int]]:
    """Return a row's `formulas` and `zeros`."""
    namespace = row.tag.removesuffix("row")
    if next(row.iter(f"{namespace}f"), None) is None:  # This is much faster than looking at each cell.
        return [], []
    formulas = {column - 1: cell for column, cell in _number_cells(row) if cell.find(f"{namespace}f") is not None}
    return list(formulas), [index for index, cell in formulas.items() if cell.findtext(f"{namespace}v") == "0"]


def _clear_tallies(row: Element, shared: set[str]) -> None:
    """Empty the cells that count or add up others. Whatever their results are, they identify nobody.

    Of the cells into which a formula was filled down, only the first has its text. `shared` collects their indexes.
    """
    namespace = row.tag.removesuffix("row")
    for cell in row:
        formula = cell.find(f"{namespace}f")
        if formula is not None and (_TALLY.match(formula.text or "") or formula.get("si") in shared):
            if "si" in formula.attrib:
                shared.add(formula.attrib["si"])
            del cell[:]


def _read_formats(styles: Element) -> dict[str | None, str]:
    """Return the number format of each cell style, by the style's index."""
    codes = {str(number): code for number, code in (BUILTIN_FORMATS | _EAST_ASIAN_DATES).items()}
    for custom in styles.iterfind("{*}numFmts/{*}numFmt"):
        codes[custom.get("numFmtId", "")] = custom.get("formatCode", "General")

    formats: dict[str | None, str] = {}
    for index, style in enumerate(styles.iterfind("{*}cellXfs/{*}xf")):
        formats[str(index)] = codes.get(style.get("numFmtId", "0"), "General")
    return formats


def _read_text(item: Element) -> str:
    """Return a string with all its formatted runs, but without its phonetic hints."""
    texts = []
    for part in item:
        if part.tag.endswith(("}t", "}r")):  # Plain text, or a formatted run.
            texts += [node.text for node in part.iter() if node.tag.endswith("}t") and node.text]
    return _unescape("".join(texts))


def _unescape(text: str) -> str:
    """Decode escapes such as `_x000D_`, each of which is one UTF-16 code unit."""
    return _ESCAPES.sub(_decode_escapes, text)


def _decode_escapes(escapes: re.Match[str]) -> str:
    hex_digits = re.sub("[_x]", "", escapes.group())
    return bytes.fromhex(hex_digits).decode("utf-16-be", "surrogatepass")


def _list_hidden_columns(columns: Element) -> list[str]:
    """Return the hidden columns as Excel names them, such as `B` or `D:F`."""
    hidden = []
    for group in columns:
        if _has_flag(group, "hidden"):
            ends = sorted({int(group.attrib["min"]), int(group.attrib["max"])})
            hidden.append(":".join(map(get_column_letter, ends)))
    return hidden


def _has_flag(element: Element | None, name: str) -> bool:
    return element is not None and element.get(name) in _TRUE


def _quote(names: list[str]) -> str:
    listed = ", ".join(f"“{name[:50]}”" for name in names[:_MAX_LISTED_NAMES])
    if len(names) > _MAX_LISTED_NAMES:
        listed += ", …"
    return listed
