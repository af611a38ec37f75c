"""The transactions that the interleaving tests run, with their parameters and result codes."""

from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from functools import cache
from typing import Any

from exports.actions.request_cancellation import decide
from exports.models import ExportJob
from exports.sql import STATEMENTS
from exports.states import CancellationOutcome, Role, Status
from tests.support.database.parameters import DEFAULTS
from tests.support.interleavings.exports import ABOUT_TO_PUBLISH, MAX_ATTEMPTS, uid
from tests.support.interleavings.rules import APPLIED, MISSING, REFUSED, SEEN, TAKEN, Call
from tests.support.interleavings.sessions import Result, Session
from tests.support.interleavings.statement_models import MODELS

SWEEP_AFTER_SECONDS = 1800
"""How long a queued export waits before the sweeper sends another wake-up message for it.

In the test data, each export's last wake-up message is either one minute or three hours old.
"""

WOKEN_BEFORE = "woken before the moment given"
"""A placeholder for an SQL parameter. `compose()` replaces it with a timestamp 30 seconds in the past."""


@cache
def parameters(call: Call, index: int) -> dict[str, Any]:
    """Return a value for every parameter of the SQL statements: the defaults, and what the model depends on.

    `index` identifies the database session, and is used to give each session a unique worker name.
    """
    return DEFAULTS | _identities(call) | _actors(call, index) | _values(call) | _texts(call) | _found(call)


def _identities(call: Call) -> dict[str, Any]:
    return {
        "job_id": None if call.anyone else uid(call.new or call.target),
        "tenant_id": uid(call.tenant),
        "attempt_id": uid(call.attempt),
        "expired_attempt_id": uid(call.attempt),
        "request_id": uid(call.request),
        "destination_id": uid(call.destination),
        "original_job_id": uid(call.target),
        "contract_id": uid("contract"),
        "message_ids": [uid(call.message)],
    }


def _actors(call: Call, index: int) -> dict[str, Any]:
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
        "evidence_count": call.evidence_count,
        "outcome": call.outcome or call.to.value,
        "resolution": call.to.value,
        "corrected_status": call.to.value,
        "recorded_status": call.recorded.value,
        "failure_reason": call.reason and call.reason.value,
        "allow_same_user": call.allow_same_user,
        "deadline_seconds": call.deadline_seconds,
        "woken_before": WOKEN_BEFORE,
    }


def _texts(call: Call) -> dict[str, Any]:
    return {
        "detail": ABOUT_TO_PUBLISH
        if call.evidence.startswith(ABOUT_TO_PUBLISH)
        else f"{call.to.value}: {call.evidence}",
        "explanation": call.evidence,
        "evidence_summary": call.evidence,
        "evidence_ref": call.evidence,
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
"""The SQL query that checks whether a cancellation request with the same ID has already been recorded."""
UNIQUE_VIOLATION = "23505"


@dataclass(frozen=True, slots=True)
class StatementCall:
    """One call of an SQL statement: the statement's name and its arguments.

    Some read queries are not registered statements. For those, `text` contains the SQL.
    """

    statement: str
    call: Call
    text: str | None = None

    def code(self, result: Result) -> str:
        """Convert the database's response to a short string.

        Tests compare this string with the reference model's prediction.
        """
        if result.sqlstate is not None:
            return TAKEN if result.sqlstate == UNIQUE_VIOLATION else f"error {result.sqlstate}: {result.error}"
        return _RESULT_CODES.get(self.statement, _applied)(result.rows, self.call)


Rows = list[tuple[str | None, ...]]
Program = Generator[StatementCall, "Result"]
ProgramFactory = Callable[["Call"], Program]


def single(statement: str) -> ProgramFactory:
    """Return a generator function for a transaction that runs a single SQL statement."""

    def program(call: Call) -> Program:
        yield StatementCall(statement, call)

    return program


def cancel(call: Call) -> Program:
    """Yield the SQL statements that handle a request to cancel an export.

    The outcome of the request is chosen by the application's real `decide()` function.
    """
    locked = yield StatementCall("lock_for_cancellation", call)
    if len(locked.rows) != 1:
        return
    if (yield StatementCall("look up the request", call, LOOK_UP)).rows:
        return
    job = _row(locked.rows[0])
    outcome = decide(Status(job.status), stop_requested=job.stop_request_id is not None)
    if outcome in _CHANGES and not (yield StatementCall(_CHANGES[outcome], call)).rows:
        return  # the model reports the refused write as a difference
    found = (job.status, job.attempt_id, job.attempt_count, job.delivery_authorized_at)
    yield StatementCall("record_cancellation", replace(call, outcome=outcome.value, found=found))


_CHANGES = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: "cancel_queued",
    CancellationOutcome.STOP_REQUESTED: "request_stop",
}


