SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE FUNCTION public.contacts_follow_person() RETURNS trigger
    LANGUAGE plpgsql
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    -- A field's new role changes the hashes, but no value.
    IF OLD.name_hash <> NEW.name_hash AND OLD.updated_at <> NEW.updated_at
       AND (OLD.postal_hash = NEW.postal_hash) IS NOT TRUE THEN
        IF NOT EXISTS (
            SELECT FROM unnest(OLD.email_hashes || OLD.phone_hashes) kept (hash)
            WHERE kept.hash = ANY (NEW.email_hashes || NEW.phone_hashes)
              AND (SELECT count(DISTINCT holder) < 10 FROM (
                       SELECT coalesce(name_hash, id) AS holder FROM public.contacts
                       WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash)) @> ARRAY[kept.hash]
                         AND external_id IS NOT NULL AND kept.hash <> ALL (former_email_hashes) LIMIT 200) holders)
        ) THEN
            SELECT revision + 1 INTO STRICT NEW.first_revision FROM public.contact_stores WHERE tenant_id = NEW.tenant_id;
        END IF;
    END IF;
    RETURN NEW;
END $$;

CREATE FUNCTION public.contacts_keep_identifiers() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    SET jit TO 'off'
    AS $_$
DECLARE
    store record;
    indexes int[];
    kept text;  -- a template such as ARRAY[%1$s[1], NULL, %1$s[3]]
BEGIN
    FOR store IN SELECT tenant_id, revision FROM public.contact_stores WHERE tenant_id IN (SELECT tenant_id FROM old_rows) LOOP
        SELECT array_agg(DISTINCT coalesce(f.array_index, 0)) INTO indexes
        FROM public.destinations d JOIN public.destination_contracts c ON c.destination_id = d.id,
             public.exports_identifying_fields(c.id) f
        WHERE d.tenant_id = store.tenant_id;
        CONTINUE WHEN indexes IS NULL;
        SELECT concat('ARRAY[', string_agg(CASE WHEN i = ANY (indexes) THEN '%1$s[' || i || ']' ELSE 'NULL' END, ', ' ORDER BY i), ']::text[]')
        INTO kept FROM generate_series(1, (SELECT max(i) FROM unnest(indexes) i)) i;
        -- Dynamic SQL is also planned for the actual number of rows, which ranges from one to millions.
        EXECUTE format(
            'INSERT INTO public.former_identifiers (contact_id, last_revision, tenant_id, external_id, originals, normalized)
             SELECT id, $2, $1, CASE WHEN $3 THEN o.external_id END, %1$s, %2$s
             FROM old_rows o JOIN new_rows n USING (id)
             WHERE o.tenant_id = $1 AND (o.external_id, %1$s, %2$s) IS DISTINCT FROM (n.external_id, %3$s, %4$s)
             ON CONFLICT DO NOTHING',
            format(kept, 'o.originals'), format(kept, 'o.normalized'), format(kept, 'n.originals'), format(kept, 'n.normalized'))
        USING store.tenant_id, store.revision, 0 = ANY (indexes);
    END LOOP;
    RETURN NULL;
END $_$;

CREATE FUNCTION public.contacts_log_changes() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    SET jit TO 'off'
    SET enable_nestloop TO 'off'
    AS $$
BEGIN
    INSERT INTO public.contact_changes (tenant_id, last_revision, is_deletion, contact_ids)
    SELECT n.tenant_id, (SELECT s.revision FROM public.contact_stores s WHERE s.tenant_id = n.tenant_id),
           n.external_id IS NULL, array_agg(n.id)
    FROM old_rows o JOIN new_rows n USING (id)
    WHERE o.external_id IS NOT NULL AND (o.updated_at <> n.updated_at OR n.external_id IS NULL)
    GROUP BY n.tenant_id, n.external_id IS NULL;
    RETURN NULL;
END $$;

CREATE FUNCTION public.database_rewinds_delete_files() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    WITH presumed AS (
        INSERT INTO public.downloads (id, file_id, downloaded_by, is_presumed)
        SELECT gen_random_uuid(), j.id, j.created_by, true
        FROM public.stored_files f JOIN public.export_jobs j ON j.id = f.job_id
        WHERE least(f.expires_at, f.deleted_at) > NEW.lost_from AND public.exports_never_left(j)
        RETURNING file_id)
    UPDATE public.privacy_requests r SET process_at = clock_timestamp()
    FROM presumed JOIN public.export_jobs j ON j.id = presumed.file_id
    WHERE r.tenant_id = j.tenant_id AND r.lifted_at IS NULL
      AND r.id IN (SELECT request_id FROM public.privacy_links WHERE confirmed_at > j.created_at);
    PERFORM public.exports_delete_files(ARRAY(SELECT job_id FROM public.stored_files WHERE deleted_at IS NULL), 'Rewind');
    RETURN NULL;
END $$;

CREATE FUNCTION public.destinations_active_contract() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    IF TG_OP = 'INSERT' THEN
        IF NEW.active_contract_id IS NULL THEN
            RETURN NEW;
        END IF;
    ELSIF NEW.active_contract_id IS NOT DISTINCT FROM OLD.active_contract_id THEN
        RETURN NEW;
    ELSIF EXISTS (
        SELECT FROM public.destination_contracts c
        JOIN public.contract_decisions d ON d.contract_id = c.id AND d.decision = 'Confirmed'
        WHERE c.id = NEW.active_contract_id AND c.destination_id = NEW.id
          AND c.version > coalesce((SELECT p.version FROM public.destination_contracts p
                                    WHERE p.id = OLD.active_contract_id), 0)) THEN
        RETURN NEW;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'XJ007',
        MESSAGE = format('destination %s: only a later, approved contract version can become active', NEW.id);
END $$;

CREATE FUNCTION public.destinations_archive() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
BEGIN
    IF OLD.archived_at IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ008', MESSAGE = format('destination %s: archiving is final', OLD.id);
    END IF;
    DELETE FROM public.destination_secrets WHERE destination_id = NEW.id;
    RETURN NULL;
END $$;

CREATE FUNCTION public.export_attempt_events_kind() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_user = 'exports_owner'
       OR current_user = 'exports_worker' AND NEW.kind NOT IN ('Reconciled', 'Corrected')
       OR current_user = 'exports_reconciler' AND NEW.kind IN ('Reconciled', 'Corrected', 'DeliveryEvidence')
       OR current_user = 'exports_acknowledger' AND NEW.kind IN ('Reconciled', 'DeliveryEvidence') THEN
        RETURN NEW;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'XJ005',
        MESSAGE = format('%s may not record an event of kind %s', current_user, NEW.kind);
END $$;

CREATE FUNCTION public.export_attempt_events_rejection() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
BEGIN
    IF NEW.kind = 'DeliveryEvidence' AND public.exports_is_rejection(NEW.detail) THEN
        INSERT INTO public.feed_events (tenant_id, destination_id, job_id, kind)
        SELECT j.tenant_id, j.destination_id, j.id, 'export.RejectedByPartner'
        FROM public.export_jobs j WHERE j.id = NEW.job_id;
        UPDATE public.delta_files SET is_rejected = true WHERE attempt_id = NEW.attempt_id;
    END IF;
    RETURN NULL;
END $$;

CREATE FUNCTION public.export_jobs_creation() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    IF current_user <> 'exports_api' THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ001', MESSAGE = format('%s may not create an export', current_user);
    END IF;
    IF NEW.status <> 'Queued' OR NEW.version <> 1 OR NEW.attempt_count <> 0 OR NEW.sweep_count <> 0
       OR num_nonnulls(NEW.attempt_id, NEW.claimed_by, NEW.lease_expires_at, NEW.stop_request_id,
                       NEW.cancellation_request_id, NEW.expected_file_name, NEW.expected_file_bytes,
                       NEW.expected_file_sha256, NEW.delivery_authorized_at) > 0 THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ001',
            MESSAGE = 'a new export must be Queued, at version 1, with no attempt, request or expected file';
    END IF;
    RETURN NEW;
END $$;

CREATE FUNCTION public.export_jobs_creation_proof() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NULL;
    END IF;
    IF NOT EXISTS (SELECT FROM public.outbox o WHERE o.job_id = NEW.id AND public.exports_is_own_xid(o.xmin)) THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = 'an export must be created together with its first wake-up';
    END IF;
    IF NOT EXISTS (SELECT FROM public.creation_requests c
                   WHERE c.job_id = NEW.id AND public.exports_is_own_xid(c.xmin)) THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = 'an export must be created together with its creation request';
    END IF;
    RETURN NULL;
END $$;

CREATE FUNCTION public.export_jobs_proof() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    required_kind text;
    alternative_kind text;
    proof text;
    proven boolean := true;
BEGIN
    IF current_user = 'exports_owner' OR ROW(OLD.status, OLD.version, OLD.woken_at, OLD.stop_request_id)
       IS NOT DISTINCT FROM ROW(NEW.status, NEW.version, NEW.woken_at, NEW.stop_request_id) THEN
        RETURN NULL;
    END IF;
    CASE OLD.status || ' to ' || NEW.status
    WHEN 'Queued to Running' THEN required_kind := 'Claimed';
    WHEN 'Running to Delivering' THEN required_kind := 'DeliveryAuthorized';
    WHEN 'Delivering to Completed', 'Delivering to OutcomeUnknown' THEN
        required_kind := 'Finished';
        alternative_kind := 'ResolvedByRecovery';
    WHEN 'Delivering to Failed' THEN
        required_kind := 'Finished';
        IF NEW.failure_reason = 'NotDelivered' AND NOT public.exports_about_to_publish(NEW.id, NEW.attempt_id) THEN
            alternative_kind := 'ResolvedByRecovery';
        END IF;
    WHEN 'Running to Stopped' THEN
        required_kind := 'Stopped';
        alternative_kind := 'StoppedByRecovery';
    WHEN 'Running to Queued' THEN required_kind := 'RequeuedByRecovery';
    WHEN 'Running to Failed' THEN
        required_kind := CASE NEW.failure_reason WHEN 'AttemptsExhausted' THEN 'AttemptsExhausted' ELSE 'Failed' END;
    WHEN 'OutcomeUnknown to Completed', 'OutcomeUnknown to Failed' THEN required_kind := 'Reconciled';
    WHEN 'Completed to Failed', 'Failed to Completed' THEN required_kind := 'Corrected';
    WHEN 'Queued to Canceled' THEN
        proof := 'a CanceledWhileQueued cancellation request';
        proven := EXISTS (
            SELECT FROM public.cancellation_requests c
            WHERE c.tenant_id = NEW.tenant_id AND c.id = NEW.cancellation_request_id AND c.job_id = NEW.id
              AND c.outcome = 'CanceledWhileQueued' AND public.exports_is_own_xid(c.xmin));
    WHEN 'Queued to Rejected' THEN
        proof := 'a rejection with its reasons';
        proven := EXISTS (
            SELECT FROM public.export_rejections r
            WHERE r.job_id = NEW.id AND r.version = NEW.version AND public.exports_is_own_xid(r.xmin));
    WHEN 'Running to Running' THEN  -- only stop_request_id can have changed
        proof := 'a StopRequested cancellation request';
        proven := EXISTS (
            SELECT FROM public.cancellation_requests c
            WHERE c.tenant_id = NEW.tenant_id AND c.id = NEW.stop_request_id AND c.job_id = NEW.id
              AND c.outcome = 'StopRequested' AND public.exports_is_own_xid(c.xmin));
    ELSE NULL;
    END CASE;

    IF required_kind IS NOT NULL THEN
        -- Two scalars rather than an array, which would be planned again on every call.
        proven := EXISTS (
            SELECT FROM public.export_attempt_events e
            WHERE e.job_id = NEW.id AND e.attempt_id = coalesce(NEW.attempt_id, OLD.attempt_id)
              AND e.kind IN (required_kind, alternative_kind) AND e.kind <> 'DeliveryEvidence' AND public.exports_is_own_xid(e.xmin));
    END IF;
    IF proven AND NEW.version <> OLD.version THEN
        proof := 'a record of the change of its terms';
        proven := EXISTS (
            SELECT FROM public.terms_changes t
            WHERE t.job_id = NEW.id AND t.version = NEW.version AND public.exports_is_own_xid(t.xmin));
    END IF;
    IF proven AND NEW.status = 'Queued' THEN
        proof := 'a wake-up';
        proven := EXISTS (
            SELECT FROM public.outbox o WHERE o.job_id = NEW.id AND public.exports_is_own_xid(o.xmin));
    END IF;

    IF NOT proven THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ006', MESSAGE = format(
            'export %s went from %s to %s without %s in the same transaction', NEW.id, OLD.status, NEW.status,
            coalesce(proof, format('an event of kind %s of its attempt', concat_ws(' or ', required_kind, alternative_kind))));
    END IF;
    RETURN NULL;
END $$;

CREATE FUNCTION public.export_jobs_reopen_requests() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
BEGIN
    IF OLD.status = 'Failed' AND NEW.status = 'Completed' THEN
        UPDATE public.privacy_requests r SET process_at = clock_timestamp()
        WHERE r.tenant_id = NEW.tenant_id AND r.lifted_at IS NULL
          AND (r.created_at > NEW.created_at - interval '1 minute' OR r.id IN (
                   SELECT request_id FROM public.privacy_links WHERE confirmed_at > NEW.created_at - interval '1 minute'));
    END IF;
    RETURN NULL;
END $$;

CREATE FUNCTION public.export_jobs_transition() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    allowed public.export_jobs := OLD;  -- the old row, plus every column this role may change in this transition
    rule text := 'nothing else may change';
    is_valid boolean;
BEGIN
    IF current_user = 'exports_owner' THEN
        RETURN NEW;
    END IF;
    -- With an older snapshot, a guard would miss claims and evidence that were committed during its wait for a lock.
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE EXCEPTION USING ERRCODE = '25000', MESSAGE = 'an export can be changed only under READ COMMITTED';
    END IF;
    allowed.status := NEW.status;
    CASE current_user || ': ' || OLD.status || ' to ' || NEW.status

    WHEN 'exports_worker: Running to Running', 'exports_worker: Delivering to Delivering' THEN
        rule := 'a lease can be renewed or released, but not removed';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := NEW.lease_expires_at IS NOT NULL;

    WHEN 'exports_worker: Queued to Running' THEN
        rule := 'a claim must increment the attempt count and set an attempt ID, a worker and a lease';
        allowed.attempt_id := NEW.attempt_id;
        allowed.attempt_count := NEW.attempt_count;
        allowed.claimed_by := NEW.claimed_by;
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := OLD.attempt_id IS NULL AND NEW.attempt_count = OLD.attempt_count + 1
                 AND num_nulls(NEW.attempt_id, NEW.claimed_by, NEW.lease_expires_at) = 0;

    WHEN 'exports_worker: Running to Delivering' THEN
        rule := 'authorization requires a current lease, no stop request, an original that has not '
                'completed, and the name, size and digest of the file';
        allowed.expected_file_name := NEW.expected_file_name;
        allowed.expected_file_bytes := NEW.expected_file_bytes;
        allowed.expected_file_sha256 := NEW.expected_file_sha256;
        allowed.delivery_authorized_at := NEW.delivery_authorized_at;
        -- The statement checks the lease after taking its last lock, and records that time. Reading the clock again
        -- here could reject an authorization that was valid.
        is_valid := OLD.stop_request_id IS NULL
                 AND num_nonnulls(OLD.expected_file_name, OLD.expected_file_bytes, OLD.expected_file_sha256,
                                  OLD.delivery_authorized_at) = 0
                 AND num_nulls(NEW.expected_file_name, NEW.expected_file_bytes, NEW.expected_file_sha256) = 0
                 AND NEW.delivery_authorized_at >= statement_timestamp()
                 AND NEW.delivery_authorized_at < OLD.lease_expires_at;
        IF NEW.replaces_job_id IS NOT NULL THEN
            is_valid := is_valid AND NOT EXISTS (
                SELECT FROM public.export_jobs o WHERE o.id = NEW.replaces_job_id AND o.status = 'Completed');
        END IF;

    WHEN 'exports_worker: Delivering to Completed', 'exports_worker: Delivering to OutcomeUnknown' THEN
        rule := 'the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := NEW.lease_expires_at IS NULL;

    WHEN 'exports_worker: Delivering to Failed' THEN
        rule := 'the failure reason must be NotDelivered, FinalNameOccupied or, for a replacement, '
                'OriginalDelivered; the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.lease_expires_at IS NULL AND CASE NEW.failure_reason
            WHEN 'NotDelivered' THEN true
            WHEN 'FinalNameOccupied' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            ELSE NEW.failure_reason IS NULL END;  -- ck_export_jobs_failure rejects a missing reason

    WHEN 'exports_worker: Running to Failed' THEN
        rule := 'the failure reason must be BuildFailed, FinalNameOccupied, OriginalDelivered (replacements only) or '
                'AttemptsExhausted (expired lease and no stop request); the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.lease_expires_at IS NULL AND CASE NEW.failure_reason
            WHEN 'BuildFailed' THEN true
            WHEN 'FinalNameOccupied' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            WHEN 'AttemptsExhausted' THEN
                OLD.lease_expires_at < clock_timestamp() AND OLD.stop_request_id IS NULL
            ELSE NEW.failure_reason IS NULL END;

    WHEN 'exports_worker: Running to Stopped' THEN
        rule := 'stopping requires a recorded stop request; the lease must be cleared';
        allowed.lease_expires_at := NEW.lease_expires_at;
        is_valid := OLD.stop_request_id IS NOT NULL AND NEW.lease_expires_at IS NULL;

    WHEN 'exports_worker: Running to Queued' THEN
        rule := 'a takeover needs an expired lease and no stop request, and must clear the attempt columns';
        allowed.attempt_id := NULL;
        allowed.claimed_by := NULL;
        allowed.lease_expires_at := NULL;
        allowed.woken_at := NEW.woken_at;
        is_valid := OLD.lease_expires_at < clock_timestamp() AND OLD.stop_request_id IS NULL;

    WHEN 'exports_worker: Queued to Queued' THEN
        rule := 'woken_at must not decrease; sweep_count may only increase by one, with a new wake-up';
        allowed.woken_at := NEW.woken_at;
        allowed.sweep_count := NEW.sweep_count;
        is_valid := NEW.woken_at >= OLD.woken_at AND (NEW.sweep_count = OLD.sweep_count
                 OR NEW.sweep_count = OLD.sweep_count + 1 AND NEW.woken_at > OLD.woken_at);

    WHEN 'exports_worker: Queued to Rejected' THEN
        is_valid := true;

    WHEN 'exports_api: Queued to Queued' THEN
        rule := 'a change of terms must increment the version, and is not allowed for a replacement';
        allowed.destination_id := NEW.destination_id;
        allowed.version := NEW.version;
        allowed.woken_at := NEW.woken_at;
        is_valid := NEW.version = OLD.version + 1 AND OLD.replaces_job_id IS NULL;

    WHEN 'exports_api: Queued to Canceled' THEN
        rule := 'a cancellation must reference its request';
        allowed.cancellation_request_id := NEW.cancellation_request_id;
        is_valid := OLD.cancellation_request_id IS NULL AND NEW.cancellation_request_id IS NOT NULL;

    WHEN 'exports_api: Running to Running' THEN
        rule := 'a stop request cannot be replaced or withdrawn';
        allowed.stop_request_id := NEW.stop_request_id;
        is_valid := OLD.stop_request_id IS NULL AND NEW.stop_request_id IS NOT NULL;

    WHEN 'exports_reconciler: OutcomeUnknown to Completed', 'exports_acknowledger: OutcomeUnknown to Completed' THEN
        is_valid := true;

    WHEN 'exports_reconciler: OutcomeUnknown to Failed' THEN
        rule := 'the failure reason must be NotDelivered';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := coalesce(NEW.failure_reason, 'NotDelivered') = 'NotDelivered';

    WHEN 'exports_reconciler: Completed to Failed' THEN
        rule := 'only an authorized delivery can be corrected, to NotDelivered or, for a replacement, OriginalDelivered';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.delivery_authorized_at IS NOT NULL AND CASE NEW.failure_reason
            WHEN 'NotDelivered' THEN true
            WHEN 'OriginalDelivered' THEN NEW.replaces_job_id IS NOT NULL
            ELSE NEW.failure_reason IS NULL END;

    WHEN 'exports_reconciler: Failed to Completed' THEN
        rule := 'only an authorized delivery can be corrected';
        allowed.failure_reason := NEW.failure_reason;
        is_valid := NEW.delivery_authorized_at IS NOT NULL;

    ELSE
        IF OLD.status = NEW.status THEN
            RAISE EXCEPTION USING ERRCODE = 'XJ004',
                MESSAGE = format('%s may not update an export in status %s', current_user, OLD.status);
        END IF;
        RAISE EXCEPTION USING ERRCODE = 'XJ002',
            MESSAGE = format('%s may not move an export from %s to %s', current_user, OLD.status, NEW.status);
    END CASE;

    IF is_valid IS NOT TRUE THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ003', DETAIL = rule,
            MESSAGE = format('the conditions for the transition from %s to %s are not met', OLD.status, NEW.status);
    END IF;
    IF allowed IS DISTINCT FROM NEW THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ004', DETAIL = rule,
            MESSAGE = format('%s may not change %s in the transition from %s to %s', current_user,
                (SELECT string_agg(n.key, ', ' ORDER BY n.key)
                 FROM jsonb_each(to_jsonb(NEW)) n JOIN jsonb_each(to_jsonb(allowed)) a USING (key)
                 WHERE n.value <> a.value), OLD.status, NEW.status);
    END IF;
    RETURN NEW;
END $$;

CREATE FUNCTION public.exports_about_to_publish(job uuid, attempt uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.exports_history(job, attempt)
                   WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'about_to_publish');
END $$;

CREATE FUNCTION public.exports_check_download(job uuid, requester integer) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE
            WHEN j.created_by <> 'user:' || u.username THEN 'NotRecipient'
            WHEN NOT (u.is_active AND u.is_staff) THEN 'NotDownloader'
            WHEN NOT u.is_superuser AND NOT EXISTS (
                SELECT FROM public.memberships m, public.auth_permission p
                WHERE m.user_id = u.id AND m.tenant_id = j.tenant_id AND p.codename = 'download_exportjob'
                  AND p.id IN (SELECT permission_id FROM public.auth_user_user_permissions WHERE user_id = u.id
                               UNION ALL
                               SELECT permission_id FROM public.auth_user_groups
                               JOIN public.auth_group_permissions USING (group_id) WHERE user_id = u.id))
                THEN 'NotDownloader'
            WHEN f.expires_at <= clock_timestamp() THEN 'Expired'
            WHEN f.deleted_at IS NOT NULL THEN 'Deleted'
            WHEN public.exports_is_objected_to(j.tenant_id, j.attempt_id) THEN 'ContactSuppressed'
            WHEN NOT (t.is_active AND d.is_enabled) THEN 'Disabled'
            WHEN public.exports_frozen() THEN 'Held'
            WHEN EXISTS (SELECT FROM public.exports_holds_on(NULL, NULL, d.id, t.id) h WHERE h.cause = 'Paused') THEN 'Held'
            ELSE 'Allowed' END
        FROM public.stored_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.destinations d ON d.id = j.destination_id
        JOIN public.tenants t ON t.id = j.tenant_id
        JOIN public.auth_user u ON u.id = requester
        WHERE f.job_id = job), 'NotStored');
END $$;

CREATE FUNCTION public.exports_check_rewind(mark_installation uuid, mark timestamp with time zone, is_mark_read boolean, is_synchronous boolean, OUT installation uuid, OUT new_mark timestamp with time zone, OUT found_signals text[]) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
DECLARE
    known public.database_identity;
    actual record;
    new_hold uuid := gen_random_uuid();
    earliest timestamptz;
BEGIN
    IF session_user NOT IN ('exports_api', 'exports_worker', 'exports_acknowledger') THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not check for rewinds', session_user);
    END IF;
    SELECT * INTO STRICT known FROM public.database_identity FOR UPDATE;
    SELECT * INTO actual FROM public.exports_current_identity();
    installation := known.installation_id;
    mark := CASE WHEN mark_installation = installation THEN mark END;
    found_signals := array_remove(ARRAY[
        CASE WHEN actual.system_identifier <> known.system_identifier THEN 'system_identifier' END,
        CASE WHEN actual.timeline <> known.timeline AND NOT is_synchronous THEN 'timeline' END,
        CASE WHEN actual.table_oid <> known.table_oid THEN 'table_oid' END,
        CASE WHEN mark > known.checked_at THEN 'high_water_mark' END], NULL);
    new_mark := known.checked_at;
    IF is_mark_read OR found_signals <> '{}' THEN
        new_mark := greatest(clock_timestamp(), known.checked_at + interval '1 microsecond', mark);
    END IF;
    UPDATE public.database_identity
    SET system_identifier = actual.system_identifier, timeline = actual.timeline, table_oid = actual.table_oid,
        checked_at = new_mark;
    IF found_signals = '{}' THEN
        RETURN;
    END IF;

    -- The decisions of an unfinished review may have been carried out in the time that was lost, so it starts over.
    WITH superseded AS (
        UPDATE public.holds
        SET ended_at = clock_timestamp(), ended_by = 'the rewind check', ended_reason = 'Superseded by another rewind.'
        WHERE cause = 'Rewound' AND ended_at IS NULL
        RETURNING id)
    SELECT least(min(r.lost_from), known.checked_at) INTO earliest
    FROM public.database_rewinds r JOIN superseded ON superseded.id = r.hold_id;
    INSERT INTO public.holds (id, cause, reason, created_by)
    VALUES (new_hold, 'Rewound', 'The database was restored or failed over, and may have lost recent changes. '
                                 'An administrator must review it before exports resume.', 'the rewind check');
    INSERT INTO public.database_rewinds (hold_id, signals, lost_from, detected_at)
    VALUES (new_hold, to_jsonb(found_signals), earliest, new_mark);
END $$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.destination_contracts (
    id uuid NOT NULL,
    destination_id uuid NOT NULL,
    version integer NOT NULL,
    terms jsonb NOT NULL,
    reason text NOT NULL,
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    account text NOT NULL,
    location text NOT NULL,
    place text NOT NULL,
    credential_id uuid,
    is_sequential boolean NOT NULL,
    has_reusable_name boolean NOT NULL,
    has_numbered_name boolean NOT NULL,
    is_encrypted boolean NOT NULL,
    cell_fields jsonb NOT NULL,
    key_field text,
    key_format text,
    sends_removals boolean NOT NULL,
    response_hours integer,
    may_reject boolean NOT NULL,
    acknowledgment_completes boolean NOT NULL,
    keep_days integer NOT NULL,
    cancellation_seconds integer NOT NULL,
    console_cancellation_seconds integer NOT NULL,
    CONSTRAINT destination_contracts_cancellation_seconds_check CHECK ((cancellation_seconds >= 0)),
    CONSTRAINT destination_contracts_console_cancellation_seconds_check CHECK ((console_cancellation_seconds >= 0)),
    CONSTRAINT destination_contracts_keep_days_check CHECK ((keep_days >= 0)),
    CONSTRAINT destination_contracts_response_hours_check CHECK ((response_hours >= 0)),
    CONSTRAINT destination_contracts_version_check CHECK ((version >= 0))
);

