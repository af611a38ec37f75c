-- Invariant: I15
-- Violation: a contact has one of a privacy request's IDs, or an entered email address, but is neither left out nor rejected.
SELECT DISTINCT r.id, 'does not leave out contact ' || c.id
FROM privacy_requests r
JOIN privacy_identifiers i ON i.request_id = r.id
JOIN (SELECT id, tenant_id, unnest(id_hash || email_hashes) AS hash FROM contacts) c
  ON c.hash = i.hash AND c.tenant_id = r.tenant_id
WHERE r.lifted_at IS NULL
  AND (i.kind = 'id' OR i.kind = 'email' AND i.source = 0)
  AND NOT EXISTS (SELECT FROM privacy_links l
                  WHERE (l.request_id, l.contact_id) = (r.id, c.id) AND (l.excluded_at IS NOT NULL OR l.state = 'Rejected'));
