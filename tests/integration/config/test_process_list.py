"""Tests that run `manage.py serve` with real child processes."""

import os
import signal
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import psutil
import pytest

from config.dev.stack import Stack
from exports.actions import bulk_action
from exports.models import BulkAction, Tenant
from exports.states import Status
from tests.support.contacts import read_values
from tests.support.factories import ApiTestClientFactory, ExportFactory, Recipient, UserFactory
from tests.support.installation import run_service, wait_for
from tests.support.processes import worker_environment
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.servers.sentinel import MASTER_NAME, run_sentinel
from tests.support.servers.tls import make_private_certificates, terminate_tls

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


def test_bulk_worker_runs_a_confirmed_bulk_action(stack: Stack, spool: Path, recipient: Recipient) -> None:
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(3)]
    omar = UserFactory.create(username="omar", tenants=[recipient.tenant], role="Export operators")
    action = run_as(
        "api", bulk_action.plan, "cancel", omar, [job.id for job in jobs], requested_by="user:omar", chosen_by=None
    )
    bulk_action.confirm(action, "the wrong list")
    command = [sys.executable, "manage.py", "serve", "bulk", "beat"]
    with run_service(command, worker_environment(stack.broker.url(), spool, "api"), spool.parent / "log") as service:
        wait_for(service, lambda: BulkAction.objects.filter(id=action.id, finished_at__isnull=False).exists())
        descendants = psutil.Process(service.pid).children(recursive=True)
        service.send(signal.SIGKILL)
    _, remaining = psutil.wait_procs(descendants, timeout=60)
    assert all(process.status() == psutil.STATUS_ZOMBIE for process in remaining)
    assert {reload(job).status for job in jobs} == {Status.CANCELED}


@pytest.mark.skipif(sys.platform != "linux", reason="requires /proc")
def test_service_hides_its_memory_and_environment_from_other_processes(stack: Stack, spool: Path) -> None:
    # Without capabilities, root is subject to the same checks as any other account.
    unprivileged = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []

    def can_open(path: str) -> bool:
        command = [*unprivileged, "sh", "-c", f": <{path}"]
        return subprocess.run(command, capture_output=True, check=False, timeout=30).returncode == 0

    environment = worker_environment(stack.broker.url(), spool, "dispatcher")
    serve = [*unprivileged, sys.executable, "manage.py", "serve", "dispatcher", "beat"]
    with (
        run_service([*unprivileged, "sleep", "600"], {}, spool.parent / "control.log") as control,
        run_service(serve, environment, spool.parent / "serve.log") as service,
    ):
        service.wait_for("beat_started")
        beat = next(child for child in psutil.Process(service.pid).children(recursive=True) if child.name() == "beat")

        assert can_open(f"/proc/{control.pid}/environ")
        for pid in (service.pid, beat.ppid(), beat.pid):
            assert not can_open(f"/proc/{pid}/environ")
            assert not can_open(f"/proc/{pid}/mem")


def test_separate_process_imports_an_uploaded_file(stack: Stack, spool: Path, tenant: Tenant) -> None:
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["import"]).headers
    url = RoleClient().post("/api/v1/imports/", "id,city\n1,Bonn\n", "text/csv", headers=headers)["Location"]
    assert read_values(tenant, "city") == {}

    command = [sys.executable, "manage.py", "serve", "imports", "beat"]
    with run_service(command, worker_environment(stack.broker.url(), spool, "api"), spool.parent / "log") as service:
        wait_for(service, lambda: RoleClient().get(url, headers=headers).json()["finished_at"])

    assert read_values(tenant, "city") == {"1": "Bonn"}


@pytest.mark.soak_except("rediss")
@pytest.mark.parametrize("scheme", ["rediss", "sentinel"])
def test_export_is_delivered_with_a_tls_or_sentinel_broker(
    stack: Stack, spool: Path, recipient: Recipient, tmp_path: Path, scheme: str
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with ExitStack() as running:
        if scheme == "sentinel":
            url = running.enter_context(run_sentinel(stack, tmp_path))
        else:
            authority, certificate = make_private_certificates(tmp_path)
            port, _ = running.enter_context(terminate_tls(certificate, stack.broker.port))
            url = f"rediss://:{stack.directory.get_password('broker')}@127.0.0.1:{port}/0?ssl_ca_certs={authority}"
        environment = worker_environment(url, spool, BROKER_MASTER=MASTER_NAME)
        environment["DISPATCHER_DATABASE_URL"] = worker_environment(url, spool, "dispatcher")["DISPATCHER_DATABASE_URL"]
        command = [sys.executable, "manage.py", "serve", "worker", "dispatcher"]
        service = running.enter_context(run_service(command, environment, spool.parent / "log"))

        wait_for(service, lambda: reload(job).status == Status.COMPLETED)

    assert recipient.has_authorized_file(reload(job))


INTERRUPTED_BEAT = """
import signal
from celery import signals
from config.celery import app

@signals.before_task_publish.connect
def interrupt(**_):
    signals.before_task_publish.disconnect(interrupt)
    try:
        signal.raise_signal(signal.SIGTERM)
    finally:
        raise RuntimeError("Cleaning up after the signal failed.")

app.start(["beat"])
"""


def test_celery_beat_exits_on_sigterm_even_if_its_cleanup_fails(stack: Stack, spool: Path) -> None:
    command = [sys.executable, "-c", INTERRUPTED_BEAT]
    with run_service(command, worker_environment(stack.broker.url(), spool), spool.parent / "log") as beat:
        beat.wait_for("Cleaning up after the signal failed.")
        assert beat.wait(20) == 0
