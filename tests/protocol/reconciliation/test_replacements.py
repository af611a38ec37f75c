"""Tests for replacement exports, including races with a correction of the original export's outcome."""

import uuid
from dataclasses import replace
from typing import Any

import pytest
from django.db import IntegrityError, connections

from exports.actions.create_export import Created, IdReused, Repeated
from exports.actions.create_replacement import (
    APPROVER_REQUIRED,
    AgreementNotFound,
    JustificationRequired,
    NotReplaceable,
    OriginalNotFound,
    ReplacementExists,
    ReplacementRefused,
    YesNoAnswer,
    create_replacement,
)
from exports.delivery.evidence import Acknowledged, Binding
from exports.models import Destination, ExportJob
from exports.states import Authorization, FailureReason, Status
from reconciliation.actions import DecisionResult, count_evidence
from tests.support import decisions, situations, transitions
from tests.support.constants import ALIASES
from tests.support.database.guards import insert_event
from tests.support.database.parameters import authorization_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory, OverwriteAgreementFactory, TenantFactory
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.worker import paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def replace_export(job: ExportJob, **changes: Any) -> ExportJob:
    result = decisions.request_replacement(job, **changes)
    assert isinstance(result, Created), result
    return reload(result.job)


def start_replacement(original: ExportJob, destination: Destination) -> ExportJob:
    job = replace_export(original)
    transitions.claim(job, destination)
    return reload(job)


# Replacement creation


@pytest.mark.parametrize(
    "traits",
    [
        {},
        {"running": True},
        {"delivering": True},
        {"completed": True},
        {"failed": True, "failure_reason": FailureReason.FINAL_NAME_OCCUPIED},
    ],
)
def test_ineligible_export_cannot_be_replaced(traits: dict[str, Any]) -> None:
    job = ExportFactory.create(**traits)
    reason = None if job.failure_reason is None else FailureReason(job.failure_reason)
    assert decisions.request_replacement(job) == NotReplaceable(Status(job.status), reason)
    assert ExportJob.objects.count() == 1


def test_cannot_replace_an_export_of_another_tenant() -> None:
    job = ExportFactory.create(unknown=True)
    assert (
        decisions.request_replacement(job, tenant_id=DestinationFactory.create(approved=True).tenant.id)
        == OriginalNotFound()
    )


def test_export_of_an_archived_partner_cannot_be_replaced() -> None:
    job = situations.archive_partner(ExportFactory.create(failed=True))

    result = decisions.request_replacement(job)

    assert result == ReplacementRefused("The partner is archived, so nothing can be sent to it.")


def test_database_rejects_a_replacement_inconsistent_with_its_original() -> None:
    destination = DestinationFactory.create(approved=True)
    other = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    replaced_before = ExportFactory.create(destination=destination, unknown=True)
    first = replace_export(replaced_before)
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


def test_concurrent_requests_create_one_replacement() -> None:
    original = ExportFactory.create(unknown=True)
    with session("api") as first:
        first.execute("BEGIN")
        run_statement(
            first, "create_replacement", job_id=uuid.uuid4(), tenant_id=original.tenant_id, original_job_id=original.id
        )
        second = BackgroundCall(lambda: decisions.request_replacement(original))
        wait_until_blocked_by(first)
        first.execute("COMMIT")
    assert isinstance(second.result(), ReplacementExists)
    assert ExportJob.objects.filter(replaces_job_id=original.id).count() == 1


def test_second_replacement_is_refused_if_the_first_replacement_completed() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = start_replacement(original, destination)
    assert transitions.authorize(job, destination) is Authorization.AUTHORIZED
    transitions.finish(reload(job))
    assert decisions.request_replacement(original) == ReplacementExists(job.id)


def test_second_replacement_is_refused_if_the_original_was_delivered() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = transitions.fail(start_replacement(original, destination), FailureReason.ORIGINAL_DELIVERED)
    assert decisions.request_replacement(original) == ReplacementExists(job.id)


def test_refusal_of_a_second_replacement_names_the_first_of_the_same_export(approved_destination: Destination) -> None:
    originals = ExportFactory.create_batch(2, destination=approved_destination, failed=True)
    replacements = [replace_export(original) for original in originals]

    results = [decisions.request_replacement(original) for original in originals]

    assert results == [ReplacementExists(replacement.id) for replacement in replacements]


def test_export_can_be_replaced_again_after_a_failed_replacement() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = start_replacement(original, destination)
    transitions.authorize(job, destination)
    transitions.finish(reload(job), Status.FAILED, FailureReason.NOT_DELIVERED)
    assert isinstance(decisions.request_replacement(original), Created)


def test_replacement_is_refused_if_the_original_completes_concurrently() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, reconciled_to_failed=True)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run_statement(correcting, "correct", **_correction(original))
        creating = BackgroundCall(lambda: decisions.request_replacement(original))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert creating.result() == NotReplaceable(Status.COMPLETED, None)


