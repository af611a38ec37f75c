"""The matrix rows "Replacement creation" and "Correction and replacement, in both orders"."""

import uuid
from dataclasses import replace
from typing import Any

import pytest
from django.db import IntegrityError, connections

from exports.actions.create_export import Created, IdReused, Repeated
from exports.actions.create_replacement import (
    NoSuchAgreement,
    NotReplaceable,
    OriginalNotFound,
    ReplacementExists,
    SayWhy,
    create_replacement,
)
from exports.actions.request_cancellation import Click, Recorded, request_cancellation
from exports.delivery.verdicts.evidence import Acknowledged, Binding
from exports.models import ExportJob, OverwriteAgreement
from exports.states import Authorization, FailureReason, Status, Written
from reconciliation.actions import DecisionResult, count_evidence
from tests.support import decisions, stages
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.routing import run_as
from tests.support.stages import Place

pytestmark = pytest.mark.django_db(transaction=True, databases=stages.ALIASES)


def created(job: ExportJob, **changes: Any) -> ExportJob:
    answer = decisions.replacement(job, **changes)
    assert isinstance(answer, Created), answer
    return stages.now(answer.job.id)


def fail(job: ExportJob, reason: FailureReason) -> ExportJob:
    written = ExportJob.objects.db_manager("worker").finish_failed(
        job_id=job.id, attempt_id=stages.attempt_of(job), worker_id="w", reason=reason, detail=None
    )
    assert written is Written.APPLIED
    return stages.now(job.id)


def fail_delivery(job: ExportJob, reason: FailureReason) -> ExportJob:
    written = ExportJob.objects.db_manager("worker").finish_delivery(
        job_id=job.id,
        attempt_id=stages.attempt_of(job),
        worker_id="w",
        outcome=Status.FAILED,
        reason=reason,
        detail="test",
    )
    assert written is Written.APPLIED
    return stages.now(job.id)


def replacement_running(original: ExportJob, place: Place) -> ExportJob:
    job = created(original)
    stages.claim(job, place)
    return stages.now(job.id)


# Replacement creation


@pytest.mark.parametrize("state", ["completed", "running", "delivering", "occupied", "queued"])
def test_nothing_is_inserted_for_an_original_that_may_not_be_replaced(state: str) -> None:
    place = stages.a_place()
    job = {
        "completed": lambda: stages.finish(stages.delivering(place)),
        "running": lambda: stages.running(place),
        "delivering": lambda: stages.delivering(place),
        "occupied": lambda: fail(stages.running(place), FailureReason.FINAL_NAME_OCCUPIED),
        "queued": lambda: stages.queued(place),
    }[state]()
    reason = None if job.failure_reason is None else FailureReason(job.failure_reason)
    assert decisions.replacement(job) == NotReplaceable(Status(job.status), reason)
    assert ExportJob.objects.count() == 1


def test_nothing_is_inserted_for_another_tenants_export() -> None:
    job = decisions.unknown(stages.a_place())
    assert decisions.replacement(job, tenant_id=stages.a_place().tenant.id) == OriginalNotFound()


def test_the_database_refuses_a_replacement_whose_key_or_tenant_differs_or_that_names_a_replacement() -> None:
    place, other = stages.a_place(), stages.a_place()
    original, replaced_before = decisions.unknown(place), decisions.unknown(place)
    first = created(replaced_before)
    for tenant, key, replaced in (
        (place.tenant.id, "another-key", original.id),
        (other.tenant.id, original.delivery_key, original.id),
        (place.tenant.id, first.delivery_key, first.id),
    ):
        with pytest.raises(IntegrityError, match="fk_export_jobs"), connections["default"].cursor() as cursor:
            cursor.execute(
                "INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, delivery_key,"
                " replaces_job_id, created_by, replacement_reason, woken_at)"
                " VALUES (%s, %s, 'Queued', 1, %s, %s, %s, 'x', 'x', now())",
                [uuid.uuid4(), tenant, place.destination.id, key, replaced],
            )


def test_of_two_simultaneous_creations_one_fails_on_the_one_replacement_index() -> None:
    original = decisions.unknown(stages.a_place())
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
    place = stages.a_place()
    original = decisions.unknown(place)
    job = replacement_running(original, place)
    assert stages.authorize(job, place) is Authorization.AUTHORIZED
    stages.finish(stages.now(job.id))
    assert decisions.replacement(original) == ReplacementExists(job.id)


def test_after_a_replacement_found_the_originals_file_another_creation_fails() -> None:
    place = stages.a_place()
    original = decisions.unknown(place)
    job = fail(replacement_running(original, place), FailureReason.ORIGINAL_DELIVERED)
    assert decisions.replacement(original) == ReplacementExists(job.id)


def test_a_replacement_that_ended_not_delivered_frees_the_slot() -> None:
    place = stages.a_place()
    original = decisions.unknown(place)
    job = replacement_running(original, place)
    stages.authorize(job, place)
    fail_delivery(stages.now(job.id), FailureReason.NOT_DELIVERED)
    assert isinstance(decisions.replacement(original), Created)


def test_a_creation_that_races_a_correction_to_completed_waits_and_then_inserts_nothing() -> None:
    place = stages.a_place()
    original = _reconciled_to_failed(place)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run(correcting, "correct", **_correction(original))
        creating = Background(lambda: decisions.replacement(original))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert creating.result() == NotReplaceable(Status.COMPLETED, None)


def _reconciled_to_failed(place: Place) -> ExportJob:
    job = decisions.unknown(place)
    assert decisions.reconcile(job, Status.FAILED) is DecisionResult.RECORDED
    return stages.now(job.id)


