"""The rules as they are shipped: fed with what processes really say, each fires for its own cause and for no other."""

import json
import os
import shutil
import subprocess
from collections.abc import Callable, Iterable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from prometheus_client import generate_latest
from prometheus_client.parser import text_string_to_metric_families

from config.dev.processes import PROJECT
from exports import metrics
from exports.models import ExportJob, Hold, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.queue.holds import hold_destination
from exports.states import FailureReason, HoldCause, Status
from exports.worker.lease_renewer import RenewalFailure
from exports.worker.writes import FinalWrite
from reconciliation.recovery import Result
from reconciliation.tasks import poll_due_destinations
from tests.integration.operations.test_health import database_unavailable
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory
from tests.support.heartbeats import ALL_COMPONENTS, seen
from tests.support.rewinds import rewind_database
from tests.support.routing import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "acknowledger"])

SCRAPES_A_MINUTE = 4
Scrape = Callable[[], str]


@pytest.fixture
def scrape(browser: RoleClient) -> Scrape:
    """Return what all processes show, when every part was seen just now; this process's counters are everybody's."""
    seen(*ALL_COMPONENTS, "partner_poll")

    def scraped() -> str:
        answer: Any = browser.get("/metrics", headers={"Authorization": "Bearer scraper"})
        return str(answer.content.decode()) + generate_latest(metrics.REGISTRY).decode()

    return scraped


def promtool() -> str:
    """Return Prometheus's own tool for rules; where there is none, skip, or fail where servers are required."""
    program = shutil.which("promtool")
    if program is None:
        if os.environ.get("REQUIRE_SERVERS") == "1":
            pytest.fail("REQUIRE_SERVERS=1, but promtool is not installed here")
        pytest.skip("promtool is not installed here")
    return program


