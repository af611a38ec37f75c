-- Purpose: A delivery key keeps the name of its first authorization. Before that, a numbered name must be reserved
-- (I8).
-- Locks: the reserved name FOR NO KEY UPDATE.
-- Role: the caller's.
-- Returns: whether the attempt may be authorized under this name.
CREATE OR REPLACE FUNCTION exports_may_use_name(job uuid, attempt uuid, original uuid, final_name text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    first_name text;
BEGIN
    IF original IS NOT NULL THEN
        SELECT j.expected_file_name INTO first_name FROM public.export_jobs j
        WHERE (j.id = original OR j.replaces_job_id = original) AND j.expected_file_name IS NOT NULL;
        IF FOUND THEN
            RETURN final_name = first_name;
        END IF;
    END IF;
    IF (public.exports_claimed_contract(job, attempt)).has_numbered_name THEN
        PERFORM FROM public.file_names n WHERE n.job_id = job AND n.name = final_name FOR NO KEY UPDATE;
        RETURN FOUND;
    END IF;
    RETURN true;
END $$;
