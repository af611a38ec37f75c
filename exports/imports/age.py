"""Keeps old data from silently replacing newer data, and from passing for current."""

from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, datetime, time
from itertools import pairwise
from typing import Final, NamedTuple

from django.db.models import F, Q, QuerySet, Value
from django.db.models.expressions import Combinable
from django.db.models.fields import DateTimeField
from django.db.models.functions import Coalesce, Greatest, Least, TruncSecond

from exports.imports.file_order import Position, find_overtaking_name, get_position, has_lower_number, read_named_time
from exports.imports.history import find_completed
from exports.imports.report import Report, Risk
from exports.models import ContactImport, ImportMode, ImportSource, ImportStatus, ImportTarget
from exports.models.base import ClockTimestamp
from exports.support.dates import format_utc

MAX_COMPARED_IMPORTS: Final = 400
UNDO_WARNING: Final = "It could undo later changes, such as opt-outs."
_MAY_BE_OLDER: Final = "By its name, this file may be older than {}, which has been imported."


class _Data(NamedTuple):
    """What is known about the age of an import's data. Only a fetched file has a `name`."""

    name: str
    as_of: datetime | None
    digest: str

    @property
    def position(self) -> Position:
        return get_position(self.name, self.as_of)


def check_age(record: ContactImport, report: Report) -> Iterator[Risk]:
    """Yield a risk if the import could undo newer data."""
    if record.target == ImportTarget.OBJECTIONS:
        return  # They only ever add.
    if not record.file_name and record.as_of is None:
        return

    doubt = _compare_with_own_source(record, report)
    if not doubt:
        doubt = _compare_with_other_sources(record, report)
    if not doubt:
        return

    note = UNDO_WARNING
    if record.mode == ImportMode.MERGE:
        note += " Before you cancel it, have its sender deliver the current values of its rows."
    yield Risk(doubt, note)


def describe_outdated_preview(record: ContactImport, report: Report) -> Risk:
    """Return why a user must confirm an import again: the stored data has changed while it waited."""
    summary = "The data changed after the preview, so it was computed again."
    has_file = record.size is not None
    if has_file and (report.counts["changed"] or report.counts["deleted"]):
        return Risk(summary, f"This file may now be out of date. {UNDO_WARNING}")
    return Risk(summary)


def _compare_with_own_source(record: ContactImport, report: Report) -> str:
    """Return why the import may be older than an earlier one from its source, or an empty string."""
    if not _can_undo(record, report):
        return ""
    completed = find_completed(record).exclude(file_name="", as_of=None)
    with_rows = completed.with_rows().order_by("-finished_at")
    rows = with_rows.values_list("file_name", "as_of", "request_digest")[:MAX_COMPARED_IMPORTS]
    history = [_Data(*row) for row in rows]
    if not history:
        return ""

    data = _Data(record.file_name, record.as_of, record.request_digest)
    doubt = _compare(data, history[0], history)
    if doubt or record.mode == ImportMode.FULL:
        return doubt

    # The last merge may have been late itself, and has then left the newer data in place.
    if overtaking := find_overtaking_name(data.name, [earlier.name for earlier in reversed(history)]):
        return _MAY_BE_OLDER.format(overtaking)
    newest = max(history, key=lambda earlier: earlier.position)
    return _compare(data, newest, history)


def _compare_with_other_sources(record: ContactImport, report: Report) -> str:
    """Return which newer import from another source this one may undo, or an empty string.

    For example, Sunday's full file comes after Monday's changes, which another sync has fetched.
    """
    if record.as_of is None:
        return ""
    own = get_position(record.file_name, record.as_of)
    others = _find_same_target(record).exclude(source=record.source, sync=record.sync_id)
    if record.mode == ImportMode.MERGE:
        others = others.filter(mode=ImportMode.FULL)  # Two sources of changes may be about different people.

    # Data that states no time may be as new as its arrival. Senders state their times in whole seconds.
    dated = others.annotate(data_time=Coalesce("as_of", TruncSecond("created_at", tzinfo=UTC)))
    recent = dated.filter(data_time__gte=datetime.combine(own.day, time.min, UTC))
    for other in recent.defer("problems", "settings").order_by("-data_time")[:MAX_COMPARED_IMPORTS]:
        position = get_position(other.file_name, other.data_time)
        is_newer = (position.day, position.modified_at) > (own.day, own.modified_at)
        if is_newer and _may_reverse(report, other):
            return f"This data may be older than that of “{other.name or other}”, which has been imported."
    return ""


def _may_reverse(report: Report, other: ContactImport) -> bool:
    """Return whether an import adds where `other` has deleted, or the reverse, or changes one of the same fields."""
    if (report.counts["added"] and other.deleted) or (report.counts["deleted"] and other.added):
        return True
    changed_keys = {column["field"] for column in other.columns if column["changed"] or column["emptied"]}
    for key, column in report.columns.items():
        if key in changed_keys and (column.counts["changed"] or column.counts["emptied"]):
            return True
    return False


def _can_undo(record: ContactImport, report: Report) -> bool:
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
        return _MAY_BE_OLDER.format(imported.name)
    return ""


def compose_data_time(record: ContactImport, report: Report, column: str, total: Callable[[], int]) -> Combinable:
    """Return the new value of the column from which the age of the contacts, or of a list, counts.

    `total` counts those contacts or entries.
    """
    as_of = record.as_of
    if as_of is None and record.size is not None:
        as_of = record.created_at  # A stored file may have waited for days.
    # The sender's clock may be a little ahead. PostgreSQL's LEAST ignores NULL.
    data_time = Least(ClockTimestamp(), Value(as_of, DateTimeField()))

    if record.mode == ImportMode.FULL:
        return data_time
    if _is_main_source(record) or 2 * report.imported > total():
        return Greatest(column, data_time)
    return F(column)


def _is_main_source(merge: ContactImport) -> bool:
    """Return whether a merge can be taken to have all changes, and not only a correction beside the regular imports."""
    if merge.source == ImportSource.SYNC:
        return True
    is_regular = Q(sync__next_run_at__isnull=False)
    if merge.as_of is None:
        is_regular = Q(sync__isnull=False) | Q(mode=ImportMode.FULL) | Q(as_of__isnull=False)
    return not _find_same_target(merge).filter(is_regular).exists()


def _find_same_target(record: ContactImport) -> QuerySet[ContactImport]:
    """Return the completed imports into the same contacts or list as `record`, from any source."""
    return ContactImport.objects.with_same_target(record).filter(status=ImportStatus.COMPLETED)
