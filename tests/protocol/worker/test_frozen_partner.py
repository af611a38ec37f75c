"""Cancellations and worker shutdowns still work when a partner's server stops responding.

In these tests, the server stops responding before the delivery is authorized.
"""

from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import ExportAttemptEvent, Hold
from exports.states import Status
from exports.transports.sftp import delivery_connection, publishing
from reconciliation import recovery
from tests.support import transitions
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.queries import get_evidence, get_transitions, is_lease_expired, reload
from tests.support.roles import run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from collections.abc import Iterator
    from concurrent.futures import Future

    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

TIMEOUT_SECONDS = 20
"""How long a test waits for the attempt to end. This is well below the contract's 60-second response timeout."""


@pytest.fixture
def relay(partner: PartnerAccount, settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Relay]:
    """Run a TCP relay in front of the partner's SFTP server, and shorten the shutdown timeouts."""
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.2, stop_poll_seconds=0.1)
    monkeypatch.setattr(publishing, "SHUTDOWN_TIMEOUT_SECONDS", 0.2)
    monkeypatch.setattr(delivery_connection, "SHUTDOWN_TIMEOUT_SECONDS", 0.2)
    with Relay(partner.host, partner.port) as running_relay:
        yield running_relay


@pytest.fixture(params=["connecting", "existence_check"])
def stuck(
    request: pytest.FixtureRequest,
    relay: Relay,
    partner: PartnerAccount,
    transactional_db: None,  # noqa: ARG001 - the database exists first
    local_worker: LocalWorker,
) -> tuple[ExportJob, Future[bool]]:
    """Start an export attempt against an SFTP server that hangs.

    The fixture's parameter determines whether the server hangs during the SSH handshake or just after it.
    """
    job = ExportFactory.create(
        destination=RecipientFactory.create(account=replace(partner, port=relay.port)).destination
    )
    if request.param == "connecting":
        relay.set_accept_mode(AcceptMode.SILENT)
        running = local_worker.start(job)
        wait_until(lambda: relay.accepted == 1)
        return job, running
    with paused_at("connect.after") as connected:
        running = local_worker.start(job)
        connected.wait()
        relay.mute()
    return job, running


def test_shutdown_releases_the_lease_even_if_the_sftp_server_hangs(
    stuck: tuple[ExportJob, Future[bool]], local_worker: LocalWorker
) -> None:
    job, running = stuck
    local_worker.drain.begin()
    running.result(TIMEOUT_SECONDS)

    assert get_transitions(job) == ["Claimed"]
    assert is_lease_expired(job)
    assert get_evidence(job) == []
    assert not Hold.objects.exists()  # A shutdown is not the partner's fault.
    assert run_as("worker", recovery.recover)["returned"] == 1
    assert ExportAttemptEvent.objects.get(job_id=job.id, kind="RequeuedByRecovery").detail == "returned"


def test_cancellation_stops_an_export_even_if_the_sftp_server_hangs(stuck: tuple[ExportJob, Future[bool]]) -> None:
    job, running = stuck
    transitions.cancel(job)
    running.result(TIMEOUT_SECONDS)

    assert get_transitions(job) == ["Claimed", "Stopped"]
    assert reload(job).status == Status.STOPPED
