"""Tests the connection to a partner's server by signing in and trying each file operation.

The operations are write, stat, read, rename and remove. They use test files that contain random data.
These files have temporary names, and the partner has agreed to ignore files with such names.
"""

import hashlib
import io
import os
import time
import uuid
from collections.abc import Callable

from exports.contracts.connection_report import MAX_TEST_SECONDS, Step
from exports.delivery.evidence import Found, Reply, ServerResponse
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.report import Findings, SftpReport, StepName
from exports.transports.sftp.session import OpenFile, SftpSession
from exports.transports.sftp.temporary_files import MAX_VISIBILITY_DELAY_SECONDS, STAT_INTERVAL_SECONDS
from exports.transports.sftp.terms import ExistenceCheck, Publishing, SftpTerms

MAX_RESPONSE_SECONDS = 20
"""The maximum time to wait for a server response during a connection test.

This limit applies even if the contract has a longer timeout, because a user is waiting for the result.
"""
FILE_BYTES = 256 * 1024
"""The size of the connection test's file. It is large enough to need pipelined writes, like a real delivery."""

SaveReport = Callable[[SftpReport], None]


class _TestAbortedError(Exception):
    """The connection test cannot continue. The message gives the cause and the remedy."""

    def __init__(self, message: str, step: StepName | None = None) -> None:
        super().__init__(message)
        self.step = step


def run_connection_test(
    terms: SftpTerms, open_session: Callable[[SftpTerms], SftpSession], save: SaveReport = lambda _: None
) -> SftpReport:
    """Test a contract's delivery settings over one SFTP connection, and return a report.

    Server errors are recorded in the report instead of being raised.

    Args:
        open_session: A function that takes terms and opens an SFTP session, or raises ConnectError.
        save: Called with the partial report after each step.
    """
    seconds = min(terms.timeout_seconds, MAX_RESPONSE_SECONDS)
    # Always try stat and read-back, because the test determines whether the server allows them.
    test_terms = terms.model_copy(
        update={"timeout_seconds": seconds, "existence_check": ExistenceCheck.STAT, "may_read": True}
    )
    if terms.test_folder:
        test_terms = test_terms.model_copy(update={"folder": terms.test_folder, "temporary_folder": ""})
    test = _TestRun(test_terms, save)
    try:
        session = open_session(test_terms)
    except ConnectError as error:
        test.add_step(StepName.CONNECT, str(error), passed=False)
        return test.finish(problem=str(error), problem_step=StepName.CONNECT, offered_host_key=error.offered_key)
    try:
        session.set_deadline(MAX_TEST_SECONDS)
        test.run(session)
    except _TestAbortedError as error:
        return test.finish(problem=str(error), problem_step=error.step)
    finally:
        session.close()
    if not terms.test_writes_files:
        # Nothing was observed, so the contract's own values are kept.
        return test.finish(findings=Findings.model_validate(terms, from_attributes=True))
    return test.finish(findings=Findings.model_validate(test.findings))


