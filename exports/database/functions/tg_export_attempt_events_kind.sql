-- Purpose: Checks every new event.
CREATE TRIGGER tg_export_attempt_events_kind BEFORE INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_kind();