def check_firing(directory: Path, scrapes: Iterable[tuple[str, int]], expected: set[str]) -> None:
    """Let each scrape's answer stay so for so many minutes; fail unless exactly these alerts fire at the end."""
    phases = [(_samples(text), minutes * SCRAPES_A_MINUTE) for text, minutes in scrapes]
    every = f"{60 // SCRAPES_A_MINUTE}s"
    series = [
        {"series": name, "values": " ".join(_constant(samples.get(name), times) for samples, times in phases)}
        for name in sorted({name for samples, _ in phases for name in samples})
    ]
    question = {
        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
        "eval_time": f"{sum(times for _, times in phases) * 60 // SCRAPES_A_MINUTE}s",
        "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in sorted(expected)],
    }
    case = {"interval": every, "input_series": series, "promql_expr_test": [question]}
    rules = {"rule_files": [str(PROJECT / "deploy/alerts.yml")], "evaluation_interval": every, "tests": [case]}
    file = directory / "alerts-test.yml"
    file.write_text(json.dumps(rules))  # JSON is YAML
    done = subprocess.run([promtool(), "test", "rules", file], capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, done.stdout + done.stderr


def _samples(text: str) -> dict[str, float]:
    return {
        f"{each.name}{{{','.join(f'{name}={json.dumps(value)}' for name, value in each.labels.items())}}}": each.value
        for family in text_string_to_metric_families(text)
        for each in family.samples
        if each.name.startswith(("exports_", "up"))
    }


def _constant(value: float | None, times: int) -> str:
    """Return one value so many times in promtool's words; None: there is none."""
    return f"_x{times}" if value is None else f"{value}+0x{times - 1}"


def test_where_all_is_well_no_alert_fires(scrape: Scrape, tmp_path: Path) -> None:
    check_firing(tmp_path, [(scrape(), 90)], set())


def test_a_database_that_is_away_is_one_alert_and_not_all_of_them(scrape: Scrape, tmp_path: Path) -> None:
    with database_unavailable():
        text = scrape()
    check_firing(tmp_path, [(text, 5)], {"ExportsDatabaseDown"})


def test_a_broker_that_is_away_is_one_alert_and_not_all_that_follow_from_it(
    scrape: Scrape, tmp_path: Path, settings: Any
) -> None:
    settings.CELERY_BROKER_URL = "redis://127.0.0.1:1/0"
    seen(*ALL_COMPONENTS, seconds_ago=200)
    check_firing(tmp_path, [(scrape(), 5)], {"ExportsBrokerDown"})


def test_a_process_that_answers_no_scrape_is_told(scrape: Scrape, tmp_path: Path) -> None:
    check_firing(tmp_path, [(scrape(), 5), ("", 15)], {"ExportsNotScraped"})
    down = '# TYPE up gauge\nup{job="contact-exports",instance="127.0.0.1:9103"} 0\n'
    check_firing(tmp_path, [(down + scrape(), 10)], {"ExportsNotScraped"})


@pytest.mark.parametrize("row", ALL_COMPONENTS)
def test_a_part_that_is_not_seen_any_more_is_told(row: str, scrape: Scrape, tmp_path: Path) -> None:
    seen(row, seconds_ago=200)
    check_firing(tmp_path, [(scrape(), 5)], {"ExportsComponentDown"})


def test_one_worker_that_takes_nothing_is_told_unless_beat_sends_nothing(scrape: Scrape, tmp_path: Path) -> None:
    idle = "# TYPE exports_last_task_timestamp_seconds gauge\n"
    idle += 'exports_last_task_timestamp_seconds{queue="exports",instance="127.0.0.1:9101"} 0\n'  # the test's clock
    check_firing(tmp_path, [(idle + scrape(), 70)], {"ExportsWorkerIdle"})
    seen("beat", seconds_ago=200)
    check_firing(tmp_path, [(idle + scrape(), 70)], {"ExportsComponentDown"})


def test_it_is_told_when_no_worker_visits_partners(scrape: Scrape, tmp_path: Path) -> None:
    seen("partner_poll", seconds_ago=100)
    check_firing(tmp_path, [(scrape(), 10)], {"ExportsPartnerPollStopped"})
    poll_due_destinations()
    check_firing(tmp_path, [(scrape(), 10)], set())


def test_a_partner_that_is_not_reached_for_half_an_hour_is_told_though_a_hold_ends_between_them(
    scrape: Scrape, tmp_path: Path
) -> None:
    without, held = scrape(), scrape() + '# TYPE exports_holds gauge\nexports_holds{cause="Unreachable"} 1\n'
    check_firing(
        tmp_path, [(held, 14), (without, 2), (held, 14), (without, 2), (held, 3)], {"ExportsPartnerUnreachable"}
    )
    check_firing(tmp_path, [(held, 5), (without, 40)], set())


COUNTED: dict[str, Callable[[], None]] = {
    "ExportsWakeUpsLost": metrics.swept_repeatedly.inc,
    "ExportsSpoolUnavailable": metrics.spool_unavailable.inc,
    "ExportsBuildsFailing": metrics.terminal_writes.labels(
        Status.FAILED, FailureReason.BUILD_FAILED, FinalWrite.APPLIED
    ).inc,
    "ExportsTakeovers": lambda: metrics.takeovers.labels(Result.REQUEUED).inc(20),
    "ExportsTakeovers of which one is refused": metrics.takeovers.labels(Result.FAILED).inc,
    "ExportsLeaseRenewalsFailing": lambda: metrics.renewals_failed.labels(RenewalFailure.NO_RESPONSE).inc(10),
    "ExportsLeaseRenewalsFailing for one lost lease": metrics.renewals_failed.labels(RenewalFailure.LOST).inc,
    " when a deploy gives many attempts back": lambda: metrics.takeovers.labels(Result.RETURNED).inc(100),
}


@pytest.mark.parametrize("alert", COUNTED)
def test_what_a_worker_counts_fires_once_it_has_happened(alert: str, scrape: Scrape, tmp_path: Path) -> None:
    before = scrape()
    COUNTED[alert]()
    check_firing(tmp_path, [(before, 5), (scrape(), 5)], {alert.split(" ", maxsplit=1)[0]} - {""})


def unknown() -> None:
    ExportFactory.create(status=Status.OUTCOME_UNKNOWN)


def expired() -> None:
    ExportFactory.create(status=Status.RUNNING)
    ExportJob.objects.update(lease_expires_at=ClockTimestamp())


def waiting() -> None:
    ExportFactory.create(status=Status.QUEUED)
    ExportJob.objects.update(created_at=ClockTimestamp() - timedelta(hours=2))


def guarded() -> None:
    Hold.objects.create(tenant=TenantFactory.create(), cause="Guard", reason="why", created_by="user:ann")


def refused() -> None:
    run_as(
        "worker",
        hold_destination,
        DestinationFactory.create().id,
        HoldCause.REFUSED,
        "No space left on device",
        "worker",
    )


def test_partner_error_gauge_has_the_servers_message(scrape: Scrape) -> None:
    refused()
    assert 'error="No space left on device"} 1' in scrape()


SHOWN: dict[str, Callable[[], object]] = {
    "ExportsDatabaseRewound": rewind_database,
    "ExportsPartnerRefusesFiles": refused,
    "ExportsNeedReview": unknown,
    "ExportsNeedReview for a held file": guarded,
    "ExportsExpiredLeases": expired,
    "ExportsQueuedTooLong": waiting,
}


@pytest.mark.parametrize("alert", SHOWN)
def test_what_the_rows_show_fires_after_a_while(alert: str, scrape: Scrape, tmp_path: Path) -> None:
    SHOWN[alert]()
    OutboxMessage.objects.all().delete()
    check_firing(tmp_path, [(scrape(), 25)], {alert.split(" ", maxsplit=1)[0]})
