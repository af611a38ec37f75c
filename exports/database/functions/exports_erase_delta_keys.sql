-- Purpose: Deletes the keys of erased contacts, except pending ones.
-- Locks: the rows that it deletes, and the files that lose a removal.
-- Role: the caller's.
-- Returns: the destinations that still await a removal.
CREATE OR REPLACE FUNCTION exports_erase_delta_keys(contact_ids bigint[], dismissed_destinations uuid[]) RETURNS SETOF uuid
LANGUAGE sql AS $$
    WITH sent AS MATERIALIZED (
        SELECT * FROM public.exports_keys_of_contacts(contact_ids)),
    pending AS (
        SELECT destination_id, key FROM sent
        WHERE is_pending AND destination_id <> ALL (dismissed_destinations)
           -- A running build may be copying the key to a row that is not visible yet.
           OR EXISTS (SELECT FROM public.exports_delta_files(sent.destination_id) WHERE state = 'Building')),
    candidate AS (
        SELECT f.destination_id, r.key, r.ctid AS row_id
        FROM public.delta_rows r JOIN public.delta_files f ON f.id = r.file_id
        WHERE r.contact_id = ANY (contact_ids)
          AND ((f.destination_id, r.key) IN (SELECT destination_id, key FROM sent)
               OR NOT EXISTS (SELECT FROM public.contacts WHERE id = r.contact_id AND external_id IS NOT NULL))
        UNION
        -- If the ID was reused, the person can also be in files that never arrived, which `sent` omits.
        SELECT f.destination_id, r.key, r.ctid
        FROM public.delta_rows r
        JOIN public.contacts holder ON holder.id = r.contact_id
        JOIN public.delta_files f ON f.id = r.file_id
        JOIN public.exports_delta_files(f.destination_id) s ON s.id = f.id
        WHERE r.contact_id = ANY (contact_ids)
          AND (s.state = 'Obsolete' OR s.state = 'Failed' AND NOT EXISTS (
                   SELECT FROM public.authorized_files built
                   WHERE built.attempt_id = f.attempt_id AND built.revision >= holder.first_revision))
        UNION
        -- Earlier rows of other contacts under the same key would otherwise become its latest row again.
        SELECT f.destination_id, sent.key, r.row_id
        FROM sent, public.exports_rows_of_key(sent.key_hash, sent.key) r, public.delta_files f
        WHERE f.id = r.file_id AND f.destination_id = sent.destination_id AND r.file_id < sent.file_id),
    erased AS (
        DELETE FROM public.delta_rows
        WHERE ctid = ANY (ARRAY(SELECT row_id FROM candidate WHERE (destination_id, key) NOT IN (TABLE pending)))
        RETURNING file_id, row_hash),
    flagged AS (
        UPDATE public.delta_files SET has_forgotten_removals = true
        WHERE id IN (SELECT file_id FROM erased WHERE row_hash IS NULL)
          AND id IN (SELECT file_id FROM sent))
    SELECT DISTINCT destination_id FROM pending
$$;
