"""Assigns a sequence number to each feed event, and adds an event when an export stays queued too long.

Most events are written by a database trigger, in the same transaction as their cause. Transactions
can commit in any order, so an event gets its sequence number only after it has been committed. The
numbers always increase, and readers see only numbered events. As a result, a reader's cursor never
skips an event.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from django.db import transaction
from django.db.models import Exists, Max, OuterRef, Q

from exports.choices import HoldCause
from exports.feed_kinds import FeedKind
from exports.models import ExportJob, FeedEvent, Hold
from exports.models.base import ClockTimestamp
from exports.queue.holds import IS_EXPORT_HELD
from exports.queue.sources import find_long_waits
from exports.sql import execute
from exports.states import Status
from exports.support.failpoints import failpoint

LATE_AFTER = timedelta(minutes=10)
"""How long an export may stay queued before it is reported as late. Exports on hold are not reported.

Exports normally start within seconds, or within minutes if the partner is busy.
"""
MAX_LATE_EXPORTS = 1_000

_TRY_LOCK = "SELECT pg_try_advisory_xact_lock(hashtext('exports.notifications.feed'))"
_LOCK = "SELECT pg_advisory_xact_lock(hashtext('exports.notifications.feed'))"
# Numbers are at least the Unix time in microseconds, so they keep increasing after a database restore.
# The cursor of a subscription without a backlog skips ahead to its first matching event.
_ASSIGN_NUMBERS = """
WITH fresh AS (
    SELECT id, row_number() OVER (ORDER BY id) AS ordinal
    FROM feed_events WHERE number IS NULL ORDER BY id LIMIT 10000),
numbered AS (
    UPDATE feed_events e
    SET number = fresh.ordinal + greatest((SELECT max(number) FROM feed_events),
                                          (extract(epoch FROM statement_timestamp()) * 1000000)::bigint)
    FROM fresh WHERE e.id = fresh.id
    RETURNING e.number, e.tenant_id, e.destination_id, e.kind),
wanted AS (
    SELECT s.id, min(n.number) AS first, max(n.number) AS last
    FROM subscriptions s JOIN numbered n ON n.tenant_id = s.tenant_id AND s.kinds ? n.kind
                                         AND (s.destination_id IS NULL OR s.destination_id = n.destination_id)
    GROUP BY s.id),
notified AS (
    UPDATE subscriptions s
    SET cursor = CASE WHEN s.cursor = s.newest THEN wanted.first - 1 ELSE s.cursor END, newest = wanted.last
    FROM wanted WHERE s.id = wanted.id)
SELECT count(*) FROM numbered
"""


def number_events() -> int:
    """Assign sequence numbers to newly committed events, and return how many events were numbered.

    A lock ensures that only one process assigns numbers at a time. If another process holds the lock, return 0.

    The lock is acquired in a separate SQL statement, before the statement that assigns the numbers. The second
    statement therefore sees all previously assigned numbers.
    """
    if not FeedEvent.objects.filter(number=None).exists():
        return 0
    with transaction.atomic():
        ((is_locked,),) = execute(_TRY_LOCK, {})
        count = 0
        if is_locked:
            ((count,),) = execute(_ASSIGN_NUMBERS, {}, prepare=False)
        failpoint("feed.number.before")
    failpoint("feed.number.after")
    return count


@contextmanager
def lock_numbering() -> Iterator[int]:
    """Take the lock for numbering feed events, and yield the highest event number assigned so far.

    No new events are numbered until the transaction ends.
    """
    with transaction.atomic():
        execute(_LOCK, {})
        yield FeedEvent.objects.aggregate(latest=Max("number"))["latest"] or 0


def report_late_exports() -> int:
    reported = FeedEvent.objects.filter(job_id=OuterRef("id"), kind=FeedKind.WAITING)
    since = ClockTimestamp() - LATE_AFTER
    # A stranded export is woken again every minute, so its last wake-up says nothing about how long it has waited.
    ended = Hold.objects.filter(ended_at__gte=since).exclude(cause=HoldCause.FULL)
    is_tenant_or_global = Q(destination=None) & (Q(tenant=OuterRef("tenant")) | Q(tenant=None))
    wider = Q(destination=OuterRef("destination")) | is_tenant_or_global
    was_held = Exists(ended.filter(job_id=OuterRef("id"))) | Exists(ended.filter(wider, job_id=None))
    is_overdue = Q(woken_at__lt=since) | Q(created_at__lt=since, attempt_count=0)
    waiting = ExportJob.objects.filter(is_overdue, ~was_held, status=Status.QUEUED)
    late = waiting.exclude(Q(IS_EXPORT_HELD) | Exists(reported)).order_by("woken_at")[:MAX_LATE_EXPORTS]
    behind_sources = ExportJob.objects.filter(~Exists(reported), id__in=find_long_waits().values("job_id"))
    causes = {"No worker has started it.": late, "An import is taking long.": behind_sources[:MAX_LATE_EXPORTS]}
    events = [
        FeedEvent(
            tenant_id=job.tenant_id,
            destination_id=job.destination_id,
            job_id=job.id,
            kind=FeedKind.WAITING,
            detail=cause,
        )
        for cause, jobs in causes.items()
        for job in jobs
    ]
    FeedEvent.objects.bulk_create(events, ignore_conflicts=True)
    return len(events)
