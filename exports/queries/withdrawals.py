"""Decides whether a mailing is withdrawn: someone has asked to cancel it when there was nothing left to stop.

A withdrawal covers every export with the delivery key. It prevents nothing, but no page then suggests sending the file.
Control files follow `find_standing_cancellations()` instead, because a replacement must not release its original's.
"""

from collections.abc import Collection
from typing import Any
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce

from exports.models import CancellationRequest, ExportJob, Recall, RecallState
from exports.states import Status


def find_withdrawals(original_ids: Collection[UUID]) -> QuerySet[Any]:
    """Return the requests that withdraw these originals' mailings, oldest first, with `original_id` and `has_recall`.

    A request does so if it has a recall, or found its export failed or unknown. That ends when its own recall is closed
    with "Let them use the file", or when a replacement is created after it.
    """
    job_ids = ExportJob.objects.originals_and_replacements(original_ids).values("id")
    # A request's ID is unique only within its tenant.
    own_recall = Recall.objects.filter(
        job_id__in=job_ids, job__tenant_id=OuterRef("tenant_id"), request_id=OuterRef("id")
    )
    later_replacements = ExportJob.objects.filter(
        replaces_job_id=OuterRef("original_id"), created_at__gt=OuterRef("recorded_at")
    )
    requests = CancellationRequest.objects.filter(job_id__in=job_ids).annotate(
        original_id=Coalesce("job__replaces_job_id", "job_id"), has_recall=Exists(own_recall)
    )
    return requests.filter(
        Q(has_recall=True) | Q(found_status__in=(Status.FAILED, Status.OUTCOME_UNKNOWN)),
        ~Exists(own_recall.filter(state=RecallState.NOT_NEEDED)),
        ~Exists(later_replacements),
    ).order_by("recorded_at")


def load_withdrawals(original_ids: Collection[UUID]) -> dict[UUID, CancellationRequest]:
    """Return the latest request that withdraws each mailing, by its original's ID, in at most one query."""
    if not original_ids:
        return {}
    return {request.original_id: request for request in find_withdrawals(original_ids)}
