-- Purpose: Accepts a new identity and opens the freeze in one transaction, so that no role can do the first without the
-- second. If the high-water mark was not read, checked_at is kept for the next check.
-- Locks: database_identity FOR UPDATE, then the hold of an unfinished review.
-- Role: exports_owner (SECURITY DEFINER), for exports_api, exports_worker and exports_acknowledger.
-- Returns: the installation's ID, the new high-water mark, and the signals that indicate a rewind.
CREATE OR REPLACE FUNCTION exports_check_rewind(
    mark_installation uuid, mark timestamptz, is_mark_read boolean, is_synchronous boolean,
    OUT installation uuid, OUT new_mark timestamptz, OUT found_signals text[])
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    known public.database_identity;
    actual record;
    new_hold uuid := gen_random_uuid();
    earliest timestamptz;
BEGIN
    IF session_user NOT IN ('exports_api', 'exports_worker', 'exports_acknowledger') THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not check for rewinds', session_user);
    END IF;
    SELECT * INTO STRICT known FROM public.database_identity FOR UPDATE;
    SELECT * INTO actual FROM public.exports_current_identity();
    installation := known.installation_id;
    mark := CASE WHEN mark_installation = installation THEN mark END;
    found_signals := array_remove(ARRAY[
        CASE WHEN actual.system_identifier <> known.system_identifier THEN 'system_identifier' END,
        CASE WHEN actual.timeline <> known.timeline AND NOT is_synchronous THEN 'timeline' END,
        CASE WHEN actual.table_oid <> known.table_oid THEN 'table_oid' END,
        CASE WHEN mark > known.checked_at THEN 'high_water_mark' END], NULL);
    new_mark := known.checked_at;
    IF is_mark_read OR found_signals <> '{}' THEN
        new_mark := greatest(clock_timestamp(), known.checked_at + interval '1 microsecond', mark);
    END IF;
    UPDATE public.database_identity
    SET system_identifier = actual.system_identifier, timeline = actual.timeline, table_oid = actual.table_oid,
        checked_at = new_mark;
    IF found_signals = '{}' THEN
        RETURN;
    END IF;

    -- The decisions of an unfinished review may have been carried out in the time that was lost, so it starts over.
    WITH superseded AS (
        UPDATE public.holds
        SET ended_at = clock_timestamp(), ended_by = 'the rewind check', ended_reason = 'Superseded by another rewind.'
        WHERE cause = 'Rewound' AND ended_at IS NULL
        RETURNING id)
    SELECT least(min(r.lost_from), known.checked_at) INTO earliest
    FROM public.database_rewinds r JOIN superseded ON superseded.id = r.hold_id;
    INSERT INTO public.holds (id, cause, reason, created_by)
    VALUES (new_hold, 'Rewound', 'The database was restored or failed over, and may have lost recent changes. '
                                 'An administrator must review it before exports resume.', 'the rewind check');
    INSERT INTO public.database_rewinds (hold_id, signals, lost_from, detected_at)
    VALUES (new_hold, to_jsonb(found_signals), earliest, new_mark);
END $$;
