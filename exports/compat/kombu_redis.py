"""Gives access to a kombu channel's Redis client.

kombu's transport-independent API does not expose this client.

The application stores keys in Redis to detect lost database transactions and lost broker messages.
These keys must be on the same Redis server as the broker. A separate client would have to duplicate
kombu's handling of Sentinel and TLS.

tests/protocol_drills/queue/test_broker.py checks that kombu still behaves as expected.
requirements/base.in sets an upper bound on kombu's version.
"""

from typing import Any

from redis import Redis


def get_redis_client(channel: Any) -> Redis:
    client: Redis = channel.client
    return client
