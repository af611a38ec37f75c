"""Delivers the files of one attempt: complete and checked under temporary names first, then renamed.

A rename moves one file, so asking again cannot publish it twice, and the temporary name tells whether it happened. When
the line breaks, the delivery goes on over a new connection.
"""

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import BinaryIO, Final
from uuid import UUID

from exports.contracts.delivery import Publishing
from exports.delivery.connections import Partner
from exports.delivery.delivery_connection import (
    PAUSES,
    SHUTDOWN_SECONDS,
    DeliveryAbortedError,
    DeliveryConnection,
    Records,
    RetryableError,
)
from exports.delivery.reused_names import find_existing_responses, remove_control_files
from exports.delivery.session import SftpSession
from exports.delivery.temporary_files import (
    LATE_SECONDS,
    LOOK_AGAIN_SECONDS,
    CollectedOnCloseError,
    File,
    TemporaryFiles,
    list_local_files,
)
from exports.delivery.verdicts.evidence import (
    AboutToPublish,
    Evidence,
    FileToPublish,
    Found,
    Interrupted,
    NotPublished,
    NotPublishedReason,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
)
from exports.delivery.verdicts.facts import Case, Facts, read_facts
from exports.delivery.verdicts.proof_rules import (
    Conclusion,
    Evaluator,
    Verdict,
    apply_rules,
    evaluate,
    find_obstacle,
    is_unpublished,
)
from exports.errors import BuildStopped, ExportError
from exports.failpoints import failpoint
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.sftp.packets import PERMISSION_DENIED, UNSUPPORTED
from exports.sftp.upload import Progress
from exports.states import HoldCause
from exports.stop_signal import StopSignal

FIRST_TRIES: Final = 5
"""How often a connection that breaks is opened again before cutoff 2. Then the attempt is given back."""
MIN_RENAME_WAIT_SECONDS: Final = 2.0
"""After a rename without an answer: the server may still be at it."""

_UNSEEN: Final = StatResult(found=Found.NO_RESPONSE)
_NOT_SENT: Final = ServerResponse(reply=Reply.NOT_SENT)


class PartnerRefusedError(ExportError):
    """The partner refuses what every export needs. The message says what, in the server's own words."""


@dataclass(frozen=True)
class EarlierFile:
    """A temporary file that an earlier attempt can still publish, until `harmless_at` (monotonic).

    `folder` is None if this delivery cannot remove the file.
    """

    name: str
    folder: str | None
    harmless_at: float


