-- Transition: none; locks a batch of unpublished wake-ups, round-robin over tenants and oldest first.
-- Guard: the wake-up is unpublished and not locked by another dispatcher.
-- Locks: at most the batch's outbox rows.
-- Role: exports_dispatcher
-- Returns: one row per wake-up: message_id, job_id, tenant_id; each tenant's first before any tenant's second.
WITH RECURSIVE first_tenant AS (
    SELECT coalesce(
        (SELECT tenant_id FROM outbox WHERE published_at IS NULL AND tenant_id > %(after_tenant)s::uuid
         ORDER BY tenant_id LIMIT 1),
        (SELECT tenant_id FROM outbox WHERE published_at IS NULL ORDER BY tenant_id LIMIT 1)) AS tenant_id),
turn AS (
    SELECT 1 AS ordinal, tenant_id FROM first_tenant WHERE tenant_id IS NOT NULL
    UNION ALL
    -- A loose index scan: jump to the next tenant, wrapping around after the last.
    SELECT turn.ordinal + 1, following.tenant_id
    FROM turn, first_tenant, LATERAL (
        SELECT coalesce(
            (SELECT tenant_id FROM outbox WHERE published_at IS NULL AND tenant_id > turn.tenant_id
             ORDER BY tenant_id LIMIT 1),
            (SELECT tenant_id FROM outbox WHERE published_at IS NULL ORDER BY tenant_id LIMIT 1)) AS tenant_id
        ) AS following
    WHERE turn.ordinal < %(batch)s::int AND following.tenant_id <> first_tenant.tenant_id)
SELECT oldest.message_id, oldest.job_id, turn.tenant_id
FROM turn, LATERAL (
    SELECT message_id, job_id, created_at FROM outbox
    WHERE published_at IS NULL AND tenant_id = turn.tenant_id
    ORDER BY created_at
    LIMIT (SELECT %(batch)s::int / count(*) FROM turn)
    FOR UPDATE SKIP LOCKED) AS oldest
ORDER BY row_number() OVER (PARTITION BY turn.ordinal ORDER BY oldest.created_at), turn.ordinal;
