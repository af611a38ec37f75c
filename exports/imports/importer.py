"""The interface between the lifecycle of an import and the data that it changes."""

from abc import ABC, abstractmethod
from contextlib import AbstractContextManager
from typing import IO

from exports.contacts.import_settings import ImportSettings
from exports.contacts.lease import Progress
from exports.contacts.tables import Table
from exports.imports.report import Report
from exports.models import ContactImport


class Importer(ABC):
    """Does the work of one run of an import.

    `exports.imports.runner` provides the rest: the stored file, the lease, the transaction, the preview, the
    confirmation, and recording a failure. An importer raises ContactDataError to fail the import with a message.

    Args:
        checkpoint: Must be called after each batch. It raises an exception if the import has to stop.
    """

    def __init__(self, record: ContactImport, checkpoint: Progress) -> None:
        self.record = record
        self.settings = ImportSettings.model_validate(record.settings)
        self.checkpoint = checkpoint

    @abstractmethod
    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        """Open the data to import. `file` is None if the import has neither a file nor a sync."""

    def needs_mapping(self) -> bool:
        """Return whether a user must map the table's columns first."""
        return False

    @abstractmethod
    def apply(self, table: Table) -> Report:
        """Make the changes, in the runner's transaction. A preview rolls them back, as does a report with risks."""

    def on_completed(self, report: Report) -> None:  # noqa: B027 - optional
        """Run in the transaction that commits the changes."""
