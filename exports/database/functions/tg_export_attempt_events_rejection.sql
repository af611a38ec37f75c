-- Purpose: Reacts to a partner's rejection.
CREATE TRIGGER tg_export_attempt_events_rejection AFTER INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_rejection();
