"""Tests that the pages on which an outcome is decided, or an export replaced, say only what the records show."""

import re
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.actions.create_export import Created
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Found, LaterCheck, StatResult
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import DecisionResult
from tests.support import decisions, transitions
from tests.support.console.banners import give_answer, read_banner, read_choice
from tests.support.console.pages import (
    EXPORTS,
    REPLACEMENT_ANSWERS,
    fields_of,
    find_suggested,
    get_choices,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.export_series import ExportSeries
from tests.support.factories import ApiTestClient, ExportFactory
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

STAFF = "Reconciliation staff"
NO_ANSWER = "No answer from them is recorded."
GIVE_UP = {"resolution": "Failed", "evidence_ref": "Ticket 12", "reason": "It looks lost"}
YES = {"statement": "received", "evidence_ref": "Pia by phone"}
UNPROVED_YES = "says that it arrived (“Pia by phone”, recorded by {}). Our own records cannot confirm this."


def read(web_client: RoleClient, job: ExportJob, page: str = "change") -> str:
    return text_of(web_client.get(export_url(job.id, page)))


def plan_bulk_replacement(web_client: RoleClient, *jobs: ExportJob) -> str:
    return str(web_client.post(f"{EXPORTS}many/?kind=replace", {"job": [job.id for job in jobs]})["Location"])


@pytest.fixture
def unknown(approved_destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=approved_destination, unknown=True)


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker, may_read=False, console_cancellation_seconds=0)


@pytest.mark.soak_except("*recorded.")
@pytest.mark.parametrize(
    ("statement", "answer"),
    [
        ("", NO_ANSWER),
        ("missing", "says that it never arrived (“Ticket 12”, recorded by rita)."),
        ("unsure", "could not tell whether it arrived (“Ticket 12”, recorded by rita)."),
    ],
)
def test_replace_shows_the_partners_answer_and_the_reason_of_the_decision(
    staff: RoleClient, unknown: ExportJob, statement: str, answer: str
) -> None:
    submit_form(staff, export_url(unknown.id, "reconcile"), statement=statement, **GIVE_UP)
    approver = sign_in_as(APPROVERS, unknown.tenant)

    page = approver.get(export_url(unknown.id, "replace"))

    assert answer in read_banner(page)
    # A decision that the answer does not bear out is shown with its reason.
    assert ("rita marked it as not delivered at 03:00 (“It looks lost”)." in read_banner(page)) is (
        statement != "missing"
    )
    assert bool(get_choices(page, "was_tried")) is (answer == NO_ANSWER)
    bulk = text_of(approver.get(plan_bulk_replacement(approver, unknown)))
    assert ("It may have arrived. First ask" in bulk) is (statement != "missing")

    submit_form(approver, export_url(unknown.id, "replace"), **REPLACEMENT_ANSWERS | {"was_tried": "no"})
    recorded = str(ExportJob.objects.get(replaces_job_id=unknown.id).replacement_reason)
    assert ("The partner was not asked" in recorded) is (answer == NO_ANSWER)


def test_answer_about_the_original_does_not_stand_for_its_replacement(staff: RoleClient, unknown: ExportJob) -> None:
    submit_form(staff, export_url(unknown.id, "reconcile"), statement="missing", **GIVE_UP)
    ExportFactory.create(original=unknown, reconciled_to_failed=True)

    page = sign_in_as(APPROVERS, unknown.tenant).get(export_url(unknown.id, "replace"))

    assert f"About the first file: {unknown.destination.name} says that it never arrived" in text_of(page)
    assert f"About a replacement: {NO_ANSWER}" in text_of(page)
    assert get_choices(page, "was_tried")


def block_replacement(series: ExportSeries, *, extra_bytes: int = 0) -> tuple[ExportJob, ExportJob]:
    """Return an export that was marked as not delivered, and its replacement, which found a file of its name."""
    original = series.run_and_lose_file()
    transitions.append_evidence(original, decisions.build_denial(original))
    decisions.reconcile(original, Status.FAILED)
    series.path(original).write_bytes(bytes((original.expected_file_bytes or 0) + extra_bytes))

    created = decisions.request_replacement(reload(original))
    assert isinstance(created, Created)
    replacement = series.run(created.job)
    assert replacement.failure_reason == FailureReason.FINAL_NAME_OCCUPIED
    return reload(original), replacement


