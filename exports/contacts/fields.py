"""A tenant's contact fields, and the SQL expressions that read their values."""

import re
from collections.abc import Collection, Iterable, Mapping
from itertools import chain, count
from typing import Final
from uuid import UUID

from django.db import transaction
from psycopg import sql

from exports.choices import FieldRole, FieldType, OptOutValue
from exports.contacts.locks import lock_fields
from exports.contacts.naming import find_same_name
from exports.contacts.normalization import normalize_boolean, normalize_consent
from exports.contacts.ownership import names_someone_else
from exports.contacts.reports import find_reports, forget_reports
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.errors import ExportError
from exports.models import ContactField
from exports.purposes import read_purposes

EXTERNAL_ID: Final = "external_id"
MAX_FIELDS: Final = 300
MAX_NUMBERED_LENGTH: Final = 94
"""Leaves room for " (300)" in a label."""
ONLY_BOOLEAN_OPT_OUTS: Final = "Only a field of the type Boolean can hold an opt-out."

_KEY: Final = re.compile(r"[a-z][a-z0-9_]{0,59}")


class ContactDataError(ExportError):
    """Raised when contact data or a field definition is invalid.

    The message is shown to users. It never includes values from a contact.
    """


class LabelTakenError(ContactDataError):
    """Raised when a field's new label could not be told from another field's."""


class MappingError(ContactDataError):
    """Raised when an import fails for a reason that another mapping of its columns could remove."""


def get_fields(tenant_id: UUID) -> dict[str, ContactField]:
    """Return a tenant's contact fields in order, as a dictionary that maps each key to its field.

    The first field is the external ID. It is an unsaved `ContactField` of type text, at position 0.
    """
    return load_fields([tenant_id])[tenant_id]


def load_fields(tenant_ids: Collection[UUID]) -> dict[UUID, dict[str, ContactField]]:
    """Return the result of `get_fields()` by tenant ID, in one query."""
    fields = {}
    for tenant_id in tenant_ids:
        external_id = ContactField(tenant_id=tenant_id, key=EXTERNAL_ID, label="ID", type=FieldType.TEXT, position=0)
        fields[tenant_id] = {EXTERNAL_ID: external_id}
    for field in ContactField.objects.filter(tenant_id__in=tenant_ids):
        fields[field.tenant_id][field.key] = field
    return fields


def get_roles(fields: Mapping[str, ContactField]) -> dict[FieldRole, ContactField]:
    return {FieldRole(field.role): field for field in fields.values() if field.role}


def get_summary_fields(fields: Mapping[str, ContactField], *wanted: FieldRole | FieldType) -> list[ContactField]:
    """Return the first field with each of the given roles or types, omitting those that the tenant lacks."""
    found = []
    for role_or_type in wanted:
        for field in fields.values():
            if role_or_type in {field.role, field.type}:
                found.append(field)
                break
    return found


def validate_key(key: str) -> None:
    """Raise ContactDataError unless `key` is a well-formed field key."""
    if not _KEY.fullmatch(key):
        raise ContactDataError(
            f"“{key}” is not a valid field key. Use up to 60 lower-case letters, digits and underscores, "
            "starting with a letter."
        )


def add_field(
    tenant_id: UUID, key: str, label: str, field_type: FieldType, role: FieldRole | None = None
) -> ContactField:
    """Add a field, which is empty for all contacts.

    Raises:
        ContactDataError: The field key is malformed or already exists, or the tenant has too many fields.
        LabelTakenError: Another field has this label, in any case. See `find_free_label()`.
    """
    validate_key(key)
    with transaction.atomic():
        lock_fields(tenant_id)
        fields = get_fields(tenant_id)
        if key in fields:
            raise ContactDataError(f"The field “{key}” already exists.")
        if len(fields) > MAX_FIELDS:
            raise ContactDataError(f"Contacts can have at most {MAX_FIELDS} fields.")
        _check_label(label, fields.values())
        position = max(field.position for field in fields.values()) + 1
        return ContactField.objects.create(
            tenant_id=tenant_id,
            key=key,
            label=label,
            type=field_type,
            role=role or "",
            position=position,
            is_someone_elses=not role and names_someone_else(label, field_type),
        )


