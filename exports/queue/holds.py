"""Opens and ends holds. A hold is a recorded reason why queued exports must wait (invariant I5).

Common causes of holds are:

- A user pauses a destination or a tenant, or freezes all exports.
- A destination is unreachable, refuses files or is at its concurrency limit.
- A single export fails a safety check, or waits for its sources.

The database function `exports_holds_on` defines which holds apply to an export. If a worker receives a wake-up
message while the export is on hold, the worker acknowledges the message and leaves the export unchanged. When
the hold ends, this module sends new wake-up messages.
"""

import logging
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from typing import Any, Final, cast
from uuid import UUID

from django.db.models import BooleanField, Exists, F, Func, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce
from django.utils import timezone

from exports import metrics, sql
from exports.background.backlogs import Backlog, get_retry_delay
from exports.choices import PLANNED_WAITS, HoldCause
from exports.conf import get_settings
from exports.contracts.versions import read_contract
from exports.files.safety import Finding
from exports.models import Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue.sources import describe_source_wait, find_with_sources
from exports.states import Status
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

MIN_RETRY_DELAY: Final = timedelta(seconds=15)
"""The minimum delay before retrying the connection to an unreachable partner.

The delay grows during an outage: it is a quarter of the outage's duration so far.
"""
MAX_RETRY_DELAY: Final = timedelta(seconds=45)
"""The longest delay before an unreachable destination is retried.

The delay is short so that waiting exports are delivered within a minute after the server is back online.
"""
MIN_REFUSAL_RETRY_DELAY: Final = timedelta(minutes=2)
MAX_REFUSAL_RETRY_DELAY: Final = timedelta(minutes=15)
"""The longest delay after access was refused. Many servers lock an account or block an address after a few tries."""
HOLD_SECONDS: Final = {HoldCause.REFUSED: 40.0}
"""Maps a hold's cause to the number of seconds after which the hold expires.

A `Refused` hold is extended while a worker keeps retrying the refused delivery. If that worker stops, the hold
expires within a minute. Other automatic holds never expire: a successful poll ends an `Unreachable` hold.
"""
REFUSED_EXTENSION: Final = timedelta(seconds=15)
IN_FLIGHT_WINDOW: Final = timedelta(seconds=30)
"""How long an export is considered "about to start" after its wake-up message is created.

During this time, the export counts toward its partner's concurrency limit.
"""
STRANDED_AFTER: Final = timedelta(seconds=60)
"""How long after its last wake-up a queued export that has no hold is woken again, if its partner has a free slot."""
MAX_BATCH_SIZE: Final = 500
"""The maximum number of exports to wake per batch if a destination is disabled or has no valid contract.

The exports of such a destination cannot start, so no concurrency limit applies.
"""
MAX_HOLDS_PER_RUN: Final = 200
WATCH_INTERVAL: Final = timedelta(seconds=1)
"""How often the job runs while a `Full` or `Refused` hold is open. These holds depend on running attempts."""
_UNRELEASED: Final = Hold.objects.filter(released_at=None)
MAX_SOURCE_CHECK_DELAY: Final = timedelta(seconds=15)
_SOURCE_WAITS: Final = Backlog(
    Hold.objects.filter(cause=HoldCause.SOURCES, ended_at=None), Coalesce("retry_at", "created_at")
)
BACKLOGS: Final = (
    _SOURCE_WAITS,
    Backlog(_UNRELEASED, Coalesce("ended_at", "until")),
    Backlog(_UNRELEASED.filter(cause__in=(HoldCause.FULL, HoldCause.REFUSED)), ClockTimestamp() + WATCH_INTERVAL),
)
MAINTENANCE: Final = "the maintenance worker"
_IS_FULL: Final = """
    SELECT EXISTS (
        SELECT FROM holds WHERE destination_id = %(destination_id)s AND cause = 'Full' AND ended_at IS NULL)"""


def _is_held(*columns: Any, ignore: Iterable[HoldCause]) -> Func:
    """Return an SQL condition: a hold applies whose cause is not in `ignore`.

    `columns` are the arguments of `exports_holds_on`: an export's ID, version, destination and tenant.
    """
    causes = ", ".join(f"'{cause}'" for cause in ignore)
    query = f"SELECT FROM exports_holds_on(%(expressions)s) AS h WHERE h.cause NOT IN ({causes})"
    return Func(*columns, template=f"EXISTS ({query})", output_field=BooleanField())


