-- Purpose: Requires a transition's history record, and the wake-up of a queued export, in the same transaction (I2,
-- I5).
-- Locks: none.
-- Role: the caller's.
-- Returns: nothing. Raises XJ006.
CREATE OR REPLACE FUNCTION export_jobs_proof() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    required_kind text;
    alternative_kind text;
    proof text;
    proven boolean := true;
BEGIN
    IF current_user = 'exports_owner' OR ROW(OLD.status, OLD.version, OLD.woken_at, OLD.stop_request_id)
       IS NOT DISTINCT FROM ROW(NEW.status, NEW.version, NEW.woken_at, NEW.stop_request_id) THEN
        RETURN NULL;
    END IF;
    CASE OLD.status || ' to ' || NEW.status
    WHEN 'Queued to Running' THEN required_kind := 'Claimed';
    WHEN 'Running to Delivering' THEN required_kind := 'DeliveryAuthorized';
    WHEN 'Delivering to Completed', 'Delivering to OutcomeUnknown' THEN
        required_kind := 'Finished';
        alternative_kind := 'ResolvedByRecovery';
    WHEN 'Delivering to Failed' THEN
        required_kind := 'Finished';
        IF NEW.failure_reason = 'NotDelivered' AND NOT public.exports_about_to_publish(NEW.id, NEW.attempt_id) THEN
            alternative_kind := 'ResolvedByRecovery';
        END IF;
    WHEN 'Running to Stopped' THEN
        required_kind := 'Stopped';
        alternative_kind := 'StoppedByRecovery';
    WHEN 'Running to Queued' THEN required_kind := 'RequeuedByRecovery';
    WHEN 'Running to Failed' THEN
        required_kind := CASE NEW.failure_reason WHEN 'AttemptsExhausted' THEN 'AttemptsExhausted' ELSE 'Failed' END;
    WHEN 'OutcomeUnknown to Completed', 'OutcomeUnknown to Failed' THEN required_kind := 'Reconciled';
    WHEN 'Completed to Failed', 'Failed to Completed' THEN required_kind := 'Corrected';
    WHEN 'Queued to Canceled' THEN
        proof := 'a CanceledWhileQueued cancellation request';
        proven := EXISTS (
            SELECT FROM public.cancellation_requests c
            WHERE c.tenant_id = NEW.tenant_id AND c.id = NEW.cancellation_request_id AND c.job_id = NEW.id
              AND c.outcome = 'CanceledWhileQueued' AND public.exports_is_own_xid(c.xmin));
    WHEN 'Queued to Rejected' THEN
        proof := 'a rejection with its reasons';
        proven := EXISTS (
            SELECT FROM public.export_rejections r
            WHERE r.job_id = NEW.id AND r.version = NEW.version AND public.exports_is_own_xid(r.xmin));
    WHEN 'Running to Running' THEN  -- only stop_request_id can have changed
        proof := 'a StopRequested cancellation request';
        proven := EXISTS (
            SELECT FROM public.cancellation_requests c
            WHERE c.tenant_id = NEW.tenant_id AND c.id = NEW.stop_request_id AND c.job_id = NEW.id
              AND c.outcome = 'StopRequested' AND public.exports_is_own_xid(c.xmin));
    ELSE NULL;
    END CASE;

    IF required_kind IS NOT NULL THEN
        -- Two scalars rather than an array, which would be planned again on every call.
        proven := EXISTS (
            SELECT FROM public.export_attempt_events e
            WHERE e.job_id = NEW.id AND e.attempt_id = coalesce(NEW.attempt_id, OLD.attempt_id)
              AND e.kind IN (required_kind, alternative_kind) AND e.kind <> 'DeliveryEvidence' AND public.exports_is_own_xid(e.xmin));
    END IF;
    IF proven AND NEW.version <> OLD.version THEN
        proof := 'a record of the change of its terms';
        proven := EXISTS (
            SELECT FROM public.terms_changes t
            WHERE t.job_id = NEW.id AND t.version = NEW.version AND public.exports_is_own_xid(t.xmin));
    END IF;
    IF proven AND NEW.status = 'Queued' THEN
        proof := 'a wake-up';
        proven := EXISTS (
            SELECT FROM public.outbox o WHERE o.job_id = NEW.id AND public.exports_is_own_xid(o.xmin));
    END IF;

    IF NOT proven THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = format(
            'export %s went from %s to %s without %s in the same transaction', NEW.id, OLD.status, NEW.status,
            coalesce(proof, format('an event of kind %s of its attempt', concat_ws(' or ', required_kind, alternative_kind))));
    END IF;
    RETURN NULL;
END $$;
