"""Runs concurrent transactions on a real database in every possible order.

The results are compared with the predictions of an in-memory model.

Each order is called a schedule. In each step of a schedule, one session runs its next statement,
commits, or rolls back. `explore` searches the schedules depth-first and skips states that it has
already visited.
"""

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from exports.states import Role
from tests.support.interleavings.actions import Action, Actor
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.locks import Transactions
from tests.support.interleavings.sessions import Result, wait_for_any
from tests.support.interleavings.setups import Setup

POLL_SECONDS = 0.001
STEP_TIMEOUT_SECONDS = 10.0
"""How long the test waits for an SQL statement to return or to become blocked by a lock."""

MAX_TRIES = 30
"""The maximum number of times to run one interleaving test.

Retries are needed because a short lease can expire too early on a busy machine.
"""

MAX_REPLAYS = 3

Choices = list[tuple[int, int]]
STEP = "step"
COMMIT = "commit"
ROLLBACK = "rollback"


@dataclass(frozen=True)
class Interleaving:
    """A concurrency test scenario, consisting of an initial database state and the transactions to run."""

    setup: Setup
    actions: tuple[Action, ...]
    texts: Mapping[str, str] = field(default_factory=dict)
    """Replacement SQL, keyed by statement name.

    A test can supply deliberately broken SQL to verify that the defect is detected.
    """
    role: Role | None = None
    """The database role for all sessions. If None, each transaction uses the role that it has in production."""
    with_rollbacks: bool = True
    expires: bool = False
    """Whether the scenario lets an export's lease expire while a session is waiting for a lock."""

    def __str__(self) -> str:
        return f"{self.setup.name}: {' x '.join(action.name for action in self.actions)}"


@dataclass
class ScheduleOutcome:
    """The result of running one interleaving.

    It lists the steps that ran, and any differences between the real database and the simulated database.
    """

    scenario: Interleaving
    trace: list[str] = field(default_factory=list)
    choices: Choices = field(default_factory=list)
    """A `(chosen option, number of options)` pair for each step of this run."""
    differences: list[str] = field(default_factory=list)
    """The ways in which the real database behaved differently from the Python model.

    The comparison covers statement results, lock waits and rows.
    """
    violations: list[str] = field(default_factory=list)
    """The invariant violations that the database audit found after the test run."""
    was_too_slow: bool = False
    """Whether the test ran too slowly to be conclusive.

    A lease was meant to expire while a session was waiting for a lock, but it expired before the wait
    began.
    """

    @property
    def is_as_expected(self) -> bool:
        """Whether the database behaved as the model predicted and all invariants held."""
        return not self.differences and not self.violations

    def __str__(self) -> str:
        return f"{self.scenario}\n    {', '.join(self.trace)}\n    " + "\n    ".join(self.differences + self.violations)


class WakeOrderError(Exception):
    """Raised when a test cannot repeat the order in which SQL statements ran in an earlier run.

    This happens when several sessions are waiting for a lock and PostgreSQL unblocks them in a different
    order this time.
    """


