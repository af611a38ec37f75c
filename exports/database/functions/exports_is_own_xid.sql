-- Purpose: Tells the proof triggers which rows are new. A subtransaction has a later ID than its parent, and a visible
-- row whose transaction is still in progress must be our own.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether a visible row was written by the current transaction or one of its subtransactions.
CREATE OR REPLACE FUNCTION exports_is_own_xid(written_by xid) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    current_id bigint;
    ahead bigint;
BEGIN
    IF written_by = pg_current_xact_id()::xid THEN
        RETURN true;
    END IF;
    current_id := pg_current_xact_id()::text::bigint;
    ahead := (written_by::text::bigint - current_id % 4294967296 + 4294967296) % 4294967296;
    IF ahead > 2147483647 OR written_by::text::bigint < 3 THEN  -- an earlier transaction, or a frozen row
        RETURN false;
    END IF;
    RETURN pg_xact_status((current_id + ahead)::text::xid8) = 'in progress';
END $$;
