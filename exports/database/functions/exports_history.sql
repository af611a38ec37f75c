-- Purpose: Reads the history of one attempt. VOLATILE, so that it sees what was committed while its caller waited for a
-- lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: the attempt's events, in no particular order.
CREATE OR REPLACE FUNCTION exports_history(job uuid, attempt uuid) RETURNS SETOF export_attempt_events
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY SELECT * FROM public.export_attempt_events e WHERE e.job_id = job AND e.attempt_id = attempt;
END $$;
