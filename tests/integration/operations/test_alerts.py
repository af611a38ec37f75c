"""Tests for the alert rules in deploy/alerts.yml, using real metrics.

Each fault must trigger only the expected alerts.
"""

from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from prometheus_client import Counter

from exports import metrics
from exports.background.heartbeats import BEAT
from exports.choices import HoldCause
from exports.conf import QUEUES
from exports.models import ExportJob, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.queue.holds import hold_destination
from exports.states import FailureReason, Status
from exports.worker.lease_renewer import RenewalFailure
from exports.worker.writes import FinalWriteResult
from reconciliation.recovery import Result
from tests.support.alerts import check_firing, scrape_metrics
from tests.support.database.outage import database_unavailable
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory, TenantFactory
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.rewinds import rewind_database
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "acknowledger"])

Scrape = Callable[[], str]


@pytest.fixture
def scrape() -> Scrape:
    """Record a current heartbeat for each component, and return a function that scrapes all metrics."""
    set_heartbeats(*ALL_COMPONENTS)
    return scrape_metrics


def test_healthy_system_fires_no_alert(scrape: Scrape, tmp_path: Path) -> None:
    check_firing(tmp_path, [(scrape(), 90)], set())


def test_database_outage_fires_only_the_database_alert(scrape: Scrape, tmp_path: Path) -> None:
    with database_unavailable():
        text = scrape()
    check_firing(tmp_path, [(text, 5)], {"ExportsDatabaseDown"})


def test_broker_outage_suppresses_dependent_alerts(scrape: Scrape, tmp_path: Path, settings: Any) -> None:
    settings.CELERY_BROKER_URL = "redis://127.0.0.1:1/0"
    set_heartbeats(BEAT, *QUEUES, seconds_ago=200)
    check_firing(tmp_path, [(scrape(), 5)], {"ExportsBrokerDown"})


def test_alert_fires_if_prometheus_cannot_scrape_the_metrics(scrape: Scrape, tmp_path: Path) -> None:
    check_firing(tmp_path, [(scrape(), 5), ("", 15)], {"ExportsNotScraped"})
    down = '# TYPE up gauge\nup{job="contact-exports",instance="127.0.0.1:9103"} 0\n'
    check_firing(tmp_path, [(down + scrape(), 10)], {"ExportsNotScraped"})


@pytest.mark.soak_except("worker:host:1:aa", "maintenance", "retention")
@pytest.mark.parametrize("row", ALL_COMPONENTS)
def test_alert_fires_if_a_heartbeat_is_stale(row: str, scrape: Scrape, tmp_path: Path) -> None:
    set_heartbeats(row, seconds_ago=100_000)
    check_firing(tmp_path, [(scrape(), 5)], {"ExportsComponentDown"})


def test_idle_worker_alert_is_suppressed_while_celery_beat_is_down(scrape: Scrape, tmp_path: Path) -> None:
    idle = "# TYPE exports_last_task_timestamp_seconds gauge\n"
    idle += 'exports_last_task_timestamp_seconds{queue="exports",instance="127.0.0.1:9101"} 0\n'
    set_heartbeats("beat", seconds_ago=7)
    check_firing(tmp_path, [(idle + scrape(), 70)], {"ExportsWorkerIdle"})
    set_heartbeats("beat", seconds_ago=200)
    check_firing(tmp_path, [(idle + scrape(), 70)], {"ExportsComponentDown"})


def test_alert_fires_if_a_partner_is_intermittently_unreachable(scrape: Scrape, tmp_path: Path) -> None:
    without = scrape()
    held = scrape() + '# TYPE exports_holds gauge\nexports_holds{cause="Unreachable"} 1\n'
    check_firing(
        tmp_path, [(held, 14), (without, 2), (held, 14), (without, 2), (held, 3)], {"ExportsPartnerUnreachable"}
    )
    check_firing(tmp_path, [(held, 5), (without, 40)], set())


@pytest.mark.soak_except("counter0-1-alerts0", "counter2-20-alerts2", "counter5-10-alerts5")
@pytest.mark.parametrize(
    ("counter", "increase", "alerts"),
    [
        (metrics.swept_repeatedly, 1, {"ExportsWakeUpsLost"}),
        (
            metrics.terminal_writes.labels(Status.FAILED, FailureReason.BUILD_FAILED, FinalWriteResult.APPLIED),
            1,
            {"ExportsBuildsFailing"},
        ),
        (metrics.takeovers.labels(Result.REQUEUED), 20, {"ExportsTakeovers"}),
        (metrics.takeovers.labels(Result.FAILED), 1, {"ExportsTakeovers"}),
        (metrics.takeovers.labels(Result.RETURNED), 100, set()),  # A deployment releases many attempts.
        (metrics.renewals_failed.labels(RenewalFailure.NO_RESPONSE), 10, {"ExportsLeaseRenewalsFailing"}),
        (metrics.renewals_failed.labels(RenewalFailure.LOST), 1, {"ExportsLeaseRenewalsFailing"}),
    ],
)
def test_alerts_fire_when_their_counters_increase(
    counter: Counter, increase: int, alerts: set[str], scrape: Scrape, tmp_path: Path
) -> None:
    before = scrape()
    counter.inc(increase)
    check_firing(tmp_path, [(before, 5), (scrape(), 5)], alerts)


def create_unknown_outcome() -> None:
    ExportFactory.create(status=Status.OUTCOME_UNKNOWN)


def create_expired_lease() -> None:
    ExportFactory.create(status=Status.RUNNING)
    ExportJob.objects.update(lease_expires_at=ClockTimestamp() - timedelta(minutes=3))


def create_old_queued_export() -> None:
    HoldFactory.create(destination=ExportFactory.create(status=Status.QUEUED).destination)
    ExportJob.objects.update(created_at=ClockTimestamp() - timedelta(hours=2))


def create_safety_hold() -> None:
    HoldFactory.create(tenant=TenantFactory.create(), cause="Guard", reason="why")


def create_refused_hold() -> None:
    run_as(
        "worker",
        hold_destination,
        DestinationFactory.create().id,
        HoldCause.REFUSED,
        "No space left on device",
        "worker",
    )


def test_partner_error_gauge_includes_the_server_message(scrape: Scrape) -> None:
    create_refused_hold()
    assert 'error="No space left on device"} 1' in scrape()


@pytest.mark.soak_except("rewind_database*", "create_old*")
@pytest.mark.parametrize(
    ("create_problem", "alert"),
    [
        (rewind_database, "ExportsDatabaseRewound"),
        (create_refused_hold, "ExportsPartnerRefusesFiles"),
        (create_unknown_outcome, "ExportsNeedReview"),
        (create_safety_hold, "ExportsNeedReview"),
        (create_expired_lease, "ExportsWorkStalled"),
        (create_old_queued_export, "ExportsQueuedTooLong"),
    ],
)
def test_each_persistent_problem_fires_the_corresponding_alert(
    create_problem: Callable[[], object], alert: str, scrape: Scrape, tmp_path: Path
) -> None:
    create_problem()
    OutboxMessage.objects.all().delete()
    check_firing(tmp_path, [(scrape(), 25)], {alert})
