"""Which exports count as a repeat, and what agreeing to one covers. The drills have the further cases."""

import uuid
from datetime import timedelta
from typing import Any

import pytest

from exports.actions.repeats import REPEAT_CONFIRMED
from exports.admin.exports.urls import export_url
from exports.contacts.conditions import Condition, OneRowPer
from exports.files.selections import build_selection, save_selection
from exports.models import AuditEntry, Destination, ExportJob, Selection, Tenant
from exports.queries.mailings import Mailing, find_possible_deliveries, find_repeats
from exports.states import FailureReason, Status
from tests.support import situations
from tests.support import valid_histories as histories
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ContactFactory, DestinationFactory, ExportFactory
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import backdate_history

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


START = f"{EXPORTS}start/"
CONFIRMED = {"confirmed": "yes"} | EVERYONE
TICKED = CONFIRMED | {"send_again": "on"}


def run_again(operator: RoleClient, job: ExportJob) -> Any:
    path = operator.get(export_url(job.id, "again"))["Location"]
    return submit_form(operator, path, confirmed="yes")


def test_agreement_covers_only_the_exports_that_were_shown(
    operator: RoleClient, approved_destination: Destination
) -> None:
    first = histories.completed(approved_destination)
    stale_tab = submit_form(operator, START, **CONFIRMED)
    unknown = histories.unknown(approved_destination)

    refused = operator.post(START, fields_of(stale_tab) | TICKED | {"repeat_reason": "urgent"})
    assert (refused.status_code, "send_again" in fields_of(refused)) == (409, False)
    assert "another export since you were asked" in text_of(refused)
    assert "Give a reason." in text_of(operator.post(START, fields_of(refused) | TICKED | {"repeat_reason": " "}))
    assert ExportJob.objects.count() == 2

    (url,) = {operator.post(START, fields_of(refused) | TICKED)["Location"] for _ in range(2)}
    assert AuditEntry.objects.get(action=REPEAT_CONFIRMED).detail == f"urgent\nRepeats: {unknown.id}, {first.id}"
    assert "Sending the same people again was confirmed by olga: “urgent”" in text_of(operator.get(url))


def test_exports_count_if_they_send_or_recently_sent(approved_destination: Destination) -> None:
    partner = approved_destination
    for create in (histories.canceled, histories.rejected, histories.stopped, histories.build_failed):
        create(partner)
    found = histories.reconciled(partner)
    ExportFactory.create(original=found, failed=True, failure_reason=FailureReason.ORIGINAL_DELIVERED)
    old_delivery = histories.completed(partner)
    old_unknown = histories.unknown(partner)
    backdate_history(old_delivery, timedelta(days=2))
    backdate_history(old_unknown, timedelta(days=30))
    expected = {found, old_unknown}
    for create in (histories.completed, histories.queued, histories.running, histories.delivering):
        expected.add(create(partner))
    histories.stop_requested(partner)
    histories.queued(DestinationFactory.create(tenant=partner.tenant))

    assert {repeat.job for repeat in run_as("api", find_repeats, Mailing(partner, None, {}))} == expected
    older = Mailing(partner, None, {}, requested_at=found.created_at - timedelta(days=3))
    assert {repeat.job for repeat in run_as("worker", find_possible_deliveries, older, None)} == expected | {
        old_delivery
    }


@pytest.mark.parametrize("is_replacement", [False, True])
@pytest.mark.parametrize("days_since_resend", [2, 31], ids=["after we read the rejection", "before we read it"])
def test_running_a_rejected_file_again_asks_if_it_was_sent_since(
    operator: RoleClient, approved_destination: Destination, days_since_resend: int, *, is_replacement: bool
) -> None:
    original = histories.build_failed(approved_destination) if is_replacement else None
    rejected = ExportFactory.create(destination=approved_destination, original=original, completed=True)
    # It was delivered 32 days ago, and we read the rejection 30 days ago.
    backdate_history(rejected, timedelta(days=2))
    backdate_history(situations.save_rejection(rejected), timedelta(days=30))
    resent = situations.delivered(approved_destination)
    backdate_history(resent, timedelta(days=days_since_resend))

    response = run_again(operator, rejected)

    assert (response.status_code, fields_of(response)["shown_exports"]) == (409, str(resent.id))
    assert f"{approved_destination.name} already has this mailing." in text_of(response)
    assert not ExportJob.objects.filter(status=Status.QUEUED).exists()


def test_running_an_old_rejected_file_again_for_the_first_time_does_not_ask(
    operator: RoleClient, approved_destination: Destination
) -> None:
    backdate_history(situations.delivered(approved_destination), timedelta(days=9))
    rejected = situations.save_rejection(situations.delivered(approved_destination))
    backdate_history(rejected, timedelta(days=2))

    assert run_again(operator, rejected).status_code == 302


def test_running_an_accepted_file_again_looks_back_one_day(
    operator: RoleClient, approved_destination: Destination
) -> None:
    accepted = situations.delivered(approved_destination)
    backdate_history(accepted, timedelta(days=9))
    backdate_history(situations.delivered(approved_destination), timedelta(days=2))

    assert run_again(operator, accepted).status_code == 302


def test_selections_are_compared_by_their_meaning(tenant: Tenant, approved_destination: Destination) -> None:
    for external_id in "abc":
        ContactFactory.create(tenant=tenant, external_id=external_id)

    def select(ids: str | None = None, rule: OneRowPer | None = None, **values: str) -> Selection:
        conditions = [
            Condition.model_validate({"field": field, "operator": "one_of", "values": text.split()})
            for field, text in values.items()
        ]
        return build_selection(tenant.id, uuid.uuid4(), conditions, ids and list(ids), rule).selection

    def find(selection: Selection | None) -> list[ExportJob]:
        repeats = run_as("api", find_repeats, Mailing(approved_destination, selection, {}))
        return [repeat.job for repeat in repeats]

    selections = [
        select(city="Köln Ulm", country="DE"),
        select("ab"),
        select("bc"),
        select(city="Köln Ulm"),
        select(city="Ulm"),
        select("ab", city="Ulm"),
        select(rule=OneRowPer(field="email"), city="Ulm"),
    ]
    jobs = []
    for selection in selections:
        save_selection(selection)
        jobs.append(ExportFactory.create(destination=approved_destination, selection_id=selection.id))
    everyone = histories.queued(approved_destination)

    assert [find(selection) for selection in selections] == [[job] for job in jobs]
    assert find(None) == [everyone]
    assert find(select(country="de", city="ulm köln")) == [jobs[0]]
    # Exports that are not yet on their way are compared in Python, which must agree.
    compared = [*selections, None, select(country="de", city="ulm köln")]
    *different, reworded = (Mailing(approved_destination, selection, {}).people_key for selection in compared)
    assert (len(set(different)), reworded) == (len(different), different[0])
    delete(tenant, "a")
    assert find(select("b")) == [jobs[1]]
