"""Generate a concurrency test scenario for each pair of transactions that can conflict."""

from collections.abc import Callable, Hashable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from itertools import combinations_with_replacement
from typing import Any

from tests.support.interleavings.action_generator import by_second_caller, generate_actions
from tests.support.interleavings.actions import Action
from tests.support.interleavings.explorer import Interleaving
from tests.support.interleavings.exports import Job
from tests.support.interleavings.rules import Call, View
from tests.support.interleavings.setups import SETUPS, Setup
from tests.support.interleavings.statement_models import MODELS, READS, slot_of

Rows = Mapping[str, Any]
_OTHER_RESOURCES: dict[str, Callable[[Call], set[str]]] = {
    "open_hold": lambda call: {f"hold of {call.destination}"},
    "take_outbox": lambda call: {call.message},
    "mark_published": lambda call: {call.message},
    "create_export": lambda call: {f"id {call.new}", f"key {call.key}"},
    **dict.fromkeys(READS, lambda _: set()),
}
"""Maps each SQL statement to the locks that it may take, excluding locks on existing exports.

Each value is a function that takes a `Call` and returns the names of the locked rows and unique keys.
"""
_DECIDES = {"cancel": ("cancel_queued", "request_stop")}
"""The SQL statements that can change an export, keyed by the name of a multi-statement transaction."""
_NON_BLOCKING = "append_evidence"
"""The name of the `append_evidence` transaction, which never blocks other kinds of transactions.

A scenario that pairs it with a different action is tested without rollbacks.
"""
_MAY_BE_REPEATED = frozenset({"cancel", "create_export"})
"""The transactions that a client might send twice with the same ID.

A client repeats a request when the first response is lost.
"""


@cache
def all_pairs() -> list[Interleaving]:
    """Return test scenarios of two concurrent actions, one scenario for each distinct kind of conflict."""
    found: dict[Hashable, Interleaving] = {}
    for setup in SETUPS.values():
        rows = setup.rows
        for one, other in _find_conflicts(setup, rows):
            for pair in _pairs_of(setup, one, other):
                found.setdefault(_conflict_key(rows, *pair.actions), pair)
    return list(found.values())


def _find_conflicts(setup: Setup, rows: Rows) -> Iterator[tuple[Action, Action]]:
    """Yield the pairs of transactions that can conflict.

    Two transactions conflict if either one can block the other or change the result of the other.
    """
    actions = [action for action in generate_actions(setup) if not action.is_edge]
    after = {action.name: _apply(rows, action) for action in actions}
    touched = {action.name: _touches(setup.jobs, action) for action in actions}
    acts = {action.name for action in actions if after[action.name] != rows or _waits(rows, action)}

    def affects(one: Action, other: Action) -> bool:
        changed = after[one.name]
        return changed != rows and (other.name in acts or _apply(changed, other) != changed)

    for one, other in combinations_with_replacement(actions, 2):
        if touched[one.name] & touched[other.name] and (affects(one, other) or affects(other, one)):
            yield one, other


def _pairs_of(setup: Setup, one: Action, other: Action) -> Iterator[Interleaving]:
    waits = one is other or _NON_BLOCKING not in {one.program, other.program}
    yield Interleaving(setup, (one, by_second_caller(other) if one is other else other), with_rollbacks=waits)
    if one is other and one.program in _MAY_BE_REPEATED:
        yield Interleaving(setup, (one, replace(one, name=f"{one.name}, repeated")))


def _conflict_key(rows: Rows, one: Action, other: Action) -> Hashable:
    """Return a key for grouping equivalent pairs of transactions.

    The key includes the expected result of each transaction when it runs first and when it runs second.
    """
    is_one_export = one.call.target == other.call.target
    return frozenset(
        (
            action.name.partition(" (")[0] if is_one_export else action.name,
            _expected_results(rows, action),
            _expected_results(_apply(rows, before), action),
        )
        for action, before in ((one, other), (other, one))
    )


def _expected_results(rows: Rows, action: Action) -> Hashable:
    return tuple(MODELS[statement].apply(View(rows), action.call)[0] for statement in _decisive(action))


def _waits(rows: Rows, action: Action) -> bool:
    return bool(MODELS[action.statements[0]].required_locks(View(rows), action.call))


def _apply(rows: Rows, action: Action) -> Rows:
    """Apply a transaction to the rows of the in-memory model, and return the resulting rows."""
    for statement in _decisive(action):
        changes = MODELS[statement].apply(View(rows), action.call)[1]
        rows = {**rows, **changes} if changes else rows
    return rows


def _decisive(action: Action) -> tuple[str, ...]:
    return _DECIDES.get(action.program, action.statements)


def _touches(jobs: Mapping[str, Job], action: Action) -> set[str]:
    """Return the resources (rows, index entries and locks) that an action may use."""
    return {row for statement in action.statements for row in _resources_of(statement, action.call, jobs)}


def _resources_of(statement: str, call: Call, jobs: Mapping[str, Job]) -> set[str]:
    if statement in _OTHER_RESOURCES:
        return _OTHER_RESOURCES[statement](call)
    found = {call.target}
    if statement == "claim":
        found.add(f"gate of {call.destination}")
    if statement == "record_cancellation":
        found.add(f"request {call.request}")
    if statement == "create_replacement":
        found.add(slot_of(call.target))
    original = jobs[call.target].original
    if original:
        found |= {slot_of(original)} | ({original} if statement == "authorize_delivery" else set())
    return found
