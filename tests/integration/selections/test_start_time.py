"""An export stays queued until its start time has arrived and its cancellation window has ended (invariant I5)."""

import uuid
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from django.utils import timezone

from exports.access import TenantScope
from exports.actions import run_schedules
from exports.choices import HoldCause
from exports.contracts.contract import Contract
from exports.files.names import find_file_time
from exports.models import ExportJob, Hold, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.models.for_policy import ExportForPolicy
from exports.operations.prometheus import Gauges
from exports.queries.attention import find_waiting
from exports.queue.holds import run_once
from exports.queue.policy import Decision, evaluate_contract
from exports.states import Status
from tests.support.audit import find_violations
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, start_export, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContractFactory, DestinationFactory, HoldFactory, ScheduleFactory
from tests.support.roles import RoleClient, run_as
from tests.support.selections import GermanPartner
from tests.support.transitions import backdate_creation

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
TOMORROW = (timezone.now() + timedelta(days=1)).replace(second=0, microsecond=0)


class AllowEverything:
    """A custom policy that ignores holds."""

    def evaluate(self, export: ExportForPolicy) -> Decision:
        return evaluate_contract(export.contract_id)


def start(operator: RoleClient, **fields: str) -> ExportJob:
    start_export(operator, **fields)
    job: ExportJob = ExportJob.objects.latest("created_at")
    return job


def wait_seconds(job: ExportJob) -> float:
    hold = Hold.objects.filter(job_id=job.id).first()
    return round((hold.until - hold.created_at).total_seconds(), -1) if hold and hold.until else 0


def reach_start_time(job: ExportJob) -> None:
    Hold.objects.filter(job_id=job.id).update(until=ClockTimestamp())


def test_export_is_enqueued_once_when_its_start_time_arrives(german_partner: GermanPartner) -> None:
    job = german_partner.run(german_partner.create(not_before=TOMORROW.isoformat()))

    assert (job.status, job.attempt_count, german_partner.recipient.list_files()) == (Status.QUEUED, 0, [])
    assert datetime.fromisoformat(german_partner.api_client.get(f"{job.id}/").json()["held"]["until"]) == TOMORROW
    assert (run_as("worker", run_once).woken, find_violations()) == (0, [])

    reach_start_time(job)

    assert [run_as("worker", run_once).woken for _ in range(2)] == [1, 0]
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2
    assert german_partner.receive(job) == ["ann", "bob", "cy"]


