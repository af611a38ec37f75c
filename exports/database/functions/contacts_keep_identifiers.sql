-- Purpose: Keeps the identifiers that an update replaces, for the fields that some contract version sends. Writers hold
-- the store's lock and raise its revision afterwards, so the current revision is the last one with the old values.
-- Re-importing a tombstone stores an empty row, so that older files never resolve to the new values.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION contacts_keep_identifiers() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    store record;
    indexes int[];
    kept text;  -- a template such as ARRAY[%1$s[1], NULL, %1$s[3]]
BEGIN
    FOR store IN SELECT tenant_id, revision FROM public.contact_stores WHERE tenant_id IN (SELECT tenant_id FROM old_rows) LOOP
        SELECT array_agg(DISTINCT coalesce(f.array_index, 0)) INTO indexes
        FROM public.destinations d JOIN public.destination_contracts c ON c.destination_id = d.id,
             public.exports_identifying_fields(c.id) f
        WHERE d.tenant_id = store.tenant_id;
        CONTINUE WHEN indexes IS NULL;
        SELECT concat('ARRAY[', string_agg(CASE WHEN i = ANY (indexes) THEN '%1$s[' || i || ']' ELSE 'NULL' END, ', ' ORDER BY i), ']::text[]')
        INTO kept FROM generate_series(1, (SELECT max(i) FROM unnest(indexes) i)) i;
        -- Dynamic SQL is also planned for the actual number of rows, which ranges from one to millions.
        EXECUTE format(
            'INSERT INTO public.former_identifiers (contact_id, last_revision, tenant_id, external_id, originals, normalized)
             SELECT id, $2, $1, CASE WHEN $3 THEN o.external_id END, %1$s, %2$s
             FROM old_rows o JOIN new_rows n USING (id)
             WHERE o.tenant_id = $1 AND (o.external_id, %1$s, %2$s) IS DISTINCT FROM (n.external_id, %3$s, %4$s)
             ON CONFLICT DO NOTHING',
            format(kept, 'o.originals'), format(kept, 'o.normalized'), format(kept, 'n.originals'), format(kept, 'n.normalized'))
        USING store.tenant_id, store.revision, 0 = ANY (indexes);
    END LOOP;
    RETURN NULL;
END $$;
