"""Tests for detecting a database rewind, which is a restore or failover that loses committed data.

The tests also check that all exports are frozen after a rewind.
"""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import redis
from django.db import DatabaseError, connections
from django.db.models import F

from config.dev.stack import Stack
from config.embedded.directory import LOOPBACK, find_free_port, is_ready
from exports.actions import run_schedules
from exports.actions.holds import EndHoldRequest, NotEndable, end_hold
from exports.database.rewinds import MARK_KEY, check_for_rewind
from exports.models import DatabaseIdentity, DatabaseRewind, ExportJob
from exports.states import Authorization, Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, Recipient, ScheduleFactory
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.rewinds import rewind_database, simulate_lost_commits
from tests.support.roles import RoleClient, run_as
from tests.support.servers.sentinel import MASTER_NAME, run_sentinel
from tests.support.servers.tls import make_certificate, terminate_tls
from tests.support.services import Services
from tests.support.transitions import expire_lease
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture(autouse=True)
def _restore_identity(transactional_db: None) -> Iterator[None]:  # noqa: ARG001 - runs before the tables are emptied
    yield
    run_as("worker", check_for_rewind)


def detect() -> list[str]:
    run_as("worker", check_for_rewind)
    return [signal for rewind in DatabaseRewind.objects.all() for signal in rewind.signals]


@pytest.mark.parametrize("is_synchronous", [False, True])
@pytest.mark.parametrize("signal", ["system_identifier", "timeline", "table_oid", "high_water_mark"])
def test_every_signal_indicates_a_rewind_except_a_synchronous_failover(
    signal: str, settings: Any, *, is_synchronous: bool
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, synchronous_replication=is_synchronous)
    if signal == "high_water_mark":
        simulate_lost_commits()
    else:
        DatabaseIdentity.objects.update(**{signal: F(signal) + 1})

    expected = [] if is_synchronous and signal == "timeline" else [signal]
    assert detect() == expected
    assert detect() == expected


@pytest.mark.parametrize(
    "mark",
    [None, b"\x80garbage", f'{{"installation_id": "{uuid4()}", "checked_at": "2999-01-01T00:00:00Z"}}'],
    ids=["missing", "invalid", "another installation"],
)
def test_invalid_value_in_redis_is_not_treated_as_a_database_rewind(
    mark: bytes | str | None, empty_broker: redis.Redis
) -> None:
    simulate_lost_commits()
    empty_broker.delete(MARK_KEY)
    if mark is not None:
        empty_broker.set(MARK_KEY, mark)
    assert detect() == []


def test_database_rewind_is_detected_even_if_redis_was_down(empty_broker: redis.Redis) -> None:
    simulate_lost_commits()
    empty_broker.acl_setuser("default", enabled=True, commands=["-get"])
    try:
        assert detect() == []
    finally:
        empty_broker.acl_setuser("default", enabled=True, commands=["+get"])
    assert detect() == ["high_water_mark"]


def test_concurrent_checks_record_a_database_rewind_once() -> None:
    def check_repeatedly(_: int) -> None:
        for _round in range(10):
            run_as("worker", check_for_rewind)
        connections.close_all()

    simulate_lost_commits()
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(check_repeatedly, range(8)))
    assert detect() == ["high_water_mark"]


@pytest.fixture
def tls_url(stack: Stack, tmp_path: Path) -> Iterator[str]:
    """Provide a URL that reaches the broker over verified TLS."""
    certificate = make_certificate(tmp_path)
    with terminate_tls(certificate, stack.broker.port) as (port, _):
        yield f"rediss://:{stack.directory.get_password('broker')}@{LOOPBACK}:{port}/0?ssl_ca_certs={certificate}"


@pytest.fixture
def sentinel_url(stack: Stack, tmp_path: Path) -> Iterator[str]:
    """Provide a broker URL that lists two Redis Sentinels, of which only the second is running."""
    with run_sentinel(stack, tmp_path) as url:
        yield url


@pytest.mark.soak_except("tls_url")
@pytest.mark.processes
@pytest.mark.parametrize("url_fixture", ["tls_url", "sentinel_url"])
def test_process_detects_a_database_rewind_at_startup(
    request: pytest.FixtureRequest, url_fixture: str, services: Services, empty_broker: redis.Redis
) -> None:
    broker = {"BROKER_URL": request.getfixturevalue(url_fixture), "BROKER_MASTER": MASTER_NAME}
    simulate_lost_commits()
    mark = empty_broker.get(MARK_KEY)

    status, output = services.manage("worker", "sweep", "--once", **broker)

    assert status == 0, output
    assert DatabaseRewind.objects.get().signals == ["high_water_mark"]
    assert empty_broker.get(MARK_KEY) != mark


@pytest.mark.soak
@pytest.mark.processes
def test_web_process_finishes_starting_while_exports_are_frozen(services: Services) -> None:
    port = find_free_port()
    simulate_lost_commits()
    services.start("web", GUNICORN_CMD_ARGS=f"--bind {LOOPBACK}:{port}")
    wait_until(lambda: not is_ready(LOOPBACK, port) and DatabaseRewind.objects.exists())

    set_heartbeats(*ALL_COMPONENTS)

    wait_until(lambda: is_ready(LOOPBACK, port))
    assert RoleClient().get("/healthz/ready").status_code == 503


def test_database_rewind_before_authorization_prevents_delivery(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("authorize.before") as stand:
        running = local_worker.start(job)
        stand.wait()
        rewind_database()
    running.result()

    assert reload(job).delivery_authorized_at is None
    assert recipient.list_files() == []


def test_delivery_cannot_be_authorized_after_a_database_restore() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    DatabaseIdentity.objects.update(table_oid=F("table_oid") + 1)
    assert transitions.authorize(job, destination) is Authorization.FROZEN


@pytest.mark.parametrize(("is_rewound", "status"), [(False, Status.FAILED), (True, Status.OUTCOME_UNKNOWN)])
def test_interrupted_delivery_has_an_unknown_outcome_after_a_database_rewind(
    recipient: Recipient, local_worker: LocalWorker, status: Status, *, is_rewound: bool
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.before_write") as stand:
        local_worker.start(job)
        stand.wait()
        if is_rewound:
            rewind_database()
        expire_lease(job)
        recover()
        assert reload(job).status == status


def test_schedules_do_not_run_while_exports_are_frozen(recipient: Recipient) -> None:
    schedule = ScheduleFactory.create(destination=recipient.destination)
    rewind_database()
    run_as("api", run_schedules.run)
    assert not schedule.runs.exists()
    assert not ExportJob.objects.exists()


def test_hold_cannot_be_ended_until_the_rewind_is_reviewed() -> None:
    ending = EndHoldRequest(hold_id=rewind_database().hold_id, ended_by="user:ann", reason="in a hurry")
    assert run_as("api", end_hold, ending) == NotEndable()


def test_auditor_role_cannot_check_for_a_database_rewind() -> None:
    with pytest.raises(DatabaseError, match="may not check for rewinds"):
        run_as("auditor", check_for_rewind)
