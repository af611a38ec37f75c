-- Purpose: Logs the contacts that a statement changes.
CREATE TRIGGER tg_contacts_changes AFTER UPDATE ON contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION contacts_log_changes();
