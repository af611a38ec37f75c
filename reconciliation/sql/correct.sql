-- Transition: Completed ↔ Failed, with the attempt's one Corrected event.
-- Guard: the tenant's job has recorded_status in this attempt; the status changes; no evidence has arrived since it was
-- evaluated; the user did not reconcile this attempt, unless allow_same_user is set.
-- Locks: the job's row. The guard includes events committed during the wait for the lock.
-- Role: exports_reconciler
-- Returns: one row: the attempt's ID; no row if the guard fails.
WITH locked AS MATERIALIZED (
    SELECT id, status, attempt_id, delivery_authorized_at
    FROM export_jobs
    WHERE id = %(job_id)s::uuid AND tenant_id = %(tenant_id)s::uuid
    FOR NO KEY UPDATE),
evaluated AS MATERIALIZED (
    SELECT id
    FROM locked
    WHERE status = %(recorded_status)s::text AND status IN ('Completed', 'Failed')
      AND attempt_id = %(attempt_id)s::uuid AND delivery_authorized_at IS NOT NULL
      AND %(corrected_status)s::text IN ('Completed', 'Failed')
      AND %(corrected_status)s::text <> %(recorded_status)s::text
      AND %(evidence_count)s::int = (
              SELECT count(*) FROM exports_history(id, attempt_id) WHERE kind = 'DeliveryEvidence')
      AND (%(allow_same_user)s::boolean OR NOT EXISTS (
              SELECT FROM exports_history(id, attempt_id)
              WHERE kind = 'Reconciled' AND observed_by = %(corrected_by)s::text))),
corrected AS (
    UPDATE export_jobs j
    SET status = %(corrected_status)s::text,
        failure_reason = CASE WHEN %(corrected_status)s::text = 'Failed' THEN %(failure_reason)s::text END
    FROM evaluated
    WHERE j.id = evaluated.id
    RETURNING j.id, j.attempt_id, j.status)
INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, outcome, evidence_ref, explanation,
                                   evidence_conclusion, is_self_approved, detail, recorded_at)
SELECT id, attempt_id, 'Corrected', %(corrected_by)s::text, status, %(evidence_ref)s::text, %(reason)s::text,
       %(evidence_conclusion)s::text, %(is_self_approved)s::boolean,
       %(recorded_status)s::text || ' to ' || status || ': ' || %(evidence_ref)s::text || '; ' || %(reason)s::text,
       clock_timestamp()
FROM corrected
RETURNING attempt_id;
