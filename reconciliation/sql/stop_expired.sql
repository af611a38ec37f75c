-- Transition: Running → Stopped by takeover, with its StoppedByRecovery event.
-- Guard: the attempt owns the job, its lease has expired, and the job has a stop request.
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row if the guard fails.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH stopped AS (
    UPDATE export_jobs
    SET status = 'Stopped', lease_expires_at = NULL
    WHERE id = %(job_id)s::uuid AND status || '' = 'Running' AND attempt_id = %(expired_attempt_id)s::uuid
      AND stop_request_id IS NOT NULL
      AND lease_expires_at < clock_timestamp()
    RETURNING id, attempt_id)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, recorded_at)
SELECT id, attempt_id, 'StoppedByRecovery', %(recovery_run_id)s::text, clock_timestamp() FROM stopped
RETURNING attempt_id;
