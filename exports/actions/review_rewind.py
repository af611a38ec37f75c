"""Actions for the review that follows a database restore or failover.

These actions record the reviewer's decisions and unfreeze exports. The caller must check the user's
permission.
"""

from collections.abc import Iterable, Iterator

from django.db import transaction

from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.actions.run_schedules import record_run
from exports.contracts.versions import read_contract
from exports.errors import ExportError
from exports.files.baseline import resend_all
from exports.files.names import advance_sequence
from exports.models import BulkAction, DatabaseRewind, Hold, RewindRelease, RunOutcome, Schedule
from exports.models.base import ClockTimestamp
from exports.queries.rewind_review import NumberSequence, Review, ReviewItem
from exports.states import Status
from exports.support.ids import derive_id


class ReviewError(ExportError):
    """Raised when a user cannot proceed with the review that follows a database restore or failover.

    The message is shown to users.
    """


def send_item(rewind: DatabaseRewind, item: ReviewItem, actor: str) -> None:
    """Record a user's decision to send an export or start a missed scheduled run. Idempotent.

    Nothing is sent until the `Frozen` hold ends.
    """
    if item.schedule is not None:
        _record_missed_run(item.schedule, item, RunOutcome.STARTED)
    else:
        RewindRelease.objects.get_or_create(rewind=rewind, job_id=item.export_id, defaults={"released_by": actor})


def drop_item(rewind: DatabaseRewind, item: ReviewItem, actor: str) -> None:
    """Record a user's decision not to send an export or a scheduled run.

    Request the export's cancellation, or record the run as dropped. This function is idempotent.

    Raises:
        ReviewError: The export's cancellation was not recorded.
    """
    if item.schedule is not None:
        _record_missed_run(item.schedule, item, RunOutcome.DROPPED)
        return

    reason = "It may have been sent or cancelled before the restore or failover"
    if item.file:
        reason = "Not sent again, because its file was found at the partner"
    request = CancellationInput(
        tenant_id=item.partner.destination.tenant_id,
        job_id=item.export_id,
        request_id=derive_id(rewind.pk, f"{item.export_id} {actor}"),
        requested_by=actor,
        reason=reason,
    )
    if not isinstance(request_cancellation(request), Recorded):
        raise ReviewError(f"Export {item.export_id} is busy. Save the remaining decisions again.")


def _record_missed_run(schedule: Schedule, item: ReviewItem, outcome: RunOutcome) -> None:
    with transaction.atomic():
        locked = Schedule.objects.select_for_update().get(id=schedule.id)
        if not locked.runs.filter(due_at=item.due_at).exists():
            record_run(locked, item.due_at, outcome)


def find_blockers(review: Review) -> Iterator[str]:
    """Yield a message for each reason why exports must stay frozen after a database restore or failover."""
    # Checked before the exports are read, so that a replacement created meanwhile is among them.
    if BulkAction.objects.filter(confirmed_at__lte=review.rewind.detected_at, finished_at=None).exists():
        yield "Wait for the bulk action that was in progress."
    if review.is_scan_pending:
        yield "Wait until the partners' servers have been checked. The partners process must be running."
    if review.undecided:
        yield "Save a decision for every export in step 2."
    # A running attempt has a file name and a delta from before the review.
    if review.filter_unfinished(Status.RUNNING):
        yield "Wait until the running exports have returned to the queue, usually within two minutes."


def finish_review(
    rewind: DatabaseRewind, next_numbers: Iterable[tuple[NumberSequence, int]], actor: str, reason: str
) -> None:
    """Finish the review that follows a database restore or failover.

    Advance the file sequence numbers, make the next deltas repeat everyone and unfreeze exports, all in a single
    transaction.

    Raises:
        ReviewError: The review is incomplete, already finished, or superseded by a later restore or
            failover.
    """
    with transaction.atomic():
        freeze = Hold.objects.filter(id=rewind.hold_id, ended_at=None)
        if freeze.select_for_update().first() is None:
            raise ReviewError("This review has already ended.")

        review = Review(rewind)
        if blockers := list(find_blockers(review)):
            raise ReviewError(" ".join(blockers))
        for partner in review.partners.values():
            read_contract(partner.destination.active_contract_id)  # Raises, or its numbers and deltas would be skipped.

        for sequence, number in next_numbers:
            advance_sequence(sequence.destination.id, sequence.contract, sequence.day, number)
        for destination in review.delta_destinations:
            # An empty baseline would send no removals, so the partner would keep those who have objected since.
            resend_all(destination.id)
        freeze.update(ended_at=ClockTimestamp(), ended_by=actor, ended_reason=reason)
