-- Transition: none; releases the lease, so that recovery requeues the job without counting the attempt.
-- Guard: the attempt owns the job, which is still Running.
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row when the attempt no longer owns the job.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
UPDATE export_jobs
SET lease_expires_at = 'epoch'
WHERE id = %(job_id)s::uuid AND attempt_id = %(attempt_id)s::uuid AND status || '' = 'Running'
RETURNING attempt_id;
