"""The partner turns out to have a file that was replaced: the second copy is stopped, or else they are told."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import AuditEntry, Destination, ExportJob, Hold, Tenant
from exports.states import Status
from tests.support import situations
from tests.support.console.banners import give_answer, read_banner
from tests.support.console.pages import fields_of, find_suggested, list_export_ids, sign_in_as, submit_form, text_of
from tests.support.factories import ContactFactory, ExportFactory, TenantFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("check_invariants"),
]

ATTENTION = "/admin/attention/"
YES = {"statement": "received", "evidence_ref": "Pia by phone"}
NO = {"statement": "missing", "evidence_ref": "Pia by email"}


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path / "in") as troubled:
        yield troubled


@pytest.fixture
def collected(tenant: Tenant, server: TroubledServer, local_worker: LocalWorker) -> ExportJob:
    """Return an export with an unknown outcome, whose file the partner's system has picked up."""
    ContactFactory.create(tenant=tenant)
    partner = server.add_partner(tenant, "Minster Print", console_cancellation_seconds=600)
    job = ExportFactory.create(destination=partner)
    server.breaks_at_rename = True
    local_worker.run(job)
    server.breaks_at_rename = False
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    return reload(job)


@pytest.fixture
def pair(approved_destination: Destination) -> ExportJob:
    """Return the original of a delivered replacement with the same bytes. The partner now says that it arrived."""
    return situations.save_yes(situations.deliver_replacement(situations.denied(approved_destination)))


def replace(job: ExportJob, deduplicates: str = "no") -> ExportJob:
    answers = {"reason": "It is urgent", "was_tried": "no", "deduplicates": deduplicates}
    assert submit_form(sign_in_as(APPROVERS, job.tenant), export_url(job.id, "replace"), **answers).status_code == 302
    return situations.its_replacement(job)


def run_after_its_wait(job: ExportJob, worker: LocalWorker) -> None:
    Hold.objects.filter(job_id=job.id).delete()
    worker.run(job)


def close(web_client: RoleClient, job: ExportJob, state: str = "Asked") -> int:
    return web_client.post(export_url(job.id, "sent_twice"), {"state": state}).status_code


def test_only_clerk_stops_a_waiting_replacement(
    staff: RoleClient, collected: ExportJob, server: TroubledServer, local_worker: LocalWorker
) -> None:
    give_answer(staff, export_url(collected.id, "reconcile"), **NO)
    replacement = replace(collected)
    give_answer(staff, export_url(collected.id, "answer"), **YES)

    submit_form(staff, find_suggested(staff.get(export_url(collected.id)))["Cancel the replacement"])
    run_after_its_wait(replacement, local_worker)

    assert len(server.list_received()) == 1


@pytest.mark.parametrize("role", ["Reconciliation staff", APPROVERS])
def test_creator_without_the_permission_cancels_no_other_export(approved_destination: Destination, role: str) -> None:
    user = sign_in_as(role, approved_destination.tenant, username="rita")
    job = ExportFactory.create(destination=approved_destination, created_by="user:rita")

    assert user.post(export_url(job.id, "cancel"), {"request_id": job.id}).status_code == 403
    assert reload(job).status == Status.QUEUED


def test_replacement_of_a_delivered_original_is_not_started(
    staff: RoleClient, operator: RoleClient, collected: ExportJob, server: TroubledServer, local_worker: LocalWorker
) -> None:
    replacement = replace(collected)
    give_answer(staff, export_url(collected.id, "reconcile"), **YES)

    page = operator.post(export_url(replacement.id, "send_now"), follow=True)

    assert read_banner(page).startswith("This replacement is not needed")
    assert Hold.objects.filter(job_id=replacement.id, ended_at=None).exists()
    run_after_its_wait(replacement, local_worker)
    assert len(server.list_received()) == 1


@pytest.mark.parametrize(("deduplicates", "needs_attention"), [("no", True), ("yes", False)])
def test_two_arrivals_need_attention_unless_the_partner_ignores_the_second(
    staff: RoleClient,
    collected: ExportJob,
    server: TroubledServer,
    local_worker: LocalWorker,
    deduplicates: str,
    *,
    needs_attention: bool,
) -> None:
    replacement = replace(collected, deduplicates)
    run_after_its_wait(replacement, local_worker)
    assert list_export_ids(staff, ATTENTION) == []

    give_answer(staff, export_url(collected.id, "reconcile"), **YES)

    assert len(server.list_received()) == 2
    for job in (collected, replacement):
        page = staff.get(export_url(job.id))
        assert read_banner(page).startswith("Minster Print may have this twice") == needs_attention
        assert "Minster Print may have this twice" in text_of(page).partition("Timeline")[2]
    assert text_of(staff.get(ATTENTION)).count("Sent twice") == needs_attention