class ScheduleRun:
    """One run of concurrent transactions in a particular order.

    The transactions are applied both to the real database and to an in-memory model of it.
    """

    def __init__(self, harness: Harness, scenario: Interleaving, choices: Choices, known: set[str]) -> None:
        self._bench = harness
        self._choices = choices
        self._known = known
        self.outcome = ScheduleOutcome(scenario)
        self._actors = [self._actor(index, action) for index, action in enumerate(scenario.actions)]
        self._endings: list[str] = []
        """A summary of each committed transaction: the name of its action and the result codes of its statements."""
        self._expected = Transactions(scenario.setup.rows, [actor.name for actor in self._actors])

    def _actor(self, index: int, action: Action) -> Actor:
        scenario = self.outcome.scenario
        session = self._bench.session(index, scenario.role or action.role)
        return Actor("ABCD"[index], index, action, session, scenario.texts)

    def play(self) -> ScheduleOutcome:
        """Run the concurrent transactions in the order given by `choices`, and verify the resulting rows."""
        self._bench.load(self.outcome.scenario.setup)
        while any(not actor.ended for actor in self._actors):
            options = self._options()
            if options:
                self._take(*options[self._choose(len(options))])
            self._wait_for_statements(until_response=not options)
        self._verify()
        return self.outcome

    def _options(self) -> list[tuple[Actor, str]]:
        free = [actor for actor in self._actors if not actor.ended and not actor.is_blocked]
        return [(actor, operation) for actor in free for operation in self._operations(actor)]

    def _operations(self, actor: Actor) -> list[str]:
        if actor.step is not None:
            return [STEP]
        seen = any(other.began and not other.ended for other in self._actors if other is not actor)
        return [COMMIT, ROLLBACK] if seen and self.outcome.scenario.with_rollbacks else [COMMIT]

    def _choose(self, count: int) -> int:
        turn = len(self.outcome.choices)
        if turn < len(self._choices):
            choice = self._choices[turn]
            if choice[0] >= count:
                raise WakeOrderError
        else:
            state = " ".join(map(str, (self._expected, *self._actors)))
            choice = (0, 1 if state in self._known else count)
            self._known.add(state)
        self.outcome.choices.append(choice)
        return choice[0]

    def _take(self, actor: Actor, operation: str) -> None:
        if operation == STEP:
            self._start(actor)
        else:
            self._end(actor, operation)

    def _start(self, actor: Actor) -> None:
        assert actor.step is not None
        self.outcome.trace.append(f"{actor.name} {actor.step.statement}")
        self._expected.start(actor.name, actor.step)
        actor.send()

    def _expire(self) -> None:
        self.outcome.trace.append("the lease expires")
        self.outcome.was_too_slow |= not self._bench.expire()
        self._expected.expire()

    def _end(self, actor: Actor, operation: str) -> None:
        if self.outcome.scenario.expires and any(other.is_blocked for other in self._actors):
            self._expire()
        self.outcome.trace.append(f"{actor.name} {operation}")
        result = actor.session.finish(operation.upper())
        if result.sqlstate is not None:
            self._note_difference(f"{actor.name} could not commit: {result.error}")
        committed = operation == COMMIT and result.sqlstate is None
        self._expected.end_transaction(actor.name, commit=committed)
        if committed:
            self._endings.append(f"{actor.action.name}: {actor.codes}")
        actor.ended = True

    def _wait_for_statements(self, *, until_response: bool = False) -> None:
        """Wait until each running SQL statement has returned or is blocked.

        Check that each result matches the in-memory model of the database.
        """
        deadline = time.monotonic() + STEP_TIMEOUT_SECONDS
        while pending := [actor for actor in self._actors if actor.is_blocked]:
            assert time.monotonic() < deadline, f"{self.outcome}: no progress"
            responses = self._poll(pending)
            for actor, result in responses:
                self._receive(actor, result)
            if responses:
                until_response = False
            elif not until_response and self._all_wait(pending):
                break
        for actor in self._actors:
            if actor.is_blocked:
                self._expect_wait(actor)

    def _poll(self, pending: list[Actor]) -> list[tuple[Actor, Result]]:
        wait_for_any([actor.session for actor in pending], POLL_SECONDS)
        codes = [(actor, actor.session.receive()) for actor in pending]
        return [(actor, result) for actor, result in codes if result is not None]

    def _all_wait(self, pending: list[Actor]) -> bool:
        ours = {actor.session.pid for actor in self._actors}
        waits = self._bench.observer.waits([actor.session.pid for actor in pending])
        return all(blockers & ours for blockers in waits.values())

    def _expect_wait(self, actor: Actor) -> None:
        assert actor.step is not None
        if f"{actor.name} waits" not in self.outcome.trace:
            self.outcome.trace.append(f"{actor.name} waits")
        # After a wait, PostgreSQL locks the row before it rechecks the condition, and keeps the lock either way.
        others = [other for other in self._actors if other is not actor and not other.ended]
        may_keep_a_row = any(f"{other.name} waits" in self.outcome.trace for other in others)
        if not may_keep_a_row and not self._expected.waits_for(actor.name, actor.step, certain_only=False):
            self._note_difference(f"{actor.name} waits in {actor.step.statement}, and nothing it needs is held")

    def _receive(self, actor: Actor, result: Result) -> None:
        step = actor.step
        assert step is not None
        holders = self._expected.waits_for(actor.name, step)
        # An error can occur before the lock wait. The result comparison below covers that case.
        if holders and result.sqlstate is None:
            self._note_difference(f"{actor.name} did not wait for {', '.join(sorted(holders))} in {step.statement}")
        expected = self._expected.complete(actor.name, step)
        code = actor.receive(result)
        self.outcome.trace.append(f"{actor.name}: {code}")
        if code != expected:
            self._note_difference(f"{actor.name} got {code} from {step.statement}, expected {expected}")
        self._advance(actor)

    def _advance(self, actor: Actor) -> None:
        """Run a transaction's next step right away, if the timing of that step cannot affect the result.

        This applies in three cases:

        - The step is a plain read.
        - The step is a rollback, and the transaction has failed.
        - The step is a commit, and the transaction does not affect other sessions.
        """
        if actor.session.has_failed:
            self._end(actor, ROLLBACK)
        elif actor.step is not None and actor.step.text is not None:
            self._start(actor)
        elif actor.step is None and not self._expected.open[actor.name].affects_others:
            self._end(actor, COMMIT)

    def _note_difference(self, message: str) -> None:
        # After the first difference, the model's predictions are meaningless.
        if not self.outcome.differences:
            self.outcome.differences.append(message)

    def _verify(self) -> None:
        scenario = self.outcome.scenario
        ending = (scenario.setup.name, *sorted(self._endings), *scenario.texts.values())
        found, self.outcome.violations = self._bench.inspect(ending)
        for name, expected in self._bench.facts(self._expected.committed).items():
            if not expected.items() <= found.get(name, {}).items():
                self._note_difference(f"{name} is {found.get(name)}, expected {expected}")
        if unexpected := found.keys() - self._expected.committed.keys() - {"new export", "other new export"}:
            self._note_difference(f"unexpected exports: {unexpected}")


