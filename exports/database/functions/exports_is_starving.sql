-- Purpose: Lets an export finish although its contacts keep changing.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether each of the three attempts before this one was refused only because values had changed.
CREATE OR REPLACE FUNCTION exports_is_starving(job uuid, attempt uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT count(*) = 3
        FROM (SELECT e.attempt_id FROM public.export_attempt_events e
              WHERE e.job_id = job AND e.kind = 'Claimed' AND e.attempt_id <> attempt ORDER BY e.id DESC LIMIT 3) earlier
        WHERE EXISTS (SELECT FROM public.exports_history(job, earlier.attempt_id)
                      WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'reason' = 'contact_changed'));
END $$;
