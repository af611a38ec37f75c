"""Tries a scheduled run again for some minutes, so that a passing fault of its source needs no person."""

from datetime import timedelta
from typing import Final

from django.utils import timezone

from exports.background.backlogs import get_retry_delay
from exports.contacts.fields import ContactDataError
from exports.imports.state.lease import ImportLease
from exports.models import ContactImport, ImportStatus
from exports.models.base import ClockTimestamp

MAX_RETRY_TIME: Final = timedelta(minutes=10)
MIN_RETRY_DELAY: Final = timedelta(seconds=10)
MAX_RETRY_DELAY: Final = timedelta(minutes=2)


class SourceUnavailableError(ContactDataError):
    """A sync did not get its data, for a reason that may pass."""


def retry_or_fail(record: ContactImport, reason: str, lease: ImportLease) -> None:
    """Queue a scheduled run for a later try. A user who started a run gets the answer at once."""
    now = timezone.now()
    # The first try counts too, so that a query which has run into its time limit is not repeated.
    failing_since = record.failing_since or record.started_at or now
    failing_for = now - failing_since
    if not record.is_scheduled or failing_for >= MAX_RETRY_TIME:
        lease.owned.finish(ImportStatus.FAILED, detail=reason)
        return

    delay = get_retry_delay(failing_for, MIN_RETRY_DELAY, MAX_RETRY_DELAY)
    lease.owned.update(
        status=ImportStatus.QUEUED,
        queued_at=ClockTimestamp() + delay,
        failing_since=failing_since,
        detail=reason,
        rows_read=0,
    )
