-- Purpose: Stops authorizations during a freeze and after a restore. VOLATILE, so that it sees what was committed while
-- its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether all exports are frozen.
CREATE OR REPLACE FUNCTION exports_frozen() RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.holds h
                   WHERE h.cause IN ('Frozen', 'Rewound') AND h.ended_at IS NULL
                     AND (h.until IS NULL OR h.until > clock_timestamp()))
        -- `pg_restore --clean` replaces the tables without ending any session, so the check on connect cannot detect it.
        OR NOT EXISTS (SELECT FROM public.database_identity WHERE table_oid = 'public.export_jobs'::regclass::bigint);
END $$;
