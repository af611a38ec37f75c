-- Purpose: Lists the contacts that "is not on list" leaves out for a list of postal addresses, with or without names
-- (I11). A contact has many hashes to compare, which one hash join does far faster than a lookup for each contact.
-- A build asks for its waterfall and again for its rows. Both use one snapshot, so the result is kept in a setting
-- until the transaction ends. A read-only transaction cannot create a temporary table.
-- Locks: none.
-- Role: the caller's.
-- Returns: their IDs.
CREATE OR REPLACE FUNCTION exports_near_listed_contacts(tenant uuid, list uuid, with_names boolean) RETURNS SETOF bigint
LANGUAGE plpgsql STABLE SET jit = off SET enable_nestloop = off SET enable_mergejoin = off SET enable_seqscan = on
SET enable_sort = on SET work_mem = '64MB' SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    setting text := 'exports.listed_' || replace(list::text, '-', '');
    listed bigint[] := nullif(current_setting(setting, true), '');
BEGIN
    IF listed IS NULL THEN
        listed := ARRAY(
            SELECT DISTINCT contact.id
            FROM (SELECT id, unnest(CASE WHEN with_names
                                         THEN near_hashes || ARRAY[full_name_hash # address_hash, name_hash # postal_hash]
                                         ELSE ARRAY[address_hash, building_hash, postal_hash] END) AS hash
                  FROM public.contacts WHERE tenant_id = tenant AND external_id IS NOT NULL) contact
            JOIN public.list_entries entry ON entry.list_id = list AND entry.hash = contact.hash);
        IF current_setting('transaction_isolation') = 'repeatable read' THEN
            PERFORM set_config(setting, listed::text, true);
        END IF;
    END IF;
    RETURN QUERY SELECT unnest(listed);
END $$;
