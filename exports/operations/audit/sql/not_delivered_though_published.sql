-- Invariant: I6
-- Violation: recovery concluded that nothing was delivered, although the attempt had recorded its intent to publish.
SELECT r.job_id, 'attempt ' || r.attempt_id || ' was about to publish at ' || p.recorded_at
FROM export_attempt_events r JOIN export_attempt_events p
  ON p.job_id = r.job_id AND p.attempt_id = r.attempt_id AND p.kind = 'DeliveryEvidence'
WHERE r.kind = 'ResolvedByRecovery' AND r.outcome = 'Failed'
  AND exports_evidence(p.detail) ->> 'kind' = 'about_to_publish';
