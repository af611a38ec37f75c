-- Invariant: I8
-- Notice: the original was reconciled as Completed after its replacement had been authorized: the
-- partner received the file twice.
SELECT o.id, 'and its replacement ' || r.id || ' both completed delivery key ' || o.delivery_key || '; ' || decision.kind
             || ' by ' || coalesce(decision.observed_by, 'unknown') || ': ' || coalesce(left(decision.detail, 200), '')
FROM export_jobs r
JOIN export_jobs o ON o.id = r.replaces_job_id AND o.tenant_id = r.tenant_id AND o.delivery_key = r.delivery_key
JOIN export_attempt_events authorized ON authorized.job_id = r.id AND authorized.kind = 'DeliveryAuthorized'
JOIN LATERAL (
    SELECT e.kind, e.detail, e.observed_by, e.recorded_at
    FROM export_attempt_events e
    WHERE e.job_id = o.id AND e.kind IN ('Reconciled', 'Corrected')
    ORDER BY e.id DESC
    LIMIT 1) decision ON decision.recorded_at > authorized.recorded_at
WHERE o.status = 'Completed' AND r.status = 'Completed';
