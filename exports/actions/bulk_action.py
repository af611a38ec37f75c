"""Act on many exports at once, one after the other, whoever closes their browser (I9).

A worker with the console's login does it. Every export is decided by itself, in a transaction of its own, and keeps
its answer. A verb may be carried out twice for one export, when a worker is lost in between; each of them has the same
effect as once.
"""

import logging
import time
from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID

from django.contrib.auth.models import User
from django.db import transaction
from pydantic import TypeAdapter

from exports.actions.create_export import Created, Repeated, ResultUnknown
from exports.actions.create_replacement import Answers, ReplacementExists, ReplacementRequest, create_replacement
from exports.actions.dismiss_export import dismiss_export
from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.failpoints import failpoint
from exports.ids import derive_id
from exports.leases import lease_next, run_until_idle
from exports.models import BulkAction, BulkActionItem
from exports.models.base import ClockTimestamp

logger = logging.getLogger(__name__)

MOST_EXPORTS = 5_000
"""Exports of one bulk action; a longer list is another decision."""
BUSY = "Busy"
"""The outcome of an export whose row was held for too long; it can be tried again."""
ERROR = "Error"
"""The outcome of an item that raised an exception; it can be tried again."""
SET_ASIDE, NOTHING_TO_DO = "Dismissal", "NothingToDo"
SENT_AGAIN, SENT_BEFORE, NOT_REPLACEABLE = "SentAgain", "SentAgainBefore", "NotReplaceable"
_ANSWERS: TypeAdapter[Answers | None] = TypeAdapter(Answers | None)
BATCH = 200
"""Exports read at once."""
BATCH_SECONDS = 5.0
"""After so long a worker looks which action waits longest."""
LEASE = timedelta(seconds=30)
"""Longer than a batch and the longest wait for a row; a worker that is lost keeps the others away for so long."""
RUN_SECONDS = 20.0
"""How long one task goes on; the next one follows within a second."""


def _cancel(item: BulkActionItem) -> str:
    action, job = item.action, item.job
    click = CancellationInput(
        tenant_id=job.tenant_id,
        job_id=job.id,
        request_id=request_id_of(action, job.id),
        requested_by=action.requested_by,
        reason=action.reason or None,
    )
    answer = request_cancellation(click)
    return answer.request.outcome if isinstance(answer, Recorded) else BUSY


def _set_aside(item: BulkActionItem) -> str:
    action = item.action
    done = dismiss_export(item.job_id, recorded_by=action.requested_by, reason=action.reason)
    return SET_ASIDE if done else NOTHING_TO_DO


def _replace(item: BulkActionItem) -> str:
    wish = ReplacementRequest(
        tenant_id=item.job.tenant_id,
        replaced_job_id=item.job_id,
        decided_by=item.action.requested_by,
        reason=item.action.reason,
        answers=_ANSWERS.validate_python(item.proposal["answers"]),
        overwrite_agreement_ref=item.proposal["agreement"],
        job_id=request_id_of(item.action, item.job_id),
        from_console=True,
    )
    match create_replacement(wish):
        case Created() | Repeated():
            return SENT_AGAIN
        case ReplacementExists():
            return SENT_BEFORE
        case ResultUnknown():
            return BUSY
        case _:
            return NOT_REPLACEABLE


VERBS: dict[str, Callable[[BulkActionItem], str]] = {
    "cancel": _cancel,
    "dismiss": _set_aside,
    "replace": _replace,
}
"""What can be done to many exports: each takes one of them and returns its outcome. Reconciliation adds its own."""


def request_id_of(action: BulkAction, job_id: UUID) -> UUID:
    """Return the id of the request about one export: the same however often it is sent."""
    return derive_id(action.id, str(job_id))


def plan(
    verb: str, user: User, job_ids: Sequence[UUID], *, requested_by: str, chosen_by: list[list[str]] | None
) -> BulkAction:
    """Keep which exports somebody chose, in the order of their turn; nothing is done before they confirm it."""
    with transaction.atomic():
        action = BulkAction.objects.create(verb=verb, user_id=user.pk, requested_by=requested_by, chosen_by=chosen_by)
        BulkActionItem.objects.bulk_create(BulkActionItem(action=action, job_id=each) for each in job_ids)
    return action


def confirm(action: BulkAction, reason: str, proposal: dict[str, Any] | None = None) -> None:
    """Let the server begin, with what was decided alike for each export; a second confirmation changes nothing."""
    waiting = BulkAction.objects.filter(id=action.id, confirmed_at=None)
    with transaction.atomic():
        if waiting.update(confirmed_at=ClockTimestamp(), reason=reason) and proposal:
            action.items.update(proposal=proposal)


def retry_busy(action: BulkAction) -> None:
    """Queue the items that were busy or raised an exception again."""
    if action.items.filter(outcome__in=(BUSY, ERROR)).update(outcome=None):
        BulkAction.objects.filter(id=action.id).update(finished_at=None)


def run() -> None:
    """Go on with what is left to do, for a while; under another login than the console's the database refuses."""
    run_until_idle(run_batch, RUN_SECONDS)


def run_batch() -> bool:
    """Take the next exports of the action that waits longest; False when no action waits for a worker."""
    pending = BulkAction.objects.filter(confirmed_at__isnull=False, finished_at=None)
    action = lease_next(pending.order_by("confirmed_at"), LEASE)
    if action is None:
        return False
    left = action.items.select_related("action", "job").filter(outcome=None)
    give_up_at = time.monotonic() + BATCH_SECONDS
    for item in left.order_by("id")[:BATCH]:
        outcome = _run_item(item)
        failpoint("bulk.item.after")
        BulkActionItem.objects.filter(id=item.id).update(outcome=outcome)
        if time.monotonic() > give_up_at:
            break
    ended = {} if left.exists() else {"finished_at": ClockTimestamp()}
    BulkAction.objects.filter(id=action.id).update(lease_expires_at=None, **ended)
    return True


def _run_item(item: BulkActionItem) -> str:
    """Return the item's outcome. An exception fails only this item, so that it cannot block later items or actions."""
    try:
        return VERBS[item.action.verb](item)
    except Exception:
        logger.exception("bulk_item_failed", extra={"action_id": str(item.action_id), "job_id": str(item.job_id)})
        return ERROR
