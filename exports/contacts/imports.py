"""Runs a contact import in one transaction, so that an interrupted import changes nothing.

The same transaction marks the import as completed. A preview runs the same code and then rolls back, so it shows
exactly what the import would do.
"""

import logging
import traceback
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from tempfile import TemporaryFile
from typing import IO, Any, Final, TypedDict
from uuid import UUID

from django.db import Error, close_old_connections, transaction

from exports.contacts.currencies import suggest_currency
from exports.contacts.field_changes import changing_field, read_field
from exports.contacts.fields import ContactDataError, add_field, get_fields
from exports.contacts.identifiers import get_store
from exports.contacts.import_settings import AUTOMATIC, ImportSettings
from exports.contacts.lease import ImportLease, ImportStoppedError, Progress, lease_expiry
from exports.contacts.lifecycle import finish_imports
from exports.contacts.locks import is_lock_timeout, lock_fields, lock_store, wait_for_lock
from exports.contacts.mapping import describe_missing_columns, resolve_settings
from exports.contacts.pipeline import Pipeline, Report
from exports.contacts.store import changing_contacts
from exports.contacts.sync import download
from exports.contacts.tables import Table, open_table
from exports.contacts.uploads import open_upload, store_upload
from exports.credentials import SecretError
from exports.models import ContactField, ContactImport, ContactStore, ImportMode, ImportSource, ImportStatus
from exports.models.base import ClockTimestamp
from exports.sql import execute
from exports.states import FieldType

MAX_DELETED_PERCENT: Final = 20
MAX_LOCK_WAIT_SECONDS: Final = 3_600

# Statistics lag behind a table that grows inside this transaction, and would make every batch scan all of it.
_CONFIGURE: Final = """
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
       set_config('idle_in_transaction_session_timeout', '60s', true)
"""

logger = logging.getLogger(__name__)


class _Result(TypedDict):
    """The result of an import. Each key is the name of a `ContactImport` field."""

    added: int
    changed: int
    unchanged: int
    deleted: int
    invalid: int
    skipped: int
    unreadable: int
    problems: list[dict[str, int | str]]
    notes: list[str]
    ignored_columns: list[str]
    settings: dict[str, Any]
    preview_digest: str


def import_file(
    tenant_id: UUID,
    file: IO[bytes],
    *,
    created_by: str,
    mode: ImportMode = ImportMode.MERGE,
    name: str = "",
    settings: ImportSettings = AUTOMATIC,
    allow_deletions: bool = False,
    on_progress: Progress | None = None,
) -> ContactImport:
    """Import a contact file in the current process.

    Args:
        tenant_id: The tenant that the contacts are imported into.
        file: A seekable CSV, XLSX or JSON Lines file.
        created_by: The actor to show in the import history.
        mode: Whether to delete existing contacts that are missing from the file.
        name: The file name to show in the import history.
        settings: The file format and column mapping. Any setting that is not given is detected or taken
            from an earlier import.
        allow_deletions: If true, any number of contacts may be deleted without further confirmation.
        on_progress: Called after each batch.

    Returns:
        The updated `ContactImport`. If the file contains an error, the import's status is `Failed` and no
        exception is raised.
    """
    record = ContactImport.objects.create(
        tenant_id=tenant_id,
        source=ImportSource.COMMAND,
        name=name,
        mode=mode,
        settings=settings.as_json(),
        status=ImportStatus.RUNNING,
        attempt_id=uuid.uuid4(),
        lease_expires_at=lease_expiry(),
        created_by=created_by,
        confirmed_by=created_by if allow_deletions else "",
    )
    run_import(record, file, on_progress)
    record.refresh_from_db()
    return record


def check_file(
    tenant_id: UUID, file: IO[bytes], mode: ImportMode, settings: ImportSettings, on_progress: Progress
) -> ContactImport:
    """Import a file as a dry run, and return an unsaved ContactImport with the resulting counts.

    Raise ContactDataError if the import would fail.
    """
    record = ContactImport(tenant_id=tenant_id, mode=mode, settings=settings.as_json())
    with open_table(file, settings) as table, _import_transaction(tenant_id, on_progress):
        result = _apply(record, table, resolve_settings(record, table), on_progress)
        transaction.set_rollback(True)
    return ContactImport(detail=_describe_risk(result), **result)


