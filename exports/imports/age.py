"""Keeps old data from silently replacing newer data, and from passing for current."""

from collections.abc import Callable, Iterator, Sequence
from datetime import datetime
from itertools import pairwise
from typing import Final, NamedTuple

from django.db.models import F, Q, Value
from django.db.models.expressions import Combinable
from django.db.models.fields import DateTimeField
from django.db.models.functions import Greatest, Least

from exports.imports.file_order import Position, get_position, has_lower_number, read_named_time
from exports.imports.history import find_completed
from exports.imports.report import Report, Risk
from exports.models import ContactImport, ImportMode, ImportSource, ImportStatus, ImportTarget
from exports.models.base import ClockTimestamp
from exports.support.dates import format_utc

MAX_COMPARED_IMPORTS: Final = 400


class _Data(NamedTuple):
    """What is known about the age of an import's data. Only a fetched file has a `name`."""

    name: str
    as_of: datetime | None
    digest: str

    @property
    def position(self) -> Position:
        return get_position(self.name, self.as_of)


def check_age(record: ContactImport, report: Report) -> Iterator[Risk]:
    """Yield a risk if the import could undo newer data from its source."""
    if not (record.file_name or record.as_of) or not _can_undo(record, report):
        return
    completed = find_completed(record).exclude(file_name="", as_of=None)
    with_rows = completed.exclude(added=0, changed=0, unchanged=0, deleted=0).order_by("-finished_at")
    rows = with_rows.values_list("file_name", "as_of", "request_digest")[:MAX_COMPARED_IMPORTS]
    history = [_Data(*row) for row in rows]
    if not history:
        return

    data = _Data(record.file_name, record.as_of, record.request_digest)
    doubt = _compare(data, history[0], history)
    if not doubt and record.mode == ImportMode.MERGE:
        # The last merge may have been late itself, and has then left the newer data in place.
        newest = max(history, key=lambda earlier: earlier.position)
        doubt = _compare(data, newest, history)
    if not doubt:
        return

    note = "It could undo later changes, such as opt-outs."
    if record.mode == ImportMode.MERGE:
        note += " Before you cancel it, have its sender deliver the current values of its rows."
    yield Risk(doubt, note)


def _can_undo(record: ContactImport, report: Report) -> bool:
    if record.target == ImportTarget.OBJECTIONS:
        return False
    if record.mode == ImportMode.FULL or report.counts["changed"] or report.counts["deleted"]:
        return True
    # An addition can only bring back what a later import has deleted.
    return report.counts["added"] > 0 and find_completed(record).filter(deleted__gt=0).exists()


def _compare(data: _Data, imported: _Data, history: Sequence[_Data]) -> str:
    """Return why `data` may be older than `imported`, or an empty string. `history` has the latest import first."""
    earlier_digests = {earlier.digest for earlier in history} - {history[0].digest}
    if data.name and data.digest in earlier_digests:
        return "This file has the same content as an earlier one, and another has been imported since."

    named_at = read_named_time(data.name, data.as_of)
    imported_named_at = read_named_time(imported.name, imported.as_of)
    if named_at and imported_named_at:
        if named_at < imported_named_at:
            return f"By its name, this file is older than {imported.name}, which has been imported."
        if named_at > imported_named_at:
            return ""

    if data.as_of and imported.as_of and data.as_of < imported.as_of:
        return f"This data is from {format_utc(data.as_of)}, older than that of the previous import."

    # Names can go round, like the days of the week. An order that was accepted once is not questioned again.
    names = [earlier.name for earlier in history]
    if data.name == imported.name or (data.name, imported.name) in pairwise(names):
        return ""
    if data.name in names or has_lower_number(data.name, imported.name):
        return f"By its name, this file may be older than {imported.name}, which has been imported."
    return ""


def compose_data_time(record: ContactImport, report: Report, column: str, total: Callable[[], int]) -> Combinable:
    """Return the new value of the column from which the age of the contacts, or of a list, counts.

    `total` counts those contacts or entries.
    """
    # The sender's clock may be a little ahead.
    data_time = Least(ClockTimestamp(), Value(record.as_of, DateTimeField()))
    if record.mode == ImportMode.FULL:
        return data_time
    if _is_main_source(record) or 2 * report.imported > total():
        return Greatest(column, data_time)
    return F(column)


def _is_main_source(merge: ContactImport) -> bool:
    """Return whether a merge can be taken to have all changes, and not only a correction beside the regular imports."""
    if merge.source == ImportSource.SYNC:
        return True
    completed = ContactImport.objects.filter(
        tenant_id=merge.tenant_id, target=merge.target, target_list=merge.target_list_id, status=ImportStatus.COMPLETED
    )
    is_regular = Q(sync__next_run_at__isnull=False)
    if merge.as_of is None:
        is_regular = Q(sync__isnull=False) | Q(mode=ImportMode.FULL) | Q(as_of__isnull=False)
    return not completed.filter(is_regular).exists()
