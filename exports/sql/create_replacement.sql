-- Transition: (new) → Queued as the replacement of an original, carrying its delivery key (I8), selection (I11),
-- name and column values.
-- A cancellation window adds a hold, whose end wakes the export again.
-- Guard: the replaced job belongs to the tenant, is not itself a replacement, and is OutcomeUnknown or Failed without
-- having published a file.
-- Locks: the original FOR NO KEY UPDATE, which serializes with corrections but not with evidence; then the unique
-- index.
-- Role: exports_api
-- Returns: one row, the replacement's ID; no row when the original may not be replaced.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH original AS (
    SELECT id, tenant_id, destination_id, delivery_key
    FROM export_jobs
    WHERE tenant_id = %(tenant_id)s::uuid AND id = %(original_job_id)s::uuid AND replaces_job_id IS NULL
      AND (status || '' = 'OutcomeUnknown'
           OR (status || '' = 'Failed' AND failure_reason IN ('BuildFailed', 'AttemptsExhausted', 'NotDelivered')))
    FOR NO KEY UPDATE),
request AS (
    INSERT INTO creation_requests (job_id, tenant_id, requested_by, destination_id, replaces_job_id, web_request_id,
                                   selection_id, name, column_values, partner_deduplicates)
    SELECT %(job_id)s::uuid, original.tenant_id, %(created_by)s::text, original.destination_id, id, %(web_request_id)s::text,
           c.selection_id, coalesce(c.name, ''), coalesce(c.column_values, jsonb_build_object()),
           %(partner_deduplicates)s::boolean
    FROM original LEFT JOIN creation_requests c ON c.job_id = original.id),
delay AS (
    INSERT INTO holds (id, tenant_id, job_id, cause, reason, created_by, until)
    SELECT gen_random_uuid(), tenant_id, %(job_id)s::uuid, 'Delayed', 'Waiting for its start time.',
           %(created_by)s::text, clock_timestamp() + make_interval(secs => %(window_seconds)s::int)
    FROM original
    WHERE %(window_seconds)s::int > 0),
created AS (
    INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, delivery_key, replaces_job_id,
                             created_by, replacement_reason, overwrite_agreement_ref, woken_at)
    SELECT %(job_id)s::uuid, tenant_id, 'Queued', 1, destination_id, delivery_key, id, %(created_by)s::text,
           %(replacement_reason)s::text, %(overwrite_agreement_ref)s::text, clock_timestamp()
    FROM original
    RETURNING id, tenant_id, destination_id)
INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp() FROM created
RETURNING job_id;
