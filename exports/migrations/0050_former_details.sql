DROP TRIGGER tg_contacts_person ON contacts;
-- Purpose: Remembers the details that a contact drops, whether its ID may have passed to someone else, and when it
-- passed to plainly someone else: a person with another name and none of the identifiers, apart from shared ones (I16).
-- A sample of a value's holders decides whether it is shared, because a placeholder can have very many. 10 is
-- `MIN_SHARING_NAMES`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row.
CREATE OR REPLACE FUNCTION contacts_follow_person() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
    -- A field's new role changes the hashes, but no value.
    has_new_values boolean := OLD.updated_at <> NEW.updated_at;
    old_postal bigint := CASE WHEN has_new_values THEN OLD.full_name_hash # OLD.address_hash END;
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    NEW.former_phone_hashes := ARRAY(
        SELECT unnest(OLD.former_phone_hashes || OLD.phone_hashes) EXCEPT SELECT unnest(NEW.phone_hashes) ORDER BY 1);
    NEW.former_postal_hashes := array_remove(
        OLD.former_postal_hashes || array_remove(ARRAY[old_postal], NULL), NEW.full_name_hash # NEW.address_hash);

    IF OLD.full_name_hash IS NULL AND OLD.external_id IS NULL AND NEW.external_id IS NOT NULL
       OR OLD.full_name_hash IS NOT NULL AND has_new_values AND OLD.full_name_hash IS DISTINCT FROM NEW.full_name_hash THEN
        NEW.may_be_reused := true;
    END IF;

    IF OLD.full_name_hash <> NEW.full_name_hash AND has_new_values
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
-- Purpose: Follows a contact whose details change, or that returns from a deletion.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.phone_hashes <> NEW.phone_hashes
          OR (OLD.full_name_hash, OLD.address_hash) IS DISTINCT FROM (NEW.full_name_hash, NEW.address_hash)
          OR OLD.external_id IS NULL)
    EXECUTE FUNCTION contacts_follow_person();
-- Purpose: Defines `contact_lookups.hashes`. A postal address is combined with the name by XOR, because it identifies
-- no one alone.
-- Locks: none.
-- Role: the caller's.
-- Returns: the hashes by which the contact can be looked up.
CREATE OR REPLACE FUNCTION exports_lookup_hashes(contact public.contacts) RETURNS bigint[] LANGUAGE sql IMMUTABLE AS $$
    SELECT contact.email_hashes || contact.phone_hashes || contact.former_email_hashes || contact.near_hashes
           || contact.mention_hashes || contact.former_phone_hashes || contact.former_postal_hashes
           || array_remove(ARRAY[contact.full_name_hash # contact.address_hash, contact.district_hash], NULL)
$$;
-- Purpose: Finds the contacts, live or deleted, that hold each hash. Hashes are keyed by tenant.
-- Locks: none.
-- Role: the caller's.
-- Returns: each hash's holders, and whether live contacts with `min_names` names share it. The holders of a shared
-- value, and those that once had a value, are returned only if it was entered.
CREATE OR REPLACE FUNCTION exports_find_holders(hashes bigint[], entered boolean[], min_names int)
RETURNS TABLE (hash bigint, is_entered boolean, is_shared boolean, numbers bigint[])
LANGUAGE sql STABLE SET enable_seqscan = off AS $$
    SELECT given.hash, given.is_entered, holders.names >= min_names,
           coalesce(CASE WHEN given.is_entered OR holders.names < min_names THEN holders.numbers END, '{}')
    FROM unnest(hashes, entered) given (hash, is_entered),
    LATERAL (SELECT count(DISTINCT coalesce(full_name_hash, id)) FILTER (WHERE external_id IS NOT NULL AND is_held) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR is_held) AS numbers
             FROM public.contact_lookups lookup,
             -- OFFSET 0 forces an index lookup per contact, even while the statistics are out of date.
             LATERAL (SELECT * FROM public.contacts WHERE id = lookup.contact_id OFFSET 0) contact,
             LATERAL (SELECT given.hash <> ALL (former_email_hashes || former_phone_hashes || former_postal_hashes)) held (is_held)
             WHERE lookup.hashes @> ARRAY[given.hash]) holders
$$;
