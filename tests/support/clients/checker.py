"""A consistency checker for the HTTP responses, database rows and delivered files of a test run.

Each response shows which states an export could have been in during the request. The checker searches
for a valid sequence of states that fits all the responses, in order. The last state must match the
export's state in the database.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any

from exports.states import TRANSITIONS, CancellationOutcome, Role, Status

NO_RESPONSE = "no response"
REFUSED = "Refused"
CREATED = "Created"
CHANGED = "Changed"
READ = "Read"
"""These five constants are the possible results of a test client's HTTP request.

The result of a cancellation request can also be a `CancellationOutcome` value.
"""
MISSING = "Missing"
STOPPING = "Stopping"
"""Two extra export statuses, which `Status` does not define.

`MISSING`: The export does not exist.
`STOPPING`: The export is running and has a pending stop request.
"""
EXISTS = frozenset({*Status, STOPPING})


def _find_reachable(*, may_claim: bool) -> dict[str, set[str]]:
    """Map each export state to all the states that can follow it, including the state itself.

    Transitions made by reconciliation or correction are excluded.
    """
    moves = {(Status.RUNNING, STOPPING), (STOPPING, Status.STOPPED), (STOPPING, Status.FAILED)}
    moves |= {(old or MISSING, new) for (old, new), roles in TRANSITIONS.items() if roles & {Role.API, Role.WORKER}}
    moves -= set() if may_claim else {(Status.QUEUED, Status.RUNNING)}
    later = {state: {state} for state in (MISSING, *EXISTS)}
    for _ in later:
        for reached in later.values():
            reached |= {new for old, new in moves if old in reached}
    return later


REACHABLE = _find_reachable(may_claim=True)
REACHABLE_IN_ATTEMPT = _find_reachable(may_claim=False)
"""Maps each export state to the states that can follow it without a new export attempt."""

AFTER_CANCEL: Mapping[str, frozenset[str]] = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: frozenset({Status.CANCELED}),
    CancellationOutcome.ALREADY_CANCELED: frozenset({Status.CANCELED}),
    CancellationOutcome.STOP_REQUESTED: frozenset({STOPPING}),
    CancellationOutcome.STOP_ALREADY_REQUESTED: frozenset({STOPPING}),
    CancellationOutcome.ALREADY_ENDED: frozenset({Status.REJECTED, Status.STOPPED, Status.FAILED}),
    CancellationOutcome.TOO_LATE: frozenset({Status.DELIVERING, Status.COMPLETED, Status.OUTCOME_UNKNOWN}),
}
"""Maps each cancellation outcome to the states that the export can be in when the outcome is reported."""


@dataclass(frozen=True, slots=True)
class Observation:
    """An export's state as a test observed it at one moment. Fields that were not observed are None."""

    states: frozenset[str] = EXISTS | {MISSING}
    attempts: int | None = None
    version: int | None = None
    destination: str | None = None

    @classmethod
    def from_row(cls, row: Mapping[str, Any]) -> Observation:
        """Build an observation from an export's database row or API representation."""
        state = STOPPING if row["stop_request_id"] and row["status"] == Status.RUNNING else row["status"]
        return cls(frozenset({state}), row["attempt_count"], row["version"], str(row["destination_id"]))

    def may_become(self, later: Observation) -> bool:
        """Return whether an export could go from this state to the state in the `later` observation."""
        for old, new in ((self.attempts, later.attempts), (self.version, later.version)):
            if old is not None and new is not None and new < old:
                return False
        if (
            self.version is not None
            and self.version == later.version
            and len({self.destination, later.destination} - {None}) > 1
        ):
            return False
        is_same_attempt = self.attempts is not None and self.attempts == later.attempts
        reachable = REACHABLE_IN_ATTEMPT if is_same_attempt else REACHABLE
        return any(reachable[state] & later.states for state in self.states)

    def __str__(self) -> str:
        known = {"attempts": self.attempts, "version": self.version, "destination": self.destination}
        return ", ".join([" or ".join(sorted(self.states)), *(f"{k} {v}" for k, v in known.items() if v is not None)])


