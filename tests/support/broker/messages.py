"""Reads queued and unacknowledged wake-up messages directly from Redis."""

import base64
import json
from dataclasses import dataclass
from typing import Any
from uuid import UUID

import redis

EXPORTS = "exports"


@dataclass(frozen=True)
class StoredWakeUp:
    """A message in the broker that prompts a worker to process an export."""

    message_id: UUID
    job_id: UUID
    redelivered: bool


def get_queued_messages(broker: redis.Redis) -> list[StoredWakeUp]:
    """Return the messages that no worker has received yet."""
    return [_read(json.loads(raw)) for raw in broker.lrange(EXPORTS, 0, -1)]


def get_unacknowledged_messages(broker: redis.Redis) -> list[StoredWakeUp]:
    """Return the messages that a worker has received but not acknowledged."""
    return [_read(json.loads(raw)[0]) for raw in broker.hvals("unacked")]


def get_all_messages(broker: redis.Redis) -> list[StoredWakeUp]:
    """Return all queued and unacknowledged messages."""
    return get_queued_messages(broker) + get_unacknowledged_messages(broker)


def _read(message: dict[str, Any]) -> StoredWakeUp:
    headers = message["headers"]
    properties = message["properties"]
    args = json.loads(base64.b64decode(message["body"]))[0]
    redelivered = bool(properties.get("delivery_info", {}).get("redelivered") or headers.get("redelivered"))
    return StoredWakeUp(UUID(headers["id"]), UUID(args[0]), redelivered)
