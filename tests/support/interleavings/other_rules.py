"""Models of the statements that do not fit the single-row `Rule`."""

from collections.abc import Callable
from dataclasses import dataclass, replace

from exports.states import REPLACEABLE_FAILURES, Authorization, PublishingRecord, Role, Status
from tests.support.interleavings.exports import HOLD, OURS, Hold, Job, Woken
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
    publishing_of,
    slot_holder,
)


def slot_of(original: str | None) -> str:
    """Return the lock name of an original's entry in uq_export_jobs_one_replacement."""
    return f"the slot of {original}"


class Correct(Rule):
    """Models correct.sql, including the unique indexes on corrections and on active replacements."""

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Lock the job.

        If a replacement is corrected to Completed, also lock its entry in the unique index on replacements.
        """
        job = view.job(call.target)
        locks = super().required_locks(view, call)
        moves_in = job.original is not None and not job.blocks_replacement and call.to is Status.COMPLETED
        return (
            [*locks, Lock(slot_of(job.original), Mode.INSERT)] if moves_in and self.allows(job, call, view) else locks
        )

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Apply the correction. A second correction is a unique violation."""
        code, changes = super().apply(view, call)
        return (TAKEN, {}) if code == APPLIED and view.job(call.target).corrected else (code, changes)


@dataclass(frozen=True)
class Claim:
    """Models claim.sql with a concurrency limit of one."""

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Take the destination's advisory lock, then lock the job unless the destination is full."""
        row = [replace(lock, is_certain=not _is_full(view, call)) for lock in RULES["claim"].required_locks(view, call)]
        return [Lock(f"gate of {call.destination}", Mode.CHANGE), *row]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return Claimed, Lost or Full, with the changed rows."""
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
    """Models authorize_delivery.sql."""

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Lock the job, then its original if the job is a replacement."""
        original = view.job(call.target).original
        return [Lock(call.target, Mode.CHANGE), *([Lock(original, Mode.SHARE)] if original else [])]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the authorization result, with the changed rows."""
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
    """Models append_evidence.sql, which does not require ownership of the job."""

    role: Role = Role.WORKER

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Take the foreign key's lock on the job."""
        return [Lock(call.target, Mode.KEY_SHARE)] if self._is_known(view, call) else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Add an evidence record if the attempt belongs to the job."""
        return (APPLIED, evidence_by(call)) if self._is_known(view, call) else (REFUSED, {})

    def _is_known(self, view: View, call: Call) -> bool:
        job = view.job(call.target)
        return call.attempt in {f"{job.name}.{number + 1}" for number in range(job.claims)}


@dataclass(frozen=True)
class RecordPublishing:
    """Models record_publishing.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Lock the job in any status."""
        return [Lock(call.target, Mode.CHANGE)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Record the intent to publish if the attempt owns the job and the deadline has not passed."""
        job = view.job(call.target)
        if job.attempt != call.attempt or job.status is not Status.DELIVERING:
            return PublishingRecord.NOT_OWNER.value, {}
        if call.deadline_seconds < 1e9:
            return PublishingRecord.DEADLINE_OVER.value, {}
        return PublishingRecord.RECORDED.value, {publishing_of(call.attempt): True, **evidence_by(call)}


def evidence_by(call: Call) -> Change:
    """Return the model row for the evidence that a call appends."""
    return {f"evidence of {call.attempt}: {call.evidence}": True}


@dataclass(frozen=True)
class LockForCancellation:
    """Models lock_for_cancellation.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Lock the job if it belongs to the caller's tenant."""
        return [Lock(call.target, Mode.CHANGE)] if call.tenant == OURS else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the job's status and keep the job locked."""
        job = view.job(call.target)
        if call.tenant != OURS:
            return MISSING, {}
        return f"Found {job.status}{' asked to stop' if job.stop else ''}", {job.name: job}


