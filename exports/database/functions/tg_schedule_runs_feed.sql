-- Purpose: Publishes scheduled runs that did not start in the feed.
CREATE TRIGGER tg_schedule_runs_feed AFTER INSERT ON schedule_runs
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();
