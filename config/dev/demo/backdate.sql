-- Spreads delivered demo exports over past days, one per partner and day. Changes timestamps only.
-- Only the schema owner can run this statement, and it is not part of the production image.
WITH shifts AS (
    SELECT id, destination_id,
           interval '1 day' * (row_number() OVER newest_first - 1)
           + interval '197 minutes' * dense_rank() OVER (ORDER BY destination_id) AS age
    FROM export_jobs
    WHERE id = ANY(%(ids)s::uuid[]) AND status = 'Completed'
    WINDOW newest_first AS (PARTITION BY destination_id ORDER BY expected_file_name DESC)
), events AS (
    UPDATE export_attempt_events e SET recorded_at = recorded_at - age FROM shifts s WHERE e.job_id = s.id
), requests AS (
    UPDATE creation_requests r SET recorded_at = recorded_at - age FROM shifts s WHERE r.job_id = s.id
), files AS (
    UPDATE authorized_files f
    SET counts = counts || jsonb_build_object('imported_at', (counts ->> 'imported_at')::timestamptz - age)
    FROM shifts s WHERE f.job_id = s.id
), contracts AS (
    UPDATE destination_contracts SET created_at = created_at - interval '1 day' * %(days)s
    WHERE destination_id IN (SELECT destination_id FROM shifts)
    RETURNING id
), approvals AS (
    UPDATE contract_decisions SET decided_at = decided_at - interval '1 day' * %(days)s
    WHERE contract_id IN (SELECT id FROM contracts)
)
UPDATE export_jobs j
SET created_at = created_at - age, woken_at = woken_at - age, delivery_authorized_at = delivery_authorized_at - age
FROM shifts s WHERE j.id = s.id;
