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
