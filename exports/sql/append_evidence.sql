-- Transition: none; appends delivery evidence, even if the attempt no longer owns the job (I6).
-- Guard: the attempt has claimed this job at some time.
-- Locks: only the foreign key's FOR KEY SHARE, which does not conflict with cancellations or takeovers.
-- Role: exports_worker, exports_acknowledger, exports_reconciler
-- Returns: one row: the event's ID; no row for an attempt this job never had.
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
SELECT claimed.job_id, claimed.attempt_id, 'DeliveryEvidence', %(observed_by)s::text, %(detail)s::text,
       clock_timestamp()
FROM export_attempt_events claimed
WHERE claimed.job_id = %(job_id)s::uuid AND claimed.attempt_id = %(attempt_id)s::uuid AND claimed.kind = 'Claimed'
RETURNING id;
