-- Records a download if `exports_check_download` allows it, and returns that function's result.
-- Privacy requests change their links under the lock that this statement shares. A request therefore either commits
-- first and refuses the download, or sees its record and notifies the partner (I11, I14).
WITH locked AS MATERIALIZED (
    SELECT id, created_by, pg_advisory_xact_lock_shared(hashtextextended(%(links_lock)s::text, 0))
    FROM export_jobs
    WHERE id = %(job_id)s::uuid),
evaluated AS MATERIALIZED (
    SELECT id, created_by, exports_check_download(id, %(user_id)s::int) AS result FROM locked),
recorded AS (
    INSERT INTO downloads (id, file_id, downloaded_by)
    SELECT %(download_id)s::uuid, id, created_by FROM evaluated WHERE result = 'Allowed')
SELECT result FROM evaluated;
