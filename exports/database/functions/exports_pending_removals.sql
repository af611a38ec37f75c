-- Purpose: Finds the delta partners that must still remove one of these contacts.
-- Locks: none.
-- Role: the caller's.
-- Returns: their destination IDs.
CREATE OR REPLACE FUNCTION exports_pending_removals(contact_ids bigint[]) RETURNS SETOF uuid LANGUAGE sql STABLE AS $$
    SELECT DISTINCT destination_id FROM public.exports_keys_of_contacts(contact_ids) WHERE is_pending
$$;
