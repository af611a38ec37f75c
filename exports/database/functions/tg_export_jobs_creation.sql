-- Purpose: Checks every new export.
CREATE TRIGGER tg_export_jobs_creation BEFORE INSERT ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_creation();
