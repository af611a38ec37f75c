-- Purpose: Writes a feed event in the same transaction as its change. The roles that cause events need no privilege on
-- the feed.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION feed_events_write() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    CASE TG_TABLE_NAME
    WHEN 'export_jobs' THEN
        IF NEW.status <> OLD.status AND NEW.status NOT IN ('Queued', 'Running', 'Delivering') THEN
            INSERT INTO public.feed_events (tenant_id, destination_id, job_id, kind, detail)
            VALUES (NEW.tenant_id, NEW.destination_id, NEW.id, 'export.' || NEW.status, NEW.failure_reason);
        END IF;
    WHEN 'holds' THEN
        IF NEW.cause IN ('Unreachable', 'Refused', 'Guard') THEN
            INSERT INTO public.feed_events (tenant_id, destination_id, job_id, kind, detail)
            SELECT d.tenant_id, d.id, NEW.job_id,
                   CASE NEW.cause WHEN 'Guard' THEN 'export.' ELSE 'destination.' END || NEW.cause, NEW.reason
            FROM public.destinations d
            WHERE d.id = coalesce(NEW.destination_id,
                                  (SELECT j.destination_id FROM public.export_jobs j WHERE j.id = NEW.job_id));
        END IF;
    WHEN 'destination_contracts' THEN
        INSERT INTO public.feed_events (tenant_id, destination_id, kind, detail)
        SELECT d.tenant_id, d.id, 'contract.Proposed', NEW.reason
        FROM public.destinations d WHERE d.id = NEW.destination_id;
    WHEN 'contact_imports' THEN
        -- The result of a preview is no event, because the user who requested it is on its page.
        IF OLD.status = 'Running' AND OLD.needs_review AND OLD.confirmed_by = '' AND starts_with(OLD.created_by, 'user:') THEN
            RETURN NULL;
        END IF;
        IF NEW.status <> OLD.status AND NEW.status IN ('Failed', 'Waiting') AND NEW.detail <> '' THEN
            INSERT INTO public.feed_events (tenant_id, subject_id, kind, detail)
            VALUES (NEW.tenant_id, NEW.id, 'import.' || NEW.status, NEW.detail);
        END IF;
    WHEN 'schedule_runs' THEN
        IF NEW.outcome IN ('Missed', 'Skipped') THEN
            INSERT INTO public.feed_events (tenant_id, destination_id, subject_id, kind, detail)
            SELECT d.tenant_id, d.id, s.id, 'schedule.' || NEW.outcome, to_char(NEW.due_at AT TIME ZONE 'UTC', '"Due "FMDD Mon YYYY HH24:MI" UTC."')
            FROM public.schedules s JOIN public.destinations d ON d.id = s.destination_id WHERE s.id = NEW.schedule_id;
        END IF;
    END CASE;
    RETURN NULL;
END $$;
