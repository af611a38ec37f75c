-- Purpose: Reopens privacy requests when a failure is corrected.
CREATE TRIGGER tg_export_jobs_reopen_requests AFTER UPDATE OF failure_reason ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_reopen_requests();
