"""Lists whom an export's file contained, so that a CRM can record who got a mailing (invariant I14)."""

import csv
import io
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from typing import Final, Self

from exports.errors import ExportError
from exports.files.columns import escape_formula
from exports.models import AuditEntry, AuthorizedFile, Contact, ExportJob, RecallState
from exports.queries.exported_contacts import batch_contact_numbers, has_contact_numbers, list_contact_numbers
from exports.queries.exports import any_of
from exports.queries.history import History, load_history
from exports.states import UNFINISHED, Status

BATCH_SIZE: Final = 5_000
CSV_HEADER: Final = ("external_id", "export_id", "export_name", "partner", "status", "authorized_at")


class NoRecipientsError(ExportError):
    """The export has no recipients."""


class RecipientsUnknownError(ExportError):
    """The record of who was in this file was deleted after its retention period."""


class RecipientStatus(StrEnum):
    """What is known about the file. Only `COMPLETED` lets a CRM assume that the mailing went out."""

    COMPLETED = "Completed"
    OUTCOME_UNKNOWN = "OutcomeUnknown"
    DISPUTED = "Disputed"
    RECALLED = "Recalled"


@dataclass(slots=True)
class Tally:
    """How many of a file's contacts are listed, and why the others are not."""

    listed: int = 0
    deleted: int = 0
    reassigned: int = 0


@dataclass(frozen=True, slots=True)
class Recipients:
    """The contacts in an export's file, in the order of their numbers, and what all of them have in common."""

    job: ExportJob
    file: AuthorizedFile
    name: str
    column_values: dict[str, str]
    status: RecipientStatus
    authorized_at: datetime

    @classmethod
    def of(cls, history: History) -> Self:
        """Return an export's recipients, or raise NoRecipientsError or RecipientsUnknownError."""
        job, file = history.job, history.file
        if job.status in UNFINISHED:
            raise NoRecipientsError("This export has no recipients yet, because it has not finished.")
        if file is None or job.delivery_authorized_at is None:
            raise NoRecipientsError("This export has no recipients, because it sent nothing.")
        if job.status == Status.FAILED:
            raise NoRecipientsError("This export has no recipients, because it is recorded as not delivered.")
        if history.stored_file and not history.stored_file.downloads.all():
            raise NoRecipientsError("This export has no recipients, because nobody has downloaded its file.")
        if file.counts.get("added") is not None:
            raise RecipientsUnknownError("This export sent only changes, so it does not show whom the partner has.")
        status = _choose_status(history)
        return cls(job, file, history.name, history.column_values, status, job.delivery_authorized_at.astimezone(UTC))

    def count(self) -> Tally:
        tally = Tally()
        for _ids in self.read_batches(tally):
            pass
        return tally

    def read_batches(self, tally: Tally) -> Iterator[list[str]]:
        """Yield the IDs of all recipients, and count them in `tally`."""
        for numbers in batch_contact_numbers(self.job, BATCH_SIZE):
            yield self._identify(numbers, tally)
        # Retention may have run meanwhile, and a short list must not pass for a whole one.
        self.check_retention()

    def read_page(self, start: int, size: int, tally: Tally) -> tuple[list[str], int | None]:
        """Return the IDs among the `size` contacts from the number `start` on, and where the next page starts."""
        numbers = list_contact_numbers(self.job, start=start, limit=size + 1)
        self.check_retention()
        next_start = numbers.pop() if len(numbers) > size else None
        return self._identify(numbers, tally), next_start

    def check_retention(self) -> None:
        """Raise RecipientsUnknownError if the file's bitmap is gone. An empty file never had one."""
        if self.file.rows and not has_contact_numbers(self.job):
            raise RecipientsUnknownError

    def _identify(self, numbers: Sequence[int], tally: Tally) -> list[str]:
        contacts = Contact.objects.filter(any_of("id", numbers)).order_by("id")
        present = list(contacts.values_list("external_id", "first_revision"))
        # A later first revision means that the ID has passed to someone else, who was not in the file.
        ids = [str(external_id) for external_id, first_revision in present if first_revision <= self.file.revision]
        tally.listed += len(ids)
        tally.deleted += len(numbers) - len(present)
        tally.reassigned += len(present) - len(ids)
        return ids


def has_recipients(history: History) -> bool:
    """Return whether to offer an export's recipients. Their records may still turn out to have expired."""
    try:
        Recipients.of(history)
    except NoRecipientsError, RecipientsUnknownError:
        return False
    return True


def _choose_status(history: History) -> RecipientStatus:
    if any(recall.state != RecallState.NOT_NEEDED for recall in history.recalls):
        return RecipientStatus.RECALLED
    if history.contradiction or history.partner_rejection:
        return RecipientStatus.DISPUTED
    if history.stored_file and all(download.is_presumed for download in history.stored_file.downloads.all()):
        return RecipientStatus.OUTCOME_UNKNOWN
    return RecipientStatus(history.job.status)


def stream_recipients_csv(job: ExportJob, actor: str, tally: Tally | None = None) -> Iterator[str]:
    """Record the download in the audit log, and return the CSV file in pieces.

    The caller must have checked that `actor` may view the contacts of the export's tenant. A refusal is raised by
    this call, before there is any output. `tally` is complete once the last piece has been read.
    """
    recipients = Recipients.of(load_history(job))
    recipients.check_retention()
    AuditEntry.objects.record(actor, "Downloaded the recipients of an export", job)
    return _write_csv(recipients, tally or Tally())


def _write_csv(recipients: Recipients, tally: Tally) -> Iterator[str]:
    job, values = recipients.job, recipients.column_values
    # The prefix keeps a per-export column such as "status" apart from ours.
    yield _format_rows([[*CSV_HEADER, *(f"column_values.{header}" for header in values)]])

    time = f"{recipients.authorized_at:%Y-%m-%dT%H:%M:%SZ}"
    cells = (job.id, recipients.name, job.destination.name, recipients.status, time, *values.values())
    shared = [escape_formula(cell) for cell in cells]
    for ids in recipients.read_batches(tally):
        yield _format_rows([escape_formula(external_id), *shared] for external_id in ids)


def _format_rows(rows: Iterable[Iterable[object]]) -> str:
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    return text.getvalue()
