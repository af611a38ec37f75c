"""Compresses and encrypts a file while it is built, so that an encrypted file's plaintext never reaches the disk."""

import gzip
import struct
import zipfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import IO, Final

from exports.contracts.file_format import Compression, FileTerms
from exports.errors import ExportBuildError
from exports.files.encryption import encrypt

COMPRESSION_LEVEL: Final = 4
"""The compression level for gzip and zip files.

Level 4 is nearly twice as fast as the default, level 6, and produces files that are 10% larger.
"""

_ZIP_TOO_LARGE: Final = (
    "The file exceeds the 2 GiB limit of a zip archive.",
    "Choose gzip compression in the contract.",
)
_PACKAGING_SUFFIXES: Final = (".pgp", ".gpg", ".asc", ".zip")


@contextmanager
def pack(target: IO[bytes], contract: FileTerms, name: str) -> Iterator[IO[bytes]]:
    """Yield a writable stream that compresses and encrypts data as the contract specifies.

    Args:
        name: The file's name on the partner's server. If the file is a zip archive, the name of the
            file inside the archive is derived from `name`.
    """
    with ExitStack() as layers:
        stream = target
        if contract.pgp_keys:
            stream = layers.enter_context(encrypt(stream, contract))
        match contract.compression:
            case Compression.GZIP:
                stream = layers.enter_context(
                    gzip.GzipFile("", "wb", COMPRESSION_LEVEL, stream, mtime=0)  # type: ignore[arg-type] # GzipFile only writes to the stream
                )
            case Compression.ZIP:
                stream = layers.enter_context(_open_zip_entry(stream, _get_entry_name(name, contract)))
            case Compression.NONE:
                pass
        yield stream


def _get_entry_name(name: str, contract: FileTerms) -> str:
    while name.endswith(_PACKAGING_SUFFIXES):
        name = name.rpartition(".")[0]
    return name if "." in name else name + contract.layout.extension


@contextmanager
def _open_zip_entry(target: IO[bytes], name: str) -> Iterator[IO[bytes]]:
    # Zip64 would have to be chosen before the size is known, and streaming readers such as Java's ZipInputStream and
    # funzip reject a small entry that uses it.
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED, compresslevel=COMPRESSION_LEVEL) as archive:
        entry = archive.open(name, "w")
        try:
            yield entry
        finally:
            try:
                entry.close()
            except RuntimeError, struct.error:
                raise ExportBuildError(*_ZIP_TOO_LARGE) from None
