-- Transition: Queued → Rejected, with the policy's reasons.
-- Guard: the job is still Queued at the version that the policy evaluated.
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the job's ID; no row if the guard fails.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH rejected AS (
    UPDATE export_jobs
    SET status = 'Rejected'
    WHERE id = %(job_id)s::uuid AND status || '' = 'Queued' AND version = %(checked_version)s::int
    RETURNING id, version)
INSERT INTO export_rejections (job_id, version, reasons)
SELECT id, version, %(reasons)s::jsonb FROM rejected
RETURNING job_id;
