-- Invariant: I11
-- Violation: a file was authorized while one of its contacts was suppressed (allowing a minute for the request's commit).
SELECT DISTINCT j.id, 'contains contact ' || contact.id || ' despite privacy request ' || r.id
FROM privacy_requests r
CROSS JOIN unnest(r.contact_ids) contact (id)
JOIN (SELECT attempt_id, part, members || ''::bytea AS decompressed FROM exported_contacts OFFSET 0) c
  ON c.part = contact.id >> 16 AND get_bit(c.decompressed, contact.id & 65535) = 1
JOIN export_jobs j ON j.attempt_id = c.attempt_id
WHERE j.delivery_authorized_at BETWEEN r.created_at + interval '1 minute' AND coalesce(r.lifted_at, 'infinity');