CREATE FUNCTION public.exports_claimed_contract(job uuid, attempt uuid) RETURNS public.destination_contracts
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN (SELECT c FROM public.destination_contracts c
            WHERE c.id = (SELECT e.contract_id FROM public.export_attempt_events e
                          WHERE e.job_id = job AND e.attempt_id = attempt AND e.kind = 'Claimed'));
END $$;

CREATE FUNCTION public.exports_clear_bits(members bytea, numbers bigint[]) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE
    AS $$
DECLARE
    number bigint;
BEGIN
    FOREACH number IN ARRAY numbers LOOP
        members := set_bit(members, number & 65535, 0);
    END LOOP;
    RETURN members;
END $$;

CREATE FUNCTION public.exports_compact_baseline(destination uuid) RETURNS void
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $$
DECLARE
    file record;
    earlier bigint[] := '{}';
BEGIN
    FOR file IN SELECT * FROM public.exports_delta_files(destination) WHERE state <> 'Building' ORDER BY id LOOP
        IF file.state = 'Obsolete'
           OR (SELECT min(position) FROM public.delta_rows WHERE file_id = file.id) IS NULL THEN
            -- A worker that has lost its lease may still be writing this file's rows.
            PERFORM FROM public.delta_files WHERE id = file.id FOR UPDATE SKIP LOCKED;
            CONTINUE WHEN NOT FOUND;
            DELETE FROM public.delta_rows WHERE file_id = file.id;
            DELETE FROM public.delta_files WHERE id = file.id;
            CONTINUE;
        END IF;
        IF file.state = 'Applied' AND NOT file.is_compacted AND earlier <> '{}' THEN
            DELETE FROM public.delta_rows WHERE ctid = ANY (ARRAY(
                SELECT superseded.row_id
                FROM public.delta_rows r, public.exports_rows_of_key(r.key_hash, r.key) superseded
                WHERE r.file_id = file.id AND superseded.file_id = ANY (earlier)));
            UPDATE public.delta_files SET is_compacted = true WHERE id = file.id;
        END IF;
        earlier := earlier || file.id;
    END LOOP;
END $$;

CREATE FUNCTION public.exports_contains_changed(tenant uuid, built_revision bigint, parts integer[], members bytea, deleted boolean) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.contact_changes c, unnest(c.contact_ids) contact (id)
        WHERE c.tenant_id = tenant AND c.last_revision >= built_revision AND c.is_deletion = deleted
          AND get_bit(members, (array_position(parts, (contact.id >> 16)::int) - 1) * 65536 + (contact.id & 65535)) = 1);
END $$;

CREATE FUNCTION public.exports_contains_suppressed(tenant uuid, built_revision bigint, parts integer[], members bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET jit TO 'off'
    AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
        WHERE r.tenant_id = tenant AND r.lifted_at IS NULL
          AND get_bit(members, (array_position(parts, (l.contact_id >> 16)::int) - 1) * 65536 + (l.contact_id & 65535)) = 1
          AND (l.excluded_at IS NOT NULL OR l.state = 'Former' AND EXISTS (
                   SELECT FROM public.former_identifiers f
                   WHERE f.contact_id = l.contact_id AND f.last_revision >= built_revision OFFSET 0)));
END $$;

CREATE FUNCTION public.exports_contract_changed(job uuid, attempt uuid, original uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    claimed public.destination_contracts := public.exports_claimed_contract(job, attempt);
BEGIN
    RETURN EXISTS (
        SELECT FROM public.destinations d JOIN public.destination_contracts active ON active.id = d.active_contract_id
        WHERE d.id = claimed.destination_id AND d.active_contract_id <> claimed.id
          AND (original IS NOT NULL OR claimed.is_sequential OR active.is_sequential));
END $$;

CREATE FUNCTION public.exports_current_identity(OUT system_identifier bigint, OUT timeline bigint, OUT table_oid bigint) RETURNS record
    LANGUAGE plpgsql
    AS $$
BEGIN
    table_oid := 'public.export_jobs'::regclass::bigint;
    -- Some managed services withhold these functions, and a standby has no current WAL position.
    BEGIN
        system_identifier := (pg_control_system()).system_identifier;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN NULL;
    END;
    BEGIN
        -- Not pg_control_checkpoint(), which reports the old timeline until the first checkpoint after a promotion.
        timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN NULL;
    END;
END $$;

CREATE FUNCTION public.exports_delete_files(jobs uuid[], cause text) RETURNS void
    LANGUAGE sql
    AS $$
    WITH deleted AS (
        UPDATE public.stored_files SET ciphertext = NULL, deleted_at = clock_timestamp(), deletion_cause = cause
        WHERE job_id IN (SELECT job_id FROM public.stored_files WHERE job_id = ANY (jobs) AND deleted_at IS NULL
                         ORDER BY job_id FOR NO KEY UPDATE)
        RETURNING job_id)
    DELETE FROM public.stored_file_chunks c USING deleted WHERE c.file_id = deleted.job_id
$$;

CREATE FUNCTION public.exports_delta_files(destination uuid) RETURNS TABLE(id bigint, state text, needs_resend boolean, is_compacted boolean)
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN QUERY
    SELECT f.id,
           CASE WHEN j.attempt_id IS DISTINCT FROM f.attempt_id THEN 'Obsolete'
                WHEN j.status = 'Running' THEN 'Building'
                WHEN f.is_discarded OR j.delivery_authorized_at IS NULL THEN 'Obsolete'
                WHEN f.is_rejected OR j.status IN ('Delivering', 'OutcomeUnknown') OR EXISTS (
                    SELECT FROM public.exports_history(j.id, j.attempt_id) e WHERE e.kind = 'Corrected') THEN 'InDoubt'
                WHEN j.status = 'Completed' THEN 'Applied'
                ELSE 'Failed' END,
           f.needs_resend, f.is_compacted
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id
    WHERE f.destination_id = destination;
END $$;

CREATE FUNCTION public.exports_erase(erasure uuid) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
DECLARE
    request public.privacy_requests;
    erased bigint[] := ARRAY(SELECT contact_id FROM public.privacy_links WHERE request_id = erasure AND confirmed_at IS NOT NULL);
    pending_removals bigint;
BEGIN
    IF session_user <> 'exports_worker' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not erase a person', session_user);
    END IF;
    SELECT * INTO STRICT request FROM public.privacy_requests r
    WHERE r.id = erasure AND r.kind = 'Erasure' AND r.lifted_at IS NULL AND r.planned_at IS NOT NULL FOR NO KEY UPDATE;
    SELECT count(*) INTO pending_removals
    FROM public.exports_erase_delta_keys(erased, request.dismissed_removals);
    IF EXISTS (SELECT FROM public.privacy_links l JOIN public.privacy_notices n ON l.contact_id = ANY (n.contact_ids)
               WHERE l.request_id = erasure AND l.confirmed_at IS NOT NULL AND n.closed_at IS NULL)
       OR EXISTS (SELECT FROM public.privacy_notices WHERE request_id = erasure AND closed_at IS NULL) THEN
        RETURN false;
    END IF;
    DELETE FROM public.former_identifiers f USING public.privacy_links l
    WHERE l.request_id = erasure AND l.confirmed_at IS NOT NULL AND f.contact_id = l.contact_id
      AND (l.last_revision IS NULL OR f.last_revision <= l.last_revision);
    UPDATE public.privacy_requests SET erased_at = clock_timestamp()
    WHERE id = request.id AND erased_at IS NULL AND pending_removals = 0;
    RETURN pending_removals = 0;
END $$;

CREATE FUNCTION public.exports_erase_delta_keys(contact_ids bigint[], dismissed_destinations uuid[]) RETURNS SETOF uuid
    LANGUAGE sql
    AS $$
    WITH sent AS MATERIALIZED (
        SELECT * FROM public.exports_keys_of_contacts(contact_ids)),
    pending AS (
        SELECT destination_id, key FROM sent
        WHERE is_pending AND destination_id <> ALL (dismissed_destinations)
           -- A running build may be copying the key to a row that is not visible yet.
           OR EXISTS (SELECT FROM public.exports_delta_files(sent.destination_id) WHERE state = 'Building')),
    candidate AS (
        SELECT f.destination_id, r.key, r.ctid AS row_id
        FROM public.delta_rows r JOIN public.delta_files f ON f.id = r.file_id
        WHERE r.contact_id = ANY (contact_ids)
          AND ((f.destination_id, r.key) IN (SELECT destination_id, key FROM sent)
               OR NOT EXISTS (SELECT FROM public.contacts WHERE id = r.contact_id AND external_id IS NOT NULL))
        UNION
        -- Earlier rows of other contacts under the same key would otherwise become its latest row again.
        SELECT f.destination_id, sent.key, r.row_id
        FROM sent, public.exports_rows_of_key(sent.key_hash, sent.key) r, public.delta_files f
        WHERE f.id = r.file_id AND f.destination_id = sent.destination_id AND r.file_id < sent.file_id),
    erased AS (
        DELETE FROM public.delta_rows
        WHERE ctid = ANY (ARRAY(SELECT row_id FROM candidate WHERE (destination_id, key) NOT IN (TABLE pending))))
    SELECT DISTINCT destination_id FROM pending
$$;

CREATE FUNCTION public.exports_evidence(detail text) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $$
BEGIN
    RETURN replace(detail, '\u0000', '\u0020')::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    RETURN '{}';
END $$;

CREATE FUNCTION public.exports_file_contacts(attempt uuid, last_parts integer[], last_members bytea, OUT parts integer[], OUT members bytea) RETURNS record
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
    SELECT array_agg(c.part ORDER BY c.part) || last_parts, coalesce(string_agg(c.members, '' ORDER BY c.part), '') || last_members
    INTO parts, members FROM public.exported_contacts c WHERE c.attempt_id = attempt;
END $$;

CREATE FUNCTION public.exports_find_holders(hashes bigint[], entered boolean[], min_names integer) RETURNS TABLE(hash bigint, is_entered boolean, is_shared boolean, numbers bigint[])
    LANGUAGE sql STABLE
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    AS $$
    SELECT given.hash, given.is_entered, holders.names >= min_names,
           coalesce(CASE WHEN given.is_entered OR holders.names < min_names THEN holders.numbers END, '{}')
    FROM unnest(hashes, entered) given (hash, is_entered),
    LATERAL (SELECT count(DISTINCT coalesce(name_hash, id))
                        FILTER (WHERE external_id IS NOT NULL AND given.hash <> ALL (former_email_hashes)) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR given.hash <> ALL (former_email_hashes)) AS numbers
             FROM public.contacts
             WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash)) @> ARRAY[given.hash]) holders
$$;

CREATE FUNCTION public.exports_forget_removed_keys(destination uuid) RETURNS void
    LANGUAGE sql
    AS $$
    WITH sent AS MATERIALIZED (
        SELECT j.attempt_id, j.delivery_authorized_at, f.id AS file_id,
               ARRAY[c.account, c.location] AS location,
               j.status IN ('Completed', 'Failed')
               AND e.recorded_at < clock_timestamp() - make_interval(days => c.keep_days)
               AND j.id NOT IN (SELECT unnest(export_ids) FROM public.privacy_notices WHERE closed_at IS NULL) AS is_expired
        FROM public.export_jobs j
        JOIN public.export_attempt_events e ON (e.job_id, e.attempt_id, e.kind) = (j.id, j.attempt_id, 'Claimed')
        JOIN public.destination_contracts c ON c.id = e.contract_id AND c.key_field IS NOT NULL
        LEFT JOIN public.delta_files f ON f.attempt_id = j.attempt_id
        WHERE j.destination_id = destination AND j.delivery_authorized_at IS NOT NULL),
    forgotten AS (
        DELETE FROM public.delta_rows r USING sent, public.exports_delta_files(destination) f
        WHERE r.file_id = f.id AND sent.file_id = f.id AND sent.is_expired
          AND (f.state = 'Failed' OR f.state = 'Applied' AND r.row_hash IS NULL)
        RETURNING r.contact_id, f.state, sent.location, sent.delivery_authorized_at),
    removed AS (
        SELECT (contact_id >> 16)::int AS part, location, delivery_authorized_at, array_agg(contact_id) AS numbers
        FROM forgotten WHERE state = 'Applied' GROUP BY 1, 2, 3),
    cleared AS (
        SELECT l.part, l.attempt_id, array_agg(number) AS numbers
        FROM removed
        JOIN sent ON sent.is_expired AND sent.location = removed.location
                 AND sent.delivery_authorized_at < removed.delivery_authorized_at,
        LATERAL (SELECT part, attempt_id, members || ''::bytea AS decompressed FROM public.exported_contacts
                 WHERE (part, attempt_id) = (removed.part, sent.attempt_id) OFFSET 0) l,
        unnest(removed.numbers) number
        WHERE get_bit(l.decompressed, number & 65535) = 1
          -- The partner may still hold this file's row of the contact, under another key.
          AND NOT EXISTS (SELECT FROM public.delta_rows r
                          WHERE r.contact_id = number AND r.file_id = sent.file_id AND r.row_hash IS NOT NULL)
        GROUP BY 1, 2)
    UPDATE public.exported_contacts l SET members = public.exports_clear_bits(l.members, cleared.numbers)
    FROM cleared WHERE (l.part, l.attempt_id) = (cleared.part, cleared.attempt_id)
$$;

CREATE FUNCTION public.exports_frozen() RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.holds h
                   WHERE h.cause IN ('Frozen', 'Rewound') AND h.ended_at IS NULL
                     AND (h.until IS NULL OR h.until > clock_timestamp()))
        -- `pg_restore --clean` replaces the tables without ending any session, so the check on connect cannot detect it.
        OR NOT EXISTS (SELECT FROM public.database_identity WHERE table_oid = 'public.export_jobs'::regclass::bigint);
END $$;

CREATE TABLE public.export_attempt_events (
    id bigint NOT NULL,
    job_id uuid NOT NULL,
    attempt_id uuid NOT NULL,
    kind text NOT NULL,
    version integer,
    worker_id text,
    observed_by text,
    detail text,
    recorded_at timestamp with time zone NOT NULL,
    contract_id uuid,
    outcome text,
    explanation text,
    evidence_ref text,
    evidence_conclusion text,
    justification text,
    is_self_approved boolean DEFAULT false NOT NULL,
    CONSTRAINT ck_attempt_events_decision CHECK ((((kind = 'Reconciled'::text) OR (num_nonnulls(evidence_conclusion, justification) = 0)) AND ((kind = 'Corrected'::text) OR (NOT is_self_approved)) AND (evidence_conclusion = ANY (ARRAY['Completed'::text, 'OutcomeUnknown'::text, 'NotDelivered'::text, 'FinalNameOccupied'::text, 'OriginalDelivered'::text])))),
    CONSTRAINT ck_attempt_events_outcome CHECK ((
CASE
    WHEN (kind = ANY (ARRAY['Finished'::text, 'ResolvedByRecovery'::text])) THEN ((outcome = ANY (ARRAY['Completed'::text, 'Failed'::text, 'OutcomeUnknown'::text])) AND (explanation IS NOT NULL) AND (evidence_ref IS NULL))
    WHEN (kind = ANY (ARRAY['Reconciled'::text, 'Corrected'::text])) THEN ((outcome = ANY (ARRAY['Completed'::text, 'Failed'::text])) AND (num_nulls(explanation, evidence_ref) = 0))
    ELSE ((num_nonnulls(outcome, evidence_ref) = 0) AND ((kind = 'Failed'::text) OR (explanation IS NULL)))
END IS TRUE)),
    CONSTRAINT export_attempt_events_check CHECK (((kind = 'Claimed'::text) OR (contract_id IS NULL))),
    CONSTRAINT export_attempt_events_kind_check CHECK ((kind = ANY (ARRAY['Claimed'::text, 'DeliveryAuthorized'::text, 'Stopped'::text, 'Failed'::text, 'Finished'::text, 'RequeuedByRecovery'::text, 'StoppedByRecovery'::text, 'AttemptsExhausted'::text, 'ResolvedByRecovery'::text, 'Reconciled'::text, 'Corrected'::text, 'DeliveryEvidence'::text])))
);

CREATE FUNCTION public.exports_history(job uuid, attempt uuid) RETURNS SETOF public.export_attempt_events
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN QUERY SELECT * FROM public.export_attempt_events e WHERE e.job_id = job AND e.attempt_id = attempt;
END $$;

CREATE TABLE public.holds (
    id uuid NOT NULL,
    tenant_id uuid,
    destination_id uuid,
    job_id uuid,
    version integer,
    cause text NOT NULL,
    reason text NOT NULL,
    has_new_host_key boolean DEFAULT false NOT NULL,
    findings jsonb DEFAULT '[]'::jsonb NOT NULL,
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    until timestamp with time zone,
    retry_at timestamp with time zone,
    ended_at timestamp with time zone,
    ended_by text,
    ended_reason text,
    released_at timestamp with time zone
);

CREATE FUNCTION public.exports_holds_on(export uuid, terms integer, destination uuid, tenant uuid) RETURNS SETOF public.holds
    LANGUAGE sql STABLE
    AS $$
    SELECT * FROM public.holds h
    WHERE h.ended_at IS NULL AND (h.until IS NULL OR h.until > clock_timestamp())
      AND (h.destination_id = destination
           OR h.tenant_id = tenant AND h.destination_id IS NULL AND h.job_id IS NULL
           OR h.job_id = export AND (h.version = terms OR h.cause = 'Delayed')
           OR h.destination_id IS NULL AND h.tenant_id IS NULL AND h.job_id IS NULL)
$$;

CREATE FUNCTION public.exports_identifying_fields(contract uuid) RETURNS TABLE(key text, array_index integer, is_postal boolean)
    LANGUAGE sql STABLE
    AS $$
    WITH sent AS (
        SELECT col.number, part.key, f.position, f.role,
               (part.key = 'external_id' OR f.type IN ('email', 'phone') OR part.key = c.key_field) IS TRUE AS is_direct
        FROM public.destination_contracts c
        JOIN public.destinations d ON d.id = c.destination_id
        CROSS JOIN jsonb_array_elements(c.cell_fields) WITH ORDINALITY col (fields, number)
        CROSS JOIN jsonb_array_elements_text(col.fields) part (key)
        LEFT JOIN public.contact_fields f ON f.tenant_id = d.tenant_id AND f.key = part.key
        WHERE c.id = contract),
    identifying AS (
        SELECT * FROM sent
        WHERE is_direct OR role IN ('given_name', 'family_name', 'street', 'postal_code', 'city')
                           AND NOT EXISTS (SELECT FROM sent WHERE key = 'external_id'))
    SELECT s.key, s.position, NOT bool_or(i.is_direct)
    FROM sent s LEFT JOIN identifying i ON i.key = s.key
    WHERE s.number IN (SELECT number FROM identifying)
    GROUP BY 1, 2
$$;

CREATE FUNCTION public.exports_is_objected_to(tenant uuid, attempt uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.authorized_files f, public.exports_file_contacts(attempt, '{}', '') c
        WHERE f.attempt_id = attempt AND public.exports_contains_suppressed(tenant, f.revision, c.parts, c.members));
END $$;

