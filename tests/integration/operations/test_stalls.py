"""Tests that the overview, the metric and an alert all report work that is due and does not move, with the cause."""

import math
import re
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from django.core.mail import EmailMessage
from django.utils import timezone
from pysequoia import Tsk

from config.dev.partner import PartnerAccount
from exports.actions import run_schedules
from exports.admin.exports.urls import export_url
from exports.background.jobs import find_task
from exports.choices import HoldCause
from exports.models import (
    BackgroundJob,
    ContactImport,
    Destination,
    ExportJob,
    Hold,
    PrivacyNotice,
    Subscription,
    Sync,
    Tenant,
)
from exports.notifications import sending
from exports.privacy import processing
from exports.states import Status
from reconciliation import polling
from tests.support.alerts import check_firing, read_labels, scrape_metrics
from tests.support.background import run_job
from tests.support.console.pages import EXPORTS, sign_in_as, sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.factories import (
    BackgroundJobFactory,
    ExportFactory,
    HoldFactory,
    ImportFactory,
    RecipientFactory,
    ScheduleFactory,
    SyncFactory,
    TenantFactory,
)
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.privacy import deliver, suppress
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.stalls import CREATE_WORK, STOPPED_PROCESSES, ago
from tests.support.transitions import backdate_creation, expire_lease
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

INTERNAL_ERROR = "An internal error occurred (ValueError)."
SECRET = "zoe@example.org"


@pytest.fixture(autouse=True)
def _healthy_processes() -> None:
    set_heartbeats(*ALL_COMPONENTS)


def read_overview(tenant: Tenant) -> str:
    return text_of(sign_in_with_all_roles(tenant).get("/admin/"))


def is_all_clear(tenant: Tenant) -> bool:
    return not sign_in_with_all_roles(tenant).get("/admin/attention/count/").content


def read_stalls() -> set[tuple[str, ...]]:
    """Return the (cause, work) labels of the metric."""
    return read_labels(scrape_metrics(), "exports_stalled_seconds")


def read_tracebacks(caplog: pytest.LogCaptureFixture) -> str:
    """Return the log's text, and check that it has a traceback."""
    assert "Traceback (most recent call last)" in caplog.text
    return caplog.text


@pytest.mark.soak_except("exports", "schedules", "imports", "notifications")
@pytest.mark.parametrize("work", CREATE_WORK)
def test_work_is_reported_after_two_minutes_and_only_to_its_tenant(
    work: str, approved_destination: Destination
) -> None:
    tenant = approved_destination.tenant
    CREATE_WORK[work](approved_destination, 100)
    assert (read_stalls(), is_all_clear(tenant)) == (set(), True)

    CREATE_WORK[work](approved_destination, 125)

    assert (read_stalls(), is_all_clear(tenant)) == ({("unknown", work)}, False)
    assert is_all_clear(TenantFactory.create())


@pytest.mark.soak_except("worker", "partners", "beat")
@pytest.mark.parametrize("process", STOPPED_PROCESSES)
def test_stopped_process_is_named_as_the_cause(process: str, approved_destination: Destination, tmp_path: Path) -> None:
    component, work, reason = STOPPED_PROCESSES[process]
    set_heartbeats(next(row for row in ALL_COMPONENTS if row.startswith(component)), seconds_ago=125)
    CREATE_WORK[work](approved_destination, 125)

    assert read_overview(approved_destination.tenant).count(reason) == 2  # the outage, and the work
    assert read_stalls() == {(component, work)}
    check_firing(tmp_path, [(scrape_metrics(), 1)], {"ExportsComponentDown", "ExportsWorkStalled"})


def test_broker_outage_is_not_blamed_on_the_processes(approved_destination: Destination, settings: Any) -> None:
    settings.CELERY_BROKER_URL = "redis://127.0.0.1:1/0"
    set_heartbeats("beat", "exports", "maintenance", "acknowledgments", "bulk", "imports", seconds_ago=125)
    job = ExportFactory.create(destination=approved_destination)
    backdate_creation(job, 125)

    assert read_stalls() == {("broker", "exports")}
    assert "is not running" not in read_overview(job.tenant)
    user = sign_in_with_all_roles(job.tenant)
    banner = 'It cannot start while <a href="/admin/health/">a part of our system</a> is down.'
    assert banner in user.get(f"{EXPORTS}{job.id}/change/").text
    assert "broker is unreachable" in text_of(user.get("/admin/health/"))


def test_export_whose_start_time_has_passed_is_reported_though_its_hold_is_open() -> None:
    ExportFactory.create(window_seconds=600)
    assert read_stalls() == set()
    set_heartbeats("maintenance", seconds_ago=125)

    Hold.objects.update(until=ago(125))

    assert read_stalls() == {("maintenance", "exports")}


