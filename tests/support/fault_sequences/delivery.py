"""Runs one delivery, its recovery, polls and repairs under a sequence of faults, and judges it after every step."""

import hashlib
import io
from collections.abc import Callable
from contextlib import closing, suppress
from datetime import UTC, datetime
from itertools import pairwise
from types import SimpleNamespace
from typing import Any
from uuid import UUID

from django.db import OperationalError

from exports.choices import HoldCause
from exports.delivery.control_files import are_control_files_missing, list_files, render_control_file
from exports.delivery.evidence import (
    AboutToPublish,
    Acknowledged,
    Found,
    LaterCheck,
    PartnerStatement,
    StatResult,
    encode,
)
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.proof_rules import STATUS_BY_CONCLUSION, Conclusion, Evaluator, evaluate, find_missing_files
from exports.errors import BuildInterruptedError, PartnerUnavailableError
from exports.states import Status
from exports.transports.base import get_transport
from exports.transports.remote import acknowledgments
from exports.transports.remote.terms import get_terms
from exports.transports.s3 import abandoned_uploads
from exports.transports.sftp.client.upload import WRITE_BYTES
from exports.worker.attempt import Attempt
from exports.worker.writes import AttemptWrites
from tests.support.fault_sequences.database import RETRY_SECONDS, Database
from tests.support.fault_sequences.partner import READS, Habit, MemoryS3, MemorySftp, Partner
from tests.support.fault_sequences.scenarios import Scenario
from tests.support.fault_sequences.script import Clock, Fault, Faults, Script

MAX_POLLS = 3
_NOW = datetime.now(UTC)
_ID = UUID(int=1)
_CONTENT = b"x" * (WRITE_BYTES + 1)  # Two blocks, so that a file can be partial.
_SHA256 = hashlib.sha256(_CONTENT)
_DATA = ExpectedFile("people.csv", len(_CONTENT), _SHA256.hexdigest())
_FILE: Any = SimpleNamespace(bytes=_DATA.size, sha256=_SHA256.digest(), rows=1, open=lambda: io.BytesIO(_CONTENT))
_REPORT = PartnerStatement(
    received=True, lacks_control_files=True, reference="T-1", observed_by="user:rosa", observed_at=_NOW
)


class _ProcessDied(BaseException):
    """Not an `Exception`, so that the application cannot handle it."""


class _Attempt(Attempt):
    """A real attempt, without the tables of names and holds."""

    final_name = _DATA.name
    is_paused = False

    def hold(self, cause: HoldCause, message: str, **_: bool) -> None:  # noqa: ARG002
        self.is_paused |= cause is HoldCause.PAUSED

    def end_hold(self) -> None:
        pass


