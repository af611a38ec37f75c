"""No partner or tenant keeps another's exports waiting. The processes are real, and have the default settings."""

import asyncio
import time
from functools import partial
from pathlib import Path
from typing import Any

import psycopg
import pytest

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.background.backlogs import get_time_until_due
from exports.choices import HoldCause
from exports.models import ExportJob, Hold, OutboxMessage
from exports.queue import holds
from exports.states import EventKind, Status
from exports.support.program import BASE_DIR
from exports.worker import threads
from exports.worker.runner import run_wake_up
from reconciliation import recovery
from reconciliation.tasks import MAX_CONNECTIONS
from tests.support import neighbours, transitions
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.database.peak_connections import watch_connections
from tests.support.factories import DestinationFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.queries import is_lease_expired, reload
from tests.support.roles import run_as
from tests.support.services import Services
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.silent_server import SilentServer
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, Message

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.soak
@pytest.mark.processes
def test_silent_and_slow_partners_do_not_keep_other_exports_from_starting(
    recipient: Recipient, services: Services, tmp_path: Path
) -> None:
    services.start("worker", "dispatcher")

    with (
        neighbours.silent_partners(8, timeout_seconds=120) as silent,
        neighbours.slow_uploads(tmp_path / "slow", partners=2, each=4) as uploads,
    ):
        bystander = ExportFactory.create(destination=recipient.destination)
        wait_until(recipient.file_path(bystander).exists)

        assert (len(silent.connections), neighbours.count_outages()) == (8, 0), "the silent partners are still awaited"
        assert {reload(job).status for job in uploads} == {Status.DELIVERING}


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.usefixtures("check_invariants")
def test_paused_partners_of_one_tenant_use_up_neither_the_connections_nor_the_worker(
    recipient: Recipient, services: Services, stack: Stack, tmp_path: Path
) -> None:
    services.start("export worker", "dispatcher")

    with (
        watch_connections(stack.postgres.url(), "exports_worker") as peak,
        neighbours.paused_partners(tmp_path / "paused", partners=36, each=4) as paused,
    ):
        bystander = ExportFactory.create(destination=recipient.destination)
        wait_until(recipient.file_path(bystander).exists)

    assert {reload(job).status for job in paused} == {Status.COMPLETED}
    assert len(list((tmp_path / "paused").iterdir())) == 36 * 4
    assert (
        f"additional worker {neighbours.WORKER_CONNECTIONS},"
        in (BASE_DIR / "docs/reference/installation.md").read_text()
    )
    assert 0 < peak.connections <= neighbours.WORKER_CONNECTIONS


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.parametrize("file_name", ["contacts-{key}.csv", "contacts.csv"], ids=["own name", "reused name"])
def test_server_that_hangs_after_sign_in_is_reported_after_one_timeout(
    file_name: str, services: Services, tmp_path: Path
) -> None:
    async def hang(_request: str, files: FlakyFiles) -> None:
        sessions.add(files)
        await asyncio.Event().wait()

    sessions: set[FlakyFiles] = set()
    with run_flaky_server(tmp_path / "hanging", Behaviour(before=hang)) as server:
        terms: dict[str, Any] = {"host_keys": server.terms.host_keys, "timeout_seconds": 5, "file_name": file_name}
        job = ExportFactory.create(destination=neighbours.create_partner(server.terms.port, **terms))
        transitions.backdate_creation(job, 60)
        services.start("worker", "dispatcher")
        wait_until(lambda: is_lease_expired(job) and neighbours.count_outages() == 1)
    run_as("worker", recovery.recover)

    overview = text_of(sign_in_as("Export viewers", job.tenant).get("/admin/"))
    assert "127.0.0.1 accepted the credential, and then gave no response within 5 s." in overview
    assert len(sessions) == 1


def test_worker_opens_only_a_few_sessions_at_once_to_a_partner_with_a_high_limit(local_worker: LocalWorker) -> None:
    worker = local_worker.worker()
    with SilentServer() as silent:
        jobs = ExportFactory.create_batch(12, destination=neighbours.create_partner(silent.port, max_running=12))
        for job in jobs:
            run_as("worker", worker.threads.run, partial(run_wake_up, job.id, Message().acknowledge, worker))
        wait_until(lambda: len(silent.connections) >= 4)

        assert ({reload(job).status for job in jobs}, len(silent.connections)) == ({Status.RUNNING}, 4)
        for job in jobs:
            transitions.cancel(job)
        worker.threads.join(deadline=time.monotonic() + 20)

    assert {reload(job).status for job in jobs} == {Status.STOPPED}


