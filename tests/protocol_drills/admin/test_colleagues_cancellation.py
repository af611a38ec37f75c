"""A colleague's cancellation counts wherever we would send more: a replacement, a control file, or a lost export."""

from typing import Any
from uuid import uuid4

import pytest

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.admin.base.stale_forms import STALE_FORM
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Reply
from exports.delivery.proof_rules import find_missing_files
from exports.models import Destination, ExportJob, Tenant
from exports.states import Status
from exports.transports.sftp import control_files
from reconciliation.polling import poll_due_destinations
from tests.support import situations, transitions
from tests.support.console.banners import fetch_banner, give_answer, read_banner, read_choice
from tests.support.console.pages import EXPORTS, fields_of, run_bulk_actions, sign_in_as, submit_form, text_of
from tests.support.factories import ApiTestClientFactory, ExportFactory, RecipientFactory
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

CANCELLED = "rosa cancelled the replacement at 03:00: “They may have found it”."
INCOMPLETE = {"statement": "incomplete", "evidence_ref": "Pia by phone"}
PROMISE = "We try to deliver the control file."


@pytest.fixture
def approver(tenant: Tenant) -> RoleClient:
    return sign_in_as(APPROVERS, tenant)


def cancel_a_replacement(original: ExportJob, **state: bool) -> ExportJob:
    replacement = ExportFactory.create(original=original, **state)
    clerk = sign_in_as("Reconciliation staff", original.tenant, username="rosa")
    submit_form(clerk, export_url(replacement.id, "cancel"), reason="They may have found it")
    return replacement


def open_replace_for_several(user: RoleClient, job: ExportJob) -> str:
    return str(user.post(f"{EXPORTS}many/?kind=replace", {"job": [job.id]})["Location"])


@pytest.mark.parametrize("is_running", [False, True])
def test_banner_and_replace_say_who_cancelled_the_replacement(
    approver: RoleClient, approved_destination: Destination, *, is_running: bool
) -> None:
    original = situations.denied(approved_destination)
    replacement = cancel_a_replacement(original, running=is_running)
    if is_running:
        transitions.stop(replacement)

    for url in (export_url(original.id), export_url(original.id, "replace"), export_url(replacement.id, "replace")):
        assert CANCELLED in read_banner(approver.get(url))
    assert "Its replacement was cancelled." in text_of(approver.get("/admin/attention/"))


def test_advice_begins_with_the_cancellation_and_does_not_urge_another_replacement(
    approver: RoleClient, approved_destination: Destination
) -> None:
    original = situations.denied(approved_destination)
    cancel_a_replacement(original)

    page = approver.get(export_url(original.id))

    _heading, why, advice = read_banner(page).split(" | ")
    assert "cancelled" not in why
    assert advice == f"{CANCELLED} Ask rosa before it is sent again."
    assert f'<a class="button" data-suggested href="{export_url(original.id, "replace")}">' in page.text


def test_replace_that_was_opened_before_the_cancellation_is_stale(
    approver: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, failed=True)
    url = export_url(original.id, "replace")
    old_tab = approver.get(url)
    cancel_a_replacement(original)

    page = approver.post(url, fields_of(old_tab) | {"reason": "Outage"}, follow=True)

    assert STALE_FORM in text_of(page)
    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()


def test_form_for_several_leaves_it_out_if_the_first_file_may_have_arrived(
    approver: RoleClient, approved_destination: Destination
) -> None:
    original = situations.denied(approved_destination)
    cancel_a_replacement(original)

    left_out = text_of(approver.get(open_replace_for_several(approver, original))).partition("Left out (1)")[2]

    assert "rosa cancelled the replacement" in left_out
    assert "They may have found it" in left_out


def test_form_for_several_names_the_cancellation_and_replaces_an_unsent_export(
    approver: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, failed=True)
    cancel_a_replacement(original)
    url = open_replace_for_several(approver, original)
    assert "rosa cancelled the replacement" in text_of(approver.get(url))

    submit_form(approver, url, reason="Outage")
    run_bulk_actions()

    assert situations.its_replacement(original).status == Status.QUEUED


