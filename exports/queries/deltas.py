"""Finds out how a partner gets the changes of a delta file that failed, or that it deleted unused (invariant I12)."""

from collections.abc import Collection
from datetime import datetime
from enum import Enum, auto
from uuid import UUID

from django.db.models import Case, Exists, Min, OuterRef, Q, Subquery, When
from django.db.models.functions import Coalesce

from exports.choices import HoldCause
from exports.contracts.versions import read_contract
from exports.models import DeltaFile, DeltaRow, Destination, DestinationContract, ExportAttemptEvent, ExportJob, Hold
from exports.states import EventKind, Status


class ListRepair(Enum):
    """What makes a partner's list right again, after it was asked not to use a file."""

    NONE = auto()
    """The file is no delta, or later files have superseded all of it."""
    REPEAT_CHANGES = auto()
    REPEAT_WITHOUT_REMOVALS = auto()
    """The contract has no removal rows, so no file can undo what the partner has already used."""
    REPLACE_LIST = auto()
    """A removal cannot be repeated, so the partner must start again from a file that has everyone."""


def choose_list_repair(job: ExportJob) -> ListRepair:
    contract = read_contract(job.destination.active_contract_id)
    if contract is None or not contract.only_changes or job.attempt_id is None:
        return ListRepair.NONE
    file = DeltaFile.objects.filter(attempt_id=job.attempt_id, is_discarded=False).first()
    if file is None:
        return ListRepair.NONE

    rows = DeltaRow.objects.filter(file_id=file.id)
    if file.has_forgotten_removals or (contract.omit_removals and rows.filter(row_hash=None).exists()):
        return ListRepair.REPLACE_LIST
    if not rows.exists():
        return ListRepair.NONE
    return ListRepair.REPEAT_WITHOUT_REMOVALS if contract.omit_removals else ListRepair.REPEAT_CHANGES


def is_paused(partner: Destination) -> bool:
    """Return whether the partner's exports, or all of its tenant, wait until someone resumes them."""
    applies = Q(destination_id=partner.id) | Q(destination_id=None, tenant_id=partner.tenant_id)
    return Hold.objects.filter(applies, cause=HoldCause.PAUSED, ended_at=None, until=None).exists()


def find_next_run(partner: Destination) -> datetime | None:
    """Return when a partner's next file can be built without anyone's click. The time is past if an export is due."""
    if not partner.is_enabled or is_paused(partner):
        return None
    delays = Hold.objects.filter(job_id=OuterRef("id"), cause=HoldCause.DELAYED, ended_at=None)
    start = Coalesce(Subquery(delays.order_by("-until").values("until")[:1]), "created_at")
    waiting = ExportJob.objects.filter(
        destination_id=partner.id, status__in=(Status.QUEUED, Status.RUNNING), stop_request_id=None
    )
    times = (waiting.aggregate(at=Min(start))["at"], partner.schedules.aggregate(at=Min("next_run_at"))["at"])
    return min(filter(None, times), default=None)


def select_repeating_export() -> Case:
    """Return an expression for the ID of the first delivered delta that has repeated a failed one. Otherwise NULL.

    That delta was claimed after the failed one had ended, or had been corrected: until then, its rows counted as
    delivered. A reconciliation makes no difference, because the rows of an unknown outcome are repeated too.
    """
    contracts = DestinationContract.objects.filter(key_field__isnull=False)
    events = ExportAttemptEvent.objects.all()
    claims = events.filter(job_id=OuterRef("id"), kind=EventKind.CLAIMED, contract_id__in=contracts.values("id"))
    ends = events.exclude(kind__in=(EventKind.DELIVERY_EVIDENCE, EventKind.RECONCILED)).order_by("-id")

    later = ExportJob.objects.filter(
        destination_id=OuterRef("destination_id"),
        status=Status.COMPLETED,
        delivery_authorized_at__gt=OuterRef("created_at"),  # Only for the index.
    )
    repeating = later.alias(claim_id=Subquery(claims.order_by("-id").values("id")[:1])).filter(
        claim_id__gt=Subquery(ends.filter(job_id=OuterRef(OuterRef("id"))).values("id")[:1])
    )
    first = Subquery(repeating.order_by("delivery_authorized_at").values("id")[:1])
    # The outer condition spares the failures of all other partners a search of their events.
    if_delta = Case(When(Exists(claims), then=first))
    return Case(When(status=Status.FAILED, destination_id__in=contracts.values("destination_id"), then=if_delta))


def find_repeating_exports(failed_ids: Collection[UUID]) -> dict[UUID, UUID | None]:
    """Return the result of `select_repeating_export()` for each export, by its ID."""
    return dict(ExportJob.objects.filter(id__in=failed_ids).values_list("id", select_repeating_export()))
