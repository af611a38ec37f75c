-- Purpose: Enforces a destination's concurrency limit. VOLATILE, so that it sees what was committed while its caller
-- waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: the number of its Running and Delivering exports.
CREATE OR REPLACE FUNCTION exports_running_at(destination uuid) RETURNS bigint LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (SELECT count(*) FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering'));
END $$;
