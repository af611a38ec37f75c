"""What clients were told, compared with each other, with the database and with the partner's directory; pure.

An answer says in which states its export may have been at some moment between question and answer. Answers that
follow each other must be possible in that order, and what the database holds in the end comes last.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any

from exports.states import TRANSITIONS, CancellationOutcome, Role, Status

NO_ANSWER, REFUSED, CREATED, CHANGED, READ = "no answer", "Refused", "Created", "Changed", "Read"
"""What was said besides the outcomes of a cancellation."""
MISSING, STOPPING = "Missing", "Stopping"
"""States that are no status: no such export, and Running with a recorded request to stop."""
EXISTS = frozenset({*Status, STOPPING})


def _find_later(*, may_claim: bool) -> dict[str, set[str]]:
    """Return what can come after each state, itself included, unless a person settles or corrects it."""
    moves = {(Status.RUNNING, STOPPING), (STOPPING, Status.STOPPED), (STOPPING, Status.FAILED)}
    moves |= {(old or MISSING, new) for (old, new), roles in TRANSITIONS.items() if roles & {Role.API, Role.WORKER}}
    moves -= set() if may_claim else {(Status.QUEUED, Status.RUNNING)}
    later = {state: {state} for state in (MISSING, *EXISTS)}
    for _ in later:
        for reached in later.values():
            reached |= {new for old, new in moves if old in reached}
    return later


LATER, LATER_IN_ATTEMPT = _find_later(may_claim=True), _find_later(may_claim=False)
"""In the second, nothing is claimed: the number of attempts stands."""

AFTER_CANCEL: Mapping[str, frozenset[str]] = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: frozenset({Status.CANCELED}),
    CancellationOutcome.ALREADY_CANCELED: frozenset({Status.CANCELED}),
    CancellationOutcome.STOP_REQUESTED: frozenset({STOPPING}),
    CancellationOutcome.STOP_ALREADY_REQUESTED: frozenset({STOPPING}),
    CancellationOutcome.ALREADY_ENDED: frozenset({Status.REJECTED, Status.STOPPED, Status.FAILED}),
    CancellationOutcome.TOO_LATE: frozenset({Status.DELIVERING, Status.COMPLETED, Status.OUTCOME_UNKNOWN}),
}
"""The states of which each recorded outcome speaks."""


@dataclass(frozen=True, slots=True)
class Seen:
    """An export at some moment, as far as it is known."""

    states: frozenset[str] = EXISTS | {MISSING}
    attempts: int | None = None
    version: int | None = None
    place: str | None = None

    @classmethod
    def in_row(cls, row: Mapping[str, Any]) -> Seen:
        """Read the columns of an export, wherever they are shown."""
        state = STOPPING if row["stop_request_id"] and row["status"] == Status.RUNNING else row["status"]
        return cls(frozenset({state}), row["attempt_count"], row["version"], str(row["destination_id"]))

    def may_become(self, later: Seen) -> bool:
        """Tell whether the later one can follow this one, or be the same."""
        for old, new in ((self.attempts, later.attempts), (self.version, later.version)):
            if old is not None and new is not None and new < old:
                return False
        if None is not self.version == later.version and len({self.place, later.place} - {None}) > 1:
            return False
        reachable = LATER_IN_ATTEMPT if None is not self.attempts == later.attempts else LATER
        return any(reachable[state] & later.states for state in self.states)

    def __str__(self) -> str:
        known = {"attempts": self.attempts, "version": self.version, "destination": self.place}
        return ", ".join([" or ".join(sorted(self.states)), *(f"{k} {v}" for k, v in known.items() if v is not None)])


@dataclass(frozen=True, slots=True)
class Answer:
    """One answer to one try, in seconds of the clock that the database reads too.

    `request` is the id that makes several tries one request; a read has none.
    """

    verb: str
    job: str
    request: str
    asked_at: float
    answered_at: float
    said: str = NO_ANSWER
    seen: Seen = Seen()

    def __str__(self) -> str:
        return f"{self.verb} at {self.asked_at:.3f} was told {self.said} ({self.seen}) at {self.answered_at:.3f}"


@dataclass(frozen=True, slots=True)
class Row:
    """An export as the database holds it when everything has come to rest."""

    seen: Seen
    key: str = ""
    sha256: str | None = None


@dataclass(frozen=True, slots=True)
class Snapshot:
    """What there is in the end: exports by id, requests by id with word and time, files by destination and key."""

    exports: Mapping[str, Row]
    requests: Mapping[str, tuple[str, float]] = field(default_factory=dict)
    files: Mapping[tuple[str, str], str] = field(default_factory=dict)


def find_contradictions(answers: Iterable[Answer], snapshot: Snapshot) -> list[str]:
    """Return a sentence for each answer that cannot be true beside the others and what there is in the end."""
    by_job: dict[str, list[Answer]] = defaultdict(list)
    for answer in answers:
        by_job[answer.job].append(answer)
    found = [f"export {job}: {words}" for job, its in by_job.items() for words in _compare_answers(job, its, snapshot)]
    return [*found, *_compare_files(snapshot)]


def _compare_answers(job: str, tries: list[Answer], snapshot: Snapshot) -> Iterator[str]:
    """Yield what goes back in time, and what the records do not say."""
    # What a request is told may have been so since its first try, which nobody answered.
    since = {each.request: each.asked_at for each in sorted(tries, key=lambda each: -each.asked_at) if each.request}
    answers = sorted((each for each in tries if each.said != NO_ANSWER), key=lambda each: each.answered_at)
    for one, other in combinations(answers, 2):
        is_later = one.answered_at < since.get(other.request, other.asked_at)
        if is_later and not one.seen.may_become(other.seen):
            yield f"{one}, and later {other}"
    recorded = snapshot.exports[job].seen if job in snapshot.exports else Seen(frozenset({MISSING}))
    for answer in answers:
        if not answer.seen.may_become(recorded):
            yield f"{answer}, but recorded is {recorded}"
        word, recorded_at = snapshot.requests.get(answer.request, (REFUSED, 0.0))
        is_from_earlier_try = answer.said == REFUSED and recorded_at > answer.answered_at
        if answer.request and word != answer.said and not is_from_earlier_try:
            yield f"{answer}, but its record says {word}"


def _compare_files(snapshot: Snapshot) -> Iterator[str]:
    """Yield files of exports that were not delivered, and deliveries without their file."""
    may_be_there = set()
    for job, row in snapshot.exports.items():
        place = (str(row.seen.place), row.key)
        if row.seen.states & {Status.COMPLETED, Status.OUTCOME_UNKNOWN}:
            may_be_there.add(place)
        if Status.COMPLETED in row.seen.states and snapshot.files.get(place) != row.sha256:
            yield f"export {job} is Completed, but the partner has no such file"
    for place in snapshot.files.keys() - may_be_there:
        its = {job: str(row.seen) for job, row in snapshot.exports.items() if row.key == place[1]}
        yield f"the partner has a file of {place[1]}, but no export delivered it: {its}"
