-- Purpose: Tells SQL what `exports.choices.Traits` says of the transports without a server.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether partners of this kind have the trait `stores_files`, `needs_user` or `is_collected`.
CREATE OR REPLACE FUNCTION exports_has_trait(kind text, trait text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE trait WHEN 'stores_files' THEN kind IN ('download', 'link')
                      WHEN 'needs_user' THEN kind = 'download'
                      WHEN 'is_collected' THEN kind = 'link' END
$$;
