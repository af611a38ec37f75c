"""`POST exports/{id}/terms/`: another destination for a queued export, in HTTP's words."""

from __future__ import annotations

import uuid
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import Destination
from tests.support.constants import ALIASES
from tests.support.factories import Caller, CallerFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload

if TYPE_CHECKING:
    from exports.models import ExportJob


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def elsewhere(destination: Destination) -> Destination:
    """Give another destination of the same tenant."""
    return DestinationFactory.create(approved=True, tenant=destination.tenant)


@pytest.fixture
def caller(destination: Destination) -> Caller:
    """Return a client that may see the tenant's exports and change their terms."""
    return CallerFactory.create(tenants=[destination.tenant], scopes=("view", "terms"))


def edit(caller: Caller, job: ExportJob, to: Destination, **body: Any) -> Any:
    body = {"destination_id": str(to.id), "expected_version": 1, **body}
    return caller.post(body, f"{job.id}/terms/")


def test_an_edit_is_200_with_the_new_version(destination: Destination, elsewhere: Destination, caller: Caller) -> None:
    job = ExportFactory.create(destination=destination)

    answer = edit(caller, job, elsewhere, reason="wrong partner")

    assert answer.status_code == 200
    assert (answer.json()["version"], answer.json()["destination_id"]) == (2, str(elsewhere.id))
    assert reload(job).version == 2


def test_an_edit_of_a_version_that_has_passed_is_409_with_the_current_row(
    destination: Destination, elsewhere: Destination, caller: Caller
) -> None:
    job = ExportFactory.create(destination=destination)
    edit(caller, job, elsewhere)

    answer = edit(caller, job, destination)

    assert (answer.status_code, answer.json()["code"]) == (409, "NotChanged")
    assert answer.json()["export"]["version"] == 2
    assert answer.json()["export"]["destination_id"] == str(elsewhere.id)


def test_an_edit_that_is_sent_again_is_answered_as_the_first_time(
    destination: Destination, elsewhere: Destination, caller: Caller
) -> None:
    job = ExportFactory.create(destination=destination)

    first = edit(caller, job, elsewhere, reason="wrong partner")
    edit(caller, job, destination, expected_version=2)
    again = edit(caller, job, elsewhere, reason="wrong partner")

    changed = [
        (answer.status_code, answer.json()["version"], answer.json()["destination_id"]) for answer in (first, again)
    ]
    assert changed == [(200, 2, str(elsewhere.id))] * 2
    assert reload(job).version == 3


def test_an_edit_of_an_export_that_started_is_409_with_the_current_row(
    destination: Destination, elsewhere: Destination, caller: Caller
) -> None:
    job = ExportFactory.create(destination=destination, running=True)

    answer = edit(caller, job, elsewhere)

    assert (answer.status_code, answer.json()["export"]["status"]) == (409, "Running")


def test_a_foreign_and_an_unknown_destination_are_refused_alike(destination: Destination, caller: Caller) -> None:
    job, foreign = ExportFactory.create(destination=destination), DestinationFactory.create(approved=True)

    answers = [
        edit(caller, job, foreign),
        edit(caller, job, foreign, destination_id=str(uuid.uuid4())),
    ]

    assert [answer.status_code for answer in answers] == [409, 409]
    assert answers[0].json() == answers[1].json()


def test_an_export_out_of_reach_is_404(elsewhere: Destination, caller: Caller) -> None:
    foreign = ExportFactory.create()

    assert edit(caller, foreign, elsewhere).status_code == 404
    assert reload(foreign).version == 1


@pytest.mark.parametrize(
    "body",
    [{"destination_id": "x"}, {"expected_version": 0}, {"expected_version": 2**31}, {"expected_version": None}],
)
def test_wrong_fields_are_400_by_name(
    destination: Destination, elsewhere: Destination, caller: Caller, body: dict[str, Any]
) -> None:
    answer = edit(caller, ExportFactory.create(destination=destination), elsewhere, **body)

    assert (answer.status_code, set(answer.json()["fields"])) == (400, set(body))


def test_a_client_without_the_verb_is_403(destination: Destination, elsewhere: Destination) -> None:
    viewer = CallerFactory.create(tenants=[destination.tenant], scopes=("view", "cancel"))

    assert edit(viewer, ExportFactory.create(destination=destination), elsewhere).status_code == 403
