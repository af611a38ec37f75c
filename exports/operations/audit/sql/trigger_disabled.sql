-- Invariant: I10
-- Violation: a required trigger is missing or disabled.
SELECT guard.on_table, 'has no enabled trigger ' || guard.name
FROM (VALUES ('export_jobs', 'tg_export_jobs_creation'), ('export_jobs', 'tg_export_jobs_creation_proof'),
             ('export_jobs', 'tg_export_jobs_transition'), ('export_jobs', 'tg_export_jobs_proof'),
             ('export_attempt_events', 'tg_export_attempt_events_kind'), ('export_jobs', 'tg_export_jobs_feed'),
             ('export_attempt_events', 'tg_export_attempt_events_rejection'),
             ('export_attempt_events', 'tg_export_attempt_events_arrival'),
             ('contacts', 'tg_contacts_identifiers'), ('export_jobs', 'tg_export_jobs_reopen_requests'),
             ('contacts', 'tg_contacts_person'), ('contacts', 'tg_contacts_changes'), ('destinations', 'tg_destinations_active'),
             ('destinations', 'tg_destinations_archive'),
             ('contact_imports', 'tg_contact_imports_feed'), ('schedule_runs', 'tg_schedule_runs_feed'),
             ('database_rewinds', 'tg_database_rewinds_files'),
             ('holds', 'tg_holds_feed'), ('destination_contracts', 'tg_destination_contracts_feed')) guard (on_table, name)
WHERE NOT EXISTS (
    SELECT FROM pg_trigger t
    WHERE t.tgrelid = guard.on_table::regclass AND t.tgname = guard.name AND t.tgenabled IN ('O', 'A'));
