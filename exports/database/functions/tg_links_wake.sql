-- Purpose: Wakes the job that mails links when an email becomes due.
CREATE TRIGGER tg_links_wake AFTER INSERT OR UPDATE OF mail_at ON links
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.mail_links');
