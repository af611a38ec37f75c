"""The dispatcher serves tenants and their partners round-robin, and limits the length of the broker's queue."""

import math
import uuid
from collections import Counter
from dataclasses import replace
from typing import Any

import pytest
import redis
from django.db import connection

from config.dev.partner import PartnerAccount
from exports.models import OutboxMessage
from exports.queue import dispatcher
from exports.sql import STATEMENTS
from tests.support.broker.messages import get_queued_messages
from tests.support.database.parameters import make_parameters
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.roles import run_as
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"])

BACKLOG_SIZE = 10_000

_WAKE_UPS = """
INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at, published_at)
SELECT gen_random_uuid(), 'ExportReady', gen_random_uuid(), %(tenant)s, %(destination)s,
       clock_timestamp() - interval '1 hour' + n * interval '1 ms', %(published)s
FROM generate_series(1, %(count)s) n
"""


def add_wake_ups(tenant: uuid.UUID, count: int = BACKLOG_SIZE, published: str | None = None, partner: int = 1) -> None:
    """Insert `count` wake-up messages for a tenant, each one hour old."""
    with connection.cursor() as cursor:
        cursor.execute(
            _WAKE_UPS, {"tenant": tenant, "destination": uuid.UUID(int=partner), "count": count, "published": published}
        )


def dispatch(limit: int, rotation: dispatcher.Rotation | None = None) -> dispatcher.DispatchResult:
    return run_as("dispatcher", dispatcher.run_once, limit, rotation)


def count_unpublished() -> int:
    return OutboxMessage.objects.filter(published_at=None).count()


@pytest.fixture(autouse=True)
def long_queue(settings: Any) -> None:
    """Let the broker hold whole batches, because no worker consumes them in these tests."""
    settings.EXPORTS = replace(settings.EXPORTS, dispatch_depth=500)


@pytest.fixture
def depth(settings: Any) -> int:
    """Set a small limit on the broker's queue length (EXPORT_DISPATCH_DEPTH), and return the limit."""
    settings.EXPORTS = replace(settings.EXPORTS, dispatch_depth=7)
    return 7


def get_queued_job_ids(broker: redis.Redis) -> list[uuid.UUID]:
    """Return the export IDs in the broker's queue, in the order in which workers would receive them."""
    return [message.job_id for message in reversed(get_queued_messages(broker))]


def consume(broker: redis.Redis, count: int) -> None:
    """Remove `count` messages from the queue, as workers would."""
    for _ in range(count):
        assert broker.rpop("exports") is not None


def test_export_is_not_delayed_by_a_backlog_in_another_tenant(recipient: Recipient, empty_broker: redis.Redis) -> None:
    add_wake_ups(uuid.uuid4())
    job = ExportFactory.create(destination=recipient.destination)

    assert dispatch(100).published > 1

    assert job.id in get_queued_job_ids(empty_broker)[:2]


def test_dispatcher_alternates_between_tenants_within_a_batch(
    recipient: Recipient, partner: PartnerAccount, empty_broker: redis.Redis
) -> None:
    recipients = [recipient, RecipientFactory.create(account=partner), RecipientFactory.create(account=partner)]
    jobs = [
        [ExportFactory.create(destination=each.destination) for _ in range(count)]
        for each, count in zip(recipients, (4, 2, 1), strict=True)
    ]

    while dispatch(12).published:
        pass

    order = get_queued_job_ids(empty_broker)
    assert set(order[:3]) == {tenant_jobs[0].id for tenant_jobs in jobs}
    assert set(order[3:5]) == {jobs[0][1].id, jobs[1][1].id}
    assert order[5:] == [jobs[0][2].id, jobs[0][3].id]


def test_tenant_rotation_continues_from_batch_to_batch(
    empty_broker: redis.Redis,
) -> None:
    for number in range(1, 8):
        add_wake_ups(uuid.UUID(int=number), 5)
    rotation = dispatcher.Rotation()
    for _ in range(7):
        assert dispatch(3, rotation).published == 3

    remaining = [
        OutboxMessage.objects.filter(published_at=None, tenant_id=uuid.UUID(int=n)).count() for n in range(1, 8)
    ]
    assert remaining == [2] * 7, "each of seven tenants had three of the 21 turns"
    assert len(get_queued_job_ids(empty_broker)) == 21


@pytest.mark.usefixtures("empty_broker")
def test_every_tenant_has_a_turn_before_any_has_a_second() -> None:
    tenants = [uuid.UUID(int=number) for number in range(1, 7)]
    for tenant in tenants:
        add_wake_ups(tenant, 5)
    rotation = dispatcher.Rotation()

    dispatch(3, rotation)
    dispatch(3, rotation)

    served = OutboxMessage.objects.exclude(published_at=None).values_list("tenant_id", flat=True)
    assert sorted(served) == tenants


