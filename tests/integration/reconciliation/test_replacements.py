"""The matrix rows "Replacement creation" and "Correction and replacement, in both orders"."""

import uuid
from dataclasses import replace
from typing import Any

import pytest
from django.db import IntegrityError, connections

from exports.actions.create_export import Created, IdReused, Repeated
from exports.actions.create_replacement import (
    JustificationRequired,
    NoSuchAgreement,
    NotReplaceable,
    OriginalNotFound,
    ReplacementExists,
    create_replacement,
)
from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.delivery.verdicts.evidence import Acknowledged, Binding
from exports.models import Destination, ExportJob, OverwriteAgreement
from exports.states import Authorization, FailureReason, Status, WriteResult
from reconciliation.actions import DecisionResult, count_evidence
from tests.support import decisions, transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_attempt_id, get_terms, reload
from tests.support.routing import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def created(job: ExportJob, **changes: Any) -> ExportJob:
    answer = decisions.replacement(job, **changes)
    assert isinstance(answer, Created), answer
    return reload(answer.job)


def fail(job: ExportJob, reason: FailureReason) -> ExportJob:
    written = ExportJob.objects.db_manager("worker").finish_failed(
        job_id=job.id, attempt_id=get_attempt_id(job), worker_id="w", reason=reason, detail=None
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def fail_delivery(job: ExportJob, reason: FailureReason) -> ExportJob:
    written = ExportJob.objects.db_manager("worker").finish_delivery(
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        worker_id="w",
        outcome=Status.FAILED,
        reason=reason,
        detail="test",
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def replacement_running(original: ExportJob, destination: Destination) -> ExportJob:
    job = created(original)
    transitions.claim(job, destination)
    return reload(job)


# Replacement creation


@pytest.mark.parametrize("state", ["completed", "running", "delivering", "occupied", "queued"])
def test_nothing_is_inserted_for_an_original_that_may_not_be_replaced(state: str) -> None:
    destination = DestinationFactory.create(approved=True)
    job = {
        "completed": lambda: transitions.finish(ExportFactory.create(destination=destination, delivering=True)),
        "running": lambda: ExportFactory.create(destination=destination, running=True),
        "delivering": lambda: ExportFactory.create(destination=destination, delivering=True),
        "occupied": lambda: fail(
            ExportFactory.create(destination=destination, running=True), FailureReason.FINAL_NAME_OCCUPIED
        ),
        "queued": lambda: ExportFactory.create(destination=destination),
    }[state]()
    reason = None if job.failure_reason is None else FailureReason(job.failure_reason)
    assert decisions.replacement(job) == NotReplaceable(Status(job.status), reason)
    assert ExportJob.objects.count() == 1


def test_nothing_is_inserted_for_another_tenants_export() -> None:
    job = ExportFactory.create(unknown=True)
    assert (
        decisions.replacement(job, tenant_id=DestinationFactory.create(approved=True).tenant.id) == OriginalNotFound()
    )


def test_the_database_refuses_a_replacement_whose_key_or_tenant_differs_or_that_names_a_replacement() -> None:
    destination, other = DestinationFactory.create(approved=True), DestinationFactory.create(approved=True)
    original, replaced_before = (
        ExportFactory.create(destination=destination, unknown=True),
        ExportFactory.create(destination=destination, unknown=True),
    )
    first = created(replaced_before)
    for tenant, key, replaced in (
        (destination.tenant.id, "another-key", original.id),
        (other.tenant.id, original.delivery_key, original.id),
        (destination.tenant.id, first.delivery_key, first.id),
    ):
        with pytest.raises(IntegrityError, match="fk_export_jobs"), connections["default"].cursor() as cursor:
            cursor.execute(
                "INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, delivery_key,"
                " replaces_job_id, created_by, replacement_reason, woken_at)"
                " VALUES (%s, %s, 'Queued', 1, %s, %s, %s, 'x', 'x', now())",
                [uuid.uuid4(), tenant, destination.id, key, replaced],
            )


def test_of_two_simultaneous_creations_one_fails_on_the_one_replacement_index() -> None:
    original = ExportFactory.create(unknown=True)
    with session("api") as first:
        first.execute("BEGIN")
        run(first, "create_replacement", **_parameters(original))
        second = Background(lambda: decisions.replacement(original))
        wait_until_blocked_by(first)
        first.execute("COMMIT")
    assert isinstance(second.result(), ReplacementExists)
    assert ExportJob.objects.filter(replaces_job_id=original.id).count() == 1


def _parameters(original: ExportJob) -> dict[str, Any]:
    return {
        "job_id": uuid.uuid4(),
        "tenant_id": original.tenant_id,
        "original_job_id": original.id,
        "created_by": decisions.RUTH,
        "replacement_reason": "x",
        "web_request_id": None,
        "window_seconds": 0,
        "overwrite_agreement_ref": None,
    }


def test_after_a_replacement_completed_another_creation_fails() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = replacement_running(original, destination)
    assert transitions.authorize(job, destination) is Authorization.AUTHORIZED
    transitions.finish(reload(job))
    assert decisions.replacement(original) == ReplacementExists(job.id)


def test_after_a_replacement_found_the_originals_file_another_creation_fails() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = fail(replacement_running(original, destination), FailureReason.ORIGINAL_DELIVERED)
    assert decisions.replacement(original) == ReplacementExists(job.id)


def test_a_replacement_that_ended_not_delivered_frees_the_slot() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = replacement_running(original, destination)
    transitions.authorize(job, destination)
    fail_delivery(reload(job), FailureReason.NOT_DELIVERED)
    assert isinstance(decisions.replacement(original), Created)


def test_a_creation_that_races_a_correction_to_completed_waits_and_then_inserts_nothing() -> None:
    destination = DestinationFactory.create(approved=True)
    original = _reconciled_to_failed(destination)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run(correcting, "correct", **_correction(original))
        creating = Background(lambda: decisions.replacement(original))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert creating.result() == NotReplaceable(Status.COMPLETED, None)


def _reconciled_to_failed(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination, unknown=True)
    assert decisions.reconcile(job, Status.FAILED) is DecisionResult.RECORDED
    return reload(job)


def _correction(job: ExportJob) -> dict[str, Any]:
    return {
        "tenant_id": job.tenant_id,
        "job_id": job.id,
        "attempt_id": job.attempt_id,
        "recorded_status": job.status,
        "corrected_status": "Completed",
        "failure_reason": None,
        "evidence_count": count_evidence(job.id, job.attempt_id),
        "corrected_by": decisions.RUDI,
        "evidence_ref": "ticket 8",
        "reason": "late evidence",
        "allow_same_person": False,
    }


def test_a_replacement_is_resolved_to_its_original() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    first = fail(replacement_running(original, destination), FailureReason.BUILD_FAILED)
    assert created(first).replaces_job_id == original.id


def test_it_carries_the_key_the_destination_and_every_answer() -> None:
    original = ExportFactory.create(unknown=True)
    job = created(original)
    assert (job.delivery_key, job.destination_id) == (original.delivery_key, original.destination_id)
    assert job.created_by == decisions.RUTH
    assert job.replacement_reason is not None
    assert job.replacement_reason.splitlines() == [
        "the partner asked for it",
        "the original may still upload: no (its credentials were revoked)",
        "reconciliation was tried: yes (ticket 7)",
        "the partner deduplicates on the key: yes (contract, section 4)",
        "nevertheless, because: nobody can settle it any more",
    ]


def test_an_answer_that_speaks_against_it_refuses_until_the_approver_says_why() -> None:
    original = _reconciled_to_failed(DestinationFactory.create(approved=True))
    assert isinstance(decisions.replacement(original, answers=decisions.FOR_IT), Created)
    unsettled = ExportFactory.create(unknown=True)
    answer = decisions.replacement(unsettled, answers=decisions.FOR_IT)
    assert answer == JustificationRequired(("The outcome of the original is not reconciled.",))
    may_upload = replace(
        decisions.FOR_IT, original_may_still_upload=replace(decisions.FOR_IT.original_may_still_upload, yes=True)
    )
    assert isinstance(
        decisions.replacement(_reconciled_to_failed(DestinationFactory.create(approved=True)), answers=may_upload),
        JustificationRequired,
    )


def test_an_agreement_that_is_not_recorded_for_the_destination_is_refused() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    assert decisions.replacement(original, overwrite_agreement_ref="A-1") == NoSuchAgreement()
    OverwriteAgreement.objects.create(
        ref="A-1",
        tenant=destination.tenant,
        destination=destination,
        agreed_by="Jo at the partner",
        agreed_at=original.created_at,
        under_contract="frame contract",
        recorded_by=decisions.RUTH,
    )
    assert created(original, overwrite_agreement_ref="A-1").overwrite_agreement_ref == "A-1"


def test_the_same_request_answers_with_the_same_replacement_and_a_foreign_use_of_its_id_with_nothing() -> None:
    original = ExportFactory.create(unknown=True)
    asked = decisions.wish(original)
    first = run_as("api", create_replacement, asked)
    assert isinstance(first, Created)
    assert isinstance(run_as("api", create_replacement, asked), Repeated)
    assert run_as("api", create_replacement, replace(asked, decided_by="user:eve")) == IdReused()


# Correction and replacement, in both orders


@pytest.mark.parametrize("building", [False, True])
def test_a_correction_that_commits_first_refuses_the_replacements_cutoff_2_with_nothing_sent(*, building: bool) -> None:
    destination = DestinationFactory.create(approved=True)
    original = _reconciled_to_failed(destination)
    job = created(original)
    if building:
        transitions.claim(job, destination)
    transitions.append_evidence(original, Acknowledged(binding=Binding.ATTEMPT))
    _complete_directly(original)
    if not building:
        transitions.claim(job, destination)
    running = reload(job)
    assert transitions.authorize(running, destination) is Authorization.ORIGINAL_COMPLETED
    ended = fail(running, FailureReason.ORIGINAL_DELIVERED)
    assert (ended.status, ended.delivery_authorized_at) == (Status.FAILED, None)


def _complete_directly(original: ExportJob) -> None:
    """Correct by the statement alone; what the action asks before is another test's."""
    with session("reconciliation") as correcting:
        assert run(correcting, "correct", **_correction(original))


@pytest.mark.parametrize("by", ["reconcile", "acknowledgment rule"])
def test_it_is_refused_alike_when_a_reconcile_or_the_acknowledgment_rule_completed_the_original(by: str) -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = replacement_running(original, destination)
    alias = "reconciliation" if by == "reconcile" else "acknowledger"
    with session(alias) as settled:
        settled.execute("BEGIN")
        settled.execute("UPDATE export_jobs SET status = 'Completed' WHERE id = %s", [original.id])
        settled.execute(
            "INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, recorded_at)"
            " VALUES (%s, %s, 'Reconciled', %s, clock_timestamp())",
            [original.id, original.attempt_id, by],
        )
        settled.execute("COMMIT")
    assert transitions.authorize(job, destination) is Authorization.ORIGINAL_COMPLETED


def test_a_cutoff_2_waits_for_an_open_correction_and_is_refused_when_it_commits() -> None:
    destination = DestinationFactory.create(approved=True)
    original = _reconciled_to_failed(destination)
    job = replacement_running(original, destination)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run(correcting, "correct", **_correction(original))
        authorizing = Background(lambda: transitions.authorize(job, destination))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert authorizing.result() is Authorization.ORIGINAL_COMPLETED


def test_a_cutoff_2_that_commits_first_makes_the_correction_wait_and_then_succeed() -> None:
    destination = DestinationFactory.create(approved=True)
    original = _reconciled_to_failed(destination)
    job = replacement_running(original, destination)
    with session("worker") as authorizing:
        authorizing.execute("BEGIN")
        words = run(
            authorizing,
            "authorize_delivery",
            job_id=job.id,
            attempt_id=job.attempt_id,
            final_name=get_terms(destination).final_name(job.delivery_key),
            file_rows=1,
            file_bytes=1,
            file_sha256=b"x",
            parts=[],
            members=b"",
            counts="{}",
            revision=0,
        )
        assert words == [("Authorized",)]
        correcting = Background(lambda: _complete_directly(original))
        wait_until_blocked_by(authorizing)
        authorizing.execute("COMMIT")
    correcting.result()
    assert reload(original).status == Status.COMPLETED
    assert reload(job).status == Status.DELIVERING


def test_correcting_a_replacement_to_completed_while_another_is_under_way_is_refused() -> None:
    destination = DestinationFactory.create(approved=True, terms={"acknowledgment_name": "{name}.ack"})
    original = _reconciled_to_failed(destination)
    job = replacement_running(original, destination)
    transitions.authorize(job, destination)
    transitions.append_evidence(reload(job), transitions.about_to_publish(reload(job)))
    failed = fail_delivery(reload(job), FailureReason.NOT_DELIVERED)
    live = created(original)
    transitions.append_evidence(failed, Acknowledged(binding=Binding.ATTEMPT))
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.REPLACEMENT_EXISTS
    _cancel(live)
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.RECORDED


def _cancel(job: ExportJob) -> None:
    click = CancellationInput(
        tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=decisions.RUTH
    )
    assert isinstance(run_as("api", request_cancellation, click), Recorded)
