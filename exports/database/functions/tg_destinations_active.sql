-- Purpose: Checks every change of the active contract.
CREATE TRIGGER tg_destinations_active BEFORE INSERT OR UPDATE ON destinations
    FOR EACH ROW EXECUTE FUNCTION destinations_active_contract();
