-- Invariant: I16
-- Violation: a notice names a contact that was never confirmed to be the person.
SELECT n.request_id, 'names unconfirmed contact ' || contact.id || ' in notice ' || n.id
FROM privacy_notices n, unnest(n.contact_ids) contact (id)
WHERE NOT EXISTS (SELECT FROM privacy_links l
                  WHERE (l.request_id, l.contact_id) = (n.request_id, contact.id) AND l.confirmed_at IS NOT NULL);
