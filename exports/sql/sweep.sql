-- Transition: nothing; a queued export whose last wake-up is old gets a new one (I5).
-- Guard: still Queued, last woken longer ago than the bound, and under no open hold: whatever ends one wakes. The
-- clock is read once for the batch: so the index is read only as far as the bound, and not over all that is queued.
-- Locks: at most the batch's rows FOR NO KEY UPDATE: evidence neither waits nor keeps a row from being swept;
-- those held by others are left to the next sweep.
-- Role: exports_worker
-- Returns: one row per wake-up: the job's id.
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
    RETURNING j.id, j.tenant_id)
INSERT INTO outbox (message_id, kind, job_id, tenant_id, created_at)
SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, clock_timestamp() FROM swept
RETURNING job_id;
