"""Runs schedules: sessions take turns, one step at a time, and whoever waits is seen to wait.

A schedule is a row of choices: which session takes its next step, or ends, and how. `explore` starts again from the
same rows with the last choice changed, until none is left. From a situation that an earlier schedule has been in it
tries no other choices again: what can follow is the same.
"""

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from exports.states import Role
from tests.support.interleavings.actions import Action, Actor
from tests.support.interleavings.bench import Connections
from tests.support.interleavings.locks import Transactions
from tests.support.interleavings.sessions import Result, wait_for_any
from tests.support.interleavings.setups import Setup

POLL_SECONDS = 0.001
SETTLE_SECONDS = 10.0
"""A statement that neither answers nor waits for this long hangs; the longest lock timeout of a login is 5 s."""

TRIES = 30
"""A machine that needs 0.3 s for three statements thirty times in a row is not testing anything."""

MOST_OTHER_ORDERS = 3

Choices = list[tuple[int, int]]
STEP, COMMIT, ROLLBACK = "step", "commit", "rollback"


@dataclass(frozen=True)
class Interleaving:
    """Who does what from which rows."""

    setup: Setup
    actions: tuple[Action, ...]
    texts: Mapping[str, str] = field(default_factory=dict)
    """Other texts than the registry's, by the statement's name: what a control has weakened."""
    login: Role | None = None
    """The login of every session; None: each statement's own."""
    with_rollbacks: bool = True
    lapses: bool = False
    """Whether leases lapse while somebody waits, before whoever is waited for ends."""

    def __str__(self) -> str:
        return f"{self.setup.name}: {' x '.join(action.name for action in self.actions)}"


@dataclass
class ScheduleOutcome:
    """What one schedule came to."""

    scenario: Interleaving
    trace: list[str] = field(default_factory=list)
    choices: Choices = field(default_factory=list)
    """At each turn: which option was taken, of how many."""
    differences: list[str] = field(default_factory=list)
    """Answers and waits other than those the rules lead to."""
    violations: list[str] = field(default_factory=list)
    """Rules of the audit that the rows violate."""
    was_too_slow: bool = False
    """Whether the lease lapsed before anybody waited, so that the schedule shows nothing."""

    @property
    def is_as_expected(self) -> bool:
        """Whether every answer, wait and row was the expected one, and every promise was kept."""
        return not self.differences and not self.violations

    def __str__(self) -> str:
        return f"{self.scenario}\n    {', '.join(self.trace)}\n    " + "\n    ".join(self.differences + self.violations)


class OtherOrder(Exception):  # noqa: N818 - says what happened
    """Sessions that waited for one row went on in another order than before: the server promises none."""