class Office:
    """A partner that waits for a control file, and the colleagues who deal with it."""

    def __init__(self, account: PartnerAccount) -> None:
        self.recipient = RecipientFactory.create(account=account, terms={"control_files": [{"suffix": ".fin"}]})
        self.operator = sign_in_as("Export operators", self.recipient.tenant, username="olga")
        self.clerk = sign_in_as("Reconciliation staff", self.recipient.tenant)

    def send_data_file(self, **values: Any) -> ExportJob:
        """Return an export with an unknown outcome, whose data file we saw arrive."""
        job = ExportFactory.create(destination=self.recipient.destination, delivering=True, **values)
        evidence = (transitions.about_to_publish(job), transitions.published(job, Reply.NO_RESPONSE))
        return transitions.finish(job, Status.OUTCOME_UNKNOWN, evidence=evidence)

    def report_mistake(self, job: ExportJob) -> None:
        submit_form(self.operator, export_url(job.id, "cancel"), reason="Wrong people")

    def close_recall(self, job: ExportJob, state: str) -> None:
        self.operator.post(export_url(job.id, "cancel_recall"), {"state": state})

    def report_missing_control_file(self, job: ExportJob) -> str:
        """Save that answer, and return what the form said would follow."""
        url = export_url(job.id, "reconcile")
        consequence = read_choice(self.clerk.get(url), "incomplete").consequence
        assert give_answer(self.clerk, url, **INCOMPLETE).status_code == 302
        return consequence

    def poll(self) -> list[str]:
        """Run any due poll to its end, and return the control files that the partner then has."""
        run_as("acknowledger", poll_due_destinations)
        return [name for name in self.recipient.list_files() if name.endswith(".fin")]


@pytest.fixture
def office(partner: PartnerAccount) -> Office:
    return Office(partner)


def test_control_file_of_a_mistake_is_delivered_only_once_they_may_use_the_file(office: Office) -> None:
    job = office.send_data_file()
    office.report_mistake(job)

    consequence = office.report_missing_control_file(job)

    assert "We do not deliver the control file" in consequence
    assert "olga reported this export as a mistake" in consequence
    assert office.poll() == []
    office.close_recall(job, "NotNeeded")
    assert office.poll() == [f"{job.expected_file_name}.fin"]


def test_control_file_is_not_delivered_once_the_partner_was_asked_to_delete_the_file(office: Office) -> None:
    job = office.send_data_file()
    assert office.report_missing_control_file(job).endswith(PROMISE)

    office.report_mistake(job)
    office.close_recall(job, "Asked")

    assert office.poll() == []


def test_cancellation_by_filter_after_a_weekend_stops_the_control_file(office: Office) -> None:
    job = office.send_data_file()
    transitions.backdate_authorization(job, 3 * 86_400)
    planned = office.operator.post(f"{EXPORTS}many/?kind=cancel&matching=yes", {"status": Status.OUTCOME_UNKNOWN})
    submit_form(office.operator, planned["Location"])
    run_bulk_actions()

    office.report_missing_control_file(job)

    assert office.poll() == []


def test_request_of_an_api_client_after_a_weekend_stops_the_control_file(office: Office) -> None:
    job = office.send_data_file()
    transitions.backdate_authorization(job, 3 * 86_400)
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["view", "cancel"])
    assert crm.post({"request_id": str(uuid4())}, f"{job.id}/cancellation-requests/").json()["outcome"] == "TooLate"

    office.report_missing_control_file(job)

    assert office.poll() == []


def test_mistake_that_is_reported_during_the_poll_stops_the_control_file(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = office.send_data_file()
    office.report_missing_control_file(job)

    def report_first(case: Any) -> Any:
        run_as("api", situations.report_mistake, job)
        return find_missing_files(case)

    monkeypatch.setattr(control_files, "find_missing_files", report_first)

    assert office.poll() == []
    assert "as a mistake" in fetch_banner(office.operator, job)


@pytest.mark.parametrize("is_replaced_afterwards", [False, True])
def test_mistaken_original_stops_the_control_file_of_an_earlier_replacement(
    office: Office, *, is_replaced_afterwards: bool
) -> None:
    original = situations.unknown(office.recipient.destination)
    if is_replaced_afterwards:
        office.report_mistake(original)
    replacement = office.send_data_file(original=original)
    if not is_replaced_afterwards:
        office.report_mistake(original)

    consequence = office.report_missing_control_file(replacement)

    assert consequence.endswith(PROMISE) is bool(office.poll()) is is_replaced_afterwards


def test_form_promises_no_control_file_if_only_the_partner_has_seen_the_data_file(office: Office) -> None:
    job = situations.unknown(office.recipient.destination)

    consequence = office.report_missing_control_file(job)

    assert "We do not deliver the control file" in consequence
    assert office.poll() == []


def test_export_from_before_a_restore_is_sent_again_only_if_nobody_cancelled_it(
    approver: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, failed=True)

    rewind_database()

    for url in (export_url(job.id), export_url(job.id, "replace")):
        assert read_banner(approver.get(url)).endswith("Send it again only if they did not, and nobody cancelled it.")