def test_console_exports_have_their_own_cancellation_window(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    def windows() -> list[float]:
        schedule = ScheduleFactory.create(destination=german_partner.destination)
        run_as("api", run_schedules.run)
        scheduled = ExportJob.objects.get(created_by=schedule.actor)
        through_api = german_partner.create(not_before="2020-01-01T00:00:00Z")
        return [wait_seconds(job) for job in (start(operator), through_api, scheduled)]

    assert windows() == [60, 0, 0]
    german_partner.change_contract(console_cancellation_seconds=0, cancellation_seconds=300)
    assert windows() == [0, 300, 300]


def test_canceling_within_the_cancellation_window_sends_no_file(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    job = german_partner.run(start(operator))
    assert b"data-seconds-left" in operator.get(f"{EXPORTS}{job.id}/change/").content

    submit_form(operator, f"{EXPORTS}{job.id}/cancel/")

    assert "no longer waiting" in text_of(operator.post(f"{EXPORTS}{job.id}/send_now/", follow=True))
    assert run_as("worker", run_once).woken == 0
    assert (german_partner.run(job).status, german_partner.recipient.list_files()) == (Status.CANCELED, [])
    assert not Hold.objects.filter(released_at=None).exists()


def test_user_can_send_an_export_before_its_start_time(german_partner: GermanPartner, operator: RoleClient) -> None:
    job = german_partner.run(start(operator))

    operator.post(f"{EXPORTS}{job.id}/send_now/")

    assert run_as("worker", run_once).woken == 1
    assert german_partner.receive(job) == ["ann", "bob", "cy"]
    assert Hold.objects.get(job_id=job.id).ended_by == "user:olga"
    assert operator.get(f"{EXPORTS}{job.id}/change/").status_code == 200


def test_send_now_action_does_not_override_a_pause(german_partner: GermanPartner, operator: RoleClient) -> None:
    job = start(operator)
    HoldFactory.create(destination=german_partner.destination, reason="Moving.")

    operator.post(f"{EXPORTS}{job.id}/send_now/")

    assert german_partner.run(job).status == Status.QUEUED


def test_export_keeps_its_start_time_if_its_destination_changes(german_partner: GermanPartner, settings: Any) -> None:
    job = german_partner.create(not_before=TOMORROW.isoformat())
    other = DestinationFactory.create(tenant=german_partner.tenant)
    ContractFactory.create(destination=other, account=german_partner.account, active=True)
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.AllowEverything")

    edited = german_partner.api_client.post(
        {"destination_id": str(other.id), "expected_version": 1}, f"{job.id}/terms/"
    ).json()

    assert (edited["version"], edited["held"]["scope"]) == (2, "export")
    assert german_partner.run(job).status == Status.QUEUED
    reach_start_time(job)
    assert run_as("worker", run_once).woken == 1
    german_partner.deliver(job)


def test_export_uses_no_concurrency_slot_before_its_start_time(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    german_partner.change_contract(max_running=1)
    reach_start_time(start(operator))
    start(operator)

    assert run_as("worker", run_once).woken == 1


def test_file_name_takes_its_date_from_the_requested_start_time(german_partner: GermanPartner) -> None:
    german_partner.change_contract(file_name="c_{yyyy}{mm}{dd}_{key}.csv")
    job = german_partner.create(not_before=TOMORROW.isoformat())
    Hold.objects.update(until=datetime(2020, 3, 4, 12, tzinfo=UTC))

    assert german_partner.path(german_partner.deliver(job)).name.startswith("c_20200304_")
    contract = Contract.model_validate(german_partner.recipient.contract.terms)
    assert run_as("api", find_file_time, job, contract).day == 4, "also for an export that no worker has read"


def test_run_again_keeps_the_start_of_a_cancelled_export(german_partner: GermanPartner, operator: RoleClient) -> None:
    operator.cookies["timezone"] = "Asia/Kolkata"
    cancelled = german_partner.create(not_before=TOMORROW.isoformat())
    submit_form(operator, f"{EXPORTS}{cancelled.id}/cancel/", reason="Wrong name")

    submit_form(operator, operator.get(f"{EXPORTS}{cancelled.id}/again/")["Location"], confirmed="yes")
    again = german_partner.run(ExportJob.objects.exclude(id=cancelled.id).get())

    assert Hold.objects.get(job_id=again.id).until == TOMORROW
    assert german_partner.recipient.list_files() == []


def test_run_again_drops_a_start_that_has_passed(german_partner: GermanPartner, operator: RoleClient) -> None:
    cancelled = german_partner.create(not_before=(timezone.now() - timedelta(minutes=1)).isoformat())
    submit_form(operator, f"{EXPORTS}{cancelled.id}/cancel/", reason="Wrong name")

    assert fields_of(operator.get(f"{EXPORTS}{cancelled.id}/again/", follow=True))["not_before"] == ""


def test_idempotent_retry_must_use_the_same_start_time(german_partner: GermanPartner) -> None:
    job_id = str(uuid.uuid4())
    later = TOMORROW + timedelta(hours=1)
    bodies = [{"not_before": at.isoformat()} for at in (TOMORROW, TOMORROW, later)]

    assert [german_partner.post(id=job_id, **body).status_code for body in (*bodies, {})] == [201, 200, 409, 409]
    assert Hold.objects.filter(cause=HoldCause.DELAYED).count() == 1


def test_ambiguous_or_implausible_start_time_is_rejected(german_partner: GermanPartner, operator: RoleClient) -> None:
    for not_before in (f"{TOMORROW:%Y-%m-%dT%H:%M}", "2999-01-01T00:00:00Z", None):
        assert list(german_partner.post(not_before=not_before).json()["fields"]) == ["not_before"]
    assert "This time is in the past." in text_of(
        submit_form(operator, START, not_before="2020-01-01T09:00", confirmed="yes")
    )


def test_console_interprets_the_start_time_in_the_current_time_zone(operator: RoleClient) -> None:
    operator.cookies["timezone"] = "Asia/Tokyo"
    review = submit_form(operator, START, not_before=f"{TOMORROW:%Y-%m-%dT%H:%M}")

    operator.post(START, fields_of(review) | {"confirmed": "yes"} | EVERYONE)

    assert Hold.objects.get().until == TOMORROW - timedelta(hours=9)


def test_export_is_not_late_before_its_start_time(german_partner: GermanPartner) -> None:
    job = german_partner.create(not_before=TOMORROW.isoformat())
    backdate_creation(job, 86_400)

    assert find_waiting(TenantScope(None)) == []
    (oldest,) = (gauge for gauge in Gauges().collect() if gauge.name == "exports_oldest_age_seconds")
    assert {sample.value for sample in oldest.samples} == {0}
