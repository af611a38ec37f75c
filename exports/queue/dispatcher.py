"""From the outbox to the broker: publish a batch, then mark it (I5).

A failed publish is ambiguous, so it marks nothing and the rows are published again; duplicates are harmless.
Rows are found by published_at alone, so one that commits late is never skipped. Two dispatchers pass over each
other's locked rows. Batches go round the tenants, and no further than the broker's queue is deep: a tenant with one
export waits neither in the outbox nor in the broker for all of another's ten thousand.
"""

import logging
import threading
import time
from dataclasses import dataclass
from uuid import UUID

from django.db import DatabaseError, InterfaceError, close_old_connections, connection, transaction
from kombu.exceptions import KombuError, OperationalError
from redis.exceptions import RedisError

from exports import metrics
from exports.conf import get_settings
from exports.failpoints import failpoint
from exports.models import OutboxMessage
from exports.models.exports import NO_TENANT
from exports.queue import broker
from exports.queue.heartbeats import HEARTBEAT_SECONDS, get_process_name, record_heartbeats

logger = logging.getLogger(__name__)

BACKOFF_SECONDS = (0.2, 10.0)
"""First and longest pause while the database or the broker does not answer."""
MAX_CONSUMED_PER_SECOND = 2_500
"""No workers take more. While the broker's queue is deep enough, nobody looks before they could have taken half."""
UNREACHABLE = (DatabaseError, InterfaceError, KombuError, OperationalError, RedisError, OSError)
"""What a database or a broker that is down, slow or lying shows; anything else is a bug and ends the process."""


@dataclass(frozen=True, slots=True)
class DispatchResult:
    """What one batch did. `is_throttled`: the broker's queue was deep enough, and nothing was taken."""

    published: int
    is_throttled: bool = False
    last_tenant: UUID = NO_TENANT
    """Whose turn it was last; the next batch begins with the tenant after it."""


def run_once(limit: int, after_tenant: UUID = NO_TENANT) -> DispatchResult:
    """Publish and mark up to `limit` wake-ups; database and broker errors pass through and mark nothing.

    Never deeper than EXPORT_DISPATCH_DEPTH: what the broker holds is served first come, first served, so whoever
    comes next waits for no more than that. Dispatchers that look at the same moment may each fill it. It is filled
    again when half is taken: nobody is served later for it, and one look does for hundreds.
    """
    outbox = OutboxMessage.objects
    if not outbox.waits():
        return DispatchResult(0, last_tenant=after_tenant)
    with broker.open_producer() as producer:
        depth, waiting = get_settings().dispatch_depth, broker.count_waiting(producer)
        if waiting > depth / 2:
            return DispatchResult(0, is_throttled=True, last_tenant=after_tenant)
        with transaction.atomic():
            wake_ups = outbox.take(batch=min(limit, depth - waiting), after_tenant=after_tenant)
            if wake_ups:
                failpoint("dispatch.publish.before")
                broker.publish(wake_ups, producer)
                failpoint("dispatch.publish.after")
                outbox.mark_published(message_ids=[wake_up.message_id for wake_up in wake_ups])
            failpoint("dispatch.commit.before")
    failpoint("dispatch.commit.after")
    metrics.dispatched.inc(len(wake_ups))
    return DispatchResult(len(wake_ups), last_tenant=wake_ups[-1].tenant_id if wake_ups else after_tenant)


def run(stopped: threading.Event) -> None:
    """Dispatch until `stopped`; an outage of database or broker is waited out with a growing pause.

    The heartbeat is written by the loop itself: a dispatcher that gets nothing through soon counts as missing.
    """
    name, seen_at = get_process_name("dispatcher"), 0.0
    pause, last_tenant = BACKOFF_SECONDS[0], NO_TENANT
    while not stopped.is_set():
        try:
            done = run_once(get_settings().dispatch_batch, last_tenant)
            if time.monotonic() - seen_at >= HEARTBEAT_SECONDS:
                close_old_connections()  # not at each look: it asks the session whether it is well
                record_heartbeats([name])
                seen_at = time.monotonic()
        except UNREACHABLE as error:
            logger.warning("dispatch_failed", extra={"error": type(error).__name__, "words": str(error)})
            connection.close()
            broker.close_connections()
            stopped.wait(pause)
            pause = min(pause * 2, BACKOFF_SECONDS[1])
            continue
        pause, last_tenant = BACKOFF_SECONDS[0], done.last_tenant
        if done.is_throttled:
            stopped.wait(get_settings().dispatch_depth / 2 / MAX_CONSUMED_PER_SECOND)
        elif done.published < get_settings().dispatch_batch:  # what is left of a backlog then, the next look takes
            stopped.wait(get_settings().dispatch_poll_ms / 1000)
