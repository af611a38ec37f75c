"""Compares a contract with those of all other destinations, in every tenant."""

from functools import lru_cache
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q
from django.utils import timezone

from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.models import ConnectionTest, Destination, DestinationContract, ExportAttemptEvent, ExportJob
from exports.queries.responses import find_awaiting_response
from exports.states import EventKind, Status
from exports.transports.base import OverlappingDestination
from exports.transports.remote.overlaps import compare_contracts


def find_overlap(destination: Destination, contract: Contract, *, has_access: bool) -> OverlappingDestination | None:
    """Return a destination whose contract overlaps `contract`, or None.

    A disabled destination counts, because enabling it needs no approval. So does a former version under which
    an export may still be published or acknowledged.

    Anyone can write an account's name into a contract. Contracts of different tenants are therefore compared only
    if both have signed in to the account, which `has_access` states for this one.
    """
    same_account = DestinationContract.objects.filter(account=contract.connection.account)
    others = same_account.exclude(destination_id=destination.id)
    if not has_access:
        others = others.filter(destination__tenant_id=destination.tenant_id)
    passed = ConnectionTest.objects.filter(contract=OuterRef("id"), finished_at__isnull=False, report__problem="")
    is_credible = Q(destination__tenant_id=destination.tenant_id) | ~_is_approved_untested() | Q(Exists(passed))
    is_active = Q(destination__active_contract_id=F("id"), destination__archived_at=None)
    versions = others.annotate(is_in_force=is_credible & is_active)
    for version in versions.select_related("destination").order_by("created_at"):
        other = read_contract(version.id)
        if other is None:
            continue
        overlap = compare_contracts(contract, other)
        if overlap and (version.is_in_force or _has_open_deliveries(version)):
            return OverlappingDestination(version.destination, overlap)
    return None


@lru_cache(maxsize=1_024)
def was_approved_untested(version_id: UUID) -> bool:
    """Return whether an approved version could not be tested until after its approval. This never changes."""
    return DestinationContract.objects.filter(_is_approved_untested(), id=version_id).exists()


def _is_approved_untested() -> Q:
    tests = ConnectionTest.objects.filter(contract=OuterRef("id"))
    return Q(Exists(tests), ~Exists(tests.filter(requested_at__lte=F("contract__decision__decided_at"))))


def _has_open_deliveries(version: DestinationContract) -> bool:
    """Return whether an export that was authorized under a version may still be published or get a response."""
    partner = version.destination
    delivering = ExportJob.objects.filter(destination_id=partner.id, status=Status.DELIVERING)
    unread_since = None if partner.archived_at else partner.responses_unread_since
    awaiting = find_awaiting_response(partner.id, unread_since or timezone.now())
    claims = ExportAttemptEvent.objects.filter(
        job_id=OuterRef("id"), attempt_id=OuterRef("attempt_id"), kind=EventKind.CLAIMED, contract=version
    )
    return (delivering | awaiting).filter(Exists(claims)).exists()
