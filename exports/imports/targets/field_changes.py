"""Functions for renaming, converting and deleting contact fields.

These changes are refused while a contract uses the field (invariant I11).

Converting a field to another type or deleting it rewrites the values stored in contacts. This is done
by the import pipeline, with the field's current values as input instead of a file.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, Final
from uuid import UUID

from django.db import transaction

from exports.choices import FieldRole, FieldType, Operator
from exports.contacts.conditions import Stored, list_field_keys, read_stored, rewrite_stored
from exports.contacts.fields import EXTERNAL_ID, ContactDataError, get_fields, validate_key
from exports.contacts.locks import lock_fields, lock_links
from exports.contacts.ownership import mark_deleted_contacts
from exports.contacts.store import BATCH_SIZE
from exports.import_settings import ImportSettings
from exports.imports.mapping.field_uses import group_field_uses
from exports.imports.reading.readers import MAX_SAMPLE_ROWS, Row, batched
from exports.imports.reading.tables import Table
from exports.models import (
    Contact,
    ContactField,
    ContactImport,
    ContractDraft,
    CreationRequest,
    DestinationContract,
    ExportJob,
    Feed,
    ImportSource,
    ImportStatus,
    ImportTarget,
    Schedule,
    Selection,
)
from exports.purposes import describe_purposes, list_all_purposes
from exports.sql import execute
from exports.states import Status

_OUTDATED: Final = "The field has been {} since this change was requested."
_SUPPRESSED: Final = """
SELECT exports_suppressed_contacts(%(id)s, ARRAY[purpose]), purpose FROM unnest(%(purposes)s::text[]) purpose
"""


def find_partners_using(field: ContactField) -> list[str]:
    versions = DestinationContract.objects.filter(destination__tenant_id=field.tenant_id)
    names = set()
    for version in versions.select_related("destination"):
        if _is_used(field, version):
            names.add(version.destination.name)
    if field.opt_out_value:
        names.update(use.partner for use in group_field_uses(field.tenant_id)[field.key] if use.is_in_contract)
    return sorted(names)


def _is_used(field: ContactField, version: DestinationContract) -> bool:
    if any(field.key in cell for cell in version.cell_fields):
        return True
    return _is_tested(field, version.terms.get("filters", []), version.terms.get("one_row_per"))


def _is_tested(field: ContactField, conditions: Stored, one_row_per: Mapping[str, str] | None) -> bool:
    """Return whether a field decides who is exported: in a condition, or in the rule against duplicates."""
    if field.key in list_field_keys(read_stored(conditions)):
        return True
    return one_row_per is not None and field.key in one_row_per.values()


def _find_selections(field: ContactField) -> list[Selection]:
    selections = Selection.objects.filter(tenant_id=field.tenant_id).defer("numbers")
    return [
        selection
        for selection in selections
        if _is_tested(field, selection.conditions, selection.one_row_per) or _ranks_by(selection, field)
    ]


def _ranks_by(selection: Selection, field: ContactField) -> bool:
    return selection.limit is not None and selection.limit["prefer"] == field.key


def rename_field(field: ContactField, key: str) -> None:
    """Change a contact field's key.

    Raise ContactDataError if the field is in use, or if the new key is malformed or already exists.
    """
    validate_key(key)
    with transaction.atomic():
        lock_fields(field.tenant_id)
        _require_unused(field)
        if key in get_fields(field.tenant_id):
            raise ContactDataError(f"The field “{key}” already exists.")

        _update_conditions(field, {"field": key})
        _remap_columns(field, key)

        # A pending change would apply to whichever field takes over the old key.
        changes = ContactImport.objects.filter(tenant_id=field.tenant_id, source=ImportSource.FIELD)
        for change in changes.filter(finished_at=None).only("settings"):
            if field.key in change.settings.columns:
                changes.filter(id=change.id).finish(ImportStatus.FAILED, detail=_OUTDATED.format("renamed"))

        field.key = key
        field.save(update_fields=["key"])


def request_conversion(
    field: ContactField, field_type: FieldType, settings: ImportSettings, created_by: str
) -> ContactImport:
    """Queue a preview of converting a contact field to `field_type`, and return its `ContactImport`.

    `settings` specifies how to parse the field's stored values.
    """
    settings = settings.replace(field_types={field.key: field_type})
    return _queue_preview(field, f"Change {field.label} to {field_type}", settings, created_by)


def request_role(field: ContactField, role: FieldRole | None, created_by: str) -> ContactImport:
    """Queue a preview of giving a field `role`, which another field may lose. It changes all contacts' identifiers."""
    if role is None:
        name = f"Remove the role of {field.label}"
        settings = ImportSettings(field_role="")
    else:
        name = f"Give {field.label} the role {role.label}"
        settings = ImportSettings(field_role=role)
    return _queue_preview(field, name, settings, created_by)


