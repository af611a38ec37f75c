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
