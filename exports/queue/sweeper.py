"""The sweeper, which replaces lost wake-up messages (invariant I5).

If a queued export has an old `woken_at` timestamp, its wake-up message may have been lost. The sweeper
then writes a new message without looking for the cause. A redundant message is harmless, because only
one worker can claim the export.

`run()` wakes every such export, so it must wait long. `wake_stranded()` waits only a minute, because it wakes only
as many as could start. Both skip locked rows, leaving them for the next time.
"""

import logging
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from datetime import timedelta
from uuid import UUID

from django.db import DatabaseError, InterfaceError, connection
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Now
from django.template.defaultfilters import pluralize

from exports import metrics
from exports.background.jobs import record_action
from exports.conf import get_settings
from exports.models import ExportJob, OutboxMessage
from exports.models.for_policy import find_for_policy
from exports.queue import holds
from exports.queue.policy import PolicyHold, get_policy
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

STRANDED_CHECK_SECONDS = 20.0
MAX_STRANDED_BATCH_SIZE = 10
MIN_SWEEPS_TO_WARN = 3
"""The sweeper warns about lost messages after it has woken the same export this many times.

No warning is logged if the delay has a known cause: an outbox backlog or a policy hold.
"""
MAX_POLICY_CHECKS = 100
"""The maximum number of exports per batch that the sweeper checks against the export policy.

An export is checked if it is still queued after many wake-up messages. If it is not on hold, its
messages are probably being lost, so the sweeper logs a warning. Exports with the lowest `sweep_count`
are checked first, so that newly stuck exports are reported.
"""


@dataclass(frozen=True, slots=True)
class SweepResult:
    """The counters for one sweeper run.

    `finished` is False if the run timed out or a database error occurred.
    """

    woken: int = 0
    batches: int = 0
    swept_repeatedly: int = 0
    finished: bool = True


def run() -> SweepResult:
    """Write a wake-up message for each export that has been queued for too long, and log the result.

    Exports are processed in batches. Once the run has lasted `sweep_every_seconds`, no new batch starts.
    """
    swept = run_once(get_settings().sweep_batch, time_budget_seconds=get_settings().sweep_every_seconds)
    if swept.woken or not swept.finished:
        logger.info("sweep_finished", extra=asdict(swept))
    if swept.woken:
        _record_woken(swept.woken)
    return swept


def run_once(limit: int, *, time_budget_seconds: float) -> SweepResult:
    """Add wake-up messages to the outbox for overdue exports, in batches of `limit`.

    Stop when no overdue exports remain or after `time_budget_seconds`.
    """
    deadline = time.monotonic() + time_budget_seconds
    swept = SweepResult()
    try:
        while True:
            woken = _sweep(limit)
            swept = _add_batch(swept, woken)
            if len(woken) < limit:
                return swept
            if time.monotonic() >= deadline:
                return replace(swept, finished=False)
    except (DatabaseError, InterfaceError) as error:
        # The next sweep finds exactly the exports that were not woken.
        logger.warning("sweep_failed", extra={"error": type(error).__name__, "detail": str(error)})
        connection.close()
        return replace(swept, finished=False)


def wake_stranded() -> int:
    """Wake exports that have no hold and have not started, and return how many were woken.

    Their message was lost with the broker or a worker, or went to a worker that could not run them, such as one
    without the signing key. This wakes only a few exports per partner, so it can run often even while a policy holds
    thousands. If those few start, `holds.wake_next()` continues with the rest.
    """
    before = holds.get_stranded_before()
    unpublished = OutboxMessage.objects.filter(
        tenant_id=OuterRef("tenant_id"), destination_id=OuterRef("id"), published_at=None
    )
    destinations = holds.find_wakeable(Q(woken_at__lt=before)).filter(~Exists(unpublished))

    woken: list[UUID] = []
    for destination in destinations.exclude(active_contract=None):  # The first approval wakes the others.
        batch = min(holds.count_free_slots(destination, before), MAX_STRANDED_BATCH_SIZE)
        woken += holds.wake(destination.id, batch, before)
    if woken:
        logger.info("stranded_exports_woken", extra={"woken": len(woken)})
        _record_woken(len(woken))
        _report_stranded(woken)
    return len(woken)


