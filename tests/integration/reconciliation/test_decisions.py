"""The matrix row "Reconciliation", and what a person is asked and told when they decide an outcome."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import psycopg
import pytest
from django.db import DatabaseError, IntegrityError, connections

from exports.models import ExportAttemptEvent, ExportJob
from exports.states import EventKind, Status
from reconciliation.actions import DecisionResult, add_evidence, correct_outcome, reconcile_outcome
from tests.support import decisions, transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_attempt_id, get_event_kinds, reload
from tests.support.recovery import recover

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REFUSED = r"permission denied|may not|may change"


def event_of(job: ExportJob, kind: EventKind) -> ExportAttemptEvent:
    event: ExportAttemptEvent = ExportAttemptEvent.objects.get(job_id=job.id, kind=kind)
    return event


@pytest.mark.parametrize("status", [Status.COMPLETED, Status.FAILED])
def test_what_recovery_left_unknown_is_reconciled_and_both_events_survive(status: Status) -> None:
    job = ExportFactory.create(delivering=True)
    transitions.append_evidence(job, transitions.about_to_publish(job))
    transitions.expire_lease(job, seconds=10_000)
    assert recover().outcome_unknown == 1

    assert decisions.reconcile(reload(job), status) is DecisionResult.RECORDED
    assert reload(job).status == status
    assert {EventKind.RESOLVED_BY_RECOVERY, EventKind.RECONCILED} <= set(get_event_kinds(job))


def test_an_attempt_is_reconciled_once() -> None:
    job = ExportFactory.create(unknown=True)
    assert decisions.reconcile(job) is DecisionResult.RECORDED
    assert decisions.reconcile(job, Status.FAILED, decided_by=decisions.RUDI) is DecisionResult.ALREADY_DECIDED
    with pytest.raises(IntegrityError, match="uq_attempt_transition"), connections["reconciliation"].cursor() as cursor:
        cursor.execute(
            "INSERT INTO export_attempt_events (job_id, attempt_id, kind, recorded_at) VALUES (%s, %s, %s, now())",
            [job.id, job.attempt_id, "Reconciled"],
        )


@pytest.mark.parametrize(("status", "reason"), [("Failed", None), ("Completed", "NotDelivered")])
def test_a_failed_row_without_a_reason_and_any_other_with_one_are_refused(status: str, reason: str | None) -> None:
    job = ExportFactory.create(unknown=True)
    with pytest.raises(IntegrityError, match="ck_export_jobs_failure"), connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET status = %s, failure_reason = %s WHERE id = %s", [status, reason, job.id]
        )


def test_a_record_is_corrected_once_with_who_and_why() -> None:
    job = ExportFactory.create(completed_without_proof=True)
    assert decisions.correct(job, evidence_ref="ticket 8", reason="late evidence") is DecisionResult.RECORDED
    event = event_of(job, EventKind.CORRECTED)
    assert event.observed_by == decisions.RUDI
    assert event.detail == "Completed to Failed: ticket 8; late evidence"
    assert decisions.correct(reload(job), Status.COMPLETED) is DecisionResult.ALREADY_DECIDED


@pytest.mark.parametrize("alias", ["worker", "api"])
def test_the_workers_and_the_apis_roles_may_not_decide(alias: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("reconciliation.actions.ALIAS", alias)
    delivered, unknown = ExportFactory.create(completed_without_proof=True), ExportFactory.create(unknown=True)
    for decide, job in ((correct_outcome, delivered), (reconcile_outcome, unknown)):
        with pytest.raises(DatabaseError, match=REFUSED):
            decide(decisions.decision(job, Status.FAILED), **({"justification": "x"} if job is unknown else {}))
        with session(alias) as direct, pytest.raises(psycopg.Error, match=REFUSED):
            direct.execute("UPDATE export_jobs SET status = 'Completed' WHERE id = %s", [unknown.id])


def test_deciding_against_the_evidence_needs_a_reason_and_keeps_it() -> None:
    job = ExportFactory.create(unknown=True)
    assert decisions.reconcile(job, justification=" ") is DecisionResult.AGAINST_EVIDENCE
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert decisions.reconcile(job, justification="I saw the file myself") is DecisionResult.RECORDED
    detail = str(event_of(job, EventKind.RECONCILED).detail)
    assert "[The evidence proves OutcomeUnknown. I saw the file myself]" in detail


def test_what_the_evidence_proves_needs_no_further_reason() -> None:
    job = ExportFactory.create(unknown=True)
    transitions.append_evidence(job, decisions.proof(job))
    assert decisions.reconcile(job, justification="") is DecisionResult.RECORDED


def test_of_two_people_who_decide_at_once_the_second_is_told_that_it_is_decided() -> None:
    job = ExportFactory.create(unknown=True)
    decided = decisions.decision(job, Status.FAILED)
    with session("reconciliation") as first:
        first.execute("BEGIN")
        run(
            first,
            "reconcile",
            tenant_id=job.tenant_id,
            job_id=job.id,
            attempt_id=job.attempt_id,
            resolution="Failed",
            evidence_count=decided.evidence_count,
            reconciled_by=decisions.ROSA,
            evidence_ref="ticket 7",
            reason="it never came",
        )
        second = Background(lambda: decisions.reconcile(job, decided_by=decisions.RUDI))
        wait_until_blocked_by(first)
        first.execute("COMMIT")
    assert second.result() is DecisionResult.ALREADY_DECIDED
    assert event_of(job, EventKind.RECONCILED).observed_by == decisions.ROSA


def as_not_delivered(verb: str) -> tuple[ExportJob, Callable[[], Any]]:
    """Return an export, and the decision of a person who has looked at it now that it was not delivered."""
    if verb == "reconcile":
        job = ExportFactory.create(unknown=True)
        decision = decisions.decision(job, Status.FAILED)
        return job, lambda: reconcile_outcome(decision, "nothing came")
    job = ExportFactory.create(completed_without_proof=True)
    decision = decisions.decision(job, Status.FAILED)
    return job, lambda: correct_outcome(decision)


@pytest.mark.parametrize("verb", ["reconcile", "correct"])
def test_evidence_that_nobody_looked_at_is_not_decided_against(verb: str) -> None:
    job, decide = as_not_delivered(verb)
    transitions.append_evidence(job, decisions.proof(job))
    assert decide() is DecisionResult.NEW_EVIDENCE
    assert reload(job).status == job.status


@pytest.mark.parametrize("verb", ["reconcile", "correct"])
def test_evidence_that_is_committed_while_the_decision_waits_for_the_row_is_counted(verb: str) -> None:
    job, decide = as_not_delivered(verb)
    with session("api") as click:
        click.execute("BEGIN")
        run(click, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        waiting = Background(decide)
        wait_until_blocked_by(click)
        transitions.append_evidence(job, decisions.proof(job))
        click.execute("COMMIT")
    assert waiting.result() is DecisionResult.NEW_EVIDENCE
    assert reload(job).status == job.status


def test_another_tenants_export_looks_missing() -> None:
    job = ExportFactory.create(unknown=True)
    foreign = DestinationFactory.create(approved=True).tenant.id
    assert decisions.reconcile(job, tenant_id=foreign) is DecisionResult.NOT_FOUND
    assert decisions.correct(job, tenant_id=foreign) is DecisionResult.NOT_FOUND
    assert not add_evidence(foreign, job.id, get_attempt_id(job), decisions.proof(job))


def test_who_reconciled_does_not_correct_unless_a_setting_allows_it_and_that_is_recorded(settings: Any) -> None:
    job = ExportFactory.create(unknown=True)
    decisions.reconcile(job)
    completed = reload(job)
    assert decisions.correct(completed, decided_by=decisions.ROSA) is DecisionResult.SAME_USER
    settings.EXPORTS = replace(settings.EXPORTS, allow_same_person_correction=True)
    assert decisions.correct(completed, decided_by=decisions.ROSA) is DecisionResult.RECORDED
    detail = str(event_of(job, EventKind.CORRECTED).detail)
    assert detail.endswith("[by the person who reconciled it, as a setting allows]")


def test_a_correction_to_completed_needs_evidence_that_identifies_the_file() -> None:
    job = ExportFactory.create(unknown=True)
    decisions.reconcile(job, Status.FAILED)
    failed = reload(job)
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.NOT_PROVED
    assert add_evidence(job.tenant_id, job.id, get_attempt_id(failed), decisions.proof(failed))
    assert reload(job).status == Status.FAILED
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.RECORDED


def test_a_record_without_an_authorized_delivery_is_not_corrected() -> None:
    job = ExportFactory.create(running=True)
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET status = 'Failed', failure_reason = 'BuildFailed' WHERE id = %s", [job.id]
        )
    assert decisions.correct(reload(job), Status.COMPLETED) is DecisionResult.NOT_AUTHORIZED
