-- Purpose: Makes an attempt under a sequential contract run alone, even if a newer contract allows concurrency (I12).
-- Because it runs alone, checking any one running attempt is enough.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether such an attempt is running at the destination.
CREATE OR REPLACE FUNCTION exports_running_in_sequence(destination uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (SELECT (public.exports_claimed_contract(j.id, j.attempt_id)).is_sequential
            FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering') LIMIT 1) IS TRUE;
END $$;
