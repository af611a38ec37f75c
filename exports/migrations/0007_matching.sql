-- Purpose: Remembers the addresses that a contact drops, and when its ID passes to plainly someone else: a person with
-- another name and none of the identifiers, apart from shared ones (I16). A sample of a value's holders decides whether
-- it is shared, because a placeholder can have very many. 10 is `MIN_SHARING_NAMES`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row.
CREATE OR REPLACE FUNCTION contacts_follow_person() RETURNS trigger LANGUAGE plpgsql SET jit = off SET enable_seqscan = off AS $$
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    -- A field's new role changes the hashes, but no value. A tombstone of release 1.0 has no standardized hashes.
    IF coalesce(OLD.full_name_hash <> NEW.full_name_hash, OLD.name_hash <> NEW.name_hash)
       AND OLD.updated_at <> NEW.updated_at
       AND coalesce(OLD.address_hash = NEW.address_hash, OLD.postal_hash = NEW.postal_hash) IS NOT TRUE THEN
        IF NOT EXISTS (
            SELECT FROM unnest(OLD.email_hashes || OLD.phone_hashes) kept (hash)
            WHERE kept.hash = ANY (NEW.email_hashes || NEW.phone_hashes)
              AND (SELECT count(DISTINCT holder) < 10 FROM (
                       SELECT coalesce(full_name_hash, id) AS holder FROM public.contacts
                       WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash) || (full_name_hash # address_hash) || near_hashes) @> ARRAY[kept.hash]
                         AND external_id IS NOT NULL AND kept.hash <> ALL (former_email_hashes) LIMIT 200) holders)
        ) THEN
            SELECT revision + 1 INTO STRICT NEW.first_revision FROM public.contact_stores WHERE tenant_id = NEW.tenant_id;
        END IF;
    END IF;
    RETURN NEW;
END $$;
-- Purpose: Finds the contacts, live or deleted, that hold each hash. The indexed expression is `LOOKUP_HASHES`. Hashes
-- are keyed by tenant.
-- Locks: none.
-- Role: the caller's.
-- Returns: each hash's holders, and whether live contacts with `min_names` names share it. The holders of a shared
-- value, and those that once had a value, are returned only if it was entered.
CREATE OR REPLACE FUNCTION exports_find_holders(hashes bigint[], entered boolean[], min_names int)
RETURNS TABLE (hash bigint, is_entered boolean, is_shared boolean, numbers bigint[])
LANGUAGE sql STABLE SET jit = off SET enable_seqscan = off AS $$
    SELECT given.hash, given.is_entered, holders.names >= min_names,
           coalesce(CASE WHEN given.is_entered OR holders.names < min_names THEN holders.numbers END, '{}')
    FROM unnest(hashes, entered) given (hash, is_entered),
    LATERAL (SELECT count(DISTINCT coalesce(full_name_hash, id))
                        FILTER (WHERE external_id IS NOT NULL AND given.hash <> ALL (former_email_hashes)) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR given.hash <> ALL (former_email_hashes)) AS numbers
             FROM public.contacts
             WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash) || (full_name_hash # address_hash) || near_hashes) @> ARRAY[given.hash]) holders
$$;
-- Purpose: Lists the fields by which a partner can find a person in the files of one contract version: the contact ID,
-- the delta key, email addresses and phone numbers, and, in files without the ID, the name and postal address.
-- Locks: none.
-- Role: the caller's.
-- Returns: the fields. A notice repeats whole cells, so the fields that are joined with these are included, with NULL
-- in is_postal.
CREATE OR REPLACE FUNCTION exports_identifying_fields(contract uuid) RETURNS TABLE (key text, array_index int, is_postal boolean)
LANGUAGE sql STABLE AS $$
    WITH sent AS (
        SELECT col.number, part.key, f.position, f.role,
               (part.key = 'external_id' OR f.type IN ('email', 'phone') OR part.key = c.key_field) IS TRUE AS is_direct
        FROM public.destination_contracts c
        JOIN public.destinations d ON d.id = c.destination_id
        CROSS JOIN jsonb_array_elements(c.cell_fields) WITH ORDINALITY col (fields, number)
        CROSS JOIN jsonb_array_elements_text(col.fields) part (key)
        LEFT JOIN public.contact_fields f ON f.tenant_id = d.tenant_id AND f.key = part.key
        WHERE c.id = contract),
    identifying AS (
        SELECT * FROM sent
        WHERE is_direct
           OR role IN ('given_name', 'family_name', 'full_name', 'street', 'house_number', 'address_line_2', 'postal_code', 'city')
              AND NOT EXISTS (SELECT FROM sent WHERE key = 'external_id'))
    SELECT s.key, s.position, NOT bool_or(i.is_direct)
    FROM sent s LEFT JOIN identifying i ON i.key = s.key
    WHERE s.number IN (SELECT number FROM identifying)
    GROUP BY 1, 2
$$;
DROP TRIGGER tg_contacts_person ON contacts;
-- Purpose: Follows a contact whose addresses or name change.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.name_hash <> NEW.name_hash OR OLD.full_name_hash <> NEW.full_name_hash)
    EXECUTE FUNCTION contacts_follow_person();
