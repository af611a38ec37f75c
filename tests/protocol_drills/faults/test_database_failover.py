"""A managed PostgreSQL fails over: its address moves, and open connections stay on the old server, now read-only."""

import secrets
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import urllib3
from django.db import OperationalError, connections
from psycopg.conninfo import make_conninfo

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.embedded.directory import LOOPBACK, find_free_port, is_listening
from config.service_urls import database_options
from exports.background.heartbeats import read_heartbeats, record_heartbeats
from exports.files.spool import create_file
from exports.models import DatabaseRewind, ExportJob
from exports.sql import execute
from exports.states import Status
from exports.support import failpoints
from tests.support.audit import find_violations
from tests.support.console.pages import sign_in_as
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.installation import manage, run_service, wait_for
from tests.support.processes import Process, worker_environment
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.servers.clusters import Cluster, use_cluster
from tests.support.sftp.gated import GatedPartner, run_gated_partner
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, armed

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]

COUNT_LISTENERS = "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'LISTEN %' AND query NOT LIKE '%outbox%'"
PROCESSES = ("worker", "maintenance", "dispatcher", "bulk", "imports", "partners", "beat", "web")


@pytest.fixture
def cluster(stack: Stack) -> Iterator[Cluster]:
    with use_cluster(stack) as cluster:
        yield cluster


@dataclass(frozen=True)
class Installation:
    """A running `serve`, with one export that is uploading, one that is not yet authorized, and one behind that."""

    service: Process
    port: int
    headers: dict[str, str]
    first_partner: GatedPartner
    second_partner: GatedPartner
    uploading: ExportJob
    running: ExportJob
    queued: ExportJob

    def request(self, path: str, body: dict[str, str] | None = None) -> urllib3.BaseHTTPResponse:
        with urllib3.PoolManager(headers=self.headers, timeout=60, retries=False) as client:
            return client.request("POST" if body else "GET", f"http://{LOOPBACK}:{self.port}{path}", json=body)

    def create(self) -> urllib3.BaseHTTPResponse:
        return self.request("/api/v1/exports/", {"destination_id": str(self.queued.destination_id)})

    def cancel(self, job_id: object) -> urllib3.BaseHTTPResponse:
        return self.request(f"/api/v1/exports/{job_id}/cancellation-requests/", {"request_id": str(uuid4())})

    def read_checks(self) -> Any:
        return self.request("/healthz/ready").json()["checks"]


@contextmanager
def run_installation(stack: Stack, account: PartnerAccount, spool: Path, **variables: str) -> Iterator[Installation]:
    port = find_free_port()
    variables |= {"WEB_BIND": f"{LOOPBACK}:{port}", "EXPORT_HEARTBEAT_SECONDS": "1"}
    environment = worker_environment(stack.broker.url(), spool) | variables
    command = [sys.executable, "manage.py", "serve", *PROCESSES]
    with ExitStack() as cleanup:
        first = cleanup.enter_context(run_gated_partner(account, spool.parent / "first", "write"))
        second = cleanup.enter_context(run_gated_partner(account, spool.parent / "second", "lstat", max_running=1))
        service = cleanup.enter_context(run_service(command, environment, spool.parent / "serve.log"))
        wait_for(service, lambda: is_listening(port) and list_seen_processes() == set(PROCESSES))

        uploading = ExportFactory.create(destination=first.recipient.destination)
        running = ExportFactory.create(destination=second.recipient.destination)
        wait_for(service, lambda: first.reached.is_set() and second.reached.is_set())
        wait_for(service, lambda: (reload(uploading).status, reload(running).status) == ("Delivering", "Running"))
        queued = ExportFactory.create(destination=second.recipient.destination)
        crm = ApiTestClientFactory.create(tenants=[queued.tenant], scopes=["create", "cancel"])
        yield Installation(service, port, crm.headers, first, second, uploading, running, queued)
    assert "process_restarted" not in service.read_output()


def list_seen_processes() -> set[str]:
    _components, processes = read_heartbeats()
    return {process.name for process in processes}


