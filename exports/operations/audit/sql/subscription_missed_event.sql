-- Invariant: I9
-- Violation: a feed event was not queued for a matching subscription.
SELECT coalesce(f.job_id, f.destination_id, f.tenant_id), f.kind || ' ' || f.number || ' skipped subscription ' || s.id
FROM subscriptions s
JOIN feed_events f ON f.tenant_id = s.tenant_id AND f.number > s.newest AND s.kinds ? f.kind
                      AND (s.destination_id IS NULL OR s.destination_id = f.destination_id);
