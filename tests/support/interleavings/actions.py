"""What a session of a schedule does: programs of one or more statements, their parameters, and what they answer."""

from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from functools import cache
from typing import Any
from uuid import UUID

from psycopg.types.json import Jsonb

from exports.actions.request_cancellation import decide
from exports.models import ExportJob
from exports.sql import STATEMENTS
from exports.states import CancellationOutcome, Role, Status
from tests.support.interleavings.exports import MAX_ATTEMPTS, uid
from tests.support.interleavings.other_rules import EXPECTED
from tests.support.interleavings.rules import APPLIED, MISSING, REFUSED, SEEN, TAKEN, Call
from tests.support.interleavings.sessions import Result, Session

SWEEP_AFTER_SECONDS = 1800
"""The sweeper's bound: starting states were woken a minute or three hours ago."""


LAST_TENANT = UUID(int=2**128 - 1)
"""A dispatcher's round begins anew: with the seeded wake-ups, which name no tenant."""
WOKEN_BEFORE = "woken before the moment given"
"""Stands for a parameter that is the moment of the call: half a minute ago."""


@cache
def parameters(call: Call, index: int) -> dict[str, Any]:
    """Return everything any statement could be given; `index` tells one session's own names from another's."""
    return _identities(call) | _people(call, index) | _values(call) | _texts(call) | _found(call)


def _identities(call: Call) -> dict[str, Any]:
    return {
        "job_id": None if call.anyone else uid(call.new or call.target),
        "tenant_id": uid(call.tenant),
        "attempt_id": uid(call.attempt),
        "expired_attempt_id": uid(call.attempt),
        "request_id": uid(call.request),
        "destination_id": uid(call.destination),
        "original_job_id": uid(call.target),
        "contract_id": str(uid("contract")),
        "message_ids": [uid(call.message)],
    }


def _people(call: Call, index: int) -> dict[str, Any]:
    people = "observed_by requested_by changed_by created_by reconciled_by corrected_by"
    return {
        "worker_id": f"worker-{index}",
        "recovery_run_id": f"recovery-{index}",
        **dict.fromkeys(people.split(), call.person),
    }


def _values(call: Call) -> dict[str, Any]:
    return {
        "checked_version": call.version,
        "expected_version": call.version,
        "lease_seconds": 3600,
        "max_attempts": MAX_ATTEMPTS,
        "max_running": 1,
        "sweep_after_seconds": SWEEP_AFTER_SECONDS,
        "batch": 1,
        "after_tenant": LAST_TENANT,
        "evidence_count": call.judged,
        "outcome": call.outcome or call.to.value,
        "resolution": call.to.value,
        "corrected_status": call.to.value,
        "recorded_status": call.recorded.value,
        "failure_reason": call.reason and call.reason.value,
        "allow_same_person": call.allow_same_person,
        "for_seconds": None,
        "has_new_host_key": False,
        "deadline_seconds": call.deadline_seconds,
        "woken_before": WOKEN_BEFORE,
        "file_rows": 1,
        "file_bytes": 10,
        "file_sha256": b"\0",
        "parts": [],
        "members": b"",
        "counts": "{}",
        "revision": 0,
    }


def _texts(call: Call) -> dict[str, Any]:
    return {
        "detail": f"{call.to.value}: {call.evidence}",
        "evidence_summary": call.evidence,
        "evidence_ref": call.evidence,
        "evidence": None,
        "reason": "because",
        "reasons": Jsonb(["because"]),
        "replacement_reason": "because",
        "web_request_id": None,
        "selection_id": None,
        "not_before": None,
        "window_seconds": 0,
        "overwrite_agreement_ref": None,
        "cause": "Full",
        "name": "acknowledgment.csv",
        "mark": "a mark",
        "stop_point": "before delivery",
        "delivery_key": f"key-{call.key}",
        "final_name": f"contacts-key-{call.key}.csv",
    }


def _found(call: Call) -> dict[str, Any]:
    status, attempt_id, attempt_count, authorized_at = call.found or (None,) * 4
    return {
        "found_status": status,
        "found_attempt_id": attempt_id,
        "found_attempt_count": attempt_count,
        "found_delivery_authorized_at": authorized_at,
    }


LOOK_UP = "SELECT job_id FROM cancellation_requests WHERE tenant_id = %(tenant_id)s AND id = %(request_id)s"
"""The application's look for an earlier submission of the same click, under the row's lock."""
UNIQUE_VIOLATION = "23505"


@dataclass(frozen=True, slots=True)
class StatementCall:
    """One statement with what it is called with; one with a text of its own is no write and no turn by itself."""

    statement: str
    call: Call
    text: str | None = None

    def answer(self, result: Result) -> str:
        """Return in one word what the statement answered."""
        if result.sqlstate is not None:
            return TAKEN if result.sqlstate == UNIQUE_VIOLATION else f"error {result.sqlstate}: {result.error}"
        return _ANSWERS.get(self.statement, _applied)(result.rows, self.call)


Rows = list[tuple[str | None, ...]]
Program = Generator[StatementCall, "Result", None]
Begins = Callable[["Call"], Program]


def single(statement: str) -> Begins:
    """Return the program that is this one statement."""

    def program(call: Call) -> Program:
        yield StatementCall(statement, call)

    return program


