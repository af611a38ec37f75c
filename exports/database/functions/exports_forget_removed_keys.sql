-- Purpose: Forgets the keys that a delta partner no longer holds, once the file that says so has expired: the removals
-- of a delivered file, and all rows of a failed one. No later delta replaces the earlier files, so a removed contact
-- also leaves their disclosure records. That releases its former identifiers. Call this after compaction.
-- Locks: the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_forget_removed_keys(destination uuid) RETURNS void LANGUAGE sql AS $$
    WITH sent AS MATERIALIZED (
        SELECT j.attempt_id, j.delivery_authorized_at, f.id AS file_id,
               ARRAY[c.account, c.location] AS location,
               j.status IN ('Completed', 'Failed')
               AND e.recorded_at < clock_timestamp() - make_interval(days => c.keep_days)
               AND j.id NOT IN (SELECT unnest(export_ids) FROM public.privacy_notices WHERE closed_at IS NULL) AS is_expired
        FROM public.export_jobs j
        JOIN public.export_attempt_events e ON (e.job_id, e.attempt_id, e.kind) = (j.id, j.attempt_id, 'Claimed')
        JOIN public.destination_contracts c ON c.id = e.contract_id AND c.key_field IS NOT NULL
        LEFT JOIN public.delta_files f ON f.attempt_id = j.attempt_id
        WHERE j.destination_id = destination AND j.delivery_authorized_at IS NOT NULL),
    forgotten AS (
        DELETE FROM public.delta_rows r USING sent, public.exports_delta_files(destination) f
        WHERE r.file_id = f.id AND sent.file_id = f.id AND sent.is_expired
          AND (f.state = 'Failed' OR f.state = 'Applied' AND r.row_hash IS NULL)
        RETURNING r.file_id, r.contact_id, f.state, sent.location, sent.delivery_authorized_at),
    flagged AS (
        UPDATE public.delta_files SET has_forgotten_removals = true
        WHERE id IN (SELECT file_id FROM forgotten WHERE state = 'Applied')),
    removed AS (
        SELECT (contact_id >> 16)::int AS part, location, delivery_authorized_at, array_agg(contact_id) AS numbers
        FROM forgotten WHERE state = 'Applied' GROUP BY 1, 2, 3),
    cleared AS (
        SELECT l.part, l.attempt_id, array_agg(number) AS numbers
        FROM removed
        JOIN sent ON sent.is_expired AND sent.location = removed.location
                 AND sent.delivery_authorized_at < removed.delivery_authorized_at,
        LATERAL (SELECT part, attempt_id, members || ''::bytea AS decompressed FROM public.exported_contacts
                 WHERE (part, attempt_id) = (removed.part, sent.attempt_id) OFFSET 0) l,
        unnest(removed.numbers) number
        WHERE get_bit(l.decompressed, number & 65535) = 1
          -- The partner may still hold this file's row of the contact, under another key.
          AND NOT EXISTS (SELECT FROM public.delta_rows r
                          WHERE r.contact_id = number AND r.file_id = sent.file_id AND r.row_hash IS NOT NULL)
        GROUP BY 1, 2)
    UPDATE public.exported_contacts l SET members = public.exports_clear_bits(l.members, cleared.numbers)
    FROM cleared WHERE (l.part, l.attempt_id) = (cleared.part, cleared.attempt_id)
$$;
