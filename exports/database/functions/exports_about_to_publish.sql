-- Purpose: Tells recovery whether a file may have reached the partner. VOLATILE, so that it sees what was committed
-- while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the attempt has recorded that it is about to publish.
CREATE OR REPLACE FUNCTION exports_about_to_publish(job uuid, attempt uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.exports_history(job, attempt)
                   WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'about_to_publish');
END $$;
