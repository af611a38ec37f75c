"""The gauges say what the tables hold, from indexes; workers and dispatchers show their counters on their own port."""

import json
import socket
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest
from django.db import connection, transaction
from prometheus_client.parser import text_string_to_metric_families

from config.dev.directory import find_free_port
from config.dev.stack import Stack
from exports.models import Hold
from exports.operations.prometheus import GAUGES
from exports.states import Status
from exports.worker.lease_renewer import RenewalFailure
from reconciliation.recovery import Result
from tests.integration.operations.test_health import database_unavailable
from tests.support.factories import ExportFactory, Recipient
from tests.support.heartbeats import seen
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.routing import RoleClient
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"])


def gauges(browser: RoleClient) -> dict[tuple[str, str], float]:
    """Return every gauge by its name and its one label."""
    answer: Any = browser.get("/metrics", headers={"Authorization": "Bearer scraper"})
    assert answer.status_code == 200
    families = text_string_to_metric_families(answer.content.decode())
    samples: Iterator[Any] = (sample for family in families for sample in family.samples)
    return {(each.name.removeprefix("exports_"), next(iter(each.labels.values()), "")): each.value for each in samples}


@pytest.mark.parametrize(("token", "status"), [("", 404), ("scraper", 401)])
def test_metrics_require_token(browser: RoleClient, settings: Any, token: str, status: int) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token=token)
    for authorization in ("", "Bearer ", "Bearer wrong"):
        assert browser.get("/metrics", headers={"Authorization": authorization}).status_code == status


def test_exports_holds_outbox_and_processes_are_shown_as_they_are(browser: RoleClient) -> None:
    for status in (Status.QUEUED, Status.QUEUED, Status.RUNNING, Status.OUTCOME_UNKNOWN, Status.COMPLETED):
        job = ExportFactory.create(status=status)
    Hold.objects.create(tenant_id=job.tenant_id, cause="Paused", reason="moving", created_by="user:ann")
    seen("worker:x:1:a", seconds_ago=30)
    seen("worker:x:2:b", "exports")

    found = gauges(browser)

    counts = {"Queued": 2, "Running": 1, "Delivering": 0, "OutcomeUnknown": 1}
    assert {status: value for (name, status), value in found.items() if name == "jobs"} == counts
    assert 0 < found["outbox_lag_seconds", ""] < 60
    assert 0 < found["oldest_age_seconds", "Queued"] < 60
    assert (found["holds", "Paused"], found["expired_leases", ""]) == (1, 0)
    assert found["heartbeat_age_seconds", "worker"] < 20
    assert found["heartbeat_age_seconds", "maintenance"] == float("inf"), "what was never started is not left out"
    assert found["database_up", ""] == found["broker_up", ""] == 1


def test_while_the_database_is_away_only_that_is_shown(browser: RoleClient) -> None:
    with database_unavailable():
        assert gauges(browser) == {("database_up", ""): 0, ("broker_up", ""): 1}


@pytest.mark.parametrize("name", ["jobs", "oldest_age_seconds", "expired_leases", "outbox_lag_seconds"])
def test_no_gauge_reads_a_table_that_grows_for_ever(name: str) -> None:
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL enable_seqscan = off")  # what a full table would make it choose
        cursor.execute(f"EXPLAIN (FORMAT JSON) {GAUGES[name][2]}")
        plan = json.dumps(cursor.fetchone()[0])

    assert '"Index Name"' in plan
    assert '"Seq Scan"' not in plan
    assert '_pkey"' not in plan


def scrape(port: int) -> str:
    with suppress(OSError), urlopen(f"http://127.0.0.1:{port}/metrics", timeout=20) as answer:
        text: str = answer.read().decode()
        return text
    return ""


@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker")
def test_workers_and_dispatchers_show_what_they_counted_and_work_when_their_port_is_taken(
    stack: Stack, spool: Path, recipient: Recipient
) -> None:
    port, taken = find_free_port(), find_free_port()
    worker = worker_environment(stack.broker.url(), spool, EXPORT_METRICS_PORT=str(port))
    dispatcher = worker_environment(stack.broker.url(), spool, "dispatcher", EXPORT_METRICS_PORT=str(taken))
    with (
        socket.create_server(("127.0.0.1", taken)),
        running_worker(worker, spool.parent / "worker.log"),
        running_dispatcher(dispatcher, spool.parent / "dispatcher.log") as blocked,
    ):
        blocked.wait_for("metrics_server_failed")
        # No rate sees the first of a series that begins above zero.
        first = [f'renewals_failed_total{{reason="{why}"}}' for why in RenewalFailure]
        first += [f'takeovers_total{{result="{result}"}}' for result in Result]
        wait_until(lambda: scrape(port) != "", 40)
        assert [each for each in first if f"exports_{each} 0.0" not in scrape(port)] == []

        ExportFactory.create(destination=recipient.destination)
        wait_until(lambda: 'exports_claims_total{result="Claimed"} 1.0' in scrape(port), 40)