def request_owner(field: ContactField, created_by: str, *, is_someone_elses: bool) -> ContactImport:
    """Queue a preview of changing whose an email or phone field is. That is stored with its contacts' identifiers."""
    name = f"Mark {field.label} as {'someone else’s' if is_someone_elses else 'the contact’s own'}"  # noqa: RUF001
    return _queue_preview(field, name, ImportSettings(field_is_someone_elses=is_someone_elses), created_by)


def request_deletion(field: ContactField, created_by: str) -> ContactImport:
    """Queue a `ContactImport` that previews the deletion of a contact field, and return it.

    Raise ContactDataError if the field is in use.
    """
    _require_rewritable(field)
    return _queue_preview(field, f"Delete the field {field.label}", ImportSettings(deletes_field=True), created_by)


def read_field(tenant_id: UUID, settings: ImportSettings) -> Table:
    """Return the stored values of a contact field as a `Table`, as if they came from an imported file.

    The import pipeline uses this table to convert or delete the field. There is one row for each contact
    that has a value, or for every contact if the change can affect the keys of the others.
    If the field is being deleted, the values are replaced with empty strings.
    """
    field = _get_changeable_field(tenant_id, settings)
    contacts = Contact.objects.filter(tenant_id=tenant_id).order_by("external_id")
    values = contacts.values_list("external_id", f"originals__{field.position - 1}")
    total = contacts.count()
    line = 0
    # Another field may lose the role, or become the first country field, which is the one that counts.
    types = {field.type, settings.field_types.get(field.key)}
    affects_all = settings.field_role is not None or FieldType.COUNTRY in types

    def read_rows() -> Iterator[Row]:
        nonlocal line
        after = ""
        while page := list(values.filter(external_id__gt=after)[:BATCH_SIZE]):
            for external_id, value in page:
                line += 1
                after = external_id
                if value and not settings.deletes_field:
                    yield line, [external_id, value]
                elif value or affects_all:
                    yield line, [external_id, ""]

    def get_percent() -> int:
        return 100 * line // max(total, line, 1)

    filled = values.filter(**{f"originals__{field.position - 1}__isnull": False})
    sample = [list(row) for row in filled[:MAX_SAMPLE_ROWS]]
    return Table([EXTERNAL_ID, field.key], batched(read_rows()), get_percent, sample=sample)


@contextmanager
def changing_field(tenant_id: UUID, settings: ImportSettings) -> Iterator[None]:
    """Return a context manager that changes a contact field's type, role or owner, or deletes the field.

    Call `lock_fields` and `lock_store` before the `with` block. Rewrite the field's stored values inside
    the block.

    Raises:
        ContactDataError: The field is in use, or the change would allow a suppressed contact to be
            exported.
    """
    field = _get_changeable_field(tenant_id, settings)
    suppressed = _find_suppressed(tenant_id)
    if settings.field_role is not None:
        ContactField.objects.filter(tenant_id=tenant_id, role=settings.field_role).update(role="")
        field.role = settings.field_role
        field.save(update_fields=["role"])
    elif settings.field_is_someone_elses is not None:
        field.is_someone_elses = settings.field_is_someone_elses
        field.save(update_fields=["is_someone_elses"])
        if field.is_someone_elses:
            mark_deleted_contacts(field)
    elif not settings.deletes_field:
        field.type = settings.field_types[field.key]
        field.currency = settings.currency if field.type == FieldType.NUMBER else ""
        field.save(update_fields=["type", "currency"])
    elif field.type == FieldType.COUNTRY:  # The next country field must already count while contacts are rewritten.
        field.type = FieldType.TEXT
        field.save(update_fields=["type"])

    yield

    _get_changeable_field(tenant_id, settings)  # The field may have come into use meanwhile.
    if released := suppressed - _find_suppressed(tenant_id):
        numbers = sorted({number for number, _ in released})
        scope = describe_purposes([purpose for number, purpose in released if number == numbers[0]])
        raise ContactDataError(
            f"Some contacts are suppressed only through a value in this field ({len(numbers):,}, such as contact "
            f"number {numbers[0]}, for {scope}). First decide any possible matches under “Privacy requests”. "
            "If a contact did object, record an objection for its ID, with the same purposes."
        )
    if settings.deletes_field:
        # An erasure could no longer recognize these values. A condition without a value fails validation.
        _update_conditions(field, {"operator": Operator.IS, "values": []})
        _remap_columns(field, "")
        field.delete()


