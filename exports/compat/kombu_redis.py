"""Gives access to the Redis client of a kombu channel, which kombu's transport-independent API does not expose.

Two checks store keys in Redis: one detects lost database transactions, and the other detects lost broker
messages. Both must use the same Redis server as the broker. A separate client would have to duplicate
kombu's handling of Sentinel and TLS.

tests/integration/queue/test_broker.py checks that kombu still behaves as expected. requirements/base.in sets
an upper bound on kombu's version.
"""

from typing import Any

from redis import Redis


def get_redis_client(channel: Any) -> Redis:
    """Return the Redis client through which a kombu channel publishes."""
    client: Redis = channel.client
    return client
