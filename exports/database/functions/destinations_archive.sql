-- Purpose: Makes archiving final, and deletes the archived destination's credentials. The console may not delete a
-- credential itself, because it could then store another one under the ID that an approved contract names.
-- Locks: the credentials' rows.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: NULL. Raises XJ008.
CREATE OR REPLACE FUNCTION destinations_archive() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF OLD.archived_at IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ008', MESSAGE = format('destination %s: archiving is final', OLD.id);
    END IF;
    DELETE FROM public.destination_secrets WHERE destination_id = NEW.id;
    RETURN NULL;
END $$;
