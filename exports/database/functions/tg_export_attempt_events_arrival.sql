-- Purpose: Reopens privacy requests when a failed export turns out to have arrived.
CREATE TRIGGER tg_export_attempt_events_arrival AFTER INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_arrival();
