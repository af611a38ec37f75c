"""Fixtures that are available to every test. A test needs servers only if it requests a fixture that uses them."""

from collections.abc import Callable
from copy import deepcopy
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
import redis
from django.conf import settings as django_settings
from django.core.cache import cache
from django.db import connections

from exports.background.heartbeats import MAX_AGE_SECONDS
from exports.database import sessions
from exports.models import Destination, Tenant
from exports.support import failpoints
from tests.support.audit import ALL_INVARIANTS, run_audit
from tests.support.factories import DestinationFactory, Recipient, RecipientFactory, TenantFactory
from tests.support.faults.wire_proxy import WireProxy
from tests.support.monitoring import set_heartbeats
from tests.support.plugins.isolation import reset_session
from tests.support.plugins.summary import SUMMARY_COUNTS
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from config.dev.stack import Stack

IncrementCounter = Callable[[str], None]
"""Type alias for the `count` fixture, a function that increments a named counter in the test summary."""

PROXIED_WORKER = "proxied_worker"
"""The database alias whose connection goes through the fault-injecting proxy. It uses the worker's role."""

PROXIED_API = "proxied_api"
"""The database alias that connects as exports_api through the fault proxy."""


def pytest_configure() -> None:
    """Add the database aliases that use the fault proxy. This runs before the test database is created."""
    for alias, role in ((PROXIED_WORKER, "worker"), (PROXIED_API, "api")):
        if alias not in django_settings.DATABASES:
            django_settings.DATABASES[alias] = deepcopy(django_settings.DATABASES[role])


@pytest.fixture
def increment_counter(request: pytest.FixtureRequest) -> IncrementCounter:
    """Return a function that increments a counter in the test run's summary."""
    counts = request.config.stash.setdefault(SUMMARY_COUNTS, [])
    return lambda label: counts.append({label: 1})


@pytest.fixture
def proxy(stack: Stack) -> Iterator[WireProxy]:
    """Run a fault-injecting proxy in front of PostgreSQL."""
    with WireProxy("127.0.0.1", stack.postgres.port) as relay:
        yield relay


@pytest.fixture
def proxied_worker(proxy: WireProxy, transactional_db: None) -> Iterator[str]:  # noqa: ARG001 - needs the database
    """Return the alias of a database connection that a test can interrupt.

    The connection goes through `proxy` and uses the worker's database role.
    """
    yield from _route_through_proxy(proxy, PROXIED_WORKER)


@pytest.fixture
def proxied_api(proxy: WireProxy, transactional_db: None) -> Iterator[str]:  # noqa: ARG001 - needs the database
    """Return the alias of a database connection that goes through `proxy`.

    The connection uses the API's database role.
    """
    yield from _route_through_proxy(proxy, PROXIED_API)


def _route_through_proxy(proxy: WireProxy, alias: str) -> Iterator[str]:
    database = connections.databases[alias]
    address = {key: database[key] for key in ("HOST", "PORT")}
    database |= {"HOST": "127.0.0.1", "PORT": proxy.port}
    yield alias
    connections[alias].close()
    database |= address


@pytest.fixture
def check_invariants(transactional_db: None) -> Iterator[None]:  # noqa: ARG001 - must run before the tables are emptied
    """Check all invariants against the whole database after the test."""
    yield
    reset_session(connections["default"])
    assert run_audit("default", [ALL_INVARIANTS]) == []


@pytest.fixture
def short_timeouts(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Shorten the timeouts of the `proxied_worker` database connection.

    Both PostgreSQL's statement timeout and the client's response timeout are set to under a second.
    """
    monkeypatch.setattr(sessions, "RESPONSE_MARGIN_SECONDS", 0.1)
    options = dict(connections.databases[PROXIED_WORKER]["OPTIONS"])
    connections.databases[PROXIED_WORKER]["OPTIONS"] |= {"options": "-c statement_timeout=300ms"}
    yield
    connections.databases[PROXIED_WORKER]["OPTIONS"] = options


@pytest.fixture
def recipient(transactional_db: None, partner: PartnerAccount) -> Recipient:  # noqa: ARG001 - needs the database
    """Create a tenant with contacts, and a destination on the test SFTP server."""
    return RecipientFactory.create(account=partner)


@pytest.fixture
def superuser_connection(stack: Stack) -> Iterator[psycopg.Connection[Any]]:
    """Connect to PostgreSQL as the superuser, for example to terminate other sessions."""
    with psycopg.connect(stack.postgres.url(), autocommit=True) as connection:
        yield connection


@pytest.fixture
def local_worker(transactional_db: None) -> Iterator[LocalWorker]:  # noqa: ARG001 - needs the database
    """Provide a worker that runs inside the test process."""
    worker = LocalWorker()
    yield worker
    worker.join_threads()


@pytest.fixture
def spool(tmp_path: Path, settings: Any) -> Path:
    """Configure and return an empty spool directory."""
    directory = tmp_path / "spool"
    directory.mkdir(mode=0o700)
    settings.EXPORTS = replace(settings.EXPORTS, spool_dir=directory)
    return directory


@pytest.fixture
def empty_broker(stack: Stack) -> Iterator[redis.Redis]:
    """Delete all messages from the broker, and yield a Redis client."""
    with redis.Redis.from_url(stack.broker.url()) as broker:
        broker.flushdb()
        yield broker


@pytest.fixture
def short_intervals(settings: Any) -> None:
    """Renew leases and poll for stop requests often.

    Leases keep their duration, because a short one would expire on a busy machine. Use `transitions.expire_lease()`.
    """
    settings.EXPORTS = replace(settings.EXPORTS, renew_seconds=0.1, stop_poll_seconds=0.1)


@pytest.fixture
def healthy_processes() -> None:
    """Make every kind of background process look alive for the whole test."""
    set_heartbeats(*MAX_AGE_SECONDS, "retention")


@pytest.fixture(autouse=True)
def _disarm_failpoints() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.fixture(autouse=True)
def web_test_settings(settings: Any) -> None:
    """Prepare Django for test requests: reset the rate limits, and serve static files without `collectstatic`."""
    cache.clear()
    settings.WHITENOISE_AUTOREFRESH = True
    settings.WHITENOISE_USE_FINDERS = True


@pytest.fixture
def web_client() -> RoleClient:
    """Return an anonymous test client."""
    return RoleClient()


@pytest.fixture
def tenant() -> Tenant:
    return TenantFactory.create()


@pytest.fixture
def destination(tenant: Tenant) -> Destination:
    return DestinationFactory.create(tenant=tenant)


@pytest.fixture
def approved_destination(tenant: Tenant) -> Destination:
    """Create a destination with an active contract and an unreachable server."""
    return DestinationFactory.create(tenant=tenant, approved=True)


@pytest.fixture
def reachable(partner: PartnerAccount) -> Destination:
    """Return a destination that delivers to the test's SFTP account, and may not read files back."""
    return DestinationFactory.create(write_only=True, contract__account=partner)
