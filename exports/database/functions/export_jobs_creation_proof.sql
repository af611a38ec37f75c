-- Purpose: Requires a new export's creation request and first wake-up in the same transaction (I5).
-- Locks: none.
-- Role: the caller's.
-- Returns: nothing. Raises XJ006.
CREATE OR REPLACE FUNCTION export_jobs_creation_proof() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NULL;
    END IF;
    IF NOT EXISTS (SELECT FROM public.outbox o WHERE o.job_id = NEW.id AND public.exports_is_own_xid(o.xmin)) THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = 'an export must be created together with its first wake-up';
    END IF;
    IF NOT EXISTS (SELECT FROM public.creation_requests c
                   WHERE c.job_id = NEW.id AND public.exports_is_own_xid(c.xmin)) THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = 'an export must be created together with its creation request';
    END IF;
    RETURN NULL;
END $$;
