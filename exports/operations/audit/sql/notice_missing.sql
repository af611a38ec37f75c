-- Invariant: I14
-- Violation: a processed privacy request has no notice for an export that may have delivered one of its contacts.
SELECT DISTINCT j.id, 'has no notice for privacy request ' || r.id
FROM privacy_requests r
CROSS JOIN unnest(r.contact_ids) contact (id)
JOIN (SELECT attempt_id, part, members || ''::bytea AS decompressed FROM exported_contacts OFFSET 0) c
  ON c.part = contact.id >> 16 AND get_bit(c.decompressed, contact.id & 65535) = 1
JOIN export_jobs j ON j.attempt_id = c.attempt_id AND j.status IN ('Delivering', 'Completed', 'OutcomeUnknown')
WHERE r.lifted_at IS NULL AND r.process_at IS NULL
  AND NOT EXISTS (SELECT FROM privacy_notices n WHERE n.request_id = r.id AND j.id = ANY (n.export_ids));
