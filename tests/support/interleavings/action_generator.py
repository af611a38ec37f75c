"""Generate the transactions that the interleaving tests run.

For a given initial state of the database, both valid and invalid transactions are generated.
"""

from collections.abc import Iterator
from dataclasses import replace

from exports.states import EventKind, FailureReason, Status
from tests.support.interleavings.actions import Action
from tests.support.interleavings.exports import (
    ABOUT_TO_PUBLISH,
    ANNA,
    ORIGINAL,
    SUCCESSOR,
    THEIRS,
    History,
    Job,
    WakeUpAge,
    message_of,
)
from tests.support.interleavings.rules import Call
from tests.support.interleavings.setups import Setup

_ENDS = {Status.COMPLETED: None, Status.FAILED: FailureReason.NOT_DELIVERED, Status.OUTCOME_UNKNOWN: None}
_OTHER_TENANT_PREFIX = "another tenant's "


def generate_actions(setup: Setup) -> list[Action]:
    """Return all the transactions to test, given the initial database state in `setup`.

    The transactions have unique names and a fixed order.
    """
    found = [action for history in setup.histories for action in _job_actions(setup, history)]
    names = [action.name for action in found]
    assert len(set(names)) == len(names), "two actions have one name"
    return found


def _job_actions(setup: Setup, history: History) -> Iterator[Action]:
    job = history.job
    call = Call(target=job.name, version=job.version, key=job.original or job.name, request=f"request on {job.name}")
    suffix = "" if len(setup.jobs) == 1 else f" ({job.name})"
    found = [*_without_attempt(job, call), *_with_attempts(history, call)]
    found += [*_sweeper_actions(setup, job, call), *_original_actions(setup, job, call)]
    for action in found:
        yield replace(action, name=action.name + suffix)


def _without_attempt(job: Job, call: Call) -> Iterator[Action]:
    older = replace(call, version=job.version - 1)
    here = replace(call, destination=job.destination)
    claim = replace(here, attempt=f"{job.name}.new")
    yield Action("claim", "claim", claim)
    yield Action("claim of an older version", "claim", replace(claim, version=older.version), is_edge=True)
    yield Action("reject", "reject", call)
    yield Action("reject of an older version", "reject", older, is_edge=True)
    yield Action("cancel", "cancel", call)
    yield Action(f"{_OTHER_TENANT_PREFIX}cancel", "cancel", replace(call, tenant=THEIRS), is_edge=True)
    if job.original:
        yield Action(
            "cancel under the original's request", "cancel", replace(call, request=f"request on {job.original}")
        )
    yield from _edits(call, older)
    yield Action("wake", "wake_waiting", here)
    yield Action("wake elsewhere", "wake_waiting", replace(call, destination="elsewhere"), is_edge=True)
    yield Action("open_hold", "open_hold", here)


def _edits(call: Call, older: Call) -> Iterator[Action]:
    yield Action("edit", "change_terms", call)
    yield Action("edit of an older version", "change_terms", older, is_edge=True)
    to_their_own = replace(call, tenant=THEIRS, destination="foreign")
    yield Action(f"{_OTHER_TENANT_PREFIX}edit", "change_terms", to_their_own, is_edge=True)
    for destination in ("disabled", "foreign"):
        moved = replace(call, destination=destination)
        yield Action(f"edit to a {destination} destination", "change_terms", moved, is_edge=True)


def _count_evidence(history: History) -> int:
    last = f"{history.job.name}.{history.job.claims}"
    return sum(event.kind is EventKind.DELIVERY_EVIDENCE and event.attempt == last for event in history.events)


def _with_attempts(history: History, call: Call) -> Iterator[Action]:
    job = history.job
    last = job.attempt or (f"{job.name}.{job.claims}" if job.claims else None)
    if last is None:
        return
    evidence = _count_evidence(history)
    yield from _attempt_actions("", replace(call, attempt=last), evidence, is_edge=False)
    if job.claims > 1:
        yield from _attempt_actions("late ", replace(call, attempt=f"{job.name}.1"), evidence, is_edge=True)
    uncounted = replace(call, attempt=last, evidence_count=evidence + 1)
    for program in ("complete_acknowledged", "reconcile"):
        yield Action(f"{program} on other evidence", program, uncounted, is_edge=True)
    strange = replace(call, attempt="other bystander.1")
    yield Action("evidence of another export's attempt", "append_evidence", strange, is_edge=True)
    yield from _invalid_actions(replace(call, attempt=last, evidence_count=evidence))
    yield from _decisions(job, replace(call, attempt=last, evidence_count=evidence))


def _attempt_actions(prefix: str, call: Call, evidence: int, *, is_edge: bool) -> Iterator[Action]:
    build_failed = replace(call, to=Status.FAILED, reason=FailureReason.BUILD_FAILED)
    for program in ("authorize_delivery", "finish_stopped", "renew_lease", "return_lease", "append_evidence"):
        yield Action(prefix + program, program, call, is_edge)
    yield Action(f"{prefix}finish_failed", "finish_failed", build_failed, is_edge)
    for program in ("requeue", "exhaust", "stop_expired"):
        yield Action(prefix + program, program, call, is_edge)
    counted = replace(call, evidence_count=evidence)
    yield Action(f"{prefix}complete_acknowledged", "complete_acknowledged", counted, is_edge)
    for to, reason in _ENDS.items():
        yield Action(f"{prefix}finish as {to}", "finish_delivery", replace(call, to=to, reason=reason), is_edge)
    for to in _ENDS:
        yield Action(f"{prefix}resolve as {to}", "resolve", replace(call, to=to), is_edge)
    publishing = replace(call, evidence=ABOUT_TO_PUBLISH)
    yield Action(f"{prefix}record_publishing", "record_publishing", publishing, is_edge)
    for to in (Status.COMPLETED, Status.FAILED):
        yield Action(f"{prefix}reconcile as {to}", "reconcile", replace(counted, to=to), is_edge)


