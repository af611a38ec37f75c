"""Tests for the delay that gives users time to cancel a replacement export (invariant I5).

The tests also cover the API's "Send now" action, which ends the delay.
"""

from datetime import timedelta

import pytest
from django.utils import timezone

from exports.access import APPROVERS
from exports.models import Destination, ExportJob, Hold
from exports.queue import holds
from tests.support.console.pages import EXPORTS, run_bulk_actions, sign_in_as, submit_form
from tests.support.factories import ApiTestClientFactory, DestinationFactory, ExportFactory, UserFactory
from tests.support.queries import find_hold, get_export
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
