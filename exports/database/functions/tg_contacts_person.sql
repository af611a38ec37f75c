-- Purpose: Follows a contact whose details change, or that returns from a deletion.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.phone_hashes <> NEW.phone_hashes
          OR (OLD.full_name_hash, OLD.address_hash) IS DISTINCT FROM (NEW.full_name_hash, NEW.address_hash)
          OR OLD.external_id IS NULL)
    EXECUTE FUNCTION contacts_follow_person();
