-- Purpose: Looks up a delta key. OFFSET 0 makes this one index lookup per call, whatever the planner estimates for a
-- file that was just written.
-- Locks: none.
-- Role: the caller's.
-- Returns: the key's rows in the files of all destinations.
CREATE OR REPLACE FUNCTION exports_rows_of_key(wanted_hash bigint, wanted_key text)
RETURNS TABLE (row_id tid, file_id bigint, contact_id bigint, row_hash bigint) LANGUAGE sql STABLE AS $$
    SELECT ctid, file_id, contact_id, row_hash FROM public.delta_rows WHERE key_hash = wanted_hash AND key = wanted_key OFFSET 0
$$;
