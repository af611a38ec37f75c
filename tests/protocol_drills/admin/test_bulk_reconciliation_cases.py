"""Further cases of reconciling several exports: earlier answers, changes meanwhile, bad lists, crashes, upgrades."""

from typing import Any

import pytest
from django.utils import timezone

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import BulkAction, BulkActionItem, Destination, ExportAttemptEvent, ExportJob, Tenant
from exports.states import EventKind, Status
from reconciliation.actions import count_evidence
from tests.support import transitions
from tests.support.console.banners import read_banner
from tests.support.console.bulk_reconciliation import (
    FOLDER_LIST,
    SOURCE,
    confirm,
    format_line,
    open_form,
    preview,
    preview_list,
    read_outcomes,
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


def propose_as_in_2_0(job: ExportJob, group: str) -> None:
    proposal = {
        "group": group,
        "reason": OLD_REASON,
        "reference": "ticket 7",
        "attempt_id": str(job.attempt_id),
        "evidence_count": count_evidence(job.id, job.attempt_id),
        "size": None,
        "sha256": None,
    }
    BulkActionItem.objects.filter(job=job).update(proposal=proposal)


def test_list_without_the_control_file_decides_nothing(staff: RoleClient, tenant: Tenant) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant, terms={"control_files": [{"suffix": ".fin"}]})
    whole, half = ExportFactory.create_batch(2, destination=destination, unknown=True)
    path = open_form(staff, whole, half)

    preview_list(staff, path, f"{whole.expected_file_name}\n{whole.expected_file_name}.fin\n{half.expected_file_name}")

    assert "Their list has the file, but not its control file." in confirm(staff, path)
    assert (reload(whole).status, reload(half).status) == (Status.COMPLETED, Status.OUTCOME_UNKNOWN)


def test_yes_to_all_does_not_take_back_a_differing_size(staff: RoleClient, job: ExportJob) -> None:
    answer_alone(staff, job, "received", size="1", save="yes")

    assert "This answer settles nothing" in preview(staff, open_form(staff, job), "received")


def test_denial_of_all_does_not_cover_an_export_that_was_still_being_sent(staff: RoleClient, job: ExportJob) -> None:
    sending = ExportFactory.create(destination=job.destination, delivering=True)
    path = open_form(staff, job, sending)
    old_tab = fields_of(staff.get(path)) | {"statement": "missing", **SOURCE}
    transitions.finish(sending, Status.OUTCOME_UNKNOWN, evidence=[transitions.about_to_publish(sending)])

    page = text_of(staff.post(path, old_tab, follow=True))

    assert "The form was not applied" in page
    assert "Did 2 files reach" in page


def test_reply_that_is_submitted_twice_confirms_nothing(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    reply = fields_of(staff.get(path)) | {"statement": "missing", **SOURCE}

    assert [staff.post(path, reply).status_code for _ in range(2)] == [302, 302]

    assert BulkAction.objects.get().confirmed_at is None


def test_yes_disputes_a_failure_that_was_recorded_after_the_preview(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, "received")
    answer_alone(staff, job, "missing")

    assert "Received, but recorded as not delivered" in confirm(staff, path)
    assert "says that it arrived" in read_banner(staff.get(export_url(job.id)))


def test_yes_decides_nothing_if_a_replacement_was_sent_after_the_preview(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, "received")
    ExportFactory.create(original=job, completed=True)

    assert "Changed since the preview (1)" in confirm(staff, path)
    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_result_stops_asking_for_a_replacement_once_there_is_one(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    preview(staff, path, "missing")
    assert "replace this one" in confirm(staff, path)

    ExportFactory.create(original=reload(job))

    assert "replace this one" not in text_of(staff.get(path))


def test_result_does_not_suggest_replacing_an_export_that_someone_tried_to_cancel(
    staff: RoleClient, operator: RoleClient, job: ExportJob
) -> None:
    submit_form(operator, export_url(job.id, "cancel"), reason="Wrong people")
    path = open_form(staff, job)
    preview(staff, path, "missing")

    result = confirm(staff, path)

    assert "“Needs attention” still lists this one." in result
    assert "replace this one" not in result


def test_pages_take_no_more_queries_for_more_exports(staff: RoleClient, approved_destination: Destination) -> None:
    def count_queries(size: int) -> int:
        jobs = ExportFactory.create_batch(size, destination=approved_destination, unknown=True)
        path = open_form(staff, *jobs)
        with capture_queries(*ALIASES) as before:
            preview_list(staff, path, "\n".join(str(job.expected_file_name) for job in jobs[::2]), "log")
        confirm(staff, path)
        with capture_queries(*ALIASES) as after:
            staff.get(path)
        return len(before) + len(after)

    assert 0 < count_queries(2) >= count_queries(12)


def test_preview_from_before_an_upgrade_asks_for_the_answer_again(staff: RoleClient, job: ExportJob) -> None:
    path = open_form(staff, job)
    propose_as_in_2_0(job, "missing")

    page = staff.post(path, {"missing": "on", "reason": "Their list"})

    assert get_choices(page, "source")
    assert BulkAction.objects.get().confirmed_at is None


def test_action_that_was_confirmed_before_an_upgrade_keeps_its_yeses_and_denies_nothing(
    staff: RoleClient, job: ExportJob
) -> None:
    listed = ExportFactory.create(destination=job.destination, unknown=True)
    failed = ExportFactory.create(destination=job.destination, reconciled_to_failed=True)
    path = open_form(staff, job, listed, failed)
    for export, group in ((job, "missing"), (listed, "named"), (failed, "disputed")):
        propose_as_in_2_0(export, group)
    BulkAction.objects.update(confirmed_at=timezone.now(), reason="Their list")

    run_bulk_actions()

    assert (reload(job).status, reload(listed).status) == (Status.OUTCOME_UNKNOWN, Status.COMPLETED)
    assert "says that it arrived" in read_banner(staff.get(export_url(failed.id)))
    assert "The outcome stays unknown" in text_of(staff.get(path))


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


@pytest.mark.parametrize("point", ["user_evidence.after", "decision.after", "bulk.item.after"])
def test_bulk_reconciliation_resumes_after_worker_crash(
    staff: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, point: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)
    preview_list(staff, path, f"name,size,sha256\n{format_line(job)}")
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


def test_bulk_reconciliation_rejects_an_unusable_file_list(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    inaccessible = ExportFactory.create(unknown=True)
    path = open_form(staff, job)
    name = str(job.expected_file_name)
    for entered, message in (
        ({"source": "log", "lines": inaccessible.expected_file_name}, "The list names none of these files."),
        ({"source": "log", "lines": ""}, "The list names none of these files."),
        ({"source": "log", "lines": f"-rw-r--r-- 1 crm crm 12 Dec 21 06:00 {name}"}, "This list shows a folder"),
        ({"source": "", "lines": name}, "Select where the list is from."),
        ({"statement": "missing", "lines": name}, "You have entered a list."),
        ({"lines": staff.get(path).context["email"]}, "Keep only the names of the files that they received."),
        ({"lines": f"{name}\n" * 100_000}, "Upload a long list as a file."),
    ):
        refused = staff.post(path, {**FOLDER_LIST, **entered})
        assert (refused.status_code, message in text_of(refused)) == (400, True)
    assert not BulkActionItem.objects.exclude(proposal={}).exists()
