"""Finds the exports that a partner may still acknowledge or reject."""

from collections import defaultdict
from datetime import datetime, timedelta
from typing import Final
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet

from exports.models import DestinationContract, ExportAttemptEvent, ExportJob
from exports.models.base import EvidenceJSON
from exports.states import EventKind, Status

COLLECTOR: Final = "rule:acknowledgment"
"""The `observed_by` of a response, and the `reconciled_by` of an export that a response has completed."""


def find_awaiting_response(destination_id: UUID, since: datetime) -> QuerySet[ExportJob]:
    """Return the exports that the partner may still acknowledge or reject.

    An export with an unknown outcome always qualifies. A completed export qualifies until the partner sends
    a final response, or until the contract's response deadline passes.

    The `since` argument is the time of the last successful poll. Deadlines are compared with that time rather
    than the current time, so that a rejection is not missed after a pause or an outage.
    """
    # Each export has the deadline of its own contract version. Versions with equal terms share one condition.
    version_ids: dict[tuple[int, bool], list[UUID]] = defaultdict(list)
    versions = DestinationContract.objects.filter(destination_id=destination_id)
    for version_id, hours, may_reject in versions.values_list("id", "response_hours", "may_reject"):
        if hours is not None:
            version_ids[hours, may_reject].append(version_id)

    claims = ExportAttemptEvent.objects.filter(
        job_id=OuterRef("id"), attempt_id=OuterRef("attempt_id"), kind=EventKind.CLAIMED
    )
    awaited = Q(status=Status.OUTCOME_UNKNOWN)
    for (hours, may_reject), ids in version_ids.items():
        # A partner can acknowledge receipt and reject the content later.
        has_final_response = has_response(accepted=False) if may_reject else has_response()
        is_recent = Q(status=Status.COMPLETED, delivery_authorized_at__gt=since - timedelta(hours=hours))
        awaited |= is_recent & Exists(claims.filter(contract_id__in=ids)) & ~has_final_response
    return ExportJob.objects.filter(awaited, destination_id=destination_id)


def has_response(**fields: object) -> Exists:
    """Return a filter for exports that have `Acknowledged` evidence with the given field values."""
    events = ExportAttemptEvent.objects.filter(job_id=OuterRef("id"), attempt_id=OuterRef("attempt_id"))
    evidence = events.filter(kind=EventKind.DELIVERY_EVIDENCE).alias(record=EvidenceJSON("detail"))
    return Exists(evidence.filter(Q(record__contains={"kind": "acknowledged", **fields})))
