-- Invariant: I8
-- Violation: a replacement was authorized with another name, server or folder than an earlier export of its key.
SELECT r.id, 'was authorized as ' || quote_literal(r.expected_file_name) || ', in conflict with ' || earlier.id
FROM export_jobs r
JOIN export_jobs earlier ON earlier.tenant_id = r.tenant_id AND earlier.delivery_key = r.delivery_key
CROSS JOIN LATERAL exports_claimed_contract(r.id, r.attempt_id) replacing
WHERE r.replaces_job_id IS NOT NULL AND earlier.delivery_authorized_at < r.delivery_authorized_at
  AND (r.expected_file_name <> earlier.expected_file_name OR EXISTS (
      SELECT FROM exports_claimed_contract(earlier.id, earlier.attempt_id) replaced
      WHERE replaced.place <> replacing.place));
