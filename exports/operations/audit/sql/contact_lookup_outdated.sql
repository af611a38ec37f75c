-- Invariant: I15
-- Violation: a contact is not indexed by exactly its hashes, or a deleted contact still has search terms.
SELECT c.tenant_id, 'has an outdated lookup for contact ' || c.id
FROM contacts c LEFT JOIN contact_lookups l ON l.contact_id = c.id
WHERE coalesce(l.hashes, '{}') <> exports_lookup_hashes(c)
   OR (c.external_id IS NULL AND l.search_terms IS NOT NULL);
