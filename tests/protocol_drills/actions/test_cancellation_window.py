"""Tests for the delay that gives users time to cancel a replacement or a moved export (invariant I5).

The tests also cover the API's "Send now" action, which ends the delay.
"""

from datetime import timedelta

import pytest
from django.utils import timezone

from exports.access import APPROVERS
from exports.models import Destination, ExportJob, Hold
from exports.queries.holds import find_holds
from exports.queue import holds
from exports.queue.policy import Allow
from tests.support.console.pages import EXPORTS, run_bulk_actions, sign_in_as, submit_and_confirm, submit_form
from tests.support.factories import (
    ApiTestClientFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    UserFactory,
)
from tests.support.queries import evaluate_policy, find_hold, get_export
from tests.support.roles import run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.mark.parametrize("in_bulk", [False, True])
def test_console_delays_a_replacement_until_the_cancellation_window_ends(*, in_bulk: bool) -> None:
    original = ExportFactory.create(failed=True)
    web_client = sign_in_as(APPROVERS, original.tenant)
    path = f"{EXPORTS}{original.id}/replace/"
    if in_bulk:
        path = web_client.post(f"{EXPORTS}many/?kind=replace", {"job": original.id})["Location"]
    before = timezone.now()

    submit_form(web_client, path, reason="Fixed.")
    run_bulk_actions()

    replacement = ExportJob.objects.get(replaces_job_id=original.id)
    until = Hold.objects.get(job_id=replacement.id).until
    assert until is not None
    assert before <= until - timedelta(seconds=60) <= timezone.now()
    assert find_hold(replacement) is not None
    assert b"data-seconds-left" in web_client.get(f"{EXPORTS}{replacement.id}/change/").content
    assert cancel(replacement).outcome == "CanceledWhileQueued"


@pytest.mark.parametrize("seconds", [0, 300])
def test_api_applies_the_cancellation_window_to_replacements(seconds: int) -> None:
    destination = DestinationFactory.create(approved=True, terms={"cancellation_seconds": seconds})
    original = ExportFactory.create(destination=destination, failed=True)
    approver = UserFactory.create(tenants=[destination.tenant], role=APPROVERS)
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=["replace"], approver=approver)

    response = api_client.post({"reason": "Fixed."}, f"{original.id}/replacements/")

    assert (response.json()["held"] is not None) == (seconds > 0)


def test_send_now_endpoint_enqueues_the_export_only_once(approved_destination: Destination) -> None:
    api_client = ApiTestClientFactory.create(tenants=[approved_destination.tenant])
    body = {"destination_id": approved_destination.id, "not_before": timezone.now() + timedelta(days=1)}
    job = get_export(api_client.post(body).json()["id"])
    assert api_client.post({"force": True}, f"{job.id}/send-now/").status_code == 400
    assert find_hold(job) is not None

    responses = [api_client.post({}, f"{job.id}/send-now/") for _ in range(2)]

    assert [(response.status_code, response.json()["held"]) for response in responses] == [(200, None)] * 2
    assert run_as("worker", holds.run_once).woken == 1
    assert Hold.objects.get(job_id=job.id).ended_by == f"client:{api_client.name}"


def test_cannot_send_a_canceled_export_early(approved_destination: Destination) -> None:
    api_client = ApiTestClientFactory.create(tenants=[approved_destination.tenant])
    body = {"destination_id": approved_destination.id, "not_before": timezone.now() + timedelta(days=1)}
    job = get_export(api_client.post(body).json()["id"])
    cancel(job)

    response = api_client.post({}, f"{job.id}/send-now/")

    assert (response.status_code, response.json()["code"]) == (409, "NotDelayed")


def assert_waits(job: ExportJob, seconds: int) -> None:
    held = find_holds([job])[job.id]
    assert held.until is not None
    assert timedelta(seconds=seconds - 30) < held.until - timezone.now() <= timedelta(seconds=seconds)


@pytest.mark.parametrize(("earlier_delay", "wait"), [(0, 3_600), (600, 3_600), (7_200, 7_200)])
def test_export_moved_by_the_api_waits_for_the_new_partners_window(
    approved_destination: Destination, earlier_delay: int, wait: int
) -> None:
    tenant = approved_destination.tenant
    careful = DestinationFactory.create(tenant=tenant, approved=True, terms={"cancellation_seconds": 3_600})
    job = ExportFactory.create(destination=approved_destination, window_seconds=earlier_delay)
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=["create", "terms"])

    for _ in range(2):
        response = api_client.post({"destination_id": careful.id, "expected_version": 1}, f"{job.id}/terms/")
        assert response.status_code == 200

    assert_waits(get_export(job.id), wait)
    assert not isinstance(evaluate_policy(job), Allow)
    assert sign_in_as("Export viewers", tenant).get("/admin/").status_code == 200
    assert api_client.post({}, f"{job.id}/send-now/").json()["held"] is None
    assert run_as("worker", holds.run_once).woken == 1
    assert isinstance(evaluate_policy(job), Allow)


def test_export_moved_in_the_console_waits_for_the_console_window(approved_destination: Destination) -> None:
    tenant = approved_destination.tenant
    careful = DestinationFactory.create(tenant=tenant, approved=True, terms={"console_cancellation_seconds": 900})
    job = ExportFactory.create(destination=approved_destination)
    operator = sign_in_as("Export operators", tenant)

    submit_and_confirm(operator, f"{EXPORTS}{job.id}/terms/", destination=careful.id, reason="Wrong partner.")

    assert_waits(get_export(job.id), 900)
    assert cancel(job).outcome == "CanceledWhileQueued"


def test_export_created_before_the_first_approval_waits_for_the_proposed_window(destination: Destination) -> None:
    ContractFactory.create(destination=destination, terms={"cancellation_seconds": 3_600})
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant])

    assert_waits(get_export(api_client.post({"destination_id": destination.id}).json()["id"]), 3_600)
