-- Transition: none; locks and reads the job, so that the caller can decide a cancellation's outcome.
-- Guard: the job belongs to the tenant.
-- Locks: the job's row FOR NO KEY UPDATE: blocks every writer of the row, but not the insert of evidence.
-- Role: exports_api
-- Returns: one row: every column of the job; no row if the tenant has no such job.
SELECT id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by, lease_expires_at,
       stop_request_id, cancellation_request_id, expected_file_name, expected_file_bytes, expected_file_sha256,
       delivery_authorized_at, woken_at, failure_reason, delivery_key, replaces_job_id, created_by,
       replacement_reason, overwrite_agreement_ref, sweep_count, created_at
FROM export_jobs
WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid
FOR NO KEY UPDATE;
