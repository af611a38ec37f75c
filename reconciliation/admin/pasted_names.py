"""Reads the file names that a user has pasted from a partner's reply.

The box says what the names mean. Any other text could reverse that, as in "a.csv failed", so it is never interpreted.
"""

import re
from collections.abc import Collection
from typing import Final

from exports.admin.exports.partner_message import NEVER_RECEIVED, RECEIVED
from exports.errors import ExportError
from exports.support.printable import make_printable
from reconciliation.proposals import PastedFile

MAX_QUOTED_LENGTH: Final = 120

_PATH: Final = r"(?P<path>(?:[A-Za-z]:|\w+:/)?[\w./\\=@+-]+)"
_NAME_LINE: Final = re.compile(_PATH)
_SIZE: Final = r"(?P<size>\d{1,18}|\d{1,3}(?:[,.]\d{3}){1,5})"
_SIZE_LINE: Final = re.compile(rf"{_PATH}(?:[:,]| [-\u2013])? \(?{_SIZE} ?bytes?\)?", re.IGNORECASE)
"""Such as "a.csv 64512 bytes" or "a.csv (64,512 bytes)". Without its unit, a number could be a count of rows."""
_LS_LINE: Final = re.compile(rf"-[-rwxsStT]{{9}}\S*(?: \S+){{3}} (?P<size>\d{{1,18}}) (?:\S+ ){{0,3}}[\d:.+-]+ {_PATH}")
_LS_LINE_WITHOUT_FILE: Final = re.compile(r"total \d+|d[-rwxsStT]{9}\S* .*")
_SHA256SUM_LINE: Final = re.compile(rf"(?P<sha256>[0-9a-fA-F]{{64}}) \*?{_PATH}")
_EXTENSION: Final = re.compile(r"\w\.[A-Za-z]\w*$")


class PasteError(ExportError):
    """A pasted line is not a file's name. The message is shown to the user."""


def read_pasted_files(text: str, heading: str, our_names: Collection[str]) -> list[PastedFile]:
    """Read the box that is called `heading`. `RECEIVED` also takes sizes, and the output of `ls -l` and `sha256sum`.

    Raises:
        PasteError: A line is anything but one name or path, or the box's own heading. A name that is not one of
            `our_names` needs an extension, or "Missing" would pass for a name.
    """
    is_received = heading == RECEIVED
    other_heading = NEVER_RECEIVED if is_received else RECEIVED
    patterns = (_NAME_LINE, _SIZE_LINE, _LS_LINE, _SHA256SUM_LINE) if is_received else (_NAME_LINE,)

    files = []
    for pasted_line in text.splitlines():
        line = " ".join(pasted_line.split())
        if not line or _is_heading(line, heading) or (is_received and _LS_LINE_WITHOUT_FILE.fullmatch(line)):
            continue
        if _is_heading(line, other_heading):
            raise PasteError(f"“{line}” is the other box's heading. The names below it belong in that box.")

        file = _read_line(line, patterns)
        if file is None or not (file.name in our_names or _EXTENSION.search(file.name)):
            raise PasteError(
                f"We cannot tell what “{make_printable(line, MAX_QUOTED_LENGTH)}” means. "
                "Do not just delete it, because it may change what the names mean. "
                "Clear both boxes, and tick the rows instead. "
                "If they name a file of ours that has no row, enter their answer on that export's own page."
            )
        files.append(file)
    return files


def _is_heading(line: str, heading: str) -> bool:
    return line.removesuffix(":").casefold() == heading.casefold()


def _read_line(line: str, patterns: Collection[re.Pattern[str]]) -> PastedFile | None:
    for pattern in patterns:
        if match := pattern.fullmatch(line):
            parts = match.groupdict()
            size = int(re.sub(r"[,.]", "", parts["size"])) if "size" in parts else None
            sha256 = parts["sha256"].lower() if "sha256" in parts else None
            return PastedFile(get_base_name(parts["path"]), size, sha256)
    return None


def get_base_name(path: str) -> str:
    return path.replace("\\", "/").rpartition("/")[2]
