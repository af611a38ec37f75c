"""Erases a person's data.

Contact field values are deleted immediately. Identifiers are kept until the privacy notices and delta
files have been sent, because both must identify the person to partners.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from uuid import UUID

from django.db import transaction

from exports.contacts.locks import MAX_LOCK_WAIT_SECONDS, lock_store, wait_for_lock
from exports.contacts.reports import clear_reports, find_reports
from exports.contacts.store import delete_contacts
from exports.models import ContactImport, DeletionCause, Destination, PrivacyRequest, RequestKind, StoredFile
from exports.privacy.selections import (
    PersonalValues,
    erase_from_drafts,
    erase_from_selections,
    find_mentioning_contracts,
)
from exports.sql import execute


@contextmanager
def erasing(tenant_id: UUID) -> Iterator[None]:
    """Run a block in one transaction with the tenant's contacts locked.

    Unfinished imports fail and lose their files, which may contain the person. A sync that is fetching starts again.
    """
    reason = "A person who may be in this file was erased. Import the file again."
    imports = ContactImport.objects.filter(tenant_id=tenant_id)
    # Committed on its own, so that a running import sees it and releases the lock.
    imports.discard_files(reason)
    with transaction.atomic():
        wait_for_lock(lock_store, tenant_id, MAX_LOCK_WAIT_SECONDS)
        yield
        imports.discard_files(reason)  # those that were submitted meanwhile


def erase_person(request: PrivacyRequest) -> None:
    """Delete an erasure's values from conditions, and those of its confirmed contacts (invariant I16).

    Call this inside `changing_requests` and, if a contact is confirmed, inside `erasing`.
    """
    person = PersonalValues(request)
    request.mentioned_in = sorted({*request.mentioned_in, *find_mentioning_contracts(person)})
    request.save(update_fields=["mentioned_in"])
    erase_from_selections(person)
    erase_from_drafts(person)
    if person.numbers:
        StoredFile.objects.filter(tenant_id=request.tenant_id).delete_content(DeletionCause.ERASURE)
        delete_contacts(request.tenant_id, person.numbers)
        clear_reports(find_reports(request.tenant_id), person.numbers)


def continue_erasure(request: PrivacyRequest) -> bool:
    """Run the remaining steps of an erasure request, and return whether the erasure is complete.

    The erased person's identifiers are kept only while they are needed to inform partners of the erasure.
    """
    ((is_complete,),) = execute("SELECT exports_erase(%(id)s)", {"id": request.id})
    return bool(is_complete)


def find_pending_removals(request: PrivacyRequest) -> list[Destination]:
    """Return the partners that still need a delta file to remove an erased person from their lists.

    The person's row key is kept until that file is delivered, because the file must contain the key.
    """
    if request.kind != RequestKind.ERASURE or request.erased_at or request.lifted_at:
        return []
    query = "SELECT exports_pending_removals(%(contact_ids)s::bigint[])"
    rows = execute(query, {"contact_ids": request.ever_confirmed_ids})
    pending = {destination_id for (destination_id,) in rows}
    return list(Destination.objects.filter(id__in=pending - set(request.dismissed_removals)))
