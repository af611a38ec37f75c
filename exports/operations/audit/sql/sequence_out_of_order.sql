-- Invariant: I12
-- Violation: a file at a sequential destination was authorized before the previous delivery had completed or been
-- fenced, or with a lower sequence number.
WITH delivery AS (
    SELECT j.id, j.attempt_id, j.delivery_authorized_at,
           lag(j.id) OVER sent AS previous_id, lag(j.attempt_id) OVER sent AS previous_attempt_id,
           n.period = lag(n.period) OVER sent AND n.number < lag(n.number) OVER sent AS has_lower_number
    FROM export_jobs j LEFT JOIN file_names n ON n.job_id = j.id
    WHERE j.delivery_authorized_at IS NOT NULL
      AND j.destination_id IN (SELECT destination_id FROM destination_contracts WHERE is_sequential)
    WINDOW sent AS (PARTITION BY j.destination_id ORDER BY j.delivery_authorized_at))
SELECT id, CASE WHEN has_lower_number THEN 'has a lower number than ' ELSE 'did not fence ' END || previous_id
FROM delivery
WHERE ((exports_claimed_contract(id, attempt_id)).is_sequential
       OR (exports_claimed_contract(previous_id, previous_attempt_id)).is_sequential)
  AND (has_lower_number OR exports_about_to_publish(previous_id, previous_attempt_id) AND NOT EXISTS (
      SELECT FROM exports_history(previous_id, previous_attempt_id) e
      WHERE e.recorded_at < delivery_authorized_at
        AND (e.kind = 'Finished' AND e.outcome = 'Completed'
             OR e.kind = 'DeliveryEvidence' AND exports_evidence(e.detail) ->> 'kind' = 'fenced')));