CREATE FUNCTION public.exports_is_own_xid(written_by xid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    current_id bigint;
    ahead bigint;
BEGIN
    IF written_by = pg_current_xact_id()::xid THEN
        RETURN true;
    END IF;
    current_id := pg_current_xact_id()::text::bigint;
    ahead := (written_by::text::bigint - current_id % 4294967296 + 4294967296) % 4294967296;
    IF ahead > 2147483647 OR written_by::text::bigint < 3 THEN  -- an earlier transaction, or a frozen row
        RETURN false;
    END IF;
    RETURN pg_xact_status((current_id + ahead)::text::xid8) = 'in progress';
END $$;

CREATE FUNCTION public.exports_is_rejection(evidence text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT public.exports_evidence(evidence) @> '{"kind": "acknowledged", "accepted": false}'
$$;

CREATE FUNCTION public.exports_is_routine_evidence(detail text) RETURNS boolean
    LANGUAGE plpgsql IMMUTABLE COST 1000
    AS $$
BEGIN
    RETURN public.exports_evidence(detail) @> ANY (ARRAY[
        '{"kind": "about_to_publish"}', '{"kind": "published"}', '{"kind": "not_published"}', '{"kind": "interrupted"}',
        '{"kind": "acknowledged", "accepted": true}']::jsonb[]);
END $$;

CREATE FUNCTION public.exports_is_starving(job uuid, attempt uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN (
        SELECT count(*) = 3
        FROM (SELECT e.attempt_id FROM public.export_attempt_events e
              WHERE e.job_id = job AND e.kind = 'Claimed' AND e.attempt_id <> attempt ORDER BY e.id DESC LIMIT 3) earlier
        WHERE EXISTS (SELECT FROM public.exports_history(job, earlier.attempt_id)
                      WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'reason' = 'contact_changed'));
END $$;

CREATE FUNCTION public.exports_keys_of_contacts(contact_ids bigint[]) RETURNS TABLE(destination_id uuid, file_id bigint, key_hash bigint, key text, is_pending boolean)
    LANGUAGE sql STABLE
    AS $$
    SELECT d.id, r.file_id, r.key_hash, r.key,
           c.sends_removals AND NOT EXISTS (
               SELECT FROM public.exports_rows_of_key(r.key_hash, r.key) later
               JOIN public.exports_delta_files(d.id) carrier ON carrier.id = later.file_id
               WHERE later.file_id >= r.file_id AND (later.row_hash IS NULL OR later.contact_id <> ALL (contact_ids))
                 AND carrier.state = 'Applied' AND NOT public.exports_may_be_rejected(later.file_id))
    FROM public.delta_rows r
    JOIN public.delta_files f ON f.id = r.file_id
    JOIN public.destinations d ON d.id = f.destination_id
    JOIN public.destination_contracts c ON c.id = d.active_contract_id
    WHERE r.contact_id = ANY (contact_ids)
      AND (SELECT s.state FROM public.exports_delta_files(d.id) s WHERE s.id = r.file_id) IN ('Applied', 'InDoubt')
      -- An erased contact is live only if its ID was reused. The keys that its new holder was sent under are theirs.
      AND NOT EXISTS (
          SELECT FROM public.contacts holder, public.exports_rows_of_key(r.key_hash, r.key) same
          WHERE holder.id = r.contact_id AND holder.external_id IS NOT NULL AND same.contact_id = holder.id
            AND same.row_hash IS NOT NULL AND NOT EXISTS (
                SELECT FROM public.delta_files carrier JOIN public.authorized_files built USING (attempt_id)
                WHERE carrier.id = same.file_id AND built.revision < holder.first_revision))
$$;

CREATE FUNCTION public.exports_lists_changed(used jsonb) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM jsonb_to_recordset(used) built (id uuid, version int)
        WHERE NOT EXISTS (SELECT FROM public.lists l WHERE l.id = built.id AND l.version = built.version));
END $$;

CREATE FUNCTION public.exports_may_be_rejected(delta_file bigint) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT c.may_reject
           AND j.delivery_authorized_at > now() - make_interval(hours => c.response_hours)
           AND NOT EXISTS (SELECT FROM public.exports_history(j.id, j.attempt_id)
                           WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'acknowledged')
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id,
         public.exports_claimed_contract(j.id, j.attempt_id) c
    WHERE f.id = delta_file
$$;

CREATE FUNCTION public.exports_may_use_name(job uuid, attempt uuid, original uuid, final_name text) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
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

CREATE TABLE public.export_jobs (
    id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    status text NOT NULL,
    version integer NOT NULL,
    destination_id uuid NOT NULL,
    attempt_id uuid,
    attempt_count integer DEFAULT 0 NOT NULL,
    claimed_by text,
    lease_expires_at timestamp with time zone,
    stop_request_id uuid,
    cancellation_request_id uuid,
    expected_file_name text,
    expected_file_bytes bigint,
    expected_file_sha256 bytea,
    delivery_authorized_at timestamp with time zone,
    woken_at timestamp with time zone NOT NULL,
    failure_reason text,
    delivery_key text NOT NULL,
    replaces_job_id uuid,
    created_by text NOT NULL,
    replacement_reason text,
    overwrite_agreement_ref text,
    sweep_count integer DEFAULT 0 NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT ck_export_jobs_failure CHECK (((status = 'Failed'::text) = (failure_reason IS NOT NULL))),
    CONSTRAINT ck_export_jobs_overwrite CHECK (((overwrite_agreement_ref IS NULL) OR (replaces_job_id IS NOT NULL))),
    CONSTRAINT ck_export_jobs_replacement CHECK (((replaces_job_id IS NULL) = (replacement_reason IS NULL))),
    CONSTRAINT export_jobs_failure_reason_check CHECK ((failure_reason = ANY (ARRAY['BuildFailed'::text, 'AttemptsExhausted'::text, 'NotDelivered'::text, 'FinalNameOccupied'::text, 'OriginalDelivered'::text]))),
    CONSTRAINT export_jobs_status_check CHECK ((status = ANY (ARRAY['Queued'::text, 'Running'::text, 'Delivering'::text, 'Canceled'::text, 'Rejected'::text, 'Stopped'::text, 'Failed'::text, 'Completed'::text, 'OutcomeUnknown'::text])))
);

CREATE FUNCTION public.exports_never_left(job public.export_jobs) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT EXISTS (SELECT FROM public.destinations d WHERE d.id = job.destination_id AND d.kind = 'download')
       AND (job.status = 'Failed' OR EXISTS (SELECT FROM public.stored_files f WHERE f.job_id = job.id))
       AND NOT EXISTS (SELECT FROM public.downloads r WHERE r.file_id = job.id)
$$;

CREATE FUNCTION public.exports_pending_removals(contact_ids bigint[]) RETURNS SETOF uuid
    LANGUAGE sql STABLE
    AS $$
    SELECT DISTINCT destination_id FROM public.exports_keys_of_contacts(contact_ids) WHERE is_pending
$$;

CREATE FUNCTION public.exports_prune() RETURNS TABLE(table_name text, deleted bigint)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not prune tables', session_user);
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

CREATE FUNCTION public.exports_remove_expired() RETURNS TABLE(lists bigint, evidence bigint)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
BEGIN
    IF session_user <> 'exports_retention' THEN
        RAISE EXCEPTION USING ERRCODE = '42501', MESSAGE = format('%s may not remove expired records', session_user);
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
END $$;

CREATE FUNCTION public.exports_rows_of_key(wanted_hash bigint, wanted_key text) RETURNS TABLE(row_id tid, file_id bigint, contact_id bigint, row_hash bigint)
    LANGUAGE sql STABLE
    AS $$
    SELECT ctid, file_id, contact_id, row_hash FROM public.delta_rows WHERE key_hash = wanted_hash AND key = wanted_key OFFSET 0
$$;

CREATE FUNCTION public.exports_running_at(destination uuid) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN (SELECT count(*) FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering'));
END $$;

CREATE FUNCTION public.exports_running_in_sequence(destination uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN (SELECT (public.exports_claimed_contract(j.id, j.attempt_id)).is_sequential
            FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering') LIMIT 1) IS TRUE;
END $$;

CREATE FUNCTION public.exports_suppressed_contacts(tenant uuid) RETURNS SETOF bigint
    LANGUAGE plpgsql STABLE
    SET jit TO 'off'
    AS $$
BEGIN
    RETURN QUERY
    SELECT l.contact_id FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
    WHERE r.tenant_id = tenant AND r.lifted_at IS NULL AND l.excluded_at IS NOT NULL;
END $$;

CREATE FUNCTION public.exports_wake() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF TG_OP = 'INSERT' OR NEW IS DISTINCT FROM OLD THEN
        PERFORM pg_notify(job, '') FROM unnest(TG_ARGV) AS job;
    END IF;
    RETURN NULL;
END $$;

CREATE FUNCTION public.feed_events_write() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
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
        -- A routine preview has no detail: the user who requested it is already on its page.
        IF NEW.status <> OLD.status AND NEW.status IN ('Failed', 'Waiting') AND NEW.detail <> '' THEN
            INSERT INTO public.feed_events (tenant_id, kind, detail) VALUES (NEW.tenant_id, 'import.' || NEW.status, NEW.detail);
        END IF;
    WHEN 'schedule_runs' THEN
        IF NEW.outcome IN ('Missed', 'Skipped') THEN
            INSERT INTO public.feed_events (tenant_id, destination_id, kind, detail)
            SELECT d.tenant_id, d.id, 'schedule.' || NEW.outcome, to_char(NEW.due_at AT TIME ZONE 'UTC', '"Due "FMDD Mon YYYY HH24:MI" UTC."')
            FROM public.schedules s JOIN public.destinations d ON d.id = s.destination_id WHERE s.id = NEW.schedule_id;
        END IF;
    END CASE;
    RETURN NULL;
END $$;

CREATE TABLE public.account_emailaddress (
    id integer NOT NULL,
    email character varying(254) NOT NULL,
    verified boolean NOT NULL,
    "primary" boolean NOT NULL,
    user_id integer NOT NULL
);

ALTER TABLE public.account_emailaddress ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.account_emailaddress_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.account_emailconfirmation (
    id integer NOT NULL,
    created timestamp with time zone NOT NULL,
    sent timestamp with time zone,
    key character varying(64) NOT NULL,
    email_address_id integer NOT NULL
);

ALTER TABLE public.account_emailconfirmation ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.account_emailconfirmation_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.api_client_tenants (
    id bigint NOT NULL,
    client_id bigint NOT NULL,
    tenant_id uuid NOT NULL
);

ALTER TABLE public.api_client_tenants ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.api_client_tenants_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.api_clients (
    id bigint NOT NULL,
    name character varying(60) NOT NULL,
    scopes jsonb NOT NULL,
    is_active boolean NOT NULL
);

ALTER TABLE public.api_clients ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.api_clients_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.api_tokens (
    digest character varying(64) NOT NULL,
    prefix character varying(8) NOT NULL,
    client_id bigint NOT NULL,
    approver_id integer,
    request_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    used_at timestamp with time zone
);

CREATE UNLOGGED TABLE public.attempt_progress (
    attempt_id uuid NOT NULL,
    job_id uuid NOT NULL,
    phase text NOT NULL,
    rows_done bigint,
    bytes_done bigint,
    bytes_total bigint,
    phase_seconds double precision NOT NULL,
    updated_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.audit_entries (
    id bigint NOT NULL,
    tenant_id uuid,
    actor text NOT NULL,
    action text NOT NULL,
    target_key text NOT NULL,
    target_name text NOT NULL,
    detail text NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.audit_entries ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.audit_entries_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.auth_group (
    id integer NOT NULL,
    name character varying(150) NOT NULL
);

ALTER TABLE public.auth_group ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_group_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.auth_group_permissions (
    id bigint NOT NULL,
    group_id integer NOT NULL,
    permission_id integer NOT NULL
);

ALTER TABLE public.auth_group_permissions ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_group_permissions_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.auth_permission (
    id integer NOT NULL,
    name character varying(255) NOT NULL,
    content_type_id integer NOT NULL,
    codename character varying(100) NOT NULL
);

ALTER TABLE public.auth_permission ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_permission_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.auth_user (
    id integer NOT NULL,
    password character varying(128) NOT NULL,
    last_login timestamp with time zone,
    is_superuser boolean NOT NULL,
    username character varying(150) NOT NULL,
    first_name character varying(150) NOT NULL,
    last_name character varying(150) NOT NULL,
    email character varying(254) NOT NULL,
    is_staff boolean NOT NULL,
    is_active boolean NOT NULL,
    date_joined timestamp with time zone NOT NULL
);

CREATE TABLE public.auth_user_groups (
    id bigint NOT NULL,
    user_id integer NOT NULL,
    group_id integer NOT NULL
);

ALTER TABLE public.auth_user_groups ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_user_groups_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

ALTER TABLE public.auth_user ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_user_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.auth_user_user_permissions (
    id bigint NOT NULL,
    user_id integer NOT NULL,
    permission_id integer NOT NULL
);

ALTER TABLE public.auth_user_user_permissions ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.auth_user_user_permissions_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.authorized_files (
    attempt_id uuid NOT NULL,
    job_id uuid NOT NULL,
    rows bigint NOT NULL,
    revision bigint DEFAULT 0 NOT NULL,
    counts jsonb DEFAULT '{}'::jsonb NOT NULL
);

CREATE TABLE public.background_jobs (
    name text NOT NULL,
    role text DEFAULT CURRENT_USER NOT NULL,
    running_in text,
    started_at timestamp with time zone,
    succeeded_at timestamp with time zone,
    problem text DEFAULT ''::text NOT NULL
);

CREATE TABLE public.bulk_action_items (
    id bigint NOT NULL,
    action_id uuid NOT NULL,
    job_id uuid NOT NULL,
    proposal jsonb NOT NULL,
    outcome text
);

ALTER TABLE public.bulk_action_items ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.bulk_action_items_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.bulk_actions (
    id uuid NOT NULL,
    kind text NOT NULL,
    user_id integer NOT NULL,
    requested_by text NOT NULL,
    chosen_by jsonb,
    reason text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    confirmed_at timestamp with time zone,
    finished_at timestamp with time zone,
    lease_expires_at timestamp with time zone
);

CREATE TABLE public.cancellation_requests (
    tenant_id uuid NOT NULL,
    id uuid NOT NULL,
    job_id uuid NOT NULL,
    requested_by text NOT NULL,
    reason text,
    outcome text NOT NULL,
    found_status text NOT NULL,
    found_attempt_id uuid,
    found_attempt_count integer NOT NULL,
    found_delivery_authorized_at timestamp with time zone,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.connection_tests (
    id uuid NOT NULL,
    contract_id uuid NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    report jsonb
);

CREATE TABLE public.contact_changes (
    id bigint NOT NULL,
    tenant_id uuid NOT NULL,
    last_revision bigint NOT NULL,
    is_deletion boolean NOT NULL,
    contact_ids bigint[] NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.contact_changes ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.contact_changes_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.contact_fields (
    id bigint NOT NULL,
    tenant_id uuid NOT NULL,
    key character varying(60) NOT NULL,
    label character varying(100) NOT NULL,
    type character varying(10) NOT NULL,
    currency character varying(3) DEFAULT ''::character varying NOT NULL,
    role character varying(20) NOT NULL,
    "position" smallint NOT NULL
);

ALTER TABLE public.contact_fields ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.contact_fields_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.contact_import_chunks (
    index integer NOT NULL,
    data bytea NOT NULL,
    contact_import_id uuid NOT NULL
);
ALTER TABLE ONLY public.contact_import_chunks ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE TABLE public.contact_imports (
    id uuid NOT NULL,
    source text NOT NULL,
    target text NOT NULL,
    name text NOT NULL,
    mode text NOT NULL,
    status text NOT NULL,
    settings jsonb NOT NULL,
    request_digest text NOT NULL,
    size bigint,
    sample jsonb NOT NULL,
    needs_review boolean NOT NULL,
    added integer NOT NULL,
    changed integer NOT NULL,
    unchanged integer NOT NULL,
    deleted integer NOT NULL,
    invalid integer NOT NULL,
    skipped integer NOT NULL,
    unreadable integer NOT NULL,
    problems jsonb NOT NULL,
    notes jsonb NOT NULL,
    columns jsonb NOT NULL,
    risks jsonb NOT NULL,
    layout text NOT NULL,
    ignored_columns jsonb NOT NULL,
    preview_digest text NOT NULL,
    detail text NOT NULL,
    attempt_id uuid,
    lease_expires_at timestamp with time zone,
    interruptions smallint NOT NULL,
    is_long boolean NOT NULL,
    rows_read integer NOT NULL,
    percent smallint NOT NULL,
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    queued_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    started_at timestamp with time zone,
    confirmed_by text NOT NULL,
    finished_at timestamp with time zone,
    is_dismissed boolean NOT NULL,
    holds_exports boolean GENERATED ALWAYS AS ((((source = ANY (ARRAY['api'::text, 'command'::text])) OR (created_by ~~ 'schedule:%'::text)) AND (((NOT is_dismissed) AND (status = 'Failed'::text)) OR (status = ANY (ARRAY['Mapping'::text, 'Waiting'::text])) OR ((status = ANY (ARRAY['Queued'::text, 'Running'::text])) AND (NOT (risks = '[]'::jsonb)))))) STORED,
    tenant_id uuid NOT NULL,
    sync_id uuid,
    target_list_id uuid
);

CREATE TABLE public.contact_stores (
    tenant_id uuid NOT NULL,
    ciphertext bytea NOT NULL,
    revision bigint DEFAULT 0 NOT NULL,
    imported_at timestamp with time zone
);

CREATE TABLE public.contacts (
    id bigint NOT NULL,
    tenant_id uuid NOT NULL,
    external_id text COLLATE pg_catalog."C",
    id_hash bigint NOT NULL,
    originals text[] DEFAULT '{}'::text[] NOT NULL,
    normalized text[] DEFAULT '{}'::text[] NOT NULL,
    has_invalid boolean DEFAULT false NOT NULL,
    email_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    phone_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    postal_hash bigint,
    name_hash bigint,
    former_email_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    first_revision bigint DEFAULT 0 NOT NULL,
    search_terms tsvector,
    row_hash bytea,
    updated_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    deleted_at timestamp with time zone
);

ALTER TABLE public.contacts ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.contacts_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.contract_decisions (
    contract_id uuid NOT NULL,
    decision text NOT NULL,
    proposed_by text NOT NULL,
    decided_by text NOT NULL,
    is_self_approved boolean NOT NULL,
    baseline text,
    reason text NOT NULL,
    decided_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT ck_contract_decisions_known CHECK ((decision = ANY (ARRAY['Confirmed'::text, 'Declined'::text]))),
    CONSTRAINT ck_contract_decisions_two_person_rule CHECK (((decision = 'Declined'::text) OR is_self_approved OR (NOT (decided_by = proposed_by))))
);

CREATE TABLE public.contract_drafts (
    id bigint NOT NULL,
    destination_id uuid NOT NULL,
    author text NOT NULL,
    base_version integer NOT NULL,
    changes jsonb NOT NULL,
    credential_id uuid,
    offered_host_key text NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    CONSTRAINT contract_drafts_base_version_check CHECK ((base_version >= 0))
);

ALTER TABLE public.contract_drafts ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.contract_drafts_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.creation_requests (
    job_id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    requested_by text NOT NULL,
    destination_id uuid NOT NULL,
    replaces_job_id uuid,
    selection_id uuid,
    not_before timestamp with time zone,
    name text DEFAULT ''::text NOT NULL,
    column_values jsonb DEFAULT '{}'::jsonb NOT NULL,
    web_request_id text,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.database_identity (
    installation_id uuid NOT NULL,
    system_identifier bigint,
    timeline bigint,
    table_oid bigint NOT NULL,
    checked_at timestamp with time zone NOT NULL
);

CREATE TABLE public.database_rewinds (
    hold_id uuid NOT NULL,
    signals jsonb NOT NULL,
    lost_from timestamp with time zone NOT NULL,
    detected_at timestamp with time zone NOT NULL
);

CREATE TABLE public.database_syncs (
    id uuid NOT NULL,
    name character varying(100) NOT NULL,
    engine text NOT NULL,
    host character varying(253) NOT NULL,
    port integer NOT NULL,
    database character varying(128) NOT NULL,
    username character varying(128) NOT NULL,
    ciphertext bytea NOT NULL,
    tls_mode text NOT NULL,
    ca_certificate text NOT NULL,
    query text NOT NULL,
    mode text NOT NULL,
    cron_line character varying(100) NOT NULL,
    time_zone text NOT NULL,
    next_run_at timestamp with time zone,
    problem text DEFAULT ''::text NOT NULL,
    tenant_id uuid NOT NULL,
    CONSTRAINT database_syncs_port_check CHECK ((port >= 0))
);

CREATE TABLE public.deliveries (
    tenant_id uuid NOT NULL,
    delivery_key text NOT NULL,
    original_job_id uuid NOT NULL
);

CREATE TABLE public.delta_files (
    id bigint NOT NULL,
    attempt_id uuid NOT NULL,
    job_id uuid NOT NULL,
    destination_id uuid NOT NULL,
    is_rejected boolean DEFAULT false NOT NULL,
    needs_resend boolean DEFAULT false NOT NULL,
    is_discarded boolean DEFAULT false NOT NULL,
    is_compacted boolean DEFAULT false NOT NULL
);

ALTER TABLE public.delta_files ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.delta_files_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.delta_rows (
    file_id bigint NOT NULL,
    "position" bigint NOT NULL,
    contact_id bigint NOT NULL,
    key_hash bigint NOT NULL,
    row_hash bigint,
    is_addition boolean NOT NULL,
    key text NOT NULL COLLATE pg_catalog."C"
);

CREATE TABLE public.destination_secrets (
    id uuid NOT NULL,
    destination_id uuid NOT NULL,
    public_key text DEFAULT ''::text NOT NULL,
    ciphertext bytea NOT NULL,
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.destinations (
    id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    name character varying(200) NOT NULL,
    kind text NOT NULL,
    is_enabled boolean NOT NULL,
    archived_at timestamp with time zone,
    polled_at timestamp with time zone,
    responses_unread_since timestamp with time zone,
    wake_requested_at timestamp with time zone,
    active_contract_id uuid,
    CONSTRAINT ck_destinations_archived CHECK (((archived_at IS NULL) OR (NOT is_enabled)))
);

CREATE TABLE public.dismissals (
    id bigint NOT NULL,
    job_id uuid NOT NULL,
    is_undone boolean NOT NULL,
    reason text NOT NULL,
    recorded_by text NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.dismissals ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.dismissals_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.django_admin_log (
    id integer NOT NULL,
    action_time timestamp with time zone NOT NULL,
    object_id text,
    object_repr character varying(200) NOT NULL,
    action_flag smallint NOT NULL,
    change_message text NOT NULL,
    content_type_id integer,
    user_id integer NOT NULL,
    CONSTRAINT django_admin_log_action_flag_check CHECK ((action_flag >= 0))
);

ALTER TABLE public.django_admin_log ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.django_admin_log_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.django_content_type (
    id integer NOT NULL,
    app_label character varying(100) NOT NULL,
    model character varying(100) NOT NULL
);

ALTER TABLE public.django_content_type ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.django_content_type_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.django_migrations (
    id bigint NOT NULL,
    app character varying(255) NOT NULL,
    name character varying(255) NOT NULL,
    applied timestamp with time zone NOT NULL
);

ALTER TABLE public.django_migrations ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.django_migrations_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.django_session (
    session_key character varying(40) NOT NULL,
    session_data text NOT NULL,
    expire_date timestamp with time zone NOT NULL
);

CREATE TABLE public.downloads (
    id uuid NOT NULL,
    file_id uuid NOT NULL,
    downloaded_by text NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    is_presumed boolean DEFAULT false NOT NULL
);

ALTER TABLE public.export_attempt_events ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.export_attempt_events_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.export_rejections (
    id bigint NOT NULL,
    job_id uuid NOT NULL,
    version integer NOT NULL,
    reasons jsonb NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.export_rejections ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.export_rejections_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.exported_contacts (
    part integer NOT NULL,
    attempt_id uuid NOT NULL,
    members bytea NOT NULL
);

CREATE TABLE public.feed_events (
    id bigint NOT NULL,
    tenant_id uuid NOT NULL,
    destination_id uuid,
    job_id uuid,
    kind text NOT NULL,
    detail text,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    number bigint
);

ALTER TABLE public.feed_events ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.feed_events_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.file_names (
    id bigint NOT NULL,
    destination_id uuid NOT NULL,
    job_id uuid,
    location text NOT NULL,
    pattern text NOT NULL,
    name text NOT NULL,
    file_time timestamp with time zone NOT NULL,
    period text NOT NULL,
    number integer,
    is_consumed boolean DEFAULT false NOT NULL
);

ALTER TABLE public.file_names ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.file_names_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.former_identifiers (
    contact_id bigint NOT NULL,
    last_revision bigint NOT NULL,
    tenant_id uuid NOT NULL,
    external_id text,
    originals text[] NOT NULL,
    normalized text[] NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.invitation_roles (
    id bigint NOT NULL,
    invitation_id uuid NOT NULL,
    group_id integer NOT NULL
);

ALTER TABLE public.invitation_roles ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.invitation_roles_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.invitation_tenants (
    id bigint NOT NULL,
    invitation_id uuid NOT NULL,
    tenant_id uuid NOT NULL
);

ALTER TABLE public.invitation_tenants ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.invitation_tenants_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.invitations (
    id uuid NOT NULL,
    email character varying(254) NOT NULL,
    is_owner boolean NOT NULL,
    invited_by_id integer NOT NULL,
    expires_at timestamp with time zone NOT NULL
);

CREATE TABLE public.list_entries (
    list_id uuid NOT NULL,
    hash bigint NOT NULL
);

CREATE TABLE public.lists (
    id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    name character varying(100) NOT NULL,
    kind text NOT NULL,
    max_age_days smallint,
    version integer NOT NULL,
    size bigint NOT NULL,
    filled_at timestamp with time zone,
    CONSTRAINT lists_max_age_days_check CHECK ((max_age_days >= 0))
);

CREATE TABLE public.memberships (
    id bigint NOT NULL,
    user_id integer NOT NULL,
    tenant_id uuid NOT NULL
);

ALTER TABLE public.memberships ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.memberships_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.mfa_authenticator (
    id bigint NOT NULL,
    type character varying(20) NOT NULL,
    data jsonb NOT NULL,
    user_id integer NOT NULL,
    created_at timestamp with time zone NOT NULL,
    last_used_at timestamp with time zone
);

ALTER TABLE public.mfa_authenticator ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.mfa_authenticator_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.outbox (
    message_id uuid NOT NULL,
    kind text NOT NULL,
    job_id uuid NOT NULL,
    created_at timestamp with time zone NOT NULL,
    published_at timestamp with time zone,
    tenant_id uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL
);

CREATE TABLE public.overwrite_agreements (
    ref text NOT NULL,
    tenant_id uuid NOT NULL,
    destination_id uuid NOT NULL,
    agreed_by text NOT NULL,
    agreed_at timestamp with time zone NOT NULL,
    under_contract text NOT NULL,
    recorded_by text NOT NULL,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE public.privacy_identifiers (
    hash bigint NOT NULL,
    request_id uuid NOT NULL,
    source bigint NOT NULL,
    kind text NOT NULL
);

CREATE TABLE public.privacy_links (
    request_id uuid NOT NULL,
    contact_id bigint NOT NULL,
    state text NOT NULL,
    first_revision bigint NOT NULL,
    last_revision bigint,
    excluded_at timestamp with time zone,
    confirmed_at timestamp with time zone,
    rejected_name bigint
);

CREATE TABLE public.privacy_notices (
    id uuid NOT NULL,
    request_id uuid NOT NULL,
    destination_id uuid NOT NULL,
    export_ids uuid[] NOT NULL,
    account text NOT NULL,
    contact_ids bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    due_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    problem text NOT NULL,
    sent_to text NOT NULL,
    dismissed_by text NOT NULL,
    dismissed_reason text NOT NULL,
    closed_at timestamp with time zone
);

CREATE TABLE public.privacy_requests (
    id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    kind text NOT NULL,
    reference text NOT NULL,
    is_stale boolean DEFAULT false NOT NULL,
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    process_at timestamp with time zone DEFAULT clock_timestamp(),
    problem text DEFAULT ''::text NOT NULL,
    planned_at timestamp with time zone,
    mentioned_in uuid[] NOT NULL,
    dismissed_removals uuid[] NOT NULL,
    erased_at timestamp with time zone,
    lifted_by text NOT NULL,
    lifted_reason text NOT NULL,
    lifted_at timestamp with time zone
);

CREATE TABLE public.process_heartbeats (
    process_id text NOT NULL,
    role text NOT NULL,
    started_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    seen_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    problem text DEFAULT ''::text NOT NULL
);

CREATE TABLE public.refused_events (
    id bigint NOT NULL,
    subscription_id bigint NOT NULL,
    event_id bigint NOT NULL,
    since timestamp with time zone NOT NULL,
    due_at timestamp with time zone,
    problem text NOT NULL
);

ALTER TABLE public.refused_events ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.refused_events_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.rewind_releases (
    id bigint NOT NULL,
    released_by text NOT NULL,
    released_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    job_id uuid NOT NULL,
    rewind_id uuid NOT NULL
);

ALTER TABLE public.rewind_releases ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.rewind_releases_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.rewind_scans (
    id uuid NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    files jsonb NOT NULL,
    error text NOT NULL,
    destination_id uuid NOT NULL,
    rewind_id uuid NOT NULL
);

CREATE TABLE public.schedule_runs (
    id bigint NOT NULL,
    schedule_id uuid NOT NULL,
    due_at timestamp with time zone NOT NULL,
    outcome text NOT NULL,
    job_id uuid,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.schedule_runs ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.schedule_runs_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.schedules (
    id uuid NOT NULL,
    destination_id uuid NOT NULL,
    selection_id uuid,
    name text NOT NULL,
    column_values jsonb NOT NULL,
    cron_line text NOT NULL,
    time_zone text NOT NULL,
    window_hours integer NOT NULL,
    problem text DEFAULT ''::text NOT NULL,
    waits boolean NOT NULL,
    next_run_at timestamp with time zone,
    CONSTRAINT schedules_window_hours_check CHECK ((window_hours >= 0))
);

CREATE TABLE public.selections (
    id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    rules jsonb NOT NULL,
    numbers bigint[],
    unknown_count integer NOT NULL,
    erased_count integer NOT NULL,
    CONSTRAINT selections_erased_count_check CHECK ((erased_count >= 0)),
    CONSTRAINT selections_unknown_count_check CHECK ((unknown_count >= 0))
);

CREATE TABLE public.socialaccount_socialaccount (
    id integer NOT NULL,
    provider character varying(200) NOT NULL,
    uid character varying(191) NOT NULL,
    last_login timestamp with time zone NOT NULL,
    date_joined timestamp with time zone NOT NULL,
    extra_data jsonb NOT NULL,
    user_id integer NOT NULL
);

ALTER TABLE public.socialaccount_socialaccount ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.socialaccount_socialaccount_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.socialaccount_socialapp (
    id integer NOT NULL,
    provider character varying(30) NOT NULL,
    name character varying(40) NOT NULL,
    client_id character varying(191) NOT NULL,
    secret character varying(191) NOT NULL,
    key character varying(191) NOT NULL,
    provider_id character varying(200) NOT NULL,
    settings jsonb NOT NULL
);

ALTER TABLE public.socialaccount_socialapp ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.socialaccount_socialapp_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.socialaccount_socialtoken (
    id integer NOT NULL,
    token text NOT NULL,
    token_secret text NOT NULL,
    expires_at timestamp with time zone,
    account_id integer NOT NULL,
    app_id integer
);

ALTER TABLE public.socialaccount_socialtoken ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.socialaccount_socialtoken_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.stored_file_chunks (
    file_id uuid NOT NULL,
    index integer NOT NULL,
    data bytea NOT NULL
);
ALTER TABLE ONLY public.stored_file_chunks ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE TABLE public.stored_files (
    job_id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    ciphertext bytea,
    expires_at timestamp with time zone NOT NULL,
    deleted_at timestamp with time zone,
    deletion_cause text
);

CREATE TABLE public.subscription_secrets (
    id bigint NOT NULL,
    subscription_id bigint NOT NULL,
    ciphertext bytea NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    ends_at timestamp with time zone
);

ALTER TABLE public.subscription_secrets ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.subscription_secrets_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.subscriptions (
    id bigint NOT NULL,
    tenant_id uuid NOT NULL,
    destination_id uuid,
    kinds jsonb NOT NULL,
    channel text NOT NULL,
    user_id integer,
    url text NOT NULL,
    interval_seconds integer NOT NULL,
    is_active boolean NOT NULL,
    unsubscribe_key uuid NOT NULL,
    cursor bigint NOT NULL,
    newest bigint NOT NULL,
    due_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    lease_expires_at timestamp with time zone,
    failing_since timestamp with time zone,
    recent_attempts jsonb NOT NULL,
    CONSTRAINT ck_subscriptions_receiver CHECK ((((channel = 'mail'::text) AND (url = ''::text) AND (user_id IS NOT NULL)) OR ((user_id IS NULL) AND (NOT (channel = 'mail'::text)) AND (NOT (url = ''::text))))),
    CONSTRAINT subscriptions_interval_seconds_check CHECK ((interval_seconds >= 0))
);

ALTER TABLE public.subscriptions ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.subscriptions_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.tenants (
    id uuid NOT NULL,
    slug character varying(60) NOT NULL,
    name character varying(200) NOT NULL,
    is_active boolean NOT NULL,
    allows_self_approval boolean DEFAULT false NOT NULL
);

CREATE TABLE public.terms_changes (
    id bigint NOT NULL,
    job_id uuid NOT NULL,
    version integer NOT NULL,
    from_destination_id uuid NOT NULL,
    to_destination_id uuid NOT NULL,
    changed_by text NOT NULL,
    reason text,
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

ALTER TABLE public.terms_changes ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.terms_changes_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.unconfirmed_accounts (
    user_id integer NOT NULL,
    invited_email character varying(254) NOT NULL,
    invited_by_id integer NOT NULL
);

CREATE TABLE public.usersessions_usersession (
    id bigint NOT NULL,
    created_at timestamp with time zone NOT NULL,
    ip inet NOT NULL,
    last_seen_at timestamp with time zone NOT NULL,
    session_key character varying(40) NOT NULL,
    user_agent character varying(200) NOT NULL,
    data jsonb NOT NULL,
    user_id integer NOT NULL
);

ALTER TABLE public.usersessions_usersession ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.usersessions_usersession_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

INSERT INTO public.api_client_tenants VALUES
	(1, 1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a');

INSERT INTO public.api_clients VALUES
	(1, 'crm-5258e6ef', '["create", "view", "cancel", "terms", "replace", "privacy", "import", "read_contacts", "write_contacts"]', true);

INSERT INTO public.api_tokens VALUES
	('1bcfd466ce7204dbf29526adffb163f329a0a1d298cbacf18fadc7a99e4ce3e6', 'c956ad46', 1, NULL, 'd6307ec3-b4f8-45d3-bf13-e36cda8ed63e', '2026-12-26 07:54:14.518835+00', '2026-12-27 07:54:14.516384+00', '2026-12-26 07:54:14.684758+00');

INSERT INTO public.audit_entries VALUES
	(1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:carl', 'Created list', 'exports.identifierlist:765888e5-b151-4627-95ca-ec167bedc013', 'Do not call', 'Phone number. No maximum age.', '2026-12-26 07:54:12.955772+00'),
	(2, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:carl', 'Added to list', 'exports.identifierlist:765888e5-b151-4627-95ca-ec167bedc013', 'Do not call', 'Version 1: 1 added, 0 removed. Import 8f133573.', '2026-12-26 07:54:13.000475+00'),
	(3, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:dora', 'Recorded privacy request', 'exports.privacyrequest:7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', 'Objection 7bc82dce', '', '2026-12-26 07:54:13.035144+00');

INSERT INTO public.auth_group VALUES
	(1, 'Export viewers'),
	(2, 'Export operators'),
	(3, 'Downloaders'),
	(4, 'Export replacement approvers'),
	(5, 'Reconciliation staff'),
	(6, 'Privacy officers'),
	(7, 'Contact managers'),
	(8, 'Export administrators');

INSERT INTO public.auth_group_permissions VALUES
	(1, 1, 64),
	(2, 1, 34),
	(3, 1, 68),
	(4, 1, 4),
	(5, 1, 40),
	(6, 1, 72),
	(7, 1, 43),
	(8, 1, 110),
	(9, 1, 92),
	(10, 1, 16),
	(11, 1, 49),
	(12, 1, 24),
	(13, 1, 60),
	(14, 2, 64),
	(15, 2, 34),
	(16, 2, 68),
	(17, 2, 4),
	(18, 2, 40),
	(19, 2, 72),
	(20, 2, 43),
	(21, 2, 110),
	(22, 2, 92),
	(23, 2, 16),
	(24, 2, 48),
	(25, 2, 50),
	(26, 2, 51),
	(27, 2, 49),
	(28, 2, 55),
	(29, 2, 24),
	(30, 2, 60),
	(31, 2, 93),
	(32, 3, 64),
	(33, 3, 34),
	(34, 3, 68),
	(35, 3, 4),
	(36, 3, 39),
	(37, 3, 40),
	(38, 3, 72),
	(39, 3, 43),
	(40, 3, 110),
	(41, 3, 92),
	(42, 3, 16),
	(43, 3, 48),
	(44, 3, 50),
	(45, 3, 49),
	(46, 3, 24),
	(47, 3, 56),
	(48, 3, 60),
	(49, 4, 64),
	(50, 4, 34),
	(51, 4, 68),
	(52, 4, 4),
	(53, 4, 40),
	(54, 4, 72),
	(55, 4, 43),
	(56, 4, 110),
	(57, 4, 92),
	(58, 4, 16),
	(59, 4, 49),
	(60, 4, 52),
	(61, 4, 24),
	(62, 4, 60),
	(63, 5, 64),
	(64, 5, 34),
	(65, 5, 68),
	(66, 5, 4),
	(67, 5, 40),
	(68, 5, 72),
	(69, 5, 43),
	(70, 5, 110),
	(71, 5, 92),
	(72, 5, 16),
	(73, 5, 49),
	(74, 5, 53),
	(75, 5, 54),
	(76, 5, 24),
	(77, 5, 60),
	(78, 6, 64),
	(79, 6, 34),
	(80, 6, 68),
	(81, 6, 4),
	(82, 6, 39),
	(83, 6, 40),
	(84, 6, 72),
	(85, 6, 43),
	(86, 6, 45),
	(87, 6, 46),
	(88, 6, 92),
	(89, 6, 16),
	(90, 6, 49),
	(91, 6, 47),
	(92, 6, 110),
	(93, 6, 24),
	(94, 6, 60),
	(95, 7, 64),
	(96, 7, 34),
	(97, 7, 35),
	(98, 7, 68),
	(99, 7, 4),
	(100, 7, 39);
INSERT INTO public.auth_group_permissions VALUES
	(101, 7, 40),
	(102, 7, 41),
	(103, 7, 42),
	(104, 7, 43),
	(105, 7, 44),
	(106, 7, 72),
	(107, 7, 110),
	(108, 7, 92),
	(109, 7, 16),
	(110, 7, 49),
	(111, 7, 24),
	(112, 7, 60),
	(113, 8, 4),
	(114, 8, 5),
	(115, 8, 7),
	(116, 8, 8),
	(117, 8, 9),
	(118, 8, 10),
	(119, 8, 12),
	(120, 8, 13),
	(121, 8, 14),
	(122, 8, 16),
	(123, 8, 21),
	(124, 8, 24),
	(125, 8, 25),
	(126, 8, 34),
	(127, 8, 40),
	(128, 8, 43),
	(129, 8, 49),
	(130, 8, 60),
	(131, 8, 64),
	(132, 8, 68),
	(133, 8, 72),
	(134, 8, 89),
	(135, 8, 90),
	(136, 8, 92),
	(137, 8, 106),
	(138, 8, 107),
	(139, 8, 108),
	(140, 8, 110);

INSERT INTO public.auth_permission VALUES
	(1, 'Can add tenant', 1, 'add_tenant'),
	(2, 'Can change tenant', 1, 'change_tenant'),
	(3, 'Can delete tenant', 1, 'delete_tenant'),
	(4, 'Can view tenant', 1, 'view_tenant'),
	(5, 'Can add membership', 2, 'add_membership'),
	(6, 'Can change membership', 2, 'change_membership'),
	(7, 'Can delete membership', 2, 'delete_membership'),
	(8, 'Can view membership', 2, 'view_membership'),
	(9, 'Can add API client', 5, 'add_client'),
	(10, 'Can change API client', 5, 'change_client'),
	(11, 'Can delete API client', 5, 'delete_client'),
	(12, 'Can view API client', 5, 'view_client'),
	(13, 'Can add destination', 7, 'add_destination'),
	(14, 'Can change destination', 7, 'change_destination'),
	(15, 'Can delete destination', 7, 'delete_destination'),
	(16, 'Can view destination', 7, 'view_destination'),
	(17, 'Can add destination secret', 8, 'add_destinationsecret'),
	(18, 'Can change destination secret', 8, 'change_destinationsecret'),
	(19, 'Can delete destination secret', 8, 'delete_destinationsecret'),
	(20, 'Can view destination secret', 8, 'view_destinationsecret'),
	(21, 'Can add destination contract', 10, 'add_destinationcontract'),
	(22, 'Can change destination contract', 10, 'change_destinationcontract'),
	(23, 'Can delete destination contract', 10, 'delete_destinationcontract'),
	(24, 'Can view destination contract', 10, 'view_destinationcontract'),
	(25, 'Can approve or decline a contract', 10, 'confirm_destinationcontract'),
	(26, 'Can add contract decision', 11, 'add_contractdecision'),
	(27, 'Can change contract decision', 11, 'change_contractdecision'),
	(28, 'Can delete contract decision', 11, 'delete_contractdecision'),
	(29, 'Can view contract decision', 11, 'view_contractdecision'),
	(30, 'Can add overwrite agreement', 12, 'add_overwriteagreement'),
	(31, 'Can change overwrite agreement', 12, 'change_overwriteagreement'),
	(32, 'Can delete overwrite agreement', 12, 'delete_overwriteagreement'),
	(33, 'Can view overwrite agreement', 12, 'view_overwriteagreement'),
	(34, 'Can view contact field', 15, 'view_contactfield'),
	(35, 'Can change contact field', 15, 'change_contactfield'),
	(36, 'Can add contact', 16, 'add_contact'),
	(37, 'Can change contact', 16, 'change_contact'),
	(38, 'Can delete contact', 16, 'delete_contact'),
	(39, 'Can view contact', 16, 'view_contact'),
	(40, 'Can view contact import', 17, 'view_contactimport'),
	(41, 'Can add contact import', 17, 'add_contactimport'),
	(42, 'Can change database sync', 19, 'change_databasesync'),
	(43, 'Can view list', 20, 'view_identifierlist'),
	(44, 'Can change list', 20, 'change_identifierlist'),
	(45, 'Can add privacy request', 22, 'add_privacyrequest'),
	(46, 'Can change privacy request', 22, 'change_privacyrequest'),
	(47, 'Can view privacy request', 22, 'view_privacyrequest'),
	(48, 'Can add export', 27, 'add_exportjob'),
	(49, 'Can view export', 27, 'view_exportjob'),
	(50, 'Can cancel an export', 27, 'cancel_exportjob'),
	(51, 'Can move a queued export to another destination', 27, 'change_terms_exportjob'),
	(52, 'Can replace an export', 27, 'replace_exportjob'),
	(53, 'Can reconcile an unknown outcome', 27, 'reconcile_exportjob'),
	(54, 'Can correct a recorded outcome', 27, 'correct_exportjob'),
	(55, 'Can dismiss a failed export', 27, 'dismiss_exportjob'),
	(56, 'Can start a download export and download its file', 27, 'download_exportjob'),
	(57, 'Can add delivery', 28, 'add_delivery'),
	(58, 'Can change delivery', 28, 'change_delivery'),
	(59, 'Can delete delivery', 28, 'delete_delivery'),
	(60, 'Can view delivery', 28, 'view_delivery'),
	(61, 'Can add attempt event', 29, 'add_exportattemptevent'),
	(62, 'Can change attempt event', 29, 'change_exportattemptevent'),
	(63, 'Can delete attempt event', 29, 'delete_exportattemptevent'),
	(64, 'Can view attempt event', 29, 'view_exportattemptevent'),
	(65, 'Can add cancellation request', 30, 'add_cancellationrequest'),
	(66, 'Can change cancellation request', 30, 'change_cancellationrequest'),
	(67, 'Can delete cancellation request', 30, 'delete_cancellationrequest'),
	(68, 'Can view cancellation request', 30, 'view_cancellationrequest'),
	(69, 'Can add outbox message', 31, 'add_outboxmessage'),
	(70, 'Can change outbox message', 31, 'change_outboxmessage'),
	(71, 'Can delete outbox message', 31, 'delete_outboxmessage'),
	(72, 'Can view outbox message', 31, 'view_outboxmessage'),
	(73, 'Can add creation request', 33, 'add_creationrequest'),
	(74, 'Can change creation request', 33, 'change_creationrequest'),
	(75, 'Can delete creation request', 33, 'delete_creationrequest'),
	(76, 'Can view creation request', 33, 'view_creationrequest'),
	(77, 'Can add terms change', 34, 'add_termschange'),
	(78, 'Can change terms change', 34, 'change_termschange'),
	(79, 'Can delete terms change', 34, 'delete_termschange'),
	(80, 'Can view terms change', 34, 'view_termschange'),
	(81, 'Can add export rejection', 35, 'add_exportrejection'),
	(82, 'Can change export rejection', 35, 'change_exportrejection'),
	(83, 'Can delete export rejection', 35, 'delete_exportrejection'),
	(84, 'Can view export rejection', 35, 'view_exportrejection'),
	(85, 'Can add authorized file', 37, 'add_authorizedfile'),
	(86, 'Can change authorized file', 37, 'change_authorizedfile'),
	(87, 'Can delete authorized file', 37, 'delete_authorizedfile'),
	(88, 'Can view authorized file', 37, 'view_authorizedfile'),
	(89, 'Can add hold', 45, 'add_hold'),
	(90, 'Can change hold', 45, 'change_hold'),
	(91, 'Can delete hold', 45, 'delete_hold'),
	(92, 'Can view hold', 45, 'view_hold'),
	(93, 'Can release an export held by a safety check', 45, 'release_guard'),
	(94, 'Can add attempt progress', 46, 'add_attemptprogress'),
	(95, 'Can change attempt progress', 46, 'change_attemptprogress'),
	(96, 'Can delete attempt progress', 46, 'delete_attemptprogress'),
	(97, 'Can view attempt progress', 46, 'view_attemptprogress'),
	(98, 'Can add process heartbeat', 51, 'add_processheartbeat'),
	(99, 'Can change process heartbeat', 51, 'change_processheartbeat'),
	(100, 'Can delete process heartbeat', 51, 'delete_processheartbeat');
INSERT INTO public.auth_permission VALUES
	(101, 'Can view process heartbeat', 51, 'view_processheartbeat'),
	(102, 'Can add background job', 52, 'add_backgroundjob'),
	(103, 'Can change background job', 52, 'change_backgroundjob'),
	(104, 'Can delete background job', 52, 'delete_backgroundjob'),
	(105, 'Can view background job', 52, 'view_backgroundjob'),
	(106, 'Can view audit entry', 54, 'view_auditentry'),
	(107, 'Can add schedule', 57, 'add_schedule'),
	(108, 'Can change schedule', 57, 'change_schedule'),
	(109, 'Can delete schedule', 57, 'delete_schedule'),
	(110, 'Can view schedule', 57, 'view_schedule'),
	(111, 'Can add permission', 63, 'add_permission'),
	(112, 'Can change permission', 63, 'change_permission'),
	(113, 'Can delete permission', 63, 'delete_permission'),
	(114, 'Can view permission', 63, 'view_permission'),
	(115, 'Can add group', 64, 'add_group'),
	(116, 'Can change group', 64, 'change_group'),
	(117, 'Can delete group', 64, 'delete_group'),
	(118, 'Can view group', 64, 'view_group'),
	(119, 'Can add user', 65, 'add_user'),
	(120, 'Can change user', 65, 'change_user'),
	(121, 'Can delete user', 65, 'delete_user'),
	(122, 'Can view user', 65, 'view_user'),
	(123, 'Can add log entry', 66, 'add_logentry'),
	(124, 'Can change log entry', 66, 'change_logentry'),
	(125, 'Can delete log entry', 66, 'delete_logentry'),
	(126, 'Can view log entry', 66, 'view_logentry'),
	(127, 'Can add content type', 67, 'add_contenttype'),
	(128, 'Can change content type', 67, 'change_contenttype'),
	(129, 'Can delete content type', 67, 'delete_contenttype'),
	(130, 'Can view content type', 67, 'view_contenttype'),
	(131, 'Can add session', 68, 'add_session'),
	(132, 'Can change session', 68, 'change_session'),
	(133, 'Can delete session', 68, 'delete_session'),
	(134, 'Can view session', 68, 'view_session'),
	(135, 'Can add email address', 69, 'add_emailaddress'),
	(136, 'Can change email address', 69, 'change_emailaddress'),
	(137, 'Can delete email address', 69, 'delete_emailaddress'),
	(138, 'Can view email address', 69, 'view_emailaddress'),
	(139, 'Can add email confirmation', 70, 'add_emailconfirmation'),
	(140, 'Can change email confirmation', 70, 'change_emailconfirmation'),
	(141, 'Can delete email confirmation', 70, 'delete_emailconfirmation'),
	(142, 'Can view email confirmation', 70, 'view_emailconfirmation'),
	(143, 'Can add authenticator', 71, 'add_authenticator'),
	(144, 'Can change authenticator', 71, 'change_authenticator'),
	(145, 'Can delete authenticator', 71, 'delete_authenticator'),
	(146, 'Can view authenticator', 71, 'view_authenticator'),
	(147, 'Can add user session', 72, 'add_usersession'),
	(148, 'Can change user session', 72, 'change_usersession'),
	(149, 'Can delete user session', 72, 'delete_usersession'),
	(150, 'Can view user session', 72, 'view_usersession'),
	(151, 'Can add social account', 73, 'add_socialaccount'),
	(152, 'Can change social account', 73, 'change_socialaccount'),
	(153, 'Can delete social account', 73, 'delete_socialaccount'),
	(154, 'Can view social account', 73, 'view_socialaccount'),
	(155, 'Can add social application', 74, 'add_socialapp'),
	(156, 'Can change social application', 74, 'change_socialapp'),
	(157, 'Can delete social application', 74, 'delete_socialapp'),
	(158, 'Can view social application', 74, 'view_socialapp'),
	(159, 'Can add social application token', 75, 'add_socialtoken'),
	(160, 'Can change social application token', 75, 'change_socialtoken'),
	(161, 'Can delete social application token', 75, 'delete_socialtoken'),
	(162, 'Can view social application token', 75, 'view_socialtoken');

INSERT INTO public.auth_user VALUES
	(1, 'md5$nzWHcvXvWQY7h6qMEXe4do$c8114dda22e35b47de5592f12037b884', NULL, false, 'olga', '', '', '', true, true, '2026-12-26 07:54:12.749337+00');

INSERT INTO public.auth_user_groups VALUES
	(1, 1, 3);

INSERT INTO public.authorized_files VALUES
	('dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', '5b7184db-c7e5-4fee-bf80-34761d404278', 2, 1, '{"cut": {}, "added": null, "lists": [{"id": "765888e5-b151-4627-95ca-ec167bedc013", "name": "Do not call", "version": 1, "filled_at": "2026-12-26T07:54:12.999438Z", "max_age_days": null}], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 2, "empty_keys": 0, "exclusions": [{"step": "contract_condition", "count": 1, "label": "Country"}, {"step": "contract_condition", "count": 1, "label": "On Do not call"}, {"step": "privacy_requests", "count": 1, "label": "Privacy requests"}], "suppressed": 1, "imported_at": "2026-12-26T07:54:12.935750Z", "duplicate_keys": 0, "before_narrowing": null, "unmatched_invalid": 0}'),
	('3e1f68a9-0c71-43be-b481-c4e048e5d32a', '2da1247e-4738-4532-b1b7-52f25e6421e7', 4, 1, '{"cut": {}, "added": 4, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "label": "Privacy requests"}], "suppressed": 1, "imported_at": "2026-12-26T07:54:12.935750Z", "duplicate_keys": 0, "before_narrowing": null, "unmatched_invalid": 0}'),
	('b852c58d-4340-4b2b-963e-70ecbc7077b0', '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 4, 1, '{"cut": {}, "added": null, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "label": "Privacy requests"}], "suppressed": 1, "imported_at": "2026-12-26T07:54:12.935750Z", "duplicate_keys": 0, "before_narrowing": null, "unmatched_invalid": 0}'),
	('b8a4b0c8-2f33-49e2-8f52-6c2e944d0fce', 'ecaa824c-badf-4ab5-a907-1c4da86be00c', 1, 0, '{}'),
	('0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', 1, 0, '{}'),
	('aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', '77568187-513a-42c5-9f99-964538414329', 1, 0, '{}'),
	('e50bcfec-d91e-488c-bb96-5bb387be52f2', 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 1, 0, '{}'),
	('81932ac5-5ad4-4526-87bc-4be8bcbe9a1b', 'b342ad73-5b98-48d6-98ca-943e5ed592b1', 1, 0, '{}'),
	('6918ba2f-66f5-4680-89a6-5056f4079710', '6c55c354-bb76-4325-b181-05e9ba471918', 1, 0, '{}'),
	('538a9082-8c27-413f-a86d-de2ef41ba5e3', 'aceb444e-87fb-4767-a460-6b0d0476c635', 1, 0, '{}'),
	('ecfea170-0952-4e72-94c7-330841e9312d', '22d28cbc-f536-4544-8994-f09fe77eaa50', 1, 0, '{}'),
	('d376c88b-4df8-4810-be00-09e1fdb618b0', '13d10819-9f01-461b-81a0-e20a7658ca5f', 1, 0, '{}'),
	('3f87771c-c101-4ecd-9566-8ca34dfa49d8', '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', 1, 0, '{}');

INSERT INTO public.cancellation_requests VALUES
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'bef6c056-3024-4788-bbf6-df0b0742425f', '62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2026-12-26 07:54:13.582825+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '596322a8-81b8-43c2-a9e5-572a9297f3f3', '62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', 'user:ann', 'wrong list', 'AlreadyCanceled', 'Canceled', NULL, 0, NULL, '2026-12-26 07:54:13.589358+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'f421ca10-af39-49f2-bb2b-0d5204d0a8cf', '8030b488-5696-406a-a4c5-c17df8233ae4', 'user:ann', 'wrong list', 'StopRequested', 'Running', '40a14224-e172-48d0-be44-fcbda9d42060', 1, NULL, '2026-12-26 07:54:13.623481+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '69f312f5-a7ac-4045-92ac-5f81a87e50e6', '8030b488-5696-406a-a4c5-c17df8233ae4', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '40a14224-e172-48d0-be44-fcbda9d42060', 1, NULL, '2026-12-26 07:54:13.628727+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '3d3ef31e-c0e6-4da3-bc03-903e443199c5', '64b85be7-5a57-4823-a665-ee4ad933180a', 'user:ann', 'wrong list', 'StopRequested', 'Running', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 1, NULL, '2026-12-26 07:54:13.644689+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '9f23432c-e7ae-4578-8175-97d1a09d0a10', '64b85be7-5a57-4823-a665-ee4ad933180a', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 1, NULL, '2026-12-26 07:54:13.649471+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'fdbe9fa1-3a48-4172-9aba-724264f21cd1', '64b85be7-5a57-4823-a665-ee4ad933180a', 'user:ann', 'wrong list', 'AlreadyEnded', 'Stopped', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 1, NULL, '2026-12-26 07:54:13.660244+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '42f9fa1c-6682-4e00-9673-cfee45384f9a', 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', 'user:ann', 'wrong list', 'StopRequested', 'Running', 'e73a3090-46de-48fb-8de8-f092cfd0e92b', 1, NULL, '2026-12-26 07:54:13.814553+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '302ef3fd-b1c3-4928-8c5c-0d4b17ce3451', 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', 'e73a3090-46de-48fb-8de8-f092cfd0e92b', 1, NULL, '2026-12-26 07:54:13.818135+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '8e054dbe-5b06-4832-9792-26ba67f25880', 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', 'user:ann', 'wrong list', 'TooLate', 'Completed', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 1, '2026-12-26 07:54:14.121403+00', '2026-12-26 07:54:14.135381+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '8f1eccf7-f60f-4dd8-a6f2-bde6cac7ce5d', '22d28cbc-f536-4544-8994-f09fe77eaa50', 'user:ann', 'wrong list', 'TooLate', 'Completed', 'ecfea170-0952-4e72-94c7-330841e9312d', 1, '2026-12-26 07:54:14.450329+00', '2026-12-26 07:54:14.459824+00'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '766a9a97-50fb-416c-9c71-2022ba58ec3b', '7f18aa55-54ea-48e8-8b52-853fec0aa678', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2026-12-26 07:54:14.827817+00');

INSERT INTO public.contact_changes VALUES
	(1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 1, false, '{2}', '2026-12-26 07:54:13.545266+00');

INSERT INTO public.contact_fields VALUES
	(1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'email', 'Email', 'email', '', '', 1),
	(2, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'given_name', 'Given name', 'text', '', 'given_name', 2),
	(3, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'family_name', 'Family name', 'text', '', 'family_name', 3),
	(4, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'phone', 'Phone', 'phone', '', '', 4),
	(5, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'company', 'Company', 'text', '', 'company', 5),
	(6, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'country', 'Country', 'country', '', '', 6),
	(7, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'notes', 'Notes', 'text', '', '', 7),
	(8, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'street', 'Street', 'text', '', 'street', 8),
	(9, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'postal_code', 'Postal code', 'text', '', 'postal_code', 9),
	(10, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'city', 'City', 'text', '', 'city', 10),
	(11, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'region', 'State or region', 'text', '', 'region', 11),
	(12, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'birthday', 'Birthday', 'date', '', '', 12);

INSERT INTO public.contact_imports VALUES
	('84cdfaa9-59ba-48fe-9012-fec49e6ab730', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 1}', '328db0cf80a4f835ccec2e8358c94c5357391bb82b7d1ecad162bcc4d93100d9', NULL, '[]', false, 5, 0, 0, 0, 0, 0, 0, '[]', '[]', '[{"field": "email", "changed": 0, "emptied": 0, "headers": ["email"], "invalid": 0, "invalid_lines": []}, {"field": "phone", "changed": 0, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "country", "changed": 0, "emptied": 0, "headers": ["country"], "invalid": 0, "invalid_lines": []}, {"field": "city", "changed": 0, "emptied": 0, "headers": ["city"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', '5efe515d75c82a9e', '', 'acfd787b-f58c-4181-9bb9-a9c49b864f14', '2026-12-26 07:55:12.786744+00', 0, false, 0, 100, 'command:import_contacts', '2026-12-26 07:54:12.786744+00', '2026-12-26 07:54:12.786744+00', NULL, '', '2026-12-26 07:54:12.930128+00', false, DEFAULT, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', NULL, NULL),
	('8f133573-ca00-4444-b034-3c3930ff722d', 'command', 'list', '', 'merge', 'Completed', '{"columns": {"phone": "phone"}, "schema_version": 1, "default_country": "DE"}', 'c30d29382f6c7a8b70897da435a3026e0a1c79a2d1dda66f810758df74c48733', NULL, '[]', false, 1, 0, 0, 0, 0, 0, 0, '[]', '["Phone numbers without a country code were read as numbers of DE."]', '[]', '[]', 'UTF-8, comma', '[]', '1d7a5b83d1402f8f', '', '8bbb885f-384a-4871-9799-178e86e69606', '2026-12-26 07:55:12.959313+00', 0, false, 0, 100, 'user:carl', '2026-12-26 07:54:12.959313+00', '2026-12-26 07:54:12.959313+00', NULL, '', '2026-12-26 07:54:12.996248+00', false, DEFAULT, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', NULL, '765888e5-b151-4627-95ca-ec167bedc013');

INSERT INTO public.contact_stores VALUES
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '\x67414141414142724c334b6b3769514c326955546454345f7857394b303431423944497544524d424b3548346c37595074503456764945615069517870414138436f5551795945776f534731515962726a69304e45524762786a2d43753659475749706b43326d71344872577a2d366c71376241684a314d377376793863727158344e5250516d565a7972495351586a47357778647a74415672716755465973665078706d644d386b4d54344d7a34434c6e35795a6978635a48786e4b31775964335a3054355650737a6a4b', 2, '2026-12-26 07:54:12.93575+00');

INSERT INTO public.contacts VALUES
	(1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ann', 8959381783310191943, '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-8752677475143181241}', '{}', NULL, NULL, '{}', 0, '''ann@example.org''', '\x35d9eae5eec51b34', '2026-12-26 07:54:12.917234+00', NULL),
	(3, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'cy', 8646447685107670218, '{cy@example.org,NULL,NULL,"+49 30 1234567",NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{cy@example.org,NULL,NULL,+49301234567,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{8382054215787068009}', '{-53039835785322827}', NULL, NULL, '{}', 0, '''49301234567'' ''cy@example.org''', '\x57f3fbccba6bf5bf', '2026-12-26 07:54:12.917811+00', NULL),
	(4, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'dee', -1433659022170804541, '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,Berlin,NULL,NULL}', '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-6118464828037781324}', '{}', NULL, NULL, '{}', 0, '''dee@example.org''', '\xd0c300e43a2fa92e', '2026-12-26 07:54:12.917825+00', NULL),
	(5, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'eve', -4539117106543019793, '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-918568184136440904}', '{}', NULL, NULL, '{}', 0, '''eve@example.org''', '\x8251b752ac57249c', '2026-12-26 07:54:12.917834+00', NULL),
	(2, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'bob', 4018393164935537889, '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Bonn,NULL,NULL}', '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,bonn,NULL,NULL}', false, '{154371657394343887}', '{}', NULL, NULL, '{8563612507896066747}', 0, '''robert@example.org''', NULL, '2026-12-26 07:54:13.543798+00', NULL);

INSERT INTO public.contract_drafts VALUES
	(1, 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', 'user:olga', 1, '{"delimiter": ";", "schema_version": 1}', NULL, '', '2026-12-26 07:54:14.838637+00');

INSERT INTO public.creation_requests VALUES
	('5b7184db-c7e5-4fee-bf80-34761d404278', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:olga', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.221518+00'),
	('2da1247e-4738-4532-b1b7-52f25e6421e7', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:olga', '08d6c086-4731-40f1-8617-74c8a826fc93', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.413384+00'),
	('60af9602-d0a5-41ff-a396-c4a3562fe9d4', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:olga', '7dc53bee-c98f-4f71-aa65-d2f512e9783a', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.496167+00'),
	('17a7adb0-2c29-4d43-87a5-a0d59833b162', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.563664+00'),
	('62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.569732+00'),
	('7dd5a1bc-c433-4d61-9cfd-30bdacfe205b', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.593883+00'),
	('9559d123-e4cf-4876-8dab-6f19f5672f95', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.604179+00'),
	('8030b488-5696-406a-a4c5-c17df8233ae4', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.611704+00'),
	('64b85be7-5a57-4823-a665-ee4ad933180a', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.633318+00'),
	('448218b1-155d-4a51-9b05-d8a1104ba7b6', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.664446+00'),
	('5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.676389+00'),
	('ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.774628+00'),
	('fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:13.83542+00'),
	('ecaa824c-badf-4ab5-a907-1c4da86be00c', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.064462+00'),
	('e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.114476+00'),
	('77568187-513a-42c5-9f99-964538414329', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.138946+00'),
	('e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.154638+00'),
	('b342ad73-5b98-48d6-98ca-943e5ed592b1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.221127+00'),
	('6c55c354-bb76-4325-b181-05e9ba471918', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.301974+00'),
	('aceb444e-87fb-4767-a460-6b0d0476c635', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.406209+00'),
	('22d28cbc-f536-4544-8994-f09fe77eaa50', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.445002+00'),
	('13d10819-9f01-461b-81a0-e20a7658ca5f', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.467877+00'),
	('8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:ann', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '13d10819-9f01-461b-81a0-e20a7658ca5f', NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.495339+00'),
	('3782fafb-10df-41ea-9b38-53eb7527d8bd', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm-5258e6ef', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, '23077e6d-2919-5ae1-b646-79c95db27298', NULL, '', '{}', 'c9a59494-4c3f-4519-b29a-4bc20e708549', '2026-12-26 07:54:14.709666+00'),
	('3106870f-0511-4827-a100-f3da84b69fb1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', '08d6c086-4731-40f1-8617-74c8a826fc93', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.81352+00'),
	('02ab1c18-1bad-4ce7-b3bc-5514bfed1d14', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'user:olga', '7dc53bee-c98f-4f71-aa65-d2f512e9783a', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.818765+00'),
	('7f18aa55-54ea-48e8-8b52-853fec0aa678', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.822904+00'),
	('2abb2190-4767-4472-a6a1-705a6127fe3f', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'client:crm', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 07:54:14.831674+00');

INSERT INTO public.database_identity VALUES
	('b7d3e02e-d5ea-4997-a901-78f3df3d98a9', 7723517869156401946, 1, 17116, '2026-12-26 07:54:11.275921+00');

INSERT INTO public.deliveries VALUES
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '1f6711d0-bddb-5717-8359-8200bef0fb24', '5b7184db-c7e5-4fee-bf80-34761d404278'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'b3abc4d3-973d-5102-acd6-7dffd5c6be9b', '2da1247e-4738-4532-b1b7-52f25e6421e7'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'fce27908-e372-5e1c-aae3-e9bb9aa0120a', '60af9602-d0a5-41ff-a396-c4a3562fe9d4'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'dbcbd8df-7a11-56df-9117-2765392a5468', '17a7adb0-2c29-4d43-87a5-a0d59833b162'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '905e92ea-4177-5db7-beb0-f682e62a4208', '62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '3f3e0dc3-5f6a-5371-a702-8a85a9f9677c', '7dd5a1bc-c433-4d61-9cfd-30bdacfe205b'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'de1f2dde-8b9b-51cb-b0a0-ebaff65464b0', '9559d123-e4cf-4876-8dab-6f19f5672f95'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '7ec86ef2-59b7-532d-9725-e9cf7c4dd857', '8030b488-5696-406a-a4c5-c17df8233ae4'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '12fa567f-04b2-5388-a953-46bd6e5b6179', '64b85be7-5a57-4823-a665-ee4ad933180a'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '89223111-8498-5116-9e70-570e21f9f57c', '448218b1-155d-4a51-9b05-d8a1104ba7b6'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'eb60fc95-c51a-5a92-b9cc-56233ffc1e80', '5af60d3f-71dd-4f96-ab90-2f84f0ebd668'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '6bc0f109-d658-563e-aa82-0b122d345b35', 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ab544f16-087b-5d54-a6ed-561e7c46082b', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '6783ba62-987f-5b7a-b726-6f7f79eb0e34', 'ecaa824c-badf-4ab5-a907-1c4da86be00c'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '1ee0a6cf-b07f-5b09-aed9-21fa707387c6', 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'a7e7e18e-ffe0-5a1b-84b9-2fc98c3991f3', '77568187-513a-42c5-9f99-964538414329'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '7757d319-1e7b-5b16-9423-dfabaf5392ac', 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'f8572abf-622f-5b45-ae3f-298fd72cc021', 'b342ad73-5b98-48d6-98ca-943e5ed592b1'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '009c684f-4446-50c1-a7de-a531d368f8d6', '6c55c354-bb76-4325-b181-05e9ba471918'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '614da2fe-1e50-5463-a43c-1a54edf4977f', 'aceb444e-87fb-4767-a460-6b0d0476c635'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '185f7fd9-f910-520b-9556-ed9238c054b5', '22d28cbc-f536-4544-8994-f09fe77eaa50'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17', '13d10819-9f01-461b-81a0-e20a7658ca5f'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'aac62884-8ce1-59fd-94b7-18c17c53ee68', '3782fafb-10df-41ea-9b38-53eb7527d8bd'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '9a67721a-010d-5f9e-b293-80a5b7d4672b', '3106870f-0511-4827-a100-f3da84b69fb1'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'b657f76a-127e-52b8-99c1-99147e2baad9', '02ab1c18-1bad-4ce7-b3bc-5514bfed1d14'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'fd56acfc-bc13-549b-85b0-1a80f5cc6140', '7f18aa55-54ea-48e8-8b52-853fec0aa678'),
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '94cd830b-9f4c-5e0d-a32a-70ec60eac713', '2abb2190-4767-4472-a6a1-705a6127fe3f');

INSERT INTO public.delta_files VALUES
	(1, '3e1f68a9-0c71-43be-b481-c4e048e5d32a', '2da1247e-4738-4532-b1b7-52f25e6421e7', '08d6c086-4731-40f1-8617-74c8a826fc93', false, false, false, false);

INSERT INTO public.delta_rows VALUES
	(1, 1, 1, -7146188676161993222, 605482531370842629, true, 'ann'),
	(1, 2, 2, -8956707552566865779, -2523016328288481480, true, 'bob'),
	(1, 3, 3, 5911602846411476875, 4514592174439231309, true, 'cy'),
	(1, 4, 4, 2536521296779311849, -4765602363786983664, true, 'dee');

INSERT INTO public.destination_contracts VALUES
	('bf15a089-211b-42ed-9548-8030bde053ca', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [{"field": "country", "values": ["DE"], "operator": "is", "include_empty": false}, {"field": ":phone", "values": ["Do not call"], "operator": "not_on_list", "include_empty": false}], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "list-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "b3d2f924-e162-4433-9b51-31cf84f39e93", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 1, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 07:54:13.126008+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', 'b3d2f924-e162-4433-9b51-31cf84f39e93', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60),
	('30aabd4a-05be-4d25-bc22-94575b7044b7', '08d6c086-4731-40f1-8617-74c8a826fc93', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "", "value": "added/changed/removed", "format": "change", "header": "change", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "delta-{nnn}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "39d0b846-9b5b-4179-9ce0-ae7df981c891", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "external_id", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": true, "header_record": "", "omit_removals": false, "schema_version": 1, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 07:54:13.136112+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', '39d0b846-9b5b-4179-9ce0-ae7df981c891', true, false, true, false, '[["external_id"], ["email"], []]', 'external_id', 'as_stored', true, NULL, false, false, 36500, 0, 60),
	('87de84d2-234d-433c-bde2-2f6be22e0701', '7dc53bee-c98f-4f71-aa65-d2f512e9783a', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "download", "contact": "", "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 1, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 07:54:13.21261+00', '', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60),
	('62a7c850-b082-4462-9937-fcb599e6fb1a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 9, "user": "nobody", "folder": "/", "contact": "", "may_read": false, "host_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "324c06e2-b24e-443e-8bcc-fb019174fc18", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 99, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 1, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 07:54:13.559771+00', 'nobody@127.0.0.1:9', 'nobody@127.0.0.1:/', '127.0.0.1:9:/', '324c06e2-b24e-443e-8bcc-fb019174fc18', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60);

INSERT INTO public.destination_secrets VALUES
	('b3d2f924-e162-4433-9b51-31cf84f39e93', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', '', '\x67414141414142724c334b6c4a6f65306750574a4e45334b623234724d6c774b37414933374b555a3633674c4852706368696254514f477663716173687846436e6976726f6a4650506144417170436854617439564971505a74397535773577344f694e61514a3379317461736d4e62716c5f52735a633d', 'user:tests', '2026-12-26 07:54:13.122405+00'),
	('39d0b846-9b5b-4179-9ce0-ae7df981c891', '08d6c086-4731-40f1-8617-74c8a826fc93', '', '\x67414141414142724c334b6c6b61637858665a6552503378614d5979385a51334575372d43724e5f4f456c4e34582d54516374544b643452465142376b4b456b7046756e556c41656d4c3437375a3245734b39554f4470556276717278667073684e36797953683249346968454a5048617a307a5f79413d', 'user:tests', '2026-12-26 07:54:13.133783+00');

INSERT INTO public.destinations VALUES
	('d4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Printer', 'sftp', true, NULL, NULL, NULL, NULL, 'bf15a089-211b-42ed-9548-8030bde053ca'),
	('08d6c086-4731-40f1-8617-74c8a826fc93', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Mailer', 'sftp', true, NULL, NULL, NULL, NULL, '30aabd4a-05be-4d25-bc22-94575b7044b7'),
	('7dc53bee-c98f-4f71-aa65-d2f512e9783a', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Shop', 'download', true, NULL, NULL, NULL, NULL, '87de84d2-234d-433c-bde2-2f6be22e0701'),
	('ef4d1b24-d819-41c1-a998-f17dd1286655', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Archive', 'sftp', true, NULL, NULL, NULL, NULL, '62a7c850-b082-4462-9937-fcb599e6fb1a');

INSERT INTO public.django_content_type VALUES
	(1, 'exports', 'tenant'),
	(2, 'exports', 'membership'),
	(3, 'exports', 'invitation'),
	(4, 'exports', 'unconfirmedaccount'),
	(5, 'exports', 'client'),
	(6, 'exports', 'clienttoken'),
	(7, 'exports', 'destination'),
	(8, 'exports', 'destinationsecret'),
	(9, 'exports', 'contractdraft'),
	(10, 'exports', 'destinationcontract'),
	(11, 'exports', 'contractdecision'),
	(12, 'exports', 'overwriteagreement'),
	(13, 'exports', 'connectiontest'),
	(14, 'exports', 'contactstore'),
	(15, 'exports', 'contactfield'),
	(16, 'exports', 'contact'),
	(17, 'exports', 'contactimport'),
	(18, 'exports', 'contactimportchunk'),
	(19, 'exports', 'databasesync'),
	(20, 'exports', 'identifierlist'),
	(21, 'exports', 'listentry'),
	(22, 'exports', 'privacyrequest'),
	(23, 'exports', 'privacyidentifier'),
	(24, 'exports', 'privacylink'),
	(25, 'exports', 'privacynotice'),
	(26, 'exports', 'formeridentifiers'),
	(27, 'exports', 'exportjob'),
	(28, 'exports', 'delivery'),
	(29, 'exports', 'exportattemptevent'),
	(30, 'exports', 'cancellationrequest'),
	(31, 'exports', 'outboxmessage'),
	(32, 'exports', 'selection'),
	(33, 'exports', 'creationrequest'),
	(34, 'exports', 'termschange'),
	(35, 'exports', 'exportrejection'),
	(36, 'exports', 'filename'),
	(37, 'exports', 'authorizedfile'),
	(38, 'exports', 'exportedcontacts'),
	(39, 'exports', 'storedfile'),
	(40, 'exports', 'storedfilechunk'),
	(41, 'exports', 'download'),
	(42, 'exports', 'contactchange'),
	(43, 'exports', 'deltafile'),
	(44, 'exports', 'deltarow'),
	(45, 'exports', 'hold'),
	(46, 'exports', 'attemptprogress'),
	(47, 'exports', 'databaseidentity'),
	(48, 'exports', 'databaserewind'),
	(49, 'exports', 'rewindrelease'),
	(50, 'exports', 'rewindscan'),
	(51, 'exports', 'processheartbeat'),
	(52, 'exports', 'backgroundjob'),
	(53, 'exports', 'dismissal'),
	(54, 'exports', 'auditentry'),
	(55, 'exports', 'bulkaction'),
	(56, 'exports', 'bulkactionitem'),
	(57, 'exports', 'schedule'),
	(58, 'exports', 'schedulerun'),
	(59, 'exports', 'feedevent'),
	(60, 'exports', 'subscription'),
	(61, 'exports', 'refusedevent'),
	(62, 'exports', 'subscriptionsecret'),
	(63, 'auth', 'permission'),
	(64, 'auth', 'group'),
	(65, 'auth', 'user'),
	(66, 'admin', 'logentry'),
	(67, 'contenttypes', 'contenttype'),
	(68, 'sessions', 'session'),
	(69, 'account', 'emailaddress'),
	(70, 'account', 'emailconfirmation'),
	(71, 'mfa', 'authenticator'),
	(72, 'usersessions', 'usersession'),
	(73, 'socialaccount', 'socialaccount'),
	(74, 'socialaccount', 'socialapp'),
	(75, 'socialaccount', 'socialtoken');

INSERT INTO public.django_migrations VALUES
	(1, 'contenttypes', '0001_initial', '2026-12-26 07:54:07.955965+00'),
	(2, 'auth', '0001_initial', '2026-12-26 07:54:08.015592+00'),
	(3, 'account', '0001_initial', '2026-12-26 07:54:08.049036+00'),
	(4, 'account', '0002_email_max_length', '2026-12-26 07:54:08.059644+00'),
	(5, 'account', '0003_alter_emailaddress_create_unique_verified_email', '2026-12-26 07:54:08.077086+00'),
	(6, 'account', '0004_alter_emailaddress_drop_unique_email', '2026-12-26 07:54:08.092771+00'),
	(7, 'account', '0005_emailaddress_idx_upper_email', '2026-12-26 07:54:08.103557+00'),
	(8, 'account', '0006_emailaddress_lower', '2026-12-26 07:54:08.116121+00'),
	(9, 'account', '0007_emailaddress_idx_email', '2026-12-26 07:54:08.14184+00'),
	(10, 'account', '0008_emailaddress_unique_primary_email_fixup', '2026-12-26 07:54:08.1541+00'),
	(11, 'account', '0009_emailaddress_unique_primary_email', '2026-12-26 07:54:08.164498+00'),
	(12, 'admin', '0001_initial', '2026-12-26 07:54:08.182743+00'),
	(13, 'admin', '0002_logentry_remove_auto_add', '2026-12-26 07:54:08.19126+00'),
	(14, 'admin', '0003_logentry_add_action_flag_choices', '2026-12-26 07:54:08.199527+00'),
	(15, 'contenttypes', '0002_remove_content_type_name', '2026-12-26 07:54:08.218359+00'),
	(16, 'auth', '0002_alter_permission_name_max_length', '2026-12-26 07:54:08.228362+00'),
	(17, 'auth', '0003_alter_user_email_max_length', '2026-12-26 07:54:08.238445+00'),
	(18, 'auth', '0004_alter_user_username_opts', '2026-12-26 07:54:08.246663+00'),
	(19, 'auth', '0005_alter_user_last_login_null', '2026-12-26 07:54:08.256371+00'),
	(20, 'auth', '0006_require_contenttypes_0002', '2026-12-26 07:54:08.257477+00'),
	(21, 'auth', '0007_alter_validators_add_error_messages', '2026-12-26 07:54:08.265689+00'),
	(22, 'auth', '0008_alter_user_username_max_length', '2026-12-26 07:54:08.277415+00'),
	(23, 'auth', '0009_alter_user_last_name_max_length', '2026-12-26 07:54:08.287361+00'),
	(24, 'auth', '0010_alter_group_name_max_length', '2026-12-26 07:54:08.298486+00'),
	(25, 'auth', '0011_update_proxy_permissions', '2026-12-26 07:54:08.316466+00'),
	(26, 'auth', '0012_alter_user_first_name_max_length', '2026-12-26 07:54:08.325554+00'),
	(27, 'exports', '0001_tables', '2026-12-26 07:54:11.252352+00'),
	(28, 'exports', '0002_functions', '2026-12-26 07:54:11.284536+00'),
	(29, 'mfa', '0001_initial', '2026-12-26 07:54:11.377613+00'),
	(30, 'mfa', '0002_authenticator_timestamps', '2026-12-26 07:54:11.43244+00'),
	(31, 'mfa', '0003_authenticator_type_uniq', '2026-12-26 07:54:11.499461+00'),
	(32, 'sessions', '0001_initial', '2026-12-26 07:54:11.507536+00'),
	(33, 'socialaccount', '0001_initial', '2026-12-26 07:54:11.736568+00'),
	(34, 'socialaccount', '0002_token_max_lengths', '2026-12-26 07:54:11.786293+00'),
	(35, 'socialaccount', '0003_extra_data_default_dict', '2026-12-26 07:54:11.80622+00'),
	(36, 'socialaccount', '0004_app_provider_id_settings', '2026-12-26 07:54:11.843341+00'),
	(37, 'socialaccount', '0005_socialtoken_nullable_app', '2026-12-26 07:54:11.925738+00'),
	(38, 'socialaccount', '0006_alter_socialaccount_extra_data', '2026-12-26 07:54:11.958145+00'),
	(39, 'usersessions', '0001_initial', '2026-12-26 07:54:12.05898+00');

INSERT INTO public.export_attempt_events OVERRIDING SYSTEM VALUE VALUES
	(1, '5b7184db-c7e5-4fee-bf80-34761d404278', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 'Claimed', 1, 'worker:host:8948:a52b62', NULL, NULL, '2026-12-26 07:54:13.250135+00', 'bf15a089-211b-42ed-9548-8030bde053ca', NULL, NULL, NULL, NULL, NULL, false),
	(2, '5b7184db-c7e5-4fee-bf80-34761d404278', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 'DeliveryAuthorized', NULL, NULL, NULL, 'list-1f6711d0-bddb-5717-8359-8200bef0fb24.csv', '2026-12-26 07:54:13.379834+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(3, '5b7184db-c7e5-4fee-bf80-34761d404278', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 'DeliveryEvidence', NULL, NULL, 'worker:host:8948:a52b62', '{"kind":"about_to_publish","files":[{"temporary":".list-1f6711d0-bddb-5717-8359-8200bef0fb24.csv.dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65.1.part","final":"list-1f6711d0-bddb-5717-8359-8200bef0fb24.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:vjNFZqei0Erwf85QhCKNElHL/Ll0k68HtBGtiK9U8Cg","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:13.399765+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(4, '5b7184db-c7e5-4fee-bf80-34761d404278', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 'DeliveryEvidence', NULL, NULL, 'worker:host:8948:a52b62', '{"kind":"published","files":[{"final":"list-1f6711d0-bddb-5717-8359-8200bef0fb24.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":58,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.002,"schema_version":1}', '2026-12-26 07:54:13.405499+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(5, '5b7184db-c7e5-4fee-bf80-34761d404278', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 'Finished', NULL, 'worker:host:8948:a52b62', NULL, 'Completed: The file is in the partner''s folder with the right size.', '2026-12-26 07:54:13.405782+00', NULL, 'Completed', 'The file is in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(6, '2da1247e-4738-4532-b1b7-52f25e6421e7', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 'Claimed', 1, 'worker:host:8948:a52b62', NULL, NULL, '2026-12-26 07:54:13.423656+00', '30aabd4a-05be-4d25-bc22-94575b7044b7', NULL, NULL, NULL, NULL, NULL, false),
	(7, '2da1247e-4738-4532-b1b7-52f25e6421e7', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 'DeliveryAuthorized', NULL, NULL, NULL, 'delta-001.csv', '2026-12-26 07:54:13.472113+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(8, '2da1247e-4738-4532-b1b7-52f25e6421e7', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 'DeliveryEvidence', NULL, NULL, 'worker:host:8948:a52b62', '{"kind":"about_to_publish","files":[{"temporary":".delta-001.csv.3e1f68a9-0c71-43be-b481-c4e048e5d32a.1.part","final":"delta-001.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:vjNFZqei0Erwf85QhCKNElHL/Ll0k68HtBGtiK9U8Cg","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:13.484737+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(9, '2da1247e-4738-4532-b1b7-52f25e6421e7', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 'DeliveryEvidence', NULL, NULL, 'worker:host:8948:a52b62', '{"kind":"published","files":[{"final":"delta-001.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":127,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.002,"schema_version":1}', '2026-12-26 07:54:13.48952+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(10, '2da1247e-4738-4532-b1b7-52f25e6421e7', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 'Finished', NULL, 'worker:host:8948:a52b62', NULL, 'Completed: The file is in the partner''s folder with the right size.', '2026-12-26 07:54:13.489823+00', NULL, 'Completed', 'The file is in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(11, '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 'b852c58d-4340-4b2b-963e-70ecbc7077b0', 'Claimed', 1, 'worker:host:8948:a52b62', NULL, NULL, '2026-12-26 07:54:13.506387+00', '87de84d2-234d-433c-bde2-2f6be22e0701', NULL, NULL, NULL, NULL, NULL, false),
	(12, '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 'b852c58d-4340-4b2b-963e-70ecbc7077b0', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-fce27908-e372-5e1c-aae3-e9bb9aa0120a.csv', '2026-12-26 07:54:13.519722+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(13, '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 'b852c58d-4340-4b2b-963e-70ecbc7077b0', 'DeliveryEvidence', NULL, NULL, 'worker:host:8948:a52b62', '{"kind":"about_to_publish","files":[],"directly":false,"for_download":true,"host_key":"","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:13.525463+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(14, '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 'b852c58d-4340-4b2b-963e-70ecbc7077b0', 'Finished', NULL, 'worker:host:8948:a52b62', NULL, 'Completed: The file was stored for download.', '2026-12-26 07:54:13.530455+00', NULL, 'Completed', 'The file was stored for download.', NULL, NULL, NULL, false),
	(15, '9559d123-e4cf-4876-8dab-6f19f5672f95', 'f0edeb26-5025-436a-84d4-4860647d1e28', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.607871+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(16, '8030b488-5696-406a-a4c5-c17df8233ae4', '40a14224-e172-48d0-be44-fcbda9d42060', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.61567+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(17, '64b85be7-5a57-4823-a665-ee4ad933180a', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.637527+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(18, '64b85be7-5a57-4823-a665-ee4ad933180a', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 'Stopped', NULL, 'worker:test', NULL, 'build', '2026-12-26 07:54:13.653937+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(19, '448218b1-155d-4a51-9b05-d8a1104ba7b6', '2d9a9889-0d6e-454b-a995-b8beac60947c', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.66792+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(20, '448218b1-155d-4a51-9b05-d8a1104ba7b6', '2d9a9889-0d6e-454b-a995-b8beac60947c', 'Failed', NULL, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.670159+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(21, '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', 'f2d49d86-f046-4c51-a029-769af05abc6e', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.68307+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(22, '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', 'f2d49d86-f046-4c51-a029-769af05abc6e', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:c872b9c8', NULL, '2026-12-26 07:54:13.700651+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(23, '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '6a215c7b-ef13-405c-a9c5-6f9cc99d52f4', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.750369+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(24, '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '6a215c7b-ef13-405c-a9c5-6f9cc99d52f4', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:41ca9ab9', NULL, '2026-12-26 07:54:13.763525+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(25, 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', 'e73a3090-46de-48fb-8de8-f092cfd0e92b', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.805881+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(26, 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', 'e73a3090-46de-48fb-8de8-f092cfd0e92b', 'StoppedByRecovery', NULL, NULL, 'recovery:host:8948:432f6e39', NULL, '2026-12-26 07:54:13.825242+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(27, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '14ca2b94-0753-4855-bd1b-73d307929642', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.865668+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(28, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '14ca2b94-0753-4855-bd1b-73d307929642', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:11b36b16', NULL, '2026-12-26 07:54:13.876015+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(29, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '17376562-f3d9-4e58-abc8-cba42b127f91', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.909139+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(30, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '17376562-f3d9-4e58-abc8-cba42b127f91', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:a0171254', NULL, '2026-12-26 07:54:13.920094+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(31, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', 'a395b42f-98e6-44fb-8b1b-556fcf6e6e40', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.951913+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(32, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', 'a395b42f-98e6-44fb-8b1b-556fcf6e6e40', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:5714ae4a', NULL, '2026-12-26 07:54:13.9654+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(33, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '86143791-8039-4773-8627-193e04d7d773', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:13.998225+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(34, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '86143791-8039-4773-8627-193e04d7d773', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:8948:74511a1c', NULL, '2026-12-26 07:54:14.008707+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(35, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2ab83424-00e5-4937-af5e-90927f91c8ea', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.041399+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(36, 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2ab83424-00e5-4937-af5e-90927f91c8ea', 'AttemptsExhausted', NULL, NULL, 'recovery:host:8948:7fabf334', NULL, '2026-12-26 07:54:14.052984+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(37, 'ecaa824c-badf-4ab5-a907-1c4da86be00c', 'b8a4b0c8-2f33-49e2-8f52-6c2e944d0fce', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.093545+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(38, 'ecaa824c-badf-4ab5-a907-1c4da86be00c', 'b8a4b0c8-2f33-49e2-8f52-6c2e944d0fce', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-6783ba62-987f-5b7a-b726-6f7f79eb0e34.csv', '2026-12-26 07:54:14.101166+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(39, 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.118433+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(40, 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-1ee0a6cf-b07f-5b09-aed9-21fa707387c6.csv', '2026-12-26 07:54:14.121403+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(41, 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.126891+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(42, 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 07:54:14.128991+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(43, '77568187-513a-42c5-9f99-964538414329', 'aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.142027+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(44, '77568187-513a-42c5-9f99-964538414329', 'aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-a7e7e18e-ffe0-5a1b-84b9-2fc98c3991f3.csv', '2026-12-26 07:54:14.14475+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(81, '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '3f87771c-c101-4ecd-9566-8ca34dfa49d8', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 07:54:14.508159+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(45, '77568187-513a-42c5-9f99-964538414329', 'aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.149274+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(46, '77568187-513a-42c5-9f99-964538414329', 'aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 07:54:14.151221+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(47, 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 'e50bcfec-d91e-488c-bb96-5bb387be52f2', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.157624+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(48, 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 'e50bcfec-d91e-488c-bb96-5bb387be52f2', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-7757d319-1e7b-5b16-9423-dfabaf5392ac.csv', '2026-12-26 07:54:14.160043+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(49, 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 'e50bcfec-d91e-488c-bb96-5bb387be52f2', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-7757d319-1e7b-5b16-9423-dfabaf5392ac.csv.part","final":"contacts-7757d319-1e7b-5b16-9423-dfabaf5392ac.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:14.164018+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(50, 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 'e50bcfec-d91e-488c-bb96-5bb387be52f2', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:8948:d6b3910e', 'OutcomeUnknown: Nothing shows whether the file arrived. Only the partner can tell.', '2026-12-26 07:54:14.212808+00', NULL, 'OutcomeUnknown', 'Nothing shows whether the file arrived. Only the partner can tell.', NULL, NULL, NULL, false),
	(51, 'b342ad73-5b98-48d6-98ca-943e5ed592b1', '81932ac5-5ad4-4526-87bc-4be8bcbe9a1b', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.257644+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(52, 'b342ad73-5b98-48d6-98ca-943e5ed592b1', '81932ac5-5ad4-4526-87bc-4be8bcbe9a1b', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f8572abf-622f-5b45-ae3f-298fd72cc021.csv', '2026-12-26 07:54:14.266164+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(53, 'b342ad73-5b98-48d6-98ca-943e5ed592b1', '81932ac5-5ad4-4526-87bc-4be8bcbe9a1b', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:8948:72e82380', 'Failed: The attempt ended before it published the file.', '2026-12-26 07:54:14.291127+00', NULL, 'Failed', 'The attempt ended before it published the file.', NULL, NULL, NULL, false),
	(54, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.331082+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(55, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-009c684f-4446-50c1-a7de-a531d368f8d6.csv', '2026-12-26 07:54:14.339017+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(56, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-009c684f-4446-50c1-a7de-a531d368f8d6.csv.part","final":"contacts-009c684f-4446-50c1-a7de-a531d368f8d6.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:14.351615+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(57, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.353125+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(58, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 07:54:14.354855+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(59, '6c55c354-bb76-4325-b181-05e9ba471918', '6918ba2f-66f5-4680-89a6-5056f4079710', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 07:54:14.395089+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(60, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.410719+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(61, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-614da2fe-1e50-5463-a43c-1a54edf4977f.csv', '2026-12-26 07:54:14.413758+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(62, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-614da2fe-1e50-5463-a43c-1a54edf4977f.csv.part","final":"contacts-614da2fe-1e50-5463-a43c-1a54edf4977f.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:14.419285+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(63, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.420274+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(64, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 07:54:14.42147+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(65, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 07:54:14.432901+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(66, 'aceb444e-87fb-4767-a460-6b0d0476c635', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 'Corrected', NULL, NULL, 'user:carl', 'Failed to Completed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2026-12-26 07:54:14.439363+00', NULL, 'Completed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(67, '22d28cbc-f536-4544-8994-f09fe77eaa50', 'ecfea170-0952-4e72-94c7-330841e9312d', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.447939+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(68, '22d28cbc-f536-4544-8994-f09fe77eaa50', 'ecfea170-0952-4e72-94c7-330841e9312d', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-185f7fd9-f910-520b-9556-ed9238c054b5.csv', '2026-12-26 07:54:14.450329+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(69, '22d28cbc-f536-4544-8994-f09fe77eaa50', 'ecfea170-0952-4e72-94c7-330841e9312d', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.454425+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(70, '22d28cbc-f536-4544-8994-f09fe77eaa50', 'ecfea170-0952-4e72-94c7-330841e9312d', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 07:54:14.455534+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(71, '22d28cbc-f536-4544-8994-f09fe77eaa50', 'ecfea170-0952-4e72-94c7-330841e9312d', 'Corrected', NULL, NULL, 'user:carl', 'Completed to Failed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2026-12-26 07:54:14.464696+00', NULL, 'Failed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(72, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.470757+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(73, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv', '2026-12-26 07:54:14.473045+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(74, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv.part","final":"contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":1}', '2026-12-26 07:54:14.476709+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(75, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.477348+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(76, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 07:54:14.478408+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(77, '13d10819-9f01-461b-81a0-e20a7658ca5f', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 07:54:14.488533+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(78, '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '3f87771c-c101-4ecd-9566-8ca34dfa49d8', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.499944+00', '62a7c850-b082-4462-9937-fcb599e6fb1a', NULL, NULL, NULL, NULL, NULL, false),
	(79, '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '3f87771c-c101-4ecd-9566-8ca34dfa49d8', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv', '2026-12-26 07:54:14.502206+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(80, '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '3f87771c-c101-4ecd-9566-8ca34dfa49d8', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":1}', '2026-12-26 07:54:14.507006+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(82, '2abb2190-4767-4472-a6a1-705a6127fe3f', '288b7c38-95f2-4b89-9afe-c44612977866', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 07:54:14.834686+00', 'bf15a089-211b-42ed-9548-8030bde053ca', NULL, NULL, NULL, NULL, NULL, false);

INSERT INTO public.export_jobs VALUES
	('5b7184db-c7e5-4fee-bf80-34761d404278', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', 1, 'worker:host:8948:a52b62', NULL, NULL, NULL, 'list-1f6711d0-bddb-5717-8359-8200bef0fb24.csv', 58, '\xb194695dace8abbedb7455e7ecef5590340117203d1f58cd6373d95ebcec0a8e', '2026-12-26 07:54:13.379834+00', '2026-12-26 07:54:13.218829+00', NULL, '1f6711d0-bddb-5717-8359-8200bef0fb24', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 07:54:13.218829+00'),
	('2da1247e-4738-4532-b1b7-52f25e6421e7', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, '08d6c086-4731-40f1-8617-74c8a826fc93', '3e1f68a9-0c71-43be-b481-c4e048e5d32a', 1, 'worker:host:8948:a52b62', NULL, NULL, NULL, 'delta-001.csv', 127, '\x3cb44093eb35095ecd09ffad0f8cd6a5340a8b5d044233383beebd2477eeb72f', '2026-12-26 07:54:13.472113+00', '2026-12-26 07:54:13.413108+00', NULL, 'b3abc4d3-973d-5102-acd6-7dffd5c6be9b', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 07:54:13.413108+00'),
	('60af9602-d0a5-41ff-a396-c4a3562fe9d4', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, '7dc53bee-c98f-4f71-aa65-d2f512e9783a', 'b852c58d-4340-4b2b-963e-70ecbc7077b0', 1, 'worker:host:8948:a52b62', NULL, NULL, NULL, 'contacts-fce27908-e372-5e1c-aae3-e9bb9aa0120a.csv', 96, '\x2787d6883e45a7edf3cb287a0c6b473c2879169ff68b22ea4d491712586a263c', '2026-12-26 07:54:13.519722+00', '2026-12-26 07:54:13.495708+00', NULL, 'fce27908-e372-5e1c-aae3-e9bb9aa0120a', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 07:54:13.495708+00'),
	('17a7adb0-2c29-4d43-87a5-a0d59833b162', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Queued', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.56334+00', NULL, 'dbcbd8df-7a11-56df-9117-2765392a5468', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.56334+00'),
	('62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Canceled', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, 0, NULL, NULL, NULL, 'bef6c056-3024-4788-bbf6-df0b0742425f', NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.569388+00', NULL, '905e92ea-4177-5db7-beb0-f682e62a4208', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.569388+00'),
	('7dd5a1bc-c433-4d61-9cfd-30bdacfe205b', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Rejected', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.593524+00', NULL, '3f3e0dc3-5f6a-5371-a702-8a85a9f9677c', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.593524+00'),
	('64b85be7-5a57-4823-a665-ee4ad933180a', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Stopped', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '17e8d2b8-f314-40d6-8c01-67f6d424da01', 1, 'worker:test', NULL, '3d3ef31e-c0e6-4da3-bc03-903e443199c5', NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.632947+00', NULL, '12fa567f-04b2-5388-a953-46bd6e5b6179', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.632947+00'),
	('448218b1-155d-4a51-9b05-d8a1104ba7b6', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '2d9a9889-0d6e-454b-a995-b8beac60947c', 1, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.664087+00', 'BuildFailed', '89223111-8498-5116-9e70-570e21f9f57c', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.664087+00'),
	('5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Queued', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.762613+00', NULL, 'eb60fc95-c51a-5a92-b9cc-56233ffc1e80', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.676041+00'),
	('ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Stopped', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'e73a3090-46de-48fb-8de8-f092cfd0e92b', 1, 'worker:test', NULL, '42f9fa1c-6682-4e00-9673-cfee45384f9a', NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.774222+00', NULL, '6bc0f109-d658-563e-aa82-0b122d345b35', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.774222+00'),
	('fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '2ab83424-00e5-4937-af5e-90927f91c8ea', 5, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.007728+00', 'AttemptsExhausted', 'ab544f16-087b-5d54-a6ed-561e7c46082b', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.835086+00'),
	('e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '0f8cb742-fe9d-4e78-b281-9ec2d316a16b', 1, 'worker:test', NULL, NULL, NULL, 'contacts-1ee0a6cf-b07f-5b09-aed9-21fa707387c6.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.121403+00', '2026-12-26 07:54:14.114166+00', NULL, '1ee0a6cf-b07f-5b09-aed9-21fa707387c6', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.114166+00'),
	('77568187-513a-42c5-9f99-964538414329', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'OutcomeUnknown', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'aa188583-5c7a-40ed-88c3-e6f63ecb4bcd', 1, 'worker:test', NULL, NULL, NULL, 'contacts-a7e7e18e-ffe0-5a1b-84b9-2fc98c3991f3.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.14475+00', '2026-12-26 07:54:14.138622+00', NULL, 'a7e7e18e-ffe0-5a1b-84b9-2fc98c3991f3', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.138622+00'),
	('e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'OutcomeUnknown', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'e50bcfec-d91e-488c-bb96-5bb387be52f2', 1, 'worker:test', NULL, NULL, NULL, 'contacts-7757d319-1e7b-5b16-9423-dfabaf5392ac.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.160043+00', '2026-12-26 07:54:14.154335+00', NULL, '7757d319-1e7b-5b16-9423-dfabaf5392ac', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.154335+00'),
	('b342ad73-5b98-48d6-98ca-943e5ed592b1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '81932ac5-5ad4-4526-87bc-4be8bcbe9a1b', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f8572abf-622f-5b45-ae3f-298fd72cc021.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.266164+00', '2026-12-26 07:54:14.220876+00', 'NotDelivered', 'f8572abf-622f-5b45-ae3f-298fd72cc021', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.220876+00'),
	('6c55c354-bb76-4325-b181-05e9ba471918', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '6918ba2f-66f5-4680-89a6-5056f4079710', 1, 'worker:test', NULL, NULL, NULL, 'contacts-009c684f-4446-50c1-a7de-a531d368f8d6.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.339017+00', '2026-12-26 07:54:14.301614+00', 'NotDelivered', '009c684f-4446-50c1-a7de-a531d368f8d6', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.301615+00'),
	('aceb444e-87fb-4767-a460-6b0d0476c635', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '538a9082-8c27-413f-a86d-de2ef41ba5e3', 1, 'worker:test', NULL, NULL, NULL, 'contacts-614da2fe-1e50-5463-a43c-1a54edf4977f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.413758+00', '2026-12-26 07:54:14.40586+00', NULL, '614da2fe-1e50-5463-a43c-1a54edf4977f', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.40586+00'),
	('22d28cbc-f536-4544-8994-f09fe77eaa50', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'ecfea170-0952-4e72-94c7-330841e9312d', 1, 'worker:test', NULL, NULL, NULL, 'contacts-185f7fd9-f910-520b-9556-ed9238c054b5.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.450329+00', '2026-12-26 07:54:14.444748+00', 'NotDelivered', '185f7fd9-f910-520b-9556-ed9238c054b5', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.444748+00'),
	('13d10819-9f01-461b-81a0-e20a7658ca5f', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Failed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'd376c88b-4df8-4810-be00-09e1fdb618b0', 1, 'worker:test', NULL, NULL, NULL, 'contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.473045+00', '2026-12-26 07:54:14.467609+00', 'NotDelivered', '9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.467609+00'),
	('8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Completed', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '3f87771c-c101-4ecd-9566-8ca34dfa49d8', 1, 'worker:test', NULL, NULL, NULL, 'contacts-9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.502206+00', '2026-12-26 07:54:14.494897+00', NULL, '9e7fc2fe-e31c-5f1a-85f6-eeecb9e84c17', '13d10819-9f01-461b-81a0-e20a7658ca5f', 'user:ann', 'the partner never saw it', NULL, 0, '2026-12-26 07:54:14.494898+00'),
	('3782fafb-10df-41ea-9b38-53eb7527d8bd', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Queued', 1, 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.709366+00', NULL, 'aac62884-8ce1-59fd-94b7-18c17c53ee68', NULL, 'client:crm-5258e6ef', NULL, NULL, 0, '2026-12-26 07:54:14.709366+00'),
	('3106870f-0511-4827-a100-f3da84b69fb1', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Queued', 1, '08d6c086-4731-40f1-8617-74c8a826fc93', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.813171+00', NULL, '9a67721a-010d-5f9e-b293-80a5b7d4672b', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.813171+00'),
	('02ab1c18-1bad-4ce7-b3bc-5514bfed1d14', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Queued', 1, '7dc53bee-c98f-4f71-aa65-d2f512e9783a', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.818451+00', NULL, 'b657f76a-127e-52b8-99c1-99147e2baad9', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 07:54:14.818451+00'),
	('7f18aa55-54ea-48e8-8b52-853fec0aa678', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Canceled', 1, 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, 0, NULL, NULL, NULL, '766a9a97-50fb-416c-9c71-2022ba58ec3b', NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.822667+00', NULL, 'fd56acfc-bc13-549b-85b0-1a80f5cc6140', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.822667+00'),
	('9559d123-e4cf-4876-8dab-6f19f5672f95', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Running', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'f0edeb26-5025-436a-84d4-4860647d1e28', 1, 'worker:test', '2026-12-26 07:54:13.844587+00', NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.603737+00', NULL, 'de1f2dde-8b9b-51cb-b0a0-ebaff65464b0', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.603737+00'),
	('8030b488-5696-406a-a4c5-c17df8233ae4', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Running', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', '40a14224-e172-48d0-be44-fcbda9d42060', 1, 'worker:test', '2026-12-26 07:54:13.844789+00', 'f421ca10-af39-49f2-bb2b-0d5204d0a8cf', NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:13.611358+00', NULL, '7ec86ef2-59b7-532d-9725-e9cf7c4dd857', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:13.611358+00'),
	('2abb2190-4767-4472-a6a1-705a6127fe3f', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Running', 1, 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', '288b7c38-95f2-4b89-9afe-c44612977866', 1, 'worker:test', '2026-12-26 07:54:13.845517+00', NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 07:54:14.831402+00', NULL, '94cd830b-9f4c-5e0d-a32a-70ec60eac713', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.831403+00'),
	('ecaa824c-badf-4ab5-a907-1c4da86be00c', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Delivering', 1, 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'b8a4b0c8-2f33-49e2-8f52-6c2e944d0fce', 1, 'worker:test', '2026-12-26 07:54:13.84483+00', NULL, NULL, 'contacts-6783ba62-987f-5b7a-b726-6f7f79eb0e34.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 07:54:14.101166+00', '2026-12-26 07:54:14.063866+00', NULL, '6783ba62-987f-5b7a-b726-6f7f79eb0e34', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 07:54:14.063867+00');

INSERT INTO public.export_rejections VALUES
	(1, '7dd5a1bc-c433-4d61-9cfd-30bdacfe205b', 1, '["The partner is disabled."]', '2026-12-26 07:54:13.597895+00');

INSERT INTO public.exported_contacts VALUES
	(0, 'dc9ca3c2-1c3a-4f3c-b237-bfca6611ae65', '\x0600000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '3e1f68a9-0c71-43be-b481-c4e048e5d32a', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, 'b852c58d-4340-4b2b-963e-70ecbc7077b0', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');

INSERT INTO public.feed_events VALUES
	(1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, 'contract.Proposed', 'agreed', '2026-12-26 07:54:13.127119+00', NULL),
	(2, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '08d6c086-4731-40f1-8617-74c8a826fc93', NULL, 'contract.Proposed', 'agreed', '2026-12-26 07:54:13.136388+00', NULL),
	(3, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '7dc53bee-c98f-4f71-aa65-d2f512e9783a', NULL, 'contract.Proposed', 'agreed', '2026-12-26 07:54:13.213014+00', NULL),
	(4, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', '5b7184db-c7e5-4fee-bf80-34761d404278', 'export.Completed', NULL, '2026-12-26 07:54:13.406102+00', NULL),
	(5, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '08d6c086-4731-40f1-8617-74c8a826fc93', '2da1247e-4738-4532-b1b7-52f25e6421e7', 'export.Completed', NULL, '2026-12-26 07:54:13.489913+00', NULL),
	(6, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '7dc53bee-c98f-4f71-aa65-d2f512e9783a', '60af9602-d0a5-41ff-a396-c4a3562fe9d4', 'export.Completed', NULL, '2026-12-26 07:54:13.530736+00', NULL),
	(7, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', NULL, 'contract.Proposed', 'agreed', '2026-12-26 07:54:13.560153+00', NULL),
	(8, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', 'export.Canceled', NULL, '2026-12-26 07:54:13.581094+00', NULL),
	(9, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '7dd5a1bc-c433-4d61-9cfd-30bdacfe205b', 'export.Rejected', NULL, '2026-12-26 07:54:13.598457+00', NULL),
	(10, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '64b85be7-5a57-4823-a665-ee4ad933180a', 'export.Stopped', NULL, '2026-12-26 07:54:13.654413+00', NULL),
	(11, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '448218b1-155d-4a51-9b05-d8a1104ba7b6', 'export.Failed', 'BuildFailed', '2026-12-26 07:54:13.670445+00', NULL),
	(12, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', 'export.Stopped', NULL, '2026-12-26 07:54:13.825932+00', NULL),
	(13, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', 'export.Failed', 'AttemptsExhausted', '2026-12-26 07:54:14.053631+00', NULL),
	(14, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', 'export.Completed', NULL, '2026-12-26 07:54:14.129452+00', NULL),
	(15, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '77568187-513a-42c5-9f99-964538414329', 'export.OutcomeUnknown', NULL, '2026-12-26 07:54:14.151421+00', NULL),
	(16, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', 'export.OutcomeUnknown', NULL, '2026-12-26 07:54:14.213065+00', NULL),
	(17, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'b342ad73-5b98-48d6-98ca-943e5ed592b1', 'export.Failed', 'NotDelivered', '2026-12-26 07:54:14.29174+00', NULL),
	(18, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '6c55c354-bb76-4325-b181-05e9ba471918', 'export.OutcomeUnknown', NULL, '2026-12-26 07:54:14.355363+00', NULL),
	(19, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '6c55c354-bb76-4325-b181-05e9ba471918', 'export.Failed', 'NotDelivered', '2026-12-26 07:54:14.396578+00', NULL),
	(20, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'aceb444e-87fb-4767-a460-6b0d0476c635', 'export.OutcomeUnknown', NULL, '2026-12-26 07:54:14.421724+00', NULL),
	(21, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'aceb444e-87fb-4767-a460-6b0d0476c635', 'export.Failed', 'NotDelivered', '2026-12-26 07:54:14.433228+00', NULL),
	(22, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', 'aceb444e-87fb-4767-a460-6b0d0476c635', 'export.Completed', NULL, '2026-12-26 07:54:14.439738+00', NULL),
	(23, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '22d28cbc-f536-4544-8994-f09fe77eaa50', 'export.Completed', NULL, '2026-12-26 07:54:14.45576+00', NULL),
	(24, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '22d28cbc-f536-4544-8994-f09fe77eaa50', 'export.Failed', 'NotDelivered', '2026-12-26 07:54:14.464959+00', NULL),
	(25, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '13d10819-9f01-461b-81a0-e20a7658ca5f', 'export.OutcomeUnknown', NULL, '2026-12-26 07:54:14.478641+00', NULL),
	(26, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '13d10819-9f01-461b-81a0-e20a7658ca5f', 'export.Failed', 'NotDelivered', '2026-12-26 07:54:14.488846+00', NULL),
	(27, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'ef4d1b24-d819-41c1-a998-f17dd1286655', '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', 'export.Completed', NULL, '2026-12-26 07:54:14.508543+00', NULL),
	(28, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', '7f18aa55-54ea-48e8-8b52-853fec0aa678', 'export.Canceled', NULL, '2026-12-26 07:54:14.827325+00', NULL);

INSERT INTO public.file_names VALUES
	(1, '08d6c086-4731-40f1-8617-74c8a826fc93', '2da1247e-4738-4532-b1b7-52f25e6421e7', 'sample-account@127.0.0.1:/', 'delta-{nnn}.csv', 'delta-001.csv', '2026-12-26 07:54:13.413108+00', '', 1, true);

INSERT INTO public.former_identifiers VALUES
	(2, 1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'bob', '{bob@example.org}', '{bob@example.org}', '2026-12-26 07:54:13.550504+00');

INSERT INTO public.list_entries VALUES
	('765888e5-b151-4627-95ca-ec167bedc013', -53039835785322827);

INSERT INTO public.lists VALUES
	('765888e5-b151-4627-95ca-ec167bedc013', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Do not call', 'phone', NULL, 1, 1, '2026-12-26 07:54:12.999438+00');

INSERT INTO public.memberships VALUES
	(1, 1, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a');

INSERT INTO public.outbox VALUES
	('6991bc57-cb4f-400c-afd8-d14f65b8d6bd', 'ExportReady', '5b7184db-c7e5-4fee-bf80-34761d404278', '2026-12-26 07:54:13.221067+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('dc95c19c-d2c0-469c-bce9-00ef991afe59', 'ExportReady', '2da1247e-4738-4532-b1b7-52f25e6421e7', '2026-12-26 07:54:13.413359+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('ba7697af-8b43-4eee-909b-913263c0ce92', 'ExportReady', '60af9602-d0a5-41ff-a396-c4a3562fe9d4', '2026-12-26 07:54:13.495968+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('c8990361-8a33-4711-9ce1-cbc3669e53af', 'ExportReady', '17a7adb0-2c29-4d43-87a5-a0d59833b162', '2026-12-26 07:54:13.563632+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('df62f585-8f6f-4fc6-83bb-2bd5f2a605f2', 'ExportReady', '62b4f8a5-07f6-4b52-ac9d-bc3b6845f0b1', '2026-12-26 07:54:13.569682+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('37bedbcc-0f53-46f3-80f7-9bbb503a39dd', 'ExportReady', '7dd5a1bc-c433-4d61-9cfd-30bdacfe205b', '2026-12-26 07:54:13.593849+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('063e9034-e2d7-4b18-812b-3582efff8856', 'ExportReady', '9559d123-e4cf-4876-8dab-6f19f5672f95', '2026-12-26 07:54:13.604146+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('e04306a3-8db7-46c6-bab5-03053990cacf', 'ExportReady', '8030b488-5696-406a-a4c5-c17df8233ae4', '2026-12-26 07:54:13.61167+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('039f5416-01ee-4f76-981b-c4a3281cb063', 'ExportReady', '64b85be7-5a57-4823-a665-ee4ad933180a', '2026-12-26 07:54:13.633281+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('ec1dc22c-2661-4415-8ea5-aba4da9f2d13', 'ExportReady', '448218b1-155d-4a51-9b05-d8a1104ba7b6', '2026-12-26 07:54:13.664404+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('a0d68199-b1c0-41cd-a851-ae4ee890656b', 'ExportReady', '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '2026-12-26 07:54:13.676353+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('28374aee-c488-4e7d-a334-52d26e1de651', 'ExportReady', '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '2026-12-26 07:54:13.700363+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('76fd3315-9261-4532-b990-ad97c3db9c5f', 'ExportReady', '5af60d3f-71dd-4f96-ab90-2f84f0ebd668', '2026-12-26 07:54:13.763277+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('49d18579-b2d7-483f-83f7-1cde5e5d16d8', 'ExportReady', 'ac29fd0b-a2ce-4e7a-9c37-301a91376bf9', '2026-12-26 07:54:13.774593+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('92e3b503-8789-49a3-8d3c-f1585ac430be', 'ExportReady', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2026-12-26 07:54:13.83539+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('49d5dfd5-29ff-4cb1-b1f9-56ad00a20ab7', 'ExportReady', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2026-12-26 07:54:13.875745+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('673f4487-a697-4279-a1b8-da81498241f6', 'ExportReady', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2026-12-26 07:54:13.919848+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('97467b96-ed24-44fa-b2e4-31d9e227de23', 'ExportReady', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2026-12-26 07:54:13.964741+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('b27626ac-55a5-46f2-b6ee-46c82617837a', 'ExportReady', 'fd381ebc-fe89-494c-89f4-ec7cf9a0e4c0', '2026-12-26 07:54:14.008459+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('8f994e12-ec3c-4217-ade9-5b22b5ff7361', 'ExportReady', 'ecaa824c-badf-4ab5-a907-1c4da86be00c', '2026-12-26 07:54:14.064422+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('9a8c3041-999e-472e-87b7-2f084aaaaab9', 'ExportReady', 'e86d414c-6cf9-4d9e-9a48-2bf8d965aa07', '2026-12-26 07:54:14.114444+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('3c44c871-0ca5-47d8-89f3-e5de8f5db506', 'ExportReady', '77568187-513a-42c5-9f99-964538414329', '2026-12-26 07:54:14.138906+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('558c0b66-5d95-4790-b870-e92888a0c7af', 'ExportReady', 'e6f1c103-6cca-4e0a-9c3f-52a8053d1ccc', '2026-12-26 07:54:14.154606+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('06af883e-c257-4d4b-b221-de174c8c9d7a', 'ExportReady', 'b342ad73-5b98-48d6-98ca-943e5ed592b1', '2026-12-26 07:54:14.221102+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('dc5b9252-ed9c-4fe4-8e54-c02a1c358bff', 'ExportReady', '6c55c354-bb76-4325-b181-05e9ba471918', '2026-12-26 07:54:14.301937+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('d7107b68-e7ca-45f7-9bee-61d45e604fb3', 'ExportReady', 'aceb444e-87fb-4767-a460-6b0d0476c635', '2026-12-26 07:54:14.40618+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('66502357-231e-41fa-8119-f118e48b63d8', 'ExportReady', '22d28cbc-f536-4544-8994-f09fe77eaa50', '2026-12-26 07:54:14.444975+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('7f04f301-c5c8-4774-9d59-02984fa84d43', 'ExportReady', '13d10819-9f01-461b-81a0-e20a7658ca5f', '2026-12-26 07:54:14.467849+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('371f552f-8794-4326-91b9-bdcc84c80207', 'ExportReady', '8944d3f6-09b3-4f46-9e3a-d0cac2f7ed6b', '2026-12-26 07:54:14.495286+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('db3fa322-76b3-4a13-bb18-e7cd7d52df94', 'ExportReady', '3782fafb-10df-41ea-9b38-53eb7527d8bd', '2026-12-26 07:54:14.709627+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('a2bd083e-98bb-4604-a9cc-c08afc1f1a52', 'ExportReady', '3106870f-0511-4827-a100-f3da84b69fb1', '2026-12-26 07:54:14.813487+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('590b6dea-873f-4ae4-8134-1e8dd95c3695', 'ExportReady', '02ab1c18-1bad-4ce7-b3bc-5514bfed1d14', '2026-12-26 07:54:14.818738+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('6b082fc9-7543-4a69-a071-bd1cd111b19e', 'ExportReady', '7f18aa55-54ea-48e8-8b52-853fec0aa678', '2026-12-26 07:54:14.82288+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a'),
	('8fea92f7-97fc-41fb-a17c-b5a0f8af221d', 'ExportReady', '2abb2190-4767-4472-a6a1-705a6127fe3f', '2026-12-26 07:54:14.831644+00', NULL, '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a');

INSERT INTO public.privacy_identifiers VALUES
	(-918568184136440904, '7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', 0, 'email'),
	(-4539117106543019793, '7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', -4539117106543019793, 'id'),
	(-918568184136440904, '7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', -4539117106543019793, 'email');

INSERT INTO public.privacy_links VALUES
	('7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', 5, 'Confirmed', 0, NULL, '2026-12-26 07:54:13.033836+00', '2026-12-26 07:54:13.033837+00', NULL);

INSERT INTO public.privacy_requests VALUES
	('7bc82dce-3f66-41ca-a8a6-e68b14ca5f2e', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'Objection', '', false, 'user:dora', '2026-12-26 07:54:13.030953+00', '2026-12-26 07:54:14.441061+00', '', '2026-12-26 07:54:13.09574+00', '{}', '{}', NULL, '', '', NULL);

INSERT INTO public.schedules VALUES
	('e215b5ad-f913-402f-83b7-ec7d03f8e85a', 'd4a45cbe-8e54-44c0-8f5a-2bfe90649d1e', NULL, '', '{}', '0 0 1 1 *', 'UTC', 9000, '', false, '2026-01-01 00:00:00+00');

INSERT INTO public.selections VALUES
	('23077e6d-2919-5ae1-b646-79c95db27298', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '{"conditions": [{"field": "city", "values": ["Berlin"], "operator": "is", "include_empty": false}], "one_row_per": null, "schema_version": 1}', NULL, 0, 0);

INSERT INTO public.stored_file_chunks VALUES
	('60af9602-d0a5-41ff-a396-c4a3562fe9d4', 0, '\x692ef9dbd75c8080eb7196ea34ad9382651ad5ac39a238f67ad612f32fc0b2839df18012c900831f8ba33684e5bcecd7adc20be933f17994735bfcb85831a371fb898b67eb581055536b1c808bc8502fa70d001cf26d94634633a0bbce90fd0f3976e09390b8f6d21b240445396fcd7a');

INSERT INTO public.stored_files VALUES
	('60af9602-d0a5-41ff-a396-c4a3562fe9d4', '4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', '\x67414141414142724c334b6c38737037572d74546430315458595a4a714b4a5f6f6434783364686a42742d584d5573685354736d75745145385f325163474c566b376a6d3073784741615f4a376c5a724171636f4b466b414e33585541424e386c776866342d4858534862346e725a78793768555739506577792d4d5f51664a534e744550432d77734f346457587937566b755955556a51696c3251456b78734a7749536538716c447066396f724249796b71786d7957674a6446414f39335364344a6e454b46684c756b39', '2200-01-01 00:00:00+00', NULL, NULL);

INSERT INTO public.tenants VALUES
	('4a7de7fe-fe6d-44ce-b96b-e566f1badb9a', 'sample', 'Sample', true, false);

SELECT pg_catalog.setval('public.account_emailaddress_id_seq', 1, false);

SELECT pg_catalog.setval('public.account_emailconfirmation_id_seq', 1, false);

SELECT pg_catalog.setval('public.api_client_tenants_id_seq', 1, true);

SELECT pg_catalog.setval('public.api_clients_id_seq', 1, true);

SELECT pg_catalog.setval('public.audit_entries_id_seq', 3, true);

SELECT pg_catalog.setval('public.auth_group_id_seq', 8, true);

SELECT pg_catalog.setval('public.auth_group_permissions_id_seq', 140, true);

SELECT pg_catalog.setval('public.auth_permission_id_seq', 162, true);

SELECT pg_catalog.setval('public.auth_user_groups_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_user_permissions_id_seq', 1, false);

SELECT pg_catalog.setval('public.bulk_action_items_id_seq', 1, false);

SELECT pg_catalog.setval('public.contact_changes_id_seq', 1, true);

SELECT pg_catalog.setval('public.contact_fields_id_seq', 12, true);

SELECT pg_catalog.setval('public.contacts_id_seq', 5, true);

SELECT pg_catalog.setval('public.contract_drafts_id_seq', 1, true);

SELECT pg_catalog.setval('public.delta_files_id_seq', 1, true);

SELECT pg_catalog.setval('public.dismissals_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_admin_log_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_content_type_id_seq', 75, true);

SELECT pg_catalog.setval('public.django_migrations_id_seq', 39, true);

SELECT pg_catalog.setval('public.export_attempt_events_id_seq', 82, true);

SELECT pg_catalog.setval('public.export_rejections_id_seq', 1, true);

SELECT pg_catalog.setval('public.feed_events_id_seq', 28, true);

SELECT pg_catalog.setval('public.file_names_id_seq', 1, true);

SELECT pg_catalog.setval('public.invitation_roles_id_seq', 1, false);

SELECT pg_catalog.setval('public.invitation_tenants_id_seq', 1, false);

SELECT pg_catalog.setval('public.memberships_id_seq', 1, true);

SELECT pg_catalog.setval('public.mfa_authenticator_id_seq', 1, false);

SELECT pg_catalog.setval('public.refused_events_id_seq', 1, false);

SELECT pg_catalog.setval('public.rewind_releases_id_seq', 1, false);

SELECT pg_catalog.setval('public.schedule_runs_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialaccount_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialapp_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialtoken_id_seq', 1, false);

SELECT pg_catalog.setval('public.subscription_secrets_id_seq', 1, false);

SELECT pg_catalog.setval('public.subscriptions_id_seq', 1, false);

SELECT pg_catalog.setval('public.terms_changes_id_seq', 1, false);

SELECT pg_catalog.setval('public.usersessions_usersession_id_seq', 1, false);

ALTER TABLE ONLY public.account_emailaddress
    ADD CONSTRAINT account_emailaddress_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.account_emailaddress
    ADD CONSTRAINT account_emailaddress_user_id_email_987c8728_uniq UNIQUE (user_id, email);

ALTER TABLE ONLY public.account_emailconfirmation
    ADD CONSTRAINT account_emailconfirmation_key_key UNIQUE (key);

ALTER TABLE ONLY public.account_emailconfirmation
    ADD CONSTRAINT account_emailconfirmation_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.api_client_tenants
    ADD CONSTRAINT api_client_tenants_client_id_tenant_id_e3d02108_uniq UNIQUE (client_id, tenant_id);

ALTER TABLE ONLY public.api_client_tenants
    ADD CONSTRAINT api_client_tenants_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.api_clients
    ADD CONSTRAINT api_clients_name_key UNIQUE (name);

ALTER TABLE ONLY public.api_clients
    ADD CONSTRAINT api_clients_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.api_tokens
    ADD CONSTRAINT api_tokens_pkey PRIMARY KEY (digest);

ALTER TABLE ONLY public.api_tokens
    ADD CONSTRAINT api_tokens_request_id_key UNIQUE (request_id);

ALTER TABLE ONLY public.attempt_progress
    ADD CONSTRAINT attempt_progress_pkey PRIMARY KEY (attempt_id);

ALTER TABLE ONLY public.audit_entries
    ADD CONSTRAINT audit_entries_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_group
    ADD CONSTRAINT auth_group_name_key UNIQUE (name);

ALTER TABLE ONLY public.auth_group_permissions
    ADD CONSTRAINT auth_group_permissions_group_id_permission_id_0cd325b0_uniq UNIQUE (group_id, permission_id);

ALTER TABLE ONLY public.auth_group_permissions
    ADD CONSTRAINT auth_group_permissions_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_group
    ADD CONSTRAINT auth_group_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_permission
    ADD CONSTRAINT auth_permission_content_type_id_codename_01ab375a_uniq UNIQUE (content_type_id, codename);

ALTER TABLE ONLY public.auth_permission
    ADD CONSTRAINT auth_permission_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_user_groups
    ADD CONSTRAINT auth_user_groups_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_user_groups
    ADD CONSTRAINT auth_user_groups_user_id_group_id_94350c0c_uniq UNIQUE (user_id, group_id);

ALTER TABLE ONLY public.auth_user
    ADD CONSTRAINT auth_user_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_user_user_permissions
    ADD CONSTRAINT auth_user_user_permissions_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.auth_user_user_permissions
    ADD CONSTRAINT auth_user_user_permissions_user_id_permission_id_14a6b632_uniq UNIQUE (user_id, permission_id);

ALTER TABLE ONLY public.auth_user
    ADD CONSTRAINT auth_user_username_key UNIQUE (username);

ALTER TABLE ONLY public.authorized_files
    ADD CONSTRAINT authorized_files_pkey PRIMARY KEY (attempt_id);

ALTER TABLE ONLY public.background_jobs
    ADD CONSTRAINT background_jobs_pkey PRIMARY KEY (name);

ALTER TABLE ONLY public.bulk_action_items
    ADD CONSTRAINT bulk_action_items_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.bulk_actions
    ADD CONSTRAINT bulk_actions_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.connection_tests
    ADD CONSTRAINT connection_tests_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.contact_changes
    ADD CONSTRAINT contact_changes_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.contact_fields
    ADD CONSTRAINT contact_fields_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.contact_import_chunks
    ADD CONSTRAINT contact_import_chunks_pkey PRIMARY KEY (contact_import_id, index);

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.contact_stores
    ADD CONSTRAINT contact_stores_pkey PRIMARY KEY (tenant_id);

ALTER TABLE ONLY public.contacts
    ADD CONSTRAINT contacts_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.contract_decisions
    ADD CONSTRAINT contract_decisions_pkey PRIMARY KEY (contract_id);

ALTER TABLE ONLY public.contract_drafts
    ADD CONSTRAINT contract_drafts_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.creation_requests
    ADD CONSTRAINT creation_requests_pkey PRIMARY KEY (job_id);

ALTER TABLE ONLY public.database_identity
    ADD CONSTRAINT database_identity_pkey PRIMARY KEY (installation_id);

ALTER TABLE ONLY public.database_rewinds
    ADD CONSTRAINT database_rewinds_pkey PRIMARY KEY (hold_id);

ALTER TABLE ONLY public.database_syncs
    ADD CONSTRAINT database_syncs_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.delta_files
    ADD CONSTRAINT delta_files_attempt_id_key UNIQUE (attempt_id);

ALTER TABLE ONLY public.delta_files
    ADD CONSTRAINT delta_files_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.delta_rows
    ADD CONSTRAINT delta_rows_pkey PRIMARY KEY (file_id, "position");

ALTER TABLE ONLY public.destination_contracts
    ADD CONSTRAINT destination_contracts_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.destination_secrets
    ADD CONSTRAINT destination_secrets_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.destinations
    ADD CONSTRAINT destinations_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.dismissals
    ADD CONSTRAINT dismissals_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.django_admin_log
    ADD CONSTRAINT django_admin_log_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.django_content_type
    ADD CONSTRAINT django_content_type_app_label_model_76bd3d3b_uniq UNIQUE (app_label, model);

ALTER TABLE ONLY public.django_content_type
    ADD CONSTRAINT django_content_type_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.django_migrations
    ADD CONSTRAINT django_migrations_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.django_session
    ADD CONSTRAINT django_session_pkey PRIMARY KEY (session_key);

ALTER TABLE ONLY public.downloads
    ADD CONSTRAINT downloads_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_attempt_events
    ADD CONSTRAINT export_attempt_events_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_jobs
    ADD CONSTRAINT export_jobs_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_rejections
    ADD CONSTRAINT export_rejections_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.exported_contacts
    ADD CONSTRAINT exported_contacts_pkey PRIMARY KEY (part, attempt_id);

ALTER TABLE ONLY public.feed_events
    ADD CONSTRAINT feed_events_number_key UNIQUE (number);

ALTER TABLE ONLY public.feed_events
    ADD CONSTRAINT feed_events_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.file_names
    ADD CONSTRAINT file_names_job_id_key UNIQUE (job_id);

ALTER TABLE ONLY public.file_names
    ADD CONSTRAINT file_names_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.former_identifiers
    ADD CONSTRAINT former_identifiers_pkey PRIMARY KEY (contact_id, last_revision);

ALTER TABLE ONLY public.holds
    ADD CONSTRAINT holds_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.invitation_roles
    ADD CONSTRAINT invitation_roles_invitation_id_group_id_031c6a6d_uniq UNIQUE (invitation_id, group_id);

ALTER TABLE ONLY public.invitation_roles
    ADD CONSTRAINT invitation_roles_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.invitation_tenants
    ADD CONSTRAINT invitation_tenants_invitation_id_tenant_id_b8ac502c_uniq UNIQUE (invitation_id, tenant_id);

ALTER TABLE ONLY public.invitation_tenants
    ADD CONSTRAINT invitation_tenants_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.invitations
    ADD CONSTRAINT invitations_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.list_entries
    ADD CONSTRAINT list_entries_pkey PRIMARY KEY (list_id, hash);

ALTER TABLE ONLY public.lists
    ADD CONSTRAINT lists_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT memberships_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.mfa_authenticator
    ADD CONSTRAINT mfa_authenticator_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (message_id);

ALTER TABLE ONLY public.overwrite_agreements
    ADD CONSTRAINT overwrite_agreements_pkey PRIMARY KEY (tenant_id, ref);

ALTER TABLE ONLY public.cancellation_requests
    ADD CONSTRAINT pk_cancellation_requests PRIMARY KEY (tenant_id, id);

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT pk_deliveries PRIMARY KEY (tenant_id, delivery_key);

ALTER TABLE ONLY public.privacy_identifiers
    ADD CONSTRAINT privacy_identifiers_pkey PRIMARY KEY (hash, request_id, source);

ALTER TABLE ONLY public.privacy_links
    ADD CONSTRAINT privacy_links_pkey PRIMARY KEY (request_id, contact_id);

ALTER TABLE ONLY public.privacy_notices
    ADD CONSTRAINT privacy_notices_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.privacy_requests
    ADD CONSTRAINT privacy_requests_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.process_heartbeats
    ADD CONSTRAINT process_heartbeats_pkey PRIMARY KEY (process_id);

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.rewind_releases
    ADD CONSTRAINT rewind_releases_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.rewind_scans
    ADD CONSTRAINT rewind_scans_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.schedule_runs
    ADD CONSTRAINT schedule_runs_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.schedules
    ADD CONSTRAINT schedules_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.selections
    ADD CONSTRAINT selections_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.socialaccount_socialaccount
    ADD CONSTRAINT socialaccount_socialaccount_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.socialaccount_socialaccount
    ADD CONSTRAINT socialaccount_socialaccount_provider_uid_fc810c6e_uniq UNIQUE (provider, uid);

ALTER TABLE ONLY public.socialaccount_socialapp
    ADD CONSTRAINT socialaccount_socialapp_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.socialaccount_socialtoken
    ADD CONSTRAINT socialaccount_socialtoken_app_id_account_id_fca4e0ac_uniq UNIQUE (app_id, account_id);

ALTER TABLE ONLY public.socialaccount_socialtoken
    ADD CONSTRAINT socialaccount_socialtoken_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.stored_file_chunks
    ADD CONSTRAINT stored_file_chunks_pkey PRIMARY KEY (file_id, index);

ALTER TABLE ONLY public.stored_files
    ADD CONSTRAINT stored_files_pkey PRIMARY KEY (job_id);

ALTER TABLE ONLY public.subscription_secrets
    ADD CONSTRAINT subscription_secrets_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.subscriptions
    ADD CONSTRAINT subscriptions_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.subscriptions
    ADD CONSTRAINT subscriptions_unsubscribe_key_key UNIQUE (unsubscribe_key);

ALTER TABLE ONLY public.tenants
    ADD CONSTRAINT tenants_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.tenants
    ADD CONSTRAINT tenants_slug_key UNIQUE (slug);

ALTER TABLE ONLY public.terms_changes
    ADD CONSTRAINT terms_changes_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.unconfirmed_accounts
    ADD CONSTRAINT unconfirmed_accounts_pkey PRIMARY KEY (user_id);

ALTER TABLE ONLY public.bulk_action_items
    ADD CONSTRAINT uq_bulk_action_items_job UNIQUE (action_id, job_id);

ALTER TABLE ONLY public.contact_fields
    ADD CONSTRAINT uq_contact_fields_key UNIQUE (tenant_id, key);

ALTER TABLE ONLY public.contact_fields
    ADD CONSTRAINT uq_contact_fields_position UNIQUE (tenant_id, "position");

ALTER TABLE ONLY public.contacts
    ADD CONSTRAINT uq_contacts_id_hash UNIQUE (id_hash, tenant_id);

ALTER TABLE ONLY public.contract_drafts
    ADD CONSTRAINT uq_contract_drafts_author UNIQUE (destination_id, author);

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT uq_deliveries_original UNIQUE (tenant_id, delivery_key, original_job_id);

ALTER TABLE ONLY public.destination_contracts
    ADD CONSTRAINT uq_destination_contracts_author UNIQUE (id, created_by);

ALTER TABLE ONLY public.destination_contracts
    ADD CONSTRAINT uq_destination_contracts_version UNIQUE (destination_id, version);

ALTER TABLE ONLY public.destinations
    ADD CONSTRAINT uq_destinations_tenant_name UNIQUE (tenant_id, name);

ALTER TABLE ONLY public.export_jobs
    ADD CONSTRAINT uq_export_jobs_tenant UNIQUE (tenant_id, id);

ALTER TABLE ONLY public.export_rejections
    ADD CONSTRAINT uq_export_rejections_job_version UNIQUE (job_id, version);

ALTER TABLE ONLY public.file_names
    ADD CONSTRAINT uq_file_names_number UNIQUE (destination_id, period, number);

ALTER TABLE ONLY public.lists
    ADD CONSTRAINT uq_lists_name UNIQUE (tenant_id, name);

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT uq_memberships_user_tenant UNIQUE (user_id, tenant_id);

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT uq_refused_events UNIQUE (subscription_id, event_id);

ALTER TABLE ONLY public.rewind_releases
    ADD CONSTRAINT uq_rewind_releases_job UNIQUE (rewind_id, job_id);

ALTER TABLE ONLY public.rewind_scans
    ADD CONSTRAINT uq_rewind_scans_destination UNIQUE (rewind_id, destination_id);

ALTER TABLE ONLY public.schedule_runs
    ADD CONSTRAINT uq_schedule_runs_due UNIQUE (schedule_id, due_at);

ALTER TABLE ONLY public.terms_changes
    ADD CONSTRAINT uq_terms_changes_job_version UNIQUE (job_id, version);

ALTER TABLE ONLY public.usersessions_usersession
    ADD CONSTRAINT usersessions_usersession_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.usersessions_usersession
    ADD CONSTRAINT usersessions_usersession_session_key_key UNIQUE (session_key);

CREATE INDEX account_emailaddress_email_03be32b2 ON public.account_emailaddress USING btree (email);

CREATE INDEX account_emailaddress_email_03be32b2_like ON public.account_emailaddress USING btree (email varchar_pattern_ops);

CREATE INDEX account_emailaddress_user_id_2c513194 ON public.account_emailaddress USING btree (user_id);

CREATE INDEX account_emailconfirmation_email_address_id_5b7f8c58 ON public.account_emailconfirmation USING btree (email_address_id);

CREATE INDEX account_emailconfirmation_key_f43612bd_like ON public.account_emailconfirmation USING btree (key varchar_pattern_ops);

CREATE INDEX api_client_tenants_client_id_fe61e03d ON public.api_client_tenants USING btree (client_id);

CREATE INDEX api_client_tenants_tenant_id_9894025e ON public.api_client_tenants USING btree (tenant_id);

CREATE INDEX api_clients_name_1dac589d_like ON public.api_clients USING btree (name varchar_pattern_ops);

CREATE INDEX api_tokens_approver_id_fb9f7cdf ON public.api_tokens USING btree (approver_id);

CREATE INDEX api_tokens_client_id_91669094 ON public.api_tokens USING btree (client_id);

CREATE INDEX api_tokens_digest_ae1e312f_like ON public.api_tokens USING btree (digest varchar_pattern_ops);

CREATE INDEX auth_group_name_a6ea08ec_like ON public.auth_group USING btree (name varchar_pattern_ops);

CREATE INDEX auth_group_permissions_group_id_b120cbf9 ON public.auth_group_permissions USING btree (group_id);

CREATE INDEX auth_group_permissions_permission_id_84c5c92e ON public.auth_group_permissions USING btree (permission_id);

CREATE INDEX auth_permission_content_type_id_2f476e4b ON public.auth_permission USING btree (content_type_id);

CREATE INDEX auth_user_groups_group_id_97559544 ON public.auth_user_groups USING btree (group_id);

CREATE INDEX auth_user_groups_user_id_6a12ed8b ON public.auth_user_groups USING btree (user_id);

CREATE INDEX auth_user_user_permissions_permission_id_1fbb5f2c ON public.auth_user_user_permissions USING btree (permission_id);

CREATE INDEX auth_user_user_permissions_user_id_a95ead1b ON public.auth_user_user_permissions USING btree (user_id);

CREATE INDEX auth_user_username_6821ab7c_like ON public.auth_user USING btree (username varchar_pattern_ops);

CREATE INDEX background_jobs_name_15ceafbd_like ON public.background_jobs USING btree (name text_pattern_ops);

CREATE INDEX bulk_action_items_action_id_49ac4a79 ON public.bulk_action_items USING btree (action_id);

CREATE INDEX bulk_actions_user_id_0bbd6b06 ON public.bulk_actions USING btree (user_id);

CREATE INDEX connection_tests_contract_id_1d228dc8 ON public.connection_tests USING btree (contract_id);

CREATE INDEX contact_imports_sync_id_c920abf7 ON public.contact_imports USING btree (sync_id);

CREATE INDEX contact_imports_target_list_id_acc033ab ON public.contact_imports USING btree (target_list_id);

CREATE INDEX database_syncs_tenant_id_5270b990 ON public.database_syncs USING btree (tenant_id);

CREATE INDEX delta_files_destination_id_128d97e3 ON public.delta_files USING btree (destination_id);

CREATE INDEX destination_contracts_destination_id_72e2b430 ON public.destination_contracts USING btree (destination_id);

CREATE INDEX destination_secrets_destination_id_566c7ec6 ON public.destination_secrets USING btree (destination_id);

CREATE INDEX destinations_active_contract_id_9778ba0f ON public.destinations USING btree (active_contract_id);

CREATE INDEX destinations_tenant_id_b6417b64 ON public.destinations USING btree (tenant_id);

CREATE INDEX django_admin_log_content_type_id_c4bce8eb ON public.django_admin_log USING btree (content_type_id);

CREATE INDEX django_admin_log_user_id_c564eba6 ON public.django_admin_log USING btree (user_id);

CREATE INDEX django_session_expire_date_a5c62663 ON public.django_session USING btree (expire_date);

CREATE INDEX django_session_session_key_c0390e0f_like ON public.django_session USING btree (session_key varchar_pattern_ops);

CREATE INDEX downloads_file_id_c2732aa5 ON public.downloads USING btree (file_id);

CREATE INDEX holds_destination_id_eae93da4 ON public.holds USING btree (destination_id);

CREATE INDEX holds_tenant_id_2cbf57fc ON public.holds USING btree (tenant_id);

CREATE INDEX invitation_roles_group_id_268876af ON public.invitation_roles USING btree (group_id);

CREATE INDEX invitation_roles_invitation_id_bf2c3854 ON public.invitation_roles USING btree (invitation_id);

CREATE INDEX invitation_tenants_invitation_id_f3721870 ON public.invitation_tenants USING btree (invitation_id);

CREATE INDEX invitation_tenants_tenant_id_083ba3e4 ON public.invitation_tenants USING btree (tenant_id);

CREATE INDEX invitations_invited_by_id_d46285c5 ON public.invitations USING btree (invited_by_id);

CREATE INDEX ix_export_jobs_lease ON public.export_jobs USING btree (lease_expires_at) WHERE (status = ANY (ARRAY['Running'::text, 'Delivering'::text]));

CREATE INDEX ix_export_jobs_woken ON public.export_jobs USING btree (woken_at) WHERE (status = 'Queued'::text);

CREATE INDEX ix_x_attempt_events_audit ON public.export_attempt_events USING btree (recorded_at) WHERE (observed_by ~~ 'user:%'::text);

CREATE INDEX ix_x_attempt_events_claimed ON public.export_attempt_events USING btree (attempt_id) WHERE (kind = 'Claimed'::text);

CREATE INDEX ix_x_attempt_events_job ON public.export_attempt_events USING btree (job_id, id);

CREATE INDEX ix_x_attempt_events_late ON public.export_attempt_events USING btree (id) WHERE ((kind = 'DeliveryEvidence'::text) AND (NOT public.exports_is_routine_evidence(detail)));

CREATE INDEX ix_x_attempt_events_rare ON public.export_attempt_events USING btree (kind, id) WHERE (kind <> ALL (ARRAY['Claimed'::text, 'DeliveryAuthorized'::text, 'Finished'::text, 'DeliveryEvidence'::text]));

CREATE INDEX ix_x_attempt_events_time ON public.export_attempt_events USING brin (recorded_at) WITH (pages_per_range='32', autosummarize='on');

CREATE INDEX ix_x_audit_entries_target ON public.audit_entries USING btree (target_key);

CREATE INDEX ix_x_audit_entries_time ON public.audit_entries USING btree (recorded_at);

CREATE INDEX ix_x_bulk_actions_unfinished ON public.bulk_actions USING btree (confirmed_at) WHERE ((confirmed_at IS NOT NULL) AND (finished_at IS NULL));

CREATE INDEX ix_x_cancellation_requests_job ON public.cancellation_requests USING btree (job_id, recorded_at);

CREATE INDEX ix_x_cancellation_requests_recent ON public.cancellation_requests USING btree (recorded_at DESC, id DESC, tenant_id);

CREATE INDEX ix_x_connection_tests_open ON public.connection_tests USING btree (requested_at) WHERE (finished_at IS NULL);

CREATE INDEX ix_x_contact_changes ON public.contact_changes USING btree (tenant_id, last_revision);

CREATE INDEX ix_x_contact_imports_holding ON public.contact_imports USING btree (tenant_id) WHERE holds_exports;

CREATE INDEX ix_x_contact_imports_status ON public.contact_imports USING btree (status, is_dismissed);

CREATE INDEX ix_x_contact_imports_tenant ON public.contact_imports USING btree (tenant_id, created_at);

CREATE INDEX ix_x_contacts_identifiers ON public.contacts USING gin (((((email_hashes || phone_hashes) || former_email_hashes) || (name_hash # postal_hash)))) WITH (gin_pending_list_limit='64');

CREATE INDEX ix_x_contacts_invalid ON public.contacts USING btree (tenant_id) WHERE has_invalid;

CREATE INDEX ix_x_contacts_search ON public.contacts USING gin (search_terms);

CREATE INDEX ix_x_creation_requests_web ON public.creation_requests USING hash (web_request_id);

CREATE INDEX ix_x_delta_rows_contact ON public.delta_rows USING btree (contact_id);

CREATE INDEX ix_x_delta_rows_key ON public.delta_rows USING btree (key_hash);

CREATE INDEX ix_x_dismissals_audit ON public.dismissals USING btree (recorded_at);

CREATE INDEX ix_x_dismissals_job ON public.dismissals USING btree (job_id, id DESC);

CREATE INDEX ix_x_export_jobs_attention ON public.export_jobs USING btree (created_at, id, tenant_id) WHERE (status = ANY (ARRAY['Failed'::text, 'OutcomeUnknown'::text]));

CREATE INDEX ix_x_export_jobs_authorized ON public.export_jobs USING btree (destination_id, delivery_authorized_at) WHERE (delivery_authorized_at IS NOT NULL);

CREATE INDEX ix_x_export_jobs_created_by ON public.export_jobs USING btree (created_by, created_at DESC, id DESC, tenant_id);

CREATE INDEX ix_x_export_jobs_dated ON public.export_jobs USING btree (expected_file_name) WHERE (POSITION((delivery_key) IN (expected_file_name)) = 0);

CREATE INDEX ix_x_export_jobs_destination ON public.export_jobs USING btree (destination_id, created_at DESC, id DESC);

CREATE INDEX ix_x_export_jobs_list ON public.export_jobs USING btree (tenant_id, created_at DESC, id DESC);

CREATE INDEX ix_x_export_jobs_recent ON public.export_jobs USING btree (created_at DESC, id DESC);

CREATE INDEX ix_x_export_jobs_replaces ON public.export_jobs USING btree (replaces_job_id) WHERE (replaces_job_id IS NOT NULL);

CREATE INDEX ix_x_export_jobs_running ON public.export_jobs USING btree (destination_id) WHERE (status = ANY (ARRAY['Running'::text, 'Delivering'::text]));

CREATE INDEX ix_x_export_jobs_status ON public.export_jobs USING btree (status, created_at DESC, id DESC, tenant_id);

CREATE INDEX ix_x_export_jobs_unknown ON public.export_jobs USING btree (destination_id, delivery_authorized_at, id) WHERE (status = 'OutcomeUnknown'::text);

CREATE INDEX ix_x_export_jobs_waiting ON public.export_jobs USING btree (destination_id, woken_at) WHERE (status = 'Queued'::text);

CREATE INDEX ix_x_export_rejections_time ON public.export_rejections USING brin (recorded_at) WITH (pages_per_range='32', autosummarize='on');

CREATE INDEX ix_x_exported_contacts_attempt ON public.exported_contacts USING btree (attempt_id);

CREATE INDEX ix_x_feed_events_job ON public.feed_events USING btree (job_id);

CREATE INDEX ix_x_feed_events_new ON public.feed_events USING btree (id) WHERE (number IS NULL);

CREATE INDEX ix_x_feed_events_tenant ON public.feed_events USING btree (tenant_id, number);

CREATE INDEX ix_x_file_names_series ON public.file_names USING btree (location, pattern, period, number);

CREATE INDEX ix_x_former_identifiers ON public.former_identifiers USING btree (tenant_id, last_revision);

CREATE INDEX ix_x_holds_audit_created ON public.holds USING btree (created_at) WHERE (created_by ~~ 'user:%'::text);

CREATE INDEX ix_x_holds_audit_ended ON public.holds USING btree (ended_at) WHERE ((ended_by ~~ 'user:%'::text) OR (ended_by ~~ 'client:%'::text));

CREATE INDEX ix_x_holds_job ON public.holds USING btree (job_id, version) WHERE (job_id IS NOT NULL);

CREATE INDEX ix_x_holds_open ON public.holds USING btree (destination_id, tenant_id, job_id) WHERE (ended_at IS NULL);

CREATE INDEX ix_x_holds_recent ON public.holds USING btree (created_at DESC, id DESC);

CREATE INDEX ix_x_holds_unreleased ON public.holds USING btree (created_at) WHERE (released_at IS NULL);

CREATE INDEX ix_x_outbox_job ON public.outbox USING btree (job_id, created_at);

CREATE INDEX ix_x_outbox_unpublished ON public.outbox USING btree (tenant_id, created_at) WHERE (published_at IS NULL);

CREATE INDEX ix_x_overwrite_agreements_audit ON public.overwrite_agreements USING btree (recorded_at);

CREATE INDEX ix_x_privacy_links_contact ON public.privacy_links USING btree (contact_id);

CREATE INDEX ix_x_privacy_links_undecided ON public.privacy_links USING btree (request_id) WHERE (state = ANY (ARRAY['Linked'::text, 'Possible'::text, 'Former'::text]));

CREATE INDEX ix_x_privacy_notices_open ON public.privacy_notices USING btree (due_at) WHERE (closed_at IS NULL);

CREATE INDEX ix_x_privacy_requests_due ON public.privacy_requests USING btree (process_at) WHERE (process_at IS NOT NULL);

CREATE INDEX ix_x_privacy_requests_stale ON public.privacy_requests USING btree (tenant_id) WHERE is_stale;

CREATE INDEX ix_x_privacy_requests_tenant ON public.privacy_requests USING btree (tenant_id, created_at);

CREATE INDEX ix_x_requests_named ON public.creation_requests USING btree (tenant_id, recorded_at) WHERE (NOT (name = ''::text));

CREATE INDEX ix_x_stored_files ON public.stored_files USING btree (expires_at) WHERE (deleted_at IS NULL);

CREATE INDEX ix_x_terms_changes_audit ON public.terms_changes USING btree (recorded_at);

CREATE INDEX memberships_tenant_id_35f4aa0b ON public.memberships USING btree (tenant_id);

CREATE INDEX memberships_user_id_5a99f855 ON public.memberships USING btree (user_id);

CREATE INDEX mfa_authenticator_user_id_0c3a50c0 ON public.mfa_authenticator USING btree (user_id);

CREATE INDEX overwrite_agreements_destination_id_32b991aa ON public.overwrite_agreements USING btree (destination_id);

CREATE INDEX overwrite_agreements_tenant_id_e17ee120 ON public.overwrite_agreements USING btree (tenant_id);

CREATE INDEX privacy_identifiers_request_id_55182c09 ON public.privacy_identifiers USING btree (request_id);

CREATE INDEX privacy_notices_destination_id_73e59f50 ON public.privacy_notices USING btree (destination_id);

CREATE INDEX privacy_notices_request_id_54aa1f0b ON public.privacy_notices USING btree (request_id);

CREATE INDEX process_heartbeats_process_id_b448179b_like ON public.process_heartbeats USING btree (process_id text_pattern_ops);

CREATE INDEX refused_events_event_id_1565ede3 ON public.refused_events USING btree (event_id);

CREATE INDEX refused_events_subscription_id_9e7d7280 ON public.refused_events USING btree (subscription_id);

CREATE INDEX rewind_scans_destination_id_4837649a ON public.rewind_scans USING btree (destination_id);

CREATE INDEX schedules_destination_id_afa52067 ON public.schedules USING btree (destination_id);

CREATE INDEX schedules_next_run_at_37b4e0be ON public.schedules USING btree (next_run_at);

CREATE INDEX selections_tenant_id_84fab461 ON public.selections USING btree (tenant_id);

CREATE INDEX socialaccount_socialaccount_user_id_8146e70c ON public.socialaccount_socialaccount USING btree (user_id);

CREATE INDEX socialaccount_socialtoken_account_id_951f210e ON public.socialaccount_socialtoken USING btree (account_id);

CREATE INDEX socialaccount_socialtoken_app_id_636a42d7 ON public.socialaccount_socialtoken USING btree (app_id);

CREATE INDEX subscription_secrets_subscription_id_3766c1ed ON public.subscription_secrets USING btree (subscription_id);

CREATE INDEX subscriptions_destination_id_7c8bb4e9 ON public.subscriptions USING btree (destination_id);

CREATE INDEX subscriptions_tenant_id_4275a0ca ON public.subscriptions USING btree (tenant_id);

CREATE INDEX subscriptions_user_id_599297d4 ON public.subscriptions USING btree (user_id);

CREATE INDEX tenants_slug_01bfd60f_like ON public.tenants USING btree (slug varchar_pattern_ops);

CREATE INDEX unconfirmed_accounts_invited_by_id_88e9479a ON public.unconfirmed_accounts USING btree (invited_by_id);

CREATE UNIQUE INDEX unique_authenticator_type ON public.mfa_authenticator USING btree (user_id, type) WHERE ((type)::text = ANY ((ARRAY['totp'::character varying, 'recovery_codes'::character varying])::text[]));

CREATE UNIQUE INDEX unique_primary_email ON public.account_emailaddress USING btree (user_id, "primary") WHERE "primary";

CREATE UNIQUE INDEX unique_verified_email ON public.account_emailaddress USING btree (email) WHERE verified;

CREATE UNIQUE INDEX uq_attempt_transition ON public.export_attempt_events USING btree (job_id, attempt_id, kind) WHERE (kind <> 'DeliveryEvidence'::text);

CREATE UNIQUE INDEX uq_contact_fields_role ON public.contact_fields USING btree (tenant_id, role) WHERE (NOT ((role)::text = ''::text));

CREATE UNIQUE INDEX uq_contacts_tenant_external ON public.contacts USING btree (tenant_id, external_id) INCLUDE (id, row_hash, has_invalid);

CREATE UNIQUE INDEX uq_export_jobs_one_replacement ON public.export_jobs USING btree (tenant_id, replaces_job_id) WHERE ((replaces_job_id IS NOT NULL) AND ((status <> ALL (ARRAY['Canceled'::text, 'Rejected'::text, 'Stopped'::text, 'Failed'::text])) OR (failure_reason = 'OriginalDelivered'::text)));

CREATE UNIQUE INDEX uq_export_jobs_original_key ON public.export_jobs USING btree (tenant_id, delivery_key) WHERE (replaces_job_id IS NULL);

CREATE UNIQUE INDEX uq_feed_events_waiting ON public.feed_events USING btree (job_id) WHERE (kind = 'export.Waiting'::text);

CREATE UNIQUE INDEX uq_file_names_destination ON public.file_names USING btree (destination_id, name) WHERE (number IS NOT NULL);

CREATE UNIQUE INDEX uq_file_names_location ON public.file_names USING btree (location, name) WHERE (number IS NOT NULL);

CREATE UNIQUE INDEX uq_holds_automatic ON public.holds USING btree (destination_id, cause) WHERE ((cause = ANY (ARRAY['Full'::text, 'NewerData'::text, 'Refused'::text, 'Unreachable'::text])) AND (ended_at IS NULL));

CREATE INDEX usersessions_usersession_session_key_fd35de43_like ON public.usersessions_usersession USING btree (session_key varchar_pattern_ops);

CREATE INDEX usersessions_usersession_user_id_af5e0a6d ON public.usersessions_usersession USING btree (user_id);

CREATE STATISTICS public.st_x_export_jobs_failures (mcv) ON status, failure_reason FROM public.export_jobs;

CREATE TRIGGER tg_bulk_actions_wake AFTER UPDATE OF confirmed_at, finished_at ON public.bulk_actions FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_bulk_actions');

CREATE TRIGGER tg_connection_tests_wake AFTER INSERT ON public.connection_tests FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_contact_imports_feed AFTER UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_contact_imports_wake AFTER INSERT OR UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_imports', 'exports.schedule_imports');

CREATE TRIGGER tg_contacts_changes AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_log_changes();

CREATE TRIGGER tg_contacts_identifiers AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_keep_identifiers();

CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON public.contacts FOR EACH ROW WHEN (((old.email_hashes <> new.email_hashes) OR (old.name_hash <> new.name_hash))) EXECUTE FUNCTION public.contacts_follow_person();

CREATE TRIGGER tg_database_rewinds_files AFTER INSERT ON public.database_rewinds FOR EACH ROW EXECUTE FUNCTION public.database_rewinds_delete_files();

CREATE TRIGGER tg_database_rewinds_wake AFTER INSERT ON public.database_rewinds FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_database_syncs_wake AFTER INSERT OR UPDATE OF next_run_at ON public.database_syncs FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.schedule_imports');

CREATE TRIGGER tg_destination_contracts_feed AFTER INSERT ON public.destination_contracts FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_destinations_active BEFORE INSERT OR UPDATE ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.destinations_active_contract();

CREATE TRIGGER tg_destinations_archive AFTER UPDATE OF archived_at ON public.destinations FOR EACH ROW WHEN ((new.archived_at IS DISTINCT FROM old.archived_at)) EXECUTE FUNCTION public.destinations_archive();

CREATE TRIGGER tg_destinations_wake AFTER UPDATE OF wake_requested_at, is_enabled ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.wake_held');

CREATE TRIGGER tg_destinations_wake_poll AFTER UPDATE OF polled_at ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_export_attempt_events_kind BEFORE INSERT ON public.export_attempt_events FOR EACH ROW EXECUTE FUNCTION public.export_attempt_events_kind();

CREATE TRIGGER tg_export_attempt_events_rejection AFTER INSERT ON public.export_attempt_events FOR EACH ROW EXECUTE FUNCTION public.export_attempt_events_rejection();

CREATE TRIGGER tg_export_jobs_creation BEFORE INSERT ON public.export_jobs FOR EACH ROW EXECUTE FUNCTION public.export_jobs_creation();

CREATE CONSTRAINT TRIGGER tg_export_jobs_creation_proof AFTER INSERT ON public.export_jobs DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION public.export_jobs_creation_proof();

CREATE TRIGGER tg_export_jobs_feed AFTER UPDATE OF status ON public.export_jobs FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE CONSTRAINT TRIGGER tg_export_jobs_proof AFTER UPDATE OF status, version, woken_at, stop_request_id ON public.export_jobs DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION public.export_jobs_proof();

CREATE TRIGGER tg_export_jobs_reopen_requests AFTER UPDATE OF failure_reason ON public.export_jobs FOR EACH ROW EXECUTE FUNCTION public.export_jobs_reopen_requests();

CREATE TRIGGER tg_export_jobs_transition BEFORE UPDATE ON public.export_jobs FOR EACH ROW EXECUTE FUNCTION public.export_jobs_transition();

CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON public.feed_events FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.notify');

CREATE TRIGGER tg_holds_feed AFTER INSERT ON public.holds FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_holds_wake AFTER INSERT OR UPDATE OF until, ended_at ON public.holds FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.wake_held');

CREATE TRIGGER tg_outbox_wake AFTER INSERT ON public.outbox FOR EACH ROW EXECUTE FUNCTION public.exports_wake('outbox');

CREATE TRIGGER tg_privacy_notices_wake AFTER INSERT OR UPDATE OF due_at ON public.privacy_notices FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.process_privacy');

CREATE TRIGGER tg_privacy_requests_wake AFTER INSERT OR UPDATE OF process_at ON public.privacy_requests FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.process_privacy');

CREATE TRIGGER tg_refused_events_wake AFTER INSERT OR UPDATE OF due_at ON public.refused_events FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.notify');

CREATE TRIGGER tg_rewind_scans_wake AFTER UPDATE OF started_at ON public.rewind_scans FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_schedule_runs_feed AFTER INSERT ON public.schedule_runs FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_schedules_wake AFTER INSERT OR UPDATE OF next_run_at ON public.schedules FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.start_scheduled');

CREATE TRIGGER tg_subscriptions_wake AFTER UPDATE OF is_active, due_at ON public.subscriptions FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.notify');

ALTER TABLE ONLY public.account_emailaddress
    ADD CONSTRAINT account_emailaddress_user_id_2c513194_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.account_emailconfirmation
    ADD CONSTRAINT account_emailconfirm_email_address_id_5b7f8c58_fk_account_e FOREIGN KEY (email_address_id) REFERENCES public.account_emailaddress(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.api_client_tenants
    ADD CONSTRAINT api_client_tenants_client_id_fe61e03d_fk_api_clients_id FOREIGN KEY (client_id) REFERENCES public.api_clients(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.api_client_tenants
    ADD CONSTRAINT api_client_tenants_tenant_id_9894025e_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.api_tokens
    ADD CONSTRAINT api_tokens_approver_id_fb9f7cdf_fk_auth_user_id FOREIGN KEY (approver_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.api_tokens
    ADD CONSTRAINT api_tokens_client_id_91669094_fk_api_clients_id FOREIGN KEY (client_id) REFERENCES public.api_clients(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_group_permissions
    ADD CONSTRAINT auth_group_permissio_permission_id_84c5c92e_fk_auth_perm FOREIGN KEY (permission_id) REFERENCES public.auth_permission(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_group_permissions
    ADD CONSTRAINT auth_group_permissions_group_id_b120cbf9_fk_auth_group_id FOREIGN KEY (group_id) REFERENCES public.auth_group(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_permission
    ADD CONSTRAINT auth_permission_content_type_id_2f476e4b_fk_django_co FOREIGN KEY (content_type_id) REFERENCES public.django_content_type(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_user_groups
    ADD CONSTRAINT auth_user_groups_group_id_97559544_fk_auth_group_id FOREIGN KEY (group_id) REFERENCES public.auth_group(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_user_groups
    ADD CONSTRAINT auth_user_groups_user_id_6a12ed8b_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_user_user_permissions
    ADD CONSTRAINT auth_user_user_permi_permission_id_1fbb5f2c_fk_auth_perm FOREIGN KEY (permission_id) REFERENCES public.auth_permission(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.auth_user_user_permissions
    ADD CONSTRAINT auth_user_user_permissions_user_id_a95ead1b_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.bulk_action_items
    ADD CONSTRAINT bulk_action_items_action_id_49ac4a79_fk_bulk_actions_id FOREIGN KEY (action_id) REFERENCES public.bulk_actions(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.bulk_actions
    ADD CONSTRAINT bulk_actions_user_id_0bbd6b06_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.connection_tests
    ADD CONSTRAINT connection_tests_contract_id_1d228dc8_fk_destinati FOREIGN KEY (contract_id) REFERENCES public.destination_contracts(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_fields
    ADD CONSTRAINT contact_fields_tenant_id_dd7f9527_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_import_chunks
    ADD CONSTRAINT contact_import_chunk_contact_import_id_b62776f2_fk_contact_i FOREIGN KEY (contact_import_id) REFERENCES public.contact_imports(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_sync_id_c920abf7_fk_database_syncs_id FOREIGN KEY (sync_id) REFERENCES public.database_syncs(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_target_list_id_acc033ab_fk_lists_id FOREIGN KEY (target_list_id) REFERENCES public.lists(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_tenant_id_c245e4bb_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_stores
    ADD CONSTRAINT contact_stores_tenant_id_727f90b1_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contacts
    ADD CONSTRAINT contacts_tenant_id_23e151d7_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contract_decisions
    ADD CONSTRAINT contract_decisions_contract_id_af76cc83_fk_destinati FOREIGN KEY (contract_id) REFERENCES public.destination_contracts(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contract_drafts
    ADD CONSTRAINT contract_drafts_destination_id_c2e24c41_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.database_rewinds
    ADD CONSTRAINT database_rewinds_hold_id_6fa209ae_fk_holds_id FOREIGN KEY (hold_id) REFERENCES public.holds(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.database_syncs
    ADD CONSTRAINT database_syncs_tenant_id_5270b990_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.delta_files
    ADD CONSTRAINT delta_files_destination_id_128d97e3_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.destination_contracts
    ADD CONSTRAINT destination_contract_destination_id_72e2b430_fk_destinati FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.destination_secrets
    ADD CONSTRAINT destination_secrets_destination_id_566c7ec6_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.destinations
    ADD CONSTRAINT destinations_active_contract_id_9778ba0f_fk_destinati FOREIGN KEY (active_contract_id) REFERENCES public.destination_contracts(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.destinations
    ADD CONSTRAINT destinations_tenant_id_b6417b64_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.django_admin_log
    ADD CONSTRAINT django_admin_log_content_type_id_c4bce8eb_fk_django_co FOREIGN KEY (content_type_id) REFERENCES public.django_content_type(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.django_admin_log
    ADD CONSTRAINT django_admin_log_user_id_c564eba6_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.downloads
    ADD CONSTRAINT downloads_file_id_c2732aa5_fk_stored_files_job_id FOREIGN KEY (file_id) REFERENCES public.stored_files(job_id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.export_attempt_events
    ADD CONSTRAINT export_attempt_events_job_id_fkey FOREIGN KEY (job_id) REFERENCES public.export_jobs(id);

ALTER TABLE ONLY public.cancellation_requests
    ADD CONSTRAINT fk_cancellation_requests_job FOREIGN KEY (tenant_id, job_id) REFERENCES public.export_jobs(tenant_id, id);

ALTER TABLE ONLY public.contract_decisions
    ADD CONSTRAINT fk_contract_decisions_author FOREIGN KEY (contract_id, proposed_by) REFERENCES public.destination_contracts(id, created_by);

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT fk_deliveries_original FOREIGN KEY (tenant_id, original_job_id) REFERENCES public.export_jobs(tenant_id, id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.export_jobs
    ADD CONSTRAINT fk_export_jobs_delivery FOREIGN KEY (tenant_id, delivery_key) REFERENCES public.deliveries(tenant_id, delivery_key);

ALTER TABLE ONLY public.export_jobs
    ADD CONSTRAINT fk_export_jobs_replaces FOREIGN KEY (tenant_id, delivery_key, replaces_job_id) REFERENCES public.deliveries(tenant_id, delivery_key, original_job_id);

ALTER TABLE ONLY public.holds
    ADD CONSTRAINT holds_destination_id_eae93da4_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.holds
    ADD CONSTRAINT holds_tenant_id_2cbf57fc_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.invitation_roles
    ADD CONSTRAINT invitation_roles_group_id_268876af_fk_auth_group_id FOREIGN KEY (group_id) REFERENCES public.auth_group(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.invitation_roles
    ADD CONSTRAINT invitation_roles_invitation_id_bf2c3854_fk_invitations_id FOREIGN KEY (invitation_id) REFERENCES public.invitations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.invitation_tenants
    ADD CONSTRAINT invitation_tenants_invitation_id_f3721870_fk_invitations_id FOREIGN KEY (invitation_id) REFERENCES public.invitations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.invitation_tenants
    ADD CONSTRAINT invitation_tenants_tenant_id_083ba3e4_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.invitations
    ADD CONSTRAINT invitations_invited_by_id_d46285c5_fk_auth_user_id FOREIGN KEY (invited_by_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.lists
    ADD CONSTRAINT lists_tenant_id_6601a967_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT memberships_tenant_id_35f4aa0b_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT memberships_user_id_5a99f855_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.mfa_authenticator
    ADD CONSTRAINT mfa_authenticator_user_id_0c3a50c0_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.overwrite_agreements
    ADD CONSTRAINT overwrite_agreements_destination_id_32b991aa_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.overwrite_agreements
    ADD CONSTRAINT overwrite_agreements_tenant_id_e17ee120_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.privacy_identifiers
    ADD CONSTRAINT privacy_identifiers_request_id_55182c09_fk_privacy_requests_id FOREIGN KEY (request_id) REFERENCES public.privacy_requests(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.privacy_links
    ADD CONSTRAINT privacy_links_request_id_457599f7_fk_privacy_requests_id FOREIGN KEY (request_id) REFERENCES public.privacy_requests(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.privacy_notices
    ADD CONSTRAINT privacy_notices_destination_id_73e59f50_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.privacy_notices
    ADD CONSTRAINT privacy_notices_request_id_54aa1f0b_fk_privacy_requests_id FOREIGN KEY (request_id) REFERENCES public.privacy_requests(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.privacy_requests
    ADD CONSTRAINT privacy_requests_tenant_id_e32856f5_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT refused_events_event_id_1565ede3_fk_feed_events_id FOREIGN KEY (event_id) REFERENCES public.feed_events(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT refused_events_subscription_id_9e7d7280_fk_subscriptions_id FOREIGN KEY (subscription_id) REFERENCES public.subscriptions(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.rewind_releases
    ADD CONSTRAINT rewind_releases_rewind_id_abee342f_fk_database_rewinds_hold_id FOREIGN KEY (rewind_id) REFERENCES public.database_rewinds(hold_id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.rewind_scans
    ADD CONSTRAINT rewind_scans_destination_id_4837649a_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.rewind_scans
    ADD CONSTRAINT rewind_scans_rewind_id_7450e20b_fk_database_rewinds_hold_id FOREIGN KEY (rewind_id) REFERENCES public.database_rewinds(hold_id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.schedule_runs
    ADD CONSTRAINT schedule_runs_schedule_id_584c816c_fk_schedules_id FOREIGN KEY (schedule_id) REFERENCES public.schedules(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.schedules
    ADD CONSTRAINT schedules_destination_id_afa52067_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.selections
    ADD CONSTRAINT selections_tenant_id_84fab461_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.socialaccount_socialtoken
    ADD CONSTRAINT socialaccount_social_account_id_951f210e_fk_socialacc FOREIGN KEY (account_id) REFERENCES public.socialaccount_socialaccount(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.socialaccount_socialtoken
    ADD CONSTRAINT socialaccount_social_app_id_636a42d7_fk_socialacc FOREIGN KEY (app_id) REFERENCES public.socialaccount_socialapp(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.socialaccount_socialaccount
    ADD CONSTRAINT socialaccount_socialaccount_user_id_8146e70c_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.stored_file_chunks
    ADD CONSTRAINT stored_file_chunks_file_id_f1184f45_fk_stored_files_job_id FOREIGN KEY (file_id) REFERENCES public.stored_files(job_id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.subscription_secrets
    ADD CONSTRAINT subscription_secrets_subscription_id_3766c1ed_fk_subscript FOREIGN KEY (subscription_id) REFERENCES public.subscriptions(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.subscriptions
    ADD CONSTRAINT subscriptions_destination_id_7c8bb4e9_fk_destinations_id FOREIGN KEY (destination_id) REFERENCES public.destinations(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.subscriptions
    ADD CONSTRAINT subscriptions_tenant_id_4275a0ca_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.subscriptions
    ADD CONSTRAINT subscriptions_user_id_599297d4_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.unconfirmed_accounts
    ADD CONSTRAINT unconfirmed_accounts_invited_by_id_88e9479a_fk_auth_user_id FOREIGN KEY (invited_by_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.unconfirmed_accounts
    ADD CONSTRAINT unconfirmed_accounts_user_id_cb0dd1ac_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.usersessions_usersession
    ADD CONSTRAINT usersessions_usersession_user_id_af5e0a6d_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE public.background_jobs ENABLE ROW LEVEL SECURITY;

ALTER TABLE public.file_names ENABLE ROW LEVEL SECURITY;

CREATE POLICY file_names_consume ON public.file_names FOR UPDATE USING ((NOT is_consumed)) WITH CHECK (is_consumed);

CREATE POLICY file_names_read ON public.file_names FOR SELECT USING (true);

CREATE POLICY file_names_release ON public.file_names FOR DELETE USING ((NOT is_consumed));

CREATE POLICY file_names_reserve ON public.file_names FOR INSERT WITH CHECK (true);

CREATE POLICY heartbeats_delete ON public.process_heartbeats FOR DELETE USING ((CURRENT_USER = 'exports_worker'::name));

CREATE POLICY heartbeats_insert ON public.process_heartbeats FOR INSERT WITH CHECK ((role = CURRENT_USER));

CREATE POLICY heartbeats_read ON public.process_heartbeats FOR SELECT USING (true);

CREATE POLICY heartbeats_update ON public.process_heartbeats FOR UPDATE USING ((role = CURRENT_USER));

CREATE POLICY jobs_read ON public.background_jobs FOR SELECT USING (true);

CREATE POLICY jobs_write ON public.background_jobs USING ((role = CURRENT_USER));

ALTER TABLE public.process_heartbeats ENABLE ROW LEVEL SECURITY;
