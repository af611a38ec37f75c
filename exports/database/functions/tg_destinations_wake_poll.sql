-- Purpose: Wakes the poller when a destination's next poll moves.
CREATE TRIGGER tg_destinations_wake_poll AFTER UPDATE OF polled_at ON destinations
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');
