-- Purpose: Allows only exports_api to create an export, and only in its initial state (I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ001.
CREATE OR REPLACE FUNCTION export_jobs_creation() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    IF current_user <> 'exports_api' THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ001', MESSAGE = format('%s may not create an export', current_user);
    END IF;
    IF NEW.status <> 'Queued' OR NEW.version <> 1 OR NEW.attempt_count <> 0 OR NEW.sweep_count <> 0
       OR num_nonnulls(NEW.attempt_id, NEW.claimed_by, NEW.lease_expires_at, NEW.stop_request_id,
                       NEW.cancellation_request_id, NEW.expected_file_name, NEW.expected_file_bytes,
                       NEW.expected_file_sha256, NEW.delivery_authorized_at) > 0 THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ001',
            MESSAGE = 'a new export must be Queued, at version 1, with no attempt, request or expected file';
    END IF;
    RETURN NEW;
END $$;
