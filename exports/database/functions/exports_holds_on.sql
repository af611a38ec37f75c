-- Purpose: Decides which holds apply to an export or, if `export` is NULL, to a whole destination. The planner inlines
-- this.
-- Locks: none.
-- Role: the caller's.
-- Returns: the open holds that apply.
CREATE OR REPLACE FUNCTION exports_holds_on(export uuid, terms integer, destination uuid, tenant uuid) RETURNS SETOF holds
LANGUAGE sql STABLE AS $$
    SELECT * FROM public.holds h
    WHERE h.ended_at IS NULL AND (h.until IS NULL OR h.until > clock_timestamp())
      AND (h.destination_id = destination
           OR h.tenant_id = tenant AND h.destination_id IS NULL AND h.job_id IS NULL
           OR h.job_id = export AND (h.version = terms OR h.cause = 'Delayed')
           OR h.destination_id IS NULL AND h.tenant_id IS NULL AND h.job_id IS NULL)
$$;
