"""Detects that the broker may have lost messages, and sends new wake-up messages for the queued exports.

The detection uses the Redis server's run ID, which this module stores in Redis itself:

- If the stored ID is missing, Redis was flushed.
- If the stored ID differs from the current one, Redis restarted or failed over. It may have lost recent
  writes.

Redundant wake-up messages are harmless (invariant I5).
"""

import logging

from redis import Redis
from redis.exceptions import ResponseError

from exports.background import broker
from exports.compat.kombu_redis import get_redis_client
from exports.queue import holds

logger = logging.getLogger(__name__)

RUN_ID_KEY = "exports:broker-run-id"


def wake_after_broker_loss() -> None:
    """Send wake-up messages for queued exports if the broker may have lost messages.

    A loss is possible if the broker was flushed, restarted or replaced since the last call.
    """
    with broker.open_producer() as producer:
        client = get_redis_client(producer.channel)
        run_id = _get_run_id(client)
        if client.get(RUN_ID_KEY) == run_id.encode():
            return
        # Two writes, so that a crash or another flush in between makes the next call start over.
        client.set(RUN_ID_KEY, "waking")
        woken = holds.wake_all()
        client.set(RUN_ID_KEY, run_id, xx=True)
    if woken:
        logger.warning("woken_after_broker_loss", extra={"woken": woken})


def _get_run_id(client: Redis) -> str:
    try:
        return str(client.info("server")["run_id"])
    except (ResponseError, KeyError):  # Some providers restrict INFO. A flush is still detected there.
        return "unknown"
