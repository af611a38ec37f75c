-- Purpose: Remembers the addresses that a contact drops, and when its ID passes to plainly someone else: a person with
-- another name and none of the identifiers, apart from shared ones (I16). A sample of a value's holders decides whether
-- it is shared, because a placeholder can have very many. 10 is `MIN_SHARING_NAMES`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row.
CREATE OR REPLACE FUNCTION contacts_follow_person() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    -- A field's new role changes the hashes, but no value.
    IF OLD.full_name_hash <> NEW.full_name_hash AND OLD.updated_at <> NEW.updated_at
       AND (OLD.address_hash = NEW.address_hash) IS NOT TRUE THEN
        IF NOT EXISTS (
            SELECT FROM unnest(OLD.email_hashes || OLD.phone_hashes) kept (hash)
            WHERE kept.hash = ANY (NEW.email_hashes || NEW.phone_hashes)
              AND (SELECT count(DISTINCT holder) < 10 FROM (
                       SELECT coalesce(full_name_hash, id) AS holder
                       FROM public.contact_lookups lookup,
                       LATERAL (SELECT * FROM public.contacts WHERE id = lookup.contact_id OFFSET 0) contact
                       WHERE lookup.hashes @> ARRAY[kept.hash]
                         AND external_id IS NOT NULL AND kept.hash = ANY (email_hashes || phone_hashes) LIMIT 200) holders)
        ) THEN
            SELECT revision + 1 INTO STRICT NEW.first_revision FROM public.contact_stores WHERE tenant_id = NEW.tenant_id;
        END IF;
    END IF;
    RETURN NEW;
END $$;

-- Purpose: Defines `contact_lookups.hashes`. A postal address is combined with the name by XOR, because it identifies
-- no one alone.
-- Locks: none.
-- Role: the caller's.
-- Returns: the hashes by which the contact can be looked up.
CREATE OR REPLACE FUNCTION exports_lookup_hashes(contact public.contacts) RETURNS bigint[] LANGUAGE sql IMMUTABLE AS $$
    SELECT contact.email_hashes || contact.phone_hashes || contact.former_email_hashes || contact.near_hashes
           || array_remove(ARRAY[contact.full_name_hash # contact.address_hash], NULL)
$$;

DROP TRIGGER tg_contacts_person ON contacts;
-- Purpose: Follows a contact whose addresses or name change.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.full_name_hash <> NEW.full_name_hash)
    EXECUTE FUNCTION contacts_follow_person();
