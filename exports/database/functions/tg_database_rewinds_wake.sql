-- Purpose: Starts the scan of the partners' folders after a rewind.
CREATE TRIGGER tg_database_rewinds_wake AFTER INSERT ON database_rewinds
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');
