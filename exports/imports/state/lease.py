"""Renews the lease of a running import, saves the import's progress, and detects its cancellation."""

import threading
from collections.abc import Callable
from datetime import timedelta
from typing import Final, Self

from django.db import Error, connections
from django.db.models import Expression

from exports.conf import get_settings
from exports.errors import ExportError
from exports.models import ContactImport, ImportStatus
from exports.models.base import ClockTimestamp

RENEW_SECONDS: Final = 1.0

Progress = Callable[[int, int], None]
"""A callback for an import's progress. Its arguments are the number of rows read and the percent complete."""


class ImportStoppedError(ExportError):
    """The import was cancelled, has lost its lease, or must give way to short imports."""


def lease_expiry() -> Expression:
    return ClockTimestamp() + timedelta(seconds=get_settings().lease_seconds)


class ImportLease:
    """A worker's lease on a running import.

    A background thread renews the lease. The thread uses a separate database connection, because renewals
    must commit while the import's own transaction is still open.

    Attributes:
        owned: A queryset that matches the import only while this worker has the lease. The worker makes its
            status changes through this queryset, so they have no effect once the lease is lost.
    """

    def __init__(self, record: ContactImport, on_progress: Progress | None = None) -> None:
        imports = ContactImport.objects
        self.owned = imports.filter(id=record.id, status=ImportStatus.RUNNING, attempt_id=record.attempt_id)
        self._record = record
        self._on_progress = on_progress
        self._rows_read = self._percent = 0
        self._is_lost = False
        self._released = threading.Event()
        self._thread = threading.Thread(target=self._renew, name="import-lease", daemon=True)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._released.set()
        # A renewal that outlasts this wait is harmless, because it is fenced by `owned`.
        self._thread.join(get_settings().lease_seconds)

    def checkpoint(self, rows_read: int, percent: int) -> None:
        """Record an import's progress. Raise ImportStoppedError if the import was cancelled or its lease was lost."""
        self._rows_read = rows_read
        self._percent = percent
        if self._on_progress:
            self._on_progress(rows_read, percent)
        if self._is_lost:
            raise ImportStoppedError

    def save(self, **values: object) -> None:
        """Save values on the import. Raise ImportStoppedError if it was cancelled or its lease was lost."""
        if not self.owned.update(**values):
            raise ImportStoppedError
        for name, value in values.items():
            setattr(self._record, name, value)

    def _renew(self) -> None:
        while not self._is_lost and not self._released.wait(RENEW_SECONDS):
            try:
                self._is_lost = not self.owned.update(
                    lease_expires_at=lease_expiry(), rows_read=self._rows_read, percent=self._percent
                )
            except Error:
                connections.close_all()  # the next renewal reconnects
        connections.close_all()
