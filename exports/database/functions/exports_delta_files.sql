-- Purpose: Derives the state of each file in a delta baseline from its export (I12).
-- Locks: none.
-- Role: the caller's.
-- Returns: the destination's delta files. `state` is Building (not authorized yet), Applied (the partner has it),
-- InDoubt (the partner may have applied it), Failed (it did not arrive; kept in case that outcome is corrected) or
-- Obsolete (never authorized, or discarded with its baseline).
CREATE OR REPLACE FUNCTION exports_delta_files(destination uuid)
RETURNS TABLE (id bigint, state text, needs_resend boolean, is_compacted boolean) LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT f.id,
           CASE WHEN j.attempt_id IS DISTINCT FROM f.attempt_id THEN 'Obsolete'
                WHEN j.status = 'Running' THEN 'Building'
                WHEN f.is_discarded OR j.delivery_authorized_at IS NULL THEN 'Obsolete'
                WHEN f.is_rejected OR j.status IN ('Delivering', 'OutcomeUnknown') OR EXISTS (
                    SELECT FROM public.exports_history(j.id, j.attempt_id) e WHERE e.kind = 'Corrected') THEN 'InDoubt'
                WHEN j.status = 'Completed' AND EXISTS (  -- the partner was asked to delete it unused
                    SELECT FROM public.recalls r WHERE r.job_id = j.id AND r.state = 'Asked') THEN 'InDoubt'
                WHEN j.status = 'Completed' THEN 'Applied'
                ELSE 'Failed' END,
           f.needs_resend, f.is_compacted
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id
    WHERE f.destination_id = destination;
END $$;
