-- Purpose: Schedules the retry of a refused notification.
CREATE TRIGGER tg_refused_events_wake AFTER INSERT OR UPDATE OF due_at ON refused_events
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.notify');