def expect_all(harness: Harness, scenario: Interleaving, kind: str) -> None:
    """Run a scenario's transactions in every possible order, and assert that the results match the model.

    The runs are counted in the test summary under the label `kind`.
    """
    for outcome in explore(harness, scenario):
        harness.counters[f"{kind}: schedules"] += 1
        harness.counters[f"{kind}: schedules with a lock wait"] += any("waits" in step for step in outcome.trace)
        assert outcome.is_as_expected, str(outcome)
    harness.counters[f"{kind}: scenarios"] += 1


def explore(harness: Harness, scenario: Interleaving) -> Iterator[ScheduleOutcome]:
    """Run a scenario's concurrent transactions in every distinct order, and yield the outcome of each run."""
    choices: Choices = []
    known: set[str] = set()
    while True:
        outcome = _play(harness, scenario, choices, known)
        if outcome is not None:
            yield outcome
        taken = choices if outcome is None else outcome.choices
        while taken and taken[-1][0] + 1 >= taken[-1][1]:
            taken = taken[:-1]
        if not taken:
            return
        choices = [*taken[:-1], (taken[-1][0] + 1, taken[-1][1])]


def _play(harness: Harness, scenario: Interleaving, choices: Choices, known: set[str]) -> ScheduleOutcome | None:
    """Run the concurrent transactions in the order given by `choices`, and return the outcome.

    If PostgreSQL unblocks the sessions in a different order, start again. If this happens `MAX_REPLAYS`
    times, return None.
    """
    other_orders = 0
    for _ in range(MAX_TRIES):
        tried = set(known)
        try:
            outcome = ScheduleRun(harness, scenario, choices, tried).play()
        except WakeOrderError:
            harness.reset()
            other_orders += 1
            if other_orders == MAX_REPLAYS:
                return None
            continue
        except BaseException:
            harness.reset()
            raise
        if not outcome.was_too_slow:
            known |= tried
            return outcome
    raise AssertionError(f"{scenario}: the lease expired too early {MAX_TRIES} times")
