"""Compares an import with the earlier ones from its source, to notice a source that has stalled or a file that is cut.

A source is whatever imports the same thing in the same way: one sync, or a tenant's REST or command-line imports of
its contacts, of one list or of objections.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import Final, NamedTuple

from django.db.models import Max, Q, QuerySet
from django.db.models.functions import Now, TruncDate
from django.utils import timezone

from exports.imports.reporting.report import Report
from exports.models import ContactImport, ImportMode, ImportSource, ImportStatus
from exports.models.import_fields import Risk, RiskKind
from exports.models.imports import ContactImportQuerySet, StallCause

MAX_CLOCK_SKEW: Final = timedelta(minutes=5)

HISTORY: Final = timedelta(days=200)
MIN_HISTORY: Final = 5
"""How many days with changes, or full imports, it takes to know what is usual for a source."""
MAX_HISTORY: Final = 40

MIN_STALL: Final = timedelta(days=3, hours=12)
"""Longer than a weekend, which a new source may not have seen yet."""
STALL_FACTOR: Final = 2
USUAL_PAUSE_ONE_IN: Final = 6
"""A weekend is one pause in five, and so is usual. A few unrelated outages are not."""

MIN_UNUSUAL_DELETIONS: Final = 10
MIN_UNUSUAL_SHARE: Final = 0.02
MIN_UNUSUAL_SHARE_IF_NEW: Final = 0.1
DELETION_FACTOR: Final = 3

_DAY: Final = timedelta(days=1)
_HAS_CHANGES: Final = Q(added__gt=0) | Q(changed__gt=0) | Q(deleted__gt=0)


class _Deletion(NamedTuple):
    created_at: datetime
    share: float


def parse_as_of(text: str) -> datetime:
    """Return the time that a sender states for its data, or raise ValueError with a message for the sender."""
    with suppress(ValueError, OverflowError):
        as_of = datetime.fromisoformat(text)
        earliest = datetime.fromtimestamp(0, UTC)
        latest = timezone.now() + MAX_CLOCK_SKEW
        if as_of.tzinfo and earliest < as_of.astimezone(UTC) <= latest:
            return as_of.astimezone(UTC)
    raise ValueError("Expected a time in the past with its offset, such as 2026-01-31T02:00:00Z.")


def check_deletions(record: ContactImport, report: Report) -> Iterator[Risk]:
    """Yield a risk if a full import deletes a much larger share than its source usually does in as many days."""
    deleted = report.counts["deleted"]
    if record.mode != ImportMode.FULL or deleted < MIN_UNUSUAL_DELETIONS or report.settings.allows_deletions:
        return
    existing = deleted + report.counts["changed"] + report.counts["unchanged"]
    if deleted / existing > _get_deletion_limit(record):
        things = "entries" if record.target_list_id else "contacts"
        summary = f"This import would delete {deleted:,} of {existing:,} {things}, which is unusual for its source."
        yield Risk(RiskKind.DELETIONS, summary, "Is the file complete?")


def _get_deletion_limit(record: ContactImport) -> float:
    """Return the share that an import may delete without confirmation."""
    full = _find_same_source(record).filter(_HAS_CHANGES, mode=ImportMode.FULL)
    earlier_runs = _list_deletions(full.filter(status=ImportStatus.COMPLETED))
    if not earlier_runs:
        return 1
    if len(earlier_runs) < MIN_HISTORY:
        return MIN_UNUSUAL_SHARE_IF_NEW

    daily_shares = []
    for run, previous_run in pairwise(earlier_runs):
        # A run after a weekend deletes several days' contacts at once.
        days = _count_days(previous_run.created_at, run.created_at)
        daily_shares.append(run.share / days)
    daily_limit = DELETION_FACTOR * _get_usual(daily_shares)
    lowest_limit = max(daily_limit, MIN_UNUSUAL_SHARE)
    last_change = earlier_runs[0].created_at
    limit = daily_limit * _count_days(last_change, timezone.now())

    # Waiting confirms nothing: the limit stays well below a loss that was questioned, however many days pass.
    for questioned in _list_deletions(full.filter(created_at__gt=last_change).exclude(risks=[])):
        if questioned.share > lowest_limit:
            limit = min(limit, questioned.share / 2)
    return max(limit, lowest_limit)


def _list_deletions(imports: QuerySet[ContactImport]) -> list[_Deletion]:
    """Return what the most recent of some imports deleted, or would have. The latest comes first."""
    deletions = []
    for record in imports.only("created_at", "deleted", "changed", "unchanged").order_by("-created_at")[:MAX_HISTORY]:
        existing = record.deleted + record.changed + record.unchanged
        deletions.append(_Deletion(record.created_at, record.deleted / max(existing, 1)))
    return deletions


def _count_days(start: datetime, end: datetime) -> float:
    return max((end - start) / _DAY, 1)


def expect_next_change(record: ContactImport) -> None:
    """Set the time at which the source of a completed import counts as stalled, unless it brings another change."""
    if record.source in {ImportSource.CONSOLE, ImportSource.FIELD}:
        return
    if record.file and (record.mode == ImportMode.MERGE or record.file.is_too_old):
        return  # What such a file changes says nothing about its source. See `exports.imports.sources.stalls`.
    completed = find_completed(record).filter(created_at__gt=Now() - HISTORY)
    # One time for each day, so that a source which changes by the minute may still pause for a weekend.
    days = completed.filter(_HAS_CHANGES).values(day=TruncDate("finished_at"))
    latest_first = days.annotate(last=Max("finished_at")).order_by("-day")
    times = list(latest_first.values_list("last", flat=True)[:MAX_HISTORY])
    if not times:
        return

    last_change = times[0]
    if len(times) >= MIN_HISTORY:
        pauses = [later - earlier for later, earlier in pairwise(times)]
        usual_pause = _get_usual(pauses, min_count=len(pauses) // USUAL_PAUSE_ONE_IN)
        stalls_at = last_change + max(STALL_FACTOR * usual_pause, MIN_STALL)
        completed.filter(finished_at=last_change).update(stalls_at=stalls_at, stall_cause=StallCause.NO_CHANGE)

    # Only the latest import with changes carries the deadline.
    earlier_imports = _find_same_source(record).filter(finished_at__lt=last_change)
    earlier_imports.clear_stalls()


def _get_usual[Value: (float, timedelta)](values: Iterable[Value], min_count: int = 0) -> Value:
    """Return the largest value that is reached twice, and `min_count` times. One incident never becomes the norm."""
    return sorted(values)[-max(2, min_count)]


def find_completed(record: ContactImport) -> ContactImportQuerySet:
    return _find_same_source(record).filter(status=ImportStatus.COMPLETED)


def _find_same_source(record: ContactImport) -> ContactImportQuerySet:
    return ContactImport.objects.with_same_target(record).filter(source=record.source, sync=record.sync_id)
