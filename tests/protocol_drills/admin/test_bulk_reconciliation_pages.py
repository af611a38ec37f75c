"""Tests for bulk reconciliation, in which each file has its own answer, by a tick or by its pasted name."""

from typing import Any

import pytest
from django.db import connections

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.actions.create_export import Created
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Document
from exports.models import BulkAction, BulkActionItem, Destination, ExportAttemptEvent
from exports.states import EventKind, Status
from exports.support import failpoints
from reconciliation.proposals import PartnerReply
from tests.support import decisions, transitions
from tests.support.console.banners import read_banner
from tests.support.console.bulk_reconciliation import (
    SOURCE,
    confirm,
    enter,
    format_ls,
    format_sha256sum,
    list_folder,
    list_names,
    open_form,
    preview,
    read_outcomes,
    tick,
)
from tests.support.console.pages import (
    expire_reauthentication,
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
from tests.support.roles import RoleClient, role
from tests.support.worker import LocalWorker, armed, broken_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


def test_bulk_reconciliation_completes_exports_confirmed_by_the_partner(
    staff: RoleClient, approved_destination: Destination
) -> None:
    listed, named, missing, other = (
        ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(4)
    )
    path = open_form(staff, listed, named, missing, other)
    lines = [format_sha256sum(listed), list_names(named), format_ls(other, size=9_999_999)]

    shown = preview(staff, path, received="\n".join(lines))

    assert "Mark 2 of 4 files as delivered?" in shown
    assert "Received: we mark these 2 as delivered" in shown
    assert "They didn't say: this one stays unknown" in shown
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

    assert "has 0 bytes" in preview(staff, path, received=format_ls(job, size=0))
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
    data = {"received": format_sha256sum(jobs[0]), **SOURCE}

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

    preview(staff, path, received=f"{format_sha256sum(twins[0])}\n{format_sha256sum(distinct)}")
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

    preview(staff, path, received=list_folder(partner.directory))
    result = confirm(staff, path)

    assert (reload(collected).status, reload(waiting).status) == (Status.OUTCOME_UNKNOWN, Status.COMPLETED)
    assert "to look it up in the server's log." in result
    replace = approver.post(f"{LIST}many/?kind=replace", {"job": [collected.id, waiting.id]}, follow=True)
    assert "No replacement can be sent from here" in text_of(replace)


def test_ticks_decide_their_own_rows_and_both_pages_name_who_replaces(
    staff: RoleClient, approved_destination: Destination
) -> None:
    approver = UserFactory.create(tenants=[approved_destination.tenant], role=APPROVERS)
    jobs = ExportFactory.create_batch(3, destination=approved_destination, unknown=True, own_contact=True)
    received, denied, _unanswered = jobs
    path = open_form(staff, *jobs)

    shown = preview(staff, path, **tick("received", received), **tick("missing", denied))
    result = confirm(staff, path)

    assert "Mark 1 as delivered and 1 as not delivered" in shown
    assert f"Next, {approver.username} decides whether to send it again. Go on only if they checked their log" in shown
    assert [reload(job).status for job in jobs] == [Status.COMPLETED, Status.FAILED, Status.OUTCOME_UNKNOWN]
    assert f"Nothing is sent again by itself. Ask {approver.username} to replace this one" in result


def test_proposals_are_built_outside_any_transaction(
    staff: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Thousands of them can take longer than the database lets a transaction idle."""
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    propose = PartnerReply.propose
    in_transaction = set()

    def watch(*arguments: Any) -> Any:
        in_transaction.add(any(connection.in_atomic_block for connection in connections.all()))
        return propose(*arguments)

    monkeypatch.setattr(PartnerReply, "propose", watch)

    preview(staff, open_form(staff, job), **tick("missing", job))

    assert in_transaction == {False}


def test_silence_about_a_file_decides_and_saves_nothing(staff: RoleClient, approved_destination: Destination) -> None:
    named, unnamed = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)
    before = ExportAttemptEvent.objects.filter(job=unnamed).count()
    path = open_form(staff, named, unnamed)

    preview(staff, path, never_received=list_names(named))
    confirm(staff, path)

    assert reload(named).status == Status.FAILED
    assert ExportAttemptEvent.objects.filter(job=unnamed).count() == before


def test_form_for_several_preselects_no_answer(staff: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)

    assert get_choices(staff.get(path), f"answer-{job.id}") == ["received", "missing", ""]
    assert "This answer settles nothing" in preview(staff, path)


def test_line_that_is_no_name_refuses_the_paste(staff: RoleClient, approved_destination: Destination) -> None:
    arrived, lost = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)

    page = enter(staff, open_form(staff, arrived, lost), received=f"{list_names(arrived)}\nMissing\n{list_names(lost)}")

    assert page.status_code == 400
    assert "We cannot tell what “Missing” means. Do not just delete it" in text_of(page)
    assert not BulkActionItem.objects.exclude(proposal={}).exists()


@pytest.mark.parametrize(("yes", "no"), [("box", "box"), ("box", "row"), ("row", "box")])
def test_two_answers_about_one_file_are_refused(
    staff: RoleClient, approved_destination: Destination, yes: str, no: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    yeses = {"box": {"received": list_names(job)}, "row": tick("received", job)}
    noes = {"box": {"never_received": list_names(job)}, "row": tick("missing", job)}

    page = enter(staff, open_form(staff, job), **yeses[yes], **noes[no])

    assert page.status_code == 400
    assert f"Entered both as “Received” and as “Never received”: {job.expected_file_name}." in text_of(page)


def test_denied_name_inside_a_received_one_stays_unknown(staff: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    renamed = f"20261230_{list_names(job).upper()}"

    shown = preview(staff, open_form(staff, job), received=renamed, never_received=list_names(job))

    assert "This answer settles nothing" in shown
    assert f"Not among these files, so nothing is recorded about: {renamed}." in shown


def test_old_email_about_the_original_does_not_deny_its_replacement(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker)
    staff = sign_in_as("Reconciliation staff", series.recipient.tenant)
    lost = series.run_and_lose_file()
    decisions.reconcile(lost, Status.FAILED)
    replacement = ExportFactory.create(original=reload(lost), unknown=True)
    assert replacement.expected_file_name == lost.expected_file_name
    path = open_form(staff, replacement)
    assert f"{replacement.expected_file_name} (the one sent at " in staff.get(path).context["email"]

    assert "This answer settles nothing" in preview(staff, path, never_received=list_names(lost))
    assert "Mark 1 file as not delivered?" in preview(staff, path, **tick("missing", replacement))


def test_bulk_reconciliation_skips_an_export_that_changed_after_the_preview(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = open_form(staff, job)
    preview(staff, path, received=format_sha256sum(job))
    transitions.append_evidence(job, Document(reference="x", observed_by="user:ann", observed_at=job.created_at))
    confirm(staff, path)
    assert read_outcomes(job) == ["ChangedMeanwhile"]
    assert reload(job).status == Status.OUTCOME_UNKNOWN


@pytest.mark.parametrize("news", ["evidence", "decision", "replacement"])
def test_bulk_reconciliation_sees_what_happens_while_it_works_on_other_exports(
    staff: RoleClient, approved_destination: Destination, news: str
) -> None:
    jobs = [ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(2)]
    path = open_form(staff, *jobs)
    preview(staff, path, received=list_names(*jobs))
    last = BulkActionItem.objects.latest("id").job

    def intervene() -> None:
        failpoints.disarm()
        with role("default"):
            if news == "evidence":
                transitions.append_evidence(last, transitions.INCONCLUSIVE_EVIDENCE)
            elif news == "decision":
                decisions.reconcile(last, Status.FAILED)
            else:
                ExportFactory.create(original=last, unknown=True)

    with armed("bulk.item.after", intervene):
        confirm(staff, path)

    assert read_outcomes(last) == ["AnswerSaved" if news == "decision" else "ChangedMeanwhile"]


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
    listed = format_sha256sum(delivered) if has_hash else list_names(delivered)
    staff = sign_in_as("Reconciliation staff", series.recipient.tenant)

    assert "Another export used the same file name" in preview(staff, open_form(staff, lost), received=listed)


def test_listed_file_that_is_recorded_as_failed_is_shown_and_disputed(
    staff: RoleClient, approved_destination: Destination
) -> None:
    unknown = ExportFactory.create(destination=approved_destination, unknown=True)
    failed, unlisted = ExportFactory.create_batch(2, destination=approved_destination, reconciled_to_failed=True)
    path = open_form(staff, unknown)
    expire_reauthentication(staff)

    shown = preview(staff, path, received=list_names(unknown, failed))

    disputed, _, delivered = shown.partition("Received: we mark this one as delivered")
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

    preview(staff, path, received=f"{format_ls(unknown, size=40_000)}\n{format_ls(failed, size=40_000)}")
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

    assert "This answer settles nothing" in preview(staff, open_form(staff, job), **tick("missing", job))


def test_list_stops_the_replacement_of_a_file_that_was_not_selected(
    staff: RoleClient, approved_destination: Destination
) -> None:
    selected, replaced = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)
    replacement = ExportFactory.create(original=replaced)
    path = open_form(staff, selected)

    assert "That stops its replacement" in preview(staff, path, received=list_names(replaced))
    confirm(staff, path)

    assert read_banner(staff.get(export_url(replacement.id))).startswith("This replacement is not needed")


def test_yes_that_news_has_overtaken_still_warns_of_the_replacement(
    staff: RoleClient, operator: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    ExportFactory.create(original=job)
    path = open_form(staff, job)
    preview(staff, path, received=list_names(job))
    transitions.append_evidence(job, transitions.INCONCLUSIVE_EVIDENCE)

    confirm(staff, path)

    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert read_banner(operator.get(export_url(job.id))).endswith("so cancel the replacement.")
