-- Purpose: Checks a transition's records at commit, because a cancellation records its request after it updates the
-- export. It lists only the columns whose changes need proof, so lease renewals do not fire it.
CREATE CONSTRAINT TRIGGER tg_export_jobs_proof AFTER UPDATE OF status, version, woken_at, stop_request_id ON export_jobs
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION export_jobs_proof();
