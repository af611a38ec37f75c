-- Purpose: Allows each role to record only its own kinds of event (I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ005.
CREATE OR REPLACE FUNCTION export_attempt_events_kind() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_user = 'exports_owner'
       OR current_user = 'exports_worker' AND NEW.kind NOT IN ('Reconciled', 'Corrected')
       OR current_user = 'exports_reconciler' AND NEW.kind IN ('Reconciled', 'Corrected', 'DeliveryEvidence')
       OR current_user = 'exports_acknowledger' AND NEW.kind IN ('Reconciled', 'DeliveryEvidence') THEN
        RETURN NEW;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'XJ005',
        MESSAGE = format('%s may not record an event of kind %s', current_user, NEW.kind);
END $$;
