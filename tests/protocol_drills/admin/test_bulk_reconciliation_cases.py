"""Further cases of reconciling several exports: control files, earlier answers, changes, crashes and upgrades."""

from typing import Any

import pytest
from django.utils import timezone

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import PartnerStatement
from exports.models import BulkAction, BulkActionItem, Destination, ExportAttemptEvent, ExportJob, Tenant
from exports.queries.delivery_case import load_evidence
from exports.states import EventKind, Status
from tests.support import transitions
from tests.support.console.banners import read_banner
from tests.support.console.bulk_reconciliation import (
    SOURCE,
    confirm,
    format_ls,
    format_sha256sum,
    list_names,
    open_form,
    preview,
    read_outcomes,
    tick,
)
from tests.support.console.pages import fields_of, get_choices, run_bulk_actions, sign_in_as, submit_form, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OLD_REASON = "This file is not in the partner's list."


@pytest.fixture
def job(approved_destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=approved_destination, unknown=True)


def answer_alone(staff: RoleClient, job: ExportJob, statement: str, **values: Any) -> None:
    sent = submit_form(staff, export_url(job.id, "reconcile"), statement=statement, evidence_ref="Call", **values)
    assert sent.status_code == 302


@pytest.fixture
def with_control_file(tenant: Tenant) -> ExportJob:
    terms = {"file_name": "{key}.csv", "control_files": [{"suffix": ".fin", "replaces_extension": True}]}
    destination = DestinationFactory.create(approved=True, tenant=tenant, terms=terms)
    return ExportFactory.create(destination=destination, unknown=True)


@pytest.mark.soak_except("-{}.csv\\n{}.fin*", "received*file.", "*not delivered")
@pytest.mark.parametrize(
    ("row", "received", "never_received", "outcome", "sentence"),
    [
        ("received", "", "", "Completed", "we mark this one as delivered"),
        ("", "{}.csv\n{}.fin", "", "Completed", "we mark this one as delivered"),
        ("", "{}.csv", "", "StillUnknown", "Their list has the file, but not its control file."),
        ("", "{}.csv", "{}.fin", "Skipped", "They received the file, but not its control file."),
        ("received", "", "{}.fin", "Skipped", "They received the file, but not its control file."),
        ("", "{}.fin", "{}.csv", "Skipped", "It may be this one, or its control file."),
        ("", "{}.fin", "", "Skipped", "They didn't say"),
        ("", "", "{}.fin", "Skipped", "They didn't say"),
        ("", "", "{}.csv", "Failed", "we mark this one as not delivered"),
    ],
)
def test_yes_needs_the_control_file_too(  # noqa: PLR0917 - the columns of the table
    staff: RoleClient,
    with_control_file: ExportJob,
    row: str,
    received: str,
    never_received: str,
    outcome: str,
    sentence: str,
) -> None:
    job = with_control_file
    boxes = {"received": received, "never_received": never_received}
    path = open_form(staff, job)

    shown = preview(
        staff, path, **tick(row, job), **{box: text.replace("{}", job.delivery_key) for box, text in boxes.items()}
    )
    confirm(staff, path)

    assert sentence in shown
    assert read_outcomes(job) == [outcome]


def test_yes_whose_control_file_is_denied_links_to_the_form_for_one(
    staff: RoleClient, with_control_file: ExportJob
) -> None:
    job = with_control_file
    path = open_form(staff, job)

    preview(staff, path, received=list_names(job), never_received=f"{job.delivery_key}.fin")

    assert f'href="{export_url(job.id, "reconcile")}"' in staff.get(path).text


def test_yes_whose_control_file_is_denied_still_disputes_a_failure(
    staff: RoleClient, with_control_file: ExportJob
) -> None:
    failed = ExportFactory.create(destination=with_control_file.destination, reconciled_to_failed=True)
    path = open_form(staff, with_control_file, failed)

    preview(staff, path, received=list_names(failed), never_received=f"{failed.delivery_key}.fin")
    confirm(staff, path)

    assert "Disputed" in text_of(staff.get(export_url(failed.id)))


def test_tick_does_not_take_back_a_differing_size(staff: RoleClient, job: ExportJob) -> None:
    answer_alone(staff, job, "received", size="1", save="yes")

    assert "This answer settles nothing" in preview(staff, open_form(staff, job), **tick("received", job))


