-- Purpose: Publishes failed and waiting imports in the feed.
CREATE TRIGGER tg_contact_imports_feed AFTER UPDATE OF status ON contact_imports
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();
