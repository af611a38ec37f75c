"""Every way of starting an export in the console asks before it sends a mailing a second time."""

from datetime import timedelta

import pytest

from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.urls import export_url
from exports.files.safety import Check, Finding
from exports.models import ExportJob, Hold
from exports.queue.holds import hold_for_review
from exports.states import Status
from tests.support import situations, transitions
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    fields_of,
    run_bulk_actions,
    sign_in_as,
    submit_and_confirm,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.deltas import DELTA_TERMS
from tests.support.factories import DestinationFactory, ExportFactory, ScheduleFactory
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.transitions import backdate_history

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
NAME = "Spring appeal"
MARKED = "A file with the same selection was marked as not delivered"
DELIVERED = "already has this mailing"


def start(operator, partner, name=NAME):
    return submit_form(operator, START, confirmed="yes", destination=partner.id, name=name, **EVERYONE)


def run_cancelled_export_again(operator, partner):
    job = ExportFactory.create(destination=partner, name=NAME, created_by="user:olga")
    transitions.cancel(job)
    return submit_form(operator, repeat_url(job), confirmed="yes", **EVERYONE)


def change_partner(operator, partner):
    other = DestinationFactory.create(tenant=partner.tenant, approved=True)
    job = ExportFactory.create(destination=other, name=NAME)
    return submit_and_confirm(operator, export_url(job.id, "terms"), destination=partner.id, reason="Wrong partner.")


def replace_unsent_export(operator, partner):
    job = ExportFactory.create(destination=partner, name=NAME, failed=True)
    return submit_form(operator, export_url(job.id, "replace"), reason="Mended.")


def release_held_export(operator, partner):
    job = ExportFactory.create(destination=partner, name=NAME)
    run_as("worker", hold_for_review, job, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    return submit_form(operator, f"/admin/exports/hold/{Hold.objects.get(job_id=job.id).id}/end/", reason="Checked.")


NEW_CHOICES = [start, run_cancelled_export_again, change_partner]


def create_earlier(partner, age, name=NAME, **state):
    job = ExportFactory.create(destination=partner, name=name, **state)
    backdate_history(job, age)
    return job


@pytest.mark.parametrize("send", [*NEW_CHOICES, replace_unsent_export, release_held_export])
def test_every_entrance_asks_about_a_file_that_the_partner_has_denied(operator, approved_destination, send):
    ExportFactory.create(destination=approved_destination, name=NAME, reconciled_to_failed=True)

    question = send(operator, approved_destination)

    assert (question.status_code, MARKED in text_of(question)) == (409, True)


@pytest.mark.parametrize("send", [run_cancelled_export_again, change_partner])
def test_denied_file_of_another_name_is_asked_about_too(operator, approved_destination, send):
    situations.denied(approved_destination)

    assert MARKED in text_of(send(operator, approved_destination))


def test_denied_file_of_another_name_holds_up_no_replacement(operator, approved_destination):
    situations.denied(approved_destination)

    assert replace_unsent_export(operator, approved_destination).status_code == 302


@pytest.mark.parametrize("send", NEW_CHOICES)
@pytest.mark.parametrize(("state", "warning"), [("completed", DELIVERED), ("reconciled_to_failed", MARKED)])
def test_named_mailing_is_asked_about_for_30_days(operator, approved_destination, send, state, warning):
    create_earlier(approved_destination, timedelta(days=29), name="spring  Appeal", **{state: True})

    question = send(operator, approved_destination)

    assert (question.status_code, warning in text_of(question)) == (409, True)
    assert not ExportJob.objects.filter(destination=approved_destination, status=Status.QUEUED).exists()


@pytest.mark.parametrize(
    ("earlier_name", "name", "hours"), [(NAME, NAME, 31 * 24), (NAME, "Raffle", 25), ("", "", 25), (NAME, "", 25)]
)
@pytest.mark.parametrize("state", ["completed", "reconciled_to_failed"])
def test_other_mailings_go_unasked_after_a_day(operator, approved_destination, *, earlier_name, name, hours, state):
    create_earlier(approved_destination, timedelta(hours=hours), earlier_name, **{state: True})

    assert start(operator, approved_destination, name).status_code == 302


def test_named_delta_goes_unasked(operator, tenant):
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms=DELTA_TERMS)
    create_earlier(partner, timedelta(days=2), completed=True)

    assert start(operator, partner).status_code == 302


def test_recent_export_of_another_name_does_not_hide_the_same_mailing(operator, approved_destination):
    create_earlier(approved_destination, timedelta(days=9), completed=True)
    ExportFactory.create(destination=approved_destination, name="Raffle", completed=True)

    assert DELIVERED in text_of(start(operator, approved_destination))


@pytest.mark.parametrize("send", [replace_unsent_export, release_held_export])
def test_weekly_mailing_is_seen_through_without_a_question_about_last_week(operator, approved_destination, send):
    create_earlier(approved_destination, timedelta(days=7), completed=True)

    assert send(operator, approved_destination).status_code == 302


def test_cancelled_run_of_a_schedule_is_run_again_without_a_question_about_last_week(operator, approved_destination):
    schedule = ScheduleFactory.create(destination=approved_destination, name=NAME)
    create_earlier(approved_destination, timedelta(days=7), created_by=schedule.actor, completed=True)
    job = ExportFactory.create(destination=approved_destination, name=NAME, created_by=schedule.actor)
    transitions.cancel(job)

    assert submit_form(operator, repeat_url(job), confirmed="yes", **EVERYONE).status_code == 302


def test_clients_cancelled_copy_of_a_colleagues_mailing_is_asked_about(operator, approved_destination):
    create_earlier(approved_destination, timedelta(days=2), created_by="user:olga", completed=True)
    job = ExportFactory.create(destination=approved_destination, name=NAME, created_by="client:crm")
    transitions.cancel(job)

    question = submit_form(operator, repeat_url(job), confirmed="yes", **EVERYONE)

    assert (question.status_code, DELIVERED in text_of(question)) == (409, True)


def test_partner_gets_a_second_file_only_after_the_answer(recipient, local_worker):
    operator = sign_in_as("Export operators", recipient.tenant)

    def send_queued():
        for job in ExportJob.objects.filter(status=Status.QUEUED):
            operator.post(export_url(job.id, "send_now"))
            local_worker.run(job)
            backdate_history(reload(job), timedelta(hours=25))

    start(operator, recipient.destination)
    send_queued()
    question = start(operator, recipient.destination)
    send_queued()
    assert len(recipient.list_files()) == 1

    operator.post(START, fields_of(question) | {"send_again": "on"})
    send_queued()
    assert len(recipient.list_files()) == 2


@pytest.mark.parametrize("selects_denied", [True, False])
def test_replacing_several_sends_no_denied_mailing_unasked(operator, approved_destination, selects_denied):
    denied = situations.denied(approved_destination)
    unsent = ExportFactory.create(destination=approved_destination, failed=True)
    selected = [unsent.id, denied.id] if selects_denied else [unsent.id]
    url = operator.post(f"{EXPORTS}many/?kind=replace", {"job": selected})["Location"]
    plan = text_of(operator.get(url))

    submit_form(operator, url, reason="Outage")
    run_bulk_actions()

    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()
    if selects_denied:
        assert "Another export of this mailing may have arrived" in plan
    else:
        assert "Skipped, because another export has the same selection" in text_of(operator.get(url))
