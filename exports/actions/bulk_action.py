"""Bulk actions, which run in the background under the console's database role (invariant I9).

Each export is processed in its own transaction and has its own outcome. If a worker dies before saving an export's
outcome, that export is processed again, so every handler must be idempotent.
"""

import json
import logging
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import timedelta
from functools import cache, partial
from uuid import UUID

from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import Q
from django.db.models.functions import Greatest
from django.utils.module_loading import import_string
from pydantic import BaseModel

from exports.access import TenantScope, find_tenant_scope, may_replace_unsent
from exports.actions.create_export import Created, Repeated, ResultUnknown
from exports.actions.create_replacement import (
    APPROVER_REQUIRED,
    Answers,
    ReplacementExists,
    ReplacementRefused,
    ReplacementRequest,
    create_replacement,
)
from exports.actions.dismiss_export import dismiss_export, summarize_problem
from exports.actions.repeats import RepeatCheck, RepeatError
from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.actors import AccessChangedError, Actor, guard_writes
from exports.background.backlogs import Backlog, lease_next, run_until_idle
from exports.delivery.statements import is_partner_answer
from exports.models import BulkAction, BulkActionItem, ExportJob
from exports.models.base import ClockTimestamp
from exports.queries.attention import is_dismissed
from exports.queries.history import History, load_histories, load_history
from exports.queries.mailings import Repeat, load_mailing
from exports.queries.replacements import find_rewound
from exports.sql import execute
from exports.support.failpoints import failpoint
from exports.support.ids import derive_id

logger = logging.getLogger(__name__)

MAX_EXPORTS = 5_000
BUSY = "Busy"
"""The outcome of a bulk action item if its export stayed locked or the database did not respond.

The item can be retried.
"""
ERROR = "Error"
"""The outcome recorded when one item of a bulk action raises an exception. The item can be retried."""
NOT_ALLOWED = "NotAllowed"
"""The outcome of an item whose user lost access after confirming the bulk action."""
DISMISSED = "Dismissed"
NOTHING_TO_DO = "NothingToDo"
REPLACED = "Replaced"
ALREADY_REPLACED = "AlreadyReplaced"
NOT_REPLACEABLE = "NotReplaceable"
NEEDS_APPROVER = "NeedsApprover"
SAME_MAILING = "SameMailing"
GIVEN_UP = "GivenUp"
DISPUTED = "Disputed"
NAME_TAKEN = "NameTaken"
CANCELLED_TOO_LATE = "CancelledTooLate"
MAY_HAVE_ARRIVED = "MayHaveArrived"
NOT_TICKED = "NotTicked"
RECORDS_CHANGED = "RecordsChanged"
BEFORE_UPGRADE = "BeforeUpgrade"
"""The outcome that a migration gives an item whose proposal it cannot convert."""
BATCH_SIZE = 200
MAX_BATCH_SECONDS = 5.0
"""The time limit for one batch of a bulk action.

After each batch, the worker releases its lease on the action.
"""
BULK_ACTIONS = Backlog(
    BulkAction.objects.filter(confirmed_at__isnull=False, finished_at=None),
    Greatest("confirmed_at", "lease_expires_at"),
)
BACKLOGS = (BULK_ACTIONS,)
LEASE = timedelta(seconds=30)
"""The duration of a worker's lease on a bulk action. It must exceed MAX_BATCH_SECONDS plus the lock timeout."""
MAX_RUN_SECONDS = 20.0
"""The time limit of one Celery task that processes bulk actions.

Any remaining work is continued by the next task, which starts within seconds.
"""


def _cancel(item: BulkActionItem) -> str:
    action = item.action
    job = item.job
    request = CancellationInput(
        tenant_id=job.tenant_id,
        job_id=job.id,
        request_id=_derive_request_id(action, job.id),
        requested_by=action.requested_by,
        reason=action.reason or None,
        is_bulk=True,
    )
    result = request_cancellation(request)
    if isinstance(result, Recorded):
        return result.request.outcome
    return BUSY


class DismissalProposal(BaseModel):
    """What a user has agreed to dismiss, for one export of a bulk dismissal.

    Attributes:
        problem: The result of `summarize_problem()` when they agreed.
    """

    problem: str


def _dismiss(item: BulkActionItem) -> str:
    action = item.action
    job = ExportJob.objects.get(id=item.job_id)  # `item.job` is as old as the batch.
    if summarize_problem(load_history(job)) != DismissalProposal.model_validate(item.proposal).problem:
        return RECORDS_CHANGED
    if dismiss_export(item.job_id, recorded_by=action.requested_by, reason=action.reason):
        return DISMISSED
    return NOTHING_TO_DO


