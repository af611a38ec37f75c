"""A process that keeps restarting is reported, but deployments and parallel instances are not."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from exports.models.base import ClockTimestamp
from tests.support.alerts import read_labels, scrape_metrics
from tests.support.factories import HeartbeatFactory
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

Runs = list[tuple[int, int]]
"""How many seconds ago each run started, and was last seen."""

CRASHES: Runs = [(start, start - 5) for start in (190, 180, 170, 160, 150)]
JUST_STARTED = (1, 0)


def record_runs(runs: Runs, host: str = "alpha") -> None:
    set_heartbeats(*ALL_COMPONENTS)
    for pid, (started, seen) in enumerate(runs):
        started_at = ClockTimestamp() - timedelta(seconds=started)
        HeartbeatFactory.create(process_id=f"web:{host}:{pid}:aa", started_at=started_at, seconds_ago=seen)


def test_restarts_fail_readiness_and_alert_beside_a_healthy_instance(web_client: RoleClient, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token="scraper")
    record_runs([(3_000, 0), *CRASHES, JUST_STARTED])

    assert web_client.get("/healthz/ready").status_code == 503
    assert web_client.get("/healthz/web").status_code == 200
    assert read_labels(scrape_metrics(), "exports_component_down") == {("restarts",)}


@pytest.mark.parametrize(
    "runs",
    [
        pytest.param([*CRASHES[1:], JUST_STARTED], id="few_restarts"),
        pytest.param([*CRASHES, (61, 0)], id="stable_again"),
        pytest.param([*[(start + 600, seen + 600) for start, seen in CRASHES], JUST_STARTED], id="earlier_incident"),
        pytest.param([(3_000, 30), JUST_STARTED] * 8, id="parallel_instances_restarted"),
        pytest.param([(start, start) for start in range(8)], id="parallel_instances_starting"),
    ],
)
def test_ordinary_restarts_are_not_reported(runs: Runs, web_client: RoleClient) -> None:
    record_runs(runs)

    assert web_client.get("/healthz/ready").status_code == 200


def test_restarts_on_different_hosts_do_not_add_up(web_client: RoleClient) -> None:
    for number, run in enumerate(CRASHES):
        record_runs([run, JUST_STARTED], host=f"host{number}")

    assert web_client.get("/healthz/ready").status_code == 200


def test_reloading_console_is_not_reported(web_client: RoleClient, settings: Any) -> None:
    settings.DEBUG = True
    record_runs([*CRASHES, JUST_STARTED])

    assert web_client.get("/healthz/ready").status_code == 200
