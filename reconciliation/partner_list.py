"""Parses a partner's list of received files.

The list is either CSV with a header row, or plain text: names, or the output of `ls -l` or `sha256sum`. Any other
text can say anything about a file, such as "a.csv failed", so it counts neither as an entry nor as an omission.
"""

import csv
import re
from collections.abc import Collection
from dataclasses import dataclass, field
from functools import partial
from typing import Final, NamedTuple

from exports.errors import ExportError
from exports.support.printable import make_printable

MAX_LINES: Final = 100_000
MAX_QUOTED_LENGTH: Final = 80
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
_LONG_LISTING: Final = re.compile(r"-[-rwxsStT]{9}\S*(?: \S+){3} (?P<size>\S+) (?:\S+ ){0,3}[\d:.+-]+ (?P<path>\S+)")
_FOLDER_LISTING: Final = re.compile(
    r"""
    r[-w][-xsS](?:[-r*][-w*][-xsStT*]){2}           # permissions, as in `ls -l`
    | ^(?:total|insgesamt)\ [\d.,]+[KMG]?$          # all that it prints for an empty folder
    | [$\#>]\ ?(?:ls|ll|dir)(?:\ |$)                # a command that was copied with its output
    | ^[0-9a-f]{64}\ \S+$                           # `sha256sum`
    | ^\d{4}-\d\d-\d\d\ \d\d:\d\d:\d\d\ \d+\ \S+$   # `aws s3 ls`
    | ^Directory(?::|\ of)\ | <DIR> | ^-a---        # `dir` on Windows
    | ^\d\d[./]\d\d[./]\d{4}\ \d\d:\d\d\ (?:[AP]M\ )?[\d.,]+\ \S+$   # one of its rows
    """,
    re.VERBOSE,
)
_FILE_NAME: Final = re.compile(r"[\w.-]+\.[A-Za-z]\w*")
_LETTER: Final = re.compile(r"[^\W\d_]")
_NAME_OR_TIME: Final = re.compile(r"\w[./\\_]\w|^/|[A-Za-z]-?\d|\d:\d\d")
_STATUS_HEADER: Final = re.compile(r"status|result|error|ergebnis|fehler")
_SIZE_HEADER: Final = re.compile(r"size|length|byte|grösse|groesse")
_BYTE_ORDER_MARKS: Final = {b"\xef\xbb\xbf": "utf-8-sig", b"\xff\xfe": "utf-16", b"\xfe\xff": "utf-16"}
_SHA256: Final = re.compile(r"[0-9a-fA-F]{64}")
_SEPARATORS: Final = re.compile(r"[\s,;|*]+")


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


@dataclass(frozen=True, slots=True)
class PartnerList:
    """What a list says about the files that were looked for.

    Attributes:
        files: The distinct entries for each name that it has.
        other_text: The list without those names, in lower case.
        is_folder_listing: Whether its form shows that it describes a folder, whatever the partner calls it.
    """

    files: dict[str, set[ListedFile]] = field(default_factory=dict)
    other_text: str = ""
    is_folder_listing: bool = False

    def mentions(self, part: str) -> bool:
        """Return whether a part of a name occurs outside the entries. "mailing-1" does not occur in "mailing-12"."""
        part = part.lower()
        if part not in self.other_text:
            return False
        return not part[-1].isdigit() or bool(re.search(rf"{re.escape(part)}(?!\d)", self.other_text))


def read_partner_list(content: bytes, names: Collection[str]) -> PartnerList:
    """Look for the file names `names` in a partner's list.

    Raises:
        PartnerListError: The list is too long or malformed.
    """
    wanted = frozenset(names)
    text = _decode(content)
    if "\0" in text or text.startswith("%PDF"):
        raise PartnerListError("This is not a text file. Save it as CSV, or paste the names.")
    lines = text.splitlines()
    if len(lines) > MAX_LINES:
        # Splitting a log would make each part deny the files in the others.
        raise PartnerListError(f"The list has more than {MAX_LINES:,} lines. Ask for only the names of our files.")
    plain_lines = [" ".join(line.split()) for line in lines]
    try:
        rows = _read_columns(lines, wanted) or [row for line in plain_lines for row in _read_line(line, wanted)]
    except csv.Error as error:
        raise PartnerListError("The list cannot be read as a table. Is a quotation mark left open?") from error

    files: dict[str, set[ListedFile]] = {}
    for name, size, sha256 in rows:
        if name in wanted:
            files.setdefault(name, set()).add(_parse_file(name, size, sha256))
    other_words = [word for word in _SEPARATORS.split(text) if get_base_name(word) not in files]
    return PartnerList(files, " ".join(other_words).lower(), any(map(_FOLDER_LISTING.search, plain_lines)))


