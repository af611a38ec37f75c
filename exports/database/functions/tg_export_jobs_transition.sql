-- Purpose: Checks every update of an export.
CREATE TRIGGER tg_export_jobs_transition BEFORE UPDATE ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_transition();
