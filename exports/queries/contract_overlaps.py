"""Compares a contract with those of all other destinations, in every tenant."""

from dataclasses import dataclass
from uuid import UUID

from django.db.models import F, Q

from exports.contracts.contract import Contract
from exports.contracts.overlaps import Overlap, compare_contracts
from exports.contracts.versions import find_contract
from exports.models import Destination, DestinationContract, ExportAttemptEvent
from exports.states import EventKind, Status


@dataclass(frozen=True, slots=True)
class OverlappingDestination:
    """A destination whose contract overlaps another. It may belong to a tenant that the user must not see."""

    destination: Destination
    overlap: Overlap

    def describe(self, tenant_id: UUID) -> str:
        """Explain the overlap to a user of the given tenant, revealing nothing else about other tenants."""
        is_own = self.destination.tenant_id == tenant_id
        other = f"The contract with {self.destination.name}" if is_own else "Another contract"
        return f"{other} uses the same account and the same file names. {self.overlap}"


def find_overlap(destination_id: UUID, contract: Contract) -> OverlappingDestination | None:
    """Return a destination whose contract overlaps `contract`, or None.

    A disabled destination counts, because enabling it needs no approval. So does a former version under which
    an export may still be published or acknowledged.
    """
    same_account = DestinationContract.objects.filter(terms__user=contract.user, terms__port=contract.port)
    others = same_account.exclude(destination_id=destination_id)
    unfinished = ExportAttemptEvent.objects.filter(
        kind=EventKind.CLAIMED,
        attempt_id=F("job__attempt_id"),
        job__destination_id__in=others.values("destination_id"),
        job__status__in=(Status.RUNNING, Status.DELIVERING, Status.OUTCOME_UNKNOWN),
    )
    claimed_ids = list(unfinished.exclude(detail=None).values_list("detail", flat=True).distinct())
    in_use = others.filter(Q(destination__active_contract_id=F("id")) | Q(id__in=claimed_ids))
    for version in in_use.select_related("destination").order_by("created_at"):
        other = find_contract(version.id)
        if other is not None and (overlap := compare_contracts(contract, other)):
            return OverlappingDestination(version.destination, overlap)
    return None
