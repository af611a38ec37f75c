-- Purpose: Keeps retention from deleting what the review of a restore needs. A restored database looks unchanged until
-- another role has compared it with the high-water mark, which retention cannot read. A restore from a snapshot or a
-- base backup restarts the server, so that check must be later than the server's start.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER), for exports_retention.
-- Returns: 'frozen', 'unchecked', or NULL if retention may run.
CREATE OR REPLACE FUNCTION exports_retention_obstacle() RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    is_unchecked boolean;
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not run retention', session_user);
    END IF;
    -- Read first, because a check commits its freeze together with the new identity.
    SELECT known.checked_at < pg_postmaster_start_time() OR known.system_identifier <> actual.system_identifier
           OR known.timeline <> actual.timeline
    INTO is_unchecked FROM public.database_identity known, public.exports_current_identity() actual;
    RETURN CASE WHEN public.exports_frozen() THEN 'frozen' WHEN is_unchecked THEN 'unchecked' END;
END $$;
