-- Invariant: I7
-- Violation: an application role can update or delete rows of an append-only table.
SELECT r.rolname, 'may ' || privilege.name || ' ' || history.name
FROM pg_roles r
CROSS JOIN (VALUES ('export_attempt_events'), ('cancellation_requests'), ('deliveries'), ('creation_requests'),
                   ('terms_changes'), ('export_rejections'), ('destination_contracts'), ('contract_decisions'),
                   ('overwrite_agreements'), ('authorized_files'), ('exported_contacts'), ('downloads')) history (name)
CROSS JOIN (VALUES ('UPDATE'), ('DELETE'), ('TRUNCATE')) privilege (name)
WHERE starts_with(r.rolname, 'exports_') AND r.rolname <> 'exports_owner'
  AND (has_table_privilege(r.oid, history.name::regclass, privilege.name)
       OR (privilege.name = 'UPDATE' AND has_any_column_privilege(r.oid, history.name::regclass, 'UPDATE')));
