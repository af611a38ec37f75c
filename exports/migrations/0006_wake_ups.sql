-- Purpose: Keeps events that nobody receives from waking the notification job.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the tenant has an active subscription to this kind of event.
CREATE OR REPLACE FUNCTION exports_is_subscribed(tenant uuid, kind text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.subscriptions s WHERE s.tenant_id = tenant AND s.is_active AND s.kinds ? kind);
END $$;

-- Purpose: Notifies the background jobs that the trigger's arguments name. A notification is only a hint; see
-- exports.queue.jobs. The application's sessions get a notice instead, and notify after their commit; see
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

DROP TRIGGER tg_feed_events_wake ON feed_events;
-- Purpose: Starts the notifications for a new feed event.
CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON feed_events
    FOR EACH ROW WHEN (exports_is_subscribed(NEW.tenant_id, NEW.kind)) EXECUTE FUNCTION exports_wake('exports.notify');
