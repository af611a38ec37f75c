"""Recognizes the format of an imported file, and chooses its reader."""

import base64
import io
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import IO, Final

from exports.contacts.fields import ContactDataError
from exports.contacts.values import (
    MAX_FILE_BYTES,
    TOO_LARGE,
)
from exports.files.temporary import open_temporary
from exports.import_settings import ImportSettings
from exports.imports.reading.archives import GZIP_SIGNATURE, ZIP_SIGNATURES
from exports.imports.reading.delimited import CsvReader
from exports.imports.reading.questions import Answers
from exports.imports.reading.readers import JsonLinesReader, Reader, run_parser
from exports.imports.reading.workbook_reader import WorkbookReader

_SIGNATURE_BYTES: Final = 512
_ENCRYPTED: Final = "This file is encrypted with {}, which imports cannot read. Decrypt it first."
_BINARY_FORMATS: Final = {
    rb"\s*-----BEGIN PGP MESSAGE": _ENCRYPTED.format("PGP"),
    # RFC 9580: the header and version of a session key packet for a public key or a passphrase, or a marker packet.
    rb"(?s)[\x84\x85\xc1]..?[\x03\x06]|[\x8c\xc3].[\x04-\x06]|[\xa8\xca]\x03PGP": _ENCRYPTED.format("PGP"),
    rb"age-encryption\.org/|-----BEGIN AGE ENCRYPTED": _ENCRYPTED.format("age"),
    rb"Salted__|U2FsdGVkX1": _ENCRYPTED.format("OpenSSL"),
    rb"\xd0\xcf\x11\xe0": "This workbook is in the old XLS format or has a password. Save it as XLSX or CSV.",
    rb"%PDF-": "This file is a PDF document. Export the data as XLSX or CSV.",
    rb"PAR1\x15": "This file is in the Parquet format. Export the data as CSV.",
    rb"SQLite format 3\0": "This file is an SQLite database. Export the data as CSV.",
    rb"7z\xbc\xaf": "This file is a 7z archive. Unpack it, or use ZIP or gzip.",
    rb"Rar!\x1a": "This file is a RAR archive. Unpack it, or use ZIP or gzip.",
    rb"BZh\d1AY": "This file is compressed with bzip2. Unpack it, or use ZIP or gzip.",
    rb"\xfd7zXZ": "This file is compressed with xz. Unpack it, or use ZIP or gzip.",
    rb"\x28\xb5\x2f\xfd": "This file is compressed with Zstandard. Unpack it, or use ZIP or gzip.",
    rb"(?s).{256}\0ustar": "This file is a tar archive. Unpack it, or use ZIP.",
    rb"\x1f\x8b": "This file is compressed twice. Unpack it first.",
}


def is_packed(file: IO[bytes]) -> bool:
    """Return whether a file is a workbook or an archive. Opening those can take minutes, even if they are small."""
    return _read_start(file).startswith((*ZIP_SIGNATURES, GZIP_SIGNATURE))


@contextmanager
def open_reader(
    file: IO[bytes], settings: ImportSettings, answers: Answers, on_wait: Callable[[], None]
) -> Iterator[Reader]:
    """Recognize the format of a seekable file by its content, and unpack the file if it is an archive."""
    if file.seek(0, io.SEEK_END) > MAX_FILE_BYTES:
        raise ContactDataError(TOO_LARGE)
    with ExitStack() as stack:
        if is_packed(file):
            content = stack.enter_context(open_temporary())
            failure = "The file is not a readable XLSX workbook, ZIP or gzip archive. It may be damaged or incomplete."
            for part in run_parser("exports.imports.reading.archives.unpack", file, failure, on_wait):
                content.write(base64.b64decode(part))
            if content.tell():  # A workbook is a ZIP archive too, but is not unpacked.
                file = content
        start = _read_start(file)
        for signature, message in _BINARY_FORMATS.items():
            if re.match(signature, start):
                raise ContactDataError(message)
        if start.startswith(ZIP_SIGNATURES) and not settings.is_json_lines:
            yield WorkbookReader(file, settings, answers, on_wait)
        elif settings.sheet:
            raise ContactDataError("A sheet was chosen, but the file is not an XLSX workbook.")
        elif settings.is_json_lines:
            yield JsonLinesReader(file, settings, answers, on_wait)
        else:
            yield CsvReader(file, settings, answers, on_wait)


def _read_start(file: IO[bytes]) -> bytes:
    file.seek(0)
    return file.read(_SIGNATURE_BYTES)
