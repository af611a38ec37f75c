"""Hashes all contacts again after an upgrade that has changed the match keys.

This is not a migration, because it needs the tenants' secret keys and the current matching rules.
"""

from collections.abc import Callable

from django.db.models import F

from exports.contacts.changes import Change
from exports.contacts.list_matches import find_lists_with_matches, match_all_contacts
from exports.contacts.normalization import DEFAULT_OPTIONS
from exports.contacts.store import BATCH_SIZE, ContactWriter, changing_contacts
from exports.models import Contact, ContactStore


def rehash_contacts(report: Callable[[str], object]) -> None:
    """Hash the contacts of each tenant that needs it, in one transaction per tenant, and update its privacy requests.

    No value changes. It takes about as long as a first import, and can be repeated after an interruption.
    """
    for store in ContactStore.objects.filter(hashed_revision=None).select_related("tenant"):
        report(f"Hashing the contacts of {store.tenant} again. This takes a few minutes for each million.")
        with changing_contacts(store.tenant_id) as linker:
            writer = ContactWriter(store.tenant_id, DEFAULT_OPTIONS, linker)
            contacts = Contact.objects.filter(tenant_id=store.tenant_id).order_by("external_id")
            external_ids = contacts.values_list("external_id", flat=True)
            after = ""
            while batch := list(external_ids.filter(external_id__gt=after)[:BATCH_SIZE]):
                writer.save([Change(str(external_id), {}) for external_id in batch])
                after = str(batch[-1])

            for target in find_lists_with_matches(store.tenant_id):
                match_all_contacts(target, checkpoint=lambda: None)
            ContactStore.objects.filter(tenant_id=store.tenant_id).update(hashed_revision=F("revision"))