def dispatch(call: Call) -> Program:
    """Yield the SQL statements that the dispatcher runs before and after it publishes a message to the broker."""
    taken = yield StatementCall("take_outbox", call)
    if (str(uid(call.message)),) in {row[:1] for row in taken.rows}:
        yield StatementCall("mark_published", call)


PROGRAMS: dict[str, tuple[Role, ProgramFactory, tuple[str, ...]]] = {
    "cancel": (Role.API, cancel, ("lock_for_cancellation", "cancel_queued", "request_stop", "record_cancellation")),
    "dispatch": (Role.DISPATCHER, dispatch, ("take_outbox", "mark_published")),
}
"""The transactions that consist of several SQL statements, by name.

Each value is a tuple: (database role, generator function, names of the SQL statements).
"""


def statements_of(program: str) -> tuple[str, ...]:
    """Return the names of the SQL statements that the transaction named `program` can run."""
    return PROGRAMS[program][2] if program in PROGRAMS else (program,)


def _row(columns: tuple[Any, ...]) -> Any:
    """Build an ExportJob from the columns that lock_for_cancellation returns."""
    model: Any = ExportJob
    return model(*columns)


def _applied(rows: Rows, _: Call) -> str:
    return {0: REFUSED, 1: APPLIED}.get(len(rows), f"{len(rows)} rows")


def _first_value(rows: Rows, _: Call) -> str:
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


_RESULT_CODES: dict[str, Callable[[Rows, Call], str]] = {
    "authorize_delivery": _first_value,
    "claim": _first_value,
    "record_publishing": _first_value,
    "lock_for_cancellation": _found_job,
    "look up the request": _seen,
    "sweep": _swept,
    "wake_waiting": _swept,
    "take_outbox": _handled,
    "mark_published": _handled,
}


_COMPOSED: dict[tuple[str, Call, int], str] = {}
"""A cache of SQL statements with their parameters inlined. Many interleavings run the same statements."""


def compose(session: Session, text: str, call: Call, index: int) -> str:
    """Return a statement with its parameter values inlined."""
    if (text, call, index) not in _COMPOSED:
        _COMPOSED[text, call, index] = session.compose(text, parameters(call, index))
    half_a_minute_ago = datetime.now(tz=UTC) - timedelta(seconds=30)
    return _COMPOSED[text, call, index].replace(WOKEN_BEFORE, half_a_minute_ago.isoformat())


@dataclass(frozen=True, slots=True)
class Action:
    """A named database transaction that an interleaving test runs with specific arguments."""

    name: str
    program: str
    call: Call
    is_edge: bool = False
    """Whether this transaction tests an edge case, such as a wrong tenant or a stale attempt.

    Edge cases are left out of the generated pairs of concurrent transactions.
    """

    @property
    def role(self) -> Role:
        """The database role under which this transaction runs."""
        return PROGRAMS[self.program][0] if self.program in PROGRAMS else MODELS[self.program].role

    @property
    def statements(self) -> tuple[str, ...]:
        """The names of the SQL statements that this transaction can run."""
        return statements_of(self.program)

    def begin(self) -> Program:
        """Return a new generator that yields this transaction's SQL statements."""
        return (PROGRAMS[self.program][1] if self.program in PROGRAMS else single(self.program))(self.call)


@dataclass
class Actor:
    """A participant in an interleaving test. Each actor runs a transaction in its own database session."""

    name: str
    index: int
    action: Action
    session: Session
    texts: Mapping[str, str]
    step: StatementCall | None = None
    """The SQL statement that this actor is running or will run next."""
    codes: tuple[str, ...] = ()
    is_blocked: bool = False
    """Whether a statement has been sent and has not returned yet."""
    began: bool = False
    ended: bool = False

    def __post_init__(self) -> None:
        self._program = self.action.begin()
        self.step = next(self._program)

    def __str__(self) -> str:
        return f"{self.name} {self.codes} {self.is_blocked} {self.ended}"

    def send(self) -> None:
        """Send the transaction's next SQL statement. The first statement is preceded by BEGIN."""
        assert self.step is not None
        text = self.step.text or self.texts.get(self.step.statement) or STATEMENTS[self.step.statement].text
        statement = compose(self.session, text, self.step.call, self.index)
        self.session.send(statement if self.began else f"BEGIN; {statement}")
        self.began = self.is_blocked = True

    def receive(self, result: Result) -> str:
        """Process the result of the current SQL statement, and return the result code.

        If the statement succeeded, advance the transaction to its next statement.
        """
        assert self.step is not None
        self.is_blocked = False
        code = self.step.code(result)
        self.codes = (*self.codes, code)
        self.step = None
        if result.sqlstate is None:
            self.step = self._next(result)
        return code

    def _next(self, result: Result) -> StatementCall | None:
        try:
            return self._program.send(result)
        except StopIteration:
            return None
