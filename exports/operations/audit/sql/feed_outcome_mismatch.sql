-- Invariant: I9
-- Violation: the event feed lacks an export's outcome, or reports an outcome that did not occur. Exports older than
-- 90 days are exempt, because retention prunes their events.
SELECT j.id, 'is ' || j.status || ', the feed has ' || coalesce(feed.events, 'nothing')
FROM export_jobs j
CROSS JOIN LATERAL (
    SELECT count(*) AS ends, string_agg(f.kind, ', ' ORDER BY f.id) AS events,
           coalesce((array_agg(f.kind ORDER BY f.id DESC))[1] = 'export.' || j.status, false) AS is_right
    FROM feed_events f
    WHERE f.job_id = j.id AND f.kind IN ('export.Completed', 'export.Failed', 'export.OutcomeUnknown', 'export.Rejected',
                                         'export.Stopped', 'export.Canceled')) feed
WHERE j.created_at > now() - interval '90 days'
  AND CASE WHEN j.status IN ('Queued', 'Running', 'Delivering') THEN feed.ends > 0
           ELSE NOT feed.is_right OR feed.ends <> 1 + (
               SELECT count(*) FROM export_attempt_events e
               WHERE e.job_id = j.id AND e.kind IN ('Reconciled', 'Corrected')) END;
