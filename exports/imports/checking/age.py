"""Keeps old data from passing for current, and asks a user where the write log cannot protect newer data."""

from collections.abc import Iterator
from datetime import datetime
from typing import Final

from django.db.models import Max, Q, Value
from django.db.models.functions import Coalesce, Greatest, Least

from exports.contacts.write_log import WriteTime
from exports.imports.reporting.report import Report
from exports.imports.state.sync_files import describe_doubt, has_only_opt_outs
from exports.models import (
    Contact,
    ContactImport,
    ContactStore,
    IdentifierList,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
)
from exports.models.import_fields import Risk, RiskKind
from exports.models.imports import ContactImportQuerySet
from exports.support.dates import format_utc

UNDO_WARNING: Final = "It could undo later changes, such as opt-outs."


def get_write_time(record: ContactImport) -> WriteTime:
    arrived_at = record.file.listed_at if record.file else record.created_at
    if has_only_opt_outs(record):  # The file has the time of its original, but says that these still apply.
        return WriteTime(arrived_at, arrived_at)
    return WriteTime(record.data_time, arrived_at)


def check_age(record: ContactImport, report: Report) -> Iterator[Risk]:
    """Yield a risk if the import could undo newer data. Objections cannot, because they only ever add."""
    if record.target == ImportTarget.OBJECTIONS or record.source == ImportSource.FIELD or not report.has_changes:
        return
    if has_only_opt_outs(record):
        return
    if record.target == ImportTarget.LIST and not report.counts["deleted"]:
        has_deleted_before = _find_same_target(record).filter(deleted__gt=0).exists()
        if not has_deleted_before:
            return

    if _precedes_unlogged_data(record):
        yield Risk(
            RiskKind.OLD_DATA,
            f"This data is from {format_utc(record.data_time)}, and we may have newer data.",
            UNDO_WARNING,
        )
    elif record.file and (doubt := describe_doubt(record.file)):
        yield Risk(RiskKind.OLD_DATA, doubt, UNDO_WARNING)


def find_safe_time(record: ContactImport) -> datetime | None:
    """Return the time before which an import's data could undo newer data, or None if data of any age is safe."""
    if record.target == ImportTarget.OBJECTIONS:
        return None
    if record.target == ImportTarget.CONTACTS:
        return ContactStore.objects.filter(tenant_id=record.tenant_id).values_list("logged_since", flat=True).first()
    # A list has no log.
    others = _find_same_target(record).with_rows().exclude(id=record.id)
    newest: datetime | None = others.aggregate(time=Max(Least(Coalesce("as_of", "created_at"), "finished_at")))["time"]
    return newest


def _precedes_unlogged_data(record: ContactImport) -> bool:
    safe_since = find_safe_time(record)
    return safe_since is not None and record.data_time < safe_since


def renew_age(record: ContactImport, rows: int) -> None:
    """Count the age of the contacts, or of a list, from a completed import of `rows` rows, if it stands for all."""
    if record.target == ImportTarget.OBJECTIONS or not _stands_for_all(record, rows):
        return
    column = "filled_at" if record.target_list_id else "imported_at"
    data_time: Value | Greatest = Value(record.data_time)
    has_undone_newer_data = record.mode == ImportMode.FULL and record.confirmed_by and _precedes_unlogged_data(record)
    if not has_undone_newer_data:
        data_time = Greatest(column, data_time)

    if record.target_list_id:
        IdentifierList.objects.filter(id=record.target_list_id, version__gt=0).update(filled_at=data_time)
    else:
        ContactStore.objects.filter(tenant_id=record.tenant_id).update(imported_at=data_time)


def _stands_for_all(record: ContactImport, rows: int) -> bool:
    """Return whether an import can be taken to have all changes, and not only a correction beside the regular ones."""
    if record.mode == ImportMode.FULL:
        return True
    if not rows:
        # A fetched file says that its own source is quiet. That must not hide another source that has stopped.
        other_syncs = _find_same_target(record).filter(sync__next_run_at__isnull=False).exclude(sync=record.sync_id)
        return record.file_id is not None and not other_syncs.exists()
    if record.source == ImportSource.SYNC:
        return True

    is_regular = Q(sync__next_run_at__isnull=False)
    # An upload's time comes from the browser, and is no statement by its sender.
    if record.as_of is None or record.source == ImportSource.CONSOLE:
        states_time = Q(as_of__isnull=False) & ~Q(source=ImportSource.CONSOLE)
        is_regular = Q(sync__isnull=False) | Q(mode=ImportMode.FULL) | states_time
    if not _find_same_target(record).filter(is_regular).exists():
        return True

    if record.target_list_id:
        return 2 * rows > IdentifierList.objects.get(id=record.target_list_id).size
    return 2 * rows > Contact.objects.filter(tenant_id=record.tenant_id).count()


def _find_same_target(record: ContactImport) -> ContactImportQuerySet:
    """Return the completed imports into the same contacts or list as `record`, from any source."""
    return ContactImport.objects.with_same_target(record).filter(status=ImportStatus.COMPLETED)
