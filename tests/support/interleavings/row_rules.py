"""Python simulations of the SQL statements that conditionally update a single export row."""

from dataclasses import replace

from exports.states import TRANSITIONS, FailureReason, Role, Status
from tests.support.interleavings.exports import OURS, Job, Lease, WakeUpAge
from tests.support.interleavings.rules import Call, Rule, View, evidence_of, publishing_of


def _allowed(role: Role, *origins: Status, to: frozenset[Status] | None = None) -> frozenset[tuple[Status, Status]]:
    """Return the status transitions that are allowed for `role`, as (old, new) pairs.

    `origins` limits the old statuses. If given, `to` limits the new statuses.
    """
    transitions = [
        transition for transition, roles in TRANSITIONS.items() if role in roles and transition[0] in origins
    ]
    return frozenset(
        (transition[0], transition[1])
        for transition in transitions
        if transition[0] and (to is None or transition[1] in to)
    )


def _stay(*statuses: Status) -> frozenset[tuple[Status, Status]]:
    return frozenset((status, status) for status in statuses)


def _same_tenant(_: Job, call: Call, __: View) -> bool:
    return call.tenant == OURS


def _owns_job(job: Job, call: Call, _: View) -> bool:
    return job.attempt == call.attempt


def _same_version(job: Job, call: Call, _: View) -> bool:
    return job.version == call.version


def _lease_expired(job: Job, _: Call, __: View) -> bool:
    return job.lease.is_over


def _stop_requested(job: Job, _: Call, __: View) -> bool:
    return job.stop


def _no_stop_request(job: Job, _: Call, __: View) -> bool:
    return not job.stop


def _exhausted(job: Job, _: Call, __: View) -> bool:
    return job.is_exhausted


def _has_attempts_left(job: Job, _: Call, __: View) -> bool:
    return not job.is_exhausted


def _is_original(job: Job, _: Call, __: View) -> bool:
    return job.original is None


def _valid_destination(_: Job, call: Call, __: View) -> bool:
    return call.destination in {"first", "second"}


def _has_recorded_status(job: Job, call: Call, _: View) -> bool:
    return job.status is call.recorded


def _delivery_was_authorized(job: Job, _: Call, __: View) -> bool:
    return job.authorized


def _different_user(job: Job, call: Call, _: View) -> bool:
    return call.allow_same_user or job.reconciled_by != call.person


def _valid_failure_reason(_: Job, call: Call, __: View) -> bool:
    proved = {FailureReason.BUILD_FAILED, FailureReason.FINAL_NAME_OCCUPIED, FailureReason.ORIGINAL_DELIVERED}
    return call.reason in proved


def _did_not_publish_if_failed(_: Job, call: Call, view: View) -> bool:
    return call.to is not Status.FAILED or publishing_of(call.attempt) not in view.rows


def _no_new_evidence(_: Job, call: Call, view: View) -> bool:
    return evidence_of(view, call.attempt) == call.evidence_count


def _ended(job: Job, call: Call) -> Job:
    return replace(job, reason=call.reason, lease=Lease.NONE)


def _claimed(job: Job, call: Call) -> Job:
    return replace(job, attempt=call.attempt, claims=job.claims + 1, lease=Lease.CURRENT)


def _requeued(job: Job, _: Call) -> Job:
    released = job.released + (job.lease is Lease.RELEASED)
    return replace(job, attempt=None, lease=Lease.NONE, released=released, woken=WakeUpAge.JUST_NOW)


def _edited(job: Job, call: Call) -> Job:
    return replace(job, version=job.version + 1, destination=call.destination, woken=WakeUpAge.JUST_NOW)


def _reconciled(job: Job, call: Call) -> Job:
    return replace(job, reason=_failure_reason(job, FailureReason.NOT_DELIVERED), reconciled_by=call.person)


def _failure_reason(job: Job, reason: FailureReason | None) -> FailureReason | None:
    return reason if job.status is Status.FAILED else None


_DEFINITE = frozenset({Status.COMPLETED, Status.FAILED})
_EXHAUSTED = FailureReason.ATTEMPTS_EXHAUSTED


