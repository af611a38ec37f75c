"""Unpacks ZIP and gzip files in a child process, because a crafted archive can take unlimited time and memory."""

import base64
import gzip
import zipfile
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import IO, Final, cast

from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.errors import ExportError
from exports.support.isolation import limit_cpu

ZIP_SIGNATURES: Final = (b"PK\x03\x04", b"PK\x05\x06")
GZIP_SIGNATURE: Final = b"\x1f\x8b"
MAX_CPU_SECONDS: Final = 120

_PART_BYTES: Final = 48 * 1024
_ENCRYPTED_FLAG: Final = 1
_OTHER_DOCUMENTS: Final = {
    "xl/workbook.bin": "a binary Excel workbook (XLSB)",
    "META-INF/manifest.xml": "an OpenDocument file (ODS)",
    "Index/Document.iwa": "an Apple Numbers document",
    "word/document.xml": "a Word document",
}
"""Formats that are ZIP archives, by a member that identifies them."""


def unpack(file: IO[bytes]) -> Iterator[str]:
    """Yield the only file in an archive, in Base64-encoded parts. Yield nothing if the archive is a workbook."""
    limit_cpu(MAX_CPU_SECONDS)
    member = _open_content(file)
    if member is None:
        return

    size = 0
    while part := member.read(_PART_BYTES):
        size += len(part)
        if size > MAX_FILE_BYTES:
            raise ExportError(TOO_LARGE)
        yield base64.b64encode(part).decode()
    if not size:
        yield base64.b64encode(b"\n").decode()  # A blank line is as empty, and tells the file from a workbook.


def _open_content(file: IO[bytes]) -> IO[bytes] | None:
    is_gzip = file.read(len(GZIP_SIGNATURE)) == GZIP_SIGNATURE
    file.seek(0)
    if is_gzip:
        return cast("IO[bytes]", gzip.open(file))
    return _open_member(zipfile.ZipFile(file))


def _open_member(archive: zipfile.ZipFile) -> IO[bytes] | None:
    """Open the only file in a ZIP archive. Return None if the archive is an XLSX workbook."""
    names = set(archive.namelist())
    for name, description in _OTHER_DOCUMENTS.items():
        if name in names:
            raise ExportError(f"This file is {description}. Save it as XLSX or CSV.")
    if "[Content_Types].xml" in names or any(name.startswith("xl/") for name in names):
        return None

    files = [member for member in archive.infolist() if not member.is_dir()]
    # macOS adds hidden files such as __MACOSX/._contacts.csv.
    members = [file for file in files if not PurePosixPath(file.filename).name.startswith(".")]
    if not members:
        raise ExportError("The ZIP archive contains 0 files.")
    if len(members) > 1:
        # The files may mean different things, as "subscribed" and "unsubscribed" do, so they are not combined.
        advice = "Unpack it, and import the files that you need one after another, each adding to the last."
        raise ExportError(f"The ZIP archive contains {len(members):,} files. {advice}")

    (member,) = members
    if member.flag_bits & _ENCRYPTED_FLAG:
        raise ExportError("The ZIP archive has a password. Unpack it, and import the file itself.")
    if member.file_size > MAX_FILE_BYTES:
        raise ExportError(TOO_LARGE)
    return archive.open(member)
