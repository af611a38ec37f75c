-- Purpose: Starts a confirmed bulk action.
CREATE TRIGGER tg_bulk_actions_wake AFTER UPDATE OF confirmed_at, finished_at ON bulk_actions
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.run_bulk_actions');
