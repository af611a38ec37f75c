"""Tests the connection to a partner's server by signing in and trying each file operation.

The operations are write, stat, read, rename and remove. They use test files that contain random data.
These files have temporary names, and the partner has agreed to ignore files with such names.

The test fails if a delivery under the contract would. It never suggests changing a term that works, so following its
advice comes to an end.
"""

import hashlib
import io
import os
import posixpath
import time
import uuid
from collections.abc import Callable, Iterable, Mapping
from typing import Final, NamedTuple, NoReturn

from exports.contracts.connection_report import MAX_TEST_SECONDS, ConnectionTestStep
from exports.contracts.contract import Contract
from exports.delivery.evidence import Found, Reply, ServerResponse, StatResult
from exports.errors import PartnerUnavailableError
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.client.packets import NO_SUCH_FILE
from exports.transports.sftp.new_files import is_permanent, pace_tries, retry_rename, wait_until_visible
from exports.transports.sftp.preflight import require_visibility
from exports.transports.sftp.report import SftpReport, StepName, Suggestions
from exports.transports.sftp.session import OpenFile, SftpSession
from exports.transports.sftp.terms import ExistenceCheck, Publishing, SftpTerms, get_terms

MAX_RESPONSE_SECONDS = 20
"""The maximum time to wait for a server response during a connection test.

This limit applies even if the contract has a longer timeout, because a user is waiting for the result.
"""
FILE_BYTES = 256 * 1024
"""The size of the connection test's file. It is large enough to need pipelined writes, like a real delivery."""

_WRITE_DIRECTLY: Final = {"publishing": Publishing.DIRECT, "temporary_folder": ""}
_HIDES_PREVIOUS_FILE: Final = "The server hides its files, so a reusable name is unsafe. Add {nnn} to the file name."
_HIDES_RESPONSES: Final = (
    "The server hides its files, so we would not see the partner's response. Ask the partner to let us check for "
    "files, or clear “Rejection file” and “Acknowledgments reconcile unknown outcomes”."
)

SaveReport = Callable[[SftpReport], None]


class _TestAbortedError(Exception):
    """The connection test cannot continue. The message gives the cause and the remedy."""

    def __init__(self, message: str, step: StepName | None = None) -> None:
        super().__init__(message)
        self.step = step


class _Answers(NamedTuple):
    """What one way of checking says about a name that is free, and about a file that was just written."""

    free: StatResult
    written: StatResult

    @property
    def are_right(self) -> bool:
        return self.free.found is Found.ABSENT and self.written.found is Found.PRESENT


def run_connection_test(
    contract: Contract, open_session: Callable[[SftpTerms], SftpSession], save: SaveReport = lambda _: None
) -> SftpReport:
    """Test a contract's delivery settings over one SFTP connection, and return a report.

    Server errors are recorded in the report instead of being raised.

    Args:
        open_session: A function that takes terms and opens an SFTP session, or raises ConnectError.
        save: Called with the partial report after each step.
    """
    terms = get_terms(contract)
    terms = terms.model_copy(update={"timeout_seconds": min(terms.timeout_seconds, MAX_RESPONSE_SECONDS)})
    if terms.test_folder:
        terms = terms.model_copy(update={"folder": terms.test_folder, "temporary_folder": ""})
    test = _TestRun(contract, terms, save)
    try:
        session = open_session(terms)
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
    return test.finish()


