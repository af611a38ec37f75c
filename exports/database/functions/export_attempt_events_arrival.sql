-- Purpose: Late evidence that a failed export arrived calls for notices, even if its record is never corrected.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_attempt_events_arrival() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    job public.export_jobs;
BEGIN
    IF NEW.kind = 'DeliveryEvidence' THEN
        SELECT * INTO job FROM public.export_jobs WHERE id = NEW.job_id;
        IF job.status = 'Failed' AND public.exports_shows_arrival(job, NEW) THEN
            PERFORM public.exports_reopen_requests(job);
        END IF;
    END IF;
    RETURN NULL;
END $$;
