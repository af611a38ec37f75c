-- Purpose: Assembles the bitmap of a file's contacts. `members` has 65536 bits for each of `parts`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the parts that are already stored, followed by the given ones.
CREATE OR REPLACE FUNCTION exports_file_contacts(attempt uuid, last_parts int[], last_members bytea, OUT parts int[], OUT members bytea)
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
    SELECT array_agg(c.part ORDER BY c.part) || last_parts, coalesce(string_agg(c.members, '' ORDER BY c.part), '') || last_members
    INTO parts, members FROM public.exported_contacts c WHERE c.attempt_id = attempt;
END $$;
