"""Tries at a partner's server what a delivery needs: sign in, write, look, read, rename, remove.

All names look like those of unfinished files, which the partner ignores by contract, and nothing of a contact is sent.
"""

import hashlib
import io
import os
import time
import uuid
from collections.abc import Callable

from exports.contracts.connection_report import ConnectionReport, Findings, Step, StepName
from exports.contracts.contract import Contract
from exports.contracts.delivery import ExistenceCheck, Publishing
from exports.delivery.session import OpenFile, SftpSession
from exports.delivery.verdicts.evidence import Found, Reply, ServerResponse
from exports.sftp.connection import ConnectError

MAX_TEST_SECONDS = 60.0
"""A test that takes longer is broken off; a near server needs less than three seconds."""
LONGEST_ANSWER_SECONDS = 20
"""A person watches: nobody waits a contract's full time for one answer."""
LATE_SECONDS = 5.0
"""Some servers show a new file late; one that is still missing after this has been taken away."""
FILE_BYTES = 256 * 1024
"""Enough for several requests at once, as a delivery sends them."""

SaveReport = Callable[[ConnectionReport], None]
"""Called after every step, so that a page can show it."""


class _Ended(Exception):  # noqa: N818 - says what happened to the test
    """Nothing further can be tried. The message says why and what to do."""


def run_connection_test(
    contract: Contract, open_session: Callable[[Contract], SftpSession], save: SaveReport = lambda _: None
) -> ConnectionReport:
    """Test a contract at its server over one connection. Whatever happens there ends up in the report."""
    seconds = min(contract.timeout_seconds, LONGEST_ANSWER_SECONDS)
    # ExistenceCheck and reading are tried whatever the contract says: that is what the test is to find out.
    tried = contract.model_copy(
        update={"timeout_seconds": seconds, "existence_check": ExistenceCheck.STAT, "may_read": True}
    )
    if contract.test_folder:
        tried = tried.model_copy(update={"folder": contract.test_folder, "temporary_folder": ""})
    test = _Test(tried, save)
    try:
        session = open_session(tried)
    except ConnectError as error:
        test.add_step(StepName.CONNECT, str(error), passed=False)
        return test.finish(problem=str(error), offered_host_key=error.offered_key)
    try:
        session.set_deadline(MAX_TEST_SECONDS)
        test.run(session)
    except _Ended as ended:
        return test.finish(problem=str(ended))
    finally:
        session.close()
    if not contract.test_writes_files:
        # Nothing was observed, so the contract's own values stand.
        return test.finish(findings=Findings.model_validate(contract, from_attributes=True))
    return test.finish(findings=Findings.model_validate(test.findings))


