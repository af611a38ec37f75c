"""Tests for the periodic polling of partners' servers.

They cover the polling schedule, orphaned files, connection tests, and exports that are on hold
during an outage.
"""

import uuid
from datetime import timedelta
from typing import Any

import pytest
from django.db import connections
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.models import ConnectionTest, Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue import holds
from exports.queue.holds import hold_destination
from exports.states import Status
from exports.transports.sftp import terms as sftp_terms
from exports.transports.sftp.report import SftpReport
from exports.transports.sftp.temporary_files import make_temporary_name
from exports.transports.sftp.terms import Publishing
from reconciliation.connection_tests import end_interrupted_tests
from reconciliation.polling import find_due_destinations, poll_destination
from tests.support.constants import ALIASES
from tests.support.contracts import approve, change_terms, propose
from tests.support.database.sessions import BackgroundCall
from tests.support.factories import (
    ConnectionTestFactory,
    ContractDecisionFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
)
from tests.support.polls import pass_time
from tests.support.queries import get_attempt_id, get_contract_version, get_terms
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sftp.silent_server import SilentServer
from tests.support.transitions import expire_lease, finish

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def find_due() -> list[uuid.UUID]:
    return run_as("acknowledger", find_due_destinations)


def poll(destination: Destination) -> None:
    run_as("acknowledger", poll_destination, destination.id)


# Scheduling


ACKNOWLEDGES = {"acknowledgment_name": "{name}.ack"}


@pytest.mark.parametrize(
    ("terms", "state", "minutes"),
    [
        (ACKNOWLEDGES, "completed", 1),
        (ACKNOWLEDGES, "delivering", 1),
        (ACKNOWLEDGES, "unknown", 1),
        (ACKNOWLEDGES, "running", 1_440),
        ({}, "completed", 60),
        ({}, "running", 1_440),
    ],
)
def test_poll_interval_depends_on_what_is_awaited(
    partner: PartnerAccount, terms: dict[str, Any], state: str, minutes: int
) -> None:
    destination = DestinationFactory.create(write_only=True, contract__account=partner, terms=terms)
    assert find_due() == []
    ExportFactory.create(destination=destination, **{state: True})
    ExportJob.objects.update(delivery_authorized_at=F("delivery_authorized_at") - timedelta(hours=2))
    assert find_due() == [destination.id]
    poll(destination)
    assert find_due() == []
    pass_time(destination, minutes=minutes - 0.2)
    assert find_due() == []
    pass_time(destination, minutes=0.3)
    assert find_due() == [destination.id]


def test_partner_is_polled_every_minute_only_from_delivery_to_acknowledgment(partner: PartnerAccount) -> None:
    destination = DestinationFactory.create(write_only=True, contract__account=partner, terms=ACKNOWLEDGES)
    ExportFactory.create(destination=destination)
    poll(destination)
    pass_time(destination, minutes=5)
    assert find_due() == []

    job = ExportFactory.create(destination=destination, completed=True)
    (partner.directory / f"{job.expected_file_name}.ack").touch()
    ExportJob.objects.update(delivery_authorized_at=F("delivery_authorized_at") - timedelta(minutes=4))
    for _ in range(2):  # The second poll finds that nothing more is awaited.
        assert find_due() == [destination.id]
        poll(destination)
        pass_time(destination, minutes=2)
    assert find_due() == []


def test_least_recently_polled_destination_is_polled_first(partner: PartnerAccount) -> None:
    destinations = [DestinationFactory.create(write_only=True, contract__account=partner) for _ in range(4)]
    for destination in destinations:
        ExportFactory.create(destination=destination, completed=True)
    for destination in destinations[1:]:
        poll(destination)
    pass_time(destinations[1], destinations[3], hours=2)
    poll(destinations[2])
    Destination.objects.filter(id=destinations[3].id).update(is_enabled=False)

    assert find_due() == [destinations[0].id, destinations[1].id]


