-- Transition: Delivering → Completed, Failed or OutcomeUnknown, with its Finished event and optional evidence.
-- Guard: the attempt owns the job.
-- Locks: the job's row.
-- Role: exports_worker
-- Returns: one row: the attempt's ID; no row when the attempt no longer owns the job.
--
-- `status || ''` makes the planner find the row by ID, not by status. See "Planner hints" in exports/sql/__init__.py.
WITH finished AS (
    UPDATE export_jobs
    SET status = %(outcome)s::text, failure_reason = %(failure_reason)s::text, lease_expires_at = NULL
    WHERE id = %(job_id)s::uuid AND attempt_id = %(attempt_id)s::uuid AND status || '' = 'Delivering'
      AND %(outcome)s::text IN ('Completed', 'Failed', 'OutcomeUnknown')
    RETURNING id, attempt_id),
events AS (
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, worker_id, outcome, explanation, detail,
                                       recorded_at)
    SELECT id, attempt_id, kind, observed_by, worker_id, outcome, explanation, detail, clock_timestamp()
    FROM finished, (VALUES ('DeliveryEvidence', %(worker_id)s::text, NULL, NULL, NULL, %(evidence)s::text),
                           ('Finished', NULL, %(worker_id)s::text, %(outcome)s::text, %(explanation)s::text,
                            %(outcome)s::text || ': ' || %(explanation)s::text))
                   AS event (kind, observed_by, worker_id, outcome, explanation, detail)
    WHERE detail IS NOT NULL)
SELECT attempt_id FROM finished;
