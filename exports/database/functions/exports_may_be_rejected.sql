-- Purpose: Keeps a removal pending until the partner can no longer reject the delta that carries it.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the file's contract allows rejections, and the file is neither acknowledged nor overdue.
CREATE OR REPLACE FUNCTION exports_may_be_rejected(delta_file bigint) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT c.may_reject
           AND j.delivery_authorized_at > now() - make_interval(hours => c.response_hours)
           AND NOT EXISTS (SELECT FROM public.exports_history(j.id, j.attempt_id)
                           WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'acknowledged')
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id,
         public.exports_claimed_contract(j.id, j.attempt_id) c
    WHERE f.id = delta_file
$$;