def click(call: Call) -> Program:
    """Lock, look, decide with the application's own rule, apply, record: a click on cancel."""
    locked = yield StatementCall("lock_for_cancellation", call)
    if len(locked.rows) != 1:
        return
    if (yield StatementCall("look up the click", call, LOOK_UP)).rows:
        return
    job = _row(locked.rows[0])
    outcome = decide(Status(job.status), stop_requested=job.stop_request_id is not None)
    if outcome in _CHANGES and not (yield StatementCall(_CHANGES[outcome], call)).rows:
        return  # the application raises ChangedUnderLockError; that the write was refused is already a wrong answer
    found = (job.status, job.attempt_id, job.attempt_count, job.delivery_authorized_at)
    yield StatementCall("record_cancellation", replace(call, outcome=outcome.value, found=found))


_CHANGES = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: "cancel_queued",
    CancellationOutcome.STOP_REQUESTED: "request_stop",
}


def dispatch(call: Call) -> Program:
    """Take a batch, mark it: what a dispatcher does around its publishing."""
    taken = yield StatementCall("take_outbox", call)
    if (str(uid(call.message)),) in {row[:1] for row in taken.rows}:
        yield StatementCall("mark_published", call)


PROGRAMS: dict[str, tuple[Role, Begins, tuple[str, ...]]] = {
    "cancel": (Role.API, click, ("lock_for_cancellation", "cancel_queued", "request_stop", "record_cancellation")),
    "dispatch": (Role.DISPATCHER, dispatch, ("take_outbox", "mark_published")),
}
"""Transactions of several statements: who runs them, how, and which statements they consist of."""


def statements_of(program: str) -> tuple[str, ...]:
    """Return the statements a program may run; any other name is a statement by itself."""
    return PROGRAMS[program][2] if program in PROGRAMS else (program,)


def _row(columns: tuple[Any, ...]) -> Any:
    """Return the row as the application makes it of the locking read's columns."""
    model: Any = ExportJob
    return model(*columns)


def _applied(rows: Rows, _: Call) -> str:
    return {0: REFUSED, 1: APPLIED}.get(len(rows), f"{len(rows)} rows")


def _word(rows: Rows, _: Call) -> str:
    return str(rows[0][0])


def _found_job(rows: Rows, call: Call) -> str:
    if len(rows) != 1:
        return MISSING if not rows else _applied(rows, call)
    job = _row(rows[0])
    return f"Found {job.status}{' asked to stop' if job.stop_request_id else ''}"


def _swept(rows: Rows, call: Call) -> str:
    return APPLIED if (str(uid(call.target)),) in rows else REFUSED


def _handled(rows: Rows, call: Call) -> str:
    return APPLIED if (str(uid(call.message)),) in {row[:1] for row in rows} else REFUSED


def _seen(rows: Rows, _: Call) -> str:
    return SEEN if rows else MISSING


_ANSWERS: dict[str, Callable[[Rows, Call], str]] = {
    "authorize_delivery": _word,
    "claim": _word,
    "record_publishing": _word,
    "lock_for_cancellation": _found_job,
    "look up the click": _seen,
    "sweep": _swept,
    "wake_waiting": _swept,
    "take_outbox": _handled,
    "mark_published": _handled,
}


_COMPOSED: dict[tuple[str, Call, int], str] = {}
"""Statements with their parameters in them: the same few thousand in tens of thousands of schedules."""


def compose(session: Session, text: str, call: Call, index: int) -> str:
    """Return a statement with its parameters in it."""
    if (text, call, index) not in _COMPOSED:
        _COMPOSED[text, call, index] = session.compose(text, parameters(call, index))
    half_a_minute_ago = datetime.now(tz=UTC) - timedelta(seconds=30)
    return _COMPOSED[text, call, index].replace(WOKEN_BEFORE, half_a_minute_ago.isoformat())


@dataclass(frozen=True, slots=True)
class Action:
    """One thing somebody does: a program, and what it is called with."""

    name: str
    program: str
    call: Call
    is_edge: bool = False
    """Whether it should never apply where it stands: another tenant's, another attempt's, a wrong request."""

    @property
    def role(self) -> Role:
        """The login under which it is done."""
        return PROGRAMS[self.program][0] if self.program in PROGRAMS else EXPECTED[self.program].role

    @property
    def statements(self) -> tuple[str, ...]:
        """The statements it may run."""
        return statements_of(self.program)

    def begin(self) -> Program:
        """Return a fresh run of its program."""
        return (PROGRAMS[self.program][1] if self.program in PROGRAMS else single(self.program))(self.call)


@dataclass
class Actor:
    """One session in one schedule."""

    name: str
    index: int
    action: Action
    session: Session
    texts: Mapping[str, str]
    step: StatementCall | None = None
    """The statement that comes next, or that is under way."""
    answers: tuple[str, ...] = ()
    is_blocked: bool = False
    """Whether its statement is under way and has not answered."""
    began: bool = False
    ended: bool = False

    def __post_init__(self) -> None:
        self._program = self.action.begin()
        self.step = next(self._program)

    def __str__(self) -> str:
        return f"{self.name} {self.answers} {self.is_blocked} {self.ended}"

    def send(self) -> None:
        """Start the next statement, opening the transaction with the first."""
        assert self.step is not None
        text = self.step.text or self.texts.get(self.step.statement) or STATEMENTS[self.step.statement].text
        statement = compose(self.session, text, self.step.call, self.index)
        self.session.send(statement if self.began else f"BEGIN; {statement}")
        self.began = self.is_blocked = True

    def receive(self, result: Result) -> str:
        """Take the answer of the statement that was under way, and find out what comes next."""
        assert self.step is not None
        self.is_blocked = False
        answer = self.step.answer(result)
        self.answers = (*self.answers, answer)
        self.step = None
        if result.sqlstate is None:
            self.step = self._next(result)
        return answer

    def _next(self, result: Result) -> StatementCall | None:
        try:
            return self._program.send(result)
        except StopIteration:
            return None
