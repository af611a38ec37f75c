-- Invariant: I6
-- Violation: an export was reconciled automatically without evidence, or although its contract forbids that.
SELECT e.job_id, 'attempt ' || e.attempt_id || ' was reconciled by the rule: ' || coalesce(left(e.detail, 80), 'no detail')
FROM export_attempt_events e
WHERE e.kind = 'Reconciled' AND e.observed_by = 'rule:acknowledgment'
  AND NOT (
      e.outcome = 'Completed'
      AND EXISTS (
          SELECT FROM export_attempt_events s
          WHERE s.job_id = e.job_id AND s.attempt_id = e.attempt_id AND s.kind = 'DeliveryEvidence' AND s.id < e.id)
      AND EXISTS (
          SELECT FROM export_attempt_events c JOIN destination_contracts k ON k.id = c.contract_id
          WHERE c.job_id = e.job_id AND c.attempt_id = e.attempt_id AND c.kind = 'Claimed'
            AND k.acknowledgment_completes));
