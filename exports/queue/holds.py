"""Why queued exports wait, and what wakes them again (I5).

A hold is a row. People pause a destination or a tenant, or stop everything; the system holds a destination that cannot
be reached, refuses files or has as many running exports as its contract allows, and an export whose file looks wrong.
Policy reads it, and the message is acknowledged without touching the export: whatever ends a hold writes the wake-ups.
Which holds apply to an export is stated once, in the database's function `exports_holds_on`.
"""

import logging
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from typing import Any, Final
from uuid import UUID

from django.db.models import BooleanField, Exists, F, Func, OuterRef, Q, QuerySet, Value

from exports import metrics, sql
from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract
from exports.failpoints import failpoint
from exports.files.safety import Finding
from exports.models import Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.states import HoldCause, Status

logger = logging.getLogger(__name__)

HOLD_SECONDS: Final = {HoldCause.UNREACHABLE: 15.0, HoldCause.REFUSED: 40.0}
"""How long a hold lasts unless it is extended. Holds with other causes do not expire.

The partner poll extends an Unreachable hold. A Refused hold is extended while a worker retries the refused delivery, so
it expires within a minute after that worker has stopped.
"""
REFUSED_EXTENSION: Final = timedelta(seconds=15)
IN_FLIGHT_WINDOW: Final = timedelta(seconds=30)
"""A wake-up written this recently may still reach a worker, and counts as an export that runs."""
BATCH: Final = 500
"""How many exports are woken at once where nothing may run: policy refuses or holds each of them."""
MAINTENANCE: Final = "the maintenance worker"
_IS_FULL: Final = """
    SELECT EXISTS (
        SELECT FROM holds WHERE destination_id = %(destination_id)s AND cause = 'Full' AND ended_at IS NULL)"""


def _is_held(*of: Any, ignore: Iterable[HoldCause]) -> Func:
    causes = ", ".join(f"'{cause}'" for cause in ignore)
    found = f"SELECT FROM exports_holds_on(%(expressions)s) AS h WHERE h.cause NOT IN ({causes})"
    return Func(*of, template=f"EXISTS ({found})", output_field=BooleanField())


IS_EXPORT_HELD: Final = _is_held("id", "version", "destination_id", "tenant_id", ignore=[HoldCause.FULL])
"""The condition on exports that an open hold keeps them from being claimed."""


def is_destination_held(ignore: Iterable[HoldCause]) -> Func:
    """Return the condition on destinations that exports there are held, for another cause than these."""
    return _is_held(Value(None), Value(None), "id", "tenant_id", ignore=ignore)


def hold_destination(destination_id: UUID, cause: HoldCause, reason: str, created_by: str) -> None:
    """Let the exports to a destination wait; an open hold of the same cause is prolonged instead."""
    hold = {"destination_id": destination_id, "cause": cause.value, "reason": reason, "created_by": created_by}
    sql.run("open_hold", hold | {"for_seconds": HOLD_SECONDS.get(cause)})


def record_connection_error(destination_id: UUID, contract: Contract, error: Exception) -> None:
    """Update a destination's open Unreachable hold, because the cause can change during an outage."""
    holds = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.UNREACHABLE, ended_at=None)
    holds.update(
        reason=contract.add_contact(str(error)),
        has_new_host_key=isinstance(error, ConnectError) and error.kind is ConnectFailure.HOST_KEY,
    )


def hold_full(destination_id: UUID, created_by: str) -> None:
    """Record that exports wait for room at a destination: from now on each attempt that ends there wakes the next."""
    reason = "The limit of concurrent exports is reached."
    hold_destination(destination_id, HoldCause.FULL, reason, created_by)


def hold_for_review(job: ExportJob, findings: Sequence[Finding], created_by: str) -> None:
    """Hold this version of an export until a user releases the findings of its safety checks."""
    Hold.objects.create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.GUARD.value,
        reason="\n".join(finding.describe() for finding in findings),
        findings=[finding.model_dump(mode="json") for finding in findings],
        created_by=created_by,
    )


def hold_uncollected(job: ExportJob, name: str, created_by: str) -> None:
    """Hold this version of an export until the partner poll finds its reusable name free."""
    Hold.objects.create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.UNCOLLECTED,
        reason=f"The partner has not collected the previous {name}.",
        created_by=created_by,
    )


def end_refused_hold(destination_id: UUID, ended_by: str) -> None:
    """Let the exports to a destination go on, because the one that was refused there is through."""
    held = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.REFUSED, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by=ended_by, ended_reason="The partner takes files again.")


def wake_next(destination_id: UUID) -> None:
    """Wake the export that has waited longest for room at a destination; called when an attempt ends there."""
    if sql.execute(_IS_FULL, {"destination_id": destination_id})[0][0]:
        _wake(destination_id, 1, "infinity", None)


@dataclass(frozen=True, slots=True)
class WakeResult:
    """What one run did: exports woken, and holds that no export waits behind any more."""

    woken: int = 0
    released: int = 0


def run() -> WakeResult:
    """Wake what may go on now, and log it; a maintenance worker does so every second. Two at once are harmless."""
    done = run_once()
    if done != WakeResult():
        logger.info("woken_after_hold", extra=asdict(done))
    return done


