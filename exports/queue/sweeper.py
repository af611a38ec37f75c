"""The backstop for lost wake-ups: a queued export that nobody has woken for too long gets a new one (I5).

Outboxes, dispatchers, brokers and settled messages can all strand an export; whichever did, its `woken_at` grows
old. Each batch is one conditional statement and passes over rows that another writer holds; the next sweep
finds those again. A wake-up too many is harmless: it repeats policy's evaluation, and one claim wins.
"""

from __future__ import annotations

import logging
import time
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING

from django.db import DatabaseError, InterfaceError, connection
from django.db.models import Exists, F, OuterRef

from exports import metrics
from exports.conf import get_settings
from exports.failpoints import failpoint
from exports.models import ExportJob, OutboxMessage
from exports.queue.policy import PolicyHold, get_policy

if TYPE_CHECKING:
    from collections.abc import Sequence
    from uuid import UUID

logger = logging.getLogger(__name__)

MIN_SWEEPS_TO_WARN = 3
"""One lost wake-up is bad luck; three in a row say that something between the outbox and the workers is broken. Where
an earlier one still waits in the outbox none is lost: that is a backlog, or a dispatcher that is away. Nor is it where
policy holds the export without a hold on record: workers have looked at it each time, and left it."""
MAX_POLICY_CHECKS = 100
"""Exports of a batch that policy is asked about, those swept least often first: what was lost lately is among them."""


@dataclass(frozen=True, slots=True)
class SweepResult:
    """What one run did; `finished` is False when its time ran out or the database gave no answer."""

    woken: int = 0
    batches: int = 0
    swept_repeatedly: int = 0
    finished: bool = True


def run() -> SweepResult:
    """Sweep within one interval's time, and log what was found."""
    swept = run_once(get_settings().sweep_batch, time_budget_seconds=get_settings().sweep_every_seconds)
    if swept.woken or not swept.finished:
        logger.info("swept", extra=asdict(swept))
    return swept


def run_once(limit: int, *, time_budget_seconds: float) -> SweepResult:
    """Wake every export that is due, up to `limit` a statement, until none is left or the time is over."""
    stop_at = time.monotonic() + time_budget_seconds
    swept = SweepResult()
    try:
        while True:
            woken = _sweep(limit)
            swept = _add(swept, woken)
            if len(woken) < limit:
                return swept
            if time.monotonic() >= stop_at:
                return SweepResult(swept.woken, swept.batches, swept.swept_repeatedly, finished=False)
    except (DatabaseError, InterfaceError) as error:
        # Applied or not, the row says so: what was woken is no longer due, the rest still is.
        logger.warning("sweep_failed", extra={"error": type(error).__name__, "words": str(error)})
        connection.close()
        return SweepResult(swept.woken, swept.batches, swept.swept_repeatedly, finished=False)


def _sweep(limit: int) -> list[UUID]:
    failpoint("sweep.before")
    woken = ExportJob.objects.sweep(sweep_after_seconds=get_settings().sweep_after_seconds, batch=limit)
    failpoint("sweep.after")
    return woken


def _add(swept: SweepResult, woken: Sequence[UUID]) -> SweepResult:
    often = _warn_of_rising_counts(woken)
    metrics.swept.inc(len(woken))
    metrics.swept_repeatedly.inc(often)
    return SweepResult(swept.woken + len(woken), swept.batches + bool(woken), swept.swept_repeatedly + often)


def _warn_of_rising_counts(woken: Sequence[UUID]) -> int:
    lost = [job for job in _swept_often(woken)[:MAX_POLICY_CHECKS] if not _is_held(job)]
    for job in lost:
        ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id)}
        logger.warning("swept_repeatedly", extra=ids | {"sweep_count": job.sweep_count})
    return len(lost)


def _swept_often(woken: Sequence[UUID]) -> list[ExportJob]:
    """Return those that were swept often though none of their wake-ups waits and their destination has a contract."""
    earlier = OutboxMessage.objects.filter(
        job_id=OuterRef("id"), created_at__lt=OuterRef("woken_at"), published_at=None
    )
    under = F("destination__active_contract")
    swept = ExportJob.objects.filter(id__in=woken).annotate(waits=Exists(earlier), under=under)
    often = []
    for job in swept.order_by("sweep_count"):
        metrics.sweeps_per_job.observe(job.sweep_count)
        if job.sweep_count >= MIN_SWEEPS_TO_WARN and not job.waits and job.under is not None:
            often.append(job)
    return often


def _is_held(job: ExportJob) -> bool:
    """Ask policy as the woken worker will; one that fails holds nothing back, and no worker gets past it either."""
    try:
        woken = ExportJob.objects.woken(job.id)
        return isinstance(get_policy().evaluate(woken), PolicyHold)
    except (DatabaseError, InterfaceError):
        raise
    except Exception:  # a policy of one's own must not end the sweep of everybody's exports
        logger.exception("policy_evaluation_failed")
        return False
