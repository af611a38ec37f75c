-- Purpose: Checks the lists that a build used, given as its statistics name them (I11). VOLATILE, so that it sees what
-- was committed while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether one of them has another version now or is gone.
CREATE OR REPLACE FUNCTION exports_lists_changed(used jsonb) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM jsonb_to_recordset(used) built (id uuid, version int)
        WHERE NOT EXISTS (SELECT FROM public.lists l WHERE l.id = built.id AND l.version = built.version));
END $$;
