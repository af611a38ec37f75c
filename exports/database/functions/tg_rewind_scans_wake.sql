-- Purpose: Starts a repeated scan of a partner's folder.
CREATE TRIGGER tg_rewind_scans_wake AFTER UPDATE OF started_at ON rewind_scans
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');
