-- Purpose: Starts the notifications for a new feed event.
CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON feed_events
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.notify');
