"""The one button of "Reconcile" and "Correct" names the result of the selected answer, and records no other."""

import pytest

from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Document, Found, Published, Reply, StatResult
from exports.models import Destination, ExportAttemptEvent, ExportJob, Tenant
from exports.queries.delivery_case import load_evidence
from exports.states import EventKind, Status
from tests.support import transitions
from tests.support.console import bulk_reconciliation
from tests.support.console.banners import give_answer, read_banner, read_choice
from tests.support.console.pages import fields_of, find_suggested, sign_in_with_all_roles, submit_form, text_of
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_file_hash, reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.situations import save_blocked_access, save_no, save_yes, unknown, unknown_after_we_saw_it

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

NOT_DELIVERED = "Mark as not delivered"
SAVE = "Save the answer"
SOURCE = {"evidence_ref": "Pia by phone"}


def unknown_after_a_crash(partner: Destination) -> ExportJob:
    job = ExportFactory.create(destination=partner, delivering=True)
    transitions.append_evidence(job, transitions.about_to_publish(job))
    transitions.expire_lease(job, seconds=86_400)
    recover()
    return reload(job)


def test_denial_of_several_does_not_cover_a_file_that_could_still_arrive(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = unknown_after_a_crash(approved_destination)
    path = bulk_reconciliation.open_form(staff, job)

    bulk_reconciliation.preview(staff, path, **bulk_reconciliation.tick("missing", job))

    assert "Open each one, and say why it can no longer arrive." in bulk_reconciliation.confirm(staff, path)
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert "never arrived" not in text_of(staff.get(export_url(job.id)))


def test_nothing_is_preselected_but_an_answer_that_nobody_has_acted_on(
    staff: RoleClient, approved_destination: Destination
) -> None:
    url = export_url(ExportFactory.create(destination=approved_destination, unknown=True).id, "reconcile")
    assert "statement" not in fields_of(staff.get(url))

    submit_form(staff, url, statement="received", **SOURCE, save="yes")

    assert fields_of(staff.get(url))["statement"] == "received"


def test_not_in_their_folder_is_no_denial(staff: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    url = export_url(job.id, "reconcile")
    assert "It is not in their folder, or they are not sure" in text_of(staff.get(url))

    submit_form(staff, url, statement="unsure", **SOURCE)

    answer = load_evidence(job)[-1]
    assert isinstance(answer, Document)
    assert answer.is_partner_answer


def test_outcome_that_the_button_did_not_name_is_never_recorded(
    staff: RoleClient, approved_destination: Destination
) -> None:
    """Without a script, the button keeps its label whatever is typed."""
    job = unknown_after_we_saw_it(approved_destination)
    url = export_url(job.id, "reconcile")

    refused = submit_form(staff, url, statement="received", size="3", **SOURCE)
    assert "Nothing was recorded, because what you entered has another result." in text_of(refused)
    assert read_choice(refused, "received").button == SAVE


def test_proof_that_the_button_did_not_name_is_only_saved(staff: RoleClient, approved_destination: Destination) -> None:
    """Without a script, the button still says "Save the answer" once a checksum makes the yes proof."""
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    save_yes(job, size=3)
    url = export_url(job.id, "reconcile")
    assert read_choice(staff.get(url), "received").button == SAVE

    submit_form(staff, url, statement="received", size="", sha256=get_file_hash(job), **SOURCE)

    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert read_choice(staff.get(url), "received").button == "Mark as delivered"


def test_blocked_access_changes_nothing_that_the_page_says_about_a_no(
    staff: RoleClient, approved_destination: Destination
) -> None:
    url = export_url(unknown(approved_destination).id, "reconcile")
    unticked = read_choice(staff.get(url), "missing")

    ticked = submit_form(staff, url, statement="missing", is_revoked="on", preview="yes", **SOURCE)

    assert read_choice(ticked, "missing") == unticked
    assert (unticked.button, unticked.warnings) == (NOT_DELIVERED, "")
    assert "without an approver" not in text_of(ticked)


def test_saved_no_with_blocked_access_decides_for_no_other_answer(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = save_blocked_access(save_no(unknown(approved_destination)))

    form = staff.get(export_url(job.id, "reconcile"))

    buttons = [read_choice(form, answer).button for answer in ("missing", "unsure", "none")]
    assert buttons == [NOT_DELIVERED, SAVE, SAVE]


def test_page_says_that_no_approver_is_needed_if_our_own_records_prove_the_failure(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = unknown_after_a_crash(approved_destination)
    (file,) = transitions.published(job, Reply.REFUSED, StatResult(found=Found.ABSENT)).files
    refused = file.model_copy(update={"temporary": StatResult(found=Found.PRESENT)})
    transitions.append_evidence(job, Published(files=(refused,)))

    denial = read_choice(staff.get(export_url(job.id, "reconcile")), "missing")

    assert denial.button == NOT_DELIVERED
    assert "without an approver" in denial.consequence


def test_blocked_access_keeps_our_sighting_in_view(staff: RoleClient, approved_destination: Destination) -> None:
    job = save_blocked_access(unknown_after_we_saw_it(approved_destination))

    denial = read_choice(staff.get(export_url(job.id, "reconcile")), "missing")

    assert denial.button == SAVE
    assert "We saw a file there earlier." in denial.warnings


def test_no_after_a_yes_leads_to_no_second_file(tenant: Tenant, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    submit_form(sign_in_with_all_roles(tenant), export_url(job.id, "reconcile"), statement="received", **SOURCE)
    colleague = sign_in_with_all_roles(tenant)

    give_answer(colleague, export_url(job.id, "correct"), statement="missing", **SOURCE)

    page = colleague.get(export_url(job.id))
    assert reload(job).status == Status.COMPLETED
    assert read_banner(page).startswith("It is recorded as delivered, but that is disputed")
    assert list(find_suggested(page)) == ["Copy an email for them"]


def test_no_after_a_crash_decides_with_a_reason(staff: RoleClient, approved_destination: Destination) -> None:
    job = unknown_after_a_crash(approved_destination)
    url = export_url(job.id, "reconcile")

    refused = submit_form(staff, url, statement="missing", **SOURCE)
    assert refused.context["form"].errors == {"denial_reason": ["Say why the file can no longer arrive."]}
    staff.post(url, fields_of(refused) | {"denial_reason": "A day has passed"})

    assert reload(job).status == Status.FAILED
    assert ExportAttemptEvent.objects.get(kind=EventKind.RECONCILED).explanation == "A day has passed"


def test_no_after_a_crash_needs_no_reason_once_access_is_blocked(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = unknown_after_a_crash(approved_destination)

    submit_form(staff, export_url(job.id, "reconcile"), statement="missing", is_revoked="on", **SOURCE)

    assert reload(job).status == Status.FAILED


def test_whoever_may_not_decide_can_only_save(staff: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    submit_form(staff, export_url(job.id, "reconcile"), statement="missing", **SOURCE)
    url = export_url(job.id, "answer")
    assert read_choice(staff.get(url), "received").button == SAVE

    for forged in ({"named_outcomes": "received:Completed"}, {"resolution": "Completed", "reason": "Found"}):
        assert submit_form(staff, url, statement="received", **SOURCE, **forged).status_code == 400
    assert reload(job).status == Status.FAILED


@pytest.mark.parametrize(("pattern", "is_mentioned"), [("{name}.part", True), (".{name}.part", False)])
def test_question_rules_out_an_unfinished_upload_that_looks_like_the_file(
    staff: RoleClient, tenant: Tenant, pattern: str, *, is_mentioned: bool
) -> None:
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms={"temporary_name": pattern})
    job = ExportFactory.create(destination=partner, unknown=True)

    for page in ("change", "reconcile"):
        shown = text_of(staff.get(export_url(job.id, page)))
        assert ("A longer name, such as ….part, does not count." in shown) is is_mentioned
    assert str(job.expected_file_name) in staff.get(export_url(job.id, "reconcile")).context["email"]
