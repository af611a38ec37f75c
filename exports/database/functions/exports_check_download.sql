-- Purpose: Decides whether a user may download an export's file now (I11). VOLATILE, so that it sees what was committed
-- while the download waited for its lock.
-- Locks: none.
-- Role: exports_api.
-- Returns: NotRecipient, NotDownloader, or the result of `exports_check_file`.
CREATE OR REPLACE FUNCTION exports_check_download(job uuid, requester int) RETURNS text LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE
            WHEN NOT public.exports_has_trait(d.kind, 'needs_user') OR j.created_by <> 'user:' || u.username THEN 'NotRecipient'
            WHEN NOT (u.is_active AND u.is_staff) THEN 'NotDownloader'
            WHEN NOT u.is_superuser AND NOT EXISTS (
                SELECT FROM public.memberships m, public.auth_permission p
                WHERE m.user_id = u.id AND m.tenant_id = j.tenant_id AND p.codename = 'download_exportjob'
                  AND p.id IN (SELECT permission_id FROM public.auth_user_user_permissions WHERE user_id = u.id
                               UNION ALL
                               SELECT permission_id FROM public.auth_user_groups
                               JOIN public.auth_group_permissions USING (group_id) WHERE user_id = u.id))
                THEN 'NotDownloader'
            ELSE public.exports_check_file(job) END
        FROM public.stored_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.destinations d ON d.id = j.destination_id
        JOIN public.auth_user u ON u.id = requester
        WHERE f.job_id = job), 'NotStored');
END $$;
