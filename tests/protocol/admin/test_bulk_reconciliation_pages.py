"""Tests for bulk reconciliation, which resolves unknown outcomes using a partner's list of received files."""

import pytest

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.actions.create_export import Created
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Document
from exports.models import BulkAction, BulkActionItem, Destination, ExportAttemptEvent
from exports.states import EventKind, Status
from tests.support import decisions, transitions
from tests.support.console.banners import read_banner
from tests.support.console.bulk_reconciliation import (
    FOLDER_LIST,
    SOURCE,
    confirm,
    format_line,
    list_folder,
    open_form,
    preview,
    preview_list,
    read_outcomes,
)
from tests.support.console.pages import (
    expire_reauthentication,
    fields_of,
    get_choices,
    run_bulk_actions,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES, PASSWORD
from tests.support.export_series import ExportSeries
from tests.support.factories import DestinationFactory, ExportFactory, UserFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker, broken_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


def test_bulk_reconciliation_completes_exports_confirmed_by_the_partner(
    staff: RoleClient, approved_destination: Destination
) -> None:
    listed, named, missing, other = (
        ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(4)
    )
    path = open_form(staff, listed, named, missing, other)
    lines = [
        "name,size,sha256",
        format_line(listed),
        f"{named.expected_file_name},,",
        format_line(other, size=9_999_999),
    ]

    shown = preview_list(staff, path, "\n".join(lines))

    assert "Mark 2 of 4 files as delivered?" in shown
    assert "On their list: we mark these 2 as delivered" in shown
    assert "Not on their list: this one stays unknown" in shown
    assert "The partner's file has 9,999,999 bytes" in shown
    assert ExportAttemptEvent.objects.filter(kind=EventKind.RECONCILED).count() == 0
    results = confirm(staff, path)

    assert [reload(job).status for job in (listed, named, missing, other)] == [
        *[Status.COMPLETED] * 2,
        *[Status.OUTCOME_UNKNOWN] * 2,
    ]
    details = ExportAttemptEvent.objects.filter(kind=EventKind.RECONCILED).values_list("detail", "observed_by")
    assert all(by == "user:rita" and SOURCE["evidence_ref"] in str(detail) for detail, by in details)
    assert "we marked these 2 as delivered" in results
    assert "Nothing more needs doing for these 2." in results
    assert "cannot confirm this" not in text_of(staff.get(export_url(listed.id)))
    assert "cannot confirm this" in text_of(staff.get(export_url(named.id)))


def test_file_listed_with_zero_bytes_does_not_count_as_delivered(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)

    assert "has 0 bytes" in preview_list(staff, path, f"File Name,File Size\n{job.expected_file_name},0")
    confirm(staff, path)

    assert (read_outcomes(job), reload(job).status) == (["StillUnknown"], Status.OUTCOME_UNKNOWN)


def test_bulk_reconciliation_requires_all_exports_to_have_the_same_partner(
    staff: RoleClient, approved_destination: Destination
) -> None:
    destinations = [
        DestinationFactory.create(
            approved=True, tenant=approved_destination.tenant, terms={"user": user, "file_name": "people.csv"}
        )
        for user in ("one", "two")
    ]
    jobs = [ExportFactory.create(destination=each, unknown=True) for each in destinations]
    data = {"lines": f"name,size,sha256\n{format_line(jobs[0])}", **FOLDER_LIST}

    assert "Select the exports of one partner" in text_of(staff.post(open_form(staff, *jobs), data, follow=True))
    assert not BulkActionItem.objects.exclude(proposal={}).exists()


def test_bulk_reconciliation_skips_exports_whose_files_are_indistinguishable(
    staff: RoleClient, approved_destination: Destination
) -> None:
    approved_destination = DestinationFactory.create(
        approved=True, tenant=approved_destination.tenant, terms={"file_name": "people.csv"}
    )
    twins = [ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(2)]
    distinct = ExportFactory.create(destination=approved_destination, delivering=True, sha256=bytes(32))
    transitions.append_evidence(distinct, transitions.about_to_publish(distinct))
    path = open_form(staff, *twins, transitions.finish(distinct, Status.OUTCOME_UNKNOWN))

    preview_list(staff, path, f"name,size,sha256\n{format_line(twins[0])}\n{format_line(distinct)}")
    confirm(staff, path)

    assert read_outcomes(*twins, distinct) == ["Skipped", "Skipped", "Completed"]


def test_file_that_was_picked_up_from_the_folder_is_not_sent_again(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker)
    with broken_at("delivery.after_publish"):
        collected, waiting = series.run(), series.run()
    series.path(collected).unlink()
    staff = sign_in_as("Reconciliation staff", series.recipient.tenant)
    approver = sign_in_as(APPROVERS, series.recipient.tenant)
    path = open_form(staff, collected, waiting)

    preview_list(staff, path, list_folder(partner.directory))
    result = confirm(staff, path)

    assert (reload(collected).status, reload(waiting).status) == (Status.OUTCOME_UNKNOWN, Status.COMPLETED)
    assert "to have the server's log checked." in result
    assert "could not tell whether it arrived" in read_banner(approver.get(export_url(collected.id)))
    replace = approver.post(f"{LIST}many/?kind=replace", {"job": [collected.id, waiting.id]}, follow=True)
    assert "No replacement can be sent from here" in text_of(replace)


def test_log_denies_what_it_omits_and_the_result_names_who_replaces_it(
    staff: RoleClient, approved_destination: Destination
) -> None:
    approver = UserFactory.create(tenants=[approved_destination.tenant], role=APPROVERS)
    listed, omitted = ExportFactory.create_batch(2, destination=approved_destination, unknown=True, own_contact=True)
    path = open_form(staff, listed, omitted)

    shown = preview_list(staff, path, listed.expected_file_name, "log")
    result = confirm(staff, path)

    assert "Mark 1 as delivered and 1 as not delivered" in shown
    assert (reload(listed).status, reload(omitted).status) == (Status.COMPLETED, Status.FAILED)
    assert f"Nothing is sent again by itself. Ask {approver.username} to replace this one" in result


def test_name_inside_other_text_of_a_log_is_no_denial(staff: RoleClient, approved_destination: Destination) -> None:
    jobs = quoted, longer, shortened = ExportFactory.create_batch(3, destination=approved_destination, unknown=True)
    lines = [f"'{quoted.expected_file_name}'", f"{longer.expected_file_name}.part", f"{shortened.delivery_key[:8]}…"]
    path = open_form(staff, *jobs)

    preview_list(staff, path, "\n".join(lines), "log")

    assert "Named only inside other text: these 3 stay unknown" in confirm(staff, path)
    assert all("could not tell" in read_banner(staff.get(export_url(job.id))) for job in jobs)


def test_list_of_a_folder_may_be_empty(staff: RoleClient, approved_destination: Destination) -> None:
    path = open_form(staff, ExportFactory.create(destination=approved_destination, unknown=True))

    assert "Not on their list: this one stays unknown" in preview_list(staff, path, "")


def test_form_for_several_preselects_nothing(staff: RoleClient, approved_destination: Destination) -> None:
    page = staff.get(open_form(staff, ExportFactory.create(destination=approved_destination, unknown=True)))

    for name in ("statement", "source"):
        assert get_choices(page, name)
        assert name not in fields_of(page)


def test_bulk_reconciliation_skips_an_export_that_changed_after_the_preview(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)
    preview_list(staff, path, f"name,size,sha256\n{format_line(job)}")
    transitions.append_evidence(job, Document(reference="x", observed_by="user:ann", observed_at=job.created_at))
    confirm(staff, path)
    assert read_outcomes(job) == ["ChangedMeanwhile"]
    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_bulk_reconciliation_is_denied_to_operators(operator: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    sent = operator.post(f"{LIST}many/?kind=reconcile", {"job": [str(job.id)]})
    assert (sent.status_code, BulkAction.objects.count()) == (403, 0)


@pytest.mark.parametrize("has_hash", [True, False])
def test_replacement_file_does_not_prove_that_the_original_arrived(
    partner: PartnerAccount, local_worker: LocalWorker, *, has_hash: bool
) -> None:
    series = ExportSeries(partner, local_worker)
    lost = series.run_and_lose_file()
    created = decisions.request_replacement(lost)
    assert isinstance(created, Created)
    delivered = series.deliver(created.job)
    listed = f"name,size,sha256\n{format_line(delivered)}" if has_hash else str(delivered.expected_file_name)
    staff = sign_in_as("Reconciliation staff", series.recipient.tenant)

    assert "Another export used the same file name" in preview_list(staff, open_form(staff, lost), listed)


def test_listed_file_that_is_recorded_as_failed_is_shown_and_disputed(
    staff: RoleClient, approved_destination: Destination
) -> None:
    unknown = ExportFactory.create(destination=approved_destination, unknown=True)
    failed, unlisted = ExportFactory.create_batch(2, destination=approved_destination, reconciled_to_failed=True)
    path = open_form(staff, unknown)
    expire_reauthentication(staff)

    shown = preview_list(staff, path, f"name,size,sha256\n{format_line(unknown)}\n{format_line(failed)}")

    disputed, _, delivered = shown.partition("On their list: we mark this one as delivered")
    assert failed.delivery_key[:8] in disputed.partition("Received, but recorded as not delivered")[2]
    assert unknown.delivery_key[:8] in delivered
    assert unlisted.delivery_key[:8] not in shown
    prompt = submit_form(staff, path)["Location"]
    assert BulkAction.objects.get().confirmed_at is None
    staff.post(prompt, {"password": PASSWORD})
    run_bulk_actions()
    assert read_outcomes(unknown, failed) == ["Completed", "AnswerSaved"]
    assert "Disputed" in text_of(staff.get(f"{LIST}{failed.id}/change/"))


def test_differing_files_are_saved_as_answers(staff: RoleClient, approved_destination: Destination) -> None:
    unknown = ExportFactory.create(destination=approved_destination, unknown=True)
    failed = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    path = open_form(staff, unknown)

    preview_list(
        staff, path, f"name,size,sha256\n{format_line(unknown, size=40_000)}\n{format_line(failed, size=40_000)}"
    )
    confirm(staff, path)

    for job in (unknown, failed):
        assert reload(job).status == job.status
        assert "40,000" in read_banner(staff.get(export_url(job.id)))


def test_saved_checksum_of_a_file_that_was_sent_twice_proves_nothing(
    staff: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create(destination=approved_destination, completed=True)
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    transitions.append_evidence(job, decisions.build_partner_statement(job).model_copy(update={"name": None}))

    assert "This answer settles nothing" in preview(staff, open_form(staff, job), "missing")


def test_list_stops_the_replacement_of_a_file_that_was_not_selected(
    staff: RoleClient, approved_destination: Destination
) -> None:
    selected, replaced = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)
    replacement = ExportFactory.create(original=replaced)
    path = open_form(staff, selected)

    assert "That stops its replacement" in preview_list(staff, path, str(replaced.expected_file_name))
    confirm(staff, path)

    assert read_banner(staff.get(export_url(replacement.id))).startswith("This replacement is not needed")


def test_yes_that_news_has_overtaken_still_warns_of_the_replacement(
    staff: RoleClient, operator: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    ExportFactory.create(original=job)
    path = open_form(staff, job)
    preview_list(staff, path, str(job.expected_file_name))
    transitions.append_evidence(job, transitions.INCONCLUSIVE_EVIDENCE)

    confirm(staff, path)

    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert read_banner(operator.get(export_url(job.id))).endswith("so cancel the replacement.")
