"""Brings the files of one delivery to the partner under temporary names, and checks them there.

Nothing here touches a final name. A temporary name belongs to one attempt and one try, and is never opened a second
time: a file whose writing was interrupted begins anew under the next one.
"""

import io
import itertools
import re
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from typing import BinaryIO, Final
from uuid import UUID

from exports.contracts.contract import Contract
from exports.delivery.delivery_connection import RetryableError
from exports.delivery.session import OpenFile, SftpSession
from exports.delivery.verdicts.control_files import write_control_file
from exports.delivery.verdicts.evidence import Found, Reply, ServerResponse, StatResult
from exports.delivery.verdicts.facts import ExpectedFile
from exports.failpoints import failpoint
from exports.sftp.upload import Progress

_UUID: Final = "-".join(f"[0-9a-f]{{{digits}}}" for digits in (8, 4, 4, 4, 12))
LATE_SECONDS: Final = 5.0
"""Some servers show a new file late. One that is still missing after this is gone."""
LOOK_AGAIN_SECONDS: Final = 0.5


class CollectedOnCloseError(Exception):
    """The partner takes every file as soon as it is closed, whatever its name."""


@dataclass
class File:
    """One file of a delivery, and how far it is at the partner.

    `open` opens the local content; OSError when that fails. A checked file is never written again: if it is gone, it
    was renamed.
    """

    expected: ExpectedFile
    open: Callable[[], BinaryIO]
    temporary: str = ""
    is_written: bool = False
    is_checked: bool = False


def list_local_files(
    contract: Contract, files: Sequence[ExpectedFile], open_data: Callable[[], BinaryIO]
) -> list[File]:
    """Return the files of a delivery: the data file, then its control files."""
    contents = [write_control_file(each.content, files[0]) for each in contract.control_files]
    controls = [File(file, partial(io.BytesIO, content)) for file, content in zip(files[1:], contents, strict=True)]
    return [File(files[0], open_data), *controls]


