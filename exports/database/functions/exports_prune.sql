-- Purpose: Deletes working data, never history (I7). The periods are fixed here so that the caller cannot shorten them.
-- Locks: the rows that it deletes.
-- Role: exports_owner (SECURITY DEFINER), for exports_retention.
-- Returns: the number of deleted rows in each table.
CREATE OR REPLACE FUNCTION exports_prune() RETURNS TABLE (table_name text, deleted bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, public, pg_temp AS $$
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not prune tables', session_user);
    END IF;
    IF public.exports_retention_obstacle() IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = '55000', MESSAGE = 'the database is frozen, or was not checked for a rewind';
    END IF;

    -- A queued export keeps its latest wake-up, which the audit requires (I5).
    RETURN QUERY WITH pruned AS (
        DELETE FROM outbox o
        WHERE o.published_at < now() - interval '7 days' AND NOT EXISTS (
            SELECT FROM export_jobs j WHERE j.id = o.job_id AND j.status = 'Queued' AND j.woken_at <= o.created_at)
        RETURNING 1)
    SELECT 'outbox', count(*) FROM pruned;

    -- The audit rule feed_outcome_mismatch uses the same period.
    DELETE FROM refused_events WHERE due_at IS NULL AND since < now() - interval '90 days';
    RETURN QUERY WITH pruned AS (
        DELETE FROM feed_events f
        WHERE f.recorded_at < now() - interval '90 days' AND f.number IS NOT NULL
          AND NOT EXISTS (SELECT FROM refused_events r WHERE r.event_id = f.id)
          AND NOT EXISTS (SELECT FROM subscriptions s
                          WHERE s.is_active AND s.tenant_id = f.tenant_id AND f.number > s.cursor AND f.number <= s.newest)
        RETURNING 1)
    SELECT 'feed_events', count(*) FROM pruned;

    -- No attempt runs this long.
    RETURN QUERY WITH pruned AS (DELETE FROM contact_changes WHERE recorded_at < now() - interval '2 days' RETURNING 1)
    SELECT 'contact_changes', count(*) FROM pruned;

    RETURN QUERY WITH pruned AS (DELETE FROM django_session WHERE expire_date < now() RETURNING 1)
    SELECT 'django_session', count(*) FROM pruned;

    RETURN QUERY WITH pruned AS (
        DELETE FROM usersessions_usersession u
        WHERE NOT EXISTS (SELECT FROM django_session s WHERE s.session_key = u.session_key)
        RETURNING 1)
    SELECT 'usersessions_usersession', count(*) FROM pruned;

    RETURN QUERY WITH pruned AS (DELETE FROM subscription_secrets WHERE ends_at < now() RETURNING 1)
    SELECT 'subscription_secrets', count(*) FROM pruned;

    -- A credential is superseded by a later contract that does not use it. Recovery and reconciliation connect under
    -- the contract of the attempt, so unresolved exports keep theirs.
    RETURN QUERY WITH pruned AS (
        DELETE FROM destination_secrets s
        WHERE EXISTS (
            SELECT FROM destination_contracts later
            JOIN contract_decisions d ON d.contract_id = later.id AND d.decision = 'Confirmed'
            WHERE later.destination_id = s.destination_id AND later.created_at > s.created_at
              AND d.decided_at < now() - interval '30 days'
              AND NOT EXISTS (
                  SELECT FROM destination_contracts c
                  WHERE c.destination_id = s.destination_id AND c.version >= later.version
                    AND c.credential_id = s.id))
          AND NOT EXISTS (SELECT FROM contract_drafts WHERE credential_id = s.id)
          AND NOT EXISTS (
            SELECT FROM export_jobs j
            JOIN export_attempt_events e ON e.job_id = j.id AND e.attempt_id = j.attempt_id AND e.kind = 'Claimed'
            JOIN destination_contracts c ON c.id = e.contract_id
            WHERE j.status IN ('Running', 'Delivering', 'OutcomeUnknown') AND c.credential_id = s.id)
        RETURNING 1)
    SELECT 'destination_secrets', count(*) FROM pruned;

    RETURN QUERY WITH pruned AS (
        DELETE FROM connection_tests t
        WHERE t.finished_at < now() - interval '30 days' AND EXISTS (
            SELECT FROM connection_tests later
            WHERE later.contract_id = t.contract_id AND later.finished_at > t.finished_at)
        RETURNING 1)
    SELECT 'connection_tests', count(*) FROM pruned;

    RETURN QUERY WITH pruned AS (
        DELETE FROM holds WHERE cause = 'Full' AND released_at < now() - interval '7 days' RETURNING 1)
    SELECT 'holds', count(*) FROM pruned;
END $$;
