"""Stores an import's file in the database, and reads it back one chunk at a time."""

import io
import json
from collections.abc import Mapping
from functools import partial
from typing import IO, Any, Final
from uuid import UUID

import psycopg
from django.db import connection
from django.db.models import QuerySet

from exports.compat.driver_connection import open_driver_connection
from exports.contacts.fields import ContactDataError
from exports.models import ContactImportChunk
from exports.sql import execute

CHUNK_BYTES: Final = 1024 * 1024
_EXCERPT_INDEX: Final = -1
_PROBLEM_ROWS_INDEX: Final = -2

DELETED: Final = "-deleted"
"""The key of an excerpt that has the numbers of contacts to delete. No field can have it."""
EXAMPLE: Final = "-example"
"""The key of an excerpt that has the bytes of the words that a question is about, in hexadecimal."""

_SELECT: Final = "SELECT data FROM contact_import_chunks WHERE contact_import_id = %s AND index = %s"
_INSERT: Final = """
INSERT INTO contact_import_chunks (contact_import_id, index, data) VALUES (%(id)s, %(index)s, %(data)b) RETURNING index
"""


def store_upload(import_id: UUID, file: IO[bytes]) -> int:
    """Store an uploaded contact file in the database, and return its size in bytes.

    Call this in the same transaction that sets `ContactImport.size`.
    """
    file.seek(0)
    chunks = iter(partial(file.read, CHUNK_BYTES), b"")
    for index, data in enumerate(chunks):
        execute(_INSERT, {"id": import_id, "index": index, "data": data})
    return file.tell()


def open_upload(import_id: UUID, size: int) -> IO[bytes]:
    return io.BufferedReader(_ChunkReader(import_id, size), CHUNK_BYTES)


def store_excerpt(import_id: UUID, cells: Mapping[str, object], problem_rows: bytes) -> None:
    """Keep what a preview shows and offers to download as extra chunks of the upload, which are deleted with it.

    The web process could not find them itself: it neither parses workbooks nor has time to read a large file.
    """
    ContactImportChunk.objects.filter(contact_import_id=import_id, index__lt=0).delete()
    execute(_INSERT, {"id": import_id, "index": _EXCERPT_INDEX, "data": json.dumps(cells).encode()})
    if problem_rows:
        execute(_INSERT, {"id": import_id, "index": _PROBLEM_ROWS_INDEX, "data": problem_rows})


def find_problem_rows(import_id: UUID) -> QuerySet[ContactImportChunk]:
    return ContactImportChunk.objects.filter(contact_import_id=import_id, index=_PROBLEM_ROWS_INDEX)


def read_excerpt(import_id: UUID) -> dict[str, Any]:
    chunk = ContactImportChunk.objects.filter(contact_import_id=import_id, index=_EXCERPT_INDEX).first()
    if chunk is None:
        return {}
    return dict(json.loads(bytes(chunk.data)))


class _ChunkReader(io.RawIOBase):
    def __init__(self, import_id: UUID, size: int) -> None:
        self._import_id = import_id
        self._size = size
        self._position = 0
        self._index = -1
        self._chunk = b""

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        origins = {io.SEEK_SET: 0, io.SEEK_CUR: self._position, io.SEEK_END: self._size}
        self._position = max(0, origins[whence] + offset)
        return self._position

    def readinto(self, buffer: Any) -> int:
        if self._position >= self._size:
            return 0
        index, start = divmod(self._position, CHUNK_BYTES)
        if index != self._index:
            # Django's own cursors would fetch the chunk in hexadecimal.
            with connection.wrap_database_errors, psycopg.Cursor(open_driver_connection(connection)) as cursor:
                row = cursor.execute(_SELECT, [self._import_id, index], binary=True).fetchone()
            if row is None:  # if this were treated as EOF, a full import would delete the remaining contacts
                raise ContactDataError("The uploaded file no longer exists.")
            self._index = index
            self._chunk = row[0]
        data = self._chunk[start : start + len(buffer)]
        buffer[: len(data)] = data
        self._position += len(data)
        return len(data)
