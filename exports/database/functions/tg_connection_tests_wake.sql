-- Purpose: Starts a requested connection test.
CREATE TRIGGER tg_connection_tests_wake AFTER INSERT ON connection_tests
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');