def _decode(content: bytes) -> str:
    encoding = "utf-8"
    for mark, name in _BYTE_ORDER_MARKS.items():
        if content.startswith(mark):
            encoding = name
    try:
        return content.decode(encoding)
    except UnicodeDecodeError:
        return content.decode("latin-1")  # accepts every byte; our own names have ASCII letters only


def _read_columns(lines: list[str], wanted: frozenset[str]) -> list[_Row] | None:
    """Parse the lines as CSV with a header row.

    Return None if the header row has no column for the file name.
    """
    lines = [line for line in lines if line.strip()]
    first = lines[0] if lines else ""
    delimiter = max(",;\t|", key=first.count)  # The most frequent one in the header row.
    reader = partial(csv.reader, delimiter=delimiter, skipinitialspace=True)
    positions = _find_columns(next(reader([first])))
    if positions is None:
        return None

    def read(row: list[str], column: str) -> str:
        index = positions.get(column)
        if index is None or index >= len(row):
            return ""
        return row[index].strip()

    # Without `strict`, an unclosed quotation mark would hide all later rows, whose files would count as not received.
    _header, *rows = reader(lines, strict=True)
    for row in rows:
        for index, cell in enumerate(row):
            if index not in {positions.get("size"), positions.get("sha256")} and cell.strip() not in wanted:
                _refuse_remark(cell.strip())
    return [_Row(get_base_name(read(row, "name")), read(row, "size"), read(row, "sha256")) for row in rows]


def _find_columns(header_row: list[str]) -> dict[str, int] | None:
    """Return the position of each column of `HEADERS` that a table has, or None if it has no names."""
    headers = [re.sub(r"[\W_]", "", header.casefold()) for header in header_row]
    positions: dict[str, int] = {}
    for column, pattern in HEADERS.items():
        if matching := [header for header in headers if pattern.fullmatch(header)]:
            # Beside a name column, a path column usually holds only the folder.
            positions[column] = headers.index(max(matching, key=lambda header: "name" in header))
    if "name" not in positions:
        return None
    if "size" not in positions and any(map(_SIZE_HEADER.search, headers)):
        raise PartnerListError("The size column was not recognized. Give sizes in bytes, under the header “size”.")
    if any(map(_STATUS_HEADER.search, headers)):
        raise PartnerListError("We cannot read a status column. Keep only the files that they received, and remove it.")
    return positions


def _read_line(line: str, wanted: frozenset[str]) -> list[_Row]:
    """Return the entries of a line in `ls -l` form, or of one that has only names, or only a name and its hash."""
    if listing := _LONG_LISTING.fullmatch(line):
        return [_Row(get_base_name(listing["path"]), listing["size"], "")]

    words = [word for word in _SEPARATORS.split(line) if word]
    hashes = [word for word in words if _SHA256.fullmatch(word)]
    names = [get_base_name(word) for word in words if not _SHA256.fullmatch(word)]
    if len(hashes) == len(names) == 1:
        return [_Row(names[0], "", hashes[0])]
    if not hashes and all(name in wanted or _FILE_NAME.fullmatch(name) for name in names):
        return [_Row(name, "", "") for name in names]
    _refuse_remark(line)
    return []


def _refuse_remark(text: str) -> None:
    """Raise PartnerListError for a line or a cell of mere words. "Missing" or "no" would reverse what the list says."""
    if not _LETTER.search(text) or _FOLDER_LISTING.search(text):
        return
    is_heading = text[0].isalnum() and text.endswith(":")
    if is_heading or not _NAME_OR_TIME.search(text):
        raise PartnerListError(
            f"We cannot tell what “{make_printable(text, MAX_QUOTED_LENGTH)}” means for the list. "
            "Keep only the names of the files that they received."
        )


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
