-- Purpose: Notifies the background jobs that the trigger's arguments name. A notification is only a hint; see
-- exports.queue.jobs.
-- Locks: none.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_wake() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF TG_OP = 'INSERT' OR NEW IS DISTINCT FROM OLD THEN
        PERFORM pg_notify(job, '') FROM unnest(TG_ARGV) AS job;
    END IF;
    RETURN NULL;
END $$;