class ScheduleRun:
    """One schedule, from its rows to its judgment."""

    def __init__(self, bench: Connections, scenario: Interleaving, choices: Choices, known: set[str]) -> None:
        self._bench = bench
        self._choices = choices
        self._known = known
        self.outcome = ScheduleOutcome(scenario)
        self._actors = [self._actor(index, action) for index, action in enumerate(scenario.actions)]
        self._endings: list[str] = []
        """What each session that committed did and was answered."""
        self._expected = Transactions(scenario.setup.rows, [actor.name for actor in self._actors])

    def _actor(self, index: int, action: Action) -> Actor:
        scenario = self.outcome.scenario
        session = self._bench.session(index, scenario.login or action.role)
        return Actor("ABCD"[index], index, action, session, scenario.texts)

    def play(self) -> ScheduleOutcome:
        """Run the schedule to its end and judge what it left."""
        self._bench.lay_out(self.outcome.scenario.setup)
        while any(not actor.ended for actor in self._actors):
            options = self._options()
            if options:
                self._take(*options[self._choose(len(options))])
            self._settle(until_one_answers=not options)
        self._judge()
        return self.outcome

    def _options(self) -> list[tuple[Actor, str]]:
        free = [actor for actor in self._actors if not actor.ended and not actor.is_blocked]
        return [(actor, way) for actor in free for way in self._ways(actor)]

    def _ways(self, actor: Actor) -> list[str]:
        if actor.step is not None:
            return [STEP]
        seen = any(other.began and not other.ended for other in self._actors if other is not actor)
        return [COMMIT, ROLLBACK] if seen and self.outcome.scenario.with_rollbacks else [COMMIT]

    def _choose(self, count: int) -> int:
        turn = len(self.outcome.choices)
        if turn < len(self._choices):
            choice = self._choices[turn]
            if choice[0] >= count:
                raise OtherOrder
        else:
            situation = " ".join(map(str, (self._expected, *self._actors)))
            choice = (0, 1 if situation in self._known else count)
            self._known.add(situation)
        self.outcome.choices.append(choice)
        return choice[0]

    def _take(self, actor: Actor, way: str) -> None:
        if way == STEP:
            self._start(actor)
        else:
            self._end(actor, way)

    def _start(self, actor: Actor) -> None:
        assert actor.step is not None
        self.outcome.trace.append(f"{actor.name} {actor.step.statement}")
        self._expected.start(actor.name, actor.step)
        actor.send()

    def _lapse(self) -> None:
        self.outcome.trace.append("the lease lapses")
        self.outcome.was_too_slow |= not self._bench.lapse()
        self._expected.lapse()

    def _end(self, actor: Actor, way: str) -> None:
        if self.outcome.scenario.lapses and any(other.is_blocked for other in self._actors):
            self._lapse()
        self.outcome.trace.append(f"{actor.name} {way}")
        result = actor.session.finish(way.upper())
        if result.sqlstate is not None:
            self._note_difference(f"{actor.name} could not commit: {result.error}")
        committed = way == COMMIT and result.sqlstate is None
        self._expected.end(actor.name, commit=committed)
        if committed:
            self._endings.append(f"{actor.action.name}: {actor.answers}")
        actor.ended = True

    def _settle(self, *, until_one_answers: bool = False) -> None:
        """Let every statement under way come to its answer or to a wait, and hold both to the rules."""
        give_up_at = time.monotonic() + SETTLE_SECONDS
        while pending := [actor for actor in self._actors if actor.is_blocked]:
            assert time.monotonic() < give_up_at, f"{self.outcome}: nothing moves"
            answered = self._answered(pending)
            for actor, result in answered:
                self._receive(actor, result)
            if answered:
                until_one_answers = False
            elif not until_one_answers and self._all_wait(pending):
                break
        for actor in self._actors:
            if actor.is_blocked:
                self._expect_wait(actor)

    def _answered(self, pending: list[Actor]) -> list[tuple[Actor, Result]]:
        wait_for_any([actor.session for actor in pending], POLL_SECONDS)
        answers = [(actor, actor.session.receive()) for actor in pending]
        return [(actor, result) for actor, result in answers if result is not None]

    def _all_wait(self, pending: list[Actor]) -> bool:
        ours = {actor.session.pid for actor in self._actors}
        waits = self._bench.observer.waits([actor.session.pid for actor in pending])
        return all(blockers & ours for blockers in waits.values())

    def _expect_wait(self, actor: Actor) -> None:
        assert actor.step is not None
        if f"{actor.name} waits" not in self.outcome.trace:
            self.outcome.trace.append(f"{actor.name} waits")
        # PostgreSQL locks a row that it has waited for before it looks whether the row still fits, and keeps that lock.
        others = [other for other in self._actors if other is not actor and not other.ended]
        may_keep_a_row = any(f"{other.name} waits" in self.outcome.trace for other in others)
        if not may_keep_a_row and not self._expected.waits_for(actor.name, actor.step, surely=False):
            self._note_difference(f"{actor.name} waits in {actor.step.statement}, and nothing it needs is held")

    def _receive(self, actor: Actor, result: Result) -> None:
        step = actor.step
        assert step is not None
        holders = self._expected.waits_for(actor.name, step)
        # A refusal may come before the wait, and is a difference of its own below.
        if holders and result.sqlstate is None:
            self._note_difference(f"{actor.name} did not wait for {', '.join(sorted(holders))} in {step.statement}")
        expected, answer = self._expected.complete(actor.name, step), actor.receive(result)
        self.outcome.trace.append(f"{actor.name}: {answer}")
        if answer != expected:
            self._note_difference(f"{actor.name} was told {answer} by {step.statement}, expected was {expected}")
        self._go_on(actor)

    def _go_on(self, actor: Actor) -> None:
        """Take the turns that nobody can tell from no turn: a failed or empty transaction ends, a look follows."""
        if actor.session.has_failed:
            self._end(actor, ROLLBACK)
        elif actor.step is not None and actor.step.text is not None:
            self._start(actor)
        elif actor.step is None and not self._expected.open[actor.name].matters:
            self._end(actor, COMMIT)

    def _note_difference(self, words: str) -> None:
        # After the first the expectation has lost its footing; what it says then means nothing.
        if not self.outcome.differences:
            self.outcome.differences.append(words)

    def _judge(self) -> None:
        scenario = self.outcome.scenario
        ending = (scenario.setup.name, *sorted(self._endings), *scenario.texts.values())
        found, self.outcome.violations = self._bench.judge(ending)
        for name, expected in self._bench.facts(self._expected.committed).items():
            if not expected.items() <= found.get(name, {}).items():
                self._note_difference(f"{name} is {found.get(name)}, expected was {expected}")
        if strangers := found.keys() - self._expected.committed.keys() - {"newborn", "other newborn"}:
            self._note_difference(f"nobody was to create {strangers}")


def expect_all(bench: Connections, scenario: Interleaving, kind: str) -> None:
    """Run every schedule and expect of each what the rules lead to, and that it keeps every promise."""
    for outcome in explore(bench, scenario):
        bench.tally[f"{kind}: schedules"] += 1
        bench.tally[f"{kind}: schedules in which somebody waited"] += any("waits" in step for step in outcome.trace)
        assert outcome.is_as_expected, str(outcome)
    bench.tally[f"{kind}: scenarios"] += 1


def explore(bench: Connections, scenario: Interleaving) -> Iterator[ScheduleOutcome]:
    """Run the schedules of a scenario: every step and every way to end, in every situation that can come about."""
    choices: Choices = []
    known: set[str] = set()
    while True:
        outcome = _play(bench, scenario, choices, known)
        if outcome is not None:
            yield outcome
        taken = choices if outcome is None else outcome.choices
        while taken and taken[-1][0] + 1 >= taken[-1][1]:
            taken = taken[:-1]
        if not taken:
            return
        choices = [*taken[:-1], (taken[-1][0] + 1, taken[-1][1])]


def _play(bench: Connections, scenario: Interleaving, choices: Choices, known: set[str]) -> ScheduleOutcome | None:
    """Run one schedule; None when the server does not repeat the order in which it woke sessions before."""
    other_orders = 0
    for _ in range(TRIES):
        tried = set(known)
        try:
            outcome = ScheduleRun(bench, scenario, choices, tried).play()
        except OtherOrder:
            bench.start_over()
            other_orders += 1
            if other_orders == MOST_OTHER_ORDERS:
                return None
            continue
        except BaseException:
            bench.start_over()
            raise
        if not outcome.was_too_slow:
            known |= tried
            return outcome
    raise AssertionError(f"{scenario}: the lease lapsed too early {TRIES} times")
