-- Purpose: Checks that a built file is still current (I11). `members` has 65536 bits for each of `parts`. VOLATILE, so
-- that it sees what was committed while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the file contains a contact that was deleted or, if not `deleted`, changed after the build's
-- snapshot.
CREATE OR REPLACE FUNCTION exports_contains_changed(tenant uuid, built_revision bigint, parts int[], members bytea, deleted boolean)
RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.contact_changes c, unnest(c.contact_ids) contact (id)
        WHERE c.tenant_id = tenant AND c.last_revision >= built_revision AND c.is_deletion = deleted
          AND get_bit(members, (array_position(parts, (contact.id >> 16)::int) - 1) * 65536 + (contact.id & 65535)) = 1);
END $$;
