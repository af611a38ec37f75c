"""Changes which purposes an objection covers, and keeps its notices in step with them and with the contracts."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from typing import Final
from uuid import UUID

from django.db import transaction
from django.db.models import F, QuerySet
from django.db.models.functions import Coalesce

from exports.contacts.locks import MAX_LOCK_WAIT_SECONDS, lock_links, wait_for_lock
from exports.errors import ExportError
from exports.models import AuditEntry, Destination, PrivacyNotice, PrivacyRequest, RequestKind
from exports.models.base import ClockTimestamp
from exports.purposes import describe_purposes, list_all_purposes, read_purposes
from exports.sql import execute

# A notice without exports is about a file that a rewind has lost, whose purposes nobody knows.
_NEEDLESS_NOTICES: Final = """
SELECT n.id FROM privacy_notices n JOIN privacy_requests r ON r.id = n.request_id
WHERE n.id = ANY (%(ids)s::uuid[]) AND n.export_ids <> '{}' AND NOT EXISTS (
    SELECT FROM unnest(n.export_ids) export_id LEFT JOIN export_jobs j ON j.id = export_id
    WHERE exports_needs_notice(r.purposes, '{}', (exports_claimed_contract(j.id, j.attempt_id)).id))
"""


class ScopeError(ExportError):
    """Only an objection that is in force can be narrowed, and it must keep a purpose. To end it, lift it."""


def widen_requests(tenant_id: UUID, request_ids: Collection[UUID], purposes: Collection[str], actor: str) -> None:
    """Add purposes to those of the requests that are in force. A worker then plans their notices again.

    Raises:
        OperationalError: An import did not finish linking in time.
    """
    with transaction.atomic():
        # With this lock, a concurrent download either sees the new purposes, or is recorded first.
        wait_for_lock(lock_links, tenant_id, MAX_LOCK_WAIT_SECONDS)
        in_force = PrivacyRequest.objects.filter(tenant_id=tenant_id, id__in=request_ids, lifted_at=None)
        lacking = in_force.exclude(purposes__contains=read_purposes(purposes))
        by_purposes = defaultdict(list)
        for request in lacking.select_for_update(no_key=True).order_by("id"):
            by_purposes[tuple(request.purposes)].append(request)

        for covered, requests in by_purposes.items():
            wider = read_purposes([*covered, *purposes])
            _save_purposes(requests, wider, widened_at=ClockTimestamp(), planned_at=None)
            details = [(request, _describe_change(request, wider)) for request in requests]
            AuditEntry.objects.record_each(actor, "Widened objection", details)


def widen_each(tenant_id: UUID, added: Mapping[UUID, Collection[str]], actor: str) -> None:
    """Like `widen_requests()`, with other purposes for each request. The caller holds `lock_links`."""
    # All at once, because the order of their IDs is the one in which `follow_new_purposes()` locks them.
    requests = PrivacyRequest.objects.filter(id__in=added).select_for_update(no_key=True).order_by("id")
    ids_by_purposes = defaultdict(list)
    for request_id in requests.values_list("id", flat=True):
        ids_by_purposes[frozenset(added[request_id])].append(request_id)
    for purposes, request_ids in ids_by_purposes.items():
        widen_requests(tenant_id, request_ids, purposes, actor)


def narrow_request(request: PrivacyRequest, removed: Collection[str], actor: str, reason: str) -> None:
    """Take purposes from an objection, and dismiss the unsent notices that it no longer needs.

    Repeating the call changes nothing.

    Raises:
        ScopeError: It is an erasure, has been lifted, or would be left without a purpose.
    """
    with transaction.atomic():
        locked = PrivacyRequest.objects.select_for_update(no_key=True).get(id=request.id)
        narrower = [purpose for purpose in locked.purposes if purpose not in removed]
        if locked.kind != RequestKind.OBJECTION or locked.lifted_at or not narrower:
            raise ScopeError
        if narrower == locked.purposes:
            return
        _save_purposes([locked], narrower)
        _dismiss_needless(locked.notices.all(), actor, reason)
        # Someone tells the partners that they may use the data again, so a later widening is news to them.
        for notice in locked.notices.exclude(closed_at=None):
            notice.purposes = [purpose for purpose in notice.purposes if purpose in narrower]
            notice.save(update_fields=["purposes"])
        detail = f"{_describe_change(locked, narrower)}: {reason}"
        AuditEntry.objects.record(actor, "Narrowed objection", locked, detail=detail)


def follow_new_purposes(destination: Destination, actor: str) -> None:
    """Reconsider the notices of narrow objections, in the transaction that gives an account other purposes."""
    in_force = PrivacyRequest.objects.filter(tenant_id=destination.tenant_id, lifted_at=None)
    # In the order in which `widen_requests()` locks them.
    narrow = in_force.exclude(purposes__contains=list_all_purposes()).select_for_update(no_key=True).order_by("id")
    PrivacyRequest.objects.filter(id__in=narrow.values("id")).update(process_at=ClockTimestamp())
    notices = PrivacyNotice.objects.filter(destination=destination)
    _dismiss_needless(notices, actor, "The objection covers none of the contract's purposes.")


def _save_purposes(requests: Iterable[PrivacyRequest], purposes: list[str], **values: object) -> None:
    PrivacyRequest.objects.filter(id__in=[request.id for request in requests]).update(
        purposes=purposes,
        entered_purposes=Coalesce(F("entered_purposes"), F("purposes")),
        process_at=ClockTimestamp(),
        **values,
    )


def _describe_change(request: PrivacyRequest, purposes: list[str]) -> str:
    return f"From {request.scope} to {describe_purposes(purposes)}"


def _dismiss_needless(notices: QuerySet[PrivacyNotice], actor: str, reason: str) -> None:
    unsent = notices.filter(closed_at=None)
    rows = execute(_NEEDLESS_NOTICES, {"ids": list(unsent.values_list("id", flat=True))})
    # They stand for no purpose, so that a later widening plans them again.
    unsent.filter(id__in=[notice_id for (notice_id,) in rows]).update(
        closed_at=ClockTimestamp(), purposes=[], dismissed_by=actor, dismissed_reason=reason
    )