@pytest.mark.soak_except("Paused-hold-alerts0")
@pytest.mark.parametrize(
    ("hold", "cause", "alerts"),
    [
        (HoldCause.PAUSED, "hold", set()),
        (HoldCause.UNREACHABLE, "partner", {"ExportsWorkDelayed"}),
        (HoldCause.FULL, "busy", {"ExportsWorkDelayed"}),
    ],
)
def test_held_export_pages_nobody(
    hold: HoldCause, cause: str, alerts: set[str], approved_destination: Destination, tmp_path: Path
) -> None:
    HoldFactory.create(destination=approved_destination, cause=hold)
    CREATE_WORK["exports"](approved_destination, 125)

    assert read_stalls() == {(cause, "exports")}
    check_firing(tmp_path, [(scrape_metrics(), 1)], alerts)


def test_missed_run_is_reported_until_the_partners_next_export(
    approved_destination: Destination, tmp_path: Path
) -> None:
    ScheduleFactory.create(destination=approved_destination, next_run_at=ago(7_200), window_hours=1)

    run_as("api", run_schedules.run)

    assert "A run was missed" in read_overview(approved_destination.tenant)
    assert read_stalls() == {("missed", "schedules")}
    check_firing(tmp_path, [(scrape_metrics(), 1)], {"ExportsWorkDelayed"})
    ExportFactory.create(destination=approved_destination)
    assert read_stalls() == set()


def test_failed_sync_is_reported_once_until_it_is_dismissed(tenant: Tenant, tmp_path: Path) -> None:
    sync = SyncFactory.create(tenant=tenant)
    failure = {"source": "sync", "status": "Failed", "detail": "No route to host.", "created_at": ago(125)}
    ImportFactory.create(tenant=tenant, sync=sync, name=sync.name, finished_at=timezone.now(), **failure)

    assert read_overview(tenant).count("No route to host.") == 1
    assert read_stalls() == {("failed", "syncs")}
    check_firing(tmp_path, [(scrape_metrics(), 1)], {"ExportsWorkDelayed"})
    ContactImport.objects.update(resolution="skipped")
    assert read_stalls() == set()


def test_exception_of_a_notice_is_recorded_on_it_without_its_message(
    partner: Any, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture, tmp_path: Path
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"notices_to": "dpo@example.com"})
    deliver(recipient, local_worker)
    suppress(recipient.tenant, external_id="000003")

    with (
        patch.object(EmailMessage, "send", side_effect=ValueError(SECRET)),
        patch("exports.privacy.sending.MIN_UNDELAYED", 1),
    ):
        run_as("worker", processing.run)

    assert PrivacyNotice.objects.get().status == "NeedsAttention"
    assert INTERNAL_ERROR in read_overview(recipient.tenant)
    seen_by_viewer = text_of(sign_in_as("Export viewers", recipient.tenant).get("/admin/"))
    assert "Notice not sent" not in seen_by_viewer
    assert INTERNAL_ERROR in text_of(sign_in_as("Privacy officers", recipient.tenant).get("/admin/"))
    assert "Check health" not in seen_by_viewer
    assert SECRET not in read_tracebacks(caplog)
    assert read_stalls() == {("failed", "notices")}
    check_firing(tmp_path, [(scrape_metrics(), 1)], set())
    PrivacyNotice.objects.update(created_at=ago(125))
    check_firing(tmp_path, [(scrape_metrics(), 1)], {"ExportsWorkDelayed"})


@pytest.mark.parametrize(
    ("work", "role", "module", "function"),
    [
        ("schedules", "api", run_schedules, "record_run"),
        ("privacy_requests", "worker", processing, "_process"),
        ("notifications", "worker", sending, "_send"),
    ],
)
def test_exception_is_recorded_on_its_item_and_logged(
    *,
    work: str,
    role: str,
    module: Any,
    function: str,
    approved_destination: Destination,
    caplog: pytest.LogCaptureFixture,
) -> None:
    CREATE_WORK[work](approved_destination, 1)

    with patch.object(module, function, side_effect=ValueError):
        run_as(role, module.run)

    Subscription.objects.exclude(failing_since=None).update(failing_since=ago(125))
    assert INTERNAL_ERROR in read_overview(approved_destination.tenant)
    assert read_stalls() == {("failed", work)}
    assert module.__file__ in read_tracebacks(caplog)


def test_job_that_keeps_raising_is_reported_until_it_succeeds(tenant: Tenant) -> None:
    with patch("exports.queue.sweeper.run", side_effect=ValueError):
        run_job("exports.sweep")

    assert "exports.sweep Its last run ended with an internal error (ValueError)." in read_overview(tenant)
    assert read_stalls() == {("failed", "jobs")}
    run_job("exports.sweep")
    assert read_stalls() == set()


