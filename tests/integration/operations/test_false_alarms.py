"""Health blames the right component, and stops blaming once the cause has gone."""

from unittest.mock import patch

import pytest
import redis

from exports.background.heartbeats import BEAT, record_heartbeats
from exports.conf import QUEUES
from exports.models import BackgroundJob, Destination, ProcessHeartbeat
from reconciliation import polling
from tests.support.alerts import read_labels, scrape_metrics
from tests.support.console.pages import sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.factories import BackgroundJobFactory
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.roles import run_as
from tests.support.stalls import CREATE_WORK, ago

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture(autouse=True)
def _healthy_processes() -> None:
    set_heartbeats(*ALL_COMPONENTS)


def read_stalls() -> set[tuple[str, ...]]:
    return read_labels(scrape_metrics(), "exports_stalled_seconds")


def test_full_broker_is_not_blamed_on_beat(approved_destination: Destination, empty_broker: redis.Redis) -> None:
    set_heartbeats(BEAT, *QUEUES, seconds_ago=125)
    CREATE_WORK["exports"](approved_destination, 125)
    limit = str(empty_broker.config_get("maxmemory")["maxmemory"])
    empty_broker.config_set("maxmemory", 1)
    try:
        overview = text_of(sign_in_with_all_roles(approved_destination.tenant).get("/admin/"))
        assert read_stalls() == {("broker", "exports")}
    finally:
        empty_broker.config_set("maxmemory", limit)

    assert "broker is unreachable, full or read-only" in overview
    assert "scheduler is not running" not in overview


@pytest.mark.parametrize(("problem", "cause"), [("", "unknown"), ("OperationalError", "failed")])
def test_downtime_does_not_count_against_a_job(problem: str, cause: str) -> None:
    BackgroundJobFactory.create(name="exports.sweep", seconds_ago=3_600, problem=problem)
    set_heartbeats(BEAT, *QUEUES, seconds_ago=3_600)

    for _ in range(2):
        run_as("worker", record_heartbeats, [BEAT, *QUEUES])
        assert read_stalls() == set()

    ProcessHeartbeat.objects.update(started_at=ago(200))
    run_as("worker", record_heartbeats, [BEAT, *QUEUES])
    assert read_stalls() == {(cause, "jobs")}


def test_failed_poll_is_reported_only_while_the_partner_is_polled(approved_destination: Destination) -> None:
    with patch.object(polling, "run_scans", side_effect=KeyError), pytest.raises(KeyError):
        run_as("acknowledger", polling.poll_destination, approved_destination.id)
    Destination.objects.update(is_enabled=False)
    assert read_stalls() == set()

    Destination.objects.update(is_enabled=True)
    assert read_stalls() == {("failed", "jobs")}

    BackgroundJob.objects.update(started_at=ago(2 * 86_400))  # It has had no export, so no poll follows.
    assert read_stalls() == set()