def test_pasted_size_counts_beside_a_tick(staff: RoleClient, job: ExportJob) -> None:
    shown = preview(staff, open_form(staff, job), received=format_ls(job, size=7), **tick("received", job))

    assert "In doubt: this one stays unknown" in shown


def test_size_and_checksum_on_separate_lines_describe_one_file(staff: RoleClient, job: ExportJob) -> None:
    shown = preview(staff, open_form(staff, job), received=f"{format_ls(job)}\n{format_sha256sum(job)}")

    assert "Mark 1 file as delivered?" in shown


def test_name_with_two_sizes_decides_nothing(staff: RoleClient, job: ExportJob) -> None:
    shown = preview(staff, open_form(staff, job), received=f"{format_ls(job)}\n{format_ls(job, size=7)}")

    assert "This answer settles nothing" in shown


def test_names_of_other_files_are_shown_and_decide_nothing(staff: RoleClient, job: ExportJob) -> None:
    unselected = ExportFactory.create(destination=job.destination, unknown=True)
    of_another_tenant = ExportFactory.create(reconciled_to_failed=True)

    shown = preview(
        staff, open_form(staff, job), received=list_names(of_another_tenant), never_received=list_names(unselected)
    )

    assert "This answer settles nothing" in shown
    assert list_names(of_another_tenant) in shown
    assert list_names(unselected) in shown
    assert BulkActionItem.objects.get().job == job


def test_colleagues_decision_about_one_file_discards_no_tick(staff: RoleClient, job: ExportJob) -> None:
    marked_failed, marked_delivered = ExportFactory.create_batch(2, destination=job.destination, unknown=True)
    path = open_form(staff, job, marked_failed, marked_delivered)
    old_tab = fields_of(staff.get(path)) | tick("received", job, marked_failed) | tick("missing", marked_delivered)
    answer_alone(staff, marked_failed, "missing")
    answer_alone(staff, marked_delivered, "received")

    shown = text_of(staff.post(path, old_tab | SOURCE, follow=True))
    confirm(staff, path)

    assert "They say that they never received it, but it is recorded as delivered." in shown
    assert read_outcomes(job, marked_failed, marked_delivered) == ["Completed", "AnswerSaved", "Skipped"]


def test_ticks_do_not_cover_an_export_that_was_still_being_sent(staff: RoleClient, job: ExportJob) -> None:
    sending = ExportFactory.create(destination=job.destination, delivering=True)
    path = open_form(staff, job, sending)
    page = staff.get(path)
    old_tab = {name: "missing" for name in fields_of(page) if get_choices(page, name)}
    transitions.finish(sending, Status.OUTCOME_UNKNOWN, evidence=[transitions.about_to_publish(sending)])

    staff.post(path, old_tab | SOURCE)
    confirm(staff, path)

    assert (reload(job).status, reload(sending).status) == (Status.FAILED, Status.OUTCOME_UNKNOWN)


def test_changing_the_answer_loses_no_yes(staff: RoleClient, job: ExportJob) -> None:
    added = ExportFactory.create(destination=job.destination, unknown=True)
    pasted = ExportFactory.create(destination=job.destination, reconciled_to_failed=True)
    path = open_form(staff, job, added)
    preview(staff, path, received=list_names(pasted), **tick("received", job))
    answer_alone(staff, job, "missing")

    preview(staff, path, **tick("received", added))
    confirm(staff, path)

    assert read_outcomes(job, pasted, added) == ["AnswerSaved", "AnswerSaved", "Completed"]


def test_pasted_name_does_not_mark_a_replacement_as_delivered(staff: RoleClient, job: ExportJob) -> None:
    replacement = ExportFactory.create(original=job, unknown=True, sha256=bytes(32))

    assert "This answer settles nothing" in preview(staff, open_form(staff, job, replacement), received=list_names(job))


def test_ticked_yes_about_a_shared_name_is_saved_and_left_to_the_form_for_one(
    staff: RoleClient, job: ExportJob
) -> None:
    replacement = ExportFactory.create(original=job, unknown=True, sha256=bytes(32))
    path = open_form(staff, job, replacement)

    assert "Ask when they got their copy" in preview(
        staff, path, **tick("received", job), **tick("missing", replacement)
    )
    confirm(staff, path)

    assert read_outcomes(job, replacement) == ["StillUnknown", "Failed"]
    assert "says that it arrived" in read_banner(staff.get(export_url(job.id)))


