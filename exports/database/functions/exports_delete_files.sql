-- Purpose: Deletes the content and the keys of stored files, and records why. Idempotent.
-- Locks: the files' rows, in the order of their IDs.
-- Role: exports_worker (expiry), exports_api (erasure), exports_owner (rewind).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_delete_files(jobs uuid[], cause text) RETURNS void LANGUAGE sql AS $$
    WITH deleted AS (
        UPDATE public.stored_files SET ciphertext = NULL, deleted_at = clock_timestamp(), deletion_cause = cause
        WHERE job_id IN (SELECT job_id FROM public.stored_files WHERE job_id = ANY (jobs) AND deleted_at IS NULL
                         ORDER BY job_id FOR NO KEY UPDATE)
        RETURNING job_id)
    DELETE FROM public.stored_file_chunks c USING deleted WHERE c.file_id = deleted.job_id
$$;