def fail_over(cluster: Cluster, installation: Installation, *, is_synchronous: bool) -> None:
    """Promote a standby without cutting a connection, and check what clients see before and after the address moves."""
    old = cluster.primary
    new = cluster.add_standby()
    if is_synchronous:
        old.configure("synchronous_standby_names", "*")
        wait_until(lambda: old.query("SELECT sync_state FROM pg_stat_replication") == "sync")
    assert installation.read_checks()["database"] == "ok"
    assert old.query(COUNT_LISTENERS) > 0

    old.make_read_only()
    assert installation.create().status == 503
    assert installation.cancel(installation.queued.id).status == 503
    assert installation.request("/healthz/web").status == 503
    assert installation.read_checks()["database"] == "unavailable"

    assert new.query("SELECT pg_promote()")
    new.query("DELETE FROM process_heartbeats")
    cluster.address.redirect(new.postgres.port)
    connections.close_all()
    wait_for(installation.service, lambda: list_seen_processes() == set(PROCESSES))
    wait_for(installation.service, lambda: old.query(COUNT_LISTENERS) == 0)
    created = installation.create()
    assert created.status == 201
    assert installation.cancel(created.json()["id"]).json()["outcome"] == "CanceledWhileQueued"
    installation.first_partner.opened.set()
    installation.second_partner.opened.set()


def list_deliveries(partner: GatedPartner) -> list[str]:
    return sorted(name for name in partner.published.elements() if "connection-test-" not in name)


def assert_delivered_once(partner: GatedPartner, *jobs: ExportJob) -> None:
    assert list_deliveries(partner) == sorted(partner.recipient.file_path(job).name for job in jobs)
    assert all(partner.recipient.has_authorized_file(job) for job in jobs)


@pytest.mark.soak
def test_synchronous_failover_needs_nobody(
    stack: Stack, cluster: Cluster, partner: PartnerAccount, spool: Path
) -> None:
    with run_installation(stack, partner, spool, EXPORT_SYNCHRONOUS_REPLICATION="true") as installation:
        fail_over(cluster, installation, is_synchronous=True)

        jobs = (installation.uploading, installation.running, installation.queued)
        wait_for(installation.service, lambda: all(reload(job).status == Status.COMPLETED for job in jobs))
        assert installation.read_checks()["database_history"] == "ok"

    assert_delivered_once(installation.first_partner, installation.uploading)
    assert_delivered_once(installation.second_partner, installation.running, installation.queued)
    assert find_violations() == []


@pytest.mark.soak
def test_asynchronous_failover_freezes_exports_for_review(
    stack: Stack, cluster: Cluster, partner: PartnerAccount, spool: Path
) -> None:
    with run_installation(stack, partner, spool) as installation:
        fail_over(cluster, installation, is_synchronous=False)

        wait_for(installation.service, lambda: reload(installation.running).status == Status.QUEUED)
        wait_for(installation.service, lambda: reload(installation.uploading).status != Status.DELIVERING)
        assert installation.read_checks()["database_history"] == "unavailable"

    assert "timeline" in DatabaseRewind.objects.get().signals
    assert reload(installation.queued).status == Status.QUEUED
    assert list_deliveries(installation.second_partner) == []
    assert_delivered_once(installation.first_partner, installation.uploading)  # The new server has its authorization.
    (violation,) = find_violations()
    assert "rewind_not_reviewed" in violation


def test_one_refused_write_makes_the_other_connections_reconnect(cluster: Cluster) -> None:
    for alias in ("api", "worker", "auditor"):
        connections[alias].ensure_connection()
    new = cluster.add_standby()
    cluster.primary.make_read_only()
    assert new.query("SELECT pg_promote()")
    cluster.address.redirect(new.postgres.port)

    with pytest.raises(OperationalError, match="read-only"):
        run_as("worker", record_heartbeats, ["exports"])

    connections["api"].close_if_unusable_or_obsolete()  # As before each request.
    assert run_as("api", execute, "SELECT inet_server_port()") == [(new.postgres.port,)]
    assert run_as("auditor", execute, "SELECT inet_server_port()") == [(cluster.primary.postgres.port,)]


