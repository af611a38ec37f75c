-- Invariant: I8
-- Violation: an export was authorized for delivery more than once.
SELECT job_id, 'was authorized for delivery ' || count(*) || ' times'
FROM export_attempt_events
WHERE kind = 'DeliveryAuthorized'
GROUP BY job_id
HAVING count(*) > 1;
