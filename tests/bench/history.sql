-- Generates a history of exports for existing tenants and contacts. Run statement by statement, with the triggers off.
-- Each row is derived from its age, so a short history equals the end of a long one. Revisions count the days.

INSERT INTO destinations (id, tenant_id, name, kind, is_enabled)
SELECT md5('destination ' || t || ' ' || d)::uuid, md5('tenant ' || t)::uuid, 'partner-' || t || '-' || d, 'sftp', true
FROM generate_series(1, %(tenants)s) AS t, generate_series(1, 5) AS d;

INSERT INTO destination_contracts
SELECT version.* FROM destinations d, jsonb_populate_record(NULL::destination_contracts, %(contract)s::jsonb || jsonb_build_object(
    'id', md5('contract ' || d.id)::uuid, 'destination_id', d.id, 'version', 1, 'reason', 'agreed by mail',
    'created_by', 'user:olga', 'created_at', clock_timestamp())) version;

UPDATE destinations SET active_contract_id = md5('contract ' || id)::uuid;

UPDATE contact_stores SET revision = %(revision)s, hashed_revision = %(revision)s, imported_at = clock_timestamp();

-- A twelfth belongs to the first tenant; the last tenant has a few, all of them old.
-- The newest exports are unfinished. About 95 percent of the others are delivered.
WITH numbered AS (
    SELECT i, md5('job ' || i)::uuid AS id,
           CASE WHEN i > %(jobs)s - 100 THEN %(tenants)s WHEN i %% 12 = 0 THEN 1
                ELSE 2 + (i - i / 12) %% (%(tenants)s - 2) END AS t,
           now() - i * (%(days)s * interval '1 day' / %(jobs)s) AS created,
           abs(hashint4(i) %% 1000) AS bucket
    FROM generate_series(%(jobs)s::int, 1, -1) AS i),
drawn AS (
    SELECT *,
           -- These two are the second tenant's, because a file on its way would postpone the first tenant's notices.
           CASE WHEN i = 52 THEN 'Running' WHEN i = 104 THEN 'Delivering' WHEN i <= %(queued)s THEN 'Queued'
                WHEN i = 12 * %(queued)s::int THEN 'OutcomeUnknown'
                WHEN bucket < 15 THEN 'Failed' WHEN bucket < 35 THEN 'Canceled' WHEN bucket < 45 THEN 'Stopped'
                WHEN bucket < 55 THEN 'Rejected' WHEN bucket < 56 AND i %% 5 = 0 THEN 'OutcomeUnknown' ELSE 'Completed' END AS status,
           CASE WHEN bucket < 1 AND i %% 5 = 0 THEN 'FinalNameOccupied' WHEN bucket < 4 THEN 'NotDelivered' WHEN bucket < 6 THEN 'AttemptsExhausted'
                ELSE 'BuildFailed' END AS reason
    FROM numbered),
flagged AS (
    SELECT *, status IN ('Running', 'Delivering') AS is_open,
           status IN ('Delivering', 'Completed', 'OutcomeUnknown') OR status = 'Failed' AND reason = 'NotDelivered' AS sent,
           status NOT IN ('Queued', 'Canceled', 'Rejected') AS claimed
    FROM drawn)
INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by,
    lease_expires_at, stop_request_id, cancellation_request_id, expected_file_name, expected_file_bytes,
    expected_file_sha256, delivery_authorized_at, woken_at, failure_reason, delivery_key, created_by, sweep_count, created_at)
SELECT id, md5('tenant ' || t)::uuid, status, 1, md5('destination ' || t || ' ' || 1 + abs(hashint4(-i) %% 5))::uuid,
       CASE WHEN claimed THEN md5('attempt ' || i)::uuid END, claimed::int, CASE WHEN claimed THEN 'worker-' || i %% 4 END,
       CASE WHEN is_open THEN clock_timestamp() + interval '1 day' END,
       CASE WHEN status = 'Stopped' THEN md5('cancellation ' || i)::uuid END,
       CASE WHEN status = 'Canceled' THEN md5('cancellation ' || i)::uuid END,
       CASE WHEN sent THEN 'contacts-' || id || '.csv' END, CASE WHEN sent THEN 100000 END,
       CASE WHEN sent THEN sha256(id::text::bytea) END, CASE WHEN sent THEN created + interval '5 seconds' END,
       created, CASE WHEN status = 'Failed' THEN reason END, id::text,
       CASE WHEN i %% 50 = 0 THEN 'user:olga' WHEN i %% 20011 = 1 THEN 'user:rare' WHEN i > %(jobs)s - 500 THEN 'client:gone' ELSE 'client:crm' END,
       CASE WHEN status = 'Queued' AND i %% 2000 = 0 THEN 5 ELSE 0 END, created