def test_console_answers_503_while_the_address_leads_to_a_standby(recipient: Recipient, cluster: Cluster) -> None:
    viewer = sign_in_as("Export viewers", recipient.tenant)
    cluster.switch_to(cluster.add_standby())

    assert viewer.get("/admin/").status_code == 503


@pytest.mark.parametrize("alias", ["dispatcher", "auditor"])
def test_url_with_several_hosts_leads_to_the_writable_server(alias: str, stack: Stack, cluster: Cluster) -> None:
    cluster.primary.make_read_only()
    old, new = cluster.primary.postgres.port, stack.postgres.port
    options = connections[alias].settings_dict
    credentials = {"user": options["USER"], "password": options["PASSWORD"], "dbname": options["NAME"]}
    url = make_conninfo(host=f"{LOOPBACK},{LOOPBACK}", port=f"{old},{new}", **credentials)

    with closing(connections[alias].copy()) as connection:
        connection.settings_dict.update(database_options(url))
        with connection.cursor() as cursor:
            cursor.execute("SELECT inet_server_port()")
            # libpq finds no server writable for the auditor, so it must not be asked to.
            assert cursor.fetchone() == (old if alias == "auditor" else new,)


@pytest.mark.soak
@pytest.mark.parametrize("options", [{}, {"target_session_attrs": "read-write"}])
def test_commands_work_although_the_first_of_several_hosts_is_read_only(
    options: dict[str, str], cluster: Cluster, tmp_path: Path
) -> None:
    old = cluster.primary
    settings = {"DATABASE_URL": old.conninfo, "MASTER_SECRET": secrets.token_hex(32)}
    manage(settings, "provision_roles", "--reset-passwords")
    new = cluster.add_standby()
    old.make_read_only()
    new.query("SELECT pg_promote()")
    new.query("ALTER ROLE exports_api SET lock_timeout = 0")
    ports = f"{old.postgres.port},{new.postgres.port}"
    settings["DATABASE_URL"] = make_conninfo(old.conninfo, host=f"{LOOPBACK},{LOOPBACK}", port=ports, **options)

    manage(settings, "backup", str(tmp_path / "backup.zip"))

    assert new.query("SELECT count(*) FROM background_jobs WHERE name = 'backup'") == 1
    assert "exports_api" in manage(settings, "provision_roles")
    assert "violations: 0" in manage(settings, "audit_exports")


@pytest.mark.soak_except("build.before", "finished.before")
@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize(
    "point",
    [
        "claim.before",
        "build.before",
        "authorize.before",
        "evidence.before",
        "delivery.after_publish",
        "finished.before",
    ],
)
def test_export_is_delivered_once_wherever_its_session_becomes_read_only(
    point: str, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner)
    job = ExportFactory.create(destination=recipient.destination)

    def fail_over_once() -> None:
        failpoints.disarm(point)
        make_session_read_only()

    with armed(point, fail_over_once):
        local_worker.run(job)
    recover()
    local_worker.run(job)

    assert reload(job).status == Status.COMPLETED
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert recipient.has_authorized_file(job)


def test_delta_build_that_may_not_write_is_repeated(
    partner: PartnerAccount, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A build sends its statements past Django, and so past the guard of the other statements."""
    terms = {"only_changes": True, "key_column": "external_id", "columns": ["external_id"]}
    recipient = RecipientFactory.create(account=partner, terms=terms)
    job = ExportFactory.create(destination=recipient.destination)

    def fail_over_and_create_file(*arguments: Any) -> Any:
        make_session_read_only()
        return create_file(*arguments)

    with monkeypatch.context() as patch:
        patch.setattr("exports.files.builder.create_file", fail_over_and_create_file)
        local_worker.run(job)
    recover()
    local_worker.run(job)

    assert (reload(job).status, reload(job).attempt_count) == (Status.COMPLETED, 2)
    assert recipient.has_authorized_file(job)


def make_session_read_only() -> None:
    """Leave the worker's open session read-only, while its next one can write."""
    run_as("worker", execute, "SET default_transaction_read_only = on", prepare=False)