@pytest.mark.parametrize("batch", [2, 4, 6, 10])
@pytest.mark.usefixtures("empty_broker")
def test_partners_of_each_tenant_take_turns_however_many_partners_another_has(batch: int) -> None:
    many, few = uuid.UUID(int=1), uuid.UUID(int=2)
    for tenant, partners in ((many, 7), (few, 2)):
        for partner in range(partners):
            add_wake_ups(tenant, 50, partner=partner)
    rotation = dispatcher.Rotation()

    def count_turns() -> Counter[tuple[uuid.UUID, uuid.UUID]]:
        return Counter(OutboxMessage.objects.exclude(published_at=None).values_list("tenant_id", "destination_id"))

    for _ in range(math.ceil(7 / (batch / 2))):
        assert dispatch(batch, rotation).published <= batch

    assert len(count_turns()) == 7 + 2
    assert sum(turns for (tenant, _), turns in count_turns().items() if tenant == few) >= 6


def test_throttled_dispatcher_resumes_when_the_broker_queue_is_half_empty(
    depth: int, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    for _ in range(depth + 3):
        ExportFactory.create(destination=recipient.destination)
    assert dispatch(100).published == depth
    assert dispatch(100).is_throttled
    assert count_unpublished() == 3

    consume(empty_broker, 3)
    assert dispatch(100).is_throttled, "the queue is still more than half full"
    consume(empty_broker, 1)
    assert dispatch(100).published == 3
    assert (len(get_queued_job_ids(empty_broker)), count_unpublished()) == (6, 0)


def test_backlog_does_not_delay_other_tenants_when_a_throttled_dispatcher_resumes(
    depth: int, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    add_wake_ups(uuid.uuid4(), 500)
    dispatch(100)
    job = ExportFactory.create(destination=recipient.destination)
    assert dispatch(100).is_throttled

    consume(empty_broker, 4)
    dispatch(100)

    assert job.id in get_queued_job_ids(empty_broker)[depth - 4 :][:2]


def test_concurrent_dispatchers_publish_each_message_once(
    recipient: Recipient, empty_broker: redis.Redis, local_worker: LocalWorker
) -> None:
    add_wake_ups(uuid.UUID(int=1), 200)
    add_wake_ups(uuid.UUID(int=2), 3)
    job = ExportFactory.create(destination=recipient.destination)

    def drain_outbox() -> int:
        published = 0
        while (result := dispatch(20).published) or count_unpublished():
            published += result
        return published

    with paused_at("dispatch.publish.before") as first:
        dispatchers = [local_worker.call(drain_outbox, using="dispatcher") for _ in range(3)]
        first.wait()  # One dispatcher holds its row locks while the others continue.
        first.resume()
        assert sum(each.result() for each in dispatchers) == 204

    published = get_queued_job_ids(empty_broker)
    assert len(published) == len(set(published)) == 204
    assert job.id in published[:80]  # Within the first few batches.


def test_message_is_dispatched_even_if_it_has_no_tenant(recipient: Recipient, empty_broker: redis.Redis) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with connection.cursor() as cursor:
        cursor.execute("UPDATE outbox SET tenant_id = DEFAULT")
    assert dispatch(1).published == 1
    assert get_queued_job_ids(empty_broker) == [job.id]


def test_every_outbox_insert_sets_the_tenant_and_the_destination(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    assert OutboxMessage.objects.get(job_id=job.id).tenant_id == recipient.tenant.id
    assert OutboxMessage.objects.get(job_id=job.id).destination_id == recipient.destination.id
    statements = {name: s.text for name, s in STATEMENTS.items() if "INTO outbox" in s.text}
    assert len(statements) == 6
    for name, text in statements.items():
        assert "INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)" in text, name


def test_dispatcher_reads_few_rows_even_if_the_outbox_is_large(recipient: Recipient) -> None:
    add_wake_ups(uuid.uuid4())
    add_wake_ups(uuid.uuid4(), published="2020-01-01")
    ExportFactory.create(destination=recipient.destination)
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE outbox")
        explain = f"EXPLAIN (ANALYZE, FORMAT JSON) {STATEMENTS['take_outbox'].text}"
        cursor.execute(explain, make_parameters("take_outbox", batch=20, after_tenant=uuid.UUID(int=0)))
        ((plan,),) = cursor.fetchall()
    scans = [node for node in flatten_plan(plan[0]["Plan"]) if node.get("Relation Name") == "outbox"]
    assert {node["Node Type"] for node in scans} <= {"Index Scan", "Index Only Scan"}
    assert {node["Index Name"] for node in scans} == {"ix_x_outbox_unpublished"}
    assert sum(node["Actual Rows"] * node["Actual Loops"] for node in scans) < 50


def flatten_plan(plan: dict[str, Any]) -> list[dict[str, Any]]:
    """Return all nodes of a query plan in preorder."""
    return [plan, *(node for child in plan.get("Plans", []) for node in flatten_plan(child))]
