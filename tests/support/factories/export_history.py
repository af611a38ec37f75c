"""Inserts a large number of exports into the database, for tests of query plans."""

import uuid
from typing import LiteralString

import psycopg
from psycopg import sql

TENANT = uuid.UUID(int=1)
DESTINATION = uuid.UUID(int=3)
CONTRACT = uuid.UUID(int=4)

JOBS: LiteralString = """
    INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by,
        lease_expires_at, expected_file_name, expected_file_bytes, expected_file_sha256, delivery_authorized_at,
        woken_at, delivery_key, created_by, created_at)
    SELECT id, %(tenant)s, %(status)s, 1, %(destination)s, CASE WHEN claimed THEN gen_random_uuid() END, claimed::int,
           CASE WHEN claimed THEN 'bench:1:abcdef' END,
           CASE WHEN %(status)s = 'Running' THEN at + interval '1 minute' END,
           CASE WHEN done THEN 'contacts-' || id || '.csv' END, CASE WHEN done THEN 6400 END,
           CASE WHEN done THEN sha256(id::text::bytea) END, CASE WHEN done THEN at END,
           at, replace(id::text, '-', ''), 'client:bench', at
    FROM (SELECT gen_random_uuid() AS id, %(status)s <> 'Queued' AS claimed, %(status)s = 'Completed' AS done,
                 clock_timestamp() - interval {age} + n * interval '10 milliseconds' AS at
          FROM generate_series(1, %(count)s) n) made"""
DELIVERIES: LiteralString = """
    INSERT INTO deliveries (tenant_id, delivery_key, original_job_id) SELECT tenant_id, delivery_key, id
    FROM export_jobs"""
CLAIMS: LiteralString = """
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, worker_id, contract_id, recorded_at)
    SELECT id, attempt_id, 'Claimed', 1, claimed_by, %s, created_at FROM export_jobs WHERE attempt_id IS NOT NULL"""


def fill_jobs(owner: psycopg.Connection, *, finished: int, stale: int, expired: int) -> None:
    """Insert completed exports, stale queued exports, and running exports whose leases have expired.

    Triggers must be disabled on the connection.
    """
    owner.execute("INSERT INTO tenants (id, slug, name, is_active) VALUES (%s, 'history', 'History', true)", [TENANT])
    owner.execute(
        "INSERT INTO destinations (id, tenant_id, name, kind, is_enabled) VALUES (%s, %s, 'partner', 'sftp', true)",
        [DESTINATION, TENANT],
    )
    for status, count, age in (
        ("Completed", finished, "7 days"),
        ("Queued", stale, "2 days"),
        ("Running", expired, "1 day"),
    ):
        values = {"tenant": TENANT, "destination": DESTINATION, "status": status, "count": count}
        owner.execute(sql.SQL(JOBS).format(age=age), values)
    owner.execute(DELIVERIES)
    owner.execute(CLAIMS, [CONTRACT])
