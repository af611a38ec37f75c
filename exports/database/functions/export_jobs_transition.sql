-- Purpose: Allows each role only its own transitions, with their preconditions and columns (I2, I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ002, XJ003, XJ004 or, outside READ COMMITTED, 25000.
CREATE OR REPLACE FUNCTION export_jobs_transition() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    allowed public.export_jobs := OLD;  -- the old row, plus every column this role may change in this transition
    rule text := 'nothing else may change';
    is_valid boolean;
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    -- With an older snapshot, a guard would miss claims and evidence that were committed during its wait for a lock.
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE EXCEPTION USING ERRCODE = '25000', MESSAGE = 'an export can be changed only under READ COMMITTED';
    END IF;
    allowed.status := NEW.status;
    CASE current_user || ': ' || OLD.status || ' to ' || NEW.status

    WHEN 'exports_worker: Running to Running', 'exports_worker: Delivering to Delivering' THEN
        rule := 'a lease can be renewed or released, but not removed';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := NEW.lease_expires_at IS NOT NULL;

    WHEN 'exports_worker: Queued to Running' THEN
        rule := 'a claim must increment the attempt count and set an attempt ID, a worker and a lease';
        allowed.attempt_id := NEW.attempt_id;
        allowed.attempt_count := NEW.attempt_count;
        allowed.claimed_by := NEW.claimed_by;
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := OLD.attempt_id IS NULL AND NEW.attempt_count = OLD.attempt_count + 1
                 AND num_nulls(NEW.attempt_id, NEW.claimed_by, NEW.lease_expires_at) = 0;

    WHEN 'exports_worker: Running to Delivering' THEN
        rule := 'authorization requires a current lease, no stop request, an original that has not '
                'completed, and the name, size and digest of the file';
        allowed.expected_file_name := NEW.expected_file_name;
        allowed.expected_file_bytes := NEW.expected_file_bytes;
        allowed.expected_file_sha256 := NEW.expected_file_sha256;
        allowed.delivery_authorized_at := NEW.delivery_authorized_at;
        -- The statement checks the lease after taking its last lock, and records that time. Reading the clock again
        -- here could reject an authorization that was valid.
        is_valid := OLD.stop_request_id IS NULL
                 AND num_nonnulls(OLD.expected_file_name, OLD.expected_file_bytes, OLD.expected_file_sha256,
                                  OLD.delivery_authorized_at) = 0
                 AND num_nulls(NEW.expected_file_name, NEW.expected_file_bytes, NEW.expected_file_sha256) = 0
                 AND NEW.delivery_authorized_at >= statement_timestamp()
                 AND NEW.delivery_authorized_at < OLD.lease_expires_at;
        IF NEW.replaces_job_id IS NOT NULL THEN
            is_valid := is_valid AND NOT EXISTS (
                SELECT FROM public.export_jobs o WHERE o.id = NEW.replaces_job_id AND o.status = 'Completed');
        END IF;

    WHEN 'exports_worker: Delivering to Completed', 'exports_worker: Delivering to OutcomeUnknown' THEN
        rule := 'the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := NEW.lease_expires_at IS NULL;

    WHEN 'exports_worker: Delivering to Failed' THEN
        rule := 'the failure reason must be NotDelivered, FinalNameOccupied or, for a replacement, '
                'OriginalDelivered; the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.lease_expires_at IS NULL AND CASE NEW.failure_reason
            WHEN 'NotDelivered' THEN true
            WHEN 'FinalNameOccupied' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            ELSE NEW.failure_reason IS NULL END;  -- ck_export_jobs_failure rejects a missing reason

    WHEN 'exports_worker: Running to Failed' THEN
        rule := 'the failure reason must be BuildFailed, FinalNameOccupied, OriginalDelivered (replacements only) or '
                'AttemptsExhausted (expired lease and no stop request); the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.lease_expires_at IS NULL AND CASE NEW.failure_reason
            WHEN 'BuildFailed' THEN true
            WHEN 'FinalNameOccupied' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            WHEN 'AttemptsExhausted' THEN
                OLD.lease_expires_at < clock_timestamp() AND OLD.stop_request_id IS NULL
            ELSE NEW.failure_reason IS NULL END;

    WHEN 'exports_worker: Running to Stopped' THEN
        rule := 'stopping requires a recorded stop request; the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := OLD.stop_request_id IS NOT NULL AND NEW.lease_expires_at IS NULL;

    WHEN 'exports_worker: Running to Queued' THEN
        rule := 'a takeover needs an expired lease and no stop request, and must clear the attempt columns';
        allowed.attempt_id := NULL;
        allowed.claimed_by := NULL;
        allowed.lease_expires_at := NULL;
        allowed.woken_at := NEW.woken_at;
        is_valid := OLD.lease_expires_at < clock_timestamp() AND OLD.stop_request_id IS NULL;

    WHEN 'exports_worker: Queued to Queued' THEN
        rule := 'woken_at must not decrease; sweep_count may only increase by one, with a new wake-up';
        allowed.woken_at := NEW.woken_at;
        allowed.sweep_count := NEW.sweep_count;
        is_valid := NEW.woken_at >= OLD.woken_at AND (NEW.sweep_count = OLD.sweep_count
                 OR NEW.sweep_count = OLD.sweep_count + 1 AND NEW.woken_at > OLD.woken_at);

    WHEN 'exports_worker: Queued to Rejected' THEN
        is_valid := true;

    WHEN 'exports_api: Queued to Queued' THEN
        rule := 'a change of terms must increment the version, and is not allowed for a replacement';
        allowed.destination_id := NEW.destination_id;
        allowed.version := NEW.version;
        allowed.woken_at := NEW.woken_at;
        is_valid := NEW.version = OLD.version + 1 AND OLD.replaces_job_id IS NULL;

    WHEN 'exports_api: Queued to Canceled' THEN
        rule := 'a cancellation must reference its request';
        allowed.cancellation_request_id := NEW.cancellation_request_id;
        is_valid := OLD.cancellation_request_id IS NULL AND NEW.cancellation_request_id IS NOT NULL;

    WHEN 'exports_api: Running to Running' THEN
        rule := 'a stop request cannot be replaced or withdrawn';
        allowed.stop_request_id := NEW.stop_request_id;
        is_valid := OLD.stop_request_id IS NULL AND NEW.stop_request_id IS NOT NULL;

    WHEN 'exports_reconciler: OutcomeUnknown to Completed', 'exports_acknowledger: OutcomeUnknown to Completed' THEN
        is_valid := true;

    WHEN 'exports_reconciler: OutcomeUnknown to Failed' THEN
        rule := 'the failure reason must be NotDelivered';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := coalesce(NEW.failure_reason, 'NotDelivered') = 'NotDelivered';

    WHEN 'exports_reconciler: Completed to Failed' THEN
        rule := 'only an authorized delivery can be corrected, to NotDelivered or, for a replacement, OriginalDelivered';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.delivery_authorized_at IS NOT NULL AND CASE NEW.failure_reason
            WHEN 'NotDelivered' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            ELSE NEW.failure_reason IS NULL END;

    WHEN 'exports_reconciler: Failed to Completed' THEN
        rule := 'only an authorized delivery can be corrected';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.delivery_authorized_at IS NOT NULL;

    ELSE
        IF OLD.status = NEW.status THEN
            RAISE EXCEPTION USING ERRCODE = 'XJ004',
                MESSAGE = format('%s may not update an export in status %s', current_user, OLD.status);
        END IF;
        RAISE EXCEPTION USING ERRCODE = 'XJ002',
            MESSAGE = format('%s may not move an export from %s to %s', current_user, OLD.status, NEW.status);
    END CASE;

    IF is_valid IS NOT TRUE THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ003', DETAIL = rule,
            MESSAGE = format('the conditions for the transition from %s to %s are not met', OLD.status, NEW.status);
    END IF;
    IF allowed IS DISTINCT FROM NEW THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ004', DETAIL = rule,
            MESSAGE = format('%s may not change %s in the transition from %s to %s', current_user,
                (SELECT string_agg(n.key, ', ' ORDER BY n.key)
                 FROM jsonb_each(to_jsonb(NEW)) n JOIN jsonb_each(to_jsonb(allowed)) a USING (key)
                 WHERE n.value <> a.value), OLD.status, NEW.status);
    END IF;
    RETURN NEW;
END $$;
