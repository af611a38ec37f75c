-- Invariant: I11
-- Violation: an erased contact has values, or has former identifiers although its erasure is complete.
SELECT r.id, 'left values of contact ' || c.id
FROM privacy_requests r
JOIN privacy_links l ON l.request_id = r.id AND l.state = 'Confirmed'
JOIN contacts c ON c.id = l.contact_id
WHERE r.kind = 'Erasure' AND r.lifted_at IS NULL
  AND (c.external_id IS NOT NULL OR c.originals || c.normalized <> '{}'
       OR r.erased_at IS NOT NULL AND EXISTS (SELECT FROM former_identifiers f WHERE f.contact_id = c.id));
