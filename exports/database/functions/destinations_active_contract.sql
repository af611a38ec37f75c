-- Purpose: Allows only a later, approved version of a destination's own contract to become active.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ007.
CREATE OR REPLACE FUNCTION destinations_active_contract() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    IF TG_OP = 'INSERT' THEN
        IF NEW.active_contract_id IS NULL THEN
            RETURN NEW;
        END IF;
    ELSIF NEW.active_contract_id IS NOT DISTINCT FROM OLD.active_contract_id THEN
        RETURN NEW;
    ELSIF EXISTS (
        SELECT FROM public.destination_contracts c
        JOIN public.contract_decisions d ON d.contract_id = c.id AND d.decision = 'Confirmed'
        WHERE c.id = NEW.active_contract_id AND c.destination_id = NEW.id
          AND c.version > coalesce((SELECT p.version FROM public.destination_contracts p
                                    WHERE p.id = OLD.active_contract_id), 0)) THEN
        RETURN NEW;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'XJ007',
        MESSAGE = format('destination %s: only a later, approved contract version can become active', NEW.id);
END $$;
