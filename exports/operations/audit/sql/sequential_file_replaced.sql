-- Invariant: I12
-- Violation: a replacement was authorized under a contract for deltas or reusable names.
SELECT j.id, 'replaces ' || j.replaces_job_id || ' at a sequential destination'
FROM export_jobs j
WHERE j.replaces_job_id IS NOT NULL AND j.delivery_authorized_at IS NOT NULL
  AND (exports_claimed_contract(j.id, j.attempt_id)).is_sequential;
