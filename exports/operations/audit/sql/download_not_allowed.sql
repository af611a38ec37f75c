-- Invariant: I11
-- Violation: a file was downloaded by someone other than its recipient, or after it had expired (allowing a minute for
-- the download's statement).
SELECT j.id, 'was downloaded by ' || d.downloaded_by || ' at ' || d.recorded_at
FROM downloads d JOIN stored_files f ON f.job_id = d.file_id JOIN export_jobs j ON j.id = d.file_id
WHERE d.downloaded_by <> j.created_by OR NOT d.is_presumed AND d.recorded_at > f.expires_at + interval '1 minute';
