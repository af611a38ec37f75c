"""Tests for the evidence that a correction can rest on (invariants I6 and I8)."""

from datetime import timedelta
from typing import Any

import pytest
from django.db.models import F
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.actions.create_export import Created
from exports.actions.create_replacement import ReplacementRefused
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Acknowledged, Binding, Found, LaterCheck, NameTaken, PartnerStatement, StatResult
from exports.delivery.proof_rules import Conclusion
from exports.models import Destination, DestinationContract, ExportAttemptEvent, ExportJob, Tenant
from exports.operations.pruning import remove_expired
from exports.queue.replacements import OVERWRITES_CONTROL_FILES
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import DecisionResult, evaluate_for_user
from reconciliation.polling import poll_due_destinations
from tests.support import decisions, situations, transitions
from tests.support.console.banners import give_answer, read_choice
from tests.support.console.pages import EXPORTS, list_export_ids, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES, CONTENT
from tests.support.export_series import ExportSeries
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    OverwriteAgreementFactory,
    Recipient,
)
from tests.support.queries import get_file_hash, reload
from tests.support.rewinds import finish_review, rewind_database
from tests.support.roles import run_as
from tests.support.worker import LocalWorker, armed, paused_at

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"]),
    pytest.mark.usefixtures("check_invariants"),
]

STAFF = "Reconciliation staff"


@pytest.fixture
def destination(approved_destination: Destination) -> Destination:
    return approved_destination


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker)


def replace(original: ExportJob, **changes: str) -> ExportJob:
    created = decisions.request_replacement(reload(original), **changes)
    assert isinstance(created, Created)
    return created.job


@pytest.mark.parametrize("point", ["build.before", "authorize.after"])
def test_file_that_a_replacement_finds_proves_the_correction_of_the_original(series: ExportSeries, point: str) -> None:
    with series.freeze() as original:
        (upload,) = series.account.directory.iterdir()
        content = upload.read_bytes()
        upload.unlink()
    denial = PartnerStatement(received=False, reference="ticket 7", observed_by="user:rosa", observed_at=timezone.now())
    transitions.append_evidence(original, denial)
    assert decisions.reconcile(original, Status.FAILED) is DecisionResult.RECORDED
    replacement = replace(original)

    with paused_at(point) as pause:
        running = series.local_worker.start(replacement)
        pause.wait()
        series.path(original).write_bytes(content)
    assert running.result(60)

    assert reload(replacement).failure_reason == FailureReason.ORIGINAL_DELIVERED
    url = f"{EXPORTS}{original.id}/"
    approver = sign_in_as(APPROVERS, original.tenant)
    page = approver.get(f"{url}change/")
    assert "Disputed" in text_of(page)
    assert f"{url}replace/" not in page.content.decode()
    assert "already has a replacement" in text_of(approver.get(f"{url}replace/"))
    staff = sign_in_as(STAFF, original.tenant)
    assert "Our records prove that it arrived." in text_of(staff.get(f"{url}correct/"))
    assert submit_form(staff, f"{url}correct/", evidence_ref="ticket 8").status_code == 302
    assert reload(original).status == Status.COMPLETED


def test_evidence_that_retention_has_deleted_proves_nothing(series: ExportSeries) -> None:
    job = series.deliver()
    ExportAttemptEvent.objects.filter(kind=EventKind.CLAIMED).update(
        recorded_at=F("recorded_at") - timedelta(days=1_100)
    )
    assert run_as("retention", remove_expired)["evidence"] > 0

    text = text_of(sign_in_as(STAFF, job.tenant).get(f"{EXPORTS}{job.id}/correct/"))

    assert "Our records prove that this file arrived." in text, "The conclusion outlives its evidence."
    verdict = evaluate_for_user(job)
    assert verdict is not None
    assert verdict.conclusion is Conclusion.OUTCOME_UNKNOWN
    assert "Some records were deleted" in verdict.reason


def test_replacement_cannot_overwrite_a_file_that_has_control_files(series: ExportSeries) -> None:
    original = ExportFactory.create(destination=series.recipient.destination, unknown=True)
    ref = OverwriteAgreementFactory.create(destination=series.recipient.destination).ref
    queued = replace(original, overwrite_agreement_ref=ref)

    series.change_contract(control_files=[{"suffix": ".ready"}])

    assert series.run(queued).status == Status.REJECTED
    refused = decisions.request_replacement(reload(original), overwrite_agreement_ref=ref)
    assert refused == ReplacementRefused(OVERWRITES_CONTROL_FILES)


