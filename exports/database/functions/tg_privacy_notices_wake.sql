-- Purpose: Schedules a notice to a partner.
CREATE TRIGGER tg_privacy_notices_wake AFTER INSERT OR UPDATE OF due_at ON privacy_notices
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.process_privacy');
