-- Purpose: Tells the scheduler about a new or moved run.
CREATE TRIGGER tg_schedules_wake AFTER INSERT OR UPDATE OF next_run_at ON schedules
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.start_scheduled');
