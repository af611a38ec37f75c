"""A Django cache backend that uses the same Redis server as the Celery broker.

The web processes use this cache to share sign-in lockouts and rate limits. Values are stored as JSON,
because pickle would allow anyone with access to Redis to run code in a web process.
"""

import json
import logging
from functools import cache
from typing import Any

from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.cache.backends.locmem import LocMemCache
from kombu.utils.url import url_to_parts
from redis import Redis, RedisError, Sentinel
from redis.backoff import NoBackoff
from redis.retry import Retry

from exports.support.redis_failover import PrimaryConnection, PrimarySSLConnection
from exports.support.server_errors import describe_server_error

logger = logging.getLogger(__name__)

TIMEOUT_SECONDS = 0.5
"""The Redis timeout. It is short because a single HTTP request accesses the cache several times."""
SENTINEL_PORT = 26379


@cache
def _get_client(url: str, master_name: str) -> Redis:
    options: dict[str, Any] = {
        "socket_connect_timeout": TIMEOUT_SECONDS,
        "socket_timeout": TIMEOUT_SECONDS,
        "retry": Retry(NoBackoff(), 0),
    }
    if not url.startswith("sentinel://"):
        connection_class = PrimarySSLConnection if url.startswith("rediss://") else PrimaryConnection
        return Redis.from_url(url, connection_class=connection_class, **options)
    nodes = [url_to_parts(node) for node in url.split(";")]
    addresses = [(node.hostname or "localhost", node.port or SENTINEL_PORT) for node in nodes]
    sentinels = Sentinel(addresses, sentinel_kwargs=options, **options)
    # As in Celery, the credentials and database number in the URL apply to the master.
    first = nodes[0]
    master: Redis = sentinels.master_for(master_name, username=first.username, password=first.password, db=first.path)
    return master


class SharedCache(BaseCache):
    """A Redis cache that falls back to process memory while Redis is down, full or read-only.

    When Redis rejects a write, the value is stored in memory instead. Redis may still return the old
    value, so memory is always read first. If Redis were read first, it could return an outdated count
    of failed sign-ins, which would disable the lockout.

    When Redis rejects a deletion, this process treats the cache key as missing for five minutes. The
    deletion is retried whenever that key is read.
    """

    def __init__(self, url: str, params: dict[str, Any]) -> None:
        super().__init__(params)
        self._redis = _get_client(url, params["OPTIONS"]["master_name"])
        self._fallback = LocMemCache(url, {"OPTIONS": {"MAX_ENTRIES": 10_000}})
        self._pending_deletes = LocMemCache(f"{url} deletes", {"OPTIONS": {"MAX_ENTRIES": 10_000}})

    def get(self, key: str, default: Any = None, version: int | None = None) -> Any:
        """Return the cached value, or `default` if it is missing or not valid JSON."""
        if self._fallback.has_key(key, version):
            return self._fallback.get(key, default, version)
        if self._pending_deletes.has_key(key, version):
            self._delete_from_redis(key, version)
            return default
        try:
            stored = self._redis.get(self.make_key(key, version))
            if stored is None:
                return default
            return json.loads(stored)
        except RedisError, ValueError:
            return default

    def set(self, key: str, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        try:
            self._redis.set(self.make_key(key, version), json.dumps(value), px=self._to_milliseconds(timeout))
        except RedisError:
            self._fallback.set(key, value, timeout, version)
        else:
            self._fallback.delete(key, version)
            self._pending_deletes.delete(key, version)

    def add(self, key: str, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        if self.has_key(key, version):
            return False
        try:
            expiry = self._to_milliseconds(timeout)
            return bool(self._redis.set(self.make_key(key, version), json.dumps(value), px=expiry, nx=True))
        except RedisError:
            return self._fallback.add(key, value, timeout, version)

    def delete(self, key: str, version: int | None = None) -> bool:
        was_in_memory = self._fallback.delete(key, version)
        was_in_redis = self._delete_from_redis(key, version)
        return was_in_memory or was_in_redis

    def _delete_from_redis(self, key: str, version: int | None) -> bool:
        try:
            existed = bool(self._redis.delete(self.make_key(key, version)))
        except RedisError as error:
            if self._pending_deletes.add(key, value=True, version=version):
                logger.warning("cache_delete_deferred", extra=describe_server_error(error))
            return False
        self._pending_deletes.delete(key, version)
        return existed

    def _to_milliseconds(self, timeout: Any) -> int | None:
        if timeout is DEFAULT_TIMEOUT:
            timeout = self.default_timeout
        if timeout is None:
            return None
        return max(1, int(timeout * 1000))  # Redis rejects an expiry of 0.
