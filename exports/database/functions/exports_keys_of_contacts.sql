-- Purpose: Finds the keys under which partners may have received these contacts.
-- Locks: none.
-- Role: the caller's.
-- Returns: the keys. A key is pending until a delta has certainly removed it or given it to another contact, unless the
-- contract has no removal rows.
CREATE OR REPLACE FUNCTION exports_keys_of_contacts(contact_ids bigint[])
RETURNS TABLE (destination_id uuid, file_id bigint, key_hash bigint, key text, is_pending boolean)
LANGUAGE sql STABLE AS $$
    SELECT d.id, r.file_id, r.key_hash, r.key,
           c.sends_removals AND NOT EXISTS (
               SELECT FROM public.exports_rows_of_key(r.key_hash, r.key) later
               JOIN public.exports_delta_files(d.id) carrier ON carrier.id = later.file_id
               WHERE later.file_id >= r.file_id AND (later.row_hash IS NULL OR later.contact_id <> ALL (contact_ids))
                 AND carrier.state = 'Applied' AND NOT public.exports_may_be_rejected(later.file_id))
    FROM public.delta_rows r
    JOIN public.delta_files f ON f.id = r.file_id
    JOIN public.destinations d ON d.id = f.destination_id
    JOIN public.destination_contracts c ON c.id = d.active_contract_id
    WHERE r.contact_id = ANY (contact_ids)
      AND (SELECT s.state FROM public.exports_delta_files(d.id) s WHERE s.id = r.file_id) IN ('Applied', 'InDoubt')
      -- An erased contact is live only if its ID was reused. The keys that its new holder was sent under are theirs.
      AND NOT EXISTS (
          SELECT FROM public.contacts holder, public.exports_rows_of_key(r.key_hash, r.key) same
          WHERE holder.id = r.contact_id AND holder.external_id IS NOT NULL AND same.contact_id = holder.id
            AND same.row_hash IS NOT NULL AND NOT EXISTS (
                SELECT FROM public.delta_files carrier JOIN public.authorized_files built USING (attempt_id)
                WHERE carrier.id = same.file_id AND built.revision < holder.first_revision))
$$;
