"""Opens and closes the task of asking a partner to delete a file that was cancelled too late."""

from uuid import UUID

from django.db.models import Q
from django.db.models.functions import Now

from exports.actor_names import ActorKind
from exports.models import CancellationRequest, DeletionCause, ExportJob, Recall, RecallState, StoredFile
from exports.models.decisions import MAX_RECALL_DELAY
from exports.queries.withdrawals import find_withdrawals
from exports.states import Status


def open_recall(request: CancellationRequest, *, is_mistake_report: bool, is_bulk: bool) -> None:
    """Open a recall for a request with the outcome `TooLate`.

    An old export gets one only if its outcome is unknown, or if a user cancels it on its own page. A client,
    a filter or a tick in a list's header can sweep up years of good deliveries.
    """
    is_from_console = ActorKind.USER.matches(request.requested_by)
    sent_at = request.found_delivery_authorized_at
    is_recent = sent_at is not None and request.recorded_at - sent_at <= MAX_RECALL_DELAY
    is_unknown = request.found_status == Status.OUTCOME_UNKNOWN
    if is_recent or is_unknown or (is_from_console and not is_bulk):
        Recall.objects.create(
            job_id=request.job_id,
            request_id=request.id,
            is_from_console=is_from_console,
            is_mistake_report=is_mistake_report,
        )
        # Whoever has not fetched a stored file yet never will.
        StoredFile.objects.filter(job_id=request.job_id).delete_content(DeletionCause.RECALL)


def recall_if_withdrawn(job: ExportJob) -> None:
    """Open a recall of a file that has turned up, for each request that withdraws its mailing and has none."""
    for request in find_withdrawals([job.original_id]).filter(has_recall=False):
        Recall.objects.get_or_create(job_id=job.id, request_id=request.id, defaults={"is_from_console": True})


def match_bulk_recalls() -> Q:
    """Return the condition for the sent exports to which `open_recall()` would now give a recall in a bulk action."""
    return Q(delivery_authorized_at__gte=Now() - MAX_RECALL_DELAY) | Q(status=Status.OUTCOME_UNKNOWN)


def close_recalls(job_id: UUID, state: RecallState, *, closed_by: str) -> bool:
    """Close an export's open recalls, and return whether it had any. The caller must check the user's access."""
    recalls = Recall.objects.filter(job_id=job_id, state=RecallState.OPEN)
    return recalls.update(state=state, closed_by=closed_by, closed_at=Now()) > 0
