-- Purpose: Finds the contract version that governs an attempt.
-- Locks: none.
-- Role: the caller's.
-- Returns: the contract of the attempt's claim, or NULL.
CREATE OR REPLACE FUNCTION exports_claimed_contract(job uuid, attempt uuid) RETURNS destination_contracts
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT c FROM public.destination_contracts c
            WHERE c.id = (SELECT e.contract_id FROM public.export_attempt_events e
                          WHERE e.job_id = job AND e.attempt_id = attempt AND e.kind = 'Claimed'));
END $$;
