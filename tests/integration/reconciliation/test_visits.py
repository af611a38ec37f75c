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
from reconciliation.connection_tests import end_interrupted_tests
from reconciliation.polling import find_due_destinations, poll_destination
from tests.integration.reconciliation.conftest import MakePlace
from tests.support.constants import ALIASES
from tests.support.contracts import confirm, propose
from tests.support.database.sessions import Background
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_attempt_id, get_contract_version, get_terms
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.sftp.silent_server import SilentPartner
from tests.support.transitions import expire_lease, finish

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def find_due() -> list[uuid.UUID]:
    return run_as("acknowledger", find_due_destinations)


def visit(destination: Destination) -> None:
    run_as("acknowledger", poll_destination, destination.id)


def pass_time(*destinations: Destination, **passed: float) -> None:
    """Let the last visits, and the outages, be so much longer ago."""
    time = timedelta(**passed)
    visited = Destination.objects.filter(id__in=[destination.id for destination in destinations])
    visited.update(polled_at=F("polled_at") - time)
    Hold.objects.update(created_at=F("created_at") - time, until=F("until") - time)


# When


@pytest.mark.parametrize(("contract", "minutes"), [({}, 60), ({"acknowledgment_name": "{name}.ack"}, 1)])
def test_a_partner_is_visited_each_hour_and_one_that_acknowledges_each_minute(
    make_destination: MakePlace, contract: dict[str, Any], minutes: int
) -> None:
    destination = make_destination(**contract)
    assert find_due() == [destination.id]
    visit(destination)
    assert find_due() == []
    pass_time(destination, minutes=minutes - 0.2)
    assert find_due() == []
    pass_time(destination, minutes=0.3)
    assert find_due() == [destination.id]


def test_destinations_are_visited_in_turn_and_closed_ones_never(make_destination: MakePlace) -> None:
    destinations = [make_destination() for _ in range(4)]
    for destination in destinations[1:]:
        visit(destination)
    pass_time(destinations[1], hours=2)
    visit(destinations[2])
    Destination.objects.filter(id=destinations[3].id).update(is_enabled=False)

    assert find_due() == [destinations[0].id, destinations[1].id]


@pytest.mark.parametrize("scope", ["destination", "tenant", "everything"])
def test_while_people_hold_exports_back_nothing_goes_to_the_partner(scope: str) -> None:
    with SilentPartner() as silent:
        destination = DestinationFactory.create(
            approved=True, contract__password="unused", terms={"port": silent.port, "timeout_seconds": 1}
        )
        held = {"tenant": {"tenant": destination.tenant}, "everything": {}}.get(scope, {"destination": destination})
        Hold.objects.create(cause=HoldCause.PAUSED, reason="maintenance", created_by="user:ann", **held)

        assert find_due() == []
        visit(destination)
        assert silent.connections == []


# Outages


def an_outage(destination: Destination) -> Hold:
    run_as(
        "worker",
        hold_destination,
        ExportFactory.create(destination=destination).destination_id,
        HoldCause.UNREACHABLE,
        "The folder is gone.",
        "worker:test",
    )
    return Hold.objects.get(destination=destination)


def test_a_hold_ends_once_the_partner_takes_files_again_and_leaves_nothing_there(
    make_destination: MakePlace, partner: PartnerAccount
) -> None:
    destination = make_destination(folder="/in")
    hold = an_outage(destination)
    assert find_due() == []
    pass_time(destination, seconds=12)
    assert find_due() == [destination.id]

    visit(destination)
    hold.refresh_from_db()
    assert hold.ended_at is None  # the folder is still gone

    (partner.directory / "in").mkdir()
    pass_time(destination, seconds=16)
    visit(destination)
    hold.refresh_from_db()
    assert (hold.ended_by, hold.ended_reason) == ("the partner poll", "The destination works again.")
    assert list((partner.directory / "in").iterdir()) == []


@pytest.mark.parametrize(("user", "expected"), [(None, [20, 50, 50]), ("nobody", [20, 60, 900])])
def test_the_pauses_between_two_tries_grow_to_less_than_a_minute_unless_signing_in_is_refused(
    make_destination: MakePlace, user: str | None, expected: list[int]
) -> None:
    destination = make_destination(user=user) if user else DestinationFactory.create(approved=True)
    an_outage(destination)
    pauses = []
    for minutes in (0.6, 3, 180):
        pass_time(destination, minutes=minutes)
        visit(destination)
        [left] = Hold.objects.annotate(left=F("until") - ClockTimestamp()).values_list("left", flat=True)
        pauses.append(round(left.total_seconds(), -1))
    assert pauses == expected