class _Test:
    """One test: its files at the partner, and what it has found so far."""

    def __init__(self, contract: Contract, save: SaveReport) -> None:
        self.findings: dict[str, object] = {}
        self._contract = contract
        self._save = save
        self._report = ConnectionReport()
        self._step_began = time.monotonic()
        names = [f"connection-test-{uuid.uuid4()}-{number}" for number in (1, 2, 3)]
        self._first, self._second, self._renamed = (contract.temporary_name.replace("{name}", name) for name in names)
        self._written: list[tuple[str, str]] = []

    def add_step(self, name: StepName, text: str, *, passed: bool = True) -> None:
        """Keep a step's result, and the time since the step before."""
        now = time.monotonic()
        step = Step(name=name, passed=passed, text=text, seconds=round(now - self._step_began, 3))
        self._step_began = now
        self._change(steps=(*self._report.steps, step))

    def finish(self, **found: object) -> ConnectionReport:
        """Return the report, with its findings or the problem that ended the test."""
        self._change(**found)
        return self._report

    def _change(self, **changes: object) -> None:
        self._report = self._report.model_copy(update=changes)
        self._save(self._report)

    def run(self, session: SftpSession) -> None:
        """Take all steps; raises _Ended when nothing further can be tried."""
        self._report = self._report.model_copy(update={"server": session.server, "host_key": session.host_key})
        self.add_step(
            StepName.CONNECT, f"Signed in as {self._contract.user}. The server calls itself {session.server}."
        )
        if not self._contract.test_writes_files:
            return
        try:
            content = os.urandom(FILE_BYTES)
            self._write(session, self._first, content)
            self.add_step(StepName.WRITE, f"A file was written in {self._temporary_folder}.")
            if self._look(session):
                self._read(session, content)
                if self._rename(session):
                    self._replace(session)
        finally:
            self._remove(session)

    @property
    def _temporary_folder(self) -> str:
        return self._contract.temporary_folder or self._contract.folder

    def _write(self, session: SftpSession, name: str, content: bytes) -> None:
        """Create, write and close a file; without one nothing can be learned."""
        file = session.create_unused(name, self._temporary_folder)
        answer = file if isinstance(file, ServerResponse) else self._fill(session, file, content)
        if answer.reply is not Reply.ACCEPTED:
            words = f"No file could be written in {self._temporary_folder}: {_describe(answer)}"
            self.add_step(StepName.WRITE, words, passed=False)
            raise _Ended(f"{words} Check the folder and our rights in it with the partner.")

    def _fill(self, session: SftpSession, file: OpenFile, content: bytes) -> ServerResponse:
        self._written.append((file.name, self._temporary_folder))
        return session.write(file, io.BytesIO(content), len(content))()

    def _look(self, session: SftpSession) -> bool:
        """Find out how files can be looked at; False when the file was taken away as soon as it was closed."""
        found = self._find(session, self._first, self._temporary_folder)
        if found is Found.ABSENT:
            self.findings |= {"publishing": Publishing.DIRECT, "immediate_pickup": True}
            self.add_step(
                StepName.STAT, "The file was gone right after it was written. Write files directly.", passed=False
            )
            return False
        if found is Found.PRESENT:
            self.add_step(StepName.STAT, "The server shows the file.")
        elif self._first in (session.list_names(self._temporary_folder) or {}):
            self.findings["existence_check"] = ExistenceCheck.LIST
            self.add_step(StepName.STAT, "The server shows the file only in the list of its folder.")
        else:
            self.findings["existence_check"] = ExistenceCheck.NOT_ALLOWED
            self.add_step(StepName.STAT, "The server does not show whether a file is there.", passed=False)
        return True

    def _find(self, session: SftpSession, name: str, folder: str) -> Found:
        """Say whether a file is there; one that is missing is looked for again, as some servers show files late."""
        give_up_at = time.monotonic() + LATE_SECONDS
        while True:
            found = session.stat(name, folder).found
            _check_connection(session)
            if found is not Found.ABSENT or time.monotonic() >= give_up_at:
                return found
            time.sleep(0.5)

    def _read(self, session: SftpSession, content: bytes) -> None:
        seen = session.inspect(self._first, self._temporary_folder)
        _check_connection(session)
        self.findings["may_read"] = seen.sha256 is not None
        if seen.sha256 is None:
            self.add_step(
                StepName.READ, "The file cannot be read back, so only its size can be compared.", passed=False
            )
        elif seen.sha256 == hashlib.sha256(content).hexdigest():
            self.add_step(StepName.READ, "The file was read back unchanged.")
        else:
            words = "The file was damaged on its way: other content came back than was written."
            self.add_step(StepName.READ, words, passed=False)
            raise _Ended(f"{words} The partner has to repair the server.")

    def _rename(self, session: SftpSession) -> bool:
        """Rename the file to a free name; False when files cannot be renamed there, or are taken at once."""
        answer = session.rename(self._first, self._renamed, replace=False)
        _check_connection(session)
        self._written.append((self._renamed, ""))
        if answer.reply is not Reply.ACCEPTED:
            return self._suggest_direct(f"Files cannot be renamed: {_describe(answer)}")
        if self._can_look and self._find(session, self._renamed, "") is Found.ABSENT:
            self.findings["immediate_pickup"] = True
            self.add_step(StepName.RENAME, "The file was renamed, and somebody took it away at once.")
            return False
        if session.stat_many([self._first], self._temporary_folder)[self._first].found is Found.PRESENT:
            return self._suggest_direct("The server answers that it renamed the file, but the old name is still there.")
        self.add_step(StepName.RENAME, "The file was renamed.")
        return True

    @property
    def _can_look(self) -> bool:
        return "existence_check" not in self.findings

    def _suggest_direct(self, words: str) -> bool:
        self.findings["publishing"] = Publishing.DIRECT
        self.add_step(StepName.RENAME, f"{words} Write files directly.", passed=False)
        return False

    def _replace(self, session: SftpSession) -> None:
        """Rename a second file to the first one's name. Both answers do: each delivery has a name of its own."""
        self._write(session, self._second, b"2")
        answer = session.rename(self._second, self._renamed, replace=False)
        _check_connection(session)
        text = "Renaming never replaces another file."
        if answer.reply is Reply.ACCEPTED:  # SFTPGo, rclone and others written in Go
            text = "Renaming replaces a file of the same name. No two deliveries share a name, so none is overwritten."
        self.add_step(StepName.REPLACE, text)

    def _remove(self, session: SftpSession) -> None:
        """Remove every file of the test that may be there."""
        if session.is_broken or not self._written:
            return
        answers = [session.remove(name, folder) for name, folder in self._written]
        refused = [answer for answer in answers if answer.reply is not Reply.ACCEPTED]
        self.findings["may_remove"] = not refused
        text = "The test's files were removed."
        if refused:
            text = f"The test's files cannot be removed: {_describe(refused[0])} Ask the partner to remove them."
        self.add_step(StepName.REMOVE, text, passed=not refused)


def _check_connection(session: SftpSession) -> None:
    if session.is_broken:
        raise _Ended("The connection broke during the test. Try again, and ask the partner if it happens again.")


def _describe(answer: ServerResponse) -> str:
    """Return the server's words as a sentence."""
    if answer.reply is Reply.NO_RESPONSE:
        return "the server did not answer."
    return f"the server answered “{answer.text or f'status {answer.code}'}”."
