"""The spool: private local files where contact data waits for its upload, and nowhere else.

The directory is opened without following a link, judged by its descriptor, and every file is made and
removed relative to that descriptor, so that nothing can be swapped between check and use.
"""

import errno
import logging
import os
import re
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import BinaryIO, Final
from uuid import UUID

from exports.conf import get_settings
from exports.errors import ExportError
from exports.files.contact_set import ContactSet
from exports.files.counts import BuildCounts

logger = logging.getLogger(__name__)

Digest = bytes
"""32 bytes of SHA-256. Its own name, because a file's field `bytes` hides the type's."""

_UUID: Final = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NAME: Final = re.compile(rf"({_UUID})\.({_UUID})\.part")


class SpoolRefused(ExportError):  # noqa: N818 - a refusal, like the other members of the family
    """The spool directory is not one that contact data may be written to."""


@dataclass(frozen=True, slots=True)
class ExportFile:
    """A finished file: what cutoff 2 records as expected, and what is uploaded.

    `rows` counts contacts without the header, `contacts` are their numbers; `sha256` is the digest of exactly the
    `bytes` on disk.
    """

    path: Path
    rows: int
    bytes: int
    sha256: Digest
    contacts: ContactSet = field(default_factory=ContactSet)
    counts: BuildCounts = field(default_factory=BuildCounts)
    revision: int = 0
    """The revision of the contact store in the build's snapshot."""

    def open(self) -> BinaryIO:
        """Open it for reading, refusing a link under its name; OSError when it is gone."""
        return os.fdopen(os.open(self.path, os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC), "rb")

    def delete(self) -> None:
        """Remove it: idempotent, never raises; a failure is logged and left to the clean-up."""
        try:
            self.path.unlink(missing_ok=True)
        except OSError as error:
            log_not_removed(self.path.name, error)


@contextmanager
def open_spool() -> Iterator[int]:
    """Hold a descriptor of the spool directory, made when missing; SpoolRefused says what is wrong with it."""
    directory = get_settings().spool_dir
    if not directory.is_absolute():
        raise SpoolRefused("EXPORT_SPOOL_DIR must be an absolute path.")
    try:
        with suppress(FileExistsError):
            directory.mkdir(0o700)
        descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC)
    except OSError as error:
        is_other = error.errno in (errno.ELOOP, errno.ENOTDIR)
        words = "it is a link or a file" if is_other else os.strerror(error.errno or 0)
        raise SpoolRefused(f"{directory} cannot be the spool directory: {words}.") from error
    try:
        _refuse_if_shared(os.fstat(descriptor), directory)
        yield descriptor
    finally:
        os.close(descriptor)


def _refuse_if_shared(found: os.stat_result, directory: Path) -> None:
    """Contact data is for the account that runs the worker and for nobody else."""
    if found.st_uid != os.geteuid():
        raise SpoolRefused(f"{directory} must belong to the account that runs this process.")
    # The set-group-id bit that some parents pass on changes nothing: the group has no rights to anything here.
    if stat.S_IMODE(found.st_mode) & 0o777 != 0o700:  # noqa: PLR2004 - a mode is read in octal
        raise SpoolRefused(f"{directory} must have mode 0700: chmod 700 it.")


def require_space() -> None:
    """Refuse to begin when the disk has less free space than EXPORT_SPOOL_MIN_FREE_BYTES.

    Its default is what other processes on the disk (logs, the database of a small installation) need to go on,
    and about the size of an export of two million contacts.
    """
    floor = get_settings().spool_min_free_bytes
    with open_spool() as directory:
        found = os.fstatvfs(directory)
    if found.f_bavail * found.f_frsize < floor:
        raise SpoolRefused(f"The disk of the spool directory has less than {floor} bytes free.")


@contextmanager
def create_file(job_id: UUID, attempt_id: UUID) -> Iterator[BinaryIO]:
    """Create the attempt's file for writing; whatever ends the block early also removes the file."""
    name = file_name(job_id, attempt_id)
    with open_spool() as directory:

        def open_private(path: str, flags: int) -> int:
            return os.open(path, flags | os.O_NOFOLLOW, 0o600, dir_fd=directory)

        # "x": whatever already stands under this name, a link included, is not ours to write to.
        stream = open(name, "xb", opener=open_private)  # noqa: SIM115 - only open() takes an opener
        try:
            with stream:
                yield stream
        except BaseException:
            remove_file(name, directory)
            raise


def remove_file(name: str, directory: int) -> bool:
    """Remove a file of the open spool and return whether it is gone; a failure is logged and tried again later."""
    try:
        os.unlink(name, dir_fd=directory)
    except FileNotFoundError:
        return True
    except OSError as error:
        log_not_removed(name, error)
        return False
    return True


def file_name(job_id: UUID, attempt_id: UUID) -> str:
    """Return the name of an attempt's file; it holds ids and nothing a person wrote."""
    return f"{job_id}.{attempt_id}.part"


def parse_file_name(name: str) -> tuple[UUID, UUID] | None:
    """Return job and attempt of a file's name, or None when the name is not one of ours."""
    match = _NAME.fullmatch(name)
    return None if match is None else (UUID(match[1]), UUID(match[2]))


def log_not_removed(name: str, error: OSError) -> None:
    """Log which attempt's contact data is still on this disk, and why."""
    job_id, attempt_id = parse_file_name(name) or (None, None)
    facts = {"job_id": str(job_id), "attempt_id": str(attempt_id), "file": name}
    logger.error("spool_file_not_removed", extra=facts | {"error": errno.errorcode.get(error.errno or 0, "")})
