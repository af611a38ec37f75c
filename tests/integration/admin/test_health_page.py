"""Health names each process, and says what recovery and the sweeper last did."""

from dataclasses import replace
from datetime import timedelta

import pytest
from pytest_django.fixtures import Settings

from config.dev.stack import Stack
from config.embedded.builds import announce_builds
from config.env import read_environment
from config.processes import PROCESSES
from exports.background.heartbeats import record_heartbeats
from exports.models import BackgroundJob, Destination, ProcessHeartbeat
from exports.queue import dispatcher, holds, sweeper
from tests.support import transitions
from tests.support.background import run_job
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES, CLOSED_PORT
from tests.support.factories import ExportFactory
from tests.support.roles import RoleClient, run_as

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("healthy_processes"),
]


def read_health(viewer: RoleClient) -> str:
    return text_of(viewer.get("/admin/health/"))


def test_last_action_of_recovery_outlasts_its_idle_runs(viewer: RoleClient, approved_destination: Destination) -> None:
    assert "Not run yet Recovery" in read_health(viewer)
    for job in ExportFactory.create_batch(2, destination=approved_destination, running=True):
        transitions.expire_lease(job)

    run_job("reconciliation.recover")
    run_job("reconciliation.recover")

    text = read_health(viewer)
    assert "Working Recovery" in text
    assert "Took over interrupted exports: 2 queued again." in text


def test_sweep_is_shown_in_health_and_in_the_timeline(
    viewer: RoleClient, approved_destination: Destination, settings: Settings
) -> None:
    job = ExportFactory.create(destination=approved_destination)
    run_job("exports.sweep")
    assert "Sent a new" not in read_health(viewer)

    settings.EXPORTS = replace(settings.EXPORTS, sweep_after_seconds=0.000_001)
    run_job("exports.sweep")
    transitions.claim(job, approved_destination)

    assert "Sent a new wake-up message for 1 queued export." in read_health(viewer)
    page = viewer.get(f"/admin/exports/exportjob/{job.id}/change/")
    assert "It had not started yet, so our system tried again" in text_of(page)


@pytest.mark.usefixtures("empty_broker")
def test_waking_stranded_exports_counts_as_the_sweepers_action(
    viewer: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    ExportFactory.create(destination=approved_destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    monkeypatch.setattr(holds, "STRANDED_AFTER", timedelta(0))

    run_as("worker", sweeper.wake_stranded)

    assert "Sent a new wake-up message for 1 queued export." in read_health(viewer)


def test_job_that_fails_or_cannot_run_is_not_shown_as_working(viewer: RoleClient) -> None:
    run_job("exports.sweep")
    assert "Working Sweeper" in read_health(viewer)

    BackgroundJob.objects.filter(name="exports.sweep").update(problem="KeyError")
    assert "Failing Sweeper" in read_health(viewer)

    ProcessHeartbeat.objects.filter(process_id="beat").delete()
    assert "Down Sweeper" in read_health(viewer)


def test_processes_with_the_same_role_have_their_own_names(viewer: RoleClient) -> None:
    run_as("api", record_heartbeats, ["api:host:1:aa"], label="bulk")
    run_as("api", record_heartbeats, ["api:host:2:bb"], label="imports")

    text = read_health(viewer)

    assert "bulk host:1" in text
    assert "imports host:2" in text


def test_processes_without_a_heartbeat_are_judged_by_their_work(viewer: RoleClient) -> None:
    text = read_health(viewer)
    assert "Working beat" in text
    assert "Working retention" in text

    ProcessHeartbeat.objects.filter(process_id="beat").delete()
    BackgroundJob.objects.filter(name="retention").delete()

    text = read_health(viewer)
    assert "Down beat" in text
    assert "Down retention" in text


def test_health_names_the_versions_that_are_running(
    viewer: RoleClient, stack: Stack, settings: Settings, monkeypatch: pytest.MonkeyPatch
) -> None:
    before_update = [server.build._replace(version="1.0") for server in (stack.postgres, stack.broker)]
    for name, value in announce_builds(before_update, print).items():
        monkeypatch.setenv(name, value)
    settings.EXPORTS = replace(settings.EXPORTS, server_builds=read_environment()[1].server_builds)

    text = read_health(viewer)

    assert str(stack.postgres.build) in text
    assert str(stack.broker.build) in text

    settings.CELERY_BROKER_URL = f"redis://127.0.0.1:{CLOSED_PORT}/0"
    assert "Message broker (not answering) from " in read_health(viewer)


@pytest.mark.parametrize(
    ("builds", "advice", "wrong_advice"),
    [
        (("postgres=wheels", "broker=system"), "run make backup TO=run-data-move.zip", "install Valkey or Redis"),
        (("postgres=system", "broker=wheels"), "install Valkey or Redis", "move.zip"),
        (("postgres=conda", "broker=conda"), "run manage.py update_servers", "can lag"),
    ],
)
def test_health_says_how_to_update_or_leave_each_source(
    viewer: RoleClient, settings: Settings, builds: tuple[str, ...], advice: str, wrong_advice: str
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, server_builds=builds)

    text = read_health(viewer)

    assert advice in text
    assert wrong_advice not in text


def test_each_celery_worker_is_named_after_its_process() -> None:
    for name, process in PROCESSES.items():
        if " -Q " in process.arguments:
            assert f"-n {name}@" in process.arguments
