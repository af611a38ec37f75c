-- Transition: none; extends an attempt's lease.
-- Guard: the attempt owns the job, which is Running or Delivering. An expired lease can still be renewed, because only
-- a takeover ends ownership (I3).
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row when the attempt has lost the job.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
UPDATE export_jobs
SET lease_expires_at = clock_timestamp() + make_interval(secs => %(lease_seconds)s::float8)
WHERE id = %(job_id)s::uuid AND attempt_id = %(attempt_id)s::uuid AND status || '' IN ('Running', 'Delivering')
RETURNING attempt_id;