def _only(to: Status) -> frozenset[Status]:
    return frozenset({to})


RULES: dict[str, Rule] = {
    "claim": Rule(
        Role.WORKER, _allowed(Role.WORKER, Status.QUEUED, to=_only(Status.RUNNING)), (_same_version,), _claimed
    ),
    "reject": Rule(Role.WORKER, _allowed(Role.WORKER, Status.QUEUED, to=_only(Status.REJECTED)), (_same_version,)),
    "cancel_queued": Rule(Role.API, _allowed(Role.API, Status.QUEUED), (_same_tenant,)),
    "request_stop": Rule(
        Role.API, _stay(Status.RUNNING), (_same_tenant, _no_stop_request), lambda job, _: replace(job, stop=True)
    ),
    "change_terms": Rule(
        Role.API,
        _stay(Status.QUEUED),
        (_same_tenant, _same_version, _is_original, _valid_destination),
        _edited,
        locked_conditions=(),  # the query plan determines whether a non-matching row is locked
    ),
    "finish_failed": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.RUNNING, to=_only(Status.FAILED)),
        (_owns_job, _valid_failure_reason),
        _ended,
    ),
    "finish_stopped": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.RUNNING, to=_only(Status.STOPPED)),
        (_owns_job, _stop_requested),
        lambda job, _: replace(job, lease=Lease.NONE),
    ),
    "finish_delivery": Rule(
        Role.WORKER, _allowed(Role.WORKER, Status.DELIVERING), (_owns_job,), _ended, caller_chooses_status=True
    ),
    "renew_lease": Rule(
        Role.WORKER,
        _stay(Status.RUNNING, Status.DELIVERING),
        (_owns_job,),
        lambda job, _: replace(job, lease=Lease.CURRENT),
    ),
    "return_lease": Rule(
        Role.WORKER, _stay(Status.RUNNING), (_owns_job,), lambda job, _: replace(job, lease=Lease.RELEASED)
    ),
    "requeue": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.RUNNING, to=_only(Status.QUEUED)),
        (_owns_job, _no_stop_request),
        _requeued,
        locked_conditions=(_lease_expired, _has_attempts_left),
    ),
    "exhaust": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.RUNNING, to=_only(Status.FAILED)),
        (_owns_job, _no_stop_request),
        lambda job, _: replace(job, reason=_EXHAUSTED, lease=Lease.NONE),
        locked_conditions=(_lease_expired, _exhausted),
    ),
    "stop_expired": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.RUNNING, to=_only(Status.STOPPED)),
        (_owns_job, _lease_expired, _stop_requested),
        lambda job, _: replace(job, lease=Lease.NONE),
    ),
    "resolve": Rule(
        Role.WORKER,
        _allowed(Role.WORKER, Status.DELIVERING),
        (),
        lambda job, _: replace(job, reason=_failure_reason(job, FailureReason.NOT_DELIVERED), lease=Lease.NONE),
        caller_chooses_status=True,
        locked_conditions=(_owns_job, _lease_expired, _did_not_publish_if_failed),
    ),
    "reconcile": Rule(
        Role.RECONCILER,
        _allowed(Role.RECONCILER, Status.OUTCOME_UNKNOWN),
        (_same_tenant,),
        _reconciled,
        caller_chooses_status=True,
        locked_conditions=(_owns_job, _no_new_evidence),
    ),
    "complete_acknowledged": Rule(
        Role.ACKNOWLEDGER,
        _allowed(Role.ACKNOWLEDGER, Status.OUTCOME_UNKNOWN),
        (_same_tenant,),
        lambda job, call: replace(job, reconciled_by=call.person),
        locked_conditions=(_owns_job, _no_new_evidence),
    ),
    "correct": Rule(
        Role.RECONCILER,
        _allowed(Role.RECONCILER, *_DEFINITE),
        (_same_tenant,),
        lambda job, call: replace(job, reason=_failure_reason(job, call.reason), corrected=True),
        caller_chooses_status=True,
        locked_conditions=(
            _owns_job,
            _has_recorded_status,
            _no_new_evidence,
            _delivery_was_authorized,
            _different_user,
        ),
    ),
}
