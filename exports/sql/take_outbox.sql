-- Transition: none; locks a batch of unpublished wake-ups, round-robin over tenants and their partners, oldest first.
-- Guard: the wake-up is unpublished and not locked by another dispatcher.
-- Locks: at most the batch's outbox rows.
-- Role: exports_dispatcher
-- Returns: one row per wake-up: message_id, job_id, tenant_id, destination_id; each tenant's first before any tenant's
-- second, and likewise for the partners of a tenant.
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
    WHERE turn.ordinal < %(batch)s::int AND following.tenant_id <> first_tenant.tenant_id),
partner_turn AS (
    SELECT turn.ordinal, turn.tenant_id, 1 AS place, %(batch)s::int / count(*) OVER () AS tenant_share, coalesce(
        (SELECT destination_id FROM outbox WHERE published_at IS NULL AND tenant_id = turn.tenant_id
           AND destination_id > (%(after_destinations)s::jsonb ->> turn.tenant_id::text)::uuid
         ORDER BY destination_id LIMIT 1),
        (SELECT destination_id FROM outbox WHERE published_at IS NULL AND tenant_id = turn.tenant_id
         ORDER BY destination_id LIMIT 1)) AS destination_id
    FROM turn
    UNION ALL
    -- The same scan within a tenant. It ends at the last partner, and the next batch wraps around.
    SELECT p.ordinal, p.tenant_id, p.place + 1, p.tenant_share, following.destination_id
    FROM partner_turn p, LATERAL (
        SELECT destination_id FROM outbox
        WHERE published_at IS NULL AND tenant_id = p.tenant_id AND destination_id > p.destination_id
        ORDER BY destination_id LIMIT 1) AS following
    WHERE p.place < p.tenant_share)
SELECT oldest.message_id, oldest.job_id, partner.tenant_id, partner.destination_id
FROM (SELECT *, tenant_share / count(*) OVER (PARTITION BY ordinal) AS share FROM partner_turn) AS partner, LATERAL (
    SELECT *, row_number() OVER (ORDER BY created_at) AS round
    FROM (SELECT message_id, job_id, created_at FROM outbox
          WHERE published_at IS NULL AND tenant_id = partner.tenant_id AND destination_id = partner.destination_id
          ORDER BY created_at
          LIMIT partner.share
          FOR UPDATE SKIP LOCKED) AS locked) AS oldest
ORDER BY row_number() OVER (PARTITION BY partner.ordinal ORDER BY oldest.round, partner.place), partner.ordinal;
