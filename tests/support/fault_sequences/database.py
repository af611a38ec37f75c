"""One export's row and evidence in memory, behind the managers' methods that a delivery calls.

It has only the guards that a delivery relies on. `tests/protocol/database/` checks them in the real statements.
"""

from collections.abc import Callable
from types import SimpleNamespace

from django.db import OperationalError

from exports.delivery.evidence import AboutToPublish, Evidence, decode
from exports.states import PublishingResult, Status, WriteResult
from tests.support.fault_sequences.script import Clock, Fault, Script

RETRY_SECONDS = 8
"""How long the worker retries a write."""
_WRITE_FAULTS = (Fault.LOST_REQUEST, Fault.LOST_RESPONSE, Fault.DELAYED, Fault.OUTAGE)


class Database:
    def __init__(self, script: Script, clock: Clock, on_end_of_try: Callable[[], None]) -> None:
        self.status = Status.RUNNING
        self.evidence: list[Evidence] = []
        self._details: list[str] = []
        self._script = script
        self._clock = clock
        self._on_end_of_try = on_end_of_try
        self._authorized_at = 0.0
        self._down_until = 0.0
        self._delayed: list[Callable[[], object]] = []
        self._can_end_session = True

    def authorize(self) -> None:
        self.status = Status.DELIVERING
        self._authorized_at = self._clock.monotonic()

    def store(self, detail: str) -> WriteResult:
        self._details.append(detail)
        self.evidence.append(decode(detail))
        return WriteResult.APPLIED

    def append_evidence(self, *, detail: str, **_: object) -> WriteResult:
        record = decode(detail)
        if not isinstance(record, AboutToPublish):
            self._on_end_of_try()
        return self._write(f"store {record.kind}", lambda: self.store(detail))

    def record_publishing(self, *, detail: str, deadline_seconds: float, **_: object) -> PublishingResult:
        def commit() -> PublishingResult:
            if self.status is not Status.DELIVERING:
                return PublishingResult.NOT_OWNER
            if self._clock.monotonic() >= self._authorized_at + deadline_seconds:
                return PublishingResult.DEADLINE_OVER
            self.store(detail)
            return PublishingResult.RECORDED

        return self._write("store about_to_publish", commit)

    def finish_delivery(self, *, outcome: Status, evidence: str | None, **_: object) -> WriteResult:
        def commit() -> WriteResult:
            if self.status is not Status.DELIVERING:
                return WriteResult.REFUSED
            self.status = outcome
            return self.store(evidence) if evidence else WriteResult.APPLIED

        return self._write(f"finish as {outcome}", commit)

    def filter(self, *, detail: str | None = None, status: Status | None = None, **_: object) -> SimpleNamespace:
        self._begin("reread", [Fault.OUTAGE])
        return SimpleNamespace(exists=lambda: detail in self._details or status is self.status)

    def end_session(self) -> bool:
        return self._can_end_session

    def commit_delayed_writes(self) -> None:
        while self._delayed:
            self._delayed.pop(0)()

    def _write[T](self, name: str, commit: Callable[[], T]) -> T:
        fault = self._begin(name, list(_WRITE_FAULTS))
        self._can_end_session = fault is not Fault.DELAYED
        if fault is None:
            return commit()
        if fault is Fault.LOST_RESPONSE:
            commit()
        elif fault is Fault.DELAYED:
            self._delayed.append(commit)
        raise OperationalError("The connection was lost.")

    def _begin(self, name: str, possible_faults: list[Fault]) -> Fault | None:
        if self._clock.monotonic() >= self._down_until:
            self._script.between_steps(name)
            fault = self._script.choose(name, possible_faults)
            if fault is not Fault.OUTAGE:
                return fault
            self._down_until = self._clock.monotonic() + RETRY_SECONDS
        raise OperationalError("The database is down.")

    @property
    def has_delayed_writes(self) -> bool:
        return bool(self._delayed)
