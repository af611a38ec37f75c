-- Invariant: I11
-- Violation: a delta baseline has keys of another field or format than the active contract's key column, so removal
-- rows would disclose them.
SELECT f.job_id, 'is in the baseline with the key ' || coalesce(sent.key_field || ' (' || sent.key_format || ')', 'unknown')
FROM delta_files f
JOIN export_jobs j ON j.id = f.job_id AND j.attempt_id = f.attempt_id AND j.delivery_authorized_at IS NOT NULL
JOIN destinations d ON d.id = f.destination_id
JOIN destination_contracts active ON active.id = d.active_contract_id
JOIN destination_contracts sent ON sent.id = (exports_claimed_contract(f.job_id, f.attempt_id)).id
WHERE NOT f.is_discarded AND (sent.key_field, sent.key_format) IS DISTINCT FROM (active.key_field, active.key_format);
