-- Purpose: A failed export that is corrected to delivered needs notices for the people in its file.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_jobs_reopen_requests() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF OLD.status = 'Failed' AND NEW.status = 'Completed' THEN
        UPDATE public.privacy_requests r SET process_at = clock_timestamp()
        WHERE r.tenant_id = NEW.tenant_id AND r.lifted_at IS NULL
          AND (r.created_at > NEW.created_at - interval '1 minute' OR r.id IN (
                   SELECT request_id FROM public.privacy_links WHERE confirmed_at > NEW.created_at - interval '1 minute'));
    END IF;
    RETURN NULL;
END $$;
