-- Transition: (new) → Queued, with its delivery key, its creation request and its first wake-up (I2, I5).
-- A future start time or a cancellation window adds a hold, whose end wakes the export again.
-- Guard: none; a duplicate ID or delivery key raises a unique violation.
-- Locks: only unique index entries.
-- Role: exports_api
-- Returns: one row: the job's ID.
WITH delivery AS (
    INSERT INTO deliveries (tenant_id, delivery_key, original_job_id)
    VALUES (%(tenant_id)s::uuid, %(delivery_key)s::text, %(job_id)s::uuid)),
request AS (
    INSERT INTO creation_requests (job_id, tenant_id, requested_by, destination_id, selection_id, not_before, web_request_id,
                                   name, column_values, counted_rows)
    VALUES (%(job_id)s::uuid, %(tenant_id)s::uuid, %(created_by)s::text, %(destination_id)s::uuid,
            %(selection_id)s::uuid, %(not_before)s::timestamptz, %(web_request_id)s::text,
            %(name)s::text, %(column_values)s::jsonb, %(counted_rows)s::bigint)),
delay AS (
    INSERT INTO holds (id, tenant_id, job_id, cause, reason, created_by, until)
    SELECT gen_random_uuid(), %(tenant_id)s::uuid, %(job_id)s::uuid, 'Delayed', 'Waiting for its start time.',
           %(created_by)s::text,
           greatest(%(not_before)s::timestamptz, clock_timestamp() + make_interval(secs => %(window_seconds)s::int))
    WHERE %(window_seconds)s::int > 0 OR %(not_before)s::timestamptz > clock_timestamp()),
created AS (
    INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, delivery_key, created_by, woken_at)
    VALUES (%(job_id)s::uuid, %(tenant_id)s::uuid, 'Queued', 1, %(destination_id)s::uuid, %(delivery_key)s::text,
            %(created_by)s::text, clock_timestamp())
    RETURNING id, tenant_id, destination_id)
INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp() FROM created
RETURNING job_id;
