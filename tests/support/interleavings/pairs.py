"""Which two things are done at once, from which rows: generated from the rules, so that none is forgotten."""

from collections.abc import Callable, Hashable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from itertools import combinations_with_replacement
from typing import Any

from tests.support.interleavings.actions import Action
from tests.support.interleavings.exports import Job
from tests.support.interleavings.orders import Interleaving
from tests.support.interleavings.other_rules import EXPECTED, LOOKS, slot_of
from tests.support.interleavings.possible import actions_on, twin
from tests.support.interleavings.rules import Call, View
from tests.support.interleavings.setups import SETUPS, Setup

Rows = Mapping[str, Any]
_ELSEWHERE: dict[str, Callable[[Call], set[str]]] = {
    "open_hold": lambda call: {f"hold of {call.destination}"},
    "take_outbox": lambda call: {call.message},
    "mark_published": lambda call: {call.message},
    "create_export": lambda call: {f"id {call.new}", f"key {call.key}"},
    **dict.fromkeys(LOOKS, lambda _: set()),
}
"""Statements that are about no existing export."""
_DECIDES = {"cancel": ("cancel_queued", "request_stop")}
"""The statements of a program that change an export."""
_WAITS_FOR_NOBODY = "append_evidence"
"""The program beside which nobody waits, so that it changes nothing for others how they end."""
_MAY_BE_REPEATED = frozenset({"cancel", "create_export"})
"""Programs whose caller sends the same again, with the same identity, when no answer came."""


@cache
def all_pairs() -> list[Interleaving]:
    """Return every two actions that can get in each other's way, once for each way in which they do."""
    found: dict[Hashable, Interleaving] = {}
    for setup in SETUPS.values():
        rows = setup.rows
        for one, other in _meetings_in(setup, rows):
            for pair in _pairs_of(setup, one, other):
                found.setdefault(_answers(rows, *pair.actions), pair)
    return list(found.values())


def _meetings_in(setup: Setup, rows: Rows) -> Iterator[tuple[Action, Action]]:
    """Yield two actions where one changes something, and the other waits for that or comes into its own by it."""
    actions = [action for action in actions_on(setup) if not action.is_edge]
    after = {action.name: _do(rows, action) for action in actions}
    touched = {action.name: _touches(setup.jobs, action) for action in actions}
    acts = {action.name for action in actions if after[action.name] != rows or _waits(rows, action)}

    def hinders(one: Action, other: Action) -> bool:
        changed = after[one.name]
        return changed != rows and (other.name in acts or _do(changed, other) != changed)

    for one, other in combinations_with_replacement(actions, 2):
        if touched[one.name] & touched[other.name] and (hinders(one, other) or hinders(other, one)):
            yield one, other


def _pairs_of(setup: Setup, one: Action, other: Action) -> Iterator[Interleaving]:
    waits = one is other or _WAITS_FOR_NOBODY not in {one.program, other.program}
    yield Interleaving(setup, (one, twin(other) if one is other else other), with_rollbacks=waits)
    if one is other and one.program in _MAY_BE_REPEATED:
        yield Interleaving(setup, (one, replace(one, name=f"{one.name}, repeated")))


def _answers(rows: Rows, one: Action, other: Action) -> Hashable:
    """Return what each of the two is answered when it comes first, and when it comes second."""
    is_one_export = one.call.target == other.call.target
    return frozenset(
        (
            action.name.partition(" (")[0] if is_one_export else action.name,
            _answer(rows, action),
            _answer(_do(rows, before), action),
        )
        for action, before in ((one, other), (other, one))
    )


def _answer(rows: Rows, action: Action) -> Hashable:
    return tuple(EXPECTED[statement].does(View(rows), action.call)[0] for statement in _decisive(action))


def _waits(rows: Rows, action: Action) -> bool:
    return bool(EXPECTED[action.statements[0]].wants(View(rows), action.call))


def _do(rows: Rows, action: Action) -> Rows:
    """Return the rows as an action leaves them."""
    for statement in _decisive(action):
        changes = EXPECTED[statement].does(View(rows), action.call)[1]
        rows = {**rows, **changes} if changes else rows
    return rows


def _decisive(action: Action) -> tuple[str, ...]:
    return _DECIDES.get(action.program, action.statements)


def _touches(jobs: Mapping[str, Job], action: Action) -> set[str]:
    """Return the rows, index entries and locks that an action may wait for or change."""
    return {row for statement in action.statements for row in _about(statement, action.call, jobs)}


def _about(statement: str, call: Call, jobs: Mapping[str, Job]) -> set[str]:
    if statement in _ELSEWHERE:
        return _ELSEWHERE[statement](call)
    found = {call.target}
    if statement == "claim":
        found.add(f"gate of {call.destination}")
    if statement == "record_cancellation":
        found.add(f"click {call.request}")
    if statement == "create_replacement":
        found.add(slot_of(call.target))
    original = jobs[call.target].original
    if original:
        found |= {slot_of(original)} | ({original} if statement == "authorize_delivery" else set())
    return found