@pytest.mark.usefixtures("check_invariants")
def test_file_of_the_originals_name_and_size_leads_to_asking_the_partner(series: ExportSeries) -> None:
    original, replacement = block_replacement(series)
    staff = sign_in_as(STAFF, original.tenant, username="rita")
    approver = sign_in_as(APPROVERS, original.tenant)
    correct = export_url(original.id, "correct")

    for job in (original, replacement):
        for page in (approver.get(export_url(job.id)), approver.get(export_url(job.id, "replace"))):
            assert "already had a file with the original's name and size." in text_of(page)
            assert "The original may have arrived." in text_of(page)
            assert find_suggested(page) == {"Copy an email for them": ""}
        assert find_suggested(staff.get(export_url(job.id))) == {"Ask the partner about the original": correct}
    assert list(find_suggested(staff.get("/admin/attention/")).values()) == [correct]
    assert "Nothing was" not in text_of(staff.get("/admin/attention/"))
    assert "Disputed" not in read(staff, original)

    assert submit_form(staff, correct, evidence_ref="The replacement saw it").status_code == 400
    assert reload(original).status == Status.FAILED
    submit_form(staff, correct, **YES)
    assert UNPROVED_YES.format("rita") in read(staff, original)
    assert list(find_suggested(approver.get(export_url(replacement.id)))) == ["Open the original"]


@pytest.mark.soak_except("denied")
@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("extra_bytes", [0, 7], ids=["denied", "another size"])
def test_file_that_is_not_the_originals_must_be_removed_first(series: ExportSeries, extra_bytes: int) -> None:
    original, replacement = block_replacement(series, extra_bytes=extra_bytes)
    user = sign_in_with_all_roles(original.tenant)
    size = original.expected_file_bytes or 0
    if extra_bytes:
        assert f"but {size + extra_bytes:,} bytes instead of {size:,}." in read(user, replacement)
    else:
        submit_form(user, export_url(original.id, "correct"), statement="missing", evidence_ref="Pia", save="yes")

    page = user.get(export_url(replacement.id))
    assert find_suggested(page) == {}
    assert "before you replace the export again." in read_banner(page)
    assert "The original may have arrived." not in text_of(page)

    plan = plan_bulk_replacement(user, replacement)
    assert "The name of its last replacement was taken" in text_of(user.get(plan)).partition("Left out (1)")[2]

    series.path(original).unlink()
    submit_form(user, export_url(replacement.id, "replace"), **REPLACEMENT_ANSWERS)
    delivered = series.deliver(ExportJob.objects.get(status=Status.QUEUED))
    assert series.path(delivered).stat().st_size == delivered.expected_file_bytes


