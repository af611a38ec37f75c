-- Purpose: Wakes a destination's waiting exports on request, or when it is enabled.
CREATE TRIGGER tg_destinations_wake AFTER UPDATE OF wake_requested_at, is_enabled ON destinations
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.wake_held');
