-- Purpose: An ordinary export finishes under the contract of its claim. A replacement, or a file in a sequence, must
-- start again after a contract change, because the change may forbid it or reset the baseline it was built on.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the attempt must start again.
CREATE OR REPLACE FUNCTION exports_contract_changed(job uuid, attempt uuid, original uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    claimed public.destination_contracts := public.exports_claimed_contract(job, attempt);
BEGIN
    RETURN EXISTS (
        SELECT FROM public.destinations d JOIN public.destination_contracts active ON active.id = d.active_contract_id
        WHERE d.id = claimed.destination_id AND d.active_contract_id <> claimed.id
          AND (original IS NOT NULL OR claimed.is_sequential OR active.is_sequential));
END $$;
