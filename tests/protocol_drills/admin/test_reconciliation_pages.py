"""Tests for the pages that resolve an unknown delivery outcome, correct an outcome and add delivery evidence."""

import re
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import pytest
from django.contrib.auth.models import User

from exports.actions.create_export import Created
from exports.delivery import evidence as seen
from exports.delivery.evidence import Found, LaterCheck, Reply, StatResult
from exports.models import Destination, ExportAttemptEvent, ExportJob, Tenant
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, reconcile_outcome
from tests.support import decisions, situations, transitions
from tests.support.console.banners import give_answer, read_banner, read_choice
from tests.support.console.pages import fields_of, markup_of, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES, CONTENT, SHA256
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import (
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    UnconfirmedAccountFactory,
    UserFactory,
)
from tests.support.queries import reload
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ARRIVED = {"resolution": "Completed", "evidence_ref": "ticket 7", "reason": "the partner found the file"}
CORRECTION = {"resolution": "Failed", "evidence_ref": "ticket 9", "reason": "the partner never had it"}
YES = {"statement": "received", "evidence_ref": "Pia by phone"}
NOT_SAVED = "This form was not saved"
NOT_ARRIVED = {
    "reconcile": {**ARRIVED, "resolution": "Failed"},
    "correct": {**CORRECTION, "failure_reason": "NotDelivered", "against_proof": "on"},
}


def get_url(job: ExportJob, action: str = "reconcile") -> str:
    return f"/admin/exports/exportjob/{job.id}/{action}/"


def create_proven_export(destination: Destination) -> ExportJob:
    """Create an export with the status `OutcomeUnknown`, then add evidence that its file was delivered."""
    job = ExportFactory.create(destination=destination, unknown=True)
    transitions.append_evidence(job, transitions.published(job, Reply.NO_RESPONSE))
    return job


def replacement_of(job: ExportJob) -> ExportJob:
    created = decisions.request_replacement(job)
    assert isinstance(created, Created)
    return created.job


def status_of(job: ExportJob) -> str:
    return str(reload(job).status)


def submit(web_client: RoleClient, path: str, page: Any, **values: str) -> Any:
    """Submit the form of a page that was opened earlier."""
    return web_client.post(path, fields_of(page) | values)