def run_once() -> WakeResult:
    """End holds whose time is over, and wake the exports that ended holds and full destinations kept waiting.

    At each destination as many are woken as may run there. Where others are left it counts as full, and each attempt
    that ends there wakes the next. Only then is a hold released, so that a crash repeats this.
    """
    _extend_refused()
    holds = Hold.objects
    due = holds.filter(ended_at=None, until__lte=ClockTimestamp())
    due.update(ended_at=F("until"), ended_by=MAINTENANCE, ended_reason="Its time was over.")
    canceled = ExportJob.objects.filter(id=OuterRef("job_id"), status=Status.CANCELED)
    obsolete = holds.filter(Exists(canceled), cause=HoldCause.DELAYED, ended_at=None)
    obsolete.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The export was canceled.")
    woken = released = 0
    unreleased = holds.filter(Q(cause=HoldCause.FULL) | Q(ended_at__isnull=False), released_at=None)
    for hold in unreleased.annotate(now=ClockTimestamp()).order_by("ended_at"):
        before = hold.ended_at or hold.now - IN_FLIGHT_WINDOW
        for destination in _find_waiting(hold, before):
            room = _count_room(destination, before)
            woken += _wake(destination.id, room, before, hold.job_id)
        released += _release(hold)
    return WakeResult(woken, released)


def wake_all() -> int:
    """Wake queued exports at every destination that is not held, and return how many.

    Exports beyond a destination's concurrency limit get a Full hold instead, which wakes them one by one.
    """
    queued = ExportJob.objects.filter(status=Status.QUEUED, destination_id=OuterRef("id")).exclude(IS_EXPORT_HELD)
    destinations = Destination.objects.exclude(is_destination_held([HoldCause.FULL]))
    woken = 0
    for destination in destinations.filter(Exists(queued)).annotate(now=ClockTimestamp()):
        woken += _wake(destination.id, _count_room(destination, destination.now), destination.now, None)
        if destinations.filter(Exists(queued.filter(woken_at__lt=destination.now)), id=destination.id).exists():
            hold_full(destination.id, MAINTENANCE)
    return woken


def _extend_refused() -> None:
    """Keep Refused holds open while a live worker is retrying: one upload can take longer than the hold lasts."""
    now = ClockTimestamp()
    recently_renewed = now + timedelta(seconds=get_settings().lease_seconds - 1.5 * get_settings().renew_seconds)
    retrying = ExportJob.objects.filter(
        status=Status.DELIVERING, destination_id=OuterRef("destination_id"), lease_expires_at__gt=recently_renewed
    )
    refused = Hold.objects.filter(Exists(retrying), cause=HoldCause.REFUSED, ended_at=None)
    refused.filter(until__lt=now + REFUSED_EXTENSION).update(until=now + REFUSED_EXTENSION)


def _find_waiting(hold: Hold, before: datetime | None) -> QuerySet[Destination]:
    """Return the destinations where exports wait that this hold kept, and that no other keeps.

    `before`: last woken before that moment.
    """
    kept = ExportJob.objects.filter(status=Status.QUEUED, destination_id=OuterRef("id"))
    if before is not None:
        kept = kept.filter(woken_at__lt=before)
    destinations = Destination.objects
    if hold.job_id is not None:
        kept = kept.filter(id=hold.job_id)
    elif hold.destination_id is not None:
        destinations = destinations.filter(id=hold.destination_id)
    if hold.tenant_id is not None:
        destinations = destinations.filter(tenant_id=hold.tenant_id)
    # First what holds a whole destination: many exports that wait there for something else are not looked through.
    return destinations.exclude(is_destination_held([HoldCause.FULL])).filter(Exists(kept.exclude(IS_EXPORT_HELD)))


def _count_room(destination: Destination, since: datetime) -> int:
    """Return how many exports to wake at a destination: as many as may run beside those that do, or were woken since.

    Where a destination is closed or its contract cannot be read, policy answers them all.
    """
    contract = find_contract(destination.active_contract_id) if destination.is_enabled else None
    if contract is None:
        return BATCH
    starting = Q(status=Status.QUEUED, woken_at__gte=since) & ~Q(IS_EXPORT_HELD)
    running = Q(status__in=(Status.RUNNING, Status.DELIVERING)) | starting
    taken = ExportJob.objects.filter(running, destination_id=destination.id)[: contract.concurrency_limit]
    return contract.concurrency_limit - taken.count()


def _wake(destination_id: UUID, batch: int, woken_before: datetime | str, job_id: UUID | None) -> int:
    """Write wake-ups for exports of a destination, those first that were woken longest ago."""
    if batch == 0:
        return 0
    failpoint("wake.before")
    params = {"destination_id": destination_id, "batch": batch, "woken_before": woken_before, "job_id": job_id}
    woken = len(sql.run("wake_waiting", params, prepare=False))
    failpoint("wake.after")
    metrics.woken.inc(woken)
    return woken


def _release(hold: Hold) -> int:
    """Close a hold that keeps nobody any more; whether this run did."""
    unreleased = Hold.objects.filter(id=hold.id, released_at=None)
    if hold.ended_at is not None:
        for destination in _find_waiting(hold, hold.ended_at):
            hold_full(destination.id, MAINTENANCE)
        return unreleased.update(released_at=ClockTimestamp())
    ended = {"ended_at": ClockTimestamp(), "ended_by": MAINTENANCE, "ended_reason": "Nothing waits there any more."}
    # In one statement: an export that finds the destination full meanwhile records the hold anew.
    nobody = ~Exists(_find_waiting(hold, None))
    return unreleased.filter(nobody).update(released_at=ClockTimestamp(), **ended)