def test_job_that_no_longer_finishes_is_reported() -> None:
    job = find_task("reconciliation.recover")
    BackgroundJobFactory.create(name=job.name, seconds_ago=job.seconds + 100)
    assert read_stalls() == set()

    BackgroundJob.objects.filter(name=job.name).update(succeeded_at=ago(job.seconds + 125))

    assert read_stalls() == {("unknown", "jobs")}


def test_exception_of_a_poll_is_reported_only_to_the_partners_tenant(approved_destination: Destination) -> None:
    with patch.object(polling, "run_scans", side_effect=KeyError), pytest.raises(KeyError):
        run_as("acknowledger", polling.poll_destination, approved_destination.id)

    assert f"{approved_destination.name} Its last run ended" in read_overview(approved_destination.tenant)
    assert is_all_clear(TenantFactory.create())


def test_exception_of_a_sync_is_recorded_on_it_and_stops_no_other(caplog: pytest.LogCaptureFixture) -> None:
    broken = SyncFactory.create(next_run_at=ago(2), cron_line="0 * * * *", time_zone="Removed/Zone")
    other = SyncFactory.create(next_run_at=ago(1))

    run_job("exports.schedule_imports")

    assert ContactImport.objects.get().sync == other
    assert "An internal error occurred" in read_overview(broken.tenant)
    assert is_all_clear(other.tenant)
    assert "get_next_run" in read_tracebacks(caplog)
    Sync.objects.update(time_zone="UTC")
    run_job("exports.schedule_imports")
    assert read_stalls() == set()


def test_exception_of_a_takeover_is_recorded_on_it_and_stops_no_other(caplog: pytest.LogCaptureFixture) -> None:
    broken, other = ExportFactory.create(delivering=True), ExportFactory.create(running=True)
    expire_lease(broken, seconds=130)
    expire_lease(other, seconds=125)

    with patch("reconciliation.recovery.load_case", side_effect=ValueError):
        run_job("reconciliation.recover")

    assert reload(other).status == Status.QUEUED
    assert INTERNAL_ERROR in read_overview(broken.tenant)
    assert read_stalls() == {("failed", "recovery")}
    assert "takeover_failed" in read_tracebacks(caplog)


def test_exception_before_the_claim_is_recorded_on_its_export(
    local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create()
    backdate_creation(job, 125)

    with patch("exports.worker.runner.decide", side_effect=ValueError):
        local_worker.run(job)

    assert INTERNAL_ERROR in read_overview(job.tenant)
    assert read_stalls() == {("failed", "exports")}
    assert "wake_up_failed" in read_tracebacks(caplog)


@pytest.mark.soak_except("7-28-True", "0-1000-False")
@pytest.mark.parametrize(
    ("daily_backups", "hours", "is_overdue"), [(7, 28, True), (7, 26, False), (0, 1_000, False), (7, None, False)]
)
def test_backup_is_overdue_only_if_daily_backups_are_on(
    tenant: Tenant, settings: Any, daily_backups: int, hours: int | None, *, is_overdue: bool
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=daily_backups)
    if hours:
        BackgroundJobFactory.create(name="backup", seconds_ago=hours * 3600)

    health = text_of(sign_in_with_all_roles(tenant).get("/admin/health/"))

    assert ("Last backup" if hours else "No backup is recorded") in health
    assert ["Overdue" in health, "Backup overdue" in read_overview(tenant)] == [is_overdue] * 2
    assert ("manage.py backup" in health) == is_overdue
    (age,) = re.findall(r"^exports_backup_age_seconds (.+)", scrape_metrics(), re.MULTILINE)
    assert float(age) / 3600 == pytest.approx(hours or math.inf, abs=0.1)


def test_overdue_backup_fires_only_its_alert(settings: Any, tmp_path: Path) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    BackgroundJobFactory.create(name="backup", seconds_ago=30 * 3600)
    check_firing(tmp_path, [(scrape_metrics(), 20)], {"ExportsBackupOverdue"})


@pytest.mark.soak_except("True-125-True")
@pytest.mark.parametrize(
    ("is_signed", "seconds", "is_named"), [(True, 125, True), (True, 5, False), (False, 125, False)]
)
def test_delayed_export_names_the_signing_key_if_its_contract_signs(
    partner: PartnerAccount, seconds: int, *, is_signed: bool, is_named: bool
) -> None:
    key = str(Tsk.generate("files@partner.example").extract_certificate())
    recipient = RecipientFactory.create(account=partner, terms={"pgp_keys": key, "signed": is_signed})
    CREATE_WORK["exports"](recipient.destination, seconds)
    operator = sign_in_as("Export operators", recipient.tenant)

    for url in (export_url(ExportJob.objects.get().id), "/admin/attention/"):
        assert ("PGP_SIGNING_KEY" in text_of(operator.get(url))) == is_named, url
