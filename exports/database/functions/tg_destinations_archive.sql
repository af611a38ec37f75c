-- Purpose: Acts on the archiving of a destination.
CREATE TRIGGER tg_destinations_archive AFTER UPDATE OF archived_at ON destinations
    FOR EACH ROW WHEN (NEW.archived_at IS DISTINCT FROM OLD.archived_at) EXECUTE FUNCTION destinations_archive();
