-- Purpose: Wakes the dispatcher for a new wake-up message.
CREATE TRIGGER tg_outbox_wake AFTER INSERT ON outbox
    FOR EACH ROW EXECUTE FUNCTION exports_wake('outbox');
