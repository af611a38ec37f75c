-- Invariant: I11
-- Violation: the stored matches of a postal list are not those of its entries and the contacts' hashes.
WITH expected AS (
    SELECT DISTINCT c.list_id, c.id AS contact_id
    FROM (SELECT l.id AS list_id, c.id,
                 unnest(CASE l.kind WHEN 'postal' THEN ARRAY[address_hash, building_hash, postal_hash]
                        ELSE near_hashes || ARRAY[full_name_hash # address_hash, name_hash # postal_hash] END) AS hash
          FROM lists l JOIN contacts c USING (tenant_id)
          WHERE l.kind IN ('postal', 'name_postal') AND c.external_id IS NOT NULL) c
    JOIN list_entries USING (list_id, hash))
SELECT list_id, CASE WHEN stored.list_id IS NULL THEN 'does not leave out' ELSE 'wrongly leaves out' END || ' contact ' || contact_id
FROM expected FULL JOIN list_matches stored USING (list_id, contact_id)
WHERE expected.list_id IS NULL OR stored.list_id IS NULL;
