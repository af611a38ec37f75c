-- Transition: Delivering → Completed, OutcomeUnknown or Failed by takeover, with a ResolvedByRecovery event.
-- Guard: the attempt's lease is still expired. Failed (NotDelivered) also requires that the attempt never recorded its
-- intent to publish.
-- Locks: the job's row. The guard includes events committed during the wait for the lock.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row if the guard fails.
WITH locked AS MATERIALIZED (
    SELECT id, status, attempt_id, lease_expires_at FROM export_jobs WHERE id = %(job_id)s::uuid FOR NO KEY UPDATE),
evaluated AS MATERIALIZED (
    SELECT id
    FROM locked
    WHERE status = 'Delivering' AND attempt_id = %(expired_attempt_id)s::uuid AND lease_expires_at < clock_timestamp()
      AND (%(resolution)s::text IN ('Completed', 'OutcomeUnknown')
           OR (%(resolution)s::text = 'Failed' AND NOT exports_about_to_publish(id, attempt_id)))),
resolved AS (
    UPDATE export_jobs j
    SET status = %(resolution)s::text, lease_expires_at = NULL,
        failure_reason = CASE WHEN %(resolution)s::text = 'Failed' THEN 'NotDelivered' END
    FROM evaluated
    WHERE j.id = evaluated.id
    RETURNING j.id, j.attempt_id, j.status)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, outcome, explanation, detail, recorded_at)
SELECT id, attempt_id, 'ResolvedByRecovery', %(recovery_run_id)s::text, status, %(evidence_summary)s::text,
       status || ': ' || %(evidence_summary)s::text, clock_timestamp()
FROM resolved
RETURNING attempt_id;
