"""Wake-ups per second from the outbox to the broker, marked, against kombu publishing the same messages in a loop."""

import time
import uuid
from collections.abc import Iterator
from dataclasses import replace
from statistics import median
from typing import Any

from celery import current_app
from django.conf import settings
from kombu import Connection

from exports.conf import get_settings
from exports.queue import broker, dispatcher
from tests.bench.bench import Bench
from tests.bench.results import Figure, format_rounds
from tests.support.routing import run_as

ROWS = 5_000
ROUNDS = 5
MUST = 2.0

FILL = """
    INSERT INTO outbox (message_id, kind, job_id, created_at)
    SELECT gen_random_uuid(), 'ExportReady', gen_random_uuid(), clock_timestamp() FROM generate_series(1, %s)"""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield how many times as fast as a plain loop the dispatcher publishes, reading and marking included."""
    settings.EXPORTS = replace(get_settings(), dispatch_depth=10 * ROWS)  # nobody takes them: the bound is not measured
    ours, theirs = [], []
    with Connection(bench.values["BROKER_URL"], transport="kombu.transport.redis:Transport") as connection:  # not ours
        for _ in range(ROUNDS):
            ours.append(ROWS / _measure_dispatcher(bench))
            _purge(connection)
            theirs.append(ROWS / _measure_loop(connection))
            _purge(connection)
    ratios = [mine / other for mine, other in zip(ours, theirs, strict=True)]
    words = f"{median(ours):,.0f} rows/s, kombu's loop {median(theirs):,.0f}; {format_rounds(ratios)}"
    yield Figure("outbox rows published", median(ratios), "of a kombu loop", at_least=MUST, beside=words)


def _measure_dispatcher(bench: Bench) -> float:
    """Publish and mark a full outbox; return seconds."""
    with bench.session() as owner:
        owner.execute(FILL, [ROWS])
    began, published = time.monotonic(), 0
    while (done := run_as("dispatcher", dispatcher.run_once, get_settings().dispatch_batch).published) > 0:
        published += done
    assert published == ROWS
    return time.monotonic() - began


def _measure_loop(connection: Connection) -> float:
    """Publish as many messages of the same form, one after the other; return seconds."""
    messages = [_make_message() for _ in range(ROWS)]
    producer = connection.Producer()
    began = time.monotonic()
    for message in messages:
        producer.publish(
            message.body,
            routing_key=broker.EXPORTS_QUEUE,
            serializer="json",
            headers=message.headers,
            **message.properties,
        )
    return time.monotonic() - began


def _make_message() -> Any:
    return current_app.amqp.as_task_v2(str(uuid.uuid4()), broker.RUN_EXPORT, args=(str(uuid.uuid4()),))


def _purge(connection: Connection) -> None:
    connection.SimpleQueue(broker.EXPORTS_QUEUE).clear()
