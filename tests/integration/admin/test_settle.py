"""Settling, correcting, and adding evidence: the case on one page, one decision an attempt, nothing decided unseen."""

import os
import subprocess
import sys
from datetime import timedelta
from typing import Any

import pytest

from config.dev.processes import PROJECT
from exports.actions.create_export import Created
from exports.delivery.verdicts import evidence as seen
from exports.delivery.verdicts.evidence import Found, LaterCheck, Reply, StatResult
from exports.models import Destination, ExportAttemptEvent, ExportJob, Tenant
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import DecisionResult
from tests.support import decisions, transitions
from tests.support.console.pages import fields_of, fill, text_of
from tests.support.constants import ALIASES, CONTENT, SHA256
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ARRIVED = {"resolution": "Completed", "evidence_ref": "ticket 7", "reason": "the partner found the file"}
WRONG = {"evidence_ref": "ticket 9", "reason": "the partner never had it"}
NOT_ARRIVED = {
    "reconcile": {**ARRIVED, "resolution": "Failed"},
    "correct": {**WRONG, "failure_reason": "NotDelivered"},
}


def page_of(job: ExportJob, verb: str = "reconcile") -> str:
    return f"/admin/exports/exportjob/{job.id}/{verb}/"


def proved(destination: Destination) -> ExportJob:
    """Return an export whose attempt got no answer, and then saw its file there."""
    job = ExportFactory.create(destination=destination, unknown=True)
    transitions.append_evidence(job, transitions.published(job, Reply.NO_RESPONSE))
    return job


def failed(destination: Destination) -> ExportJob:
    """Return an export that somebody has settled as not delivered."""
    job = ExportFactory.create(destination=destination, unknown=True)
    assert decisions.reconcile(job, Status.FAILED) is DecisionResult.RECORDED
    return reload(job)


def replacement_of(job: ExportJob) -> ExportJob:
    made = decisions.replacement(job)
    assert isinstance(made, Created)
    return made.job


def status_of(job: ExportJob) -> str:
    return str(reload(job).status)


def submit(browser: RoleClient, path: str, page: Any, **values: str) -> Any:
    """Submit the form of a page that was opened earlier."""
    return browser.post(path, fields_of(page) | values)