def fail_and_replace(series: ExportSeries) -> tuple[ExportJob, ExportJob]:
    """Return an export that was reconciled to `Failed`, and its queued replacement. The partner acknowledges files."""
    series.change_contract(acknowledgment_name="{name}.ack")
    original = series.run_and_lose_file()
    decisions.reconcile(original, Status.FAILED)
    return reload(original), replace(original)


@pytest.mark.parametrize(("point", "has_hash"), [("build.before", True), ("authorize.after", False)])
def test_replacement_sends_nothing_if_the_collected_original_was_acknowledged(
    series: ExportSeries, point: str, *, has_hash: bool
) -> None:
    original, replacement = fail_and_replace(series)

    with paused_at(point) as pause:
        running = series.local_worker.start(replacement)
        pause.wait()
        series.path(original, ".ack").write_text(get_file_hash(original) if has_hash else "")
    assert running.result(60)

    assert list(series.account.directory.iterdir()) == [series.path(original, ".ack")]
    assert reload(replacement).failure_reason == FailureReason.ORIGINAL_DELIVERED
    page = sign_in_as(STAFF, original.tenant).get(f"{EXPORTS}{original.id}/correct/")
    assert "Our records prove that it arrived." in text_of(page)


def test_acknowledgment_of_other_bytes_does_not_stop_a_replacement(series: ExportSeries) -> None:
    original, replacement = fail_and_replace(series)
    series.path(original, ".ack").write_text("0" * 64)

    assert series.path(series.deliver(replacement)).exists()


def test_acknowledgment_that_predates_the_original_does_not_stop_a_replacement(series: ExportSeries) -> None:
    series.change_contract(acknowledgment_name="{name}.ack", file_name="c_{nnn}.csv")
    (series.account.directory / "c_001.csv.ack").touch()
    original = series.run_and_lose_file()

    assert series.path(series.deliver(replace(original))).name == "c_001.csv"


def submit_yes(job: ExportJob, **changes: str) -> Any:
    values = {"statement": "received", "evidence_ref": "They found it."} | changes
    return submit_form(sign_in_as(STAFF, job.tenant), f"{EXPORTS}{job.id}/correct/", **values)


def restore_and_review(tenant: Tenant) -> None:
    rewind_database()
    run_as("acknowledger", poll_due_destinations)
    assert finish_review(sign_in_as("Export administrators", tenant)).status_code == 302


def give_denial(job: ExportJob) -> None:
    url = export_url(job.id, "reconcile")
    give_answer(sign_in_as(STAFF, job.tenant), url, statement="missing", evidence_ref="Pia by phone")


def correct_by_name_and_size(job: ExportJob, **changes: object) -> DecisionResult:
    statement = decisions.build_partner_statement(job).model_copy(update={"sha256": None, **changes})
    transitions.append_evidence(job, statement)
    return decisions.correct(reload(job), Status.COMPLETED)


def test_yes_and_a_note_correct_a_record_and_stop_its_replacement(series: ExportSeries) -> None:
    original, replacement = fail_and_replace(series)

    refused = submit_yes(original, evidence_ref="")
    assert refused.context["form"].errors.keys() == {"evidence_ref"}
    assert "That stops the replacement" in read_choice(refused, "received").consequence
    submit_yes(original)

    assert reload(original).status == Status.COMPLETED
    assert "Disputed" not in text_of(sign_in_as(STAFF, original.tenant).get(f"{EXPORTS}{original.id}/change/"))
    assert series.run(replacement).failure_reason == FailureReason.ORIGINAL_DELIVERED
    assert not series.path(original).exists()


def test_correction_without_a_checksum_needs_a_yes_that_differs_in_nothing() -> None:
    job = ExportFactory.create(reconciled_to_failed=True)
    flaws = [
        ("name", "other.csv"),
        ("size", 1),
        ("sha256", "5" * 64),
        ("received", False),
        ("lacks_control_files", True),
    ]

    for attribute, value in flaws:
        assert correct_by_name_and_size(job, **{attribute: value}) is DecisionResult.NOT_PROVED, attribute
    assert correct_by_name_and_size(job, name=None, size=None) is DecisionResult.NOT_PROVED, "They reported 1 byte."
    assert correct_by_name_and_size(job, name=None) is DecisionResult.RECORDED