IS_EXPORT_HELD: Final = _is_held("id", "version", "destination_id", "tenant_id", ignore=[HoldCause.FULL])
"""A query filter for the exports that are on hold. `Full` holds are ignored."""


def is_destination_held(ignore: Iterable[HoldCause]) -> Func:
    return _is_held(Value(None), Value(None), "id", "tenant_id", ignore=ignore)


def hold_destination(
    destination_id: UUID,
    cause: HoldCause,
    reason: str,
    created_by: str,
    *,
    has_new_identity: bool = False,
    is_outage: bool = False,
) -> None:
    """Put a destination's exports on hold.

    If the destination already has an open hold with the same cause, no new hold is created. Instead, the
    existing hold's expiry time is extended, and its `reason`, `has_new_identity` and `is_outage` are updated.
    """
    Hold.objects.open_hold(
        destination_id=destination_id,
        cause=cause,
        reason=reason,
        created_by=created_by,
        for_seconds=HOLD_SECONDS.get(cause),
        has_new_identity=has_new_identity,
        is_outage=is_outage,
    )


def plan_retry(outage: Hold, now: datetime, *, is_access_refused: bool = False) -> None:
    failing_for = now - outage.created_at
    if is_access_refused:
        delay = get_retry_delay(failing_for, MIN_REFUSAL_RETRY_DELAY, MAX_REFUSAL_RETRY_DELAY)
    else:
        delay = get_retry_delay(failing_for / 4, MIN_RETRY_DELAY, MAX_RETRY_DELAY)
    Hold.objects.filter(id=outage.id).update(retry_at=ClockTimestamp() + delay)


def find_uncollected_holds() -> QuerySet[Hold]:
    return Hold.objects.filter(cause=HoldCause.UNCOLLECTED, ended_at=None)


def find_waiting_exports(destination_id: UUID | OuterRef) -> QuerySet[ExportJob]:
    """Return a partner's exports that are waiting for a file name to become free, oldest first."""
    jobs = ExportJob.objects.filter(id__in=find_uncollected_holds().values("job_id"))
    return jobs.filter(destination_id=destination_id).order_by("created_at")


def hold_full(destination_id: UUID, created_by: str) -> None:
    """Put a `Full` hold on a destination that has reached its concurrency limit.

    While the hold is active, the next waiting export gets a wake-up message whenever an attempt ends.
    """
    reason = "The limit of concurrent exports is reached."
    hold_destination(destination_id, HoldCause.FULL, reason, created_by)


def hold_for_review(job: ExportJob, findings: Sequence[Finding], created_by: str) -> None:
    """Put an export on hold because its file did not pass the safety checks.

    The hold lasts until a user reviews the findings and releases the export, or until `exports.worker.rechecks`
    finds that they are gone. If the export's `version` changes, the hold no longer applies.
    """
    Hold.objects.get_or_create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.GUARD.value,
        ended_at=None,
        defaults={
            "reason": "\n".join(finding.describe() for finding in findings),
            "findings": [finding.model_dump(mode="json") for finding in findings],
            "created_by": created_by,
        },
    )


def hold_for_sources(job: ExportJob, reason: str, created_by: str) -> None:
    """Make an export wait for its sources. Two wake-ups at once may open two holds, which end alike."""
    Hold.objects.create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.SOURCES,
        reason=reason,
        created_by=created_by,
    )


def hold_uncollected(job: ExportJob, name: str, created_by: str) -> None:
    """Put an export on hold because an earlier file with the same name is still on the partner's server.

    The hold applies until the partner removes that file or the export's `version` changes.
    """
    Hold.objects.get_or_create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.UNCOLLECTED,
        ended_at=None,
        defaults={
            "reason": f"The partner has not collected the previous {name}.",
            "created_by": created_by,
        },
    )


def end_refused_hold(destination_id: UUID, ended_by: str) -> None:
    """End the `Refused` hold on a destination.

    Call this after a successful delivery, which shows that the partner's server accepts files again.
    """
    held = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.REFUSED, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by=ended_by, ended_reason="The partner accepts files again.")