def test_reconciliation_page_shows_and_explains_the_evidence(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = create_proven_export(approved_destination)
    transitions.append_evidence(job, LaterCheck(files={str(job.expected_file_name): StatResult(found=Found.ABSENT)}))
    replacement_of(job)

    page = staff.get(get_url(job))

    shown = text_of(page)
    sides = shown.partition("For delivery ")[2]
    arrived, _, rest = sides.partition(" Against delivery ")
    missing, _, neither = rest.partition(" Inconclusive ")
    assert f"The server did not confirm {job.expected_file_name}. It is there" in arrived
    assert f"Checked the server: {job.expected_file_name} is not there." in missing
    assert "under a temporary name." in neither
    assert "Our records prove that it arrived." in shown
    assert read_banner(page).startswith("A replacement is waiting")
    assert "We mark it as not delivered. This does not stop the replacement." in shown


def test_reconciliation_is_recorded_once_with_user_and_reason(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = create_proven_export(approved_destination)
    opened = staff.get(get_url(job))

    first, second = (submit(staff, get_url(job), opened, **ARRIVED) for _ in range(2))

    assert (first.status_code, second.status_code, status_of(job)) == (302, 409, Status.COMPLETED)
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RECONCILED)
    assert event.observed_by == "user:rita"
    assert event.detail == "Completed: ticket 7; the partner found the file"
    assert (event.outcome, event.evidence_conclusion, event.justification) == ("Completed", "Completed", None)
    assert "Only an unknown outcome can be reconciled." in text_of(second)
    assert "If you submitted the form twice, the first may have counted." in text_of(second)
    banner = "Marked as delivered | rita marked it as delivered at 03:00 (“the partner found the file”)."
    assert read_banner(second) == read_banner(staff.get(get_url(job, "change"))) == banner


@pytest.mark.parametrize(
    ("action", "create", "overtake"),
    [
        ("reconcile", situations.unknown, situations.mark_as_not_delivered),
        ("correct", situations.denied, situations.correct_to_delivered),
    ],
)
def test_slower_of_two_clerks_is_told_that_nothing_was_saved(
    staff: RoleClient,
    approved_destination: Destination,
    action: str,
    create: Callable[[Destination], ExportJob],
    overtake: Callable[[ExportJob], ExportJob],
) -> None:
    job = create(approved_destination)
    opened = staff.get(get_url(job, action))
    overtake(job)
    events = ExportAttemptEvent.objects.count()

    late = submit(staff, get_url(job, action), opened, **YES)

    assert (late.status_code, ExportAttemptEvent.objects.count()) == (409, events)
    assert NOT_SAVED in text_of(late)
    assert NOT_SAVED not in text_of(staff.get(get_url(job, action)))


def test_clerk_who_is_overtaken_while_submitting_is_told_that_the_answer_was_saved(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = situations.unknown(approved_destination)

    def decide_second(decision: Decision, justification: str) -> DecisionResult:
        reconcile_outcome(replace(decision, decided_by="user:rudi"), justification)
        return reconcile_outcome(decision, justification)

    with patch("reconciliation.admin.reconcile.reconcile_outcome", decide_second):
        page = text_of(give_answer(staff, get_url(job), **YES))

    assert ExportAttemptEvent.objects.get(kind=EventKind.RECONCILED).observed_by == "user:rudi"
    assert ExportAttemptEvent.objects.filter(kind=EventKind.DELIVERY_EVIDENCE, observed_by="user:rita").count() == 1
    assert "Your decision was not recorded" in page
    assert "Any answer that you entered was saved." in page
    assert NOT_SAVED not in page


def test_evidence_references_are_not_truncated_at_semicolons(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = create_proven_export(approved_destination)
    reference = "ticket 7; mail: Ann to Bob"

    submit_form(staff, get_url(job), **ARRIVED | {"evidence_ref": reference})
    assert f"Reference: {reference}" in text_of(staff.get(get_url(job, "change")))
    decisions.correct(reload(job), evidence_ref="ticket 9; ticket 10", reason="the partner never had it")
    assert "Reference: ticket 9; ticket 10" in text_of(staff.get(get_url(job, "change")))

    administrator = signed_in(UserFactory.create(tenants=[job.tenant], role="Export administrators"))
    for url in (get_url(job, "receipt"), "/admin/audit-log/"):
        shown = text_of(administrator.get(url))
        assert f": “the partner found the file” (reference: {reference})" in shown, url
        assert ": “the partner never had it” (reference: ticket 9; ticket 10, not proved by the records)" in shown, url
    details = [
        f"Completed: {reference}; the partner found the file (The evidence proves Completed.)",
        "Completed to Failed: ticket 9; ticket 10; the partner never had it (The evidence proves Completed.)",
    ]
    receipt = staff.get(get_url(job, "receipt"), {"format": "json"}).json()
    assert [each["description"] for each in receipt["decisions"]] == details
    api_client = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["view"])
    events = api_client.get(f"{job.id}/events/").json()["results"]
    assert [each["detail"] for each in events[-2:]] == details


def test_reconciling_a_proven_outcome_requires_no_explanation(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = create_proven_export(approved_destination)

    assert submit_form(staff, get_url(job), resolution="Failed").status_code == 400
    assert submit_form(staff, get_url(job)).status_code == 302
    assert status_of(job) == Status.COMPLETED


def test_reconciliation_requires_an_evidence_reference_if_the_outcome_is_unproven(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)

    response = submit_form(staff, get_url(job), resolution="Completed")

    assert response.context["form"].errors.keys() == {"evidence_ref", "reason"}
    assert not re.search(r"(told you\?|Reason) \(optional\)", text_of(response))
    assert status_of(job) == Status.OUTCOME_UNKNOWN
    assert submit_form(staff, get_url(job), **ARRIVED).status_code == 302
    assert status_of(job) == Status.COMPLETED


@pytest.mark.parametrize("size_identifies", [True, False])
def test_size_proves_a_correction_only_if_the_contract_says_so(
    staff: RoleClient, tenant: Tenant, *, size_identifies: bool
) -> None:
    job = ExportFactory.create(
        destination=DestinationFactory.create(approved=True, tenant=tenant, terms={"size_identifies": size_identifies}),
        reconciled_to_failed=True,
    )
    assert read_choice(staff.get(get_url(job, "correct")), "received").button == "Mark as delivered"

    submit_form(staff, get_url(job, "correct"), **STATEMENT, size=str(job.expected_file_bytes), save="yes")

    record = seen.decode(ExportAttemptEvent.objects.latest("id").detail)
    assert isinstance(record, seen.PartnerStatement)
    assert abs(record.observed_at - job.created_at) < timedelta(hours=1)
    assert submit_form(staff, get_url(job, "correct")).status_code == 302
    correction = ExportAttemptEvent.objects.get(kind=EventKind.CORRECTED)
    assert correction.evidence_conclusion == ("Completed" if size_identifies else "OutcomeUnknown")


def test_pages_show_the_old_and_new_status_of_a_corrected_export(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    submit_form(staff, get_url(job, "correct"), **NOT_ARRIVED["correct"])
    owner = signed_in(UserFactory.create(is_superuser=True))

    assert "marked it as not delivered: “the partner never had it”" in text_of(owner.get(get_url(job, "change")))
    for path in (get_url(job, "receipt"), "/admin/audit-log/"):
        assert re.search(
            r"Corrected to failed.*: “the partner never had it” \(reference: ticket 9", text_of(owner.get(path))
        ), path


@pytest.mark.parametrize(("inviter", "invited"), [("rita", "rosa"), ("rosa", "rita")])
def test_unconfirmed_account_and_its_inviter_cannot_correct_each_other(
    staff: RoleClient, approved_destination: Destination, inviter: str, invited: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    submit_form(sign_in_as("Reconciliation staff", job.tenant, username="rosa"), get_url(job), **ARRIVED)
    form = fields_of(staff.get(get_url(job, "correct"))) | NOT_ARRIVED["correct"]
    UnconfirmedAccountFactory.create(
        user=User.objects.get(username=invited), invited_by=User.objects.get(username=inviter)
    )

    refused = staff.post(get_url(job, "correct"), form)

    assert (refused.status_code, status_of(job)) == (409, Status.COMPLETED)
    assert "counts as the person who invited it" in text_of(refused)
    Tenant.objects.update(allows_self_approval=True)
    staff.post(get_url(job, "correct"), form)
    assert ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.CORRECTED).is_self_approved


def test_form_rejects_a_second_correction_and_by_default_a_self_correction(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    mine = ExportFactory.create(destination=approved_destination, unknown=True)

    assert submit_form(staff, get_url(job, "correct"), **NOT_ARRIVED["correct"]).status_code == 302

    assert (status_of(job), reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.CORRECTED)
    assert (event.observed_by, event.detail) == ("user:rita", "Completed to Failed: ticket 9; the partner never had it")
    assert "A record can be corrected only once." in text_of(staff.get(get_url(job, "correct")))
    submit_form(staff, get_url(mine), **ARRIVED)
    refused = submit_form(staff, get_url(mine, "correct"), **NOT_ARRIVED["correct"])
    assert (refused.status_code, status_of(mine)) == (409, Status.COMPLETED)
    assert "another user has to correct it." in text_of(staff.get(get_url(mine, "correct")))
    mine.tenant.allows_self_approval = True
    mine.tenant.save()
    submit_form(staff, get_url(mine, "correct"), **NOT_ARRIVED["correct"])
    assert status_of(mine) == Status.FAILED


def test_cannot_change_a_failed_export_to_delivered_without_proof(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    waiting = replacement_of(job)
    for forged in ({"resolution": "Completed", "reason": "I insist"}, {"named_outcomes": "none:Completed"}):
        assert submit_form(staff, get_url(job, "correct"), evidence_ref="ticket 9", **forged).status_code == 400
    transitions.append_evidence(job, decisions.build_partner_statement(job))
    with session("default") as holder:  # the page must open while both rows are locked
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = ANY(%s) FOR UPDATE", [[job.id, waiting.id]])
        page = staff.get(get_url(job, "correct"))
        holder.execute("ROLLBACK")

    assert "That stops the replacement, if its sending has not begun." in read_choice(page, "received").consequence
    assert submit_form(staff, get_url(job, "correct")).status_code == 302
    assert status_of(job) == Status.COMPLETED


def test_user_can_correct_a_replacement_to_record_that_the_original_arrived(
    staff: RoleClient, approved_destination: Destination
) -> None:
    replacement = replacement_of(ExportFactory.create(destination=approved_destination, reconciled_to_failed=True))
    transitions.claim(replacement, approved_destination)
    transitions.authorize(reload(replacement), approved_destination)
    transitions.finish(reload(replacement))

    submit_form(staff, get_url(replacement, "correct"), failure_reason="OriginalDelivered", **CORRECTION)

    assert reload(replacement).failure_reason == FailureReason.ORIGINAL_DELIVERED


def test_unresolved_export_cannot_be_corrected(staff: RoleClient, approved_destination: Destination) -> None:
    for job in (
        ExportFactory.create(destination=approved_destination, running=True),
        ExportFactory.create(destination=approved_destination, unknown=True),
    ):
        shown = text_of(staff.get(get_url(job, "correct")))
        assert "Only the record of an export that was delivered or failed can be corrected." in shown


@pytest.mark.parametrize("action", NOT_ARRIVED)
@pytest.mark.parametrize("when", ["before the request", "while the request waits"])
def test_new_evidence_must_be_reviewed_before_an_outcome_is_recorded(
    staff: RoleClient, approved_destination: Destination, action: str, when: str
) -> None:
    job = (
        ExportFactory.create(destination=approved_destination, unknown=True)
        if action == "reconcile"
        else ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    )
    before = job.status
    opened = staff.get(get_url(job, action))
    if when == "before the request":
        transitions.append_evidence(job, decisions.build_partner_statement(job))
        response = submit(staff, get_url(job, action), opened, **NOT_ARRIVED[action])
    else:
        with session("api") as holder:
            holder.execute("BEGIN")
            run_statement(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
            submission = BackgroundCall(lambda: submit(staff, get_url(job, action), opened, **NOT_ARRIVED[action]))
            wait_until_blocked_by(holder)
            transitions.append_evidence(job, decisions.build_partner_statement(job))
            holder.execute("COMMIT")
        response = submission.result()

    assert response.status_code == 400
    assert ", because there is news about this file." in text_of(response)
    assert f"{approved_destination.name} says that it arrived" in text_of(response)
    assert fields_of(response)["reason"] == NOT_ARRIVED[action]["reason"]
    assert status_of(job) == before
    assert submit(staff, get_url(job, action), response, **NOT_ARRIVED[action]).status_code == 302
    assert status_of(job) == Status.FAILED


@pytest.mark.parametrize("action", ["reconcile", "correct"])
def test_reconciliation_and_correction_require_an_attempt_id(
    staff: RoleClient, approved_destination: Destination, action: str
) -> None:
    job = (
        ExportFactory.create(destination=approved_destination, unknown=True)
        if action == "reconcile"
        else ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    )

    response = staff.post(get_url(job, action), ARRIVED)

    assert response.status_code == 400
    assert "This page is incomplete." in text_of(response)
    assert status_of(job) == job.status


STATEMENT = {"statement": "received", "evidence_ref": "mail of 3 May"}


def test_submitting_a_partner_statement_twice_creates_one_evidence_record(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    described = {"size": "40,000", "sha256": SHA256.hex().upper()}
    previewed = submit_form(staff, get_url(job), **STATEMENT, **described, preview="yes")

    responses = [submit(staff, get_url(job), previewed) for _ in range(2)]

    assert {response["Location"] for response in responses} == {get_url(job)}
    event = ExportAttemptEvent.objects.get(job_id=job.id, observed_by="user:rita")
    record = seen.decode(event.detail)
    assert isinstance(record, seen.PartnerStatement)
    assert (record.received, record.observed_by, record.size) == (True, "user:rita", 40_000)
    assert (record.sha256, record.reference) == (SHA256.hex(), "mail of 3 May")
    assert (event.attempt_id, status_of(job)) == (job.attempt_id, Status.OUTCOME_UNKNOWN)


def test_denial_names_who_decides_next_and_the_risk(staff: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    sign_in_as("Export replacement approvers", job.tenant, username="tom")

    consequence = read_choice(staff.get(get_url(job)), "missing").consequence

    assert "Nothing is sent again by itself. Next, tom decides whether to send it again." in consequence
    assert consequence.endswith("Otherwise people could be contacted twice, or after they have opted out.")


def test_reporting_a_missing_control_file_triggers_a_poll(staff: RoleClient, tenant: Tenant) -> None:
    terms = {"control_files": [{"suffix": ".fin"}]}
    job = ExportFactory.create(
        destination=DestinationFactory.create(approved=True, tenant=tenant, terms=terms), unknown=True
    )
    Destination.objects.update(polled_at=job.created_at)
    transitions.append_evidence(job, decisions.build_partner_statement(job))

    submit_form(staff, get_url(job), **STATEMENT | {"statement": "incomplete"})

    assert Destination.objects.get(id=job.destination_id).polled_at is None
    assert status_of(job) == Status.OUTCOME_UNKNOWN
    assert "The partner said that only the control file is missing" in text_of(staff.get(get_url(job)))


@pytest.mark.parametrize(("field", "record"), [("is_revoked", seen.AccessRevoked), ("note", seen.Document)])
def test_user_can_add_evidence_to_a_completed_export(
    staff: RoleClient, approved_destination: Destination, field: str, record: type
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed_without_proof=True)

    submit_form(staff, get_url(job, "correct"), evidence_ref="ticket 3", save="yes", **{field: "on"})

    assert isinstance(seen.decode(ExportAttemptEvent.objects.filter(job_id=job.id).latest("id").detail), record)
    assert status_of(job) == Status.COMPLETED


def test_reconciliation_uses_the_reconciler_database_role(staff: RoleClient, tenant: Tenant) -> None:
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, tenant=tenant), unknown=True)
    with session("default") as owner:
        owner.execute("REVOKE UPDATE ON export_jobs FROM exports_reconciler")
        try:
            refused = submit_form(staff, get_url(job), **ARRIVED)
        finally:
            owner.execute("GRANT UPDATE (status, failure_reason) ON export_jobs TO exports_reconciler")
    assert refused.status_code >= 500
    assert status_of(job) == Status.OUTCOME_UNKNOWN
    assert submit_form(staff, get_url(job), **ARRIVED).status_code == 302


def test_checksum_proves_nothing_without_the_name_if_another_file_had_the_same_content(
    staff: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create(destination=approved_destination, completed=True)
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    answer = {"statement": "received", "sha256": SHA256.hex(), "evidence_ref": "ticket 7"}

    preview = submit_form(staff, get_url(job), **answer, preview="yes")
    assert "records prove that it arrived." not in text_of(preview)
    assert "must also confirm the file's name" in text_of(preview)

    submit_form(staff, get_url(job), name=job.expected_file_name, **answer)
    assert ExportAttemptEvent.objects.get(kind=EventKind.RECONCILED).evidence_conclusion == "Completed"


def test_export_shows_a_differing_answer_until_it_is_put_right(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)

    give_answer(staff, get_url(job), statement="received", size="40000", evidence_ref="ticket 7")
    assert "has 40,000 bytes" in read_banner(staff.get(get_url(job, "change")))
    assert "describes another file" in text_of(staff.get("/admin/attention/"))

    submit_form(staff, get_url(job), size=str(len(CONTENT)), save="yes")
    assert "another file" not in read_banner(staff.get(get_url(job, "change")))


@pytest.mark.parametrize("name", ["Spring appeal", ""])
def test_heading_names_the_export_and_not_its_file(staff: RoleClient, destination: Destination, name: str) -> None:
    job = ExportFactory.create(destination=destination, unknown=True, name=name)

    subject = f"“{name}”" if name else f"the export to {destination.name}"
    assert f"<h1>Did {subject} arrive?</h1>" in markup_of(staff.get(get_url(job)))
