-- Invariant: I14
-- Violation: within its retention period, a file's disclosure records do not have one contact for each data row.
SELECT f.job_id, 'has ' || f.rows || ' rows, but records of ' || coalesce(recorded.contacts, 0) || ' contacts'
FROM authorized_files f
JOIN export_attempt_events e ON (e.job_id, e.attempt_id, e.kind) = (f.job_id, f.attempt_id, 'Claimed')
JOIN destination_contracts c ON c.id = e.contract_id
LEFT JOIN (SELECT attempt_id, sum(bit_count(members)) AS contacts FROM exported_contacts GROUP BY 1) recorded
  ON recorded.attempt_id = f.attempt_id
WHERE f.revision > 0 AND e.recorded_at > clock_timestamp() - make_interval(days => c.keep_days)
  AND coalesce(recorded.contacts, 0) <> f.rows - coalesce((f.counts ->> 'removed')::bigint, 0);