def _record_woken(count: int) -> None:
    record_action("exports.sweep", f"Sent a new wake-up message for {count:,} queued export{pluralize(count)}.")


def _report_stranded(woken: Sequence[UUID]) -> None:
    """Warn about the stranded exports whose messages keep getting lost.

    Their `woken_at` stays too recent for a sweep. The equivalent of MIN_SWEEPS_TO_WARN sweeps is a published message
    in each of that many sweep intervals, which excludes time spent on hold or in the outbox.
    """
    interval = timedelta(seconds=get_settings().sweep_after_seconds)
    lost = ExportJob.objects.filter(id__in=woken, created_at__lt=Now() - MIN_SWEEPS_TO_WARN * interval)
    for age in range(MIN_SWEEPS_TO_WARN):
        period = (Now() - (age + 1) * interval, Now() - age * interval)
        lost = lost.filter(Exists(OutboxMessage.objects.filter(job_id=OuterRef("id"), published_at__range=period)))
    metrics.swept_repeatedly.inc(_report_lost_wake_ups(lost))


def _sweep(limit: int) -> list[UUID]:
    failpoint("sweep.before")
    woken = ExportJob.objects.sweep(sweep_after_seconds=get_settings().sweep_after_seconds, batch=limit)
    failpoint("sweep.after")
    return woken


def _add_batch(swept: SweepResult, woken: Sequence[UUID]) -> SweepResult:
    repeated = _report_lost_wake_ups(_find_repeatedly_swept(woken))
    for sweep_count in ExportJob.objects.filter(id__in=woken).values_list("sweep_count", flat=True):
        metrics.sweeps_per_job.observe(sweep_count)
    metrics.swept.inc(len(woken))
    metrics.swept_repeatedly.inc(repeated)
    if not woken:
        return swept
    return SweepResult(
        woken=swept.woken + len(woken), batches=swept.batches + 1, swept_repeatedly=swept.swept_repeatedly + repeated
    )


def _report_lost_wake_ups(jobs: QuerySet[ExportJob]) -> int:
    """Log a warning for each of `jobs` that the policy does not hold, and return their number."""
    lost = [job for job in jobs[:MAX_POLICY_CHECKS] if not _is_held(job)]
    for job in lost:
        ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id)}
        logger.warning("swept_repeatedly", extra=ids | {"sweep_count": job.sweep_count})
    return len(lost)


def _find_repeatedly_swept(woken: Sequence[UUID]) -> QuerySet[ExportJob]:
    """Return the exports whose wake-up messages are probably being lost.

    The sweeper has sent many messages for each of these exports. An export is excluded if its destination
    has no approved contract or if an earlier message is still in the outbox, because either would explain
    the delay.
    """
    earlier = OutboxMessage.objects.filter(
        job_id=OuterRef("id"), created_at__lt=OuterRef("woken_at"), published_at=None
    )
    repeated = ExportJob.objects.filter(~Exists(earlier), id__in=woken, sweep_count__gte=MIN_SWEEPS_TO_WARN)
    return repeated.filter(destination__active_contract__isnull=False).order_by("sweep_count")


def _is_held(job: ExportJob) -> bool:
    """Return whether the export policy keeps the export on hold.

    Database errors propagate. If the policy raises any other exception, return False. The sweeper then
    reports the export as stuck in the queue.
    """
    try:
        woken = find_for_policy(job.id)
        return woken is not None and isinstance(get_policy().evaluate(woken), PolicyHold)
    except DatabaseError, InterfaceError:
        raise
    except Exception:  # A faulty custom policy must not abort the sweep.
        logger.exception("policy_evaluation_failed")
        return False
