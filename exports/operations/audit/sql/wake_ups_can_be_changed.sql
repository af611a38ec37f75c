-- Invariant: I7
-- Violation: an application role can delete outbox messages or update a column other than published_at.
SELECT r.rolname, 'may ' || may.action
FROM pg_roles r
CROSS JOIN LATERAL (
    SELECT privilege.name || ' outbox' AS action
    FROM (VALUES ('DELETE'), ('TRUNCATE')) privilege (name)
    WHERE has_table_privilege(r.oid, 'outbox'::regclass, privilege.name)
    UNION ALL
    SELECT 'UPDATE outbox.' || a.attname
    FROM pg_attribute a
    WHERE a.attrelid = 'outbox'::regclass AND a.attnum > 0 AND NOT a.attisdropped AND a.attname <> 'published_at'
      AND has_column_privilege(r.oid, a.attrelid, a.attnum, 'UPDATE')) may
WHERE starts_with(r.rolname, 'exports_') AND r.rolname <> 'exports_owner';
