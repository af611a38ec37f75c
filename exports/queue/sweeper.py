"""The safety net for lost wake-ups: writes a new wake-up for each export that has been queued too long (invariant I5).

An old `woken_at` reveals that an export's wake-up message may have been lost, whatever the cause. Each batch of exports
is woken by one conditional SQL statement. Locked rows are left to the next sweep. A redundant wake-up is harmless,
because only one claim can succeed.
"""

import logging
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from uuid import UUID

from django.db import DatabaseError, InterfaceError, connection
from django.db.models import Exists, OuterRef, QuerySet

from exports import metrics
from exports.conf import get_settings
from exports.failpoints import failpoint
from exports.models import ExportJob, OutboxMessage
from exports.queue.policy import PolicyHold, get_policy

logger = logging.getLogger(__name__)

MIN_SWEEPS_TO_WARN = 3
"""How many times the sweeper must wake the same export before it warns that messages are being lost.

There is no warning if an outbox backlog or a policy hold explains the delay.
"""
MAX_POLICY_CHECKS = 100
"""The maximum number of exports for which the sweeper evaluates the policy in one batch.

Exports with the fewest sweeps are evaluated first, so that newly lost messages are reported.
"""


@dataclass(frozen=True, slots=True)
class SweepResult:
    """The counters of one run of the sweeper, which wakes exports that have been queued for too long.

    `finished` is False after a timeout or a database error.
    """

    woken: int = 0
    batches: int = 0
    swept_repeatedly: int = 0
    finished: bool = True


def run() -> SweepResult:
    """Wake the exports that have been queued for too long, and log the result.

    A run lasts at most one sweep interval.
    """
    swept = run_once(get_settings().sweep_batch, time_budget_seconds=get_settings().sweep_every_seconds)
    if swept.woken or not swept.finished:
        logger.info("sweep_finished", extra=asdict(swept))
    return swept


def run_once(limit: int, *, time_budget_seconds: float) -> SweepResult:
    """Wake overdue exports in batches of `limit`, until none remain or the time budget is spent."""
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


def _sweep(limit: int) -> list[UUID]:
    failpoint("sweep.before")
    woken = ExportJob.objects.sweep(sweep_after_seconds=get_settings().sweep_after_seconds, batch=limit)
    failpoint("sweep.after")
    return woken


def _add_batch(swept: SweepResult, woken: Sequence[UUID]) -> SweepResult:
    repeated = _report_lost_wake_ups(woken)
    for sweep_count in ExportJob.objects.filter(id__in=woken).values_list("sweep_count", flat=True):
        metrics.sweeps_per_job.observe(sweep_count)
    metrics.swept.inc(len(woken))
    metrics.swept_repeatedly.inc(repeated)
    return SweepResult(swept.woken + len(woken), swept.batches + bool(woken), swept.swept_repeatedly + repeated)


def _report_lost_wake_ups(woken: Sequence[UUID]) -> int:
    lost = [job for job in _find_repeatedly_swept(woken)[:MAX_POLICY_CHECKS] if not _is_held(job)]
    for job in lost:
        ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id)}
        logger.warning("swept_repeatedly", extra=ids | {"sweep_count": job.sweep_count})
    return len(lost)


def _find_repeatedly_swept(woken: Sequence[UUID]) -> QuerySet[ExportJob]:
    """Return the exports that the sweeper has woken many times, a sign of lost wake-up messages.

    An export is excluded if its destination has no approved contract, or if an earlier wake-up is still in the outbox.
    """
    earlier = OutboxMessage.objects.filter(
        job_id=OuterRef("id"), created_at__lt=OuterRef("woken_at"), published_at=None
    )
    repeated = ExportJob.objects.filter(~Exists(earlier), id__in=woken, sweep_count__gte=MIN_SWEEPS_TO_WARN)
    return repeated.filter(destination__active_contract__isnull=False).order_by("sweep_count")


def _is_held(job: ExportJob) -> bool:
    """Return whether the export policy keeps the export on hold.

    If the policy raises anything other than a database error, return False, so that the sweeper still warns about the
    export.
    """
    try:
        woken = ExportJob.objects.find_for_policy(job.id)
        return woken is not None and isinstance(get_policy().evaluate(woken), PolicyHold)
    except (DatabaseError, InterfaceError):
        raise
    except Exception:  # A faulty custom policy must not abort the sweep.
        logger.exception("policy_evaluation_failed")
        return False