class ReplacementProposal(BaseModel):
    """What a user has agreed to for one export of a bulk replacement.

    Attributes:
        records: The result of `summarize_records()` when they agreed.
        answers: None if the records proved that nothing was sent.
        send_again: Whether the partner should get people whom another export sends too.
        same_mailing_ids: The other exports of its mailing that the form took into account.
    """

    records: str
    answers: Answers | None = None
    send_again: bool = False
    same_mailing_ids: tuple[UUID, ...] = ()


def summarize_records(same_key: Iterable[History], *, is_rewound: bool) -> str:
    """Return a text that changes with an export's status, answers, cancellations, dispute or dismissal, or a rewind.

    Routine records, such as the removal of a temporary file, do not change it.

    Args:
        same_key: The original and its replacements, oldest first.
    """
    exports = []
    for history in same_key:
        facts = {
            "status": history.job.status,
            "answers": sum(map(is_partner_answer, history.attempt_evidence)),
            "cancellations": len(history.cancellations),
            "is_disputed": history.contradiction is not None,
            "is_dismissed": is_dismissed(history),
        }
        exports.append(facts)
    return json.dumps({"exports": exports, "is_rewound": is_rewound})


def _is_agreed_repeat(action: BulkAction, proposal: ReplacementProposal, repeat: Repeat) -> bool:
    other = repeat.job
    if not proposal.send_again:
        return False
    if other.id == _derive_request_id(action, other.original_id):
        return True
    if repeat.is_same_mailing:  # The form searches only the latest exports, so it can miss the one that matters most.
        return other.id in proposal.same_mailing_ids
    return action.confirmed_at is not None and other.created_at < action.confirmed_at


def _replace(item: BulkActionItem) -> str:
    proposal = ReplacementProposal.model_validate(item.proposal)
    original_id = item.job.original_id
    replacement_id = _derive_request_id(item.action, original_id)
    same_key = ExportJob.objects.originals_and_replacements([original_id]).order_by("created_at")
    histories = load_histories(same_key)
    if replacement_id in histories:
        return REPLACED
    # An item can wait for hours, if this process is down or the user retries it.
    if summarize_records(histories.values(), is_rewound=bool(find_rewound([original_id]))) != proposal.records:
        return RECORDS_CHANGED

    repeat_check = RepeatCheck(
        load_mailing(original_id),
        item.action.requested_by,
        item.action.reason,
        is_accepted=partial(_is_agreed_repeat, item.action, proposal),
    )
    request = ReplacementRequest(
        tenant_id=item.job.tenant_id,
        replaced_job_id=item.job_id,
        decided_by=item.action.requested_by,
        reason=item.action.reason,
        answers=proposal.answers,
        job_id=replacement_id,
        from_console=True,
        is_approver=User.objects.get(id=item.action.user_id).has_perm("exports.replace_exportjob"),
        repeat_check=repeat_check,
    )
    try:
        result = create_replacement(request)
    except RepeatError:
        return SAME_MAILING
    match result:
        case Created() | Repeated():
            return REPLACED
        case ReplacementExists():
            return ALREADY_REPLACED
        case ReplacementRefused(reason) if reason == APPROVER_REQUIRED:
            return NEEDS_APPROVER
        case ResultUnknown():
            return BUSY
        case _:
            return NOT_REPLACEABLE


Handler = Callable[[BulkActionItem], str]
"""Processes one item, and returns its outcome."""


def _make_reconciler(batch: Sequence[BulkActionItem]) -> Handler:
    # By name, because this app may not import that one.
    handler: Handler = import_string("reconciliation.bulk_reconciliation.make_handler")(batch)
    return handler


HANDLERS: dict[str, Callable[[Sequence[BulkActionItem]], Handler]] = {
    "cancel": lambda _batch: _cancel,
    "dismiss": lambda _batch: _dismiss,
    "replace": lambda _batch: _replace,
    "reconcile": _make_reconciler,
}
"""Makes the handler for a batch of items, by the kind of action."""


def _derive_request_id(action: BulkAction, job_id: UUID) -> UUID:
    """Return the idempotency key of a bulk action item. The key is the same on every retry."""
    return derive_id(action.id, str(job_id))


_INSERT_ITEMS = """
    INSERT INTO bulk_action_items (action_id, job_id, proposal)
    SELECT %(action_id)s::uuid, unnest(%(job_ids)s::uuid[]), '{}'"""
"""The SQL that inserts a bulk action's items.

Raw SQL is used for speed. The ORM would build thousands of model instances while the user waits.
"""
_STORE_PROPOSALS = """
    UPDATE bulk_action_items SET proposal = proposals.value
    FROM jsonb_each(%(proposals)s::jsonb) AS proposals
    WHERE action_id = %(action_id)s::uuid AND job_id = proposals.key::uuid"""


