-- Purpose: Publishes a proposed contract in the feed.
CREATE TRIGGER tg_destination_contracts_feed AFTER INSERT ON destination_contracts
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();
