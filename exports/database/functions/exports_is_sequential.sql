-- Purpose: Identifies the destinations whose files must arrive in order (I8, I12).
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the contract sends deltas or reuses a file name.
CREATE OR REPLACE FUNCTION exports_is_sequential(terms jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT (terms -> 'only_changes' = 'true' OR terms ->> 'file_name' !~ '[{](key|n+)[}]') IS TRUE
$$;
