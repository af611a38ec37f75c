-- Transition: Queued → Running: cutoff 1, with its Claimed event and a lease (I1, I2).
-- Guard: still Queued in the version whose terms policy evaluated, with room for one more running at its destination
-- and no attempt there under a sequential contract.
-- Locks: the destination's gate, which claims pass one at a time, until the transaction ends; then the job's row.
-- Role: exports_worker
-- Returns: one row, one word: Claimed, Full or Lost.
WITH gate AS (
    SELECT pg_advisory_xact_lock(hashtextextended(%(destination_id)s::text, 0))),
room (is_left) AS (
    -- The function sees every claim that was committed while the gate was waited for; a count written here would not.
    SELECT exports_running_at(%(destination_id)s::uuid) < %(max_running)s::int
           AND NOT exports_running_in_sequence(%(destination_id)s::uuid)
    FROM gate),
claimed AS (
    UPDATE export_jobs j
    SET status = 'Running', attempt_id = %(attempt_id)s::uuid, attempt_count = j.attempt_count + 1,
        claimed_by = %(worker_id)s::text,
        lease_expires_at = clock_timestamp() + make_interval(secs => %(lease_seconds)s::float8)
    FROM room
    WHERE room.is_left AND j.id = %(job_id)s::uuid AND j.status || '' = 'Queued' AND j.version = %(checked_version)s::int
    RETURNING j.id, j.attempt_id, j.version, j.claimed_by),
event AS (
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, worker_id, detail, recorded_at)
    SELECT id, attempt_id, 'Claimed', version, claimed_by, %(contract_id)s::text, clock_timestamp() FROM claimed)
SELECT CASE WHEN EXISTS (SELECT FROM claimed) THEN 'Claimed' WHEN is_left THEN 'Lost' ELSE 'Full' END AS word FROM room;