def relabel_field(field: ContactField, label: str) -> None:
    """Save a field's label, or raise LabelTakenError if it is new and another field has it, in any case."""
    if label == field.label:
        return
    _check_label(label, (other for other in get_fields(field.tenant_id).values() if other.id != field.id))
    field.label = label
    field.save(update_fields=["label"])


def find_free_label(label: str, fields: Iterable[ContactField]) -> str:
    """Return `label`, or "Status (2)" if a field has it. A file's header cannot be refused."""
    taken = [field.label for field in fields]
    numbered = (f"{label[:MAX_NUMBERED_LENGTH]} ({number})" for number in count(2))
    return next(text for text in chain([label], numbered) if find_same_name(text, taken) is None)


def _check_label(label: str, others: Iterable[ContactField]) -> None:
    if taken := find_same_name(label, (field.label for field in others)):
        raise LabelTakenError(f"A field is already labelled “{taken}”.")


def mark_opt_out(field: ContactField, value: str, purposes: Iterable[str]) -> None:
    """Save which `OptOutValue` of a field is an opt-out, and what it covers. An empty `value` says that none is.

    Raises:
        ContactDataError: It is not a yes/no field, or no longer.
    """
    covered = read_purposes(purposes) if value else []
    with transaction.atomic():
        lock_fields(field.tenant_id)
        boolean = ContactField.objects.filter(id=field.id, type=FieldType.BOOLEAN)
        if boolean.exclude(opt_out_value__in=("", value)).exists():  # Nothing would keep these reports up to date.
            forget_reports(field.tenant_id, find_reports(field.tenant_id).filter(field=field))
        if not boolean.update(opt_out_value=value, opt_out_purposes=covered, holds_no_opt_out=not value):
            raise ContactDataError(ONLY_BOOLEAN_OPT_OUTS)
    field.opt_out_value = value
    field.opt_out_purposes = covered
    field.holds_no_opt_out = not value


def is_opt_out(field: ContactField, text: str) -> bool:
    """Return whether `text`, in any notation, is the value with which a field is marked."""
    normalize = normalize_consent if field.opt_out_value == OptOutValue.NO else normalize_boolean
    return bool(field.opt_out_value) and normalize(text) == field.opt_out_value


def is_invalid_refusal(field: ContactField, text: str) -> bool:
    """Return whether `text` is neither yes, no nor empty, in a field whose "yes" leaves its contact out."""
    return field.opt_out_value == OptOutValue.YES and bool(text.strip()) and not normalize_boolean(text)


def leaves_out(field: ContactField, original: str | None, normalized: str | None) -> bool:
    """Return whether a marked field's value leaves its contact out. So do an invalid value and an empty consent."""
    if field.opt_out_value == OptOutValue.NO:
        return normalized != OptOutValue.YES
    return original is not None and normalized != OptOutValue.NO


def original_sql(field: ContactField) -> sql.Composable:
    """Return an SQL expression for a contact field's original value, before normalization. An empty value is NULL.

    Like the other expressions here, it needs the alias `contact` for the `contacts` table.
    """
    return _element_sql("originals", field)


def normalized_sql(field: ContactField) -> sql.Composable:
    """Return the SQL expression for a contact field's normalized value.

    The expression is NULL if the stored value is empty or invalid. `external_id` is used unchanged.
    """
    return _element_sql("normalized", field)


def is_invalid_sql(field: ContactField) -> sql.Composable:
    """Return an SQL condition that is true if a field's value could not be parsed."""
    return sql.SQL("({} IS NULL AND {} IS NOT NULL)").format(normalized_sql(field), original_sql(field))


def is_spreadsheet_error_sql(field: ContactField) -> sql.Composable:
    """Return an SQL condition that is true if a field's value is the result of a failed formula, such as `#N/A`."""
    return sql.SQL("(contact.has_invalid AND {} = ANY ({}))").format(original_sql(field), sorted(SPREADSHEET_ERRORS))


def _element_sql(array: str, field: ContactField) -> sql.Composable:
    if field.key == EXTERNAL_ID:
        return sql.Identifier("contact", EXTERNAL_ID)
    return sql.SQL("{}[{}]").format(sql.Identifier("contact", array), sql.Literal(field.position))
