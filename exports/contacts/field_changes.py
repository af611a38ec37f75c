"""Renames, converts and deletes fields. None of this is allowed once a contract uses the field (I11).

A conversion or deletion rewrites stored values, so it runs as an import that reads the field's current values.
"""

from collections.abc import Iterator
from uuid import UUID

from django.db import transaction
from django.db.models import Q

from exports.contacts.fields import EXTERNAL_ID, ContactDataError, get_fields, validate_key
from exports.contacts.import_settings import ImportSettings
from exports.contacts.locks import lock_fields
from exports.contacts.readers import Row
from exports.contacts.store import BATCH_SIZE
from exports.contacts.tables import Table
from exports.models import (
    Contact,
    ContactField,
    ContactImport,
    CreationRequest,
    DestinationContract,
    ExportJob,
    ImportSource,
    Schedule,
    Selection,
)
from exports.states import FieldType, Status


def find_partners_using(field: ContactField) -> list[str]:
    """Return the names of the partners with any contract version that uses a field."""
    uses = Q()
    for part in ("columns", "filters"):
        uses |= Q(terms__contains={part: [{"field": field.key}]}) | Q(terms__contains={part: [field.key]})
    versions = DestinationContract.objects.filter(uses, destination__tenant_id=field.tenant_id)
    return sorted(set(versions.values_list("destination__name", flat=True)))


def rename_field(field: ContactField, key: str) -> None:
    """Change a field's key. Raise ContactDataError if the field is in use or the key is malformed or taken."""
    validate_key(key)
    with transaction.atomic():
        lock_fields(field.tenant_id)
        _require_unused(field)
        if key in get_fields(field.tenant_id):
            raise ContactDataError(f"The field “{key}” already exists.")
        _remap_columns(field, key)
        field.key = key
        field.save(update_fields=["key"])


def request_conversion(
    field: ContactField, field_type: FieldType, settings: ImportSettings, created_by: str
) -> ContactImport:
    """Queue the preview of a type change. `settings` has the conventions for parsing the stored values."""
    settings = settings.replace(field_types={field.key: field_type})
    return _queue_preview(field, f"Change {field.label} to {field_type}", settings, created_by)


def request_deletion(field: ContactField, created_by: str) -> ContactImport:
    """Queue the preview of deleting a field and its values. Raise ContactDataError if the field is in use."""
    _require_unused(field)
    return _queue_preview(field, f"Delete the field {field.label}", ImportSettings(deletes_field=True), created_by)


def read_field(tenant_id: UUID, settings: ImportSettings) -> Table:
    """Return the table of a field change: a row for each contact with a value. For a deletion, the cells are empty."""
    field = _get_unused_field(tenant_id, settings)
    contacts = Contact.objects.filter(tenant_id=tenant_id).order_by("external_id")
    values = contacts.values_list("external_id", f"originals__{field.position - 1}")
    total = contacts.count()
    line = 0

    def read_rows() -> Iterator[Row]:
        nonlocal line
        after = ""
        while page := list(values.filter(external_id__gt=after)[:BATCH_SIZE]):
            for after, value in page:
                line += 1
                if value:
                    yield line, [after, "" if settings.deletes_field else value]

    return Table([EXTERNAL_ID, field.key], read_rows(), lambda: 100 * line // max(total, line, 1))


def begin_field_change(tenant_id: UUID, settings: ImportSettings) -> None:
    """Set a converted field's new type before its values are parsed. Raise ContactDataError if the field is in use."""
    field = _get_unused_field(tenant_id, settings)
    if not settings.deletes_field:
        field.type = settings.field_types[field.key]
        field.save(update_fields=["type"])


def finish_field_change(tenant_id: UUID, settings: ImportSettings) -> None:
    """Check that the changed field is still unused, and complete a deletion by removing the field's definition."""
    field = _get_unused_field(tenant_id, settings)
    if settings.deletes_field:
        _remap_columns(field, "")
        field.delete()


def _queue_preview(field: ContactField, name: str, settings: ImportSettings, created_by: str) -> ContactImport:
    return ContactImport.objects.create(
        tenant_id=field.tenant_id,
        source=ImportSource.FIELD,
        name=name,
        settings=settings.replace(id_column=EXTERNAL_ID, columns={field.key: field.key}).as_json(),
        needs_review=True,
        created_by=created_by,
    )


def _remap_columns(field: ContactField, key: str) -> None:
    """Point the remembered mappings of a field to a new key. An empty key makes later imports ignore the column."""
    imports = ContactImport.objects.filter(tenant_id=field.tenant_id, settings__has_key="columns")
    for record in imports.exclude(source=ImportSource.FIELD).only("settings"):
        columns = record.settings["columns"]
        if changes := {name: key for name in columns if columns[name] == field.key}:
            columns.update(changes)
            record.save(update_fields=["settings"])


def _get_unused_field(tenant_id: UUID, settings: ImportSettings) -> ContactField:
    field = ContactField.objects.filter(tenant_id=tenant_id, key__in=settings.columns).first()
    if field is None:
        raise ContactDataError("The field has been renamed or deleted since this change was requested.")
    _require_unused(field)
    return field


def _require_unused(field: ContactField) -> None:
    if partners := find_partners_using(field):
        raise ContactDataError(f"The field “{field.key}” is used by contracts with: {', '.join(partners)}.")
    selections = Selection.objects.filter(tenant_id=field.tenant_id, conditions__contains=[{"field": field.key}])
    if Schedule.objects.filter(selection__in=selections).exists():
        raise ContactDataError(f"The field “{field.key}” is used by a schedule. Change its conditions first.")
    unbuilt = ExportJob.objects.filter(tenant_id=field.tenant_id, status__in=(Status.QUEUED, Status.RUNNING))
    if CreationRequest.objects.filter(job_id__in=unbuilt.values("id"), selection__in=selections).exists():
        raise ContactDataError(f"The field “{field.key}” is used by an unfinished export. Wait for it or cancel it.")