def test_with_direct_writing_nothing_is_created_and_signing_in_is_enough(
    make_destination: MakePlace, partner: PartnerAccount
) -> None:
    destination = make_destination(publishing=Publishing.DIRECT)
    an_outage(destination)
    pass_time(destination, seconds=12)
    untouched = partner.directory.stat().st_mtime_ns

    visit(destination)
    assert Hold.objects.get().ended_at is not None
    assert partner.directory.stat().st_mtime_ns == untouched


def test_two_visits_at_once_do_the_work_once() -> None:
    with SilentPartner(hangs_up=True) as silent:
        destination = DestinationFactory.create(approved=True, contract__password="unused", terms={"port": silent.port})
        an_outage(destination)
        pass_time(destination, seconds=12)
        for each in [Background(lambda: visit(destination)) for _ in range(3)]:
            each.result()
        assert len(silent.connections) == 1


# Files that attempts left


def test_temporary_files_of_attempts_that_are_over_are_removed_and_no_others(
    make_destination: MakePlace, partner: PartnerAccount
) -> None:
    destination = make_destination(deadline_seconds=10)
    over, live, unknown = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, delivering=True),
        finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN),
    )
    expire_lease(over)
    recover()
    foreign = ExportFactory.create(destination=make_destination(), delivering=True)
    names = {job.id: left_by(job, destination) for job in (over, live, unknown, foreign)}
    for name in (*names.values(), "contacts-1.csv", ".other.part"):
        (partner.directory / name).touch()
    age_events(seconds=3_600)

    visit(destination)
    assert names[over.id] not in {each.name for each in partner.directory.iterdir()}
    assert len(list(partner.directory.iterdir())) == len(names) + 1


def left_by(job: ExportJob, destination: Destination) -> str:
    return make_temporary_name(
        get_terms(destination), get_terms(destination).final_name(job.delivery_key), get_attempt_id(job), 1
    )


def age_events(seconds: int) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_attempt_events SET recorded_at = recorded_at - make_interval(secs => %s)", [seconds]
        )


def test_a_file_of_an_attempt_that_was_just_taken_over_stays_while_its_worker_may_still_write(
    make_destination: MakePlace, partner: PartnerAccount
) -> None:
    destination = make_destination()
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    name = left_by(job, destination)
    recover()
    (partner.directory / name).touch()

    visit(destination)
    assert (partner.directory / name).exists()


# Connection tests


def request_test(destination: Destination, **contract: Any) -> ConnectionTest:
    terms = get_terms(destination).model_copy(update=contract).model_dump(mode="json")
    version = DestinationContract.objects.create(
        destination=destination, version=2, terms=terms, reason="new", created_by="user:ann"
    )
    return ConnectionTest.objects.create(contract=version, requested_by="user:ann")


def read_problem(test: ConnectionTest) -> str:
    test.refresh_from_db()
    return ConnectionReport.model_validate(test.report).problem


def test_a_requested_test_is_due_at_once_also_for_a_destination_without_a_contract(make_destination: MakePlace) -> None:
    destination = make_destination()
    Destination.objects.update(active_contract=None)
    test = request_test(destination)
    assert find_due() == [destination.id]

    visit(destination)
    test.refresh_from_db()
    report = ConnectionReport.model_validate(test.report)
    assert test.finished_at is not None
    assert (report.problem, len(report.steps)) == ("", 7)
    assert find_due() == []


def test_a_credential_that_was_approved_for_one_host_is_not_sent_to_another(make_destination: MakePlace) -> None:
    """One person alone could otherwise have a stored password sent to a server of their own."""
    destination = make_destination()
    ContractDecision.objects.create(
        contract_id=get_contract_version(destination).id,
        decision=Approval.CONFIRMED,
        proposed_by="user:test",
        decided_by="user:bob",
        reason="agreed",
    )
    with SilentPartner() as silent:
        test = request_test(destination, port=silent.port)
        visit(destination)
        assert silent.connections == []
    assert "belongs to another server" in read_problem(test)


def test_stored_credential_is_tested_at_a_new_host_after_approval(make_destination: MakePlace) -> None:
    destination = make_destination()
    moved = get_terms(destination).model_copy(update={"host": "localhost"})
    confirm(propose(destination, contract=moved, is_tested=False))

    visit(destination)

    assert read_problem(ConnectionTest.objects.get()) == ""


def test_a_test_whose_process_was_killed_ends_and_can_be_requested_again(make_destination: MakePlace) -> None:
    test = request_test(make_destination())
    ConnectionTest.objects.update(started_at=ClockTimestamp() - timedelta(minutes=3))

    run_as("acknowledger", end_interrupted_tests)
    assert "interrupted" in read_problem(test)
    assert test.finished_at is not None
