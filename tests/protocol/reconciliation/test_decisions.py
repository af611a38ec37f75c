"""Tests for reconciling and correcting outcomes: permissions, required evidence and concurrency."""

from collections.abc import Callable
from typing import Any

import psycopg
import pytest
from django.db import DatabaseError, IntegrityError, connections

from exports.models import Destination, DestinationContract, ExportAttemptEvent, ExportJob
from exports.queries.evidence_text import format_detail
from exports.states import EventKind, Status
from exports.support import failpoints
from reconciliation.actions import DecisionResult, add_evidence, correct_outcome, reconcile_outcome
from tests.support import decisions, transitions
from tests.support.constants import ALIASES
from tests.support.database.guards import insert_event
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory
from tests.support.queries import get_attempt_id, get_event_kinds, reload
from tests.support.recovery import recover, requeue

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REFUSED = r"permission denied|may not|may change"


def get_event(job: ExportJob, kind: EventKind) -> ExportAttemptEvent:
    event: ExportAttemptEvent = ExportAttemptEvent.objects.get(job_id=job.id, kind=kind)
    return event


@pytest.mark.parametrize("status", [Status.COMPLETED, Status.FAILED])
def test_reconciliation_preserves_the_recovery_event(status: Status) -> None:
    job = ExportFactory.create(delivering=True)
    transitions.append_evidence(job, transitions.about_to_publish(job))
    transitions.expire_lease(job, seconds=10_000)
    assert recover().outcome_unknown == 1

    assert decisions.reconcile(reload(job), status) is DecisionResult.RECORDED
    assert reload(job).status == status
    assert {EventKind.RESOLVED_BY_RECOVERY, EventKind.RECONCILED} <= set(get_event_kinds(job))


@pytest.mark.parametrize(
    ("point", "result", "status"),
    [
        ("decision.before", DecisionResult.NO_RESPONSE, Status.OUTCOME_UNKNOWN),
        ("decision.after", DecisionResult.RECORDED, Status.COMPLETED),
    ],
)
def test_reconciliation_that_loses_its_connections_succeeds_only_after_commit(
    admin_url: str, destination: Destination, point: str, result: DecisionResult, status: Status
) -> None:
    # Neither another export nor the evidence of an earlier attempt may change the answer.
    ExportFactory.create(destination=destination, completed=True)
    job = ExportFactory.create(destination=destination, running=True)
    transitions.append_evidence(job, transitions.INCONCLUSIVE_EVIDENCE)
    transitions.expire_lease(job)
    requeue(job)
    transitions.claim(reload(job), destination)
    transitions.authorize(reload(job), destination)
    job = transitions.finish(reload(job), Status.OUTCOME_UNKNOWN)

    def lose_connections() -> None:
        with psycopg.connect(admin_url) as superuser:
            superuser.execute(
                "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity "
                "WHERE usename IN ('exports_api', 'exports_reconciler')"
            )
        ExportJob.objects.using("reconciliation").exists()  # raises the error of a lost response

    failpoints.arm(point, lose_connections)

    assert decisions.reconcile(job) is result
    assert reload(job).status == status


def test_attempt_can_be_reconciled_only_once() -> None:
    job = ExportFactory.create(unknown=True)
    assert decisions.reconcile(job) is DecisionResult.RECORDED
    assert decisions.reconcile(job, Status.FAILED, decided_by=decisions.CORRECTOR) is DecisionResult.ALREADY_DECIDED
    with pytest.raises(IntegrityError, match="uq_attempt_transition"), connections["reconciliation"].cursor() as cursor:
        cursor.execute(*insert_event({"id": job.id, "attempt_id": job.attempt_id}, "Reconciled"))


def test_outdated_decision_is_told_that_the_outcome_is_decided_and_not_that_it_lacks_proof() -> None:
    outdated = ExportFactory.create(unknown=True)
    decisions.reconcile(outdated, Status.FAILED)

    assert decisions.reconcile(outdated, justification="") is DecisionResult.ALREADY_DECIDED
    assert decisions.correct(outdated, Status.COMPLETED) is DecisionResult.ALREADY_DECIDED


