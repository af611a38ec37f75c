-- Purpose: Deletes an erased person's identifiers, which no process may delete directly, except those that an unsent
-- notice or a pending removal row needs. Idempotent.
-- Locks: the request FOR NO KEY UPDATE, then the rows that it deletes.
-- Role: exports_owner (SECURITY DEFINER), for exports_worker.
-- Returns: whether nothing is left.
CREATE OR REPLACE FUNCTION exports_erase(erasure uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    request public.privacy_requests;
    erased bigint[] := ARRAY(SELECT contact_id FROM public.privacy_links WHERE request_id = erasure AND confirmed_at IS NOT NULL);
    pending_removals bigint;
BEGIN
    IF session_user <> 'exports_worker' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not erase a person', session_user);
    END IF;
    SELECT * INTO STRICT request FROM public.privacy_requests r
    WHERE r.id = erasure AND r.kind = 'Erasure' AND r.lifted_at IS NULL AND r.planned_at IS NOT NULL FOR NO KEY UPDATE;
    SELECT count(*) INTO pending_removals
    FROM public.exports_erase_delta_keys(erased, request.dismissed_removals);
    IF EXISTS (SELECT FROM public.privacy_links l JOIN public.privacy_notices n ON l.contact_id = ANY (n.contact_ids)
               WHERE l.request_id = erasure AND l.confirmed_at IS NOT NULL AND n.closed_at IS NULL)
       OR EXISTS (SELECT FROM public.privacy_notices WHERE request_id = erasure AND closed_at IS NULL) THEN
        RETURN false;
    END IF;
    DELETE FROM public.former_identifiers f USING public.privacy_links l
    WHERE l.request_id = erasure AND l.confirmed_at IS NOT NULL AND f.contact_id = l.contact_id
      AND (l.last_revision IS NULL OR f.last_revision <= l.last_revision);
    UPDATE public.privacy_requests SET erased_at = clock_timestamp()
    WHERE id = request.id AND erased_at IS NULL AND pending_removals = 0;
    RETURN pending_removals = 0;
END $$;
