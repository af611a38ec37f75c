-- Transition: none; records the first stop request, which prevents delivery authorization.
-- Guard: the tenant's job is Running and has no stop request (defense in depth; the caller holds the lock).
-- Locks: the job's row, already locked by the caller.
-- Role: exports_api
-- Returns: one row: the job's ID.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
UPDATE export_jobs
SET stop_request_id = %(request_id)s::uuid
WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid AND status || '' = 'Running' AND stop_request_id IS NULL
RETURNING id;