def wake_next(destination_id: UUID, *, was_late: bool = False) -> None:
    """Send a wake-up message for the destination's longest-waiting export, if there is one.

    This function is called whenever an export attempt ends and frees a concurrency slot. It does nothing
    unless the destination has an active `Full` hold, or the attempt's export `was_late`: it had to be woken long
    after its creation, so others may be stranded behind it.
    """
    [(is_full,)] = sql.execute(_IS_FULL, {"destination_id": destination_id})
    if is_full:
        wake(destination_id, batch=1)
    elif was_late:
        wake(destination_id, batch=1, woken_before=get_stranded_before())


def get_stranded_before() -> datetime:
    """Return the time before which an export must have had its last wake-up to count as stranded."""
    now: datetime = sql.execute("SELECT clock_timestamp()")[0][0]
    return now - STRANDED_AFTER


@dataclass(frozen=True, slots=True)
class WakeResult:
    """The result of one `run_once()` call.

    `woken` is the number of exports that got a wake-up message. `released` is the number of released holds.
    """

    woken: int = 0
    released: int = 0


def run() -> WakeResult:
    """End expired holds, and send wake-up messages for exports that are no longer on hold.

    Log the result if anything changed.
    """
    result = run_once()
    if result != WakeResult():
        logger.info("woken_after_hold", extra=asdict(result))
    return result


def run_once() -> WakeResult:
    """End expired holds, and send wake-up messages for exports that are no longer on hold.

    Each partner's concurrency limit caps the number of exports woken. If exports remain, the partner
    gets a `Full` hold.

    A hold is marked as released only after its exports are woken. If the process crashes before then, the
    next run repeats the work.
    """
    _extend_refused()
    for wait in _SOURCE_WAITS.find_due()[:MAX_HOLDS_PER_RUN]:
        _check_source_wait(wait)
    holds = Hold.objects.all()
    due = holds.filter(ended_at=None, until__lte=ClockTimestamp())
    due.update(ended_at=F("until"), ended_by=MAINTENANCE, ended_reason="The hold expired.")

    canceled = ExportJob.objects.filter(id=OuterRef("job_id"), status=Status.CANCELED)
    obsolete = holds.filter(Exists(canceled), cause__in=PLANNED_WAITS, ended_at=None)
    obsolete.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The export was cancelled.")

    # Such a partner is not polled, and its exports must be woken to be rejected.
    is_disabled = Q(destination__is_enabled=False) | Q(tenant__is_active=False)
    unpolled = holds.filter(is_disabled, cause=HoldCause.UNREACHABLE, ended_at=None)
    unpolled.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The partner is disabled.")

    woken = _wake_requested()
    ended = list(_UNRELEASED.exclude(ended_at=None).order_by("ended_at")[:MAX_HOLDS_PER_RUN])
    on_exports = [hold for hold in ended if hold.job_id is not None]
    released = 0
    if on_exports:
        woken += _wake_exports(on_exports)
        released += holds.filter(id__in=[hold.id for hold in on_exports]).update(released_at=ClockTimestamp())
    for hold in ended:
        if hold.job_id is None and hold.ended_at is not None:
            woken += _wake_scope(hold, hold.ended_at)
            released += _release(hold)

    for full in _UNRELEASED.filter(cause=HoldCause.FULL, ended_at=None).annotate(now=ClockTimestamp()):
        woken += _wake_scope(full, full.now - IN_FLIGHT_WINDOW)
        released += _release(full)
    return WakeResult(woken, released)


def _check_source_wait(hold: Hold) -> None:
    unended = Hold.objects.filter(id=hold.id, ended_at=None)
    # First, so that an exception below does not keep the next run from the other holds.
    delay = get_retry_delay((timezone.now() - hold.created_at) / 4, WATCH_INTERVAL, MAX_SOURCE_CHECK_DELAY)
    unended.update(retry_at=ClockTimestamp() + delay)

    export = find_with_sources(cast("UUID", hold.job_id))
    if (
        export is None
        or export.job.status != Status.QUEUED
        or export.job.version != hold.version
        or not export.tenant_is_active
    ):
        unended.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The export no longer waits.")
    elif reason := describe_source_wait(export):
        unended.exclude(reason=reason).update(reason=reason)
    else:
        unended.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The due imports have run.")


