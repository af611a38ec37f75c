-- Purpose: Reads the signals of a restore or failover, which exports.database.rewinds explains.
-- Locks: none.
-- Role: the caller's.
-- Returns: one row. A signal that the server withholds is NULL.
CREATE OR REPLACE FUNCTION exports_current_identity(OUT system_identifier bigint, OUT timeline bigint, OUT table_oid bigint)
LANGUAGE plpgsql AS $$
BEGIN
    table_oid := 'public.export_jobs'::regclass::bigint;
    -- Some managed services withhold these functions, and a standby has no current WAL position.
    BEGIN
        system_identifier := (pg_control_system()).system_identifier;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN NULL;
    END;
    BEGIN
        -- Not pg_control_checkpoint(), which reports the old timeline until the first checkpoint after a promotion.
        timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN NULL;
    END;
END $$;
