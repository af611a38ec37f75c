-- Purpose: Keeps events that nobody receives from waking the notification job.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the tenant has an active subscription to this kind of event.
CREATE OR REPLACE FUNCTION exports_is_subscribed(tenant uuid, kind text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.subscriptions s WHERE s.tenant_id = tenant AND s.is_active AND s.kinds ? kind);
END $$;
