-- Purpose: Resumes a subscription's notifications.
CREATE TRIGGER tg_subscriptions_wake AFTER UPDATE OF is_active, due_at ON subscriptions
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.notify');
