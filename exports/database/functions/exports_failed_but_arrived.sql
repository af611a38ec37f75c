-- Purpose: Finds the failed exports that still count as received (I14).
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the export is recorded as failed, although an event of its attempt shows that the file arrived.
CREATE OR REPLACE FUNCTION exports_failed_but_arrived(job export_jobs) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT job.status = 'Failed' AND EXISTS (
        SELECT FROM public.export_attempt_events e
        WHERE e.job_id = job.id AND e.attempt_id = job.attempt_id AND public.exports_shows_arrival(job, e))
$$;
