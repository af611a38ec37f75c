-- Purpose: Tells the import scheduler about a new or moved sync.
CREATE TRIGGER tg_database_syncs_wake AFTER INSERT OR UPDATE OF next_run_at ON database_syncs
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.schedule_imports');
