-- Purpose: Starts the notifications for a new feed event.
CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON feed_events
    FOR EACH ROW WHEN (exports_is_subscribed(NEW.tenant_id, NEW.kind)) EXECUTE FUNCTION exports_wake('exports.notify');
