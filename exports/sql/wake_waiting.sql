-- Transition: none; wakes a destination's queued exports after a hold ends or a slot becomes free (I5).
-- Guard: the job is Queued, was last woken before woken_before, and has no open hold other than Full.
-- Locks: up to `batch` jobs FOR NO KEY UPDATE. Locked jobs are left for the next run.
-- Role: exports_worker
-- Returns: one row per wake-up: the job's ID.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH due AS (
    SELECT j.id FROM export_jobs j
    WHERE j.status = 'Queued' AND j.destination_id = %(destination_id)s::uuid
      AND j.woken_at < %(woken_before)s::timestamptz
      AND (%(job_id)s::uuid IS NULL OR j.id = %(job_id)s::uuid)
      AND NOT EXISTS (
          SELECT FROM exports_holds_on(j.id, j.version, j.destination_id, j.tenant_id) WHERE cause <> 'Full')
    ORDER BY j.woken_at
    LIMIT %(batch)s::int
    FOR NO KEY UPDATE SKIP LOCKED),
woken AS (
    UPDATE export_jobs j
    SET woken_at = clock_timestamp()
    FROM due
    WHERE j.id = due.id AND j.status || '' = 'Queued'
    RETURNING j.id, j.tenant_id, j.destination_id)
INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp() FROM woken
RETURNING job_id;