def run_import(record: ContactImport, file: IO[bytes] | None = None, on_progress: Progress | None = None) -> None:
    """Run a contact import that this process has claimed, and record the result.

    `file` contains the data to import. Omit this argument if the data comes from a stored upload, a
    database sync or a contact field.
    """
    with ImportLease(record, on_progress) as lease, ExitStack() as files:
        try:
            if record.size is not None:
                file = files.enter_context(open_upload(record.id, record.size))
            elif record.sync is not None:
                # Download first, so that a slow server does not keep the tenant's contacts locked.
                file = files.enter_context(TemporaryFile())
                download(record.sync, file, lease.checkpoint)
            _run(record, file, lease)
        except ImportStoppedError:
            logger.info("import_stopped", extra={"import_id": str(record.id)})
        except KeyboardInterrupt:
            finish_imports(lease.owned, ImportStatus.CANCELED, detail=f"Cancelled by {record.created_by}.")
            raise
        except Exception as error:  # noqa: BLE001 - recorded without its message, which may quote a contact
            if isinstance(error, Error):
                close_old_connections()
            finish_imports(lease.owned, ImportStatus.FAILED, detail=_describe_failure(record, error))


def _run(record: ContactImport, file: IO[bytes] | None, lease: ImportLease) -> None:
    settings = ImportSettings.model_validate(record.settings)
    if file is None:
        _run_table(record, file, read_field(record.tenant_id, settings), settings, lease)
        return
    with open_table(file, settings) as table:
        if record.needs_review and settings.id_column is None:
            _pause(record, file, table, lease, status=ImportStatus.MAPPING, notes=table.notes)
        else:
            _run_table(record, file, table, resolve_settings(record, table), lease)


def _run_table(
    record: ContactImport, file: IO[bytes] | None, table: Table, settings: ImportSettings, lease: ImportLease
) -> None:
    with _import_transaction(record.tenant_id, lease.checkpoint):
        result = _apply(record, table, settings, lease.checkpoint)
        reason = _find_confirmation_warning(record, result)
        if reason is None:
            _complete(record, lease, result)
            return
        transaction.set_rollback(True)
    if file is not None and (missing := describe_missing_columns(record, settings, table.header)):
        reason = f"{reason} {missing} Their fields will keep their old values.".strip()
    _pause(record, file, table, lease, status=ImportStatus.WAITING, detail=reason, confirmed_by="", **result)


@contextmanager
def _import_transaction(tenant_id: UUID, checkpoint: Progress) -> Iterator[None]:
    """Open a transaction and lock the tenant's field definitions."""
    get_store(tenant_id)  # created outside the transaction, because other writers would wait for an uncommitted row
    with transaction.atomic():
        wait_for_lock(lock_fields, tenant_id, MAX_LOCK_WAIT_SECONDS, lambda: checkpoint(0, 0))
        execute(_CONFIGURE, {})
        yield


def _apply(record: ContactImport, table: Table, settings: ImportSettings, checkpoint: Progress) -> _Result:
    """Apply an import to the tenant's contact fields and contacts.

    Return the results as a dictionary of values to save on the `ContactImport`.
    """
    tenant_id = record.tenant_id
    if record.source == ImportSource.FIELD:
        # The table is read from the store, so a write during the scan would be lost.
        wait_for_lock(lock_store, tenant_id, MAX_LOCK_WAIT_SECONDS, lambda: checkpoint(0, 0))
        with changing_field(tenant_id, settings):
            report = _save_rows(record, table, settings, checkpoint)
    else:
        _add_fields(tenant_id, table, settings)
        report = _save_rows(record, table, settings, checkpoint)
    used = {settings.id_column, *(name for name, key in settings.columns.items() if key)}
    return {
        "added": report.counts["added"],
        "changed": report.counts["changed"],
        "unchanged": report.counts["unchanged"],
        "deleted": report.counts["deleted"],
        "invalid": report.counts["invalid"],
        "skipped": report.counts["skipped"],
        "unreadable": report.counts["unreadable"],
        "problems": report.problems,
        "notes": table.notes,
        "ignored_columns": [name for name in table.header if name not in used],
        "settings": settings.as_json(),
        "preview_digest": report.get_digest(settings),
    }