def test_the_case_stands_side_by_side_with_what_it_proves_and_where_each_decision_leads(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = proved(approved_destination)
    transitions.append_evidence(job, LaterCheck(files={str(job.expected_file_name): StatResult(found=Found.ABSENT)}))
    waiting = replacement_of(job)

    page = staff.get(page_of(job))

    shown = text_of(page)
    sides = shown.partition("For delivery ")[2].partition("What happens then")[0]
    arrived, _, rest = sides.partition(" Against delivery ")
    missing, _, neither = rest.partition(" Inconclusive ")
    assert "the partner's server did not respond. Found afterwards: a file" in arrived
    assert f"Checked the server. {job.expected_file_name}: no file." in missing
    assert "The upload is complete." in neither
    assert "The records prove that it arrived." in shown
    assert f'<a href="{page_of(waiting, "change")}">replacement</a> waits.' in page.content.decode()
    assert "Nothing is resent automatically." in shown


def test_a_decision_that_the_evidence_proves_is_recorded_once_with_who_and_why(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = proved(approved_destination)
    opened = staff.get(page_of(job))

    first, second = (submit(staff, page_of(job), opened, **ARRIVED) for _ in range(2))

    assert (first.status_code, second.status_code, status_of(job)) == (302, 409, Status.COMPLETED)
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RECONCILED)
    assert event.observed_by == "user:rita"
    assert str(event.detail).startswith(
        "Completed: ticket 7; the partner found the file [The evidence proves Completed.]"
    )
    assert "Only an unknown outcome can be reconciled." in text_of(second)
    assert "rita now: Completed: ticket 7" in text_of(second)
    assert "Delivered. rita confirmed it: ticket 7." in text_of(staff.get(page_of(job, "change")))


def test_proven_outcome_is_reconciled_without_further_input(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = proved(approved_destination)

    assert fill(staff, page_of(job), resolution="Failed").status_code == 400
    assert fill(staff, page_of(job)).status_code == 302
    assert status_of(job) == Status.COMPLETED


def test_unproven_outcome_requires_a_reference_and_a_reason(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)

    response = fill(staff, page_of(job), resolution="Completed")

    assert response.context["form"].errors.keys() == {"evidence_ref", "reason"}
    assert "(optional)" not in text_of(response)
    assert status_of(job) == Status.OUTCOME_UNKNOWN
    assert fill(staff, page_of(job), **ARRIVED).status_code == 302
    assert status_of(job) == Status.COMPLETED


@pytest.mark.parametrize("size_identifies", [True, False])
def test_evidence_help_matches_what_the_correction_accepts(
    staff: RoleClient, tenant: Tenant, *, size_identifies: bool
) -> None:
    job = failed(DestinationFactory.create(approved=True, tenant=tenant, terms={"size_identifies": size_identifies}))
    staff.cookies["timezone"] = "Pacific/Auckland"
    for verb in ("evidence", "correct"):
        assert ("size or SHA-256" in text_of(staff.get(page_of(job, verb)))) is size_identifies

    fill(staff, page_of(job, "evidence"), says="received", size=str(job.expected_file_bytes), reference="ticket 1")

    record = seen.decode(ExportAttemptEvent.objects.latest("id").detail)
    assert isinstance(record, seen.PartnerStatement)
    assert abs(record.observed_at - job.created_at) < timedelta(hours=1)  # the default is now, in the user's zone
    assert fill(staff, page_of(job, "correct"), **WRONG).status_code == (302 if size_identifies else 409)


def test_a_record_is_corrected_once_by_somebody_else_than_settled_it(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job, mine = (
        ExportFactory.create(destination=approved_destination, completed_without_proof=True),
        ExportFactory.create(destination=approved_destination, unknown=True),
    )
    assert fields_of(staff.get(page_of(job, "correct")))["failure_reason"] == "NotDelivered"

    assert fill(staff, page_of(job, "correct"), **NOT_ARRIVED["correct"]).status_code == 302

    assert (status_of(job), reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.CORRECTED)
    assert (event.observed_by, event.detail) == ("user:rita", "Completed to Failed: ticket 9; the partner never had it")
    assert "A record is corrected once." in text_of(staff.get(page_of(job, "correct")))
    fill(staff, page_of(mine), **ARRIVED)
    refused = fill(staff, page_of(mine, "correct"), **NOT_ARRIVED["correct"])
    assert (refused.status_code, status_of(mine)) == (409, Status.COMPLETED)
    assert "another user has to correct it." in text_of(staff.get(page_of(mine, "correct")))


def test_a_correction_to_delivered_needs_proof_and_stops_what_waits_to_be_sent_again(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = failed(approved_destination)
    waiting = replacement_of(job)
    refused = fill(staff, page_of(job, "correct"), **WRONG)
    assert refused.status_code == 409
    assert page_of(job, "evidence") in refused.content.decode()
    transitions.append_evidence(job, decisions.proof(job))
    with session("default") as holder:  # somebody holds both rows: the page reads without a lock
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = ANY(%s) FOR UPDATE", [[job.id, waiting.id]])
        page = staff.get(page_of(job, "correct"))
        holder.execute("ROLLBACK")

    assert "waits. It will not be sent." in text_of(page)
    assert fill(staff, page_of(job, "correct"), **WRONG).status_code == 302
    assert status_of(job) == Status.COMPLETED


def test_a_replacement_may_be_corrected_to_its_originals_delivery(
    staff: RoleClient, approved_destination: Destination
) -> None:
    replacement = replacement_of(failed(approved_destination))
    transitions.claim(replacement, approved_destination)
    transitions.authorize(reload(replacement), approved_destination)
    transitions.finish(reload(replacement))

    fill(staff, page_of(replacement, "correct"), failure_reason="OriginalDelivered", **WRONG)

    assert reload(replacement).failure_reason == FailureReason.ORIGINAL_DELIVERED


def test_what_is_no_record_of_a_delivery_is_not_corrected(staff: RoleClient, approved_destination: Destination) -> None:
    for job in (
        ExportFactory.create(destination=approved_destination, running=True),
        ExportFactory.create(destination=approved_destination, unknown=True),
    ):
        shown = text_of(staff.get(page_of(job, "correct")))
        assert "Only the record of an export that was delivered or failed can be corrected." in shown


@pytest.mark.parametrize("verb", NOT_ARRIVED)
@pytest.mark.parametrize("when", ["before the click", "while the click waits"])
def test_evidence_that_came_since_somebody_looked_is_shown_before_they_decide(
    staff: RoleClient, approved_destination: Destination, verb: str, when: str
) -> None:
    job = (
        ExportFactory.create(destination=approved_destination, unknown=True)
        if verb == "reconcile"
        else ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    )
    before, opened = job.status, staff.get(page_of(job, verb))
    if when == "before the click":
        transitions.append_evidence(job, decisions.proof(job))
        answer = submit(staff, page_of(job, verb), opened, **NOT_ARRIVED[verb])
    else:
        with session("api") as holder:
            holder.execute("BEGIN")
            run(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
            click = Background(lambda: submit(staff, page_of(job, verb), opened, **NOT_ARRIVED[verb]))
            wait_until_blocked_by(holder)
            transitions.append_evidence(job, decisions.proof(job))
            holder.execute("COMMIT")
        answer = click.result()

    assert answer.status_code == 400
    assert "New evidence has come in. Nothing was recorded." in text_of(answer)
    assert fields_of(answer).items() >= NOT_ARRIVED[verb].items()
    assert status_of(job) == before
    assert submit(staff, page_of(job, verb), answer).status_code == 302
    assert status_of(job) == Status.FAILED


@pytest.mark.parametrize("verb", ["reconcile", "correct"])
def test_a_form_that_lost_the_attempt_it_was_about_does_nothing(
    staff: RoleClient, approved_destination: Destination, verb: str
) -> None:
    job = (
        ExportFactory.create(destination=approved_destination, unknown=True)
        if verb == "reconcile"
        else ExportFactory.create(destination=approved_destination, completed_without_proof=True)
    )

    answer = staff.post(page_of(job, verb), ARRIVED)

    assert answer.status_code == 400
    assert "This page is incomplete." in text_of(answer)
    assert status_of(job) == job.status


STATEMENT = {"says": "received", "reference": "mail of 3 May", "observed_at": "2020-05-03T10:00"}


def test_a_partners_statement_is_kept_once_with_who_when_and_the_file_it_describes(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job, path = ExportFactory.create(destination=approved_destination, unknown=True), "?kind=statement"
    described = {"size": str(len(CONTENT)), "sha256": SHA256.hex().upper(), "note": "by telephone"}
    opened = staff.get(f"{page_of(job, 'evidence')}{path}")

    answers = [submit(staff, f"{page_of(job, 'evidence')}{path}", opened, **STATEMENT, **described) for _ in range(2)]

    assert {answer["Location"] for answer in answers} == {page_of(job)}
    event = ExportAttemptEvent.objects.get(job_id=job.id, observed_by="user:rita")
    record = seen.decode(event.detail)
    assert isinstance(record, seen.PartnerStatement)
    assert (record.received, record.observed_by, record.size) == (True, "user:rita", len(CONTENT))
    assert (record.sha256, record.reference, record.note) == (SHA256.hex(), "mail of 3 May", "by telephone")
    assert (event.attempt_id, status_of(job)) == (job.attempt_id, Status.OUTCOME_UNKNOWN)


def test_a_partner_that_lacks_a_control_file_is_visited_at_once(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    Destination.objects.update(polled_at=job.created_at)

    fill(staff, f"{page_of(job, 'evidence')}?kind=statement", **STATEMENT | {"says": "incomplete"})

    assert Destination.objects.get(id=job.destination_id).polled_at is None
    assert "The partner said that only the control file is missing" in text_of(staff.get(page_of(job)))


@pytest.mark.parametrize(("kind", "record"), [("revoked", seen.AccessRevoked), ("document", seen.Document)])
def test_the_other_kinds_of_evidence_are_kept_too(
    staff: RoleClient, approved_destination: Destination, kind: str, record: type
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed_without_proof=True)

    fill(staff, f"{page_of(job, 'evidence')}?kind={kind}", reference="ticket 3", observed_at="2020-05-03T10:00")

    assert isinstance(seen.decode(ExportAttemptEvent.objects.filter(job_id=job.id).latest("id").detail), record)
    assert status_of(job) == Status.COMPLETED


NAMES = """
import django; django.setup()
from django.contrib import admin
print(" ".join(str(p.name) for g in admin.site.urls[0] for p in getattr(g, "url_patterns", [])))
"""


@pytest.mark.parametrize("has_login", [True, False])
def test_without_the_reconcilers_login_the_pages_do_not_exist(*, has_login: bool) -> None:
    environment = {**os.environ, "DJANGO_SETTINGS_MODULE": "config.settings.local", "EXPORT_ROLE": "api"}
    if not has_login:
        del environment["RECONCILIATION_DATABASE_URL"]
    command, root = [sys.executable, "-c", NAMES], PROJECT
    done = subprocess.run(command, env=environment, cwd=root, capture_output=True, text=True, check=True, timeout=60)

    names = {name.removeprefix("exports_exportjob_") for name in done.stdout.split()}
    assert {"cancel", "terms", "replace"} <= names
    assert names.isdisjoint({"reconcile", "correct", "evidence"}) is not has_login


def test_the_pages_write_under_the_reconcilers_login_alone(staff: RoleClient, tenant: Tenant) -> None:
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, tenant=tenant), unknown=True)
    with session("default") as owner:
        owner.execute("REVOKE UPDATE ON export_jobs FROM exports_reconciler")
        try:
            refused = fill(staff, page_of(job), **ARRIVED)
        finally:
            owner.execute("GRANT UPDATE (status, failure_reason) ON export_jobs TO exports_reconciler")
    assert refused.status_code >= 500
    assert status_of(job) == Status.OUTCOME_UNKNOWN
    assert fill(staff, page_of(job), **ARRIVED).status_code == 302
