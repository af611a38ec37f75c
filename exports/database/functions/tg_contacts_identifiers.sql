-- Purpose: Keeps the identifiers that a statement replaces.
CREATE TRIGGER tg_contacts_identifiers AFTER UPDATE ON contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION contacts_keep_identifiers();
