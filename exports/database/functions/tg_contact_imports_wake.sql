-- Purpose: Starts an import, or the sync that waited for it.
CREATE TRIGGER tg_contact_imports_wake AFTER INSERT OR UPDATE OF status ON contact_imports
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.run_imports', 'exports.schedule_imports');