def test_partner_with_its_share_of_slow_exports_waits_for_one_to_end(
    local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(threads, "MAX_EXPORTS", 2)
    pool = local_worker.worker().threads
    with SilentServer() as silent:
        destination = neighbours.create_partner(silent.port, timeout_seconds=5)
        first, second = ExportFactory.create_batch(2, destination=destination)
        run_as("worker", pool.run, partial(run_wake_up, first.id, Message().acknowledge, local_worker.worker()))
        local_worker.run(second)

        assert (reload(first).status, reload(second).status) == (Status.RUNNING, Status.QUEUED)
        assert [hold.cause for hold in Hold.objects.all()] == [HoldCause.FULL]
        transitions.cancel(first)
    pool.join(deadline=time.monotonic() + 20)


@pytest.mark.soak
@pytest.mark.processes
def test_silent_partners_stay_on_hold_and_have_one_poll_each(
    recipient: Recipient, services: Services, superuser_connection: psycopg.Connection[Any]
) -> None:
    services.start("worker", "dispatcher", "beat", "partners")
    with neighbours.silent_partners(8) as silent:
        wait_until(lambda: neighbours.count_outages() == 8, 120)
        wait_until(lambda: len(silent.connections) >= 8 + 12, 180)
        bystander = ExportFactory.create(destination=recipient.destination)
        wait_until(recipient.file_path(bystander).exists, 5)

        assert silent.count_open() <= 8
        polls = "SELECT FROM pg_stat_activity WHERE usename = 'exports_acknowledger' AND query ~ 'destination_secrets'"
        assert len(superuser_connection.execute(polls).fetchall()) <= MAX_CONNECTIONS < 8
        assert Hold.objects.filter(cause=HoldCause.UNREACHABLE).count() == neighbours.count_outages() == 8


@pytest.mark.soak
@pytest.mark.processes
def test_export_waits_for_at_most_20_of_another_partners_backlog(
    recipient: Recipient, partner: PartnerAccount, services: Services
) -> None:
    busy = RecipientFactory.create(account=partner)
    sibling = RecipientFactory.create(account=partner, tenant=busy.tenant, destination__name="Sibling")
    services.start("worker", "dispatcher")
    neighbours.create_backlog(busy.destination, 2_000)
    wait_until(ExportJob.objects.filter(status=Status.COMPLETED).exists)

    for bystander in (recipient, sibling):
        assert neighbours.count_overtakers(ExportFactory.create(destination=bystander.destination)) <= 20
    assert OutboxMessage.objects.filter(destination_id=busy.destination.id, published_at=None).exists()


@pytest.mark.soak
@pytest.mark.processes
def test_workers_do_not_try_to_claim_exports_of_a_partner_that_is_known_to_be_full(
    recipient: Recipient, services: Services
) -> None:
    destination = recipient.destination
    ExportFactory.create_batch(4, destination=destination, running=True)
    run_as("worker", holds.hold_full, destination.id, "worker:test")
    # A claim would kill the worker.
    worker = services.start("worker", "dispatcher", EXPORT_FAILPOINTS="claim.before=kill")

    ExportFactory.create_batch(30, destination=destination)

    worker.until(lambda: not OutboxMessage.objects.filter(published_at=None).exists())
    assert worker.is_running


def test_exports_with_one_start_time_are_woken_in_bounded_batches() -> None:
    neighbours.reach_start_time(DestinationFactory.create(approved=True, terms={"max_running": 4}), 1_000)

    first = run_as("worker", holds.run_once)

    assert first == holds.WakeResult(woken=4, released=holds.MAX_HOLDS_PER_RUN)
    due_in = run_as("worker", get_time_until_due, holds.BACKLOGS)
    assert due_in is not None
    assert due_in.total_seconds() < 0
    assert Hold.objects.filter(cause=HoldCause.FULL, ended_at=None).count() == 1


@pytest.mark.soak
@pytest.mark.processes
def test_exports_with_one_start_time_do_not_delay_recovery(
    recipient: Recipient, partner: PartnerAccount, services: Services
) -> None:
    services.start("worker", "dispatcher", "beat")
    neighbours.reach_start_time(RecipientFactory.create(account=partner).destination, 1_000)

    neighbours.wait_for_event(neighbours.crash_worker(recipient.destination), EventKind.REQUEUED_BY_RECOVERY, 15)
    wait_until(lambda: not ExportJob.objects.exclude(status=Status.COMPLETED).exists(), 150)
