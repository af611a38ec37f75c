-- Purpose: Notifies the background jobs that the trigger's arguments name. A notification is only a hint; see
-- exports.background.jobs. The application's sessions get a notice instead, and notify after their commit; see
-- exports.database.notifier.
-- Locks: in other sessions, NOTIFY's lock on the whole server, until the commit is durable.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_wake() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    job text;
BEGIN
    IF TG_OP = 'INSERT' OR NEW IS DISTINCT FROM OLD THEN
        FOREACH job IN ARRAY TG_ARGV LOOP
            IF current_setting('exports.notifies_after_commit', true) = 'on' THEN
                RAISE INFO USING ERRCODE = 'XJ100', MESSAGE = job;
            ELSE
                PERFORM pg_notify(job, '');
            END IF;
        END LOOP;
    END IF;
    RETURN NULL;
END $$;
