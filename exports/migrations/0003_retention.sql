-- Purpose: Clears the former identifiers of deleted contacts that only lapsed files contain. A file lapses when it has
-- expired and so has a narrowed export or a download of its partner that is no older. No full file may ever replace
-- its disclosure record, which stays. The rows stay too, so that a file never resolves to a later row's values.
-- Locks: the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_forget_deleted_contacts() RETURNS void LANGUAGE sql AS $$
    WITH recorded AS (
        SELECT f.attempt_id, f.revision, j.destination_id, e.recorded_at,
               d.kind = 'download' OR f.counts ->> 'before_narrowing' IS NOT NULL AS is_partial,
               j.status NOT IN ('Queued', 'Running', 'Delivering', 'OutcomeUnknown')
               AND e.recorded_at < clock_timestamp() - make_interval(days => c.keep_days) AS is_expired
        FROM public.authorized_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.export_attempt_events e ON (e.job_id, e.attempt_id, e.kind) = (j.id, f.attempt_id, 'Claimed')
        JOIN public.destination_contracts c ON c.id = e.contract_id
        JOIN public.destinations d ON d.id = j.destination_id),
    needed AS MATERIALIZED (
        SELECT attempt_id, revision
        FROM (SELECT *, bool_or(is_partial AND is_expired)
                            OVER (PARTITION BY destination_id ORDER BY recorded_at DESC) AS is_followed
              FROM recorded) files
        WHERE NOT (is_expired AND is_followed))
    UPDATE public.former_identifiers i SET external_id = NULL, originals = '{}', normalized = '{}'
    FROM (SELECT contact_id, last_revision,
                 lag(last_revision + 1, 1, 0) OVER (PARTITION BY contact_id ORDER BY last_revision) AS first_revision
          FROM public.former_identifiers) span
    JOIN public.contacts contact ON contact.id = span.contact_id AND contact.external_id IS NULL
    WHERE (i.contact_id, i.last_revision) = (span.contact_id, span.last_revision)
      AND (i.external_id IS NOT NULL OR i.originals <> '{}')
      AND i.recorded_at < clock_timestamp() - interval '2 days'
      AND i.contact_id NOT IN (SELECT unnest(contact_ids) FROM public.privacy_notices WHERE closed_at IS NULL)
      AND NOT EXISTS (
          SELECT FROM public.exported_contacts l JOIN needed f USING (attempt_id)
          WHERE l.part = i.contact_id >> 16 AND f.revision BETWEEN span.first_revision AND span.last_revision
            AND get_bit(l.members, i.contact_id & 65535) = 1)
$$;
-- Purpose: Keeps retention from deleting what the review of a restore needs. A restored database looks unchanged until
-- another role has compared it with the high-water mark, which retention cannot read. A restore from a snapshot or a
-- base backup restarts the server, so that check must be later than the server's start.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER), for exports_retention.
-- Returns: 'frozen', 'unchecked', or NULL if retention may run.
CREATE OR REPLACE FUNCTION exports_retention_obstacle() RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE
    is_unchecked boolean;
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not run retention', session_user);
    END IF;
    -- Read first, because a check commits its freeze together with the new identity.
    SELECT known.checked_at < pg_postmaster_start_time() OR known.system_identifier <> actual.system_identifier
           OR known.timeline <> actual.timeline
    INTO is_unchecked FROM public.database_identity known, public.exports_current_identity() actual;
    RETURN CASE WHEN public.exports_frozen() THEN 'frozen' WHEN is_unchecked THEN 'unchecked' END;