@dataclass(frozen=True, slots=True)
class Response:
    """The response to one HTTP request. If the request is retried, each retry has its own `Response`.

    Attributes:
        request: The request's idempotency key. Empty for reads.
        sent_at: When the request was sent, as a Unix timestamp. The database uses the same clock.
        received_at: When the response arrived, on the same clock.
    """

    action: str
    job: str
    request: str
    sent_at: float
    received_at: float
    result: str = NO_RESPONSE
    observed: Observation = Observation()

    def __str__(self) -> str:
        return f"{self.action} at {self.sent_at:.3f} received {self.result} ({self.observed}) at {self.received_at:.3f}"


@dataclass(frozen=True, slots=True)
class Row:
    """The final database state of an export."""

    observed: Observation
    key: str = ""
    sha256: str | None = None


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The state of the database and of the delivered files at the end of a test.

    Attributes:
        exports: Each export's row, keyed by export ID.
        requests: Each request's result and time, keyed by request ID.
        files: Each file's hash, keyed by `(destination, delivery key)`.
    """

    exports: Mapping[str, Row]
    requests: Mapping[str, tuple[str, float]] = field(default_factory=dict)
    files: Mapping[tuple[str, str], str] = field(default_factory=dict)


def find_contradictions(responses: Iterable[Response], snapshot: Snapshot) -> list[str]:
    """Return a message for each HTTP response that contradicts another response or the final database state."""
    by_job: dict[str, list[Response]] = defaultdict(list)
    for response in responses:
        by_job[response.job].append(response)
    found = [
        f"export {job}: {message}"
        for job, matching in by_job.items()
        for message in _compare_responses(job, matching, snapshot)
    ]
    return [*found, *_compare_files(snapshot)]


def _compare_responses(job: str, tries: list[Response], snapshot: Snapshot) -> Iterator[str]:
    """Check that the HTTP responses about one export agree with each other and with the database.

    Yield a message for each contradiction.
    """
    # A retry's response can describe any moment since the first attempt was sent.
    first_sent_at = {
        each.request: each.sent_at for each in sorted(tries, key=lambda each: -each.sent_at) if each.request
    }
    responses = sorted((each for each in tries if each.result != NO_RESPONSE), key=lambda each: each.received_at)
    for one, other in combinations(responses, 2):
        is_later = one.received_at < first_sent_at.get(other.request, other.sent_at)
        if is_later and not one.observed.may_become(other.observed):
            yield f"{one}, and later {other}"
    recorded = snapshot.exports[job].observed if job in snapshot.exports else Observation(frozenset({MISSING}))
    for response in responses:
        if not response.observed.may_become(recorded):
            yield f"{response}, but the database has {recorded}"
        result, recorded_at = snapshot.requests.get(response.request, (REFUSED, 0.0))
        # An unanswered try can take effect at any later time, such as just after its retry was refused.
        is_retry = first_sent_at.get(response.request, response.sent_at) < response.sent_at
        is_from_earlier_try = is_retry and response.result == REFUSED and recorded_at > response.sent_at
        if response.request and result != response.result and not is_from_earlier_try:
            yield f"{response}, but the recorded result is {result}"


def _compare_files(snapshot: Snapshot) -> Iterator[str]:
    """Yield a message for each unexpected file, and for each completed export whose file is missing."""
    allowed = set()
    for job, row in snapshot.exports.items():
        location = (str(row.observed.destination), row.key)
        if row.observed.states & {Status.COMPLETED, Status.OUTCOME_UNKNOWN}:
            allowed.add(location)
        if Status.COMPLETED in row.observed.states and snapshot.files.get(location) != row.sha256:
            yield f"export {job} is Completed, but the partner has no such file"
    for location in snapshot.files.keys() - allowed:
        matching = {job: str(row.observed) for job, row in snapshot.exports.items() if row.key == location[1]}
        yield f"the partner has a file of {location[1]}, but no export delivered it: {matching}"
