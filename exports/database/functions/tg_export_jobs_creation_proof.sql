-- Purpose: Checks a new export's records at commit, when all of them have been written.
CREATE CONSTRAINT TRIGGER tg_export_jobs_creation_proof AFTER INSERT ON export_jobs
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION export_jobs_creation_proof();
