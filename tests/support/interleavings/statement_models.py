"""Python models of the more complex SQL statements.

Simple statements that update a single row are modeled by the `Rule` class instead.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace

from exports.states import REPLACEABLE_FAILURES, Authorization, PublishingResult, Role, Status
from tests.support.interleavings.exports import HOLD, OURS, Hold, Job, WakeUpAge
from tests.support.interleavings.row_rules import RULES
from tests.support.interleavings.rules import (
    APPLIED,
    MISSING,
    REFUSED,
    SEEN,
    TAKEN,
    Call,
    Change,
    Lock,
    Mode,
    Rule,
    StatementModel,
    View,
    find_active_replacement,
    publishing_of,
)


def slot_of(original: str | None) -> str:
    """Return the name of the simulated lock for replacements of the export `original`.

    The lock represents an entry in the unique index `uq_export_jobs_one_replacement`. That index allows
    only one active replacement per export.
    """
    return f"the slot of {original}"


class Correct(Rule):
    """A model of correct.sql that predicts the statement's locks and its result.

    The model includes two unique indexes: an export can have at most one correction, and at most one
    active replacement.
    """

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that an outcome correction requires.

        The statement always locks the export's row. Correcting a replacement to `Completed` may add an entry
        to the unique index on replacements. In that case, the statement also locks that entry.
        """
        job = view.job(call.target)
        locks = super().required_locks(view, call)
        moves_in = job.original is not None and not job.blocks_replacement and call.to is Status.COMPLETED
        return (
            [*locks, Lock(slot_of(job.original), Mode.INSERT)] if moves_in and self.allows(job, call, view) else locks
        )

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Predict the result of correcting an export's outcome.

        Return the result code and the changed rows. An export can be corrected only once. A second correction
        violates a unique constraint.
        """
        code, changes = super().apply(view, call)
        return (TAKEN, {}) if code == APPLIED and view.job(call.target).corrected else (code, changes)


@dataclass(frozen=True)
class Claim:
    """A model of the statement in claim.sql, used to predict its locks and its result.

    The model assumes that the destination runs only one export at a time.
    """

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks needed to claim an export: the destination's advisory lock, then the export's row lock.

        PostgreSQL might not take the row lock if the destination has reached its concurrency limit.
        """
        row = [replace(lock, is_certain=not _is_full(view, call)) for lock in RULES["claim"].required_locks(view, call)]
        return [Lock(f"gate of {call.destination}", Mode.CHANGE), *row]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Predict the result of claiming an export.

        Return the result code (`Claimed`, `Lost` or `Full`) and the changed rows.
        """
        if _is_full(view, call):
            return "Full", {}
        code, changes = RULES["claim"].apply(view, call)
        return {APPLIED: "Claimed", REFUSED: "Lost"}[code], changes


def _is_full(view: View, call: Call) -> bool:
    jobs = [row for row in view.rows.values() if isinstance(row, Job)]
    live = {Status.RUNNING, Status.DELIVERING}
    return any(job.status in live and job.destination == call.destination for job in jobs)


@dataclass(frozen=True)
class Authorize:
    """A model of the statement in authorize_delivery.sql, used to predict its locks and its result."""

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that the statement needs.

        The statement locks the export. If the export is a replacement, the original export is locked too.
        """
        original = view.job(call.target).original
        return [Lock(call.target, Mode.CHANGE), *([Lock(original, Mode.SHARE)] if original else [])]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Predict the result of authorize_delivery.sql, and return it with the rows that would change."""
        job = view.job(call.target)
        result = self._evaluate(job, view, call)
        authorized = replace(job, status=Status.DELIVERING, authorized=True)
        return result.value, {job.name: authorized} if result is Authorization.AUTHORIZED else {}

    def _evaluate(self, job: Job, view: View, call: Call) -> Authorization:
        if job.attempt != call.attempt or job.status is not Status.RUNNING:
            return Authorization.NOT_OWNER
        if job.stop:
            return Authorization.STOP_RECORDED
        if job.original and view.job(job.original).status is Status.COMPLETED:
            return Authorization.ORIGINAL_COMPLETED
        if view.rows[HOLD] is Hold.FROZEN:
            return Authorization.FROZEN
        return Authorization.LEASE_LAPSED if job.lease.is_over else Authorization.AUTHORIZED


@dataclass(frozen=True)
class AppendEvidence:
    """A model of append_evidence.sql that predicts its result and the locks that it takes.

    An export attempt may always add evidence, even after it has lost its lease.
    """

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the lock on the export's row. PostgreSQL takes it to check the evidence record's foreign key."""
        return [Lock(call.target, Mode.KEY_SHARE)] if self._is_known(view, call) else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate adding an evidence record.

        The result is `REFUSED` if `call.attempt` does not belong to the export `call.target`.
        """
        return (APPLIED, evidence_by(call)) if self._is_known(view, call) else (REFUSED, {})

    def _is_known(self, view: View, call: Call) -> bool:
        job = view.job(call.target)
        return call.attempt in {f"{job.name}.{number + 1}" for number in range(job.claims)}


@dataclass(frozen=True)
class RecordPublishing:
    """Predicts the locks and result of the statement in record_publishing.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the lock on the export's row. The statement takes this lock regardless of the export's status."""
        return [Lock(call.target, Mode.CHANGE)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate the SQL statement that an export attempt runs just before publishing its file.

        The attempt must still own the export, and the publishing deadline must not have passed.
        """
        job = view.job(call.target)
        if job.attempt != call.attempt or job.status is not Status.DELIVERING:
            return PublishingResult.NOT_OWNER.value, {}
        if call.deadline_seconds < 1e9:
            return PublishingResult.DEADLINE_OVER.value, {}
        return PublishingResult.RECORDED.value, {publishing_of(call.attempt): True, **evidence_by(call)}


