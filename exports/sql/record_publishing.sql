-- Transition: none; records the intent to publish and the temporary file names, before the attempt's first rename.
-- Guard: the attempt owns the job, which is Delivering; no privacy request excludes a contact that is about to be sent;
-- the deadline has not passed, by a clock read under the lock.
-- Locks: the job's row FOR NO KEY UPDATE, so a concurrent takeover either prevents this record or sees it.
-- Role: exports_worker
-- Returns: one result code: Recorded, ContactSuppressed, DeadlineOver or NotOwner.
WITH locked AS MATERIALIZED (
    SELECT id, tenant_id, status, attempt_id, delivery_authorized_at
    FROM export_jobs
    WHERE id = %(job_id)s::uuid
    FOR NO KEY UPDATE),
evaluated AS MATERIALIZED (
    SELECT id, attempt_id,
           CASE
               WHEN attempt_id IS DISTINCT FROM %(attempt_id)s::uuid THEN 'NotOwner'
               WHEN status <> 'Delivering' THEN 'NotOwner'
               WHEN %(sends_contacts)s::boolean AND exports_is_objected_to(tenant_id, attempt_id) THEN 'ContactSuppressed'
               WHEN delivery_authorized_at + make_interval(secs => %(deadline_seconds)s::float8) > clock_timestamp()
                   THEN 'Recorded'
               ELSE 'DeadlineOver'
           END AS result
    FROM locked),
event AS (
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, observed_by, detail, recorded_at)
    SELECT id, attempt_id, 'DeliveryEvidence', %(observed_by)s::text, %(detail)s::text, clock_timestamp()
    FROM evaluated
    WHERE result = 'Recorded')
SELECT coalesce((SELECT result FROM evaluated), 'NotOwner') AS result;
