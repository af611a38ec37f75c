-- Invariant: I10
-- Violation: a download export was authorized without a user as its recipient or a partner that had come for it,
-- was corrected, or has a file that disagrees with its outcome.
SELECT j.id, 'is a download export by ' || j.created_by || ' in status ' || j.status
FROM export_jobs j JOIN destinations d ON d.id = j.destination_id AND exports_has_trait(d.kind, 'stores_files')
WHERE j.delivery_authorized_at IS NOT NULL
  AND (exports_has_trait(d.kind, 'needs_user') AND NOT starts_with(j.created_by, 'user:')
       -- A minute more than a code allows, for the time between the policy's check and the claim.
       OR exports_has_trait(d.kind, 'is_collected') AND NOT EXISTS (
           SELECT FROM links l JOIN link_codes c ON c.link_id = l.id, export_attempt_events e
           WHERE l.job_id = j.id AND (e.job_id, e.attempt_id, e.kind) = (j.id, j.attempt_id, 'Claimed')
             AND e.recorded_at BETWEEN c.used_at AND c.used_at + interval '16 minutes')
       OR j.replaces_job_id IS NOT NULL OR j.version > 1
       OR EXISTS (SELECT FROM export_attempt_events e WHERE e.job_id = j.id AND e.kind = 'Corrected')
       OR EXISTS (SELECT FROM stored_files f WHERE f.job_id = j.id)
          <> EXISTS (SELECT FROM export_attempt_events e
                     WHERE e.job_id = j.id AND e.kind = 'Finished' AND e.outcome = 'Completed'));