def evidence_by(call: Call) -> Change:
    """Return a `Change` that records `call.evidence` in the simulated database."""
    return {f"evidence of {call.attempt}: {call.evidence}": True}


@dataclass(frozen=True)
class LockForCancellation:
    """Predicts the locks and result of the statement in lock_for_cancellation.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the row locks that this statement takes in the simulated database.

        The statement locks the export's row, but only if the export belongs to the caller's tenant.
        """
        return [Lock(call.target, Mode.CHANGE)] if call.tenant == OURS else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the export's status in the simulated database. The export's row stays locked."""
        job = view.job(call.target)
        if call.tenant != OURS:
            return MISSING, {}
        return f"Found {job.status}{' asked to stop' if job.stop else ''}", {job.name: job}


@dataclass(frozen=True)
class RecordCancellation:
    """Predicts the locks and result of the statement in record_cancellation.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the statement's only lock: the unique index entry for the cancellation request's ID."""
        return [Lock(f"request {call.request}", Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate inserting a cancellation request. Report a unique violation if it already exists."""
        name = f"request {call.request}"
        return (TAKEN, {}) if name in view.rows else (APPLIED, {name: True})


@dataclass(frozen=True)
class CreateExport:
    """Predicts the locks and the result of create_export.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the locks that the statement takes on two unique index entries: export ID and delivery key."""
        return [Lock(f"id {call.new}", Mode.INSERT), Lock(f"key {call.key}", Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate inserting a new export. Report a unique violation if its ID or delivery key is taken."""
        names = {f"id {call.new}", f"key {call.key}"}
        return (TAKEN, {}) if names & view.rows.keys() else (APPLIED, dict.fromkeys(names, True))


@dataclass(frozen=True)
class CreateReplacement:
    """A model of create_replacement.sql that predicts which locks the statement takes and what it returns."""

    role: Role = Role.API

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that are needed to create a replacement export.

        These are locks on the original export's row and on an entry in the unique index of replacements.
        Return an empty list if the export cannot be replaced.
        """
        if not self._may_be_replaced(view, call):
            return []
        return [Lock(call.target, Mode.CHANGE), Lock(slot_of(call.target), Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Predict the effect of the SQL statement that creates a replacement export.

        The statement succeeds only if the original export is replaceable and has no active replacement.
        """
        if not self._may_be_replaced(view, call):
            return REFUSED, {}
        if find_active_replacement(view, call.target) is not None:
            return TAKEN, {}
        destination = view.job(call.target).destination
        return APPLIED, {call.new: Job(name=call.new, original=call.target, destination=destination)}

    def _may_be_replaced(self, view: View, call: Call) -> bool:
        job = view.job(call.target)
        is_unsent = job.status is Status.FAILED and job.reason in REPLACEABLE_FAILURES
        right_kind = job.original is None and call.tenant == OURS
        return right_kind and (job.status is Status.OUTCOME_UNKNOWN or is_unsent)


_INAPPLICABLE_HOLDS = frozenset(
    {
        Hold.NONE,
        Hold.OTHER_DESTINATION,
        Hold.OTHER_TENANT,
        Hold.OTHER_GUARDED,
        Hold.GUARDED_BEFORE,
        Hold.ENDED,
        Hold.OVER,
    }
)


@dataclass(frozen=True)
class Sweep:
    """A Python model of sweep.sql. It predicts which locks the statement takes and what it returns."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return an empty list, because this SQL statement never waits for a lock."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate the sweeper: record a new wake-up message for an export that has been queued for too long.

        Skip the export if it is on hold or its row is locked.
        """
        job = view.job(call.target)
        due = job.status is Status.QUEUED and job.woken is WakeUpAge.LONG_AGO and view.rows[HOLD] in _INAPPLICABLE_HOLDS
        if not due or job.name in view.held:
            return REFUSED, {}
        return APPLIED, {job.name: replace(job, woken=WakeUpAge.JUST_NOW, sweeps=job.sweeps + 1)}


@dataclass(frozen=True)
class WakeWaiting:
    """Predicts the locks and result of the statement in wake_waiting.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return an empty list, because this SQL statement never waits for a lock."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate creating a wake-up message for a queued export.

        Skip the export if its row is locked or if it has a hold other than `Full` (the concurrency limit).
        """
        job = view.job(call.target)
        waits = (
            job.status is Status.QUEUED and job.woken is not WakeUpAge.JUST_NOW and job.destination == call.destination
        )
        free = view.rows[HOLD] in _INAPPLICABLE_HOLDS | {Hold.FULL}
        if not waits or not free or job.name in view.held:
            return REFUSED, {}
        return APPLIED, {job.name: replace(job, woken=WakeUpAge.JUST_NOW)}


@dataclass(frozen=True)
class OpenHold:
    """Predicts the locks and result of the statement in open_hold.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the lock that is needed to put `call.destination` on hold.

        Inserting a hold adds an entry to a unique index, and PostgreSQL locks that entry.
        """
        return [Lock(f"hold of {call.destination}", Mode.INSERT)]

    def apply(self, _: View, call: Call) -> tuple[str, Change]:
        """Simulate putting the destination on hold."""
        return APPLIED, {f"hold of {call.destination}": True}


@dataclass(frozen=True)
class TakeOutbox:
    """A model of take_outbox.sql that predicts which locks the statement takes and what it returns."""

    role: Role = Role.DISPATCHER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return an empty list, because this SQL statement never waits for a lock."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate how the dispatcher locks an outbox message.

        Skip the message if it is already locked or has been published.
        """
        free = not view.rows[call.message] and call.message not in view.held
        return (APPLIED, {call.message: False}) if free else (REFUSED, {})


@dataclass(frozen=True)
class MarkPublished:
    """Predicts the locks and result of the statement in mark_published.sql."""

    role: Role = Role.DISPATCHER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the lock on the outbox message.

        The dispatcher's transaction already holds this lock.
        """
        return [Lock(call.message, Mode.CHANGE)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Simulate marking the outbox message as published. Return `REFUSED` if it is already marked."""
        return (REFUSED, {}) if view.rows[call.message] else (APPLIED, {call.message: True})


@dataclass(frozen=True)
class Read:
    """Predicts the result of a read-only query within a transaction."""

    finds: Callable[[View, Call], bool]
    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return an empty list, because this SQL statement never waits for a lock."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return `SEEN` if this read-only query would find a row, or `MISSING` if it would not."""
        return (SEEN if self.finds(view, call) else MISSING), {}


def _request_exists(view: View, call: Call) -> bool:
    return f"request {call.request}" in view.rows


READS: dict[str, StatementModel] = {"look up the request": Read(_request_exists)}
"""In-memory models of the read-only queries that the interleaving tests run.

The tests run these queries in addition to the application's registered SQL statements.
"""

_corrections = RULES["correct"]
MODELS: dict[str, StatementModel] = {
    **RULES,
    "correct": Correct(**vars(_corrections)),
    "claim": Claim(),
    "authorize_delivery": Authorize(),
    "append_evidence": AppendEvidence(),
    "record_publishing": RecordPublishing(),
    "lock_for_cancellation": LockForCancellation(),
    "record_cancellation": RecordCancellation(),
    "create_export": CreateExport(),
    "create_replacement": CreateReplacement(),
    "sweep": Sweep(),
    "wake_waiting": WakeWaiting(),
    "open_hold": OpenHold(),
    "take_outbox": TakeOutbox(),
    "mark_published": MarkPublished(),
    **READS,
}
"""Maps the name of each SQL statement or read query to the Python model that predicts its behaviour."""