def plan(
    kind: str, user: User, job_ids: Sequence[UUID], *, requested_by: str, chosen_by: list[list[str]] | None
) -> BulkAction:
    """Save a bulk action, which does nothing until it is confirmed.

    Args:
        kind: A key of HANDLERS.
        job_ids: The exports, in processing order.
        chosen_by: The filters that selected the exports, or None if the user selected them individually.
    """
    with transaction.atomic():
        action = BulkAction.objects.create(kind=kind, user_id=user.pk, requested_by=requested_by, chosen_by=chosen_by)
        execute(_INSERT_ITEMS, {"action_id": action.id, "job_ids": list(job_ids)})
    return action


def confirm(
    action: BulkAction,
    reason: str,
    *,
    proposals: Mapping[UUID, BaseModel] | None = None,
    skipped: Mapping[UUID, str] | None = None,
) -> None:
    """Confirm and queue a bulk action. Idempotent.

    Args:
        proposals: What to store on the items, by export ID.
        skipped: The outcomes of the exports that are not to be processed.
    """
    skipped_by_outcome = defaultdict(list)
    for job_id, outcome in (skipped or {}).items():
        skipped_by_outcome[outcome].append(job_id)

    unconfirmed = BulkAction.objects.filter(id=action.id, confirmed_at=None)
    with transaction.atomic():
        if not unconfirmed.update(confirmed_at=ClockTimestamp(), reason=reason):
            return
        if proposals:
            documents = {str(job_id): proposal.model_dump(mode="json") for job_id, proposal in proposals.items()}
            execute(_STORE_PROPOSALS, {"action_id": action.id, "proposals": json.dumps(documents)})
        for outcome, job_ids in skipped_by_outcome.items():
            action.items.filter(job_id__in=job_ids).update(outcome=outcome)


def retry_busy(action: BulkAction) -> None:
    """Requeue a bulk action's `BUSY` and `ERROR` items, so that they are processed again."""
    if action.items.filter(outcome__in=(BUSY, ERROR)).update(outcome=None):
        BulkAction.objects.filter(id=action.id).update(finished_at=None)


def run() -> None:
    """Run the confirmed bulk actions until none remain or the time limit is reached.

    This function requires the `api` database role.
    """
    run_until_idle(run_batch, MAX_RUN_SECONDS)


def run_batch() -> bool:
    """Process the next batch of items in the oldest confirmed cancellation, or else in the oldest other bulk action.

    Bulk actions that are finished or currently leased are skipped. Return False if there is no bulk action
    to process.
    """
    # While a cancellation waits, its exports can be sent.
    due = BULK_ACTIONS.find_due().alias(can_wait=~Q(kind="cancel"))
    action = lease_next(due.order_by("can_wait", "confirmed_at"), LEASE)
    if action is None:
        return False

    remaining = action.items.select_related("action", "job").filter(outcome=None)
    deadline = time.monotonic() + MAX_BATCH_SECONDS
    actor = Actor.of_user(action.user_id)
    scope = _find_allowed_scope(action)
    batch = list(remaining.order_by("id")[:BATCH_SIZE])
    get_handler = cache(lambda: HANDLERS[action.kind](batch))  # Within an item, so that an error is recorded.
    for item in batch:
        outcome = _run_item(item, get_handler, actor) if scope.covers(item.job.tenant_id) else NOT_ALLOWED
        failpoint("bulk.item.after")
        BulkActionItem.objects.filter(id=item.id).update(outcome=outcome)
        if time.monotonic() > deadline:
            break

    leased = BulkAction.objects.filter(id=action.id)
    if remaining.exists():
        leased.update(lease_expires_at=None)
    else:
        leased.update(lease_expires_at=None, finished_at=ClockTimestamp())
    return True


def may_perform(user: User, kind: str) -> bool:
    if kind == "replace":
        return may_replace_unsent(user)
    return user.has_perm(f"exports.{kind}_exportjob")


def _find_allowed_scope(action: BulkAction) -> TenantScope:
    """Return the tenants in which the action's user may still perform it."""
    user = User.objects.get(id=action.user_id)
    return find_tenant_scope(user) if may_perform(user, action.kind) else TenantScope(frozenset())


def _run_item(item: BulkActionItem, get_handler: Callable[[], Handler], actor: Actor) -> str:
    """Process one item of a bulk action and return its outcome.

    If processing raises an exception, log it and return `ERROR`, so that later items can still run.
    """
    try:
        with guard_writes(actor):
            return get_handler()(item)
    except AccessChangedError:
        return NOT_ALLOWED
    except Exception:
        logger.exception("bulk_item_failed", extra={"action_id": str(item.action_id), "job_id": str(item.job_id)})
        return ERROR
