"""The checks on the partner's server that can make an attempt wait before it has sent anything."""

from functools import partial

from exports.choices import HoldCause
from exports.delivery.evidence import Found
from exports.delivery.proof_rules import Verdict
from exports.queue.holds import hold_uncollected
from exports.states import FailureReason
from exports.transports.base import AttemptContext
from exports.transports.remote.contract_overlaps import was_approved_untested
from exports.transports.remote.reused_names import stat_final_names
from exports.transports.remote.server import ServerTransport
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import get_terms, waits_for_collection


def hold_if_overlapping[Session: RemoteSession](transport: ServerTransport[Session], attempt: AttemptContext) -> bool:
    """Pause the partner if its contract was approved untested and overlaps another. Return whether it was paused.

    Such a contract has not been compared with those of other tenants. It must sign in first, so that a tenant without
    access to the account learns nothing, and reserves none of the account's sequence numbers.
    """
    if not attempt.read(partial(was_approved_untested, attempt.contract_id)):
        return False
    with transport.borrow_session(attempt):
        found = attempt.read(partial(transport.find_overlap, has_access=True))
    if found:
        attempt.hold(HoldCause.PAUSED, found.describe(attempt.job.tenant_id))
        attempt.release()
    return found is not None


def hold_if_name_taken[Session: RemoteSession](transport: ServerTransport[Session], attempt: AttemptContext) -> bool:
    """Hold the export until the partner removes a file of the same name. Return whether there is such a file.

    This check runs early to avoid two needless steps: building the file, and fencing earlier attempts.
    """
    if not waits_for_collection(attempt.contract.proof):
        return False
    name = attempt.final_name
    with transport.borrow_session(attempt) as session:
        is_taken = Found.PRESENT in stat_final_names(session, get_terms(attempt.contract), name)
    if is_taken:
        _wait_for_collection(attempt)
    return is_taken


def end_obstructed(attempt: AttemptContext, verdict: Verdict) -> None:
    """End an attempt that found its name taken, or its original delivered. The export waits or fails."""
    if waits_for_collection(attempt.contract.proof):
        _wait_for_collection(attempt)
    else:
        attempt.fail(FailureReason(verdict.conclusion), verdict.reason)


def _wait_for_collection(attempt: AttemptContext) -> None:
    attempt.write_idempotent(partial(hold_uncollected, attempt.job, attempt.final_name, attempt.worker_id))
    attempt.release()
