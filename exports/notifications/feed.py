"""The events feed: gives committed events their place in it, and adds those that no write brings about.

Events are written by triggers, in the transaction of what they tell of (migration 0002). One may commit later than
another that was written after it. Readers see only what has a number, which is given after the commit and is higher
than any before: whoever has read up to a number has missed nothing.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from django.db import transaction
from django.db.models import Exists, Max, OuterRef, Q

from exports.failpoints import failpoint
from exports.models import ExportJob, FeedEvent
from exports.models.base import ClockTimestamp
from exports.queue.holds import IS_EXPORT_HELD
from exports.sql import execute
from exports.states import FeedKind, Status

LATE = timedelta(minutes=10)
"""An export that nothing holds starts within seconds of its wake-up; a busy partner may need minutes."""
MOST_LATE = 1_000
"""Late exports told of in one run; the next run tells of more."""

_LOCK = "SELECT pg_try_advisory_xact_lock(hashtext('exports.notifications.feed'))"
_WAIT = _LOCK.replace("try_", "")
# Positions are microseconds since 1970, or more: after the restore of a backup they go on above those that receivers
# have seen. A subscription for which nothing waited passes over what it did not want.
_NUMBER = """
WITH fresh AS (
    SELECT id, row_number() OVER (ORDER BY id) AS place
    FROM feed_events WHERE number IS NULL ORDER BY id LIMIT 10000),
numbered AS (
    UPDATE feed_events e
    SET number = fresh.place + greatest((SELECT max(number) FROM feed_events),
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
    """Give committed events their numbers; return how many. While another process does it, this one does nothing.

    The lock is taken in a statement of its own: the next one then sees every number that was given under it.
    """
    if not FeedEvent.objects.filter(number=None).exists():
        return 0
    with transaction.atomic():
        ((is_mine,),) = execute(_LOCK, {})
        count = int(execute(_NUMBER, {}, prepare=False)[0][0]) if is_mine else 0
        failpoint("feed.number.before")
    failpoint("feed.number.after")
    return count


@contextmanager
def hold_numbers() -> Iterator[int]:
    """Return the feed's last number, which stays the last until the block's transaction ends."""
    with transaction.atomic():
        execute(_WAIT, {})
        yield FeedEvent.objects.aggregate(latest=Max("number"))["latest"] or 0


def report_late_exports() -> int:
    """Tell, once for each export, that it has waited too long though nothing holds it; return how many were late."""
    sent = FeedEvent.objects.filter(job_id=OuterRef("id"), kind=FeedKind.WAITING)
    waiting = ExportJob.objects.filter(status=Status.QUEUED, woken_at__lt=ClockTimestamp() - LATE)
    late = waiting.exclude(Q(IS_EXPORT_HELD) | Exists(sent)).order_by("woken_at")[:MOST_LATE]
    events = [
        FeedEvent(tenant_id=job.tenant_id, destination_id=job.destination_id, job_id=job.id, kind=FeedKind.WAITING)
        for job in late
    ]
    FeedEvent.objects.bulk_create(events, ignore_conflicts=True)
    return len(events)
