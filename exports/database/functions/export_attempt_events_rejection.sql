-- Purpose: A partner's rejection changes no status, so it needs a feed event of its own. It also puts a delta in doubt.
-- Locks: the attempt's delta file.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_attempt_events_rejection() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF NEW.kind = 'DeliveryEvidence' AND public.exports_is_rejection(NEW.detail) THEN
        INSERT INTO public.feed_events (tenant_id, destination_id, job_id, kind)
        SELECT j.tenant_id, j.destination_id, j.id, 'export.RejectedByPartner'
        FROM public.export_jobs j WHERE j.id = NEW.job_id;
        UPDATE public.delta_files SET is_rejected = true WHERE attempt_id = NEW.attempt_id;
    END IF;
    RETURN NULL;
END $$;