def _invalid_actions(call: Call) -> Iterator[Action]:
    """Yield `Action` objects that run SQL statements with invalid arguments.

    The statements are expected to refuse these arguments.
    """
    stopped = replace(call, to=Status.STOPPED)
    for program in ("finish_delivery", "resolve", "reconcile"):
        yield Action(f"{program} as Stopped", program, stopped, is_edge=True)
    yield Action("record_publishing too late", "record_publishing", replace(call, deadline_seconds=60), is_edge=True)
    unproved = replace(call, to=Status.FAILED, reason=FailureReason.NOT_DELIVERED)
    yield Action("finish_failed as NotDelivered", "finish_failed", unproved, is_edge=True)


def _decisions(job: Job, call: Call) -> Iterator[Action]:
    foreign = replace(call, tenant=THEIRS)
    yield Action(f"{_OTHER_TENANT_PREFIX}reconciliation", "reconcile", foreign, is_edge=True)
    yield Action(f"{_OTHER_TENANT_PREFIX}acknowledgment", "complete_acknowledged", foreign, is_edge=True)
    for recorded, to in ((Status.COMPLETED, Status.FAILED), (Status.FAILED, Status.COMPLETED)):
        reason = FailureReason.NOT_DELIVERED if to is Status.FAILED else None
        correction = replace(call, recorded=recorded, to=to, reason=reason)
        yield Action(f"correct {recorded} to {to}", "correct", correction, is_edge=job.status is not recorded)
    if job.status in {Status.COMPLETED, Status.FAILED, Status.OUTCOME_UNKNOWN}:
        yield from _wrong_corrections(job, call)


def _wrong_corrections(job: Job, call: Call) -> Iterator[Action]:
    other = Status.FAILED if job.status is Status.COMPLETED else Status.COMPLETED
    reason = FailureReason.NOT_DELIVERED if other is Status.FAILED else None
    right = replace(call, recorded=job.status, to=other, reason=reason)
    same_reason = job.reason if job.status is Status.FAILED else None
    calls = {
        f"{_OTHER_TENANT_PREFIX}correction": replace(right, tenant=THEIRS),
        "correction of another attempt": replace(right, attempt=f"{job.name}.9"),
        "correction on other evidence": replace(right, evidence_count=right.evidence_count + 1),
        "correction by the reconciling user": replace(right, person=ANNA),
        "correction to the same": replace(right, to=job.status, reason=same_reason),
        "correction to Stopped": replace(right, to=Status.STOPPED, reason=None),
    }
    for name, wrong in calls.items():
        yield Action(name, "correct", wrong, is_edge=True)
    allowed = replace(right, person=ANNA, allow_same_user=True)
    yield Action("correction by the reconciling user, allowed", "correct", allowed, is_edge=True)


def _sweeper_actions(setup: Setup, job: Job, call: Call) -> Iterator[Action]:
    """Yield the sweeper's transaction if `job` is the first export that the sweeper would select."""
    due = [each for each in setup.jobs.values() if each.woken is WakeUpAge.LONG_AGO] or [setup.subject.job]
    if job == due[0]:
        yield Action("sweep", "sweep", call)


def _original_actions(setup: Setup, job: Job, call: Call) -> Iterator[Action]:
    again = replace(call, new=SUCCESSOR)
    yield Action("replace", "create_replacement", again, is_edge=job.original is not None)
    yield Action(
        f"{_OTHER_TENANT_PREFIX}replacement", "create_replacement", replace(again, tenant=THEIRS), is_edge=True
    )
    if job.name == ORIGINAL and not setup.original.is_published:
        yield Action("dispatch", "dispatch", replace(call, message=message_of(ORIGINAL, 0)))
    if setup.other is None:
        anyone = replace(call, destination=job.destination, anyone=True)
        yield Action("wake any export", "wake_waiting", anyone, is_edge=True)
    if setup.other is None and job.claims == 0:
        creation = Call(target="", new="new export", key="new export")
        yield Action("create", "create_export", creation)
        yield Action("create with the same key", "create_export", replace(creation, new="other new export"))


def by_second_caller(action: Action) -> Action:
    """Return a copy of `action` for a second caller to perform.

    The copy uses different IDs for the records that it creates.
    """
    call = action.call
    if action.program == "claim":
        call = replace(call, attempt=f"{call.attempt} too")
    if action.program in {"append_evidence", "record_publishing"}:
        call = replace(call, evidence=f"{call.evidence} too")
    if action.program == "cancel":
        call = replace(call, request=f"another {call.request}")
    if action.program == "create_replacement":
        call = replace(call, new=f"{call.new} too")
    return replace(action, call=call)
