"""The dispatcher, which publishes wake-up messages from the outbox table to the broker (invariant I5).

It publishes a batch of messages, then marks their outbox rows as published. If publishing fails, no
row is marked and the whole batch is published again. Duplicate messages are harmless.

The dispatcher selects rows whose `published_at` is null. It therefore finds a row even if that row was
committed after newer rows were published. Concurrent dispatchers skip each other's locked rows.

The dispatcher serves tenants in round-robin order, and likewise the partners of each tenant. It keeps the broker's
queue short, so one partner's backlog cannot starve any other.
"""

import logging
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from uuid import UUID

from django.db import close_old_connections, connection, transaction

from exports import metrics
from exports.background import broker
from exports.background.heartbeats import get_process_name, record_heartbeats
from exports.conf import get_settings
from exports.database.listener import Listener
from exports.managers import WakeUp
from exports.models import OutboxMessage
from exports.models.exports import NO_TENANT
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

# The limits of the delay before the dispatcher retries after a database or broker error.
MIN_BACKOFF_SECONDS = 0.2
MAX_BACKOFF_SECONDS = 10.0
CHANNEL = "outbox"
"""The channel on which the database announces new wake-ups."""
IDLE_SECONDS = 1.0
"""How long an idle dispatcher waits for a notification before it reads the outbox anyway."""
MIN_THROTTLE_SECONDS = 0.001
"""The shortest pause while the broker's queue is full.

The pause adapts to the workers' speed: it grows whenever the queue is still full, and shrinks whenever it has room.
"""


@dataclass(frozen=True, slots=True)
class DispatchResult:
    """The result of publishing one batch of outbox messages.

    `is_throttled` is true if nothing was published because the broker's queue was too long.
    """

    published: int
    is_throttled: bool = False


@dataclass(slots=True)
class Rotation:
    """Who was served last: the tenant, and the partner of each tenant. The next batch starts after them."""

    tenant: UUID = NO_TENANT
    destinations: dict[UUID, UUID] = field(default_factory=dict)

    def advance(self, published: Sequence[WakeUp]) -> None:
        if not published:
            return
        self.tenant = published[-1].tenant_id
        # Partners take turns in the order of their IDs, so keep the highest ID of each tenant.
        for wake_up in sorted(published, key=lambda wake_up: wake_up.destination_id):
            self.destinations[wake_up.tenant_id] = wake_up.destination_id


def run_once(limit: int, rotation: Rotation | None = None) -> DispatchResult:
    """Publish one batch of outbox messages to the broker.

    EXPORT_DISPATCH_DEPTH limits the length of the broker's queue. Nothing is published while the queue
    is more than half full. Otherwise, the batch is no larger than the free space in the queue. The queue
    can still exceed its limit if several dispatchers run at once.

    Database and broker errors propagate to the caller. The messages are then not marked as published.

    Args:
        rotation: Whose turn it is. It is updated for the next call.
    """
    if rotation is None:
        rotation = Rotation()
    outbox = OutboxMessage.objects
    if not outbox.has_unpublished():
        rotation.destinations.clear()
        return DispatchResult(0)
    with broker.open_producer() as producer:
        depth = get_settings().dispatch_depth
        waiting = broker.count_waiting(producer)
        if waiting > depth / 2:
            return DispatchResult(0, is_throttled=True)
        with transaction.atomic():
            wake_ups = outbox.take(
                batch=min(limit, depth - waiting),
                after_tenant=rotation.tenant,
                after_destinations=rotation.destinations,
            )
            if wake_ups:
                failpoint("dispatch.publish.before")
                broker.publish(wake_ups, producer)
                failpoint("dispatch.publish.after")
                outbox.mark_published(message_ids=[wake_up.message_id for wake_up in wake_ups])
            failpoint("dispatch.commit.before")
    failpoint("dispatch.commit.after")
    metrics.dispatched.inc(len(wake_ups))
    rotation.advance(wake_ups)
    return DispatchResult(len(wake_ups))


def run(stopped: threading.Event) -> None:
    """Publish outbox messages to the broker until `stopped` is set.

    If the database or broker is down, retry with exponential backoff. A heartbeat is recorded only after a
    successful pass, so a dispatcher that cannot publish is reported as down. Any other exception is a bug, and
    terminates the process.
    """
    name = get_process_name("dispatcher")
    last_heartbeat = 0.0
    delay = MIN_BACKOFF_SECONDS
    throttle = MIN_THROTTLE_SECONDS
    rotation = Rotation()
    listener = Listener([CHANNEL])
    while not stopped.is_set():
        try:
            result = run_once(get_settings().dispatch_batch, rotation)
            if time.monotonic() - last_heartbeat >= get_settings().heartbeat_seconds:
                close_old_connections()  # Not on every poll, because it triggers a health check query.
                record_heartbeats([name])
                last_heartbeat = time.monotonic()
            if result.is_throttled or result.published >= get_settings().dispatch_depth / 2:
                factor = 2 if result.is_throttled else 0.75
                max_throttle = get_settings().dispatch_poll_ms / 1000
                throttle = min(max(throttle * factor, MIN_THROTTLE_SECONDS), max_throttle)
                listener.wait(0)  # Discard the notifications, or they would accumulate.
                stopped.wait(throttle)
            elif result.published:
                listener.wait(0)  # The outbox may have more, so read it again at once.
            else:
                listener.wait(min(IDLE_SECONDS, get_settings().heartbeat_seconds))
        except broker.TRANSIENT_ERRORS as error:
            logger.warning("dispatch_failed", extra={"error": type(error).__name__, "detail": str(error)})
            connection.close()
            broker.close_connections()
            stopped.wait(delay)
            delay = min(delay * 2, MAX_BACKOFF_SECONDS)
        else:
            delay = MIN_BACKOFF_SECONDS
