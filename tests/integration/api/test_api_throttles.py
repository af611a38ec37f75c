"""A client that asks for too much in a minute is told so, and can still cancel."""

import uuid
from dataclasses import replace
from typing import Any

import pytest
from rest_framework.throttling import ScopedRateThrottle

from exports.models import Destination, ExportJob, Tenant
from tests.support.factories import Caller, CallerFactory, ExportFactory, issue_token

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


@pytest.fixture(autouse=True)
def _few(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ScopedRateThrottle, "THROTTLE_RATES", {"read": "3/min", "write": "2/min", "cancel": "2/min"})


@pytest.fixture
def caller(tenant: Tenant) -> Caller:
    return CallerFactory.create(tenants=[tenant], scopes=("create", "view", "cancel"))


def create(caller: Caller, destination: Destination) -> Any:
    return caller.post({"destination_id": str(destination.id)})


def cancel(caller: Caller, job: ExportJob) -> Any:
    return caller.post({"request_id": str(uuid.uuid4())}, f"{job.id}/cancellation-requests/")


def test_what_is_too_much_is_refused_in_the_form_of_every_error_and_does_nothing(
    caller: Caller, destination: Destination
) -> None:
    answers = [create(caller, destination) for _ in range(3)]

    assert [answer.status_code for answer in answers] == [201, 201, 429]
    refused = answers[-1]
    assert refused.json() == {
        "code": "Throttled",
        "detail": "The rate limit was exceeded. Nothing was changed; retry after Retry-After seconds.",
    }
    assert 1 <= int(refused["Retry-After"]) <= 60
    assert ExportJob.objects.count() == 2


def test_cancelling_is_counted_apart_so_that_nothing_else_uses_it_up(caller: Caller, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(5):
        create(caller, destination)
        refused = caller.get()
    assert refused.status_code == 429

    assert [cancel(caller, job).status_code for _ in range(3)] == [201, 201, 429]


def test_the_count_is_the_clients_whatever_token_it_uses_and_nobody_elses(caller: Caller, tenant: Tenant) -> None:
    stranger = replace(caller, token="f" * 64)
    assert {stranger.get().status_code for _ in range(5)} == {401}
    other = replace(caller, token=issue_token(caller.client))
    assert [each.get().status_code for each in (caller, other, caller, other)] == [200, 200, 200, 429]
    assert CallerFactory.create(tenants=[tenant]).get().status_code == 200
