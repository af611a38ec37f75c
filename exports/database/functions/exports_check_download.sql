-- Purpose: Decides whether a user may download an export's file now (I11). VOLATILE, so that it sees what was committed
-- while the download waited for its lock.
-- Locks: none.
-- Role: exports_api.
-- Returns: Allowed, NotStored, NotRecipient, NotDownloader, Expired, Deleted, ContactSuppressed, Disabled or Held.
CREATE OR REPLACE FUNCTION exports_check_download(job uuid, requester int) RETURNS text LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE
            WHEN j.created_by <> 'user:' || u.username THEN 'NotRecipient'
            WHEN NOT (u.is_active AND u.is_staff) THEN 'NotDownloader'
            WHEN NOT u.is_superuser AND NOT EXISTS (
                SELECT FROM public.memberships m, public.auth_permission p
                WHERE m.user_id = u.id AND m.tenant_id = j.tenant_id AND p.codename = 'download_exportjob'
                  AND p.id IN (SELECT permission_id FROM public.auth_user_user_permissions WHERE user_id = u.id
                               UNION ALL
                               SELECT permission_id FROM public.auth_user_groups
                               JOIN public.auth_group_permissions USING (group_id) WHERE user_id = u.id))
                THEN 'NotDownloader'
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
        JOIN public.auth_user u ON u.id = requester
        WHERE f.job_id = job), 'NotStored');
END $$;