def test_bare_yes_does_not_correct_a_file_that_they_reported_incomplete(series: ExportSeries) -> None:
    job = situations.save_yes(situations.denied(series.recipient.destination), size=12)
    staff = sign_in_as(STAFF, job.tenant)
    url = export_url(job.id, "correct")

    give_answer(staff, url, statement="received", evidence_ref="Pia again", size="")

    assert reload(job).status == Status.FAILED
    assert "with 12 bytes instead of 25" in read_choice(staff.get(url), "received").warnings

    give_answer(staff, url, statement="received", evidence_ref="Pia has checked", size="25")

    assert reload(job).status == Status.COMPLETED


@pytest.mark.parametrize(
    ("is_restored", "result"), [(False, DecisionResult.RECORDED), (True, DecisionResult.NOT_PROVED)]
)
def test_bare_yes_corrects_nothing_after_a_restore(
    series: ExportSeries, result: DecisionResult, *, is_restored: bool
) -> None:
    """The restore may have erased a replacement that sent a file of the same name."""
    job = situations.save_yes(situations.denied(series.recipient.destination))
    if is_restored:
        restore_and_review(job.tenant)

    assert decisions.correct(job, Status.COMPLETED) is result


def test_bare_yes_does_not_correct_a_replacement_of_an_export_from_before_a_restore(recipient: Recipient) -> None:
    """The restore may have erased another delivery under the same name, although the replacement is newer."""
    original = ExportFactory.create(destination=recipient.destination, failed=True)
    restore_and_review(recipient.tenant)
    replacement = ExportFactory.create(original=original, publish_timed_out=True)
    situations.save_yes(situations.mark_as_not_delivered(replacement))

    assert decisions.correct(reload(replacement), Status.COMPLETED) is DecisionResult.NOT_PROVED


def test_bare_yes_corrects_nothing_once_the_partner_cannot_tell(destination: Destination) -> None:
    job = situations.save_cannot_tell(situations.save_yes(situations.denied(destination)))

    assert decisions.correct(job, Status.COMPLETED) is DecisionResult.NOT_PROVED


@pytest.mark.parametrize(
    ("name", "size", "result"),
    [
        pytest.param(None, 12, DecisionResult.NOT_PROVED, id="another size"),
        pytest.param(None, None, DecisionResult.RECORDED, id="no size"),
        pytest.param("renamed.csv", 12, DecisionResult.RECORDED, id="another name"),
    ],
)
def test_bare_yes_is_refused_only_if_a_replacement_found_another_file_under_that_name(
    destination: Destination, name: str | None, size: int | None, result: DecisionResult
) -> None:
    original = situations.denied(destination)
    replacement = ExportFactory.create(original=original, running=True)
    seen = {name or str(original.expected_file_name): StatResult(found=Found.PRESENT, size=size)}
    transitions.append_evidence(replacement, NameTaken(files=seen))
    transitions.fail(replacement, FailureReason.FINAL_NAME_OCCUPIED)

    assert decisions.correct(situations.save_yes(original), Status.COMPLETED) is result


def test_denial_of_a_replacement_is_not_doubted_because_of_a_file_that_its_original_saw(
    destination: Destination,
) -> None:
    original = situations.refuse_rename(ExportFactory.create(destination=destination, delivering=True), seen_size=12)
    replacement = ExportFactory.create(original=original, publish_timed_out=True)

    give_denial(replacement)

    assert reload(replacement).status == Status.FAILED


def test_denial_of_an_original_is_not_doubted_because_its_replacement_arrived(destination: Destination) -> None:
    original = situations.deliver_replacement(situations.unknown(destination), sha256=bytes(32))

    give_denial(original)

    assert reload(original).status == Status.FAILED


def test_denial_is_not_doubted_because_of_an_earlier_denial(destination: Destination) -> None:
    job = situations.save_no(situations.unknown(destination))

    give_denial(job)

    assert reload(job).status == Status.FAILED


def test_reconciliation_warns_of_the_size_that_they_reported_earlier(series: ExportSeries) -> None:
    job = situations.save_yes(situations.save_yes(situations.unknown(series.recipient.destination), size=12))

    choice = read_choice(sign_in_as(STAFF, job.tenant).get(export_url(job.id, "reconcile")), "received")

    assert choice.button == "Mark as delivered"
    assert "with 12 bytes instead of 25" in choice.warnings


