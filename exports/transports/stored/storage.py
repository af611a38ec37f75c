"""Keeps files in the database, encrypted in chunks.

Each file has its own AES-GCM key, which is stored like a credential. A chunk's nonce is its index, so chunks cannot be
reordered or moved to another file.
"""

import hashlib
import math
from collections.abc import Iterator
from functools import partial
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from exports.conf import get_settings
from exports.errors import ExportError
from exports.files.spool import ExportFile
from exports.models import ExportJob, StoredFile, StoredFileChunk
from exports.models.base import ClockTimestamp
from exports.models.downloads import DOWNLOAD_PERIOD
from exports.support.credentials import Secret, decrypt, encrypt
from exports.support.failpoints import failpoint

CHUNK_BYTES: Final = 1024 * 1024


class FileUnreadableError(ExportError):
    """The file was deleted or damaged."""


def store_file(job: ExportJob, file: ExportFile) -> None:
    """Store an export's file, and start its download period. Requires a transaction.

    Raises:
        FileUnreadableError: The spool no longer has the bytes that were authorized.
    """
    key = AESGCM.generate_key(256)
    stored = StoredFile.objects.create(
        job_id=job.id,
        tenant_id=job.tenant_id,
        ciphertext=encrypt(Secret(password=key.hex()), get_settings().credential_keys),
        expires_at=ClockTimestamp() + DOWNLOAD_PERIOD,
    )
    cipher = AESGCM(key)
    digest = hashlib.sha256()
    try:
        with file.open() as source:
            for index, chunk in enumerate(iter(partial(source.read, CHUNK_BYTES), b"")):
                digest.update(chunk)
                data = cipher.encrypt(_get_nonce(index), chunk, None)
                StoredFileChunk.objects.create(file=stored, index=index, data=data)
                failpoint("store.after_chunk")
    except OSError as error:
        raise FileUnreadableError from error
    if digest.digest() != file.sha256:
        raise FileUnreadableError


def read_file(job: ExportJob) -> Iterator[bytes]:
    """Yield the chunks of an export's stored file. Each is one query, so any thread may ask for the next.

    Raises:
        FileUnreadableError: The file is gone, perhaps since the previous chunk, or is damaged.
        SecretError: No key in CREDENTIAL_KEYS decrypts the file's key.
    """
    ciphertext = StoredFile.objects.filter(job_id=job.id).values_list("ciphertext", flat=True).first()
    if ciphertext is None:
        raise FileUnreadableError
    secret = decrypt(bytes(ciphertext), get_settings().credential_keys)
    cipher = AESGCM(bytes.fromhex(secret.password))
    chunk_count = math.ceil((job.expected_file_bytes or 0) / CHUNK_BYTES)
    for index in range(chunk_count):
        failpoint("download.before_chunk")
        try:
            chunk = StoredFileChunk.objects.get(file_id=job.id, index=index)
            yield cipher.decrypt(_get_nonce(index), bytes(chunk.data), None)
        except (StoredFileChunk.DoesNotExist, InvalidTag) as error:
            raise FileUnreadableError from error


def _get_nonce(index: int) -> bytes:
    return index.to_bytes(12)