@dataclass(frozen=True)
class RecordCancellation:
    """Models record_cancellation.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Lock the unique index entry of the request ID."""
        return [Lock(f"request {call.request}", Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Insert the cancellation request, or report a unique violation."""
        name = f"request {call.request}"
        return (TAKEN, {}) if name in view.rows else (APPLIED, {name: True})


@dataclass(frozen=True)
class CreateExport:
    """Models create_export.sql."""

    role: Role = Role.API

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Lock the unique index entries of the export ID and the delivery key."""
        return [Lock(f"id {call.new}", Mode.INSERT), Lock(f"key {call.key}", Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Insert the export, or report a unique violation."""
        names = {f"id {call.new}", f"key {call.key}"}
        return (TAKEN, {}) if names & view.rows.keys() else (APPLIED, dict.fromkeys(names, True))


@dataclass(frozen=True)
class CreateReplacement:
    """Models create_replacement.sql."""

    role: Role = Role.API

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Lock a replaceable original, then its entry in the replacement index."""
        if not self._may_be_replaced(view, call):
            return []
        return [Lock(call.target, Mode.CHANGE), Lock(slot_of(call.target), Mode.INSERT)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Insert a replacement, unless the original is not replaceable or already has one."""
        if not self._may_be_replaced(view, call):
            return REFUSED, {}
        if slot_holder(view, call.target) is not None:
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
    """Models sweep.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return no locks, because the statement never blocks."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Wake the export if it is overdue, has no hold and is not locked."""
        job = view.job(call.target)
        due = job.status is Status.QUEUED and job.woken is Woken.LONG_AGO and view.rows[HOLD] in _INAPPLICABLE_HOLDS
        if not due or job.name in view.held:
            return REFUSED, {}
        return APPLIED, {job.name: replace(job, woken=Woken.JUST_NOW, sweeps=job.sweeps + 1)}


@dataclass(frozen=True)
class WakeWaiting:
    """Models wake_waiting.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return no locks, because the statement never blocks."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Wake the export if it is queued, has no hold other than Full, and is not locked."""
        job = view.job(call.target)
        waits = job.status is Status.QUEUED and job.woken is not Woken.JUST_NOW and job.destination == call.destination
        free = view.rows[HOLD] in _INAPPLICABLE_HOLDS | {Hold.FULL}
        if not waits or not free or job.name in view.held:
            return REFUSED, {}
        return APPLIED, {job.name: replace(job, woken=Woken.JUST_NOW)}


@dataclass(frozen=True)
class OpenHold:
    """Models open_hold.sql."""

    role: Role = Role.WORKER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Lock the unique index entry of the destination's hold."""
        return [Lock(f"hold of {call.destination}", Mode.INSERT)]

    def apply(self, _: View, call: Call) -> tuple[str, Change]:
        """Open or extend the hold."""
        return APPLIED, {f"hold of {call.destination}": True}


@dataclass(frozen=True)
class TakeOutbox:
    """Models take_outbox.sql."""

    role: Role = Role.DISPATCHER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return no locks, because the statement never blocks."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Lock the wake-up, unless it is published or already locked."""
        free = not view.rows[call.message] and call.message not in view.held
        return (APPLIED, {call.message: False}) if free else (REFUSED, {})


@dataclass(frozen=True)
class MarkPublished:
    """Models mark_published.sql."""

    role: Role = Role.DISPATCHER

    def required_locks(self, _: View, call: Call) -> list[Lock]:
        """Return the lock on the wake-up, which the transaction already holds."""
        return [Lock(call.message, Mode.CHANGE)]

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Mark the wake-up as published, unless it already is."""
        return (REFUSED, {}) if view.rows[call.message] else (APPLIED, {call.message: True})


@dataclass(frozen=True)
class Read:
    """Models a plain read within a transaction."""

    finds: Callable[[View, Call], bool]
    role: Role = Role.WORKER

    def required_locks(self, _: View, __: Call) -> list[Lock]:
        """Return no locks, because the statement never blocks."""
        return []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return whether the read finds a row."""
        return (SEEN if self.finds(view, call) else MISSING), {}


def _request_exists(view: View, call: Call) -> bool:
    return f"request {call.request}" in view.rows


READS: dict[str, StatementModel] = {"look up the request": Read(_request_exists)}
"""The models of plain reads, which are not in the statement registry."""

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
"""The model of every registered statement and plain read, by name."""
