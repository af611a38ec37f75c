-- Purpose: Wakes the held exports when a hold begins, ends or changes its end.
CREATE TRIGGER tg_holds_wake AFTER INSERT OR UPDATE OF until, ended_at ON holds
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.wake_held');