FROM flagged;

INSERT INTO deliveries (tenant_id, delivery_key, original_job_id)
SELECT tenant_id, delivery_key, id FROM export_jobs;

-- Each tenant's fifth partner gets mailings: every export has its own selection, of conditions or of 100 contacts.
INSERT INTO selections (id, tenant_id, rules, numbers, unknown_count, erased_count)
SELECT j.id, j.tenant_id, %(rules)s::jsonb,
       CASE WHEN j.id::text < '8' THEN ARRAY(SELECT id FROM contacts WHERE tenant_id = j.tenant_id ORDER BY external_id LIMIT 100) END, 0, 0
FROM export_jobs j JOIN destinations d ON d.id = j.destination_id WHERE d.name LIKE '%%-5';

INSERT INTO creation_requests (job_id, tenant_id, requested_by, destination_id, selection_id, name, recorded_at)
SELECT id, j.tenant_id, created_by, destination_id, s.id, CASE WHEN s.id IS NULL THEN '' ELSE 'Mailing' END, created_at
FROM export_jobs j LEFT JOIN selections s USING (id) ORDER BY created_at;

INSERT INTO schedules (id, destination_id, name, column_values, cron_line, time_zone, window_hours, waits, next_run_at)
SELECT id, id, '', '{}', '0 6 * * *', 'UTC', 12, false, now() + interval '1 year' FROM destinations WHERE name NOT LIKE '%%-5';

INSERT INTO schedule_runs (schedule_id, due_at, outcome, job_id, recorded_at)
SELECT s.id, created_at, %(started)s, j.id, created_at FROM export_jobs j JOIN schedules s USING (destination_id) ORDER BY created_at;

-- Retention keeps a week of wake-ups.
INSERT INTO outbox (message_id, kind, job_id, tenant_id, created_at, published_at)
SELECT md5('wake-up ' || id)::uuid, 'ExportReady', id, tenant_id, created_at, created_at + interval '40 milliseconds'
FROM export_jobs WHERE created_at > now() - interval '8 days';

INSERT INTO authorized_files (attempt_id, job_id, rows, revision)
SELECT attempt_id, id, 1000, %(revision)s - extract(day FROM now() - created_at) FROM export_jobs WHERE delivery_authorized_at IS NOT NULL;

-- The temporary table `bitmaps` has each tenant's contacts for mailings, for recent files and for older ones.
INSERT INTO exported_contacts (part, attempt_id, members)
SELECT b.part, j.attempt_id, b.members
FROM export_jobs j LEFT JOIN selections s USING (id)
JOIN bitmaps b ON b.tenant_id = j.tenant_id AND b.kind = CASE
    WHEN s.id IS NOT NULL THEN 'mailing' WHEN j.created_at > now() - interval '30 days' THEN 'recent' ELSE 'older' END
WHERE j.delivery_authorized_at IS NOT NULL ORDER BY j.created_at;

-- Each contact's email address has changed at regular intervals.
INSERT INTO former_identifiers (contact_id, last_revision, tenant_id, external_id, originals, normalized, recorded_at)
SELECT id, %(revision)s - age, tenant_id, external_id, ARRAY[age || originals[1]], ARRAY[age || originals[1]], now() - age * interval '1 day'
FROM contacts, generate_series(1 + id %% %(days_per_change)s, %(days)s, %(days_per_change)s) AS age ORDER BY age DESC;

-- Each tenant has a daily import, like its first.
INSERT INTO contact_imports ({import_columns}, id, created_at, finished_at)
SELECT {import_columns}, gen_random_uuid(), created_at - age * interval '1 day', finished_at - age * interval '1 day'
FROM contact_imports, generate_series(1, %(days)s::int) AS age ORDER BY age DESC;

INSERT INTO dismissals (job_id, is_undone, reason, recorded_by, recorded_at)
SELECT id, false, 'the next file arrived', 'user:olga', created_at + interval '1 day'
FROM export_jobs WHERE status IN ('Failed', 'OutcomeUnknown') AND created_at < now() - interval '30 days';

INSERT INTO cancellation_requests (tenant_id, id, job_id, requested_by, reason, outcome, found_status,
    found_attempt_id, found_attempt_count, recorded_at)
