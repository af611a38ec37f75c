"""Exposes the Redis client of a kombu channel, which is not part of kombu's transport-independent API.

Reason: the checks that detect lost database transactions and lost broker messages store keys in Redis, and must use the
same server as the messages. A separate client would have to duplicate kombu's handling of Sentinel and TLS.

Contract tests: tests/integration/queue/test_broker.py. Upper bound: kombu in requirements/base.in.
"""

from typing import Any

from redis import Redis


def get_redis_client(channel: Any) -> Redis:
    """Return the Redis client through which a kombu channel publishes."""
    client: Redis = channel.client
    return client
