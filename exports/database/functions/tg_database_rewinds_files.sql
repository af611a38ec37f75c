-- Purpose: Deletes the stored files in the transaction that detects a rewind.
CREATE TRIGGER tg_database_rewinds_files AFTER INSERT ON database_rewinds
    FOR EACH ROW EXECUTE FUNCTION database_rewinds_delete_files();
