"""Tells who loses a part of their name or address if a role changes. No value changes, so an import counts nobody."""

from exports.admin.base.formats import counted
from exports.admin.base.views import Notice
from exports.choices import FieldRole
from exports.contacts.fields import get_fields, get_roles
from exports.models import Contact, ContactField, ContactImport, ImportStatus


def warn_of_lost_roles(record: ContactImport) -> Notice | None:
    """Return the warning for the preview of a role change, if any contact loses by it."""
    new_role = record.settings.field_role
    if new_role is None or record.status != ImportStatus.WAITING:
        return None
    fields = get_fields(record.tenant_id)
    (key,) = record.settings.columns
    if key not in fields:  # Confirming the change reports that the field is gone.
        return None
    field = fields[key]

    losses = []
    if new_role and (holder := get_roles(fields).get(new_role)) and (count := _count_filled(holder, unless=field)):
        losses.append(f"{_describe_loss(count, holder)}: “{holder}” has a value for them, and “{field}” has none.")
    if field.role and field.role != new_role and (count := _count_filled(field)):
        losses.append(f"{_describe_loss(count, field)}, because no field would have that role.")
    if not losses:
        return None
    effect = "Their values stay. But privacy requests, lists and households read names and addresses only by role."
    return Notice("amber", " ".join(losses), (effect,))


def _count_filled(field: ContactField, unless: ContactField | None = None) -> int:
    contacts = Contact.objects.filter(tenant_id=field.tenant_id, **{f"originals__{field.position - 1}__isnull": False})
    if unless:
        contacts = contacts.filter(**{f"originals__{unless.position - 1}__isnull": True})
    return contacts.count()


def _describe_loss(count: int, field: ContactField) -> str:
    return f"{counted(count, 'contact')} would lose their {FieldRole(field.role).label.lower()}"
