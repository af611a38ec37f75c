"""Tests for login lockouts, rate limits and cancellations, run against a real Redis cache.

The tests cover malicious cache entries, a full Redis server, an outage and Redis Sentinel.
"""

import pickle
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.core.cache import cache
from redis import Redis
from rest_framework.throttling import ScopedRateThrottle

from config.dev.stack import Stack
from exports.states import Status
from tests.support.console.pages import EXPORTS, sign_in_as, submit_form
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.servers.sentinel import run_sentinel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ALLOWED_FAILURES = 5


def use_cache(settings: Any, url: str) -> None:
    """Switch to the Redis cache backend that production uses.

    The backend has a separate in-memory fallback for each Redis URL. A test can therefore simulate several web
    processes by passing different URLs.
    """
    shared = {"BACKEND": "config.cache.SharedCache", "LOCATION": url, "OPTIONS": {"master_name": "main"}}
    settings.CACHES = settings.CACHES | {"default": shared}


def is_locked_out() -> bool:
    response: Any = RoleClient().post("/admin/account/login/", {"login": "olga", "password": "wrong"})
    return b"Too many failed login attempts" in response.content


@pytest.fixture
def servers(tmp_path: Path, settings: Any) -> Iterator[Stack]:
    stack = Stack(tmp_path / "servers")
    try:
        stack.broker.start()
        use_cache(settings, stack.broker.url())
        yield stack
    finally:
        stack.remove()


def test_pickle_in_redis_is_not_executed(servers: Stack, tmp_path: Path) -> None:
    class Exploit:
        def __reduce__(self) -> tuple[Any, ...]:
            return Path.touch, (tmp_path / "executed",)

    is_locked_out()
    with Redis.from_url(servers.broker.url()) as redis:
        assert redis.keys()
        redis.mset(dict.fromkeys(redis.keys(), pickle.dumps(Exploit())))

    assert not is_locked_out()
    assert not (tmp_path / "executed").exists()


@pytest.mark.soak_except("CONFIG SET maxmemory 1")
@pytest.mark.parametrize("fault", ["CONFIG SET maxmemory 1", "REPLICAOF 127.0.0.1 1", "down"])
def test_redis_failure_does_not_break_rate_limiting_or_cancellation(
    servers: Stack, fault: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(ScopedRateThrottle.THROTTLE_RATES, "cancel", "1/min")
    destination = DestinationFactory.create(approved=True)
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=("view", "cancel"))
    path = f"{ExportFactory.create(destination=destination).id}/cancellation-requests/"
    assert not is_locked_out()
    if fault == "down":
        servers.processes.stop(["broker"])
    else:
        with Redis.from_url(servers.broker.url()) as redis:
            redis.execute_command(*fault.split())

    assert api_client.post({"request_id": str(uuid.uuid4())}, path).json()["outcome"] == "CanceledWhileQueued"
    assert api_client.post({"request_id": str(uuid.uuid4())}, path).status_code == 429
    assert any(is_locked_out() for _ in range(ALLOWED_FAILURES + 1))
    job = ExportFactory.create(destination=destination)
    submit_form(sign_in_as("Export operators", destination.tenant), f"{EXPORTS}{job.id}/cancel/")
    assert reload(job).status == Status.CANCELED


def test_login_lockout_is_shared_through_redis_sentinel(servers: Stack, settings: Any, tmp_path: Path) -> None:
    assert not any(is_locked_out() for _ in range(ALLOWED_FAILURES))

    with run_sentinel(servers, tmp_path) as url:
        use_cache(settings, url)
        assert is_locked_out()


def test_cache_deletion_takes_effect_even_if_redis_rejects_writes(
    servers: Stack, caplog: pytest.LogCaptureFixture
) -> None:
    cache.set("failures", 4)
    with Redis.from_url(servers.broker.url()) as redis:
        redis.replicaof("127.0.0.1", 1)  # A replica serves reads and rejects writes.
        cache.delete("failures")
        assert cache.get("failures") is None
        assert redis.exists(cache.make_key("failures"))
        assert caplog.messages == ["cache_delete_deferred"]

        redis.replicaof("NO", "ONE")
        assert cache.get("failures") is None
        assert not redis.exists(cache.make_key("failures"))

        redis.set(cache.make_key("failures"), 1)
        assert cache.get("failures") == 1


def test_rate_limit_is_shared_through_redis_sentinel(
    servers: Stack, settings: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(ScopedRateThrottle.THROTTLE_RATES, "read", "1/min")
    api_client = ApiTestClientFactory.create()
    assert api_client.get().status_code == 200

    with run_sentinel(servers, tmp_path) as url:
        use_cache(settings, url)
        assert api_client.get().status_code == 429
