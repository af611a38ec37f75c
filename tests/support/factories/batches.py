"""Insert thousands of exports with set-based SQL, for volume tests where `ExportFactory` would be too slow."""

from enum import Enum, auto
from typing import Any
from uuid import UUID

import factory
from django.db import connections, transaction
from factory.base import Factory

from exports.conf import get_settings
from exports.models import Destination
from tests.support.constants import CONTENT, SHA256
from tests.support.factories.destinations import DestinationFactory


class BatchState(Enum):
    """The state of the exports in a batch."""

    QUEUED = auto()
    RUNNING = auto()
    STOP_REQUESTED = auto()
    LAST_ATTEMPT = auto()
    ABOUT_TO_PUBLISH = auto()
    PUBLISHED = auto()


INSERT_QUEUED = """
WITH batch AS (SELECT gen_random_uuid() AS id, gen_random_uuid()::text AS key FROM generate_series(1, %(count)s)),
delivery AS (
    INSERT INTO deliveries (tenant_id, delivery_key, original_job_id)
    SELECT %(tenant)s, key, id FROM batch)
INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, delivery_key, created_by, woken_at)
SELECT id, %(tenant)s, 'Queued', 1, %(destination)s, key, 'user:many', now() - interval '2 hours' FROM batch
RETURNING id, 'contacts-' || delivery_key || '.csv'
"""


INSERT_CLAIMED = """
CREATE TEMPORARY TABLE batch ON COMMIT DROP AS
SELECT gen_random_uuid() AS id, gen_random_uuid() AS attempt_id, gen_random_uuid() AS request_id,
       gen_random_uuid()::text AS delivery_key
FROM generate_series(1, %(count)s);

INSERT INTO deliveries (tenant_id, delivery_key, original_job_id) SELECT %(tenant)s, delivery_key, id FROM batch;

INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by,
                         lease_expires_at, stop_request_id, expected_file_name, expected_file_bytes,
                         expected_file_sha256, delivery_authorized_at, woken_at, delivery_key, created_by)
SELECT id, %(tenant)s, CASE WHEN %(delivering)s THEN 'Delivering' ELSE 'Running' END, 1, %(destination)s, attempt_id,
       %(attempts)s, 'worker:test', clock_timestamp() - make_interval(secs => %(expired_seconds)s),
       CASE WHEN %(stopped)s THEN request_id END,
       CASE WHEN %(delivering)s THEN 'contacts-' || delivery_key || '.csv' END,
       CASE WHEN %(delivering)s THEN %(file_bytes)s END, CASE WHEN %(delivering)s THEN %(sha256)s END,
       CASE WHEN %(delivering)s THEN clock_timestamp() END, clock_timestamp(), delivery_key, 'client:crm'
FROM batch;

INSERT INTO creation_requests (job_id, tenant_id, requested_by, destination_id)
SELECT id, %(tenant)s, 'client:crm', %(destination)s FROM batch;

INSERT INTO outbox (message_id, kind, job_id, created_at, published_at)
SELECT gen_random_uuid(), 'ExportReady', id, clock_timestamp(), clock_timestamp() FROM batch;

INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, detail, recorded_at)
SELECT id, earlier.attempt_id, kind.word, 1, NULL, clock_timestamp()
FROM batch
CROSS JOIN LATERAL (SELECT gen_random_uuid() AS attempt_id, batch.id AS of_each
                    FROM generate_series(2, %(attempts)s)) earlier
CROSS JOIN (VALUES (1, 'Claimed'), (2, 'RequeuedByRecovery')) kind (nth, word)
ORDER BY id, earlier.attempt_id, kind.nth;

INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, worker_id, contract_id, recorded_at)
SELECT id, attempt_id, 'Claimed', 1, 'worker:test', %(contract)s, clock_timestamp() FROM batch;

INSERT INTO cancellation_requests (tenant_id, id, job_id, requested_by, outcome, found_status, found_attempt_id,
                                   found_attempt_count)
SELECT %(tenant)s, request_id, id, 'user:ann', 'StopRequested', 'Running', attempt_id, %(attempts)s
FROM batch WHERE %(stopped)s;

INSERT INTO export_attempt_events (job_id, attempt_id, kind, detail, recorded_at)
SELECT j.id, j.attempt_id, 'DeliveryAuthorized', j.expected_file_name, j.delivery_authorized_at
FROM batch JOIN export_jobs j USING (id) WHERE %(delivering)s;
"""

INSERT_ABOUT_TO_PUBLISH = """
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
SELECT id, attempt_id, 'DeliveryEvidence', 'worker:test',
       '{"kind":"about_to_publish","files":[{"temporary":".part","final":"contacts-' || delivery_key
       || '.csv","before":{"found":"absent"}}]}', clock_timestamp()
FROM batch
"""
INSERT_PUBLISHED = """
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
SELECT id, attempt_id, 'DeliveryEvidence', 'worker:test',
       '{"kind":"published","files":[{"final":"contacts-' || delivery_key || '.csv","response":{"reply":"accepted"},'
       '"after":{"found":"present","size":' || %(file_bytes)s || '}}]}', clock_timestamp()
FROM batch
"""


class ExportBatchFactory(Factory[list[tuple[UUID, str]]]):
    """Creates `count` exports in the given `state`, and returns the ID and file name of each export.

    Queued exports get a wake-up message that is two hours old. Exports in other states get a lease that
    expired `expired_seconds` ago.
    """

    class Meta:
        model = list

    destination = factory.SubFactory(DestinationFactory, approved=True)
    state = BatchState.QUEUED
    expired_seconds = 5.0

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> list[tuple[UUID, str]]:
        return _insert_batch(**values)


def _insert_batch(
    destination: Destination, state: BatchState, count: int, expired_seconds: float
) -> list[tuple[UUID, str]]:
    params: dict[str, Any] = {
        "count": count,
        "tenant": destination.tenant_id,
        "destination": destination.id,
        "contract": destination.active_contract_id,
        "delivering": state in {BatchState.ABOUT_TO_PUBLISH, BatchState.PUBLISHED},
        "stopped": state is BatchState.STOP_REQUESTED,
        "attempts": get_settings().max_attempts if state is BatchState.LAST_ATTEMPT else 1,
        "expired_seconds": expired_seconds,
        "file_bytes": len(CONTENT),
        "sha256": SHA256,
    }
    with transaction.atomic(), connections["default"].cursor() as cursor:
        if state is BatchState.QUEUED:
            cursor.execute(INSERT_QUEUED, params)
            return list(cursor.fetchall())
        for statement in filter(str.strip, INSERT_CLAIMED.split(";")):
            cursor.execute(statement, params)
        if params["delivering"]:
            cursor.execute(INSERT_ABOUT_TO_PUBLISH)
        if state is BatchState.PUBLISHED:
            cursor.execute(INSERT_PUBLISHED, params)
        cursor.execute("SELECT id, 'contacts-' || delivery_key || '.csv' FROM batch")
        return list(cursor.fetchall())
