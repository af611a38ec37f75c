-- Purpose: Follows a contact whose addresses or name change.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.full_name_hash <> NEW.full_name_hash)
    EXECUTE FUNCTION contacts_follow_person();
