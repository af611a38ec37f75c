"""Parses a partner's list of received files.

The list is either CSV with a header row, or plain text with one file name per line.
"""

import csv
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Final, NamedTuple

from exports.errors import ExportError

MAX_LINES: Final = 100_000
MAX_SIZE_DIGITS: Final = 18
HEADERS: Final = {
    "name": re.compile(r"(file|datei)?(name|path|pfad)|file|datei"),
    "size": re.compile(r"(file|datei|content)?(size|length|grösse|groesse|bytes)((in)?bytes?)?"),
    "sha256": re.compile(r"(file)?(sha256(sum|hash|checksum)?|(hash|checksum|prüfsumme)(sha256)?)"),
}
"""The regular expressions that recognize the column headers in a partner's list of received files.

Before matching, each header is lowercased and stripped of spaces and punctuation.
"""
_SIZE: Final = re.compile(r"\d+|\d{1,3}([\s.,']\d{3})+")
_LONG_LISTING: Final = re.compile(r"\s*-[-rwxsStT]{9}\S*(?:\s+\S+){3}\s+(?P<size>\S+)\s")
_SIZE_HEADER: Final = re.compile(r"size|length|byte|grösse|groesse")
_BYTE_ORDER_MARKS: Final = {b"\xef\xbb\xbf": "utf-8-sig", b"\xff\xfe": "utf-16", b"\xfe\xff": "utf-16"}
_SHA256: Final = re.compile(r"[0-9a-fA-F]{64}")
_SEPARATORS: Final = re.compile(r"[\s,;|\"*]+")


class PartnerListError(ExportError):
    """A partner's list of received files is invalid. The message is shown to the user."""


@dataclass(frozen=True, slots=True)
class ListedFile:
    """An entry in a partner's list of received files. The size in bytes and the SHA-256 hex digest are optional."""

    size: int | None = None
    sha256: str | None = None


class _Row(NamedTuple):
    """The unparsed text of an entry. A part that the list does not give is empty."""

    name: str
    size: str
    sha256: str


def read_partner_list(content: bytes, names: Collection[str]) -> dict[str, set[ListedFile]]:
    """Parse a partner's list of received files.

    Args:
        names: The file names to look for. Entries with other names are ignored.

    Returns:
        A dictionary that maps each file name that was found to its distinct entries in the list.

    Raises:
        PartnerListError: The list is too long, is malformed, or contains none of `names`.
    """
    wanted = frozenset(names)
    lines = _decode(content).splitlines()
    if len(lines) > MAX_LINES:
        raise PartnerListError(f"The list has more than {MAX_LINES:,} lines. Split it into several lists.")
    found: dict[str, set[ListedFile]] = {}
    try:
        rows = _read_columns(lines) or _read_free_text(lines, wanted)
    except csv.Error as error:
        raise PartnerListError("The list cannot be read as a table. Is a quotation mark left open?") from error
    for name, size, sha256 in rows:
        if name in wanted:
            found.setdefault(name, set()).add(_parse_file(name, size, sha256))
    if not found:
        raise PartnerListError("The list names none of these exports. Is it the right partner's?")
    return found


def _decode(content: bytes) -> str:
    encoding = "utf-8"
    for mark, name in _BYTE_ORDER_MARKS.items():
        if content.startswith(mark):
            encoding = name
    try:
        return content.decode(encoding)
    except UnicodeDecodeError:
        return content.decode("latin-1")  # accepts every byte; our own names have ASCII letters only


def _read_columns(lines: list[str]) -> list[_Row] | None:
    """Parse the lines as CSV with a header row.

    Return None if the header row has no column for the file name.
    """
    lines = [line for line in lines if line.strip()]
    first = lines[0] if lines else ""
    delimiter = max(",;\t|", key=first.count)  # The most frequent one in the header row.
    reader = partial(csv.reader, delimiter=delimiter, skipinitialspace=True)
    headers = [re.sub(r"[\W_]", "", header.casefold()) for header in next(reader([first]))]
    positions: dict[str, int] = {}
    for column, pattern in HEADERS.items():
        if matching := [header for header in headers if pattern.fullmatch(header)]:
            # Beside a name column, a path column usually holds only the folder.
            positions[column] = headers.index(max(matching, key=lambda header: "name" in header))
    if "name" not in positions:
        return None
    if "size" not in positions and any(map(_SIZE_HEADER.search, headers)):
        raise PartnerListError("The size column was not recognized. Give sizes in bytes, under the header “size”.")

    def read(row: list[str], column: str) -> str:
        index = positions.get(column)
        if index is None or index >= len(row):
            return ""
        return row[index].strip()

    # Without `strict`, an unclosed quotation mark would hide all later rows, whose files would count as not received.
    _header, *rows = reader(lines, strict=True)
    return [_Row(get_base_name(read(row, "name")), read(row, "size"), read(row, "sha256")) for row in rows]


def _read_free_text(lines: list[str], wanted: frozenset[str]) -> Iterator[_Row]:
    """Search unstructured text for the file names in `wanted`, and yield a row for each match.

    The size is read from lines in `ls -l` format. The hash is the line's first word of 64 hex digits.
    """
    for line in lines:
        words = [word for word in _SEPARATORS.split(line) if word]
        sha256 = next((word for word in words if _SHA256.fullmatch(word)), "")
        listing = _LONG_LISTING.match(line)
        size = listing["size"] if listing else ""
        for name in {get_base_name(word) for word in words} & wanted:
            # Ignoring a size could record a truncated file as delivered.
            if not (size or sha256) and any(word.isdecimal() and word != name for word in words):
                raise PartnerListError(
                    f"The line for {name} contains a number that may be its size. "
                    "Provide a table with a header row, such as “name,size”, or only the names."
                )
            yield _Row(name, size, sha256)


def get_base_name(path: str) -> str:
    return path.replace("\\", "/").rpartition("/")[2]


def parse_size(text: str) -> int | None:
    """Read a number of bytes, with or without thousands separators. Return None for any other text."""
    digits = re.sub(r"\D", "", text)
    if not _SIZE.fullmatch(text) or len(digits) > MAX_SIZE_DIGITS:
        return None
    return int(digits)


def _parse_file(name: str, size: str, sha256: str) -> ListedFile:
    """Parse the size and hash in one row of a partner's list of received files.

    A malformed value raises PartnerListError instead of being ignored (invariant I13).
    """
    byte_count = parse_size(size)
    if size and byte_count is None:
        raise PartnerListError(f"The size of {name} is not a number of bytes. Correct it, or remove the column.")
    if sha256 and not _SHA256.fullmatch(sha256):
        raise PartnerListError(f"The checksum of {name} is not a SHA-256 hash. Correct it, or remove the column.")
    return ListedFile(byte_count, sha256.lower() or None)
