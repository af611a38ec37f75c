-- Invariant: I11
-- Violation: a delta baseline has keys of another field or format than the active contract's key column, so removal
-- rows would disclose them.
WITH key_column AS (
    SELECT c.id, jsonb_path_query_first(
               c.terms, '$.columns[*] ? (@.header == $.key_column || @.header == "" && @.field == $.key_column)'
           ) - 'header' AS definition
    FROM destination_contracts c)
SELECT f.job_id, 'is in the baseline with the key ' || coalesce(sent.definition::text, 'unknown')
FROM delta_files f
JOIN export_jobs j ON j.id = f.job_id AND j.attempt_id = f.attempt_id AND j.delivery_authorized_at IS NOT NULL
JOIN destinations d ON d.id = f.destination_id
JOIN key_column active ON active.id = d.active_contract_id
JOIN key_column sent ON sent.id = (exports_claimed_contract(f.job_id, f.attempt_id)).id
WHERE NOT f.is_discarded AND sent.definition IS DISTINCT FROM active.definition;
