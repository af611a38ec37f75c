-- Invariant: I10
-- Violation: a download export was authorized without a user as its recipient, was corrected, or has a file that
-- disagrees with its outcome.
SELECT j.id, 'is a download export by ' || j.created_by || ' in status ' || j.status
FROM export_jobs j JOIN destinations d ON d.id = j.destination_id AND d.kind = 'download'
WHERE j.delivery_authorized_at IS NOT NULL
  AND (NOT starts_with(j.created_by, 'user:') OR j.replaces_job_id IS NOT NULL OR j.version > 1
       OR EXISTS (SELECT FROM export_attempt_events e WHERE e.job_id = j.id AND e.kind = 'Corrected')
       OR EXISTS (SELECT FROM stored_files f WHERE f.job_id = j.id)
          <> EXISTS (SELECT FROM export_attempt_events e
                     WHERE e.job_id = j.id AND e.kind = 'Finished' AND e.outcome = 'Completed'));