END $$;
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
-- Purpose: Deletes history whose retention period has passed (I7). Each event keeps its time and author; evidence loses
-- its text. The caller has no privilege on the history.
-- Locks: the rows that it changes.
-- Role: exports_owner (SECURITY DEFINER), for exports_retention.
-- Returns: the numbers of deleted bitmap parts and of events that lost their text.
CREATE OR REPLACE FUNCTION exports_remove_expired() RETURNS TABLE (lists bigint, evidence bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not remove expired records', session_user);
    END IF;
    IF public.exports_retention_obstacle() IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = '55000', MESSAGE = 'the database is frozen, or was not checked for a rewind';
    END IF;
    PERFORM public.exports_compact_baseline(id) FROM public.destinations;
    PERFORM public.exports_forget_removed_keys(destination_id) FROM public.delta_files GROUP BY destination_id;
    RETURN QUERY
    WITH expired AS MATERIALIZED (
        SELECT e.job_id, e.attempt_id, j.delivery_authorized_at,
               f.attempt_id IS NOT NULL AND NOT public.exports_never_left(j) AND NOT (j.status = 'Failed' AND EXISTS (
                   SELECT FROM public.export_attempt_events r
                   WHERE r.job_id = e.job_id AND r.attempt_id = e.attempt_id AND r.kind = 'DeliveryEvidence'
                     AND public.exports_evidence(r.detail) ->> 'kind' = 'cleaned_up')) AS was_sent,
               ARRAY[j.destination_id::text, c.account, c.location] AS location,
               -- Concurrent deliveries can arrive in any order.
               (SELECT greatest(max(r.recorded_at), j.delivery_authorized_at) FROM public.export_attempt_events r
                WHERE r.job_id = e.job_id AND r.attempt_id = e.attempt_id
                  AND r.kind IN ('Finished', 'ResolvedByRecovery')) AS ended_at,
               -- A replacement does not count, because the partner may have dropped it as a repeat. Nor does a download,
               -- which may never have been passed on.
               f.attempt_id IS NOT NULL AND j.status = 'Completed' AND j.replaces_job_id IS NULL AND d.kind <> 'download'
               AND c.key_field IS NULL AND f.counts ->> 'before_narrowing' IS NULL
               AND NOT EXISTS (SELECT FROM public.export_attempt_events r
                               WHERE r.job_id = e.job_id AND r.kind = 'DeliveryEvidence'
                                 AND public.exports_is_rejection(r.detail)) AS replaces_list
        FROM public.export_attempt_events e
        JOIN public.destination_contracts c ON c.id = e.contract_id
        JOIN public.export_jobs j ON j.id = e.job_id
        JOIN public.destinations d ON d.id = j.destination_id
        LEFT JOIN public.authorized_files f ON f.attempt_id = e.attempt_id
        WHERE e.kind = 'Claimed' AND j.status NOT IN ('Queued', 'Running', 'Delivering', 'OutcomeUnknown')
          AND e.recorded_at < clock_timestamp() - make_interval(days => c.keep_days)),
    replaced AS (
        SELECT location, max(delivery_authorized_at) AS at FROM expired WHERE replaces_list GROUP BY location),
    list AS (  -- a partner holds a file's contacts until a full file replaces its list (I14)
        DELETE FROM public.exported_contacts l USING expired x LEFT JOIN replaced USING (location)
        WHERE l.attempt_id = x.attempt_id AND (NOT x.was_sent OR x.ended_at < replaced.at)
          AND x.job_id NOT IN (SELECT unnest(export_ids) FROM public.privacy_notices WHERE closed_at IS NULL)
        RETURNING 1),
    text AS (  -- rejections and clean-ups stay, because they determine what the partner holds
        UPDATE public.export_attempt_events e SET detail = NULL FROM expired x
        WHERE e.job_id = x.job_id AND e.attempt_id = x.attempt_id AND e.kind = 'DeliveryEvidence'
          AND NOT public.exports_is_rejection(e.detail) AND NOT public.exports_evidence(e.detail) @> '{"kind": "cleaned_up"}'
        RETURNING 1)
    SELECT (SELECT count(*) FROM list), (SELECT count(*) FROM text);

    -- Former identifiers that no recorded file contains. Recent ones may be in a file that is not authorized yet.
    DELETE FROM public.former_identifiers i
    USING (SELECT contact_id, last_revision,
                  lag(last_revision + 1, 1, 0) OVER (PARTITION BY contact_id ORDER BY last_revision) AS first_revision
           FROM public.former_identifiers) span
    WHERE (i.contact_id, i.last_revision) = (span.contact_id, span.last_revision)
      AND i.recorded_at < clock_timestamp() - interval '2 days'
      AND NOT EXISTS (
          SELECT FROM public.exported_contacts l JOIN public.authorized_files f USING (attempt_id)
          WHERE l.part = i.contact_id >> 16 AND f.revision BETWEEN span.first_revision AND span.last_revision
            AND get_bit(l.members, i.contact_id & 65535) = 1);
    PERFORM public.exports_forget_deleted_contacts();
END $$;
