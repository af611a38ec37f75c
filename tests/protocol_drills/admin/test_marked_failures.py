"""“New export” asks about a file that was marked as not delivered without proof. That question hides no other."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from exports.access import APPROVERS
from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.urls import export_url
from exports.models import Destination, ExportJob, Tenant
from exports.queries.mailings import MAX_REPEATS
from exports.states import Status
from tests.support import situations
from tests.support import valid_histories as histories
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    REPLACEMENT_ANSWERS,
    fields_of,
    find_suggested,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.deltas import DELTA_TERMS
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.roles import RoleClient
from tests.support.transitions import backdate_history

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
MARKED = "A file with the same selection was marked as not delivered"

Create = Callable[[Destination], object]


def start(operator: RoleClient, url: str = START) -> Any:
    return submit_form(operator, url, confirmed="yes", **EVERYONE)


def list_shown(question: Any) -> list[str]:
    return str(fields_of(question)["shown_exports"]).split()


def correct_a_delivery(partner: Destination) -> None:
    histories.correct(situations.save_no(situations.delivered(partner)), Status.FAILED)


def deny_a_replacement(partner: Destination) -> None:
    ExportFactory.create(original=histories.build_failed(partner), reconciled_to_failed=True)


def deny_and_dismiss(partner: Destination) -> None:
    situations.dismiss(situations.denied(partner))


def deny_under_another_name(partner: Destination) -> None:
    ExportFactory.create(destination=partner, name="Raffle", reconciled_to_failed=True)


def deny_an_old_file_23_hours_ago(partner: Destination) -> None:
    job = situations.unknown(partner)
    backdate_history(job, timedelta(hours=72))
    situations.mark_as_not_delivered(situations.save_no(job))
    backdate_history(job, timedelta(hours=23))


def deny_25_hours_ago(partner: Destination) -> None:
    backdate_history(situations.denied(partner), timedelta(hours=25))


def mark_with_proof(partner: Destination) -> None:
    """Mark an export whose worker never recorded the intent to publish its file."""
    situations.mark_as_not_delivered(histories.unknown(partner))


def deny_other_people(partner: Destination) -> None:
    ExportFactory.create(destination=partner, reconciled_to_failed=True, own_contact=True)


def deny_at_another_partner(partner: Destination) -> None:
    situations.denied(DestinationFactory.create(tenant=partner.tenant, approved=True))


@pytest.mark.parametrize(
    "create",
    [correct_a_delivery, deny_a_replacement, deny_and_dismiss, deny_under_another_name, deny_an_old_file_23_hours_ago],
)
def test_new_export_asks(operator: RoleClient, approved_destination: Destination, create: Create) -> None:
    create(approved_destination)

    question = start(operator)

    assert f"{MARKED}, but {approved_destination.name} may have it." in text_of(question)
    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()


@pytest.mark.parametrize(
    "create",
    [histories.failed_by_recovery, deny_25_hours_ago, mark_with_proof, deny_other_people, deny_at_another_partner],
)
def test_new_export_does_not_ask(operator: RoleClient, approved_destination: Destination, create: Create) -> None:
    create(approved_destination)

    assert start(operator, f"{START}?destination={approved_destination.id}").status_code == 302


def test_denied_delta_repeats_nothing(operator: RoleClient, tenant: Tenant) -> None:
    situations.denied(DestinationFactory.create(tenant=tenant, approved=True, terms=DELTA_TERMS))

    assert start(operator).status_code == 302


@pytest.mark.parametrize(
    ("create", "warning"),
    [
        (situations.unknown, "may already have this mailing"),
        (histories.queued, "is already in progress"),
        (
            lambda partner: ExportFactory.create(destination=partner, completed=True, name="Raffle"),
            "“Raffle” has the same selection",
        ),
    ],
    ids=["unknown", "waiting", "delivered under another name"],
)
def test_later_denial_hides_no_other_warning(
    operator: RoleClient, approved_destination: Destination, create: Create, warning: str
) -> None:
    create(approved_destination)
    situations.denied(approved_destination)

    assert warning in text_of(start(operator))


def test_agreement_after_an_outage_does_not_cover_a_colleagues_delivery(
    operator: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create_batch(MAX_REPEATS + 1, destination=approved_destination, reconciled_to_failed=True)
    question = start(operator)
    assert len(list_shown(question)) == MAX_REPEATS
    situations.delivered(approved_destination)

    refused = operator.post(START, fields_of(question) | {"send_again": "on"})

    assert "already has this mailing" in text_of(refused)
    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()


def test_proved_failures_crowd_out_no_denied_file(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.queries.mailings._PROOF_BATCH_SIZE", 10)
    denied = situations.denied(approved_destination)
    for _ in range(MAX_REPEATS):
        mark_with_proof(approved_destination)

    assert list_shown(start(operator)) == [str(denied.id)]


def test_later_failures_crowd_out_no_denial_of_the_same_mailing(
    operator: RoleClient, approved_destination: Destination
) -> None:
    denied = situations.denied(approved_destination)
    for _ in range(MAX_REPEATS):
        deny_under_another_name(approved_destination)

    assert find_suggested(start(operator)) == {"Open the earlier export": export_url(denied.id)}


def test_failures_of_one_outage_do_not_hold_up_a_replacement(approved_destination: Destination) -> None:
    job = situations.denied(approved_destination)
    situations.denied(approved_destination)
    approver = sign_in_as(APPROVERS, job.tenant)

    assert submit_form(approver, export_url(job.id, "replace"), **REPLACEMENT_ANSWERS).status_code == 302


def test_running_a_denied_file_again_does_not_ask(operator: RoleClient, approved_destination: Destination) -> None:
    job = situations.unproved_and_moved(approved_destination)

    assert start(operator, repeat_url(job)).status_code == 302


def test_repeat_form_asks_about_a_denied_file_that_should_be_replaced(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = situations.denied(approved_destination)

    question = start(operator, repeat_url(job))

    assert MARKED in text_of(question)
    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()