@pytest.mark.parametrize(("status", "reason"), [("Failed", None), ("Completed", "NotDelivered")])
def test_failure_reason_must_be_consistent_with_the_status(status: str, reason: str | None) -> None:
    job = ExportFactory.create(unknown=True)
    with pytest.raises(IntegrityError, match="ck_export_jobs_failure"), connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET status = %s, failure_reason = %s WHERE id = %s", [status, reason, job.id]
        )


def test_correction_is_recorded_only_once() -> None:
    job = ExportFactory.create(completed_without_proof=True)
    assert decisions.correct(job, evidence_ref="ticket 8", reason="late evidence") is DecisionResult.RECORDED
    event = get_event(job, EventKind.CORRECTED)
    assert event.observed_by == decisions.CORRECTOR
    assert event.detail == "Completed to Failed: ticket 8; late evidence"
    assert decisions.correct(reload(job), Status.COMPLETED) is DecisionResult.ALREADY_DECIDED


@pytest.mark.parametrize("alias", ["worker", "api"])
def test_unauthorized_database_role_cannot_decide_an_outcome(alias: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("reconciliation.actions.ALIAS", alias)
    delivered = ExportFactory.create(completed_without_proof=True)
    unknown = ExportFactory.create(unknown=True)
    for decide, job in ((correct_outcome, delivered), (reconcile_outcome, unknown)):
        with pytest.raises(DatabaseError, match=REFUSED):
            decide(decisions.build_decision(job, Status.FAILED), **({"justification": "x"} if job is unknown else {}))
        with session(alias) as direct, pytest.raises(psycopg.Error, match=REFUSED):
            direct.execute("UPDATE export_jobs SET status = 'Completed' WHERE id = %s", [unknown.id])


def test_unproven_outcome_requires_a_justification() -> None:
    job = ExportFactory.create(unknown=True)
    assert decisions.reconcile(job, justification=" ") is DecisionResult.AGAINST_EVIDENCE
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert decisions.reconcile(job, justification="I saw the file myself") is DecisionResult.RECORDED
    event = get_event(job, EventKind.RECONCILED)
    assert (event.evidence_conclusion, event.justification) == ("OutcomeUnknown", "I saw the file myself")
    assert "(The evidence proves neither outcome. I saw the file myself)" in format_detail(event)


def test_outcome_requires_a_justification_if_the_contract_cannot_be_read(destination: Destination) -> None:
    DestinationContract.objects.filter(destination=destination).update(terms={})
    job = ExportFactory.create(destination=destination, unknown=True)
    transitions.append_evidence(job, decisions.build_partner_statement(job))

    assert decisions.reconcile(job, justification="") is DecisionResult.AGAINST_EVIDENCE
    assert decisions.reconcile(job, justification="I saw the file myself") is DecisionResult.RECORDED


def test_proven_outcome_requires_no_justification() -> None:
    job = ExportFactory.create(unknown=True)
    transitions.append_evidence(job, decisions.build_partner_statement(job))
    assert decisions.reconcile(job, justification="") is DecisionResult.RECORDED


def test_first_of_two_concurrent_reconciliations_wins() -> None:
    job = ExportFactory.create(unknown=True)
    decided = decisions.build_decision(job, Status.FAILED)
    with session("reconciliation") as first:
        first.execute("BEGIN")
        run_statement(
            first,
            "reconcile",
            tenant_id=job.tenant_id,
            job_id=job.id,
            attempt_id=job.attempt_id,
            resolution="Failed",
            evidence_count=decided.evidence_count,
            reconciled_by=decisions.RECONCILER,
            evidence_ref="ticket 7",
            reason="it never came",
            evidence_conclusion="OutcomeUnknown",
            justification="the partner said so",
        )
        second = BackgroundCall(lambda: decisions.reconcile(job, decided_by=decisions.CORRECTOR))
        wait_until_blocked_by(first)
        first.execute("COMMIT")
    assert second.result() is DecisionResult.ALREADY_DECIDED
    assert get_event(job, EventKind.RECONCILED).observed_by == decisions.RECONCILER


def prepare_decision(action: str) -> tuple[ExportJob, Callable[[], Any]]:
    """Return a new export and a function that submits a decision to mark the export as `Failed`.

    `action` is "reconcile" or "correct". The decision is built immediately, so it does not include
    delivery evidence that is added later.
    """
    if action == "reconcile":
        job = ExportFactory.create(unknown=True)
        decision = decisions.build_decision(job, Status.FAILED)
        return job, lambda: reconcile_outcome(decision, "nothing came")
    job = ExportFactory.create(completed_without_proof=True)
    decision = decisions.build_decision(job, Status.FAILED)
    return job, lambda: correct_outcome(decision)


@pytest.mark.parametrize("action", ["reconcile", "correct"])
def test_decision_is_rejected_if_new_evidence_has_arrived(action: str) -> None:
    job, decide = prepare_decision(action)
    transitions.append_evidence(job, decisions.build_partner_statement(job))
    assert decide() is DecisionResult.NEW_EVIDENCE
    assert reload(job).status == job.status


@pytest.mark.parametrize("action", ["reconcile", "correct"])
def test_outcome_decision_is_refused_if_evidence_is_added_concurrently(action: str) -> None:
    job, decide = prepare_decision(action)
    with session("api") as cancellation:
        cancellation.execute("BEGIN")
        run_statement(cancellation, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        waiting = BackgroundCall(decide)
        wait_until_blocked_by(cancellation)
        transitions.append_evidence(job, decisions.build_partner_statement(job))
        cancellation.execute("COMMIT")
    assert waiting.result() is DecisionResult.NEW_EVIDENCE
    assert reload(job).status == job.status


def test_tenant_cannot_change_the_export_outcomes_of_another_tenant() -> None:
    job = ExportFactory.create(unknown=True)
    other_tenant_id = DestinationFactory.create(approved=True).tenant.id
    assert decisions.reconcile(job, tenant_id=other_tenant_id) is DecisionResult.NOT_FOUND
    assert decisions.correct(job, tenant_id=other_tenant_id) is DecisionResult.NOT_FOUND
    assert not add_evidence(other_tenant_id, job.id, get_attempt_id(job), decisions.build_partner_statement(job))


def test_correcting_your_own_reconciliation_requires_the_self_approval_setting() -> None:
    TenantFactory.create(allows_self_approval=True)  # Another tenant's setting does not count.
    job = ExportFactory.create(unknown=True)
    decisions.reconcile(job)
    completed = reload(job)
    assert decisions.correct(completed, decided_by=decisions.RECONCILER) is DecisionResult.SAME_USER
    job.tenant.allows_self_approval = True
    job.tenant.save()
    assert decisions.correct(completed, decided_by=decisions.RECONCILER) is DecisionResult.RECORDED
    detail = format_detail(get_event(job, EventKind.CORRECTED))
    assert detail.endswith("(Self-approved by the person who reconciled it. The evidence proves neither outcome.)")


def test_correcting_a_failed_export_requires_proof_of_delivery() -> None:
    job = ExportFactory.create(unknown=True)
    decisions.reconcile(job, Status.FAILED)
    failed = reload(job)
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.NOT_PROVED
    assert add_evidence(job.tenant_id, job.id, get_attempt_id(failed), decisions.build_partner_statement(failed))
    assert reload(job).status == Status.FAILED
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.RECORDED


def test_export_cannot_be_corrected_if_its_delivery_was_never_authorized() -> None:
    job = ExportFactory.create(running=True)
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET status = 'Failed', failure_reason = 'BuildFailed' WHERE id = %s", [job.id]
        )
    assert decisions.correct(reload(job), Status.COMPLETED) is DecisionResult.NOT_AUTHORIZED


@pytest.mark.parametrize(
    ("first_status", "expected"),
    [(Status.COMPLETED, DecisionResult.RECORDED), (Status.FAILED, DecisionResult.ALREADY_DECIDED)],
)
def test_concurrent_reconciliations_must_agree_on_the_outcome(first_status: Status, expected: DecisionResult) -> None:
    job = ExportFactory.create(unknown=True)

    def submit_first() -> None:
        failpoints.disarm("decision.before")
        assert decisions.reconcile(job, first_status) is DecisionResult.RECORDED

    failpoints.arm("decision.before", submit_first)

    assert decisions.reconcile(job, Status.COMPLETED) is expected


def test_submitting_a_correction_twice_succeeds_both_times() -> None:
    job = ExportFactory.create(completed_without_proof=True)

    def submit_first() -> None:
        failpoints.disarm("decision.before")
        assert decisions.correct(job) is DecisionResult.RECORDED

    failpoints.arm("decision.before", submit_first)

    assert decisions.correct(job) is DecisionResult.RECORDED
