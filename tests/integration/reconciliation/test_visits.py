"""Which partners are visited and when, how an outage ends, what is cleaned up, and connection tests."""

import uuid
from datetime import timedelta
from typing import Any

import pytest
from django.db import connections
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.contracts.connection_report import ConnectionReport
from exports.contracts.delivery import Publishing
from exports.delivery.temporary_files import make_temporary_name
from exports.models import ConnectionTest, ContractDecision, Destination, DestinationContract, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue.holds import hold_destination
from exports.states import Approval, HoldCause, Status
from reconciliation.polling import end_interrupted_tests, find_due_destinations, visit_destination
from tests.integration.reconciliation.conftest import MakePlace
from tests.support.contracts import confirm, propose
from tests.support.database.sessions import Background
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.sftp.silent_server import SilentPartner
from tests.support.stages import (
    ALIASES,
    Place,
    a_place,
    attempt_of,
    delivering,
    expire,
    finish,
    queued,
    running,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def find_due() -> list[uuid.UUID]:
    return run_as("acknowledger", find_due_destinations)


def visit(place: Place) -> None:
    run_as("acknowledger", visit_destination, place.destination.id)


def pass_time(*places: Place, **passed: float) -> None:
    """Let the last visits, and the outages, be so much longer ago."""
    time = timedelta(**passed)
    visited = Destination.objects.filter(id__in=[place.destination.id for place in places])
    visited.update(visited_at=F("visited_at") - time)
    Hold.objects.update(created_at=F("created_at") - time, until=F("until") - time)


# When


@pytest.mark.parametrize(("contract", "minutes"), [({}, 60), ({"acknowledgment_name": "{name}.ack"}, 1)])
def test_a_partner_is_visited_each_hour_and_one_that_acknowledges_each_minute(
    make_place: MakePlace, contract: dict[str, Any], minutes: int
) -> None:
    place = make_place(**contract)
    assert find_due() == [place.destination.id]
    visit(place)
    assert find_due() == []
    pass_time(place, minutes=minutes - 0.2)
    assert find_due() == []
    pass_time(place, minutes=0.3)
    assert find_due() == [place.destination.id]


def test_destinations_are_visited_in_turn_and_closed_ones_never(make_place: MakePlace) -> None:
    places = [make_place() for _ in range(4)]
    for place in places[1:]:
        visit(place)
    pass_time(places[1], hours=2)
    visit(places[2])
    Destination.objects.filter(id=places[3].destination.id).update(is_enabled=False)

    assert find_due() == [places[0].destination.id, places[1].destination.id]


@pytest.mark.parametrize("scope", ["destination", "tenant", "everything"])
def test_while_people_hold_exports_back_nothing_goes_to_the_partner(key: str, scope: str) -> None:
    with SilentPartner() as silent:
        place = a_place(sealed_under=key, port=silent.port, timeout_seconds=1)
        held = {"tenant": {"tenant": place.tenant}, "everything": {}}.get(scope, {"destination": place.destination})
        Hold.objects.create(cause=HoldCause.PAUSED, reason="maintenance", created_by="user:ann", **held)

        assert find_due() == []
        visit(place)
        assert silent.connections == []


# Outages


def an_outage(place: Place) -> Hold:
    run_as(
        "worker",
        hold_destination,
        queued(place).destination_id,
        HoldCause.UNREACHABLE,
        "The folder is gone.",
        "worker:test",
    )
    return Hold.objects.get(destination=place.destination)


def test_a_hold_ends_once_the_partner_takes_files_again_and_leaves_nothing_there(
    make_place: MakePlace, partner: PartnerAccount
) -> None:
    place = make_place(folder="/in")
    hold = an_outage(place)
    assert find_due() == []
    pass_time(place, seconds=12)
    assert find_due() == [place.destination.id]

    visit(place)
    hold.refresh_from_db()
    assert hold.ended_at is None  # the folder is still gone

    (partner.directory / "in").mkdir()
    pass_time(place, seconds=16)
    visit(place)
    hold.refresh_from_db()
    assert (hold.ended_by, hold.ended_reason) == ("the visitor", "The destination works again.")
    assert list((partner.directory / "in").iterdir()) == []


@pytest.mark.parametrize(("user", "expected"), [(None, [20, 50, 50]), ("nobody", [20, 60, 900])])
def test_the_pauses_between_two_tries_grow_to_less_than_a_minute_unless_signing_in_is_refused(
    make_place: MakePlace, user: str | None, expected: list[int]
) -> None:
    place = make_place(user=user) if user else a_place()
    an_outage(place)
    pauses = []
    for minutes in (0.6, 3, 180):
        pass_time(place, minutes=minutes)
        visit(place)
        [left] = Hold.objects.annotate(left=F("until") - ClockTimestamp()).values_list("left", flat=True)
        pauses.append(round(left.total_seconds(), -1))
    assert pauses == expected


def test_with_direct_writing_nothing_is_created_and_signing_in_is_enough(
    make_place: MakePlace, partner: PartnerAccount
) -> None:
    place = make_place(publishing=Publishing.DIRECT)
    an_outage(place)
    pass_time(place, seconds=12)
    untouched = partner.directory.stat().st_mtime_ns

    visit(place)
    assert Hold.objects.get().ended_at is not None
    assert partner.directory.stat().st_mtime_ns == untouched


def test_two_visits_at_once_do_the_work_once(key: str) -> None:
    with SilentPartner(hangs_up=True) as silent:
        place = a_place(sealed_under=key, port=silent.port)
        an_outage(place)
        pass_time(place, seconds=12)
        for each in [Background(lambda: visit(place)) for _ in range(3)]:
            each.result()
        assert len(silent.connections) == 1


# Files that attempts left


def test_temporary_files_of_attempts_that_are_over_are_removed_and_no_others(
    make_place: MakePlace, partner: PartnerAccount
) -> None:
    place = make_place(deadline_seconds=10)
    over, live, unknown = running(place), delivering(place), finish(delivering(place), Status.OUTCOME_UNKNOWN)
    expire(over)
    recover()
    foreign = delivering(make_place())
    names = {job.id: left_by(job, place) for job in (over, live, unknown, foreign)}
    for name in (*names.values(), "contacts-1.csv", ".other.part"):
        (partner.directory / name).touch()
    age_events(seconds=3_600)

    visit(place)
    assert names[over.id] not in {each.name for each in partner.directory.iterdir()}
    assert len(list(partner.directory.iterdir())) == len(names) + 1


def left_by(job: ExportJob, place: Place) -> str:
    return make_temporary_name(place.contract, place.final_name(job), attempt_of(job), 1)


def age_events(seconds: int) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_attempt_events SET recorded_at = recorded_at - make_interval(secs => %s)", [seconds]
        )


