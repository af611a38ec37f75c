-- Transition: OutcomeUnknown → Completed or Failed (NotDelivered), with the attempt's one Reconciled event.
-- Guard: the tenant's job is OutcomeUnknown in this attempt, and no evidence has arrived since it was evaluated.
-- Locks: the job's row. The guard includes events committed during the wait for the lock.
-- Role: exports_reconciler
-- Returns: one row: the attempt's ID; no row if the guard fails.
WITH locked AS MATERIALIZED (
    SELECT id, status, attempt_id
    FROM export_jobs
    WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid
    FOR NO KEY UPDATE),
evaluated AS MATERIALIZED (
    SELECT id
    FROM locked
    WHERE status = 'OutcomeUnknown' AND attempt_id = %(attempt_id)s::uuid
      AND %(resolution)s::text IN ('Completed', 'Failed')
      AND %(evidence_count)s::int = (
              SELECT count(*) FROM exports_history(id, attempt_id) WHERE kind = 'DeliveryEvidence')),
reconciled AS (
    UPDATE export_jobs j
    SET status = %(resolution)s::text,
        failure_reason = CASE WHEN %(resolution)s::text = 'Failed' THEN 'NotDelivered' END
    FROM evaluated
    WHERE j.id = evaluated.id
    RETURNING j.id, j.attempt_id, j.status)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, outcome, evidence_ref, explanation,
                                   evidence_conclusion, justification, detail, recorded_at)
SELECT id, attempt_id, 'Reconciled', %(reconciled_by)s::text, status, %(evidence_ref)s::text, %(reason)s::text,
       %(evidence_conclusion)s::text, %(justification)s::text,
       status || ': ' || %(evidence_ref)s::text || '; ' || %(reason)s::text, clock_timestamp()
FROM reconciled
RETURNING attempt_id;
