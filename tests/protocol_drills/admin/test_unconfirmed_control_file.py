"""A yes about the data file says nothing of the control file, without which the partner never loads it."""

from collections.abc import Callable

import pytest

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Found, Published, PublishedFile, Reply, ServerResponse, StatResult
from exports.models import ExportJob, Tenant
from exports.states import Status
from reconciliation.polling import poll_due_destinations
from tests.support import situations, transitions
from tests.support.console.banners import fetch_banner, give_answer, read_banner, read_choice
from tests.support.console.bulk_reconciliation import confirm, format_sha256sum, list_names, open_form, preview
from tests.support.console.pages import fields_of, sign_in_as, text_of
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]


@pytest.fixture
def recipient(partner: PartnerAccount, tenant: Tenant) -> Recipient:
    terms = {"control_files": [{"suffix": ".fin"}], "acknowledgment_name": "{name}.ack"}
    return RecipientFactory.create(account=partner, tenant=tenant, terms=terms)


@pytest.fixture(params=[list_names, format_sha256sum])
def job(request: pytest.FixtureRequest, staff: RoleClient, recipient: Recipient) -> ExportJob:
    """Return an export that sent only its data file, which a clerk has pasted as received."""
    format_line: Callable[[ExportJob], str] = request.param
    job = ExportFactory.create(destination=recipient.destination, delivering=True)
    evidence = (transitions.about_to_publish(job), transitions.published(job, Reply.NO_RESPONSE))
    transitions.finish(job, Status.OUTCOME_UNKNOWN, evidence=evidence)

    path = open_form(staff, job)
    preview(staff, path, received=format_line(job))
    confirm(staff, path)
    return job


def test_pages_ask_about_the_control_file_and_preselect_nothing(staff: RoleClient, job: ExportJob) -> None:
    control_file = f"contacts-{job.delivery_key[:8]}….csv.fin"
    banner = fetch_banner(staff, job)
    form = staff.get(export_url(job.id, "reconcile"))

    assert "says that it arrived" in banner
    assert f"{control_file}. If they have its control file too, mark it as delivered." in banner
    assert f"Did you also receive its control file {control_file}" in text_of(form)
    assert "They received it, and its control file" in text_of(form)
    assert "Our records prove that it arrived" not in text_of(form)
    assert "statement" not in fields_of(form)
    assert fields_of(form)["evidence_ref"] == ""


def test_main_button_without_a_choice_decides_nothing(staff: RoleClient, job: ExportJob) -> None:
    page = give_answer(staff, export_url(job.id, "reconcile"))

    assert "Select what they said." in text_of(page)
    assert reload(job).status == Status.OUTCOME_UNKNOWN


@pytest.mark.soak_except("list_names-received-Completed", "format_sha256sum-missing*")
@pytest.mark.parametrize(
    ("answer", "status"),
    [("received", Status.COMPLETED), ("unsure", Status.OUTCOME_UNKNOWN), ("missing", Status.OUTCOME_UNKNOWN)],
)
def test_each_answer_is_accepted_and_only_a_yes_about_both_files_decides(
    staff: RoleClient, job: ExportJob, answer: str, status: Status
) -> None:
    response = give_answer(staff, export_url(job.id, "reconcile"), statement=answer, evidence_ref="Pia by phone")

    assert response.status_code == 302
    assert reload(job).status == status


def test_replace_still_warns_of_the_yes_after_they_are_not_sure(staff: RoleClient, job: ExportJob) -> None:
    give_answer(staff, export_url(job.id, "reconcile"), statement="unsure", evidence_ref="Pia by phone")

    page = sign_in_as(APPROVERS, job.tenant).get(export_url(job.id, "replace"))

    assert "They said earlier that they have a data file (“Pia by email”)." in text_of(page)


def test_waiting_replacement_is_cancelled_before_the_partner_is_asked(staff: RoleClient, job: ExportJob) -> None:
    situations.add_replacement(job)

    assert fetch_banner(staff, job).endswith("so cancel the replacement.")


def test_control_file_is_delivered_and_our_records_are_then_enough(
    staff: RoleClient, job: ExportJob, recipient: Recipient
) -> None:
    url = export_url(job.id, "reconcile")
    give_answer(staff, url, statement="incomplete", evidence_ref="Pia by phone")

    run_as("acknowledger", poll_due_destinations)

    assert recipient.list_files() == [f"{job.expected_file_name}.fin"]
    assert read_choice(staff.get(url), "none").button == "Mark as delivered"


def test_pages_say_that_the_control_file_was_delivered_since(
    staff: RoleClient, job: ExportJob, recipient: Recipient
) -> None:
    approver = sign_in_as(APPROVERS, job.tenant)
    give_answer(staff, export_url(job.id, "reconcile"), statement="incomplete", evidence_ref="Pia by phone")
    assert "only the control file is missing" in fetch_banner(approver, job)

    run_as("acknowledger", poll_due_destinations)

    assert recipient.list_files() == [f"{job.expected_file_name}.fin"]
    for page in ("change", "replace"):
        banner = read_banner(approver.get(export_url(job.id, page)))
        assert "We have delivered it since." in banner
        assert "is missing" not in banner


def test_acknowledgment_does_not_vouch_for_a_control_file_that_never_went(staff: RoleClient, job: ExportJob) -> None:
    situations.save_acknowledgment(job)

    assert "If they have its control file too, mark it as delivered." in fetch_banner(staff, job)
    assert read_choice(staff.get(export_url(job.id, "reconcile")), "none").button == "Save the answer"


def test_acknowledgment_leaves_nothing_to_ask_if_the_control_file_went(staff: RoleClient, job: ExportJob) -> None:
    gone = StatResult(found=Found.ABSENT)
    response = ServerResponse(reply=Reply.NO_RESPONSE)
    result = PublishedFile(final=f"{job.expected_file_name}.fin", response=response, after=gone, temporary=gone)
    transitions.append_evidence(job, Published(files=(result,)))
    situations.save_acknowledgment(job)

    assert "Their answer is saved, so mark it as delivered." in fetch_banner(staff, job)
    assert read_choice(staff.get(export_url(job.id, "reconcile")), "none").button == "Mark as delivered"