def test_a_file_of_an_attempt_that_was_just_taken_over_stays_while_its_worker_may_still_write(
    make_place: MakePlace, partner: PartnerAccount
) -> None:
    place = make_place()
    job = running(place)
    expire(job)
    name = left_by(job, place)
    recover()
    (partner.directory / name).touch()

    visit(place)
    assert (partner.directory / name).exists()


# Connection tests


def request_test(place: Place, **contract: Any) -> ConnectionTest:
    terms = place.contract.model_copy(update=contract).model_dump(mode="json")
    version = DestinationContract.objects.create(
        destination=place.destination, version=2, terms=terms, reason="new", created_by="user:ann"
    )
    return ConnectionTest.objects.create(contract=version, requested_by="user:ann")


def read_problem(test: ConnectionTest) -> str:
    test.refresh_from_db()
    return ConnectionReport.model_validate(test.report).problem


def test_a_requested_test_is_due_at_once_also_for_a_destination_without_a_contract(make_place: MakePlace) -> None:
    place = make_place()
    Destination.objects.update(active_contract=None)
    test = request_test(place)
    assert find_due() == [place.destination.id]

    visit(place)
    test.refresh_from_db()
    report = ConnectionReport.model_validate(test.report)
    assert test.finished_at is not None
    assert (report.problem, len(report.steps)) == ("", 7)
    assert find_due() == []


def test_a_credential_that_was_approved_for_one_host_is_not_sent_to_another(make_place: MakePlace) -> None:
    """One person alone could otherwise have a stored password sent to a server of their own."""
    place = make_place()
    ContractDecision.objects.create(
        contract_id=place.contract_id,
        decision=Approval.CONFIRMED,
        proposed_by="user:test",
        decided_by="user:bob",
        reason="agreed",
    )
    with SilentPartner() as silent:
        test = request_test(place, port=silent.port)
        visit(place)
        assert silent.connections == []
    assert "belongs to another server" in read_problem(test)


def test_stored_credential_is_tested_at_a_new_host_after_approval(make_place: MakePlace) -> None:
    place = make_place()
    moved = place.contract.model_copy(update={"host": "localhost"})
    confirm(propose(place.destination, contract=moved, is_tested=False))

    visit(place)

    assert read_problem(ConnectionTest.objects.get()) == ""


def test_a_test_whose_process_was_killed_ends_and_can_be_requested_again(make_place: MakePlace) -> None:
    test = request_test(make_place())
    ConnectionTest.objects.update(started_at=ClockTimestamp() - timedelta(minutes=3))

    run_as("acknowledger", end_interrupted_tests)
    assert "interrupted" in read_problem(test)
    assert test.finished_at is not None
