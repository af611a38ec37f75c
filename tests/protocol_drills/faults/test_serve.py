"""What `serve` does when a platform signals all its processes, and what it shows when they keep crashing."""

import os
import signal
import sys
from contextlib import suppress
from datetime import timedelta
from pathlib import Path

import psutil
import pytest
from django.db.models import F

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.background.heartbeats import MAX_QUEUE_AGE_SECONDS, ProcessStatus, read_heartbeats
from exports.models import ProcessHeartbeat
from exports.operations.restarts import MIN_RESTARTS
from exports.states import Status
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.installation import TIMEOUT_SECONDS, run_service, wait_for
from tests.support.processes import worker_environment
from tests.support.queries import get_lease_expiry, reload
from tests.support.sftp.gated import run_gated_partner
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("check_invariants", "empty_broker"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]

SERVE = [sys.executable, "manage.py", "serve"]


def test_upload_is_drained_when_every_process_gets_sigterm(stack: Stack, partner: PartnerAccount, spool: Path) -> None:
    environment = worker_environment(stack.broker.url(), spool, EXPORT_DRAIN_SECONDS="120")
    with (
        run_gated_partner(partner, spool.parent / "partner", "write") as gated,
        run_service([*SERVE, "worker", "dispatcher", "beat"], environment, spool.parent / "serve.log") as service,
    ):
        job = ExportFactory.create(destination=gated.recipient.destination)
        wait_for(service, gated.reached.is_set)
        descendants = psutil.Process(service.pid).children(recursive=True)

        os.killpg(service.pid, signal.SIGTERM)

        # A platform kills the rest once `serve` has exited, so it must outlast several renewals of the upload's lease.
        for _ in range(6):
            renewed = get_lease_expiry(job)
            wait_for(service, lambda: get_lease_expiry(job) > renewed)  # noqa: B023 - called within the iteration
        gated.opened.set()
        assert service.wait(TIMEOUT_SECONDS) == 0
        assert reload(job).status == Status.COMPLETED

    assert gated.published == {gated.recipient.file_path(job).name: 1}
    assert gated.recipient.has_authorized_file(job)
    wait_until(lambda: not any(map(is_running, descendants)))


def is_running(process: psutil.Process) -> bool:
    with suppress(psutil.NoSuchProcess):
        return bool(process.status() != psutil.STATUS_ZOMBIE)
    return False


@pytest.mark.soak
def test_processes_that_keep_crashing_are_reported(stack: Stack, recipient: Recipient, spool: Path) -> None:
    crashing = ("bulk", "dispatcher", "beat")
    killed: set[str] = set()

    def list_new_runs() -> list[ProcessStatus]:
        _components, runs = read_heartbeats()
        return [run for run in runs if run.name in crashing and run.pid not in killed]

    environment = worker_environment(stack.broker.url(), spool)
    with run_service([*SERVE, "worker", *crashing], environment, spool.parent / "serve.log") as service:
        for _ in range(MIN_RESTARTS):
            wait_for(service, lambda: len(list_new_runs()) == len(crashing))
            for run in list_new_runs():
                os.kill(int(run.pid), signal.SIGKILL)
                killed.add(run.pid)
        wait_for(service, lambda: len(list_new_runs()) == len(crashing))

        # Saves the wait until the killed processes have missed their heartbeats.
        wait = timedelta(seconds=MAX_QUEUE_AGE_SECONDS)
        ended = ProcessHeartbeat.objects.filter(process_id__regex=f":({'|'.join(killed)}):")
        ended.update(started_at=F("started_at") - wait, seen_at=F("seen_at") - wait)
        viewer = sign_in_as("Export viewers", recipient.tenant)
        checks = viewer.get("/healthz/ready").json()["checks"]
        overview = text_of(viewer.get("/admin/"))

    assert (checks["restarts"], checks["dispatcher"], checks["beat"]) == ("unavailable", "ok", "ok")
    for name in crashing:
        assert f"the {name} process has ended at least {MIN_RESTARTS} times" in overview
    assert "the worker process" not in overview