@pytest.mark.parametrize(
    ("role", "state", "row"),
    [("Export operators", "Asked", "rita asked"), ("Reconciliation staff", "NotNeeded", "rita saw no need to ask")],
)
def test_closing_also_ends_a_dispute_that_cannot_be_corrected(pair: ExportJob, role: str, state: str, row: str) -> None:
    user = sign_in_as(role, pair.tenant, username="rita")
    replacement = situations.its_replacement(pair)
    assert set(list_export_ids(user, ATTENTION)) == {str(pair.id)}

    assert [close(user, replacement, state) for _ in range(2)] == [302, 302]

    assert list_export_ids(user, ATTENTION) == []
    assert f"{row} {pair.destination.name} to use only one file" in text_of(user.get(export_url(pair.id)))
    assert AuditEntry.objects.about(replacement).count() == 1


def test_closed_pair_does_not_read_as_a_new_dispute(pair: ExportJob) -> None:
    user = sign_in_as("Export operators", pair.tenant, username="rita")

    close(user, pair)

    page = user.get(export_url(pair.id))
    assert read_banner(page).startswith(f"rita asked {pair.destination.name} to use only one of two files")
    assert read_banner(page).endswith("There is nothing more to do.")
    assert "Disputed" not in text_of(page)


def test_other_evidence_after_closing_is_a_new_dispute(operator: RoleClient, pair: ExportJob) -> None:
    close(operator, pair)

    situations.save_acknowledgment(pair)

    assert "acknowledged the file" in read_banner(operator.get(export_url(pair.id)))


def test_closing_leaves_a_record_that_can_be_corrected(operator: RoleClient, approved_destination: Destination) -> None:
    job = situations.deliver_replacement(situations.denied(approved_destination), sha256=bytes(32))

    close(operator, situations.save_yes(job))

    assert set(list_export_ids(operator, ATTENTION)) == {str(job.id)}
    assert "still says “not delivered”" in read_banner(operator.get(export_url(job.id)))


def test_click_before_the_yes_closes_nothing(operator: RoleClient, approved_destination: Destination) -> None:
    job = situations.deliver_replacement(situations.unknown(approved_destination))

    close(operator, job)
    situations.save_yes(job)

    assert "Sent twice" in text_of(operator.get(ATTENTION))


def test_dismissal_does_not_end_the_warning(operator: RoleClient, pair: ExportJob) -> None:
    form = operator.get(export_url(pair.id, "dismiss"))
    assert "The warning above stays" in text_of(form)

    operator.post(export_url(pair.id, "dismiss"), fields_of(form) | {"reason": "Known"})

    assert "Sent twice" in text_of(operator.get(ATTENTION))


def test_mistyped_yes_is_put_right_by_a_later_answer(viewer: RoleClient, pair: ExportJob) -> None:
    situations.save_no(pair)

    assert list_export_ids(viewer, ATTENTION) == []


def test_earlier_replacement_can_be_the_first_file(viewer: RoleClient, approved_destination: Destination) -> None:
    original = ExportFactory.create(destination=approved_destination, failed=True)
    first = ExportFactory.create(original=original, reconciled_to_failed=True)
    situations.deliver_replacement(original)

    situations.dismiss(situations.save_yes(first))

    assert set(list_export_ids(viewer, ATTENTION)) == {str(first.id)}


def test_clerk_is_not_sent_to_a_colleague_who_cannot_correct(pair: ExportJob) -> None:
    clerk = sign_in_as("Reconciliation staff", pair.tenant, username="rosa")
    sign_in_as("Reconciliation staff", pair.tenant, username="ada")

    for page in ("answer", "correct"):
        text = text_of(clerk.get(export_url(pair.id, page)))
        assert "This export cannot be marked as delivered." in text
        assert "Ask ada" not in text


@pytest.mark.usefixtures("pair")
def test_other_organization_does_not_see_the_pair() -> None:
    stranger = sign_in_as("Export operators", TenantFactory.create())

    assert stranger.get(ATTENTION).context["export_count"] == 0
