-- Invariant: I15
-- Violation: one of a few contacts with a request's loose key, or that once had an entered detail, is neither left out nor rejected.
WITH held AS (
    SELECT id, unnest(mention_hashes || district_hash) AS hash, 9 AS most FROM contacts
    UNION ALL
    SELECT id, unnest(former_email_hashes) # 1, 5 FROM contacts
    UNION ALL
    SELECT id, unnest(former_phone_hashes || former_postal_hashes), 5 FROM contacts),
sought AS (
    SELECT request_id, source, hash FROM privacy_identifiers
    WHERE kind IN ('mention', 'digits', 'district') OR kind = 'phone' AND source = 0
    UNION ALL
    SELECT request_id, source, name.hash # address.hash
    FROM privacy_identifiers name JOIN privacy_identifiers address USING (request_id, source)
    WHERE source = 0 AND name.kind = 'name' AND address.kind = 'postal'),
counted AS (
    SELECT r.id AS request_id, held.id, most, count(*) OVER (PARTITION BY r.id, i.source, i.hash, most) AS holders
    FROM privacy_requests r
    JOIN sought i ON i.request_id = r.id
    JOIN held USING (hash)
    WHERE r.lifted_at IS NULL AND (most = 9 OR i.source = 0))
SELECT DISTINCT request_id, 'does not leave out doubtful contact ' || id
FROM counted
WHERE holders <= most
  AND NOT EXISTS (SELECT FROM privacy_links l
                  WHERE l.request_id = counted.request_id
                    AND (l.contact_id = counted.id AND (l.excluded_at IS NOT NULL OR l.state = 'Rejected')
                         -- A former holder is released if the person was found under another name.
                         OR most = 5 AND l.state IN ('Confirmed', 'Linked')));
