"""Hashes all contacts again after an upgrade that has changed the match keys.

This is not a migration, because it needs the tenants' secret keys and the current matching rules.
"""

from collections.abc import Callable
from uuid import UUID

from django.db.models import F

from exports.choices import FieldRole, FieldType
from exports.contacts.changes import Change
from exports.contacts.fields import EXTERNAL_ID, get_fields, get_roles
from exports.contacts.list_matches import find_postal_lists, match_all_contacts
from exports.contacts.normalization import DEFAULT_OPTIONS
from exports.contacts.store import BATCH_SIZE, ContactWriter, changing_contacts
from exports.imports.mapping import suggest_roles
from exports.models import Contact, ContactStore, IdentifierList, ListEntry

_NEW_ROLES = (FieldRole.FULL_NAME, FieldRole.HOUSE_NUMBER, FieldRole.ADDRESS_LINE_2)


def rehash_contacts(report: Callable[[str], object]) -> None:
    """Hash the contacts of each tenant that needs it, in one transaction per tenant, and update its privacy requests.

    No value changes. It takes about as long as a first import, and can be repeated after an interruption.
    """
    for store in ContactStore.objects.filter(hashed_revision=None).select_related("tenant"):
        report(f"Hashing the contacts of {store.tenant} again. This takes a few minutes for each million.")
        with changing_contacts(store.tenant_id) as linker:
            if store.has_legacy_hashes:
                _upgrade_from_release_1_0(store.tenant_id, report)

            writer = ContactWriter(store.tenant_id, DEFAULT_OPTIONS, linker)
            contacts = Contact.objects.filter(tenant_id=store.tenant_id).order_by("external_id")
            external_ids = contacts.values_list("external_id", flat=True)
            after = ""
            while batch := list(external_ids.filter(external_id__gt=after)[:BATCH_SIZE]):
                writer.save([Change(str(external_id), {}) for external_id in batch])
                after = str(batch[-1])

            for target in find_postal_lists(store.tenant_id):
                match_all_contacts(target, checkpoint=lambda: None)
            ContactStore.objects.filter(tenant_id=store.tenant_id).update(hashed_revision=F("revision"))


def _upgrade_from_release_1_0(tenant_id: UUID, report: Callable[[str], object]) -> None:
    """Mark the lists that release 1.0 filled, and assign the roles that it lacked, unless release 1.1 has done so."""
    if Contact.all_objects.filter(tenant_id=tenant_id).exclude(full_name_hash=None, address_hash=None).exists():
        return
    for target in find_postal_lists(tenant_id):
        if target.size and not ListEntry.objects.filter(list=target, is_variant=True).exists():
            IdentifierList.objects.filter(id=target.id).update(has_unstandardized_entries=True)
    _assign_new_roles(tenant_id, report)


def _assign_new_roles(tenant_id: UUID, report: Callable[[str], object]) -> None:
    """Give the roles that an import would suggest today to the fields that were created before they existed."""
    fields = get_fields(tenant_id)
    for field in fields.values():
        # A house number was often taken for a number. Only its original text is read.
        if field.role or field.key == EXTERNAL_ID or field.type not in {FieldType.TEXT, FieldType.NUMBER}:
            continue
        role = suggest_roles([field.label]).get(field.label)
        if role in _NEW_ROLES and role not in get_roles(fields):
            field.role = str(role)
            field.save(update_fields=["role"])
            report(f"The field {field.label} now has the role {FieldRole(field.role).label}.")
