-- Transition: none; changes a queued export's destination, increments its version, and writes a record and a wake-up.
-- The new destination's cancellation window adds a hold, whose end wakes the export again.
-- Guard: the tenant's job is Queued at the expected version and is not a replacement; it has no values that were
-- entered for its partner's columns; the new destination is enabled and belongs to the tenant.
-- Locks: the job's row.
-- Role: exports_api
-- Returns: one row: the new version; no row if the guard fails.
WITH target AS (
    SELECT id FROM destinations
    WHERE id = %(destination_id)s::uuid AND tenant_id = %(tenant_id)s::uuid AND is_enabled),
before AS (
    SELECT id, destination_id, status, version, replaces_job_id
    FROM export_jobs
    WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid
    FOR NO KEY UPDATE),
changed AS (
    UPDATE export_jobs j
    SET destination_id = target.id, version = j.version + 1, woken_at = clock_timestamp()
    FROM target, before
    WHERE j.id = before.id AND before.status = 'Queued' AND before.version = %(expected_version)s::int
      AND before.replaces_job_id IS NULL
      AND NOT EXISTS (SELECT FROM creation_requests c WHERE c.job_id = before.id AND c.column_values <> '{}')
    RETURNING j.id, j.tenant_id, j.version, j.destination_id, before.destination_id AS from_destination_id),
delay AS (
    INSERT INTO holds (id, tenant_id, job_id, cause, reason, created_by, until)
    SELECT gen_random_uuid(), tenant_id, id, 'Delayed', 'Waiting for its start time.', %(changed_by)s::text,
           clock_timestamp() + make_interval(secs => %(window_seconds)s::int)
    FROM changed
    WHERE %(window_seconds)s::int > 0),
woken AS (
    INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
    SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp() FROM changed)
INSERT INTO terms_changes (job_id, version, from_destination_id, to_destination_id, changed_by, reason)
SELECT id, version, from_destination_id, destination_id, %(changed_by)s::text, %(reason)s::text FROM changed
RETURNING version;