def _save_rows(record: ContactImport, table: Table, settings: ImportSettings, checkpoint: Progress) -> Report:
    tenant_id = record.tenant_id
    _detect_currencies(tenant_id, table, settings)
    pipeline = Pipeline(tenant_id, table, settings, is_full=record.mode == ImportMode.FULL, checkpoint=checkpoint)
    with TemporaryFile() as spool:
        pipeline.scan(spool)
        wait_for_lock(lock_store, tenant_id, MAX_LOCK_WAIT_SECONDS, pipeline.report_progress)
        with changing_contacts(tenant_id) as linker:
            return pipeline.apply(spool, linker)


def _detect_currencies(tenant_id: UUID, table: Table, settings: ImportSettings) -> None:
    """Give each number field without a currency the one that most of its first values name."""
    undecided = ContactField.objects.filter(tenant_id=tenant_id, type=FieldType.NUMBER, currency="")
    for index, name in enumerate(table.header):
        if (key := settings.columns.get(name)) and (currency := suggest_currency(row[index] for row in table.sample)):
            undecided.filter(key=key).update(currency=currency)


def _add_fields(tenant_id: UUID, table: Table, settings: ImportSettings) -> None:
    fields = get_fields(tenant_id)
    for name in table.header:
        key = settings.columns.get(name, "")
        field_type = settings.field_types.get(key)
        if field_type and not (key in fields and fields[key].type == field_type):
            label = name.replace("_", " ").capitalize() if name == key else name[:100]
            fields[key] = add_field(tenant_id, key, label, field_type)


def _find_confirmation_warning(record: ContactImport, result: _Result) -> str | None:
    """Return None if a contact import may commit now, or a string if a user must confirm it first.

    The string is the warning to show. It may be empty.
    """
    risk = _describe_risk(result)
    if not record.confirmed_by:
        return risk if risk or record.needs_review else None
    if record.preview_digest in {"", result["preview_digest"]}:  # empty if the import was confirmed in advance
        return None
    return f"The contacts changed after the preview, so it was computed again. {risk}".strip()


def _describe_risk(result: _Result) -> str:
    deleted = result["deleted"]
    before = deleted + result["changed"] + result["unchanged"]
    if not deleted:
        return ""
    summary = f"This import would delete {deleted:,} of {before:,} contacts"
    if result["unreadable"]:
        return f"{summary}, which may be in its unreadable rows."
    return f"{summary}, more than {MAX_DELETED_PERCENT}%." if deleted * 100 > before * MAX_DELETED_PERCENT else ""


def _complete(record: ContactImport, lease: ImportLease, result: _Result) -> None:
    if result["unreadable"] and not (result["added"] or result["changed"] or result["unchanged"]):
        first = result["problems"][0]
        raise ContactDataError(f"No row could be read. Line {first['line']}: {first['message']}")
    if not finish_imports(lease.owned, ImportStatus.COMPLETED, percent=100, **result):
        raise ImportStoppedError
    if record.source != ImportSource.FIELD:
        ContactStore.objects.filter(tenant_id=record.tenant_id).update(imported_at=ClockTimestamp())
    if record.mode == ImportMode.FULL or record.sync_id:
        superseded = ContactImport.objects.filter(
            tenant_id=record.tenant_id, source=record.source, sync=record.sync, created_at__lt=record.created_at
        )
        superseded.filter(status=ImportStatus.FAILED, is_dismissed=False).update(is_dismissed=True)
        waiting = superseded.filter(status=ImportStatus.WAITING, needs_review=False)
        finish_imports(waiting, ImportStatus.CANCELED, detail="Superseded by a later import.")


def _pause(record: ContactImport, file: IO[bytes] | None, table: Table, lease: ImportLease, **values: Any) -> None:
    """Pause an import until a user provides input.

    The uploaded file is stored in the database, so that any worker can resume the import.
    """
    with transaction.atomic():
        if file is not None and record.size is None:
            values["size"] = store_upload(record.id, file)
        if not lease.owned.update(sample=[table.header, *table.sample], **values):
            raise ImportStoppedError


def _describe_failure(record: ContactImport, error: Exception) -> str:
    if isinstance(error, ContactDataError):
        return str(error)
    if is_lock_timeout(error):
        return "The contacts stayed locked by another operation. Try again later."
    if isinstance(error, SecretError):
        return "A stored secret cannot be decrypted. Check CREDENTIAL_KEYS."
    kind = type(error.__cause__ or error).__name__
    frames = "".join(traceback.format_tb(error.__traceback__))
    logger.error("import_failed", extra={"import_id": str(record.id), "error": kind, "frames": frames})
    return f"An unexpected error ended the import ({kind}). Try again, or check the server log."