def test_name_conflict_of_an_earlier_release_may_be_the_original(
    staff: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    approver = sign_in_as(APPROVERS, original.tenant)
    stale_tab = fields_of(approver.get(export_url(original.id, "replace")))
    replacement = ExportFactory.create(original=original, failed=True, failure_reason=FailureReason.FINAL_NAME_OCCUPIED)

    assert "had already reached the partner. This export delivered nothing." in read(staff, replacement)
    assert list(find_suggested(staff.get(export_url(replacement.id)))) == ["Ask the partner about the original"]
    approver.post(export_url(original.id, "replace"), stale_tab | REPLACEMENT_ANSWERS)
    assert list(ExportJob.objects.filter(replaces_job_id=original.id)) == [replacement]


@pytest.mark.soak_except("False")
@pytest.mark.parametrize("has_replacement", [False, True])
def test_yes_and_a_note_reconcile_an_export(staff: RoleClient, unknown: ExportJob, *, has_replacement: bool) -> None:
    url = export_url(unknown.id, "reconcile")
    if has_replacement:
        ExportFactory.create(original=unknown, completed=True, partner_deduplicates=True)
    preview = text_of(submit_form(staff, url, **YES, preview="yes"))
    assert f"Did you receive contacts-{unknown.delivery_key[:8]}….csv, sent today at" in preview
    assert ("Another export used the same file name." in preview) is has_replacement

    assert submit_form(staff, url, statement="received").context["form"].errors.keys() == {"evidence_ref"}
    submit_form(staff, url, **YES)

    assert UNPROVED_YES.format("rita") in read(staff, unknown)
    assert ExportAttemptEvent.objects.get(kind=EventKind.RECONCILED).evidence_conclusion == "OutcomeUnknown"


def test_yes_can_be_saved_without_deciding_and_is_not_applied_to_another_answer(
    staff: RoleClient, unknown: ExportJob
) -> None:
    url = export_url(unknown.id, "reconcile")

    submit_form(staff, url, **YES, save="yes")
    submit_form(staff, url, statement="unsure")

    assert reload(unknown).status == Status.OUTCOME_UNKNOWN


def test_correction_to_not_delivered_is_labelled_unless_the_records_prove_it(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed=True)
    values = {"statement": "missing", "evidence_ref": "Ticket 12", "reason": "They lack it", "against_proof": "on"}

    submit_form(staff, export_url(job.id, "correct"), **values, resolution="Failed")

    assert "(“Ticket 12”, recorded by rita). Our own records cannot confirm this." in read(staff, job)
    assert "rita marked it as not delivered: “Ticket 12” They lack it" in read(staff, job)


def test_yes_about_another_file_that_a_replacement_saw_corrects_nothing(series: ExportSeries) -> None:
    original, _ = block_replacement(series, extra_bytes=7)
    staff = sign_in_as(STAFF, original.tenant)
    url = export_url(original.id, "correct")

    assert "Ask for the size of their copy." in read_choice(staff.get(url), "received").warnings
    submit_form(staff, url, **YES)
    assert decisions.correct(original, Status.COMPLETED) is DecisionResult.NOT_PROVED

    give_answer(staff, url, **YES, size=original.expected_file_bytes)
    assert reload(original).status == Status.COMPLETED


def test_yes_about_an_incomplete_upload_is_doubted_and_corrects_nothing(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, delivering=True)
    intent = transitions.about_to_publish(job).model_copy(update={"directly": True})
    check = LaterCheck(files={str(job.expected_file_name): StatResult(found=Found.PRESENT, size=3)})
    job = transitions.finish(job, Status.OUTCOME_UNKNOWN, evidence=[intent, check])
    warning = "A file was reported or seen with 3 bytes"

    assert warning in read(staff, job, "reconcile")
    assert warning in text_of(submit_form(staff, export_url(job.id, "reconcile"), **YES, preview="yes"))

    decisions.reconcile(job, Status.FAILED)
    assert warning in read(staff, job, "correct")
    submit_form(staff, export_url(job.id, "correct"), **YES)
    assert reload(job).status == Status.FAILED


def test_yes_that_the_partner_has_taken_back_corrects_nothing(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    url = export_url(job.id, "correct")
    for statement in ("unsure", "received", "unsure"):
        submit_form(staff, url, statement=statement, evidence_ref="Pia by phone", save="yes")

    page = staff.get(url)
    assert "statement" not in fields_of(page)
    assert "says that it arrived" not in text_of(page)
    assert read_choice(page, "unsure").button == read_choice(page, "none").button == "Save the answer"
    assert decisions.correct(job, Status.COMPLETED) is DecisionResult.NOT_PROVED

    submit_form(staff, url, **YES)
    assert reload(job).status == Status.COMPLETED


def test_reason_for_another_outcome_is_neither_recorded_nor_ignored(staff: RoleClient, unknown: ExportJob) -> None:
    refused = submit_form(staff, export_url(unknown.id, "reconcile"), **YES, reason="It looks lost")

    assert "This reason is kept only with" in text_of(refused)
    assert reload(unknown).status == Status.OUTCOME_UNKNOWN


def test_reconciler_is_told_who_can_correct_their_disputed_decision(staff: RoleClient, unknown: ExportJob) -> None:
    submit_form(staff, export_url(unknown.id, "reconcile"), **GIVE_UP)
    submit_form(staff, export_url(unknown.id, "answer"), **YES)
    assert "cannot correct it. Nobody else can correct the record." in read(staff, unknown)

    sign_in_as(STAFF, unknown.tenant, username="rosa")

    assert "cannot correct it. Ask rosa to correct the record." in read(staff, unknown)


def test_correction_that_a_yes_cannot_make_is_not_the_primary_button(
    staff: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    ExportFactory.create(original=original, completed=True, sha256=bytes(32))

    page = staff.get(export_url(original.id, "correct"))

    choice = read_choice(page, "received")
    assert choice.button == "Save the answer"
    assert choice.warnings.startswith("For this export, their yes is not enough. To prove delivery, they must confirm")
    assert re.search(r"open>\s*<summary>Compare its size or checksum</summary>", page.text)


@pytest.mark.soak_except("fail")
@pytest.mark.parametrize("end", [transitions.reject, transitions.fail])
def test_export_that_ends_after_a_restore_does_not_claim_that_nothing_was_sent(
    viewer: RoleClient, api_client: ApiTestClient, approved_destination: Destination, end: Any
) -> None:
    job = ExportFactory.create(destination=approved_destination, running=end is transitions.fail)
    rewind_database()
    end(job)

    assert "This export may have been sent without a record" in read(viewer, job)
    assert "Nothing was sent." not in read(viewer, job)
    for path in (EXPORTS, "/admin/attention/", export_url(job.id, "receipt")):
        assert "Nothing was sent" not in text_of(viewer.get(path))
    assert b"Nothing was sent" not in api_client.get(f"{job.id}/").content
