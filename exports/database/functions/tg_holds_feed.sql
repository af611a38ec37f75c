-- Purpose: Publishes automatic holds in the feed.
CREATE TRIGGER tg_holds_feed AFTER INSERT ON holds
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();
