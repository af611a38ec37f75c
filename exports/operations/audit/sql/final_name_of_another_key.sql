-- Invariant: I8
-- Violation: a name that must be unique neither contains the export's delivery key nor was reserved for it.
SELECT j.id, 'has key ' || j.delivery_key || ' and final name ' || quote_literal(j.expected_file_name)
FROM export_jobs j JOIN destinations d ON d.id = j.destination_id AND NOT exports_has_trait(d.kind, 'stores_files')
WHERE position(j.delivery_key IN j.expected_file_name) = 0
  AND (exports_claimed_contract(j.id, j.attempt_id)).has_reusable_name IS NOT TRUE
  AND NOT EXISTS (
      SELECT FROM file_names n JOIN export_jobs holder ON holder.id = n.job_id
      WHERE n.destination_id = j.destination_id AND n.name = j.expected_file_name AND n.number IS NOT NULL
        AND n.is_consumed AND holder.delivery_key = j.delivery_key);
