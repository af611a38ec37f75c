-- Transition: Running → Failed (AttemptsExhausted) by takeover, with its event.
-- Guard: the attempt's lease has expired; no stop request; no attempts are left. Released attempts do not count until
-- the total reaches ten times max_attempts.
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row if the guard fails.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH before AS (
    SELECT id, lease_expires_at FROM export_jobs WHERE id = %(job_id)s::uuid FOR NO KEY UPDATE),
exhausted AS (
    UPDATE export_jobs j
    SET status = 'Failed', failure_reason = 'AttemptsExhausted', lease_expires_at = NULL
    FROM before
    WHERE j.id = before.id AND j.status || '' = 'Running' AND j.attempt_id = %(expired_attempt_id)s::uuid
      AND j.stop_request_id IS NULL
      AND before.lease_expires_at < clock_timestamp()
      AND (j.attempt_count >= 10 * %(max_attempts)s::int
           OR j.attempt_count - (before.lease_expires_at = 'epoch')::int - (
                  SELECT count(*) FROM export_attempt_events e
                  WHERE e.job_id = j.id AND e.kind = 'RequeuedByRecovery' AND e.detail = 'returned')
              >= %(max_attempts)s::int)
    RETURNING j.id, j.attempt_id)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, recorded_at)
SELECT id, attempt_id, 'AttemptsExhausted', %(recovery_run_id)s::text, clock_timestamp() FROM exhausted
RETURNING attempt_id;
