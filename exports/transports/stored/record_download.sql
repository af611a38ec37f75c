-- Records a download if it is allowed, and returns the result of `exports_check_download`. A collector is no user, so
-- the caller has checked who they are, and only the file is checked here.
-- Privacy requests change their links under the lock that this statement shares. A request therefore either commits
-- first and refuses the download, or sees its record and notifies the partner (I11, I14). The lock on the file
-- does the same for a recall, which deletes it.
WITH locked AS MATERIALIZED (
    SELECT id, created_by, pg_advisory_xact_lock_shared(hashtextextended(%(links_lock)s::text, 0))
    FROM export_jobs
    WHERE id = %(job_id)s::uuid),
kept AS MATERIALIZED (
    SELECT FROM locked JOIN stored_files f ON f.job_id = locked.id FOR SHARE OF f),
evaluated AS MATERIALIZED (
    SELECT id, created_by,
           CASE WHEN %(collector)s::text IS NULL THEN exports_check_download(id, %(user_id)s::int)
                ELSE exports_check_file(id) END AS result
    FROM locked, (SELECT count(*) FROM kept) waited),
recorded AS (
    INSERT INTO downloads (id, file_id, downloaded_by)
    SELECT %(download_id)s::uuid, id, coalesce(%(collector)s::text, created_by) FROM evaluated WHERE result = 'Allowed')
SELECT result FROM evaluated;