class _TestRun:
    def __init__(self, terms: SftpTerms, save: SaveReport) -> None:
        self.findings: dict[str, object] = {}
        self._terms = terms
        self._save = save
        self._report = SftpReport()
        self._step_started_at = time.monotonic()
        self._first = self._make_name(1)
        self._second = self._make_name(2)
        self._renamed = self._make_name(3)
        self._written: list[tuple[str, str]] = []

    def _make_name(self, number: int) -> str:
        return self._terms.temporary_name.replace("{name}", f"connection-test-{uuid.uuid4()}-{number}")

    def add_step(self, name: StepName, text: str, *, passed: bool = True) -> None:
        now = time.monotonic()
        step = Step(name=name, passed=passed, text=text, seconds=round(now - self._step_started_at, 3))
        self._step_started_at = now
        self._change(steps=(*self._report.steps, step))

    def finish(self, **found: object) -> SftpReport:
        self._change(**found)
        return self._report

    def _change(self, **changes: object) -> None:
        self._report = self._report.model_copy(update=changes)
        self._save(self._report)

    def run(self, session: SftpSession) -> None:
        """Run all steps of the connection test. Raise _TestAbortedError if the test cannot continue."""
        self._report = self._report.model_copy(update={"server": session.server, "host_key": session.host_key})
        self.add_step(
            StepName.CONNECT, f"Authenticated as {self._terms.user}. The server software is {session.server}."
        )
        if not self._terms.test_writes_files:
            return
        try:
            content = os.urandom(FILE_BYTES)
            self._write(session, self._first, content)
            self.add_step(StepName.WRITE, f"A file was written in {self._temporary_folder}.")
            if self._check_visibility(session):
                self._check_reading_back(session, content)
                is_direct = self._terms.publishing is Publishing.DIRECT
                if is_direct:
                    self._create_again(session)
                if self._rename(session) and not is_direct:
                    self._rename_again(session)
        finally:
            self._remove(session)

    @property
    def _temporary_folder(self) -> str:
        return self._terms.upload_folder

    def _write(self, session: SftpSession, name: str, content: bytes) -> None:
        """Create, write and close a test file, or raise _TestAbortedError."""
        file = session.create_unused(name, self._temporary_folder)
        response = file if isinstance(file, ServerResponse) else self._fill(session, file, content)
        if response.reply is not Reply.ACCEPTED:
            message = f"No file could be written in {self._temporary_folder}: {_describe(response)}"
            self.add_step(StepName.WRITE, message, passed=False)
            raise _TestAbortedError(f"{message} Check the folder and our permissions with the partner.", StepName.WRITE)

    def _fill(self, session: SftpSession, file: OpenFile, content: bytes) -> ServerResponse:
        self._written.append((file.name, self._temporary_folder))
        return session.write(file, io.BytesIO(content), len(content))()

    def _check_visibility(self, session: SftpSession) -> bool:
        """Check whether the uploaded test file is visible on the server, and add the result to the report.

        The file may be visible to a `stat` request, visible only in a folder listing, or hidden.

        Return False if the file is already gone. This means that the partner collects files immediately.
        """
        found = self._find(session, self._first, self._temporary_folder)
        if found is Found.ABSENT:
            self.findings |= {"publishing": Publishing.DIRECT, "immediate_pickup": True}
            self.add_step(
                StepName.STAT,
                "The file disappeared immediately after it was written. Write files directly.",
                passed=False,
            )
            return False
        if found is Found.PRESENT:
            self.add_step(StepName.STAT, "The server shows the file.")
        elif self._first in (session.list_names(self._temporary_folder) or {}):
            self.findings["existence_check"] = ExistenceCheck.LIST
            self.add_step(StepName.STAT, "The server shows the file only in a folder listing.")
        else:
            self.findings["existence_check"] = ExistenceCheck.NOT_ALLOWED
            self.add_step(StepName.STAT, "The server does not show whether a file exists.", passed=False)
        return True

    def _find(self, session: SftpSession, name: str, folder: str) -> Found:
        """Check whether a remote file exists, using `stat`.

        If the file is absent, retry briefly. Some servers show new files only after a delay.
        """
        deadline = time.monotonic() + MAX_VISIBILITY_DELAY_SECONDS
        while True:
            found = session.stat(name, folder).found
            _check_connection(session)
            if found is not Found.ABSENT or time.monotonic() >= deadline:
                return found
            time.sleep(STAT_INTERVAL_SECONDS)

    def _check_reading_back(self, session: SftpSession, content: bytes) -> None:
        observed = session.inspect(self._first, self._temporary_folder)
        _check_connection(session)
        self.findings["may_read"] = observed.sha256 is not None
        if observed.sha256 is None:
            self.add_step(
                StepName.READ, "The file cannot be read back, so only its size can be compared.", passed=False
            )
        elif observed.sha256 == hashlib.sha256(content).hexdigest():
            self.add_step(StepName.READ, "The file was read back unchanged.")
        else:
            message = "The file was damaged in transit: the content read back differs from the content written."
            self.add_step(StepName.READ, message, passed=False)
            raise _TestAbortedError(f"{message} The partner has to repair the server.", StepName.READ)

    def _rename(self, session: SftpSession) -> bool:
        """Rename the uploaded test file to check that the server supports renaming.

        Return False if renaming fails, or if the partner immediately downloads and removes the renamed file.
        """
        response = session.rename(self._first, self._renamed)
        _check_connection(session)
        self._written.append((self._renamed, ""))
        if response.reply is not Reply.ACCEPTED:
            return self._suggest_direct(f"Files cannot be renamed: {_describe(response)}")
        if self._can_stat and self._find(session, self._renamed, "") is Found.ABSENT:
            self.findings["immediate_pickup"] = True
            self.add_step(StepName.RENAME, "The file was renamed, and the partner collected it immediately.")
            return False
        if session.stat_many([self._first], self._temporary_folder)[self._first].found is Found.PRESENT:
            return self._suggest_direct("The server accepted the rename, but the old name still exists.")
        self.add_step(StepName.RENAME, "The file was renamed.")
        return True

    @property
    def _can_stat(self) -> bool:
        return "existence_check" not in self.findings

    def _suggest_direct(self, message: str) -> bool:
        self.findings["publishing"] = Publishing.DIRECT
        self.add_step(StepName.RENAME, f"{message} Write files directly.", passed=False)
        return False

    def _create_again(self, session: SftpSession) -> None:
        """Find out whether the server refuses to create a file under a name that is taken."""
        file = session.create_unused(self._first, self._temporary_folder)
        if isinstance(file, OpenFile):
            session.close_file(file)
        _check_connection(session)
        self._add_replace_step("Writing", overwrites=isinstance(file, OpenFile))

    def _rename_again(self, session: SftpSession) -> None:
        """Find out whether the server refuses to rename a file to a name that is taken. SFTPGo and rclone do not."""
        self._write(session, self._second, b"2")
        response = session.rename(self._second, self._renamed)
        _check_connection(session)
        self._add_replace_step("Renaming", overwrites=response.reply is Reply.ACCEPTED)

    def _add_replace_step(self, operation: str, *, overwrites: bool) -> None:
        effect = "replaces a file of the same name" if overwrites else "never replaces another file"
        self.add_step(StepName.REPLACE, f"{operation} {effect}.", passed=not overwrites)

    def _remove(self, session: SftpSession) -> None:
        if session.is_broken or not self._written:
            return
        responses = [session.remove(name, folder) for name, folder in self._written]
        refused = [response for response in responses if response.reply is not Reply.ACCEPTED]
        self.findings["may_remove"] = not refused
        text = "The test files were removed."
        if refused:
            text = f"The test files cannot be removed: {_describe(refused[0])} Ask the partner to remove them."
        self.add_step(StepName.REMOVE, text, passed=not refused)


def _check_connection(session: SftpSession) -> None:
    if session.is_broken:
        raise _TestAbortedError(
            "The connection broke during the test. Try again, and ask the partner if it happens again."
        )


def _describe(response: ServerResponse) -> str:
    if response.reply is Reply.NO_RESPONSE:
        return "the server did not respond."
    text = response.text or f"status {response.code}"
    return f"the server responded “{text}”."
