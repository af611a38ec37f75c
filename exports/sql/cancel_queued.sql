-- Transition: Queued → Canceled; the same transaction must record the cancellation request.
-- Guard: the tenant's job is Queued. The caller has checked this under the lock, so it is defense in depth.
-- Locks: the job's row, already locked by the caller.
-- Role: exports_api
-- Returns: one row: the job's ID.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
UPDATE export_jobs
SET status = 'Canceled', cancellation_request_id = %(request_id)s::uuid
WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid AND status || '' = 'Queued'
RETURNING id;