class _TestRun:
    """One test. Each step runs under the terms that the steps before it have suggested."""

    def __init__(self, contract: Contract, terms: SftpTerms, save: SaveReport) -> None:
        self._contract = contract
        self._terms = terms
        self._save = save
        self._report = SftpReport()
        self._step_started_at = time.monotonic()
        self._suggested: dict[str, object] = {}
        self._problems: list[str] = []
        self._upload_folder = terms.upload_folder
        self._folders_by_file: dict[str, str] = {}
        self._gone: set[str] = set()

    def _make_name(self) -> str:
        return self._terms.temporary_name.replace("{name}", f"connection-test-{uuid.uuid4()}")

    def add_step(self, name: StepName, text: str, *, passed: bool = True) -> None:
        now = time.monotonic()
        step = ConnectionTestStep(name=name, passed=passed, text=text, seconds=round(now - self._step_started_at, 3))
        self._step_started_at = now
        self._change(steps=(*self._report.steps, step))

    def finish(self, **found: object) -> SftpReport:
        self._change(suggestions=Suggestions.model_validate(self._suggested), **found)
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
            name = self._write(session, os.urandom(FILE_BYTES))
            self.add_step(StepName.WRITE, f"A file was written in {self._upload_folder}.")
            self._check_file(session, name)
        finally:
            self._remove(session)
        if self._problems:
            raise _TestAbortedError(" ".join(self._problems))

    def _check_file(self, session: SftpSession, name: str) -> None:
        working_check = self._check_visibility(session, name)
        if name in self._gone:
            return
        can_read = self._check_reading_back(session, working_check)
        self._choose_proof(session, name, working_check, can_read=can_read)
        if self._terms.publishing is Publishing.DIRECT:
            self._create_again(session, name)
        elif renamed := self._rename(session, working_check):
            self._rename_again(session, name, renamed)

    def _suggest(self, changes: Mapping[str, object], problem: str = "") -> None:
        """Suggest changes. With a `problem`, the test fails unless the contract already has them."""
        adapted = self._terms.model_copy(update=changes)
        if problem and dict(adapted) != dict(self._terms):
            self._problems.append(problem)
        self._suggested.update(changes)
        self._terms = adapted

    def _abort(self, step: StepName, message: str, remedy: str) -> NoReturn:
        self.add_step(step, message, passed=False)
        raise _TestAbortedError(f"{message} {remedy}", step)

    def _write(self, session: SftpSession, content: bytes) -> str:
        """Create, write and close a test file, and return its name."""
        name = self._make_name()
        failure = f"The file {name} could not be written in {self._upload_folder}"
        file = session.create_unused(name, self._upload_folder)
        if isinstance(file, ServerResponse):
            self._abort(StepName.WRITE, f"{failure}: {_describe(file)}", self._advise_on_refusal(session, name, file))

        self._folders_by_file[name] = self._upload_folder
        response = session.write(file, io.BytesIO(content), len(content))()
        if response.reply is not Reply.ACCEPTED:
            remedy = "Ask the partner about our quota, and whether it accepts such a file."
            self._abort(StepName.WRITE, f"{failure}: {_describe(response)}", remedy)
        return name

    def _advise_on_refusal(self, session: SftpSession, name: str, response: ServerResponse) -> str:
        """Return the remedy for a file that could not be created.

        Servers refuse a name and a folder in the same words. Only a file that is named like a delivery could tell
        them apart. The partner may process such a file, so the user decides whether to try one.
        """
        _check_connection(session)
        if response.code == NO_SUCH_FILE or session.stat(".", self._upload_folder).found is Found.ABSENT:
            return "Check the folder with the partner."
        _, extension = posixpath.splitext(self._contract.final_name(""))
        is_like_delivery = name.endswith(extension) and not name.startswith(".")
        if self._folders_by_file or not extension or is_like_delivery:
            return "Ask the partner which names it allows, and whether we may write in this folder."
        # Without writing directly, the partner could take a delivery under both its names.
        self._suggest(_WRITE_DIRECTLY | {"temporary_name": "{name}" + extension})
        return (
            f"If it allows only names such as *{extension}, write files directly, as suggested. The partner must then "
            f"ignore files named connection-test-*{extension}. Otherwise, ask it whether we may write in this folder."
        )

    def _find(self, session: SftpSession, name: str, check: ExistenceCheck, *, may_read: bool = False) -> StatResult:
        """Look for a file as a delivery does. Any name that the test has not written is in the delivery folder."""
        session.use_terms(self._terms.model_copy(update={"existence_check": check, "may_read": may_read}))
        result = session.stat_many([name], self._folders_by_file.get(name, ""))[name]
        _check_connection(session)
        return result

    def _wait_for(self, session: SftpSession, name: str, check: ExistenceCheck) -> StatResult:
        return wait_until_visible(lambda: self._find(session, name, check))

    def _check_visibility(self, session: SftpSession, name: str) -> ExistenceCheck:
        """Return the check that tells a file from a free name, preferring the contract's, or else `NOT_ALLOWED`."""
        answers = {}
        for check in dict.fromkeys([self._terms.existence_check, ExistenceCheck.STAT, ExistenceCheck.LIST]):
            free = self._find(session, self._make_name(), check)
            answers[check] = _Answers(free, self._wait_for(session, name, check))
            if (size := answers[check].written.size) not in (None, FILE_BYTES):
                message = f"The server has stored {size:,} bytes instead of {FILE_BYTES:,}."
                self._abort(StepName.STAT, message, "Ask the partner to store files unchanged.")
            if answers[check].are_right:
                where = " in a folder listing" if check is ExistenceCheck.LIST else ""
                self.add_step(StepName.STAT, f"The server shows the file{where}.")
                return check

        # A server that forbids stat may list every folder as empty, so its listing proves nothing.
        found = {check: answer.written.found for check, answer in answers.items()}
        missed_by = [check for check in found if found[check] is Found.ABSENT]
        if missed_by and found[ExistenceCheck.STAT] not in {Found.PRESENT, Found.HIDDEN}:
            self._gone.add(name)
            self.add_step(StepName.STAT, "The file disappeared immediately after it was written.", passed=False)
            self._suggest_for_vanishing_files(answers[self._terms.existence_check], missed_by[0])
        else:
            self.add_step(StepName.STAT, "The server does not show whether a file exists.", passed=False)
        return ExistenceCheck.NOT_ALLOWED

    def _suggest_for_vanishing_files(self, answers: _Answers, working_check: ExistenceCheck) -> None:
        self._suggest({"immediate_pickup": True})
        self._suggest(_WRITE_DIRECTLY, "The partner would collect a file under its temporary name. Write directly.")
        if self._terms.needs_visible_files:
            self._suggest({"accepted_is_delivered": True}, "Only the server's response can prove a delivery.")
        if not self._allows_delivery(self._terms, answers):
            self._suggest({"existence_check": working_check}, _describe_check(answers))

    def _check_reading_back(self, session: SftpSession, check: ExistenceCheck) -> bool:
        """Return whether a file can be read without harm. A mailbox server hands out each file only once."""
        content = os.urandom(FILE_BYTES)
        name = self._write(session, content)
        self._wait_for(session, name, check)
        for _ in pace_tries():
            digest = self._read_hash(session, name)
            if digest is not None:
                break
        if digest is None:
            self._suggest({"may_read": False})
            self.add_step(StepName.READ, "The file cannot be read back.", passed=False)
            return False
        if digest != hashlib.sha256(content).hexdigest():
            message = "The file was damaged in transit: the content read back differs from the content written."
            self._abort(StepName.READ, message, "The partner has to repair the server.")

        if self._find(session, name, check).found is Found.ABSENT or self._read_hash(session, name) is None:
            self._gone.add(name)
            problem = "Our own reading would take each file away from the partner. Turn off “Read files back”."
            self._suggest({"may_read": False}, problem)
            self.add_step(StepName.READ, "The server removes a file once it is read.", passed=False)
            return False
        self.add_step(StepName.READ, "The file was read back unchanged.")
        return True

    def _read_hash(self, session: SftpSession, name: str) -> str | None:
        session.use_terms(self._terms.model_copy(update={"may_read": True}))
        result = session.add_hash(name, StatResult(found=Found.PRESENT), self._upload_folder)
        _check_connection(session)
        return result.sha256

    def _choose_proof(self, session: SftpSession, name: str, check: ExistenceCheck, *, can_read: bool) -> None:
        """If the contract's way of checking would stop a delivery, suggest the first one that would not."""

        def ask(terms: SftpTerms) -> _Answers:
            free = self._find(session, self._make_name(), terms.existence_check, may_read=terms.may_read)
            return _Answers(free, self._find(session, name, terms.existence_check, may_read=terms.may_read))

        if self._terms.overwrites and not (can_read or self._terms.acknowledgment_name):
            self._problems.append("Nothing could prove an overwrite. Choose to wait, or name an acknowledgment file.")
        answers = ask(self._terms)
        if answers.written.found is not Found.ABSENT and self._allows_delivery(self._terms, answers):
            return

        # Reading doubles the traffic, and the server's response is the weakest proof.
        for proof in ({}, {"may_read": can_read}, {"may_read": False, "accepted_is_delivered": True}):
            changes = {"existence_check": check, **proof}
            terms = self._terms.model_copy(update=changes)
            if self._allows_delivery(terms, ask(terms)):
                self._suggest(changes, _describe_check(answers))
                return

        if not self._terms.can_check_files:
            self._suggested.pop("may_read", None)  # Without its only way to see a file, the contract would be refused.
        self._problems.append(_HIDES_RESPONSES if self._terms.required_responses else _HIDES_PREVIOUS_FILE)

    def _allows_delivery(self, terms: SftpTerms, answers: _Answers) -> bool:
        try:
            require_visibility(terms, answers, has_reusable_name=self._contract.proof.has_reusable_name)
        except PartnerUnavailableError:
            return False
        if _misses_responses(terms, answers):
            return False
        # A file that is found proves a delivery only if its name was known to be free.
        return answers.are_right or answers.written.found is not Found.PRESENT

    def _rename(self, session: SftpSession, check: ExistenceCheck) -> str | None:
        """Write a file and rename it at once, as a delivery does.

        Return its new name, or None if that failed or the partner has collected the file.
        """
        name = self._write(session, os.urandom(FILE_BYTES))
        self._wait_for(session, name, check)
        renamed = self._make_name()
        session.use_terms(self._terms)
        response = retry_rename(session, self._terms, name, renamed, lambda: session.rename(name, renamed))
        _check_connection(session)
        if response.reply is not Reply.ACCEPTED:
            self._suggest_direct(f"Files cannot be renamed: {_describe(response)}")
            return None

        self._folders_by_file[renamed] = self._terms.folder
        if self._wait_for(session, renamed, check).found is Found.ABSENT:
            self._gone.add(renamed)
        if self._find(session, name, check).found is Found.PRESENT:
            self._suggest_direct("The server accepted the rename, but the old name still exists.")
            return None
        self._gone.add(name)
        if renamed in self._gone:
            self._suggest({"immediate_pickup": True})
            self.add_step(StepName.RENAME, "The file was renamed, and the partner collected it immediately.")
            return None
        self.add_step(StepName.RENAME, "The file was renamed.")
        return renamed

    def _suggest_direct(self, message: str) -> None:
        self._suggest(_WRITE_DIRECTLY, "No file could get its final name. Write files directly.")
        self.add_step(StepName.RENAME, message, passed=False)

    def _create_again(self, session: SftpSession, taken: str) -> None:
        """Find out whether the server refuses to create a file under a name that is taken."""
        # A lock must not pass for that refusal. It is over once the newer files can be removed.
        self._remove_files(session, self._folders_by_file.keys() - {taken})
        file = session.create_unused(taken, self._upload_folder)
        if isinstance(file, OpenFile):
            session.close_file(file)
        _check_connection(session)
        self._add_replace_step("Writing", overwrites=isinstance(file, OpenFile))

    def _rename_again(self, session: SftpSession, name: str, taken: str) -> None:
        """Find out whether the server refuses to rename a file to a name that is taken. SFTPGo and rclone do not.

        A lock must not pass for that refusal, so the file `name` is older than the one that was just renamed.
        """
        overwrites = session.rename(name, taken).reply is Reply.ACCEPTED
        _check_connection(session)
        if overwrites:
            self._gone.add(name)
        self._add_replace_step("Renaming", overwrites=overwrites)

    def _add_replace_step(self, operation: str, *, overwrites: bool) -> None:
        effect = "replaces a file of the same name" if overwrites else "never replaces another file"
        self.add_step(StepName.REPLACE, f"{operation} {effect}.", passed=not overwrites)

    def _remove(self, session: SftpSession) -> None:
        if session.is_broken or not self._folders_by_file:
            return
        refused = self._remove_files(session, self._folders_by_file)
        text = "The test files were removed."
        if refused:
            self._suggest({"may_remove": False})
            text = f"The test files cannot be removed: {_describe(refused[0])} Ask the partner to remove them."
        self.add_step(StepName.REMOVE, text, passed=not refused)

    def _remove_files(self, session: SftpSession, names: Iterable[str]) -> list[ServerResponse]:
        """Remove test files, and return the server's responses for those that remain."""
        for _ in pace_tries():
            refused = {}
            for name in names:
                response = session.remove(name, self._folders_by_file[name])
                if response.reply is Reply.ACCEPTED:
                    self._gone.add(name)
                # Some servers report a missing file as a failure.
                if name not in self._gone:
                    refused[name] = response
            if session.is_broken or all(map(is_permanent, refused.values())):
                break
            names = list(refused)
        return list(refused.values())


def _misses_responses(terms: SftpTerms, answers: _Answers) -> bool:
    """Return whether a response that the terms depend on is known to be invisible."""
    patterns = terms.required_responses.values()
    if not terms.can_check_files:
        return bool(patterns)
    # A server that hides the delivery folder may well show another one.
    is_in_delivery_folder = any("/" not in pattern for pattern in patterns)
    return is_in_delivery_folder and answers.written.found is Found.HIDDEN


def _check_connection(session: SftpSession) -> None:
    if session.is_broken:
        raise _TestAbortedError(
            "The connection broke during the test. Try again, and ask the partner if it happens again."
        )


def _describe_check(answers: _Answers) -> str:
    reason = f" (“{answers.free.text}”)" if answers.free.text else ""
    return f"With these settings, a delivery could not tell whether a file exists{reason}. Use the suggested ones."


def _describe(response: ServerResponse) -> str:
    if response.reply is Reply.NO_RESPONSE:
        return "the server did not respond."
    text = response.text or f"status {response.code}"
    return f"the server responded “{text}”."