class TemporaryFiles:
    """The temporary files of one attempt. `upload_seconds` is how long the longest took to write."""

    def __init__(self, contract: Contract, attempt_id: UUID) -> None:
        self.upload_seconds = 0.0
        self._contract: Final = contract
        self._attempt_id: Final = attempt_id
        self._folder: Final = contract.temporary_folder
        self._numbers: Final = itertools.count(1)
        self._left: Final[set[str]] = set()
        self._empty: tuple[SftpSession, OpenFile] | None = None

    @property
    def are_left(self) -> bool:
        """Whether some may lie at the partner that we can remove."""
        return bool(self._left) and self._contract.may_remove

    def create_first(
        self, session: SftpSession, files: Sequence[File]
    ) -> tuple[dict[str, StatResult], ServerResponse | None]:
        """Create the first file, still empty; return what stands under all final names, and the refusal if any."""
        file = files[0]
        file.temporary = self._take_name(file)
        seen, created = session.stat_and_create([each.expected.name for each in files], file.temporary)
        if isinstance(created, ServerResponse):
            return seen, created
        self._empty = (session, created)
        return seen, None

    def complete(self, session: SftpSession, files: Sequence[File], progress: Progress) -> dict[str, StatResult]:
        """Write and check what is still missing of these files; return what stands under their final names."""
        opened: dict[str, Callable[[], bytes]] = {}
        try:
            seen = self._write_and_look(session, files, progress, opened)
            for file in files:
                if not file.is_checked:
                    self._check(session, file, seen[file.temporary], opened.pop(file.temporary, None))
        finally:
            session.close_unread(opened.values())
        finals = [file.expected.name for file in files]
        if session.is_broken:
            raise RetryableError("look", seen[finals[-1]].text)
        return {name: seen[name] for name in finals}

    def _write_and_look(
        self,
        session: SftpSession,
        files: Sequence[File],
        progress: Progress,
        opened: dict[str, Callable[[], bytes]],
    ) -> dict[str, StatResult]:
        """Write what is missing and look at all names, in one round trip if the server does one thing after the other.

        Adds to `opened` what is open for reading by then.
        """
        with ExitStack() as writing:  # what was begun is finished, also when the next file is refused
            for file in files:
                if not file.is_written:
                    writing.callback(self._begin_write(session, file, progress))
            temporaries, finals = [file.temporary for file in files], [file.expected.name for file in files]
            if self._folder:
                looks = [session.begin_stat_many(temporaries, self._folder), session.begin_stat_many(finals)]
            else:
                looks = [session.begin_stat_many([*temporaries, *finals])]
            unchecked = [file.temporary for file in files if not file.is_checked]
            opened |= session.open_early(unchecked, self._folder)
        return {name: each for look in looks for name, each in look().items()}

    def look(self, session: SftpSession, files: Sequence[File]) -> dict[str, StatResult]:
        """Look at the temporary names of these files; of those that were written directly there are none."""
        names = [file.temporary for file in files if file.temporary]
        return session.stat_many(names, self._folder) if names else {}

    def forget(self, file: File) -> None:
        """Remember that a file was renamed: nothing is left to remove."""
        self._left.discard(file.temporary)

    def remove(self, session: SftpSession) -> None:
        """Remove every temporary file that is left, where we may."""
        if (empty := self._take_empty(session)) is not None:
            session.close_file(empty)  # some servers create a file again when it is closed
        for name in sorted(self._left):
            self._remove(session, name)

    def _remove(self, session: SftpSession, name: str) -> None:
        if name in self._left and self._contract.may_remove:
            failpoint("delivery.before_remove")
            if session.remove(name, self._folder).reply is Reply.ACCEPTED:
                self._left.discard(name)

    def _take_name(self, file: File) -> str:
        name = make_temporary_name(self._contract, file.expected.name, self._attempt_id, next(self._numbers))
        self._left.add(name)
        return name

    def _begin_write(self, session: SftpSession, file: File, progress: Progress) -> Callable[[], None]:
        """Write one file from its beginning; return how to wait until it is closed."""
        began = time.monotonic()
        opened = self._take_empty(session)
        if opened is None or opened.name != file.temporary:
            self._remove(session, file.temporary)
            file.temporary = self._take_name(file)
            opened = self._create(session, file.temporary)
        try:
            with file.open() as source:
                failpoint("delivery.before_write")
                wait = session.write(opened, source, file.expected.size, progress)
        except OSError:
            session.close_file(opened)
            raise

        def finish() -> None:
            _require_written(wait())
            file.is_written = True
            self.upload_seconds = max(self.upload_seconds, time.monotonic() - began)

        return finish

    def _take_empty(self, session: SftpSession) -> OpenFile | None:
        """Return the file that was created first, once, and only while its connection lives."""
        opened_in, opened = self._empty or (None, None)
        self._empty = None
        return opened if opened_in is session else None

    def _create(self, session: SftpSession, name: str) -> OpenFile:
        created = session.create_unused(name, self._folder)
        if isinstance(created, ServerResponse):
            raise explain_refusal("create", "The server refuses new files", created)
        return created

    def _check(self, session: SftpSession, file: File, seen: StatResult, opened: Callable[[], bytes] | None) -> None:
        """Compare a file with what was sent; raises RetryableError when it has to be sent again."""
        if seen.found is Found.ABSENT:
            seen, opened = self._look_for_missing(session, file), None
        seen = session.identify(file.temporary, seen, self._folder, opened)
        if session.is_broken:
            raise RetryableError("check", seen.text or "the connection broke")
        expected = file.expected
        if seen.size not in (None, expected.size) or seen.sha256 not in (None, expected.sha256):
            file.is_written = False
            text = f"The server has stored {seen.size} bytes instead of {expected.size}, or other content."
            raise RetryableError("check", text, is_refusal=True)
        file.is_checked = True

    def _look_for_missing(self, session: SftpSession, file: File) -> StatResult:
        """Find out why a file is gone right after it was closed: shown late, refused for want of space, or taken.

        A file of one byte tells. Where it stays, the other was too long.
        """
        seen = self._look_until_found(session, file.temporary)
        if seen.found is not Found.ABSENT:
            return seen
        file.is_written = False
        probe = self._take_name(file)
        _require_written(session.write(self._create(session, probe), io.BytesIO(b"1"), 1)())
        if self._look_until_found(session, probe).found is Found.ABSENT:
            raise CollectedOnCloseError
        text = "The server accepted the file and then deleted it. Our space there may be used up."
        raise RetryableError("check", text, is_refusal=True)

    def _look_until_found(self, session: SftpSession, name: str) -> StatResult:
        give_up_at = time.monotonic() + LATE_SECONDS
        while True:
            seen = session.stat_many([name], self._folder)[name]
            if session.is_broken:
                raise RetryableError("check", seen.text)
            if seen.found is not Found.ABSENT or time.monotonic() >= give_up_at:
                return seen
            time.sleep(LOOK_AGAIN_SECONDS)


def _require_written(answer: ServerResponse) -> None:
    failpoint("delivery.after_close")
    if answer.reply is not Reply.ACCEPTED:
        raise explain_refusal("write", "The server does not take the file; its disk may be full", answer)


def explain_refusal(step: str, words: str, answer: ServerResponse) -> RetryableError:
    """Return what to raise for a request that was refused or got no answer."""
    if answer.reply is Reply.NO_RESPONSE:
        return RetryableError(step, answer.text)
    return RetryableError(step, f"{words} (“{answer.text or answer.code}”).", is_refusal=True)


def make_temporary_name(contract: Contract, final_name: str, attempt_id: UUID, number: int) -> str:
    """Return what a file is called until it is complete.

    Every try has a number of its own: servers that forbid overwriting also forbid opening a left file again, and the
    try before may still be writing.
    """
    return contract.temporary_name.replace("{name}", f"{final_name}.{attempt_id}.{number}")


def parse_temporary_name(contract: Contract, name: str) -> UUID | None:
    """Return the attempt that a temporary name belongs to; None for any other name.

    What stands before it may be a name that only an earlier version of the contract had.
    """
    before, after = map(re.escape, contract.temporary_name.split("{name}"))
    found = re.fullmatch(rf"{before}[A-Za-z0-9._-]+\.({_UUID})\.[0-9]+{after}", name, re.ASCII)
    return UUID(found[1]) if found else None
