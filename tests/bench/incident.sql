-- Adds an incident to a history: in the last day, one partner's exports ended unknown, and were reconciled as not
-- delivered on its word. Each is a mailing of its own. Run statement by statement, with the triggers off.

CREATE TEMPORARY TABLE incident AS
SELECT i, md5('incident ' || i)::uuid AS id, md5('incident attempt ' || i)::uuid AS attempt_id, d.tenant_id,
       d.id AS destination_id, d.active_contract_id, now() - interval '1 hour' - i * interval '20 hours' / %(count)s AS created
FROM destinations d, generate_series(%(count)s::int, 1, -1) AS i WHERE d.name = %(partner)s;

INSERT INTO export_jobs (id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by,
    expected_file_name, expected_file_bytes, expected_file_sha256, delivery_authorized_at, woken_at, failure_reason,
    delivery_key, created_by, created_at)
SELECT id, tenant_id, 'Failed', 1, destination_id, attempt_id, 1, 'worker-1', 'contacts-' || id || '.csv', 100000,
       sha256(id::text::bytea), created + interval '5 seconds', created, 'NotDelivered', id::text, 'client:crm', created
FROM incident;

INSERT INTO deliveries (tenant_id, delivery_key, original_job_id) SELECT tenant_id, id::text, id FROM incident;

INSERT INTO creation_requests (job_id, tenant_id, requested_by, destination_id, name, recorded_at)
SELECT id, tenant_id, 'client:crm', destination_id, 'Mailing ' || i, created FROM incident;

INSERT INTO authorized_files (attempt_id, job_id, rows, revision) SELECT attempt_id, id, 1000, %(revision)s FROM incident;

INSERT INTO export_attempt_events (job_id, attempt_id, kind, version, contract_id, worker_id, observed_by, detail, recorded_at,
                                   outcome, explanation, evidence_ref, justification)
SELECT id, attempt_id, e.kind, CASE e.kind WHEN 'Claimed' THEN 1 END, CASE e.kind WHEN 'Claimed' THEN active_contract_id END,
       CASE WHEN e.observed_by IS NULL THEN 'worker-1' END, e.observed_by, e.detail, created + e.after * interval '1 second',
       e.outcome, CASE WHEN e.outcome IS NOT NULL THEN 'as it was seen' END, CASE e.kind WHEN 'Reconciled' THEN 'ticket 7' END,
       CASE e.kind WHEN 'Reconciled' THEN 'They said so.' END
FROM incident CROSS JOIN LATERAL (VALUES
    (1, 'Claimed', NULL, NULL, NULL),
    (5, 'DeliveryAuthorized', NULL, 'contacts-' || id || '.csv', NULL),
    (7, 'DeliveryEvidence', 'worker-1', replace(%(sent)s, 'contacts.csv', 'contacts-' || id || '.csv'), NULL),
    (11, 'Finished', NULL, 'OutcomeUnknown: as it was seen', 'OutcomeUnknown'),
    (600, 'DeliveryEvidence', 'user:olga', %(denied)s, NULL),
    (601, 'Reconciled', 'user:olga', 'Failed: ticket 7; as it was seen', 'Failed')
    ) AS e (after, kind, observed_by, detail, outcome)
ORDER BY created, e.after;