def _wake_scope(hold: Hold, before: datetime) -> int:
    """Wake the exports under a hold that were last woken before `before`, as far as slots are free. Count them."""
    woken = 0
    for destination in _find_waiting(hold, before):
        free_slots = count_free_slots(destination, before)
        woken += len(wake(destination.id, free_slots, before))
    return woken


def _wake_exports(ended: Sequence[Hold]) -> int:
    """Wake the exports of some ended holds on single exports, and return how many were woken.

    Many exports can share a start time, so the free slots are counted once for each destination.
    """
    own = Hold.objects.filter(id__in=[hold.id for hold in ended], job_id=OuterRef("id")).order_by("-ended_at")
    queued = ExportJob.objects.filter(id__in=[hold.job_id for hold in ended if hold.job_id], status=Status.QUEUED)
    waiting = queued.annotate(freed_at=Subquery(own.values("ended_at")[:1])).filter(woken_at__lt=F("freed_at"))
    by_destination: dict[UUID, dict[UUID, datetime]] = defaultdict(dict)
    for job in waiting.exclude(IS_EXPORT_HELD).order_by("woken_at"):
        by_destination[job.destination_id][job.id] = job.freed_at

    total = 0
    for destination in Destination.objects.filter(id__in=by_destination):
        freed_at_by_job = by_destination[destination.id]
        before = max(freed_at_by_job.values())
        free_slots = count_free_slots(destination, before)
        woken = 0
        for job_id in list(freed_at_by_job)[:free_slots]:
            woken += len(wake(destination.id, batch=1, woken_before=before, job_id=job_id))
        if woken < len(freed_at_by_job):
            hold_full(destination.id, MAINTENANCE)
        total += woken
    return total


def request_wake_ups(destination_id: UUID) -> None:
    """Flag a destination, so that the maintenance worker sends wake-up messages for its queued exports.

    The API cannot create these messages directly, because its database role lacks the privileges.
    """
    Destination.objects.filter(id=destination_id).update(wake_requested_at=ClockTimestamp())


def _wake_requested() -> int:
    """Send wake-up messages for each partner flagged by `request_wake_ups()`.

    Return the number of messages. A partner's flag is cleared only after the messages are sent, so a
    crash cannot lose the request.
    """
    woken = 0
    for destination in Destination.objects.exclude(wake_requested_at=None):
        if requested_at := destination.wake_requested_at:
            _end_collection_waits(destination)
            woken += _wake_destination(destination, requested_at)
            Destination.objects.filter(id=destination.id, wake_requested_at=requested_at).update(wake_requested_at=None)
    return woken


def _end_collection_waits(destination: Destination) -> None:
    """Have a partner's exports look at its new contract, so that an address that it adds gets its links."""
    queued = ExportJob.objects.filter(destination=destination, status=Status.QUEUED)
    waits = Hold.objects.filter(cause=HoldCause.COLLECTION, ended_at=None, job_id__in=queued.values("id"))
    waits.update(ended_at=ClockTimestamp(), ended_by=MAINTENANCE, ended_reason="The contract has changed.")


def _wake_destination(destination: Destination, before: datetime) -> int:
    """Send wake-up messages for a destination's queued exports, and return the number sent.

    An export is eligible only if its last wake-up message is older than the timestamp `before`. The
    destination's concurrency limit caps the number of messages. If eligible exports remain, the
    destination gets a hold with the cause `Full`.
    """
    free_slots = count_free_slots(destination, before)
    woken = len(wake(destination.id, free_slots, before))
    if find_wakeable(Q(woken_at__lt=before)).filter(id=destination.id).exists():
        hold_full(destination.id, MAINTENANCE)
    return woken


