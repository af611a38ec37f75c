-- Purpose: Starts the processing of a new or reopened privacy request.
CREATE TRIGGER tg_privacy_requests_wake AFTER INSERT OR UPDATE OF process_at ON privacy_requests
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.process_privacy');