@pytest.mark.parametrize("scope", ["destination", "tenant", "everything"])
def test_paused_destination_is_not_polled(scope: str) -> None:
    with SilentServer() as silent:
        destination = DestinationFactory.create(
            approved=True, contract__password="unused", terms={"port": silent.port, "timeout_seconds": 1}
        )
        ExportFactory.create(destination=destination)
        held = {"tenant": {"tenant": destination.tenant}, "everything": {}}.get(scope, {"destination": destination})
        HoldFactory.create(reason="maintenance", **held)

        assert find_due() == []
        poll(destination)
        assert silent.connections == []


# Outages


def start_outage(destination: Destination) -> Hold:
    run_as(
        "worker",
        hold_destination,
        ExportFactory.create(destination=destination).destination_id,
        HoldCause.UNREACHABLE,
        "The folder is gone.",
        "worker:test",
    )
    return Hold.objects.get(destination=destination)


def test_hold_ends_when_the_server_accepts_files_again(partner: PartnerAccount) -> None:
    destination = DestinationFactory.create(write_only=True, contract__account=partner, terms={"folder": "/in"})
    hold = start_outage(destination)
    assert find_due() == []
    pass_time(destination, seconds=12)
    assert find_due() == [destination.id]

    poll(destination)
    hold.refresh_from_db()
    assert hold.ended_at is None  # the folder is still gone
    assert "The folder /in is missing or not writable" in hold.reason

    (partner.directory / "in").mkdir()
    pass_time(destination, seconds=16)
    poll(destination)
    hold.refresh_from_db()
    assert (hold.ended_by, hold.ended_reason) == ("the partner poll", "The destination works again.")
    assert list((partner.directory / "in").iterdir()) == []


@pytest.mark.parametrize(("user", "expected"), [(None, [15, 45, 45]), ("nobody", [120, 215, 900])])
def test_reconnection_delay_is_longer_after_an_authentication_failure(
    partner: PartnerAccount, user: str | None, expected: list[int]
) -> None:
    destination = (
        DestinationFactory.create(write_only=True, contract__account=partner, terms={"user": user})
        if user
        else DestinationFactory.create(approved=True)
    )
    start_outage(destination)
    delays = []
    for minutes in (0.6, 3, 180):
        pass_time(destination, minutes=minutes)
        poll(destination)
        [left] = Hold.objects.annotate(left=F("retry_at") - ClockTimestamp()).values_list("left", flat=True)
        delays.append(5 * round(left.total_seconds() / 5))
    assert delays == expected


def test_outage_hold_lasts_without_polls_until_the_partner_is_disabled(destination: Destination) -> None:
    start_outage(destination)
    pass_time(destination, days=30)
    run_as("worker", holds.run_once)
    assert Hold.objects.filter(ended_at=None, until=None).exists()

    Destination.objects.update(is_enabled=False)
    assert run_as("worker", holds.run_once).woken == 1


def test_polling_writes_nothing_if_the_partner_uses_direct_uploads(partner: PartnerAccount) -> None:
    destination = DestinationFactory.create(
        write_only=True, contract__account=partner, terms={"publishing": Publishing.DIRECT}
    )
    start_outage(destination)
    pass_time(destination, seconds=12)
    untouched = partner.directory.stat().st_mtime_ns

    poll(destination)
    assert Hold.objects.get().ended_at is not None
    assert partner.directory.stat().st_mtime_ns == untouched


def test_partner_has_one_poll_at_a_time_even_if_the_next_is_due() -> None:
    with SilentServer() as silent:
        terms = {"port": silent.port, "timeout_seconds": 5}
        destination = DestinationFactory.create(approved=True, contract__password="unused", terms=terms)
        start_outage(destination)
        pass_time(destination, seconds=12)
        first = BackgroundCall(lambda: poll(destination))
        assert silent.called.wait(20)
        pass_time(destination, minutes=1)

        poll(destination)

        assert len(silent.connections) == 1
    first.result()


# Orphaned files


