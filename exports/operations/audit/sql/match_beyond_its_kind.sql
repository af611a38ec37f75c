-- Invariant: I16
-- Violation: a contact was confirmed or erased on a guess, or is not left out as its kind of match demands.
SELECT r.id, 'treats contact ' || l.contact_id || ' as ' || l.state || ', although it matches as ' || l.basis
FROM privacy_requests r JOIN privacy_links l ON l.request_id = r.id
WHERE l.basis IS NOT NULL AND l.state <> 'Rejected'
  AND (l.state = 'Confirmed' AND l.basis NOT IN ('Decided', 'Id', 'OwnEmail') AND (l.basis, r.kind) <> ('OnlyMatch', 'Objection')
       OR (l.excluded_at IS NULL) <> (l.basis IN ('UnlikelyNamesake', 'UnlikelyFormerEmail', 'UnlikelyFormerPhone', 'UnlikelyFormerAddress'))
       OR l.basis = 'Namesake' AND r.import_id IS NOT NULL);
