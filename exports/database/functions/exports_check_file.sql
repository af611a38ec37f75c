-- Purpose: Decides whether an export's stored file may be downloaded now, whoever asks (I11). VOLATILE, so that it sees
-- what was committed while the download waited for its lock.
-- Locks: none.
-- Role: exports_api.
-- Returns: Allowed, NotStored, Expired, Deleted, ContactSuppressed, Disabled or Held.
CREATE OR REPLACE FUNCTION exports_check_file(job uuid) RETURNS text LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE
            WHEN f.expires_at <= clock_timestamp() THEN 'Expired'
            WHEN f.deleted_at IS NOT NULL THEN 'Deleted'
            WHEN public.exports_is_objected_to(j.tenant_id, j.attempt_id) THEN 'ContactSuppressed'
            WHEN NOT (t.is_active AND d.is_enabled) THEN 'Disabled'
            WHEN public.exports_frozen() THEN 'Held'
            WHEN EXISTS (SELECT FROM public.exports_holds_on(NULL, NULL, d.id, t.id) h WHERE h.cause = 'Paused') THEN 'Held'
            ELSE 'Allowed' END
        FROM public.stored_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.destinations d ON d.id = j.destination_id
        JOIN public.tenants t ON t.id = j.tenant_id
        WHERE f.job_id = job), 'NotStored');
END $$;