@pytest.mark.parametrize("flaw", [{"size": 12}, {"lacks_control_files": True}])
def test_incomplete_delivery_can_be_replaced_as_the_guide_says(series: ExportSeries, flaw: dict[str, object]) -> None:
    series.change_contract(control_files=[{"suffix": ".fin"}])
    job = situations.save_yes(situations.denied(series.recipient.destination), **flaw)
    operator = sign_in_as("Export operators", job.tenant)

    submit_form(
        sign_in_as(APPROVERS, job.tenant),
        export_url(job.id, "replace"),
        send_again="on",
        deduplicates="no",
        reason="They have deleted it unused",
    )
    replacement = situations.its_replacement(job)
    operator.post(export_url(replacement.id, "send_now"))
    series.deliver(replacement)
    assert "No need" in text_of(operator.get(export_url(job.id)))
    operator.post(export_url(job.id, "sent_twice"), {"state": "NotNeeded"})
    submit_form(operator, export_url(job.id, "dismiss"), reason="It was replaced")

    assert series.recipient.list_files() == [job.expected_file_name, f"{job.expected_file_name}.fin"]
    assert series.recipient.has_authorized_file(replacement)
    assert list_export_ids(operator, "/admin/attention/") == []


@pytest.mark.parametrize("is_restored", [False, True], ids=["no control file", "no checksum after a restore"])
def test_dispute_that_their_answer_cannot_settle_can_be_dismissed(series: ExportSeries, *, is_restored: bool) -> None:
    series.change_contract(control_files=[{"suffix": ".fin"}])
    job = situations.denied(series.recipient.destination)
    if is_restored:
        restore_and_review(job.tenant)
    situations.save_yes(job, lacks_control_files=not is_restored)
    operator = sign_in_as("Export operators", job.tenant)
    assert str(job.id) in list_export_ids(operator, "/admin/attention/")

    submit_form(operator, export_url(job.id, "dismiss"), reason="They use the file that they have")

    assert list_export_ids(operator, "/admin/attention/") == []
    assert "Disputed" in text_of(operator.get(export_url(job.id)))


@pytest.mark.parametrize("point", ["build.before", "authorize.after"])
def test_size_that_a_replacement_saw_corrects_nothing_until_the_partner_confirms_it(
    series: ExportSeries, point: str
) -> None:
    series.change_contract(may_read=False)
    original, replacement = fail_and_replace(series)
    with paused_at(point) as pause:
        running = series.local_worker.start(replacement)
        pause.wait()
        series.path(original).write_bytes(bytes(original.expected_file_bytes or 0))
    assert running.result(60)
    assert reload(replacement).failure_reason == FailureReason.FINAL_NAME_OCCUPIED

    assert decisions.correct(original, Status.COMPLETED) is DecisionResult.NOT_PROVED
    assert correct_by_name_and_size(original) is DecisionResult.RECORDED


@pytest.mark.parametrize("state", ["delivering", "completed", "unknown", "reconciled_to_failed"])
def test_name_and_size_are_refused_if_a_replacement_may_have_written_that_name(state: str) -> None:
    original = ExportFactory.create(reconciled_to_failed=True)
    ExportFactory.create(original=original, sha256=bytes(32), **{state: True})

    page = sign_in_as(STAFF, original.tenant).get(f"{EXPORTS}{original.id}/correct/")
    assert "must confirm the file's SHA-256" in read_choice(page, "received").warnings
    submit_yes(original)
    assert correct_by_name_and_size(original) is DecisionResult.NOT_PROVED


def test_name_and_size_are_refused_if_the_original_may_have_written_that_name() -> None:
    replacement = ExportFactory.create(
        original=ExportFactory.create(reconciled_to_failed=True), reconciled_to_failed=True
    )

    assert correct_by_name_and_size(replacement) is DecisionResult.NOT_PROVED


def test_name_and_size_are_refused_if_the_contract_of_a_replacement_cannot_be_read(destination: Destination) -> None:
    original = situations.denied(destination)
    damaged = ContractFactory.create(destination=destination, active=True)
    ExportFactory.create(original=reload(original), failed=True, failure_reason=FailureReason.NOT_DELIVERED)
    DestinationContract.objects.filter(id=damaged.id).update(terms={})

    assert correct_by_name_and_size(original) is DecisionResult.NOT_PROVED


