"""Publishes a delivery's files under their final names, and then checks which files are on the server."""

import time
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from exports.delivery.evidence import Found, Interrupted, PublishedFile, Reply, ServerResponse, StatResult
from exports.support.failpoints import failpoint
from exports.transports.base import DeliveryRecorder
from exports.transports.remote.retries import DeliveryAbortedError, RetryableError
from exports.transports.sftp.client.packets import PERMISSION_DENIED, UNSUPPORTED
from exports.transports.sftp.client.upload import Progress
from exports.transports.sftp.delivery_connection import DeliveryConnection
from exports.transports.sftp.new_files import MAX_VISIBILITY_DELAY_SECONDS, STAT_INTERVAL_SECONDS
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import File, TemporaryFiles
from exports.transports.sftp.terms import Publishing, SftpTerms

MIN_RENAME_WAIT_SECONDS: Final = 2.0
"""The minimum time to wait before checking whether an unanswered rename request succeeded.

The server may still be processing the request.
"""

NOT_OBSERVED: Final = StatResult(found=Found.NO_RESPONSE)
NOT_SENT: Final = ServerResponse(reply=Reply.NOT_SENT)

StatResults = dict[str, StatResult]


class _PendingStat(NamedTuple):
    """A check of the final names that was sent with the last rename. Only its own session can deliver the results."""

    session: SftpSession
    wait: Callable[[], StatResults]


class FinalNames:
    """Publishes files on the partner's server under their final names.

    A file is either renamed from its temporary name, or written directly under its final name. The caller
    must first store an `AboutToPublish` evidence record.
    """

    def __init__(
        self,
        terms: SftpTerms,
        connection: DeliveryConnection,
        temporaries: TemporaryFiles,
        recorder: DeliveryRecorder,
    ) -> None:
        self.before: StatResults = {}
        """The `StatResult` for each final name before any file is published. The caller sets this attribute."""
        self._terms: Final = terms
        self._directly: Final = terms.publishing is Publishing.DIRECT
        self._connection: Final = connection
        self._temporaries: Final = temporaries
        self._recorder: Final = recorder
        self._is_posix_rename_refused = False
        self._pending_stat: _PendingStat | None = None

    def publish(self, files: Sequence[File], progress: Progress) -> dict[str, ServerResponse]:
        """Publish files in order, and return a mapping from each final file name to the server's response.

        Publishing stops at the first failure, so that a control file never appears without its data file.
        """
        responses: dict[str, ServerResponse] = {}
        for file in files:
            failpoint("delivery.before_publish")
            response = self._write_directly(file, progress) if self._directly else self._rename(file, files)
            failpoint("delivery.after_publish")
            responses[file.expected.name] = response
            if response.reply is not Reply.ACCEPTED:
                break
        return responses

    def observe(self, files: Sequence[File], responses: dict[str, ServerResponse]) -> tuple[PublishedFile, ...]:
        """Check on the server whether the files were published, and return an evidence record for each file.

        Each file is looked up under its final name and, if needed, its temporary name. A broken connection is reopened.
        """
        temporaries: StatResults = {}
        finals: StatResults = {}
        try:
            if any(response.reply is Reply.NO_RESPONSE for response in responses.values()):
                seconds = max(MIN_RENAME_WAIT_SECONDS, self._temporaries.upload_seconds)
                self._connection.wait(seconds, "no response to a rename")
            temporaries, finals = self._connection.retry(lambda session: self._stat(session, files, responses))
        except DeliveryAbortedError as error:
            self._recorder.append(Interrupted(step="stat", text=error.text))
        return tuple(
            PublishedFile(
                final=file.expected.name,
                response=responses.get(file.expected.name, NOT_SENT),
                after=finals.get(file.expected.name, NOT_OBSERVED),
                temporary=temporaries.get(file.temporary, NOT_OBSERVED),
            )
            for file in files
        )

    def _was_taken(self, name: str) -> bool:
        return self.before[name].found is Found.PRESENT

    def _rename(self, file: File, all_files: Sequence[File]) -> ServerResponse:
        """Rename a temporary file to its final name.

        The plain rename refuses a name that was taken since it was checked (invariant I8). Only an agreed overwrite
        uses the `posix-rename` extension, which replaces the existing file.
        """
        session = self._connection.session
        is_posix = (
            self._was_taken(file.expected.name) and session.has_posix_rename and not self._is_posix_rename_refused
        )
        wait = session.begin_rename(file.temporary, file.expected.name, replace=is_posix)
        if file is all_files[-1]:  # Pipelining the stat with the last rename saves a round trip.
            names = [other.expected.name for other in all_files]
            self._pending_stat = _PendingStat(session, session.begin_stat_many(names))
        response = wait()
        if is_posix and response.code in (UNSUPPORTED, PERMISSION_DENIED):
            # Some servers announce the extension and then refuse it. Nothing was renamed.
            self._is_posix_rename_refused = True
            return self._rename(file, all_files)
        return response

    def _write_directly(self, file: File, progress: Progress) -> ServerResponse:
        """Upload a file directly under its final name, and return a `ServerResponse`.

        If the server refuses to create the file, the `reply` attribute is set to `NOT_SENT`.
        """
        session = self._connection.session
        opened = session.create(file.expected.name, replace=self._was_taken(file.expected.name))
        if isinstance(opened, ServerResponse):
            if opened.reply is Reply.REFUSED:
                return opened.model_copy(update={"reply": Reply.NOT_SENT})
            return opened
        with file.open() as source:
            return session.write(opened, source, file.expected.size, progress)()

    def _stat(
        self, session: SftpSession, files: Sequence[File], responses: dict[str, ServerResponse]
    ) -> tuple[StatResults, StatResults]:
        """Check whether each file exists on the server under its temporary name or its final name.

        Unless the server accepted every rename, check the temporary names first. If the final names were
        checked first, a file that is renamed between the two checks would not be found under either name.
        """
        accepted = all(responses.get(file.expected.name, NOT_SENT).reply is Reply.ACCEPTED for file in files)
        temporaries: StatResults = {}
        if not accepted:
            self._pending_stat = None
            temporaries = self._temporaries.stat(session, files)
        finals = self._stat_finals(session, files)
        deadline = time.monotonic() + MAX_VISIBILITY_DELAY_SECONDS
        while accepted and Found.ABSENT in {result.found for result in finals.values()}:
            # While the temporary name exists, the rename may not be visible yet. Otherwise the file was collected.
            temporaries = self._temporaries.stat(session, files)
            has_temporary = any(result.found is Found.PRESENT for result in temporaries.values())
            if not has_temporary or time.monotonic() >= deadline:
                break
            time.sleep(STAT_INTERVAL_SECONDS)
            finals = self._stat_finals(session, files)
        if session.is_broken:
            raise RetryableError("stat", "the connection broke")
        return temporaries, finals

    def _stat_finals(self, session: SftpSession, files: Sequence[File]) -> StatResults:
        """Check which of `files` exist on the server under their final file names.

        Also get the hash of a remote file if its size alone cannot prove that it is the file we uploaded.
        """
        pending = self._pending_stat
        self._pending_stat = None
        if pending is not None and pending.session is session:
            results = pending.wait()
        else:
            results = session.stat_many([file.expected.name for file in files])

        for name, result in results.items():
            needs_hash = self._directly or result.size is None or self._was_taken(name)
            if result.found is Found.PRESENT and needs_hash:
                results[name] = session.add_hash(name, result)
        return results
