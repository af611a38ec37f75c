-- Purpose: Publishes an export's outcome in the feed.
CREATE TRIGGER tg_export_jobs_feed AFTER UPDATE OF status ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();
