-- Purpose: Records changed and deleted contacts for exports_contains_changed (I11). Writers hold the store's lock and
-- raise its revision afterwards, so the current revision is the last one with the old values. One row per statement
-- keeps this cheap for large imports.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION contacts_log_changes() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog SET enable_nestloop = off AS $$
BEGIN
    INSERT INTO public.contact_changes (tenant_id, last_revision, is_deletion, contact_ids)
    SELECT n.tenant_id, (SELECT s.revision FROM public.contact_stores s WHERE s.tenant_id = n.tenant_id),
           n.external_id IS NULL, array_agg(n.id)
    FROM old_rows o JOIN new_rows n USING (id)
    WHERE o.external_id IS NOT NULL AND (o.updated_at <> n.updated_at OR n.external_id IS NULL)
    GROUP BY n.tenant_id, n.external_id IS NULL;
    RETURN NULL;
END $$;
