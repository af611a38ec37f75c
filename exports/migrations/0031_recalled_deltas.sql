-- Purpose: Derives the state of each file in a delta baseline from its export (I12).
-- Locks: none.
-- Role: the caller's.
-- Returns: the destination's delta files. `state` is Building (not authorized yet), Applied (the partner has it),
-- InDoubt (the partner may have applied it), Failed (it did not arrive; kept in case that outcome is corrected) or
-- Obsolete (never authorized, or discarded with its baseline).
CREATE OR REPLACE FUNCTION exports_delta_files(destination uuid)
RETURNS TABLE (id bigint, state text, needs_resend boolean, is_compacted boolean) LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT f.id,
           CASE WHEN j.attempt_id IS DISTINCT FROM f.attempt_id THEN 'Obsolete'
                WHEN j.status = 'Running' THEN 'Building'
                WHEN f.is_discarded OR j.delivery_authorized_at IS NULL THEN 'Obsolete'
                WHEN f.is_rejected OR j.status IN ('Delivering', 'OutcomeUnknown') OR EXISTS (
                    SELECT FROM public.exports_history(j.id, j.attempt_id) e WHERE e.kind = 'Corrected') THEN 'InDoubt'
                WHEN j.status = 'Completed' AND EXISTS (  -- the partner was asked to delete it unused
                    SELECT FROM public.recalls r WHERE r.job_id = j.id AND r.state = 'Asked') THEN 'InDoubt'
                WHEN j.status = 'Completed' THEN 'Applied'
                ELSE 'Failed' END,
           f.needs_resend, f.is_compacted
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id
    WHERE f.destination_id = destination;
END $$;

-- Purpose: Keeps about one row per key. An applied file makes earlier rows of its keys irrelevant: if it is later
-- corrected, rejected or recalled, those keys are in doubt and are sent again whatever came before. Sequential scans
-- are off, because one large first file makes the planner expect every file to be large.
-- Locks: each file that it deletes FOR UPDATE SKIP LOCKED, and the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_compact_baseline(destination uuid) RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
    file record;
    earlier bigint[] := '{}';
BEGIN
    FOR file IN SELECT * FROM public.exports_delta_files(destination) WHERE state <> 'Building' ORDER BY id LOOP
        IF file.state = 'Obsolete'
           OR (SELECT min(position) FROM public.delta_rows WHERE file_id = file.id) IS NULL THEN
            -- A worker that has lost its lease may still be writing this file's rows.
            PERFORM FROM public.delta_files
            WHERE id = file.id AND (file.state = 'Obsolete' OR NOT has_forgotten_removals) FOR UPDATE SKIP LOCKED;
            CONTINUE WHEN NOT FOUND;
            DELETE FROM public.delta_rows WHERE file_id = file.id;
            DELETE FROM public.delta_files WHERE id = file.id;
            CONTINUE;
        END IF;
        IF file.state = 'Applied' AND NOT file.is_compacted AND earlier <> '{}' THEN
            DELETE FROM public.delta_rows WHERE ctid = ANY (ARRAY(
                SELECT superseded.row_id
                FROM public.delta_rows r, public.exports_rows_of_key(r.key_hash, r.key) superseded
                WHERE r.file_id = file.id AND superseded.file_id = ANY (earlier)));
            UPDATE public.delta_files SET is_compacted = true WHERE id = file.id;
        END IF;
        earlier := earlier || file.id;
    END LOOP;
END $$;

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

-- Earlier releases did not record why a removal row is gone, so each missing one counts as forgotten. They also deleted
-- a file with its last row. Such a file gets a new ID, which is harmless: the IDs only order the files' rows.
INSERT INTO delta_files (attempt_id, job_id, destination_id, has_forgotten_removals)
SELECT j.attempt_id, j.id, j.destination_id, true
FROM destinations d
JOIN destination_contracts active ON active.id = d.active_contract_id AND active.key_field IS NOT NULL
JOIN export_jobs j ON j.destination_id = d.id AND j.status = 'Completed'
JOIN authorized_files built ON built.attempt_id = j.attempt_id,
LATERAL exports_claimed_contract(j.id, j.attempt_id) claimed
WHERE d.archived_at IS NULL AND (claimed.key_field, claimed.key_format) = (active.key_field, active.key_format)
  AND (built.counts ->> 'removed')::bigint > (
      SELECT count(*) FROM delta_files f JOIN delta_rows r ON r.file_id = f.id
      WHERE f.attempt_id = j.attempt_id AND r.row_hash IS NULL)
ON CONFLICT (attempt_id) DO UPDATE SET has_forgotten_removals = true;