def _correction(job: ExportJob) -> dict[str, Any]:
    return {
        "tenant_id": job.tenant_id,
        "job_id": job.id,
        "attempt_id": job.attempt_id,
        "recorded_status": job.status,
        "corrected_status": "Completed",
        "evidence_count": count_evidence(job.id, job.attempt_id),
        "corrected_by": decisions.CORRECTOR,
        "evidence_ref": "ticket 8",
    }


def test_second_replacement_refers_to_the_original_export() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    first = transitions.fail(start_replacement(original, destination), FailureReason.BUILD_FAILED)
    assert replace_export(first).replaces_job_id == original.id


def test_replacement_inherits_the_delivery_key_and_destination() -> None:
    original = ExportFactory.create(unknown=True)
    job = replace_export(original)
    assert (job.delivery_key, job.destination_id) == (original.delivery_key, original.destination_id)
    assert job.created_by == decisions.APPROVER
    assert job.replacement_reason is not None
    assert job.replacement_reason.splitlines() == [
        "the partner asked for it",
        "The first file is no longer on its way: its credentials were revoked",
        "The partner was asked whether the file arrived: ticket 7",
        "The partner would process only one of two copies: contract, section 4",
        "The risk is accepted: the partner no longer has its logs",
    ]


def test_replacement_without_a_risk_needs_no_justification_and_records_none() -> None:
    job = replace_export(ExportFactory.create(reconciled_to_failed=True), answers=decisions.SAFE_ANSWERS)

    assert job.replacement_reason is not None
    assert "The risk is accepted" not in job.replacement_reason


def test_replacement_requires_a_justification_if_the_outcome_is_unknown() -> None:
    result = decisions.request_replacement(ExportFactory.create(unknown=True), answers=decisions.SAFE_ANSWERS)

    assert result == JustificationRequired(("The outcome of the original is not reconciled.",))


@pytest.mark.parametrize(
    ("question", "yes", "objection"),
    [
        ("original_may_still_upload", True, "The first file may still be on its way."),
        ("reconciliation_was_tried", False, "The partner was not asked whether it arrived."),
        ("partner_deduplicates", False, "The partner is not known to ignore duplicates."),
    ],
)
def test_replacement_requires_a_justification_if_one_answer_risks_a_duplicate(
    question: str, objection: str, *, yes: bool
) -> None:
    original = ExportFactory.create(reconciled_to_failed=True)
    changes: dict[str, Any] = {question: YesNoAnswer(yes)}

    result = decisions.request_replacement(original, answers=replace(decisions.SAFE_ANSWERS, **changes))

    assert result == JustificationRequired((objection,))


def test_replacement_export_may_overwrite_a_file_only_if_the_partner_agreed() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    OverwriteAgreementFactory.create(destination=destination, ref="B-2")
    assert decisions.request_replacement(original, overwrite_agreement_ref="A-1") == AgreementNotFound()
    OverwriteAgreementFactory.create(destination=destination, ref="A-1")
    assert replace_export(original, overwrite_agreement_ref="A-1").overwrite_agreement_ref == "A-1"


def test_agreement_of_another_partner_allows_no_overwrite() -> None:
    original = ExportFactory.create(unknown=True)
    agreement = OverwriteAgreementFactory.create(destination__tenant=original.tenant)

    assert decisions.request_replacement(original, overwrite_agreement_ref=agreement.ref) == AgreementNotFound()


def test_agreement_of_another_tenant_allows_no_overwrite() -> None:
    original = ExportFactory.create(unknown=True)
    agreement = OverwriteAgreementFactory.create(destination=original.destination, tenant=TenantFactory.create())

    assert decisions.request_replacement(original, overwrite_agreement_ref=agreement.ref) == AgreementNotFound()


def test_only_an_approver_overwrites_even_if_nothing_was_sent() -> None:
    original = ExportFactory.create(failed=True)
    agreement = OverwriteAgreementFactory.create(destination=original.destination)

    result = decisions.request_replacement(original, is_approver=False, overwrite_agreement_ref=agreement.ref)

    assert result == ReplacementRefused(APPROVER_REQUIRED)
    assert isinstance(decisions.request_replacement(original, is_approver=False), Created)


def test_another_user_cannot_repeat_a_replacement_request() -> None:
    original = ExportFactory.create(unknown=True)
    request = decisions.build_replacement_request(original)
    first = run_as("api", create_replacement, request)
    assert isinstance(first, Created)
    assert isinstance(run_as("api", create_replacement, request), Repeated)
    assert run_as("api", create_replacement, replace(request, decided_by="user:eve")) == IdReused()


def test_id_of_a_replacement_cannot_be_reused_for_another_export(approved_destination: Destination) -> None:
    original, other = ExportFactory.create_batch(2, destination=approved_destination, failed=True)
    replacement = replace_export(original)

    assert decisions.request_replacement(other, job_id=replacement.id) == IdReused()


