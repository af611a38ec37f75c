-- Purpose: Lists the contacts that "is not on list" leaves out for a list of postal addresses, with or without names
-- (I11). A contact has a dozen hashes to compare, which one hash join does far faster than a lookup for each contact.
-- `# 1` is `counterpart()` in exports/contacts/matching/identifiers.py.
-- Locks: none.
-- Role: the caller's.
-- Returns: their IDs. A contact appears once for each hash that matches.
CREATE OR REPLACE FUNCTION exports_near_listed_contacts(tenant uuid, list uuid, with_names boolean) RETURNS SETOF bigint
LANGUAGE plpgsql STABLE SET jit = off SET enable_nestloop = off SET enable_mergejoin = off SET enable_seqscan = on
SET work_mem = '256MB' SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    RETURN QUERY
    SELECT contact.id
    FROM (SELECT id, unnest(CASE WHEN with_names
                                 THEN near_hashes || ARRAY[relatives_hash # 1, full_name_hash # address_hash, name_hash # postal_hash]
                                 ELSE ARRAY[address_hash, building_hash, postal_hash] END) AS hash
          FROM public.contacts WHERE tenant_id = tenant AND external_id IS NOT NULL) contact
    JOIN public.list_entries entry ON entry.list_id = list AND entry.hash = contact.hash;
END $$;