def _extend_refused() -> None:
    """Extend a partner's `Refused` hold while a worker is still retrying a delivery to that partner.

    This kind of hold is created when the partner's server rejects an upload. If it were not extended, it
    could expire during a long upload.
    """
    now = ClockTimestamp()
    # A lease that expires after this time was renewed within the last one and a half renewal intervals.
    recently_renewed = now + timedelta(seconds=get_settings().lease_seconds - 1.5 * get_settings().renew_seconds)
    retrying = ExportJob.objects.filter(
        status=Status.DELIVERING, destination_id=OuterRef("destination_id"), lease_expires_at__gt=recently_renewed
    )
    refused = Hold.objects.filter(Exists(retrying), cause=HoldCause.REFUSED, ended_at=None)
    refused.filter(until__lt=now + REFUSED_EXTENSION).update(until=now + REFUSED_EXTENSION)


def find_wakeable(*conditions: Q) -> QuerySet[Destination]:
    """Return the partners that have at least one queued export that is ready to run.

    An export is ready if it matches `conditions` and is not on hold. A `Full` hold, which enforces the
    partner's concurrency limit, is ignored.
    """
    queued = ExportJob.objects.filter(*conditions, status=Status.QUEUED, destination_id=OuterRef("id"))
    # Excluding held destinations first avoids scanning their backlog.
    destinations = Destination.objects.exclude(is_destination_held([HoldCause.FULL]))
    return destinations.filter(Exists(queued.exclude(IS_EXPORT_HELD)))


def _find_waiting(hold: Hold, before: datetime | None) -> QuerySet[Destination]:
    """Return the destinations with an export that is in the hold's scope and needs a wake-up message.

    If `before` is given, consider only exports whose last wake-up message was sent before that time.
    """
    export_filter = Q()
    if before is not None:
        export_filter &= Q(woken_at__lt=before)

    destination_filter = Q()
    if hold.tenant_id is not None:
        destination_filter &= Q(tenant_id=hold.tenant_id)
    if hold.destination_id is not None:
        destination_filter &= Q(id=hold.destination_id)
    return find_wakeable(export_filter).filter(destination_filter)


def count_free_slots(destination: Destination, since: datetime) -> int:
    """Return how many more exports may start under a partner's concurrency limit.

    Each running export uses one slot. So does each queued export that got a wake-up message after `since`.

    Return MAX_BATCH_SIZE if the partner is disabled or has no valid contract. Its exports cannot start, so
    no concurrency limit is needed.
    """
    contract = read_contract(destination.active_contract_id) if destination.is_enabled else None
    if contract is None:
        return MAX_BATCH_SIZE
    starting = Q(status=Status.QUEUED, woken_at__gte=since) & ~Q(IS_EXPORT_HELD)
    running = Q(status__in=(Status.RUNNING, Status.DELIVERING)) | starting
    occupied = ExportJob.objects.filter(running, destination_id=destination.id)[: contract.concurrency_limit]
    return contract.concurrency_limit - occupied.count()


def wake(
    destination_id: UUID, batch: int, woken_before: datetime | None = None, job_id: UUID | None = None
) -> list[UUID]:
    """Add wake-up messages to the outbox for up to `batch` of a destination's waiting exports.

    The least recently woken exports come first. Return their IDs.
    """
    if batch == 0:
        return []
    failpoint("wake.before")
    woken = ExportJob.objects.wake_waiting(
        destination_id=destination_id, batch=batch, woken_before=woken_before, job_id=job_id
    )
    failpoint("wake.after")
    metrics.woken.inc(len(woken))
    return woken


def _release(hold: Hold) -> int:
    """Set a hold's `released_at`, and return the number of updated rows (0 or 1).

    If the hold is still active, also set `ended_at`. An active hold is left unchanged if an export is
    waiting for it.
    """
    unreleased = Hold.objects.filter(id=hold.id, released_at=None)
    if hold.ended_at is not None:
        for destination in _find_waiting(hold, hold.ended_at):
            hold_full(destination.id, MAINTENANCE)
        return unreleased.update(released_at=ClockTimestamp())
    ended = {"ended_at": ClockTimestamp(), "ended_by": MAINTENANCE, "ended_reason": "No exports are waiting."}
    # A single statement, so that an export that finds the destination full afterwards opens a new hold.
    has_no_waiters = ~Exists(_find_waiting(hold, None))
    return unreleased.filter(has_no_waiters).update(released_at=ClockTimestamp(), **ended)
