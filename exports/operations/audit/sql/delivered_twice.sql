-- Invariant: I8
-- Violation: two exports of one delivery key are Completed, and no later reconciliation of the original
-- explains it.
SELECT o.id, 'and ' || r.id || ' both completed delivery key ' || o.delivery_key
FROM export_jobs o
JOIN export_jobs r ON r.tenant_id = o.tenant_id AND r.delivery_key = o.delivery_key AND r.id <> o.id
WHERE o.status = 'Completed' AND r.status = 'Completed' AND r.replaces_job_id IS NOT NULL
  AND (o.replaces_job_id IS NULL OR o.id < r.id)
  AND NOT EXISTS (  -- the rule duplicate_delivery reports these as notices
      SELECT FROM export_attempt_events authorized
      WHERE r.replaces_job_id = o.id AND authorized.job_id = r.id AND authorized.kind = 'DeliveryAuthorized'
        AND authorized.recorded_at < (
            SELECT e.recorded_at FROM export_attempt_events e
            WHERE e.job_id = o.id AND e.kind IN ('Reconciled', 'Corrected')
            ORDER BY e.id DESC
            LIMIT 1));
