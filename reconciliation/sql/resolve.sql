-- Transition: Delivering → Completed, OutcomeUnknown or Failed by takeover, from evidence, with its ResolvedByRecovery event.
-- Guard: this attempt, lease still expired: a renewal during the look at the partner prevents it. Failed (NotDelivered)
-- only if no record says that the attempt was about to publish.
-- Locks: the job's row; what is committed while it is waited for counts.
-- Role: exports_worker
-- Returns: one row: the attempt's id; no row when the attempt renewed, moved on, or may have published.
WITH locked AS MATERIALIZED (
    SELECT id, status, attempt_id, lease_expires_at FROM export_jobs WHERE id = %(job_id)s::uuid FOR NO KEY UPDATE),
judged AS MATERIALIZED (
    SELECT id
    FROM locked
    WHERE status = 'Delivering' AND attempt_id = %(expired_attempt_id)s::uuid AND lease_expires_at < clock_timestamp()
      AND (%(resolution)s::text IN ('Completed', 'OutcomeUnknown')
           OR (%(resolution)s::text = 'Failed' AND NOT exports_about_to_publish(id, attempt_id)))),
resolved AS (
    UPDATE export_jobs j
    SET status = %(resolution)s::text, lease_expires_at = NULL,
        failure_reason = CASE WHEN %(resolution)s::text = 'Failed' THEN 'NotDelivered' END
    FROM judged
    WHERE j.id = judged.id
    RETURNING j.id, j.attempt_id, j.status)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
SELECT id, attempt_id, 'ResolvedByRecovery', %(recovery_run_id)s::text,
       status || ': ' || %(evidence_summary)s::text, clock_timestamp()
FROM resolved
RETURNING attempt_id;
