"""Handles an export's wake-up message.

If the rules in `exports.queue.policy` allow the export to start, the worker claims it and runs an
export attempt.
"""

import logging
import time
import uuid
from collections.abc import Callable
from functools import partial
from typing import assert_never
from uuid import UUID

from django.db import InterfaceError, OperationalError
from structlog.contextvars import bound_contextvars

from exports import metrics
from exports.database.lost_response import retry_idempotent
from exports.files.spool import SpoolError, require_space
from exports.models import ExportJob, Selection
from exports.queue.holds import hold_for_sources, hold_full
from exports.queue.policy import Allow, BuiltInReason, Decision, PolicyHold, Reject, decide
from exports.queue.problems import record_export_problem
from exports.queue.sources import ExportWithSources, describe_source_wait, find_with_sources
from exports.states import Claim, Status, WriteResult
from exports.support.failpoints import failpoint
from exports.worker.attempt import Attempt
from exports.worker.delivering import run_attempt
from exports.worker.link_offers import await_partner
from exports.worker.process import WorkerProcess
from exports.worker.writes import CLAIM_TIMEOUT_SECONDS, AttemptWrites

logger = logging.getLogger(__name__)

UNKNOWN_EXPORT = (
    "This database has no such export. Either it was restored, or another installation uses the same Redis database. "
    "Each installation needs a BROKER_URL of its own."
)


def run_wake_up(job_id: UUID, acknowledge: Callable[[], None], worker: WorkerProcess) -> None:
    """Process one wake-up message from the queue.

    The message contains only an export ID. The export's database row determines what the worker does.

    Args:
        acknowledge: A callback that acknowledges the message. It is called once the export is claimed or
            needs no work. If it is never called, the broker redelivers the message.
    """
    if worker.drain.has_begun:
        return

    find = partial(find_with_sources, job_id)
    export = retry_idempotent(find, deadline=time.monotonic() + CLAIM_TIMEOUT_SECONDS)
    if export is None:
        logger.warning("wake_up_for_unknown_export", extra={"job_id": str(job_id), "detail": UNKNOWN_EXPORT})
    if export is None or export.job.status != Status.QUEUED:
        _acknowledge(acknowledge)
        return
    job = export.job

    # Link the export's log entries to the web request that created it.
    request = {} if export.web_request_id is None else {"request_id": export.web_request_id}
    with bound_contextvars(job_id=str(job_id), tenant_id=str(job.tenant_id), **request):
        try:
            selection = Selection.objects.get(id=export.selection_id) if export.selection_id else None
            decision = _decide_or_hold(export, selection, worker.worker_id)
        except OperationalError, InterfaceError:
            raise
        except Exception as error:
            # A few messages that are redelivered forever would fill the broker's short queue, and stop all tenants.
            # `wake_stranded()` wakes the export again.
            logger.exception("wake_up_failed")
            record_export_problem(job, error)
            _acknowledge(acknowledge)
            return

        metrics.policy_decisions.labels(type(decision).__name__).inc()
        match decision:
            case Allow():
                _start_if_room(export, selection, decision, acknowledge, worker)
                return
            case Reject():
                _reject(job, decision)
            case PolicyHold():
                logger.info("export_held", extra={"reason": decision.reason})
            case never:
                assert_never(never)
        _acknowledge(acknowledge)


def _decide_or_hold(export: ExportWithSources, selection: Selection | None, worker_id: str) -> Decision:
    """Ask the policy. An export that it allows may still have to wait for its partner, and then for its sources."""
    decision = decide(export, selection)
    if isinstance(decision, Allow) and decision.contract.connection.kind.traits.is_collected:
        decision = await_partner(export, selection, decision, worker_id)
    if isinstance(decision, Allow) and (reason := describe_source_wait(export)):
        hold_for_sources(export.job, reason, worker_id)
        return PolicyHold(reason)
    return decision


def _start_if_room(
    export: ExportWithSources,
    selection: Selection | None,
    allowed: Allow,
    acknowledge: Callable[[], None],
    worker: WorkerProcess,
) -> None:
    """Run the export if its partner and this worker have room. Otherwise, the partner's `Full` hold wakes it again."""
    job = export.job
    if export.running_while_full >= allowed.contract.concurrency_limit:
        _acknowledge(acknowledge)
    elif _has_spool_space():
        with worker.threads.admit(job.tenant_id, job.destination_id) as has_room:
            if has_room:
                _claim_and_run(export, selection, allowed, acknowledge, worker)
            else:
                hold_full(job.destination_id, worker.worker_id)
                _acknowledge(acknowledge)


def _claim_and_run(
    export: ExportWithSources,
    selection: Selection | None,
    allowed: Allow,
    acknowledge: Callable[[], None],
    worker: WorkerProcess,
) -> None:
    """Claim the export for this worker, and run the attempt.

    If the worker cannot determine whether the claim succeeded, the wake-up message is left unacknowledged.
    """
    job = export.job
    attempt_id = uuid.uuid4()
    claimed_at = time.monotonic()  # Before the claim, so that the worker never overestimates its lease.
    writes = AttemptWrites(job.id, attempt_id, worker.worker_id, worker.drain.get_retry_deadline)
    limit = allowed.contract.concurrency_limit
    claim = writes.claim(job, allowed.contract_id, limit)
    if claim is Claim.FULL:
        hold_full(job.destination_id, worker.worker_id)
        # Retry: if an attempt freed its slot just before the hold was opened, it did not wake this export.
        claim = writes.claim(job, allowed.contract_id, limit)
    if claim is Claim.UNKNOWN:
        return
    _acknowledge(acknowledge)
    if claim is Claim.CLAIMED:
        with bound_contextvars(attempt_id=str(attempt_id)):
            logger.info("export_claimed", extra={"attempt": job.attempt_count + 1})
            attempt = Attempt(export, allowed.contract_id, allowed.contract, writes, worker, selection=selection)
            run_attempt(attempt, claimed_at=claimed_at)


def _reject(job: ExportJob, rejection: Reject) -> None:
    """Mark an export as `Rejected`, and record why the export policy rejected it.

    Nothing is recorded if the export has changed since the policy check.
    """
    failpoint("reject.before")
    written = ExportJob.objects.reject(job_id=job.id, checked_version=job.version, reasons=rejection.reasons)
    failpoint("reject.after")
    if written is not WriteResult.APPLIED:
        return
    for reason in rejection.reasons:
        # Free-text reasons share one label, to limit cardinality.
        label = reason.name.lower() if isinstance(reason, BuiltInReason) else "custom_policy"
        metrics.rejections.labels(label).inc()
    logger.info("export_rejected", extra={"reasons": rejection.reasons})


def _has_spool_space() -> bool:
    """Return whether the local spool directory is usable and has enough free space.

    Without this check, a full disk would make one export after another fail.
    """
    try:
        require_space()
    except SpoolError as error:
        metrics.spool_unavailable.inc()
        logger.warning("spool_unavailable", extra={"reason": str(error)})
        return False
    return True


def _acknowledge(acknowledge: Callable[[], None]) -> None:
    failpoint("acknowledge.before")
    acknowledge()
    failpoint("acknowledge.after")