SELECT tenant_id, coalesce(stop_request_id, cancellation_request_id, md5('late ' || id)::uuid), id, 'user:olga', 'wrong list',
       CASE status WHEN 'Canceled' THEN 'CanceledWhileQueued' WHEN 'Stopped' THEN 'StopRequested' ELSE 'AlreadyEnded' END,
       CASE status WHEN 'Canceled' THEN 'Queued' WHEN 'Stopped' THEN 'Running' ELSE status END,
       attempt_id, attempt_count, created_at + interval '1 second'
FROM export_jobs
WHERE status IN ('Canceled', 'Stopped') OR status = 'Completed' AND expected_file_sha256 < '\x02';

INSERT INTO export_rejections (job_id, version, reasons, recorded_at)
SELECT id, 1, '["The partner is disabled."]', created_at + interval '1 second' FROM export_jobs WHERE status = 'Rejected';

-- About 1 percent of delivered exports had an earlier attempt that recovery requeued, and about 1 percent were reconciled.
-- A few have evidence that arrived after the outcome.
INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, contract_id, worker_id, observed_by, detail, recorded_at,
                                   outcome, explanation, evidence_ref)
SELECT j.id, CASE WHEN e.after < 1 THEN md5('lost ' || j.id)::uuid ELSE j.attempt_id END, e.kind,
       CASE e.kind WHEN 'Claimed' THEN 1 END, CASE e.kind WHEN 'Claimed' THEN md5('contract ' || j.destination_id)::uuid END,
       CASE WHEN e.kind <> 'DeliveryEvidence' THEN j.claimed_by END,
       CASE WHEN e.kind = 'DeliveryEvidence' THEN j.claimed_by END, e.detail, j.created_at + e.after * interval '1 second',
       CASE WHEN e.kind IN ('Finished', 'Reconciled') THEN j.status END,
       CASE e.kind WHEN 'Finished' THEN 'as it was seen' WHEN 'Reconciled' THEN 'received' END,
       CASE e.kind WHEN 'Reconciled' THEN 'ticket 7' END
FROM export_jobs j CROSS JOIN LATERAL (VALUES
    (0.2, CASE WHEN j.expected_file_sha256 > '\xfd' THEN 'Claimed' END, NULL),
    (0.4, CASE WHEN j.expected_file_sha256 > '\xfd' THEN 'RequeuedByRecovery' END,
          CASE WHEN j.expected_file_sha256 > '\xfe' THEN 'returned' END),
    (1, 'Claimed', NULL),
    (5, CASE WHEN j.delivery_authorized_at IS NOT NULL THEN 'DeliveryAuthorized' END, j.expected_file_name),
    (7, CASE WHEN j.delivery_authorized_at IS NOT NULL AND j.status <> 'Delivering' THEN 'DeliveryEvidence' END, %(sent)s),
    (8, CASE WHEN j.status = 'Completed' THEN 'DeliveryEvidence' END, %(answered)s),
    (9, CASE WHEN j.status = 'Completed' AND j.expected_file_sha256 > '\xfd' THEN 'DeliveryEvidence' END, %(looked)s),
    (11, CASE WHEN j.status IN ('Completed', 'OutcomeUnknown') OR j.failure_reason = 'NotDelivered' THEN 'Finished'
              WHEN j.status IN ('Failed', 'Stopped') THEN j.status END, j.status || ': as it was seen'),
    (12, CASE WHEN j.status = 'Completed' AND j.expected_file_sha256 BETWEEN '\x04' AND '\x07' THEN 'Reconciled' END,
         'Completed: ticket 7; received'),
    (13, CASE WHEN j.status = 'Completed' AND j.expected_file_sha256 < '\x0004' THEN 'DeliveryEvidence' END, %(late)s)
    ) AS e (after, kind, detail)
WHERE j.attempt_id IS NOT NULL AND e.kind IS NOT NULL;

INSERT INTO holds (id, tenant_id, destination_id, cause, reason, created_by, created_at, until, ended_at, ended_by, ended_reason, released_at)
SELECT md5('hold ' || h)::uuid, d.tenant_id, d.id, 'Unreachable', 'No response', 'worker-1',
       clock_timestamp() - h * interval '4 hours', clock_timestamp(), clock_timestamp(), 'machine', 'over', clock_timestamp()
FROM generate_series(1, 6 * %(days)s) AS h JOIN (SELECT *, row_number() OVER (ORDER BY id) AS n FROM destinations) AS d
  ON d.n = 1 + h %% (%(tenants)s * 5);

INSERT INTO holds (id, tenant_id, destination_id, cause, reason, created_by)
SELECT md5('pause ' || name)::uuid, tenant_id, id, 'Paused', 'their maintenance window', 'user:olga'
FROM destinations WHERE name IN ('partner-1-2', 'partner-3-1');