class PartnerDelivery:
    """One attempt's delivery. Call `prepare` before authorization, `advance` after it, and always `close`."""

    def __init__(
        self,
        case: Case,
        attempt_id: UUID,
        open_data: Callable[[], BinaryIO],
        *,
        partner: Partner,
        records: Records,
        progress: Progress,
    ) -> None:
        self._case = case
        self._contract: Final = case.contract
        self._directly: Final = case.contract.publishing is Publishing.DIRECT
        self._records: Final = records
        self._progress: Final = progress
        self._connection: Final = DeliveryConnection(case.contract, partner, records)
        self._temporaries: Final = TemporaryFiles(case.contract, attempt_id)
        self._unpublished = list_local_files(case.contract, case.files, open_data)
        self._before: dict[str, StatResult] = {}
        self._existing_responses: dict[str, StatResult] = {}
        self._published_at = 0.0
        self._is_posix_rename_refused = False
        self._setback: RetryableError | None = None
        self._first_look: tuple[SftpSession, Callable[[], dict[str, StatResult]]] | None = None
        self.last_evidence: Published | None = None
        """What showed that everything is delivered. It is not on record yet: it belongs to the end of the attempt."""

    def prepare(self, stop: StopSignal, earlier: Sequence[EarlierFile] = ()) -> Verdict | None:
        """Look at the final names and create the temporary file, still empty; return a verdict if a name is taken.

        For before cutoff 2: nothing of a contact leaves. Raises ConnectError, PartnerRefusedError, or BuildStopped soon
        after `stop` is set.
        """
        for pause in PAUSES[:FIRST_TRIES]:
            if stop.wait(pause):
                raise BuildStopped
            session = self._connection.open(stop)
            forget = stop.on_set(lambda session=session: session.set_deadline(SHUTDOWN_SECONDS))  # type: ignore[misc]
            try:
                self._remove_earlier(session, earlier, stop)
                verdict = self._begin(session)
            finally:
                forget()
            if stop.is_set:
                raise BuildStopped
            if not session.is_broken:
                return verdict
            session.close()
        raise ConnectError(
            ConnectFailure.NO_RESPONSE, f"{self._contract.host} breaks every connection off after a moment."
        )

    def advance(self) -> Verdict | None:
        """Try once to upload, verify and publish the remaining files. Call only after authorization.

        Returns:
            The verdict, which the caller records together with `last_evidence`; or None if the try failed and the
            caller must call again. The next call pauses first, and may come from another thread.
        """
        try:
            if self._setback is None:
                self._connection.start()
            else:
                self._connection.back_off(self._setback)
            while self._publish():
                pass
        except RetryableError as setback:
            self._setback = setback
            self._connection.record(setback)
            return None
        except DeliveryAbortedError as ended:
            self._record_end(ended.why, ended.text)
        except OSError as error:
            self._record_end(NotPublishedReason.FILE_LOST, f"The built file cannot be read: {error}")
        except CollectedOnCloseError:
            self._record_taken_when_closed()
        return evaluate(self._case, Evaluator.ATTEMPT)

    def run(self, between_tries: Callable[[], None] = lambda: None) -> Verdict:
        """Call `advance` until it returns a verdict, which it does at the contract's deadline at the latest."""
        while (verdict := self.advance()) is None:
            between_tries()
        return verdict

    def leave(self) -> None:
        """Ask for an early end, because the process has to go. The answer to a rename is still waited for."""
        self._connection.leave()

    def close(self) -> None:
        """Remove the temporary files that are left, and keep the connection for the next export.

        Where this delivery made others wait and is through, they go on.
        """
        if self.last_evidence is not None:
            self._connection.end_hold()
        self._connection.close(self._temporaries.remove, is_needed=self._temporaries.are_left)

    # Before cutoff 2

    def _remove_earlier(self, session: SftpSession, earlier: Sequence[EarlierFile], stop: StopSignal) -> None:
        """Remove the files that earlier attempts could still publish, or wait out their deadlines (I8, I12).

        A worker that was frozen right before its rename then finds nothing to rename.
        """
        for each in earlier:
            if self._contract.may_remove and each.folder is not None:
                answer = session.remove(each.name, each.folder)
                if answer.reply is Reply.ACCEPTED or session.is_broken:
                    continue
            if stop.wait(max(0.0, each.harmless_at - time.monotonic())):
                raise BuildStopped

    def _begin(self, session: SftpSession) -> Verdict | None:
        if self._directly:
            seen, refusal = session.stat_many([file.expected.name for file in self._unpublished]), None
        else:
            seen, refusal = self._temporaries.create_first(session, self._unpublished)
        if session.is_broken:
            return None
        if refusal is not None:
            folder = self._contract.temporary_folder or self._contract.folder
            words = f"The folder {folder} is not there any more, or we may not write to it (“{refusal.text}”)."
            raise PartnerRefusedError(words)
        self._identify(session, seen)
        if unseen := [each.text for each in seen.values() if each.found is Found.NO_RESPONSE]:
            raise PartnerRefusedError(f"The server does not say what is in its folder: {unseen[0]}.")
        if self._contract.needs_visible_files and any(each.found is Found.HIDDEN for each in seen.values()):
            raise PartnerRefusedError(
                "The server hides its files, so a delivery could not be proved. "
                "Run the connection test and update the contract."
            )
        if self._contract.has_reusable_name and any(each.found is Found.HIDDEN for each in seen.values()):
            raise PartnerRefusedError(
                "The server hides its files, so a reusable name is unsafe. Add {nnn} to the file name."
            )
        why = find_obstacle(self._case, seen)
        if why is None:
            return None
        self._record(NotPublished(why=why))
        return evaluate(self._case, Evaluator.ATTEMPT)

    def _identify(self, session: SftpSession, seen: dict[str, StatResult]) -> None:
        """Add the content of a file that already stands under the data file's name: it may be the original's."""
        data = self._case.files[0].name
        if data in seen and seen[data].found is Found.PRESENT:
            seen[data] = session.identify(data, seen[data])

    # After cutoff 2

    def _publish(self) -> bool:
        """Publish each file that is not published yet; return whether to try again with those that remain."""
        files = self._unpublished
        before = self._complete(self._connection.connect())
        if not self._before:
            if (why := find_obstacle(self._case, before)) is not None:
                raise DeliveryAbortedError(why)
            self._before = before
        with self._connection.publishing():
            renamed = [name for name, seen in before.items() if seen.found != self._before[name].found]
            if renamed:  # the rename that got no answer has happened since
                answers = dict.fromkeys(renamed, ServerResponse(reply=Reply.NO_RESPONSE))
            else:
                self._announce(files, before)
                answers = self._send(files)
            results = self._look_after(files, answers)
        for file, result in zip(files, results, strict=True):
            if result.answer.reply is Reply.ACCEPTED and result.temporary.found is not Found.PRESENT:
                self._temporaries.forget(file)
        record = Published(files=results, seconds=round(time.monotonic() - self._published_at, 3))
        self._add_to_case(record)
        remaining = self._list_remaining()
        if not remaining:
            self.last_evidence = record
            return False
        self._records.append(record)
        return self._may_try_again(remaining, results)

    def _complete(self, session: SftpSession) -> dict[str, StatResult]:
        """Have every file complete at the partner; return what stands under the final names."""
        files = self._unpublished
        if self._directly:
            seen = session.stat_many([file.expected.name for file in files])
        else:
            seen = self._temporaries.complete(session, files, self._progress)
        self._identify(session, seen)
        if unseen := [each.text for each in seen.values() if each.found is Found.NO_RESPONSE]:
            raise RetryableError("look", unseen[0], is_refusal=not session.is_broken)
        if not self._before:
            if self._contract.overwrites:
                seen |= self._remove_old_control_files(session, seen)
            self._existing_responses = find_existing_responses(session, self._contract, self._case.files[0].name)
        return seen

    def _remove_old_control_files(self, session: SftpSession, seen: dict[str, StatResult]) -> dict[str, StatResult]:
        """Remove control files that would otherwise vouch for the new data, last first; return their new state."""
        names = [file.name for file in reversed(self._case.files[1:]) if seen[file.name].found is Found.PRESENT]
        # After a takeover, these files could belong to a later export.
        if names and not self._records.confirm_ownership():
            raise DeliveryAbortedError(NotPublishedReason.NOT_OWNER, "The attempt has lost its lease.")
        remove_control_files(session, names)
        return dict.fromkeys(names, StatResult(found=Found.ABSENT))

    def _announce(self, files: Sequence[File], before: dict[str, StatResult]) -> None:
        """Record that these files are about to be published, or raise Ended: without that record nothing is."""
        planned = [
            FileToPublish(temporary=file.temporary, final=file.expected.name, before=before[file.expected.name])
            for file in files
        ]
        record = AboutToPublish(
            files=tuple(planned), directly=self._directly, existing_responses=self._existing_responses
        )
        if not self._records.announce(record):
            raise DeliveryAbortedError(NotPublishedReason.NOT_OWNER, "Its time is over, or recovery has taken it over.")
        self._add_to_case(record)
        self._published_at = self._published_at or time.monotonic()
        failpoint("delivery.after_announce")

    def _send(self, files: Sequence[File]) -> dict[str, ServerResponse]:
        """Publish files in order, up to the first that is not accepted: a marker never stands without its data."""
        answers: dict[str, ServerResponse] = {}
        for file in files:
            failpoint("delivery.before_publish")
            answer = self._write_directly(file) if self._directly else self._rename(file)
            failpoint("delivery.after_publish")
            answers[file.expected.name] = answer
            if answer.reply is not Reply.ACCEPTED:
                break
        return answers

    def _rename(self, file: File) -> ServerResponse:
        """Rename; in one step where the partner could take the file between two, or has agreed to an overwrite."""
        session, final = self._connection.session, file.expected.name
        replaces = self._before[final].found is Found.PRESENT
        is_posix = (replaces or self._contract.immediate_pickup) and self._has_posix_rename
        wait = session.begin_rename(file.temporary, final, replace=is_posix)
        if file is self._unpublished[-1]:  # the look travels with it, where the server does one thing after the other
            self._first_look = session, session.begin_stat_many([each.expected.name for each in self._unpublished])
        answer = wait()
        if is_posix and answer.code in (UNSUPPORTED, PERMISSION_DENIED):
            # Some servers announce the extension and then refuse it. Nothing was renamed.
            self._is_posix_rename_refused = True
            return self._rename(file)
        return answer

    @property
    def _has_posix_rename(self) -> bool:
        return self._connection.session.has_posix_rename and not self._is_posix_rename_refused

    def _write_directly(self, file: File) -> ServerResponse:
        """Write a file under its final name. NOT_SENT: not a byte of it was."""
        session, final = self._connection.session, file.expected.name
        opened = session.create(final, replace=self._before[final].found is Found.PRESENT)
        if isinstance(opened, ServerResponse):
            return opened.model_copy(update={"reply": Reply.NOT_SENT}) if opened.reply is Reply.REFUSED else opened
        with file.open() as source:
            return session.write(opened, source, file.expected.size, self._progress)()

    def _look_after(self, files: Sequence[File], answers: dict[str, ServerResponse]) -> tuple[PublishedFile, ...]:
        """Look at what became of the files; over a new connection where the old one broke."""
        temporaries: dict[str, StatResult] = {}
        finals: dict[str, StatResult] = {}
        try:
            if any(answer.reply is Reply.NO_RESPONSE for answer in answers.values()):
                self._connection.wait(
                    max(MIN_RENAME_WAIT_SECONDS, self._temporaries.upload_seconds), "no answer to a rename"
                )
            temporaries, finals = self._connection.repeat(lambda session: self._look(session, files, answers))
        except DeliveryAbortedError as ended:
            self._records.append(Interrupted(step="look", text=ended.text))
        return tuple(
            PublishedFile(
                final=file.expected.name,
                answer=answers.get(file.expected.name, _NOT_SENT),
                after=finals.get(file.expected.name, _UNSEEN),
                temporary=temporaries.get(file.temporary, _UNSEEN),
            )
            for file in files
        )

    def _look(
        self, session: SftpSession, files: Sequence[File], answers: dict[str, ServerResponse]
    ) -> tuple[dict[str, StatResult], dict[str, StatResult]]:
        """Return what stands under the temporary and the final names.

        The temporary ones come first. The other way round a rename in between would look like a file that was lost.
        """
        accepted = all(answers.get(file.expected.name, _NOT_SENT).reply is Reply.ACCEPTED for file in files)
        if not accepted:
            self._first_look = None
        temporaries = {} if accepted else self._temporaries.look(session, files)
        finals = self._look_at_finals(session, files)
        give_up_at = time.monotonic() + LATE_SECONDS
        while accepted and Found.ABSENT in {each.found for each in finals.values()}:
            temporaries = self._temporaries.look(session, files)
            if Found.PRESENT not in {each.found for each in temporaries.values()} or time.monotonic() >= give_up_at:
                break  # taken away; a file that is still under its old name may only be shown late
            time.sleep(LOOK_AGAIN_SECONDS)
            finals = self._look_at_finals(session, files)
        if session.is_broken:
            raise RetryableError("look", "the connection broke")
        return temporaries, finals

    def _look_at_finals(self, session: SftpSession, files: Sequence[File]) -> dict[str, StatResult]:
        """Look at the final names, and at the content where nothing else shows that it is ours and complete."""
        looked_in, look = self._first_look or (None, None)
        self._first_look = None
        names = [file.expected.name for file in files]
        seen = look() if look and looked_in is session else session.stat_many(names)
        for name, each in seen.items():
            needs_hash = self._directly or each.size is None or self._before[name].found is Found.PRESENT
            if each.found is Found.PRESENT and needs_hash:
                seen[name] = session.identify(name, each)
        return seen

    def _list_remaining(self) -> list[Facts]:
        """Return what is known of the files that are not certainly delivered, and go on with these alone."""
        known = [(file, read_facts(self._case, file.expected)) for file in self._unpublished]
        remaining = [
            (file, facts) for file, facts in known if apply_rules(facts).conclusion is not Conclusion.COMPLETED
        ]
        self._unpublished = [file for file, _ in remaining]
        return [facts for _, facts in remaining]

    def _may_try_again(self, remaining: Sequence[Facts], results: Sequence[PublishedFile]) -> bool:
        """Return whether publishing what remains again is safe and of use. What was accepted is never sent again."""
        if not all(map(is_unpublished, remaining)):
            return False
        answer = next(each.answer for each in results if each.answer.reply is not Reply.ACCEPTED)
        if answer.reply is Reply.NO_RESPONSE:
            # A rename in two steps may have happened halfway, and the partner may have taken the file between them.
            return not self._contract.immediate_pickup or self._has_posix_rename
        if answer.code == UNSUPPORTED:
            self._records.hold(
                HoldCause.PAUSED,
                f"The server does not support the contract's publishing method (“{answer.text}”). "
                "Run the connection test and update the contract.",
            )
            return False
        raise RetryableError("publish", f"The server refuses to publish files (“{answer.text}”).", is_refusal=True)

    # What is written down

    def _record(self, record: Evidence) -> None:
        self._add_to_case(record)
        self._records.append(record)

    def _add_to_case(self, record: Evidence) -> None:
        self._case = replace(self._case, evidence=(*self._case.evidence, record))

    def _record_end(self, why: NotPublishedReason, text: str) -> None:
        """Record why the delivery could not go on; after an announcement that proves nothing."""
        is_announced = any(isinstance(each, AboutToPublish) for each in self._case.evidence)
        self._record(Interrupted(step=why, text=text) if is_announced else NotPublished(why=why, text=text))

    def _record_taken_when_closed(self) -> None:
        """Record that closing the file gave it away under its temporary name, and hold the partner for a person."""
        collected_as = self._unpublished[0].temporary
        words = (
            f"The partner collected the file under its temporary name, {collected_as}. "
            "Change the contract to write files directly."
        )
        before = {file.expected.name: _UNSEEN for file in self._unpublished}
        try:
            self._announce(self._unpublished, before)
        except DeliveryAbortedError as ended:
            self._record_end(ended.why, ended.text)
            return
        answer = ServerResponse(reply=Reply.NO_RESPONSE, text=words)
        files = [PublishedFile(final=name, answer=answer, after=_UNSEEN) for name in before]
        self._record(Published(files=tuple(files), collected_as=collected_as))
        self._records.hold(HoldCause.PAUSED, words)
