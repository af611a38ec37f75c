"""The interface between the lifecycle of an import and the data that it changes."""

import time
from abc import ABC, abstractmethod
from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import IO, Final

from exports.imports.feeds.inheritance import recall_answers
from exports.imports.feeds.matching import FeedMatch, match_feed
from exports.imports.reading.questions import Memory
from exports.imports.reading.tables import Table, open_table
from exports.imports.reporting.report import Report
from exports.imports.state.lease import Progress
from exports.models import ContactImport, ImportTarget
from exports.sql import execute

PING_SECONDS: Final = 10
"""How often an import uses its connection while it only reads its file. PostgreSQL ends an idle transaction."""


class Importer(ABC):
    """Does the work of one run of an import.

    `exports.imports.runner` provides the rest: the stored file, the lease, the transaction, the preview, the
    confirmation, and recording a failure. An importer raises ContactDataError to fail the import with a message.
    """

    def __init__(self, record: ContactImport, checkpoint: Progress) -> None:
        self.record = record
        self.settings = record.settings
        self.suggested_settings = self.settings  # what the mapping page starts from, after a MappingError
        self._checkpoint = checkpoint
        self.rows_reported = 0
        self._percent = 0
        self.match: FeedMatch | None = None  # An import without a file has no feed.
        self.sample: Sequence[Sequence[str]] = ()  # The first rows below the header of `match`.
        self._memory: Memory | None = None
        self._pinged_at = time.monotonic()

    def checkpoint(self, rows_read: int, percent: int) -> None:
        """Report progress, which must be done after each batch. Raises an exception if the import has to stop."""
        self.rows_reported = rows_read
        self._percent = percent
        self.check_stop()

    def check_stop(self) -> None:
        """Like `checkpoint()`, for a wait or for work that reads no rows."""
        self._checkpoint(self.rows_reported, self._percent)
        if time.monotonic() - self._pinged_at > PING_SECONDS:
            execute("SELECT 1")
            self._pinged_at = time.monotonic()

    @abstractmethod
    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        """Open the data to import. `file` is None if the import has neither a file nor a sync."""

    def open_file(self, file: IO[bytes]) -> AbstractContextManager[Table]:
        """Open the import's file, with the answers that were given for its feed."""
        if self._memory is None:
            self._memory = recall_answers(self.record, file, self.check_stop)
        return open_table(
            file,
            self.settings,
            has_only_identifiers=self.record.target != ImportTarget.CONTACTS,
            memory=self._memory,
            on_wait=self.check_stop,
        )

    def find_feed(self, table: Table) -> FeedMatch:
        """Call this in `apply()`, where no other import can create or change a feed."""
        self.match = match_feed(self.record, table.header)
        self.sample = table.sample
        self.record.feed = self.match.stored_feed
        return self.match

    def needs_mapping(self) -> bool:
        return False

    @abstractmethod
    def apply(self, table: Table) -> Report:
        """Make the changes, in the runner's transaction. A preview rolls them back, as does a report with risks."""

    def on_completed(self, report: Report) -> None:  # noqa: B027 - optional
        """Run in the transaction that commits the changes."""