class Delivery:
    """After `run()`, `violations` names each broken guarantee, and `needs_person` says whether anyone had to act."""

    def __init__(self, scenario: Scenario, faults: Faults, clock: Clock) -> None:
        self.violations: set[str] = set()
        self.needs_person = False
        self._contract = scenario.contract
        self._terms = scenario.contract.proof
        self._files = list_files(self._terms, _DATA)
        self._contents = {_DATA.name: _CONTENT}
        for control in self._terms.control_files:
            self._contents[control.get_name(_DATA.name)] = render_control_file(control.content, _DATA)

        self.script = Script(faults, self._between_steps)
        responses = get_terms(self._contract).list_responses(_DATA.name)
        response = next((file.name for file in responses if not file.disappears), None)
        self.partner = Partner(scenario.habit, list(self._contents), response, self.script)
        if self._terms.overwrites:
            self.partner.folder[_DATA.name] = bytearray(b"y" * _DATA.size)
        self.database = Database(self.script, clock, self.partner.end_try)
        self.bucket = MemoryS3(self.partner, self._check_that_a_fence_would_wait)
        self._connections: list[MemorySftp] = []
        self._clock = clock
        self._transport: Any = get_transport(self._contract, self._job)
        self._request_shutdown: Callable[[], None] | None = None
        self._is_worker_running = False
        self._earlier_uploads: list[str] = []
        self._are_responses_read = False
        self._is_dead = False
        self._may_be_replaced = False
        self._judged_state: object = None

    @property
    def case(self) -> Case:
        return Case(self._terms, self._files, tuple(self.database.evidence), may_overwrite=self._terms.overwrites)

    @property
    def _has_ended(self) -> bool:
        return self.database.status not in (Status.RUNNING, Status.DELIVERING)

    @property
    def _job(self) -> Any:
        status = self.database.status
        return SimpleNamespace(
            id=_ID,
            tenant_id=_ID,
            status=status,
            delivery_authorized_at=_NOW,
            replaces_job_id=None,
            overwrite_agreement_ref=None,
            get_attempt_id=lambda: _ID,
        )

    def connect(self) -> MemorySftp:
        self._connections.append(MemorySftp(self.partner))
        return self._connections[-1]

    def run(self) -> None:
        self._run_process(self._work, is_worker=True)
        self._recover()
        if self.partner.habit is Habit.COLLECTS_LATER:
            self.partner.collect_all()
        self._await_responses()
        # A `Running` export is queued again, and has sent nothing.
        self.needs_person |= self.database.status not in (Status.COMPLETED, Status.RUNNING)
        self._repair()
        self.database.commit_delayed_writes()
        self._judge()
        self._judge_rejection()

    # The processes

    def _run_process(self, work: Callable[[], None], *, is_worker: bool = False) -> None:
        """Run `work` to its end or its death. If it interrupts the worker, that continues afterwards."""
        was_worker_running = self._is_worker_running
        earlier_connections = len(self._connections)
        self._earlier_uploads = self.partner.list_uploads()
        self._is_worker_running = is_worker
        with suppress(_ProcessDied, PartnerUnavailableError, BuildInterruptedError, OperationalError):
            work()
        self._judge()

        for connection in self._connections[earlier_connections:]:
            connection.close()
        self._is_dead = False
        self._is_worker_running = was_worker_running
        if not was_worker_running:
            self.partner.let_time_pass()
            self._clock.sleep(60)

    def _work(self) -> None:
        writes = AttemptWrites(_ID, _ID, "worker", lambda: self._clock.monotonic() + RETRY_SECONDS)
        export: Any = SimpleNamespace(job=self._job)
        worker: Any = SimpleNamespace(worker_id="worker", drain=SimpleNamespace(is_over=False))
        lease: Any = SimpleNamespace(current_until=0.0)
        attempt = _Attempt(export, _ID, self._contract, writes, worker)
        attempt.lease = lease
        with closing(self._transport.start(attempt, _FILE)) as transfer:
            assert transfer.prepare()
            self.database.authorize()
            self._request_shutdown = transfer.request_shutdown
            transfer.run()
        self.needs_person = attempt.is_paused

    def _check_files(self) -> None:
        self._run_process(lambda: self._transport.check_files([self._job], "poll"))

    def _recover(self) -> None:
        """Decide as `reconciliation.recovery` does, but give up on the server after one check."""
        if self.database.status is not Status.DELIVERING:
            return
        is_unknown = evaluate(self.case, Evaluator.RECOVERY).conclusion is Conclusion.OUTCOME_UNKNOWN
        if is_unknown and self._terms.can_check_files:
            self._check_files()
        if self.database.status is Status.DELIVERING:  # A delayed write may have ended the attempt meanwhile.
            conclusion = evaluate(self.case, Evaluator.RECOVERY).conclusion
            self.database.status = STATUS_BY_CONCLUSION.get(conclusion, Status.OUTCOME_UNKNOWN)

    def _await_responses(self) -> None:
        """Poll as after the deadline: only until one poll says that it has missed nothing."""
        if self._terms.response_hours is None or self.database.status not in (Status.COMPLETED, Status.OUTCOME_UNKNOWN):
            return
        for _ in range(len(self.script.faults) + 1):
            if not self._are_responses_read:
                self._run_process(self._read_responses)
        if evaluate(self.case, Evaluator.ACKNOWLEDGER).conclusion is Conclusion.COMPLETED:
            self.database.status = Status.COMPLETED

    def _read_responses(self) -> None:
        files = acknowledgments._list_awaited(self._job, get_terms(self._contract), self.case, _NOW)
        awaited = [acknowledgments.AwaitedResponse(self._job, self._contract, self.case, file) for file in files]
        with closing(self._transport.open_session()) as session:
            self._are_responses_read = acknowledgments.collect_responses(session, awaited)

    def _repair(self) -> None:
        """Poll a few times. Before each poll, the partner reports missing control files if that is true."""
        if self.database.status is not Status.OUTCOME_UNKNOWN:
            return
        for _ in range(MAX_POLLS):
            unproved = find_missing_files(self.case)
            if unproved and not any(self._count_complete(file.name) for file in unproved):
                self.database.store(encode(_REPORT))
            if are_control_files_missing(self.case):
                self._check_files()

    def _between_steps(self, step: str) -> None:
        if self._is_dead:  # Its `finally` blocks must have no effect.
            raise _ProcessDied
        self._judge()
        if step in READS:  # They change nothing, so an interruption before the next step covers this one.
            return

        if step == "store published":  # A try has ended.
            self._expose_uploads_to_damage()
        if self.database.has_delayed_writes and self.script.choose(f"before {step}", [Fault.DELAY_ENDS]):
            self.database.commit_delayed_writes()
        match self.script.choose(f"before {step}", self._list_interruptions(step)):
            case Fault.CRASH:
                self._is_dead = True
                raise _ProcessDied
            case Fault.TAKEOVER:
                self._recover()
            case Fault.FREEZE:
                self._recover()
                self._repair()
            case Fault.SHUTDOWN if self._request_shutdown:
                self._request_shutdown()
        self._judge()

    def _expose_uploads_to_damage(self) -> None:
        """Spare those of a frozen process, which may be past their last check."""
        for upload in self.partner.list_uploads():
            if upload not in self._earlier_uploads:
                self.partner.expose_to_damage(upload)

    def _list_interruptions(self, step: str) -> list[Fault]:
        interruptions = [Fault.CRASH]
        if self._is_worker_running and self.database.status is Status.DELIVERING:
            interruptions += [Fault.TAKEOVER, Fault.SHUTDOWN]
        # Nothing can fence a direct write or a Complete that is under way. See "Assumptions and limits".
        # Once a delayed intent has committed, a repeated write is as late as that request.
        is_announced = any(isinstance(record, AboutToPublish) for record in self.database.evidence[-1:])
        if self._terms.control_files and (step == "rename" or (step == "store about_to_publish" and not is_announced)):
            interruptions.append(Fault.FREEZE)
        return interruptions

    # The judge

    def _judge(self) -> None:
        """Compare what the partner has got with what a crash at this moment would leave us believing."""
        if self.script.has_faults_left and not self._has_ended:
            return  # The run without the last fault has judged this step.
        partner = self.partner
        sizes = [(len(arrival.content), arrival.name in partner.folder) for arrival in partner.arrivals]
        state = (self.database.status, len(self.database.evidence), partner.publish_requests.total(), sizes)
        if state != self._judged_state:
            self._judged_state = state
            self._judge_arrivals()
            self._judge_claims()

    def _judge_arrivals(self) -> None:
        arrived = [arrival.name for arrival in self.partner.arrivals]
        self._require(arrived.count(_DATA.name) <= 1, "the data file arrived twice")
        if self._terms.uses_temporary_files:
            complete = sum(map(self._count_complete, self._contents))
            self._require(complete == len(arrived), "a damaged upload was published")
        for previous, name in pairwise(self.partner.final_names):
            self._require(self._count_complete(name) <= 1, "a control file arrived twice")
            self._require(name not in arrived or self._count_complete(previous) > 0, "a control file came too early")

        intents = {record.try_id: record for record in self.database.evidence if isinstance(record, AboutToPublish)}
        announced = [file.final for intent in intents.values() for file in intent.files]
        for (name, _form), count in self.partner.publish_requests.items():
            self._require(count <= announced.count(name), "a request to publish had no stored intent of its own")

    def _judge_claims(self) -> None:
        """Check the status, and the proof on the page, both now and after recovery has looked in the folder."""
        cases = [self.case]
        if self._terms.can_check_files and self.database.status is not Status.COMPLETED:
            cases.append(self.case.with_evidence(LaterCheck(files={name: self._look(name) for name in self._contents})))
        claims = {STATUS_BY_CONCLUSION.get(evaluate(case, Evaluator.USER).conclusion) for case in cases}
        claims.add(self.database.status)

        if Status.COMPLETED in claims:
            self._require(all(map(self._count_complete, self._contents)), "a delivery was proved falsely")
        if Status.FAILED in claims or self._may_be_replaced:
            self._require(not self.partner.arrivals, "a file arrived, although it was proved not sent")
            # Once the attempt has ended, someone may act on the proof. So it must stay true.
            self._may_be_replaced = self._has_ended

    def _judge_rejection(self) -> None:
        was_rejected = self._terms.may_reject and self.partner.response in self.partner.folder
        is_stored = any(isinstance(record, Acknowledged) and not record.accepted for record in self.database.evidence)
        self._require(is_stored == was_rejected, "a rejection was lost or invented")

    def _check_that_a_fence_would_wait(self) -> None:
        would_wait = abandoned_uploads._may_be_completing(tuple(self.database.evidence))
        self._require(would_wait, "a later export would not wait for a Complete in progress")

    def _look(self, name: str) -> StatResult:
        content = self.partner.folder.get(name)
        if content is None:
            return StatResult(found=Found.ABSENT)
        has_hash = getattr(self._contract.connection, "may_read", True)
        sha256 = hashlib.sha256(content).hexdigest() if has_hash else None
        return StatResult(found=Found.PRESENT, size=len(content), sha256=sha256)

    def _count_complete(self, name: str) -> int:
        return sum(
            arrival.name == name and arrival.content == self._contents[name] for arrival in self.partner.arrivals
        )

    def _require(self, holds: bool, violation: str) -> None:  # noqa: FBT001
        if not holds:
            self.violations.add(violation)