def test_polling_removes_only_abandoned_temporary_files(partner: PartnerAccount) -> None:
    destination = DestinationFactory.create(write_only=True, contract__account=partner, terms={"deadline_seconds": 10})
    ended = ExportFactory.create(destination=destination, running=True)
    live = ExportFactory.create(destination=destination, delivering=True)
    unknown = finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN)
    expire_lease(ended)
    recover()
    other_tenants = ExportFactory.create(
        destination=DestinationFactory.create(write_only=True, contract__account=partner), delivering=True
    )
    names = {job.id: get_temporary_name(job, destination) for job in (ended, live, unknown, other_tenants)}
    for name in (*names.values(), "contacts-1.csv", ".other.part"):
        (partner.directory / name).touch()
    age_events(seconds=3_600)

    poll(destination)
    assert names[ended.id] not in {each.name for each in partner.directory.iterdir()}
    assert len(list(partner.directory.iterdir())) == len(names) + 1


def test_polling_checks_for_orphaned_files_again_after_a_day(
    partner: PartnerAccount,
) -> None:
    destination = DestinationFactory.create(write_only=True, contract__account=partner, terms={"deadline_seconds": 10})
    poll(destination)
    ended = ExportFactory.create(destination=destination, running=True)
    expire_lease(ended)
    recover()
    orphan = partner.directory / get_temporary_name(ended, destination)
    orphan.touch()
    age_events(seconds=3_600)
    pass_time(destination, days=1)

    poll(destination)

    assert not orphan.exists()


def get_temporary_name(job: ExportJob, destination: Destination) -> str:
    return make_temporary_name(
        sftp_terms.get_terms(get_terms(destination)),
        get_terms(destination).final_name(job.delivery_key),
        get_attempt_id(job),
        1,
    )


def age_events(seconds: int) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_attempt_events SET recorded_at = recorded_at - make_interval(secs => %s)", [seconds]
        )


def test_temporary_file_is_kept_until_the_delivery_deadline_passes(
    reachable: Destination, partner: PartnerAccount
) -> None:
    job = ExportFactory.create(destination=reachable, running=True)
    expire_lease(job)
    name = get_temporary_name(job, reachable)
    recover()
    (partner.directory / name).touch()

    poll(reachable)
    assert (partner.directory / name).exists()


# Connection tests


def request_test(destination: Destination, **contract: Any) -> ConnectionTest:
    version = ContractFactory.create(destination=destination, terms=dict(get_terms(destination)) | contract)
    return ConnectionTestFactory.create(contract=version)


def read_problem(test: ConnectionTest) -> str:
    test.refresh_from_db()
    return SftpReport.model_validate(test.report).problem


def test_connection_can_be_tested_without_an_active_contract(reachable: Destination) -> None:
    Destination.objects.update(active_contract=None)
    test = request_test(reachable)
    assert find_due() == [reachable.id]

    poll(reachable)
    test.refresh_from_db()
    report = SftpReport.model_validate(test.report)
    assert test.finished_at is not None
    assert (report.problem, len(report.steps)) == ("", 7)
    assert find_due() == []


def test_credentials_are_not_tested_against_an_unapproved_server(reachable: Destination) -> None:
    """A connection test must not let a user steal a stored password.

    An attacker could propose a contract that points to their own server, and then test the connection.
    """
    ContractDecisionFactory.create(contract=get_contract_version(reachable))
    with SilentServer() as silent:
        test = request_test(reachable, port=silent.port)
        poll(reachable)
        assert silent.connections == []
    assert "belongs to another server" in read_problem(test)


def test_connection_test_uses_the_stored_credential_once_the_host_is_approved(
    reachable: Destination,
) -> None:
    moved = change_terms(get_terms(reachable), host="localhost")
    approve(propose(reachable, contract=moved, is_tested=False))

    poll(reachable)

    assert read_problem(ConnectionTest.objects.get()) == ""


def test_interrupted_connection_test_is_marked_as_failed(reachable: Destination) -> None:
    test = request_test(reachable)
    ConnectionTest.objects.update(started_at=ClockTimestamp() - timedelta(minutes=3))

    run_as("acknowledger", end_interrupted_tests)
    assert "interrupted" in read_problem(test)
    assert test.finished_at is not None