def _find_suppressed(tenant_id: UUID) -> set[tuple[int, str]]:
    """Return the number of each contact that privacy requests leave out, with each purpose for which they do."""
    return set(execute(_SUPPRESSED, {"id": tenant_id, "purposes": list_all_purposes()}))


def _update_conditions(field: ContactField, changes: dict[str, Any]) -> None:
    """Merge the `changes` dict into every filter condition that refers to `field`.

    Conditions are updated in both contact selections and draft contracts.
    """

    def update(stored: Stored) -> Stored:
        return rewrite_stored(stored, lambda condition: changes if condition.field == field.key else {})

    lock_links(field.tenant_id)  # An erasure also rewrites conditions.
    for selection in _find_selections(field):
        selection.rules["conditions"] = update(selection.conditions)
        if selection.one_row_per and "field" in changes:
            rule = dict(selection.one_row_per)
            for name, key in selection.one_row_per.items():
                if key == field.key:
                    rule[name] = changes["field"]
            selection.rules["one_row_per"] = rule
        if _ranks_by(selection, field) and "field" in changes:
            selection.rules["limit"]["prefer"] = changes["field"]
        selection.save(update_fields=["rules"])

    drafts = ContractDraft.objects.filter(destination__tenant_id=field.tenant_id)
    for draft in drafts.select_for_update(of=["self"]):
        if "filters" in draft.changes:
            draft.changes["filters"] = update(draft.changes["filters"])
            draft.save(update_fields=["changes"])


def _queue_preview(field: ContactField, name: str, settings: ImportSettings, created_by: str) -> ContactImport:
    return ContactImport.objects.create(
        tenant_id=field.tenant_id,
        source=ImportSource.FIELD,
        name=name,
        settings=settings.replace(id_column=EXTERNAL_ID, columns={field.key: field.key}),
        needs_review=True,
        created_by=created_by,
    )


def _remap_columns(field: ContactField, key: str) -> None:
    """Replace `field.key` with `key` in the mappings of feeds and unfinished imports. An empty key ignores a column."""
    scope = {"tenant_id": field.tenant_id, "target": ImportTarget.CONTACTS}
    unfinished = ContactImport.objects.filter(finished_at=None, **scope).exclude(source=ImportSource.FIELD)
    owners: list[Feed | ContactImport] = [*Feed.objects.filter(**scope).only("settings"), *unfinished.only("settings")]
    for owner in owners:
        columns = owner.settings.columns
        if changes := {name: key for name in columns if columns[name] == field.key}:
            owner.settings = owner.settings.replace(columns=columns | changes)
            owner.save(update_fields=["settings"])


def _get_changeable_field(tenant_id: UUID, settings: ImportSettings) -> ContactField:
    field = ContactField.objects.filter(tenant_id=tenant_id, key__in=settings.columns).first()
    if field is None:
        raise ContactDataError(_OUTDATED.format("deleted"))  # Renaming it ends the change at once.
    if not settings.changes_only_keys:  # Otherwise, no cell of a partner's file changes.
        _require_rewritable(field)
    return field


def _require_rewritable(field: ContactField) -> None:
    # Otherwise, converting or deleting a field would lift its opt-outs without the guard of removing its mark.
    if field.opt_out_value:
        raise ContactDataError(f"The field “{field.key}” holds opt-outs. Remove its mark first.")
    _require_unused(field)


def _require_unused(field: ContactField) -> None:
    if partners := find_partners_using(field):
        raise ContactDataError(f"The field “{field.key}” is used by contracts with: {', '.join(partners)}.")
    selections = _find_selections(field)
    if Schedule.objects.filter(selection__in=selections, destination__archived_at=None).exists():
        raise ContactDataError(f"The field “{field.key}” is used by a schedule. Change its conditions first.")
    unbuilt = ExportJob.objects.filter(tenant_id=field.tenant_id, status__in=(Status.QUEUED, Status.RUNNING))
    if CreationRequest.objects.filter(job_id__in=unbuilt.values("id"), selection__in=selections).exists():
        raise ContactDataError(f"The field “{field.key}” is used by an unfinished export. Wait for it or cancel it.")
