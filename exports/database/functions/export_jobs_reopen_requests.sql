-- Purpose: A failed export that is corrected to delivered needs notices for the people in its file.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_jobs_reopen_requests() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF OLD.status = 'Failed' AND NEW.status = 'Completed' THEN
        PERFORM public.exports_reopen_requests(NEW);
    END IF;
    RETURN NULL;
END $$;