def test_no_answer_corrects_an_export_whose_contract_cannot_be_read(destination: Destination) -> None:
    DestinationContract.objects.filter(destination=destination).update(terms={})
    job = situations.denied(destination)

    page = sign_in_as(STAFF, job.tenant).get(export_url(job.id, "correct"))

    assert "This export cannot be marked as delivered." in text_of(page)
    assert decisions.correct_to_delivered(job) is DecisionResult.NOT_PROVED


def test_replacement_is_not_offered_a_correction_once_another_has_found_the_original(destination: Destination) -> None:
    original = situations.denied(destination)
    denied = ExportFactory.create(original=original, reconciled_to_failed=True, sha256=bytes(32))
    situations.found_by_replacement(lambda _: original, destination)
    clerk = sign_in_as(STAFF, original.tenant)

    page = clerk.get(export_url(denied.id, "correct"))

    assert "Because of another replacement, this one cannot be marked as delivered." in text_of(page)
    assert "That replacement has found that the first file arrived." in text_of(page)
    assert read_choice(clerk.get(export_url(denied.id, "answer")), "received").button == "Save the answer"


def test_replacement_that_found_the_original_is_not_its_own_obstacle(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    """It was authorized, and retention has blanked the proof that it sent nothing. So *Correct* opens for it."""
    original = ExportFactory.create(destination=recipient.destination, unknown=True)
    job = ExportFactory.create(original=original)
    with armed("authorize.after", lambda: recipient.file_path(original).write_bytes(CONTENT)):
        local_worker.run(job)
    assert reload(job).failure_reason == FailureReason.ORIGINAL_DELIVERED
    claims = ExportAttemptEvent.objects.filter(kind=EventKind.CLAIMED)
    claims.update(recorded_at=F("recorded_at") - timedelta(days=1_100))
    assert run_as("retention", remove_expired)["evidence"] > 0

    page = sign_in_as(STAFF, recipient.tenant).get(export_url(job.id, "correct"))

    assert read_choice(page, "received").button
    assert "Because of another replacement" not in text_of(page)


def test_name_and_size_are_refused_if_the_attempt_never_published() -> None:
    job = ExportFactory.create(delivering=True)
    transitions.finish(job, Status.FAILED, FailureReason.NOT_DELIVERED, evidence=[])

    assert correct_by_name_and_size(job) is DecisionResult.NOT_PROVED


@pytest.mark.parametrize(
    ("before", "result"), [(Found.PRESENT, DecisionResult.NOT_PROVED), (Found.ABSENT, DecisionResult.RECORDED)]
)
def test_name_and_size_cannot_show_an_overwrite(before: Found, result: DecisionResult) -> None:
    original = ExportFactory.create(failed=True)
    ref = OverwriteAgreementFactory.create(destination=original.destination).ref
    job = ExportFactory.create(original=original, overwrite_agreement_ref=ref, delivering=True)
    intent = transitions.about_to_publish(job, before=before)
    decisions.reconcile(transitions.finish(job, Status.OUTCOME_UNKNOWN, evidence=[intent]), Status.FAILED)

    assert correct_by_name_and_size(job) is result


def test_name_and_size_correct_a_direct_upload_that_we_saw_incomplete(destination: Destination) -> None:
    job = situations.mark_as_not_delivered(situations.unknown_after_we_saw_it(destination, size=12))

    assert correct_by_name_and_size(job) is DecisionResult.RECORDED


def test_name_and_size_do_not_outweigh_a_rejection_or_other_content() -> None:
    destination = DestinationFactory.create(approved=True, terms={"acknowledgment_name": "{name}.ack"})
    rejected, altered = ExportFactory.create_batch(2, destination=destination, reconciled_to_failed=True)
    transitions.append_evidence(rejected, Acknowledged(binding=Binding.ATTEMPT, accepted=False))
    other_content = StatResult(found=Found.PRESENT, size=altered.expected_file_bytes, sha256="5" * 64)
    transitions.append_evidence(altered, LaterCheck(files={str(altered.expected_file_name): other_content}))

    assert correct_by_name_and_size(rejected) is DecisionResult.NOT_PROVED
    assert correct_by_name_and_size(altered) is DecisionResult.NOT_PROVED
