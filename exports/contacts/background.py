"""The background jobs that run imports. Imports are queued in the database, so they survive a lost broker message."""

import uuid
from datetime import timedelta
from typing import Final

from django.db import transaction
from django.db.models import Exists, F, OuterRef, Q
from django.utils import timezone

from exports.contacts.imports import run_import
from exports.contacts.lease import lease_expiry
from exports.contacts.lifecycle import finish_imports, start_sync
from exports.leases import claim_next, earliest, time_until
from exports.models import ContactImport, DatabaseSync, ImportSource, ImportStatus
from exports.models.base import ClockTimestamp
from exports.models.imports import PAUSED_STATUSES

MAX_INTERRUPTIONS: Final = 2
MAX_PAUSE: Final = timedelta(days=7)
"""How long an uploaded file is kept while its import is waiting for a user's confirmation."""


def run_queued_imports() -> None:
    """Run queued imports until none is left. Each tenant's imports run one at a time, oldest first."""
    while record := _claim():
        run_import(record)


def schedule_imports() -> None:
    """Recover interrupted imports, expire abandoned imports, and queue each `DatabaseSync` that is due."""
    _recover_interrupted()
    abandoned = ContactImport.objects.filter(status__in=PAUSED_STATUSES, created_at__lt=ClockTimestamp() - MAX_PAUSE)
    finish_imports(abandoned, ImportStatus.FAILED, detail=f"The import was not confirmed within {MAX_PAUSE.days} days.")
    now = timezone.now()
    with transaction.atomic():
        due = DatabaseSync.objects.filter(next_run_at__lte=now, tenant__is_active=True)
        for sync in due.select_for_update(skip_locked=True, no_key=True, of=("self",)):
            start_sync(sync, f"schedule:{sync.id}")
            sync.next_run_at = sync.get_next_run(now)
            sync.save(update_fields=["next_run_at"])


def get_time_until_due() -> timedelta | None:
    return time_until(ContactImport.objects.filter(status=ImportStatus.QUEUED), "created_at")


def get_time_until_scheduling() -> timedelta | None:
    return earliest(
        time_until(ContactImport.objects.filter(status=ImportStatus.RUNNING), "lease_expires_at"),
        time_until(DatabaseSync.objects.filter(tenant__is_active=True), "next_run_at"),
    )


def _claim() -> ContactImport | None:
    ahead = ContactImport.objects.filter(
        Q(status=ImportStatus.RUNNING) | Q(status=ImportStatus.QUEUED, created_at__lt=OuterRef("created_at")),
        tenant_id=OuterRef("tenant_id"),
    )
    queued = ContactImport.objects.filter(~Exists(ahead), status=ImportStatus.QUEUED).order_by("created_at")
    return claim_next(queued, status=ImportStatus.RUNNING, attempt_id=uuid.uuid4(), lease_expires_at=lease_expiry())


def _recover_interrupted() -> None:
    expired = ContactImport.objects.filter(status=ImportStatus.RUNNING, lease_expires_at__lt=ClockTimestamp())
    # The file of a command-line import was only on the machine that ran the command.
    is_final = Q(interruptions__gte=MAX_INTERRUPTIONS) | Q(source=ImportSource.COMMAND, size=None)
    finish_imports(expired.filter(is_final), ImportStatus.FAILED, detail="The importing process stopped unexpectedly.")
    expired.exclude(is_final).update(status=ImportStatus.QUEUED, interruptions=F("interruptions") + 1)