def test_violated_check_constraint_is_not_reported_as_a_reused_id() -> None:
    original = ExportFactory.create(failed=True)

    with connections["default"].cursor() as cursor:
        cursor.execute("ALTER TABLE outbox ADD CONSTRAINT refuses_all CHECK (false) NOT VALID")
        try:
            with pytest.raises(IntegrityError, match="refuses_all"):
                decisions.request_replacement(original)
        finally:
            cursor.execute("ALTER TABLE outbox DROP CONSTRAINT refuses_all")


@pytest.mark.parametrize("state", ["unknown", "reconciled_to_failed"])
def test_only_an_approver_replaces_an_export_that_may_have_arrived(state: str) -> None:
    original = ExportFactory.create(**{state: True})

    assert decisions.request_replacement(original, is_approver=False) == ReplacementRefused(APPROVER_REQUIRED)
    assert isinstance(decisions.request_replacement(original), Created)


def test_retry_is_not_refused_if_its_first_try_succeeds_while_it_runs() -> None:
    original = ExportFactory.create(unknown=True)
    request = decisions.build_replacement_request(original)

    with paused_at("replace.before") as pause:
        retry = BackgroundCall(lambda: run_as("api", create_replacement, request))
        pause.wait()
        first = run_as("api", create_replacement, request)
        assert isinstance(first, Created)
        decisions.complete_original_of(first.job)

    assert retry.result() == Repeated(first.job)


# Correction and replacement, in both orders


@pytest.mark.parametrize("building", [False, True])
def test_replacement_is_blocked_if_a_correction_marks_the_original_as_completed(*, building: bool) -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, reconciled_to_failed=True)
    job = replace_export(original)
    if building:
        transitions.claim(job, destination)
    transitions.append_evidence(original, Acknowledged(binding=Binding.ATTEMPT))
    _complete_directly(original)
    if not building:
        transitions.claim(job, destination)
    running = reload(job)
    assert transitions.authorize(running, destination) is Authorization.ORIGINAL_COMPLETED
    ended = transitions.fail(running, FailureReason.ORIGINAL_DELIVERED)
    assert (ended.status, ended.delivery_authorized_at) == (Status.FAILED, None)


def _complete_directly(original: ExportJob) -> None:
    """Change an export's outcome to `Completed` directly in SQL, without the application's checks."""
    with session("reconciliation") as correcting:
        assert run_statement(correcting, "correct", **_correction(original))


@pytest.mark.parametrize("by", ["reconcile", "acknowledgment rule"])
def test_replacement_is_blocked_once_the_original_is_reconciled_as_completed(by: str) -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, unknown=True)
    job = start_replacement(original, destination)
    alias = "reconciliation" if by == "reconcile" else "acknowledger"
    with session(alias) as completing:
        completing.execute("BEGIN")
        completing.execute("UPDATE export_jobs SET status = 'Completed' WHERE id = %s", [original.id])
        row = {"id": original.id, "attempt_id": original.attempt_id}
        statement, parameters = insert_event(row, "Reconciled", observed_by=by)
        completing.execute(statement.encode(), parameters)
        completing.execute("COMMIT")
    assert transitions.authorize(job, destination) is Authorization.ORIGINAL_COMPLETED


def test_replacement_is_not_authorized_if_the_original_is_corrected_concurrently() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, reconciled_to_failed=True)
    job = start_replacement(original, destination)
    with session("reconciliation") as correcting:
        correcting.execute("BEGIN")
        run_statement(correcting, "correct", **_correction(original))
        authorizing = BackgroundCall(lambda: transitions.authorize(job, destination))
        wait_until_blocked_by(correcting)
        correcting.execute("COMMIT")
    assert authorizing.result() is Authorization.ORIGINAL_COMPLETED


def test_correction_waits_for_a_concurrent_delivery_authorization() -> None:
    destination = DestinationFactory.create(approved=True)
    original = ExportFactory.create(destination=destination, reconciled_to_failed=True)
    job = start_replacement(original, destination)
    with session("worker") as authorizing:
        authorizing.execute("BEGIN")
        rows = run_statement(authorizing, "authorize_delivery", **authorization_parameters(job, destination))
        assert rows == [("Authorized",)]
        correcting = BackgroundCall(lambda: _complete_directly(original))
        wait_until_blocked_by(authorizing)
        authorizing.execute("COMMIT")
    correcting.result()
    assert reload(original).status == Status.COMPLETED
    assert reload(job).status == Status.DELIVERING


def test_failed_replacement_cannot_be_marked_delivered_while_another_is_active() -> None:
    destination = DestinationFactory.create(approved=True, terms={"acknowledgment_name": "{name}.ack"})
    original = ExportFactory.create(destination=destination, reconciled_to_failed=True)
    job = start_replacement(original, destination)
    transitions.authorize(job, destination)
    transitions.append_evidence(reload(job), transitions.about_to_publish(reload(job)))
    failed = transitions.finish(reload(job), Status.FAILED, FailureReason.NOT_DELIVERED)
    live = replace_export(original)
    transitions.append_evidence(failed, Acknowledged(binding=Binding.ATTEMPT))
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.REPLACEMENT_EXISTS
    transitions.cancel(live)
    assert decisions.correct(failed, Status.COMPLETED) is DecisionResult.RECORDED