def _correction(job: ExportJob) -> dict[str, Any]:
    return {
        "tenant_id": job.tenant_id,
        "job_id": job.id,
        "attempt_id": job.attempt_id,
        "recorded_status": job.status,
        "corrected_status": "Completed",
        "failure_reason": None,
        "judged_evidence": count_evidence(job.id, job.attempt_id),
        "corrected_by": decisions.RUDI,
        "evidence_ref": "ticket 8",
        "reason": "late evidence",
        "allow_same_person": False,
    }


def test_a_replacement_is_resolved_to_its_original() -> None:
    place = stages.a_place()
    original = decisions.unknown(place)
    first = fail(replacement_running(original, place), FailureReason.BUILD_FAILED)
    assert created(first).replaces_job_id == original.id


def test_it_carries_the_key_the_destination_and_every_answer() -> None:
    original = decisions.unknown(stages.a_place())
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
    original = _reconciled_to_failed(stages.a_place())
    assert isinstance(decisions.replacement(original, answers=decisions.FOR_IT), Created)
    unsettled = decisions.unknown(stages.a_place())
    answer = decisions.replacement(unsettled, answers=decisions.FOR_IT)
    assert answer == SayWhy(("The outcome of the original is not reconciled.",))
    may_upload = replace(
        decisions.FOR_IT, original_may_still_upload=replace(decisions.FOR_IT.original_may_still_upload, yes=True)
    )
    assert isinstance(decisions.replacement(_reconciled_to_failed(stages.a_place()), answers=may_upload), SayWhy)


def test_an_agreement_that_is_not_recorded_for_the_destination_is_refused() -> None:
    place = stages.a_place()
    original = decisions.unknown(place)
    assert decisions.replacement(original, overwrite_agreement_ref="A-1") == NoSuchAgreement()
    OverwriteAgreement.objects.create(
        ref="A-1",
        tenant=place.tenant,
        destination=place.destination,
        agreed_by="Jo at the partner",
        agreed_at=original.created_at,
        under_contract="frame contract",
        recorded_by=decisions.RUTH,
    )
    assert created(original, overwrite_agreement_ref="A-1").overwrite_agreement_ref == "A-1"


def test_the_same_request_answers_with_the_same_replacement_and_a_foreign_use_of_its_id_with_nothing() -> None:
    original = decisions.unknown(stages.a_place())
    asked = decisions.wish(original)
    first = run_as("api", create_replacement, asked)
    assert isinstance(first, Created)
    assert isinstance(run_as("api", create_replacement, asked), Repeated)
    assert run_as("api", create_replacement, replace(asked, decided_by="user:eve")) == IdReused()


# Correction and replacement, in both orders


@pytest.mark.parametrize("building", [False, True])
def test_a_correction_that_commits_first_refuses_the_replacements_cutoff_2_with_nothing_sent(*, building: bool) -> None:
    place = stages.a_place()
    original = _reconciled_to_failed(place)
    job = created(original)
    if building:
        stages.claim(job, place)
    stages.append(original, Acknowledged(binding=Binding.ATTEMPT))
    _complete_directly(original)
    if not building:
        stages.claim(job, place)
    running = stages.now(job.id)
    assert stages.authorize(running, place) is Authorization.ORIGINAL_COMPLETED
    ended = fail(running, FailureReason.ORIGINAL_DELIVERED)
    assert (ended.status, ended.delivery_authorized_at) == (Status.FAILED, None)


def _complete_directly(original: ExportJob) -> None:
    """Correct by the statement alone; what the action asks before is another test's."""
    with session("reconciliation") as correcting:
        assert run(correcting, "correct", **_correction(original))


@pytest.mark.parametrize("by", ["reconcile", "acknowledgment rule"])
def test_it_is_refused_alike_when_a_reconcile_or_the_acknowledgment_rule_completed_the_original(by: str) -> None:
    place = stages.a_place()
    original = decisions.unknown(place)
    job = replacement_running(original, place)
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
    assert stages.authorize(job, place) is Authorization.ORIGINAL_COMPLETED


def test_a_cutoff_2_waits_for_an_open_correction_and_is_refused_when_it_commits() -> None:
    place = stages.a_place()
    original = _reconciled_to_failed(place)
    job = replacement_running(original, place)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run(correcting, "correct", **_correction(original))
        authorizing = Background(lambda: stages.authorize(job, place))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert authorizing.result() is Authorization.ORIGINAL_COMPLETED


def test_a_cutoff_2_that_commits_first_makes_the_correction_wait_and_then_succeed() -> None:
    place = stages.a_place()
    original = _reconciled_to_failed(place)
    job = replacement_running(original, place)
    with session("worker") as authorizing:
        authorizing.execute("BEGIN")
        words = run(
            authorizing,
            "authorize_delivery",
            job_id=job.id,
            attempt_id=job.attempt_id,
            final_name=place.final_name(job),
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
    assert stages.now(original.id).status == Status.COMPLETED
    assert stages.now(job.id).status == Status.DELIVERING


def test_correcting_a_replacement_to_completed_while_another_is_under_way_is_refused() -> None:
    place = stages.a_place(acknowledgment_name="{name}.ack")
    original = _reconciled_to_failed(place)
    job = replacement_running(original, place)
    stages.authorize(job, place)
    stages.append(stages.now(job.id), stages.about_to_publish(stages.now(job.id)))
    failed = fail_delivery(stages.now(job.id), FailureReason.NOT_DELIVERED)
    live = created(original)
    stages.append(failed, Acknowledged(binding=Binding.ATTEMPT))
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.REPLACEMENT_EXISTS
    _cancel(live)
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.RECORDED


def _cancel(job: ExportJob) -> None:
    click = Click(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=decisions.RUTH)
    assert isinstance(run_as("api", request_cancellation, click), Recorded)
