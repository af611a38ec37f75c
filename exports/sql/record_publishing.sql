-- Transition: nothing; records, before its first rename, that the attempt is about to publish and under which temporary names.
-- Guard: this attempt, Delivering, and its deadline not over by a clock read under the lock.
-- Locks: the job's row FOR NO KEY UPDATE: a takeover commits first and refuses this record, or waits and finds it.
-- Role: exports_worker
-- Returns: one row, one word: Recorded, DeadlineOver or NotOwner.
WITH locked AS MATERIALIZED (
    SELECT id, status, attempt_id, delivery_authorized_at
    FROM export_jobs
    WHERE id = %(job_id)s::uuid
    FOR NO KEY UPDATE),
judged AS MATERIALIZED (
    SELECT id, attempt_id,
           CASE
               WHEN attempt_id IS DISTINCT FROM %(attempt_id)s::uuid THEN 'NotOwner'
               WHEN status <> 'Delivering' THEN 'NotOwner'
               WHEN delivery_authorized_at + make_interval(secs => %(deadline_seconds)s::float8) > clock_timestamp()
                   THEN 'Recorded'
               ELSE 'DeadlineOver'
           END AS word
    FROM locked),
event AS (
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
    SELECT id, attempt_id, 'DeliveryEvidence', %(observed_by)s::text, %(detail)s::text, clock_timestamp()
    FROM judged
    WHERE word = 'Recorded')
SELECT coalesce((SELECT word FROM judged), 'NotOwner') AS word;
