-- Purpose: Lists the contacts that no file for these purposes may contain (I11, I15).
-- Locks: none.
-- Role: the caller's.
-- Returns: their IDs. A contact appears once for each request that leaves it out.
CREATE OR REPLACE FUNCTION exports_suppressed_contacts(tenant uuid, contract_purposes text[]) RETURNS SETOF bigint
LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$
BEGIN
    RETURN QUERY
    SELECT l.contact_id FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
    WHERE r.tenant_id = tenant AND r.lifted_at IS NULL AND l.excluded_at IS NOT NULL
      AND public.exports_covers(r.purposes, contract_purposes);
END $$;
