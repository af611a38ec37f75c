"""Actions on privacy requests.

The caller must first check that the user has the required permission and can access the tenant.
"""

from collections.abc import Collection
from uuid import UUID

from django.db import IntegrityError, transaction
from django.utils.translation import gettext as _

from exports.errors import ExportError
from exports.ids import derive_id
from exports.models import AuditEntry, Contact, Destination, PrivacyRequest, RequestKind, Suppression
from exports.models.base import ClockTimestamp
from exports.privacy.erasure import start_erasure, stop_imports
from exports.privacy.notices import close_notice, get_content
from exports.privacy.suppressions import (
    Subject,
    SubjectError,
    find_matches,
    find_named_contacts,
    get_personal_addresses,
)


class RequestIdReusedError(ExportError):
    """The submitted request ID is already used by a different privacy request. Nothing was changed."""


def record_request(request: PrivacyRequest, subject: Subject, confirmed: Collection[int]) -> bool:
    """Save a privacy request and exclude the person from future exports.

    For an erasure request, also delete the contacts that represent the person. Workers notify the
    partners later.

    Args:
        request: An unsaved request with its ID, tenant, kind, reference and author.
        subject: The person's external ID and email address. Both are suppressed, even if they match no
            contact.
        confirmed: The primary keys of the matching contacts that were confirmed to be this person.
            A contact that has the person's external ID needs no confirmation.

    Returns:
        False if the same request was already recorded.

    Raises:
        SubjectError: `subject` is invalid, or a confirmed contact does not match it.
        RequestIdReusedError: The request's ID was already used for a different request.
        OperationalError: An erasure timed out waiting to lock the contacts. The request was not recorded.
    """
    hashes = subject.hash(request.tenant_id)
    request.subject_hash = repr(hashes).encode()
    request.contact_ids = sorted(confirmed)
    if _is_replay(request):
        return False
    matches = find_matches(request.tenant_id, subject)
    if not set(confirmed) <= {each.contact.id for each in matches}:
        raise SubjectError(_("A confirmed contact does not match this ID or address. Search again."))
    request.contact_ids = [each.contact.id for each in matches if each.has_id or each.contact.id in confirmed]
    return _save(request, hashes)


def escalate_to_erasure(objection: PrivacyRequest, actor: str) -> PrivacyRequest:
    """Create and return an erasure request for a person who has already filed an objection.

    Calling this again creates no second request. The objection stays in force.
    """
    erasure = PrivacyRequest(
        id=get_erasure_id(objection),
        tenant_id=objection.tenant_id,
        kind=RequestKind.ERASURE,
        reference=objection.reference,
        subject_hash=objection.subject_hash,
        contact_ids=[each.id for each in find_named_contacts(objection)],
        created_by=actor,
    )
    if not PrivacyRequest.objects.filter(id=erasure.id).exists():
        _save(erasure, [each.hash for each in objection.suppressions.all()])
    return erasure


def get_erasure_id(objection: PrivacyRequest) -> UUID:
    """Return the ID of the erasure request that is created when `objection` is escalated.

    The same objection always produces the same ID.
    """
    return derive_id(objection.id, RequestKind.ERASURE)


def _is_replay(request: PrivacyRequest) -> bool:
    recorded = PrivacyRequest.objects.filter(id=request.id).first()
    if recorded is None:
        return False
    fields = "tenant_id", "kind", "reference", "subject_hash", "created_by"
    is_same = all(getattr(recorded, name) == getattr(request, name) for name in fields)
    if not (is_same and set(request.contact_ids) <= set(recorded.contact_ids)):
        raise RequestIdReusedError
    return True


def _save(request: PrivacyRequest, subject_hashes: list[int]) -> bool:
    if request.kind == RequestKind.ERASURE:
        # Committed on its own, so that a running import sees it and releases the lock that the erasure needs.
        stop_imports(request.tenant_id)
    hashes = set(subject_hashes)
    for contact in Contact.all_objects.filter(id__in=request.contact_ids):
        hashes |= {contact.id_hash, *get_personal_addresses(contact)}
    try:
        with transaction.atomic():
            request.save(force_insert=True)
            Suppression.objects.bulk_create(Suppression(request=request, hash=each) for each in hashes)
            AuditEntry.objects.record(request.created_by, "Recorded privacy request", request)
            if request.kind == RequestKind.ERASURE:
                start_erasure(request)
    except IntegrityError:
        if not _is_replay(request):
            raise
        return False
    return True


def lift_request(request: PrivacyRequest, actor: str, reason: str) -> None:
    """Revoke a privacy request, so that the person's data can be exported again.

    Unsent notices to partners are dismissed. Erased values are not restored. This function is idempotent.
    """
    with transaction.atomic():
        in_force = PrivacyRequest.objects.filter(id=request.id, lifted_at=None)
        if in_force.update(lifted_at=ClockTimestamp(), lifted_by=actor, lifted_reason=reason, process_at=None):
            unsent = request.notices.filter(closed_at=None)
            unsent.update(closed_at=ClockTimestamp(), dismissed_by=actor, dismissed_reason=reason)
            AuditEntry.objects.record(actor, "Lifted suppression", request, detail=reason)


def dismiss_notices(request: PrivacyRequest, destination: Destination, actor: str, reason: str) -> None:
    """Dismiss a privacy request's unsent notices to the given partner.

    An operator usually does this after informing the partner in another way.
    """
    with transaction.atomic():
        PrivacyRequest.objects.filter(id=request.id, lifted_at=None).update(process_at=ClockTimestamp())
        unsent = request.notices.filter(destination=destination, closed_at=None)
        closed = [close_notice(each, get_content(each), dismissed_by=actor, dismissed_reason=reason) for each in unsent]
        if any(closed):
            AuditEntry.objects.record(actor, "Dismissed notice", request, detail=f"{destination}: {reason}")


def dismiss_removal(request: PrivacyRequest, destination: Destination, actor: str, reason: str) -> None:
    """Allow an erasure request to finish without waiting for the given partner.

    Normally, a person's identifier stays in the delta baseline (the record of the partner's contacts)
    until a delta file reports the removal to the partner. After this call, the identifier can be erased
    before that file is sent.
    """
    with transaction.atomic():
        in_force = PrivacyRequest.objects.filter(id=request.id, lifted_at=None)
        locked = in_force.select_for_update().first()
        if locked and destination.id not in locked.dismissed_removals:
            in_force.update(
                dismissed_removals=[*locked.dismissed_removals, destination.id], process_at=ClockTimestamp()
            )
            AuditEntry.objects.record(actor, "Dismissed removal row", request, detail=f"{destination}: {reason}")
