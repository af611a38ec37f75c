"""The jobs that run queued imports. Imports are queued in the database, so they survive a lost broker message.

A process has IMPORT_THREADS threads, and keeps one for short ones. Nothing tells in advance how long an
import takes: a small file can delete a million contacts, and a sync depends on its server. So every import starts as
a short one. If it turns out long while the other threads run long ones, it is rolled back and waits for them.
"""

import threading
import time
import uuid
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Final, cast

from django.db import transaction
from django.db.models import Exists, F, OuterRef, Q, QuerySet

from exports import metrics
from exports.background.backlogs import Backlog, claim_next, lock_next
from exports.background.cron import run_due
from exports.conf import IMPORT_THREADS
from exports.imports.state import holds
from exports.imports.state.lease import ImportStoppedError, lease_expiry
from exports.imports.state.lifecycle import lock_sync, start_scheduled_sync
from exports.models import ContactImport, ImportSource, ImportStatus, Sync
from exports.models.base import ClockTimestamp
from exports.models.imports import ACTIVE_STATUSES, PAUSED_STATUSES

# The process that only schedules imports needs none of their code.
lazy from exports.imports.runner import run_import

MAX_SHORT_SECONDS: Final = 10
MAX_INTERRUPTIONS: Final = 2
MAX_PAUSE: Final = timedelta(days=7)
"""How long an uploaded file is kept while its import is waiting for a user's confirmation."""

QUEUED: Final = Backlog(ContactImport.objects.filter(status=ImportStatus.QUEUED), F("queued_at"))
INTERRUPTED: Final = Backlog(ContactImport.objects.filter(status=ImportStatus.RUNNING), F("lease_expires_at"))
# A run in progress may have read its source too early to stand in for a due one, which therefore waits for it.
_IS_RUNNING: Final = Exists(ContactImport.objects.filter(sync=OuterRef("id"), status__in=ACTIVE_STATUSES))
SYNCS: Final = Backlog(Sync.objects.filter(~_IS_RUNNING, tenant__is_active=True), F("next_run_at"))
BACKLOGS: Final = (QUEUED,)
SCHEDULING_BACKLOGS: Final = (INTERRUPTED, SYNCS)

_long_slots = threading.BoundedSemaphore(IMPORT_THREADS - 1)


class _Turn:
    """One thread's run of one import, which needs one of `_long_slots` to go on after MAX_SHORT_SECONDS."""

    def __init__(self) -> None:
        self.has_slot = _long_slots.acquire(blocking=False)
        self.is_deferred = False
        self._deadline = time.monotonic() + MAX_SHORT_SECONDS

    def release_slot(self) -> None:
        if self.has_slot:
            self.has_slot = False
            _long_slots.release()

    def checkpoint(self, _rows_read: int, _percent: int) -> None:
        if not self.has_slot and time.monotonic() > self._deadline:
            self.has_slot = _long_slots.acquire(blocking=False)
            if not self.has_slot:
                self.is_deferred = True
                raise ImportStoppedError


def run_queued_imports() -> None:
    """Run queued imports until none is left for this thread. Each tenant's imports run one at a time, oldest first."""
    while _run_next():
        pass


def describe_wait(record: ContactImport) -> str:
    return describe_waits([record])[record.id]


def describe_waits(records: Sequence[ContactImport]) -> dict[uuid.UUID, str]:
    """Return why each queued import has not started, by its ID."""
    # A worker may have claimed a record since it was read.
    ahead = _find_ahead(OuterRef("tenant_id"), OuterRef("created_at")).exclude(id=OuterRef("id"))
    behind = ContactImport.objects.filter(Exists(ahead), id__in=[record.id for record in records])
    behind_ids = set(behind.values_list("id", flat=True))
    running = ContactImport.objects.filter(status=ImportStatus.RUNNING, lease_expires_at__gt=ClockTimestamp())
    busy = running.exclude(source=ImportSource.COMMAND, size=None).count()  # the command is its own process
    return {record.id: _describe_wait(record, busy, is_behind=record.id in behind_ids) for record in records}


def _describe_wait(record: ContactImport, busy: int, *, is_behind: bool) -> str:
    if is_behind:
        return "An earlier import must finish first."
    if record.is_long and busy >= IMPORT_THREADS - 1:
        return "This is a long import. It starts when a long import of another organization ends."
    if busy >= IMPORT_THREADS:
        return "The import worker is busy with the imports of other organizations."
    return "No import worker has picked it up yet."


def schedule_imports() -> None:
    _recover_interrupted()
    abandoned = ContactImport.objects.filter(status__in=PAUSED_STATUSES, created_at__lt=ClockTimestamp() - MAX_PAUSE)
    abandoned.finish(ImportStatus.FAILED, detail=f"The import was not confirmed within {MAX_PAUSE.days} days.")
    run_due(SYNCS, _start_sync)


def _start_sync(sync: Sync, now: datetime) -> datetime | None:
    if not start_scheduled_sync(sync, cast("datetime", sync.next_run_at)):
        return None
    return now  # One run makes up for all that were missed.


def _run_next() -> bool:
    """Run one queued import. Return False if there is none that this thread may run."""
    turn = _Turn()
    try:
        if (record := _claim_next_import(may_be_long=turn.has_slot)) is None:
            return False
        if not record.is_long:
            turn.release_slot()
        run_import(record, on_progress=turn.checkpoint)
    finally:
        turn.release_slot()
    if turn.is_deferred:
        owned = ContactImport.objects.filter(id=record.id, status=ImportStatus.RUNNING, attempt_id=record.attempt_id)
        owned.update(status=ImportStatus.QUEUED, is_long=True, rows_read=0, percent=0)
    return True


def _find_ahead(tenant_id: object, created_at: object) -> QuerySet[ContactImport]:
    """Return the imports that must finish before a tenant's import of `created_at` may start."""
    # A run that waits for its next try lets the others pass.
    is_ready = Q(status=ImportStatus.QUEUED, queued_at__lte=ClockTimestamp())
    is_ahead = Q(status=ImportStatus.RUNNING) | (is_ready & Q(created_at__lt=created_at))
    return ContactImport.objects.filter(is_ahead, Q(tenant_id=tenant_id))


def _claim_next_import(*, may_be_long: bool) -> ContactImport | None:
    ahead = _find_ahead(OuterRef("tenant_id"), OuterRef("created_at"))
    queued = QUEUED.find_due().filter(~Exists(ahead))
    if may_be_long:
        queued = queued.order_by("created_at")
    else:
        queued = queued.filter(is_long=False).order_by("size", "created_at")

    record = claim_next(
        queued,
        status=ImportStatus.RUNNING,
        attempt_id=uuid.uuid4(),
        lease_expires_at=lease_expiry(),
        started_at=ClockTimestamp(),
        detail="",
    )
    if record and record.waited:
        metrics.import_wait_seconds.observe(record.waited.total_seconds())
    return record


def _recover_interrupted() -> None:
    expired = INTERRUPTED.find_due()
    # The file of a command-line import was only on the machine that ran the command.
    is_final = Q(interruptions__gte=MAX_INTERRUPTIONS) | Q(source=ImportSource.COMMAND, size=None)
    for record in expired.filter(is_final):
        with transaction.atomic():
            lock_sync(record)
            if lock_next(expired.filter(id=record.id)):
                holds.fail_interrupted(record)
    expired.exclude(is_final).update(
        status=ImportStatus.QUEUED, queued_at=ClockTimestamp(), interruptions=F("interruptions") + 1
    )