def test_answer_has_the_time_at_which_it_was_entered(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    entered_after = timezone.now()
    preview(staff, path, **tick("received", job))
    entered_before = timezone.now()

    confirm(staff, path)

    answer = load_evidence(job)[-1]
    assert isinstance(answer, PartnerStatement)
    assert entered_after < answer.observed_at < entered_before


def test_reply_that_is_submitted_twice_confirms_nothing(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    reply = fields_of(staff.get(path)) | tick("missing", job) | SOURCE

    assert [staff.post(path, reply).status_code for _ in range(2)] == [302, 302]

    assert BulkAction.objects.get().confirmed_at is None


def test_reply_after_the_confirmation_is_not_dropped_silently(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    old_tab = fields_of(staff.get(path)) | tick("missing", job) | SOURCE
    preview(staff, path, **tick("received", job))
    confirm(staff, path)

    assert "already confirmed, so the form changed nothing" in text_of(staff.post(path, old_tab, follow=True))


def test_yes_disputes_a_failure_that_was_recorded_after_the_preview(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, **tick("received", job))
    answer_alone(staff, job, "missing")

    assert "Received, but recorded as not delivered" in confirm(staff, path)
    assert "says that it arrived" in read_banner(staff.get(export_url(job.id)))


def test_yes_decides_nothing_if_a_replacement_was_sent_after_the_preview(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, **tick("received", job))
    ExportFactory.create(original=job, completed=True)

    assert "Changed since the preview (1)" in confirm(staff, path)
    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_result_stops_asking_for_a_replacement_once_there_is_one(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, **tick("missing", job))
    assert "replace this one" in confirm(staff, path)

    ExportFactory.create(original=reload(job))

    assert "replace this one" not in text_of(staff.get(path))


def test_result_does_not_suggest_replacing_an_export_that_someone_tried_to_cancel(
    staff: RoleClient, operator: RoleClient, job: ExportJob
) -> None:
    submit_form(operator, export_url(job.id, "cancel"), reason="Wrong people")
    path = open_form(staff, job)
    preview(staff, path, **tick("missing", job))

    result = confirm(staff, path)

    assert "“Needs attention” still lists this one." in result
    assert "replace this one" not in result


def test_pages_take_no_more_queries_for_more_exports(staff: RoleClient, approved_destination: Destination) -> None:
    def count_queries(size: int) -> int:
        jobs = ExportFactory.create_batch(size, destination=approved_destination, unknown=True)
        path = open_form(staff, *jobs)
        with capture_queries(*ALIASES) as before:
            preview(staff, path, received=list_names(*jobs[::3]), never_received=list_names(*jobs[1::3]))
        confirm(staff, path)
        with capture_queries(*ALIASES) as after:
            staff.get(path)
        return len(before) + len(after)

    assert 0 < count_queries(3) >= count_queries(12)


def test_denial_that_2_0_inferred_from_a_list_is_not_shown_as_the_partners_word(
    staff: RoleClient, job: ExportJob
) -> None:
    approver = sign_in_as(APPROVERS, job.tenant)
    answer_alone(staff, job, "missing")
    assert "never arrived" in text_of(approver.get(export_url(job.id, "replace")))

    ExportAttemptEvent.objects.filter(kind=EventKind.RECONCILED).update(justification=OLD_REASON)

    for page in ("change", "replace"):
        text = text_of(approver.get(export_url(job.id, page)))
        assert "never arrived" not in text
        assert "could not tell" in text


@pytest.mark.soak_except("user_evidence.after", "bulk.item.after")
@pytest.mark.parametrize("point", ["user_evidence.after", "decision.after", "bulk.item.after"])
def test_bulk_reconciliation_resumes_after_worker_crash(
    staff: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, point: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)
    preview(staff, path, received=format_sha256sum(job))
    submit_form(staff, path)

    def crash(reached: str) -> None:
        if reached == point:
            raise KeyboardInterrupt

    for module in ("exports.actions.bulk_action", "reconciliation.actions"):
        monkeypatch.setattr(f"{module}.failpoint", crash)
    with pytest.raises(KeyboardInterrupt):
        run_bulk_actions()
    monkeypatch.undo()
    BulkAction.objects.update(lease_expires_at="2020-01-01T00:00Z")
    run_bulk_actions()

    assert read_outcomes(job) == ["Completed"]
    events = ExportAttemptEvent.objects.filter(job_id=job.id, observed_by="user:rita").values_list("kind", flat=True)
    assert sorted(events) == [EventKind.DELIVERY_EVIDENCE, EventKind.RECONCILED]
