-- Transition: none; writes a new wake-up for queued exports whose last wake-up may have been lost (I5).
-- Guard: the job is Queued, has no open hold, and was last woken over sweep_after_seconds ago. The clock is read in a
-- subquery, so that the comparison can be an index condition.
-- Locks: up to `batch` jobs FOR NO KEY UPDATE. Locked jobs are left for the next sweep.
-- Role: exports_worker
-- Returns: one row per wake-up: the job's ID.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH due AS (
    SELECT j.id FROM export_jobs j
    WHERE j.status = 'Queued'
      AND j.woken_at < (SELECT clock_timestamp() - make_interval(secs => %(sweep_after_seconds)s::float8))
      AND NOT EXISTS (
          SELECT FROM exports_holds_on(j.id, j.version, j.destination_id, j.tenant_id))
    ORDER BY j.woken_at
    LIMIT %(batch)s::int
    FOR NO KEY UPDATE SKIP LOCKED),
swept AS (
    UPDATE export_jobs j
    SET woken_at = clock_timestamp(), sweep_count = j.sweep_count + 1
    FROM due
    WHERE j.id = due.id AND j.status || '' = 'Queued'
    RETURNING j.id, j.tenant_id, j.destination_id)
INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp() FROM swept
RETURNING job_id;
