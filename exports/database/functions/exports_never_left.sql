-- Purpose: A download export discloses nothing until a download is recorded (I14). One that a rewind interrupted has no
-- stored file to show that, so it counts as received unless it has failed.
-- Locks: none.
-- Role: exports_api, exports_worker, exports_auditor, exports_owner (retention).
-- Returns: whether the export is a download whose file is known not to have left.
CREATE OR REPLACE FUNCTION exports_never_left(job export_jobs) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT EXISTS (SELECT FROM public.destinations d
                   WHERE d.id = job.destination_id AND public.exports_has_trait(d.kind, 'stores_files'))
       AND (job.status = 'Failed' OR EXISTS (SELECT FROM public.stored_files f WHERE f.job_id = job.id))
       AND NOT EXISTS (SELECT FROM public.downloads r WHERE r.file_id = job.id)
$$;
