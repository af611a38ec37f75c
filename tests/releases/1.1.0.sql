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
    -- A field's new role changes the hashes, but no value. A tombstone of release 1.0 has no standardized hashes.
    IF coalesce(OLD.full_name_hash <> NEW.full_name_hash, OLD.name_hash <> NEW.name_hash)
       AND OLD.updated_at <> NEW.updated_at
       AND coalesce(OLD.address_hash = NEW.address_hash, OLD.postal_hash = NEW.postal_hash) IS NOT TRUE THEN
        IF NOT EXISTS (
            SELECT FROM unnest(OLD.email_hashes || OLD.phone_hashes) kept (hash)
            WHERE kept.hash = ANY (NEW.email_hashes || NEW.phone_hashes)
              AND (SELECT count(DISTINCT holder) < 10 FROM (
                       SELECT coalesce(full_name_hash, id) AS holder FROM public.contacts
                       WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash) || (full_name_hash # address_hash) || near_hashes) @> ARRAY[kept.hash]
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
    schedules jsonb,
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
    LATERAL (SELECT count(DISTINCT coalesce(full_name_hash, id))
                        FILTER (WHERE external_id IS NOT NULL AND given.hash <> ALL (former_email_hashes)) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR given.hash <> ALL (former_email_hashes)) AS numbers
             FROM public.contacts
             WHERE (email_hashes || phone_hashes || former_email_hashes || (name_hash # postal_hash) || (full_name_hash # address_hash) || near_hashes) @> ARRAY[given.hash]) holders
$$;

CREATE FUNCTION public.exports_forget_deleted_contacts() RETURNS void
    LANGUAGE sql
    AS $$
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
    released_at timestamp with time zone,
    manual_reason text DEFAULT ''::text NOT NULL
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
        WHERE is_direct
           OR role IN ('given_name', 'family_name', 'full_name', 'street', 'house_number', 'address_line_2', 'postal_code', 'city')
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

CREATE FUNCTION public.exports_is_subscribed(tenant uuid, kind text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.subscriptions s WHERE s.tenant_id = tenant AND s.is_active AND s.kinds ? kind);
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

CREATE FUNCTION public.exports_remove_expired() RETURNS TABLE(lists bigint, evidence bigint)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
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

CREATE FUNCTION public.exports_retention_obstacle() RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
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
    used_at timestamp with time zone,
    issued_by_id integer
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
    target_list_id uuid,
    as_of timestamp with time zone,
    stalls_at timestamp with time zone,
    file_name text DEFAULT ''::text NOT NULL,
    file_version text DEFAULT ''::text NOT NULL,
    files_left integer DEFAULT 0 NOT NULL
);

CREATE TABLE public.contact_stores (
    tenant_id uuid NOT NULL,
    ciphertext bytea NOT NULL,
    revision bigint DEFAULT 0 NOT NULL,
    imported_at timestamp with time zone,
    has_legacy_hashes boolean DEFAULT true NOT NULL,
    hashed_revision bigint DEFAULT 0,
    CONSTRAINT ck_contacts_hashed CHECK ((hashed_revision = revision))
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
    deleted_at timestamp with time zone,
    address_hash bigint,
    building_hash bigint,
    family_name_hash bigint,
    full_name_hash bigint,
    mailbox_hash bigint,
    near_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    near_phone_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL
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
    location jsonb DEFAULT '{}'::jsonb NOT NULL,
    pattern text DEFAULT ''::text NOT NULL,
    stale_after_hours integer DEFAULT 0 NOT NULL,
    target text DEFAULT 'contacts'::text NOT NULL,
    target_list_id uuid,
    CONSTRAINT database_syncs_port_check CHECK ((port >= 0)),
    CONSTRAINT database_syncs_stale_after_hours_check CHECK ((stale_after_hours >= 0))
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
    hash bigint NOT NULL,
    is_variant boolean DEFAULT false NOT NULL
);

CREATE TABLE public.list_matches (
    list_id uuid NOT NULL,
    contact_id bigint NOT NULL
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
    has_unstandardized_entries boolean DEFAULT false NOT NULL,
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
    tenant_id uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL,
    destination_id uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL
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
    lifted_at timestamp with time zone,
    received_on date DEFAULT (clock_timestamp())::date NOT NULL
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
    is_default boolean DEFAULT false NOT NULL,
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
	(1, 1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368');

INSERT INTO public.api_clients VALUES
	(1, 'crm-ae970749', '["create", "view", "cancel", "terms", "replace", "privacy", "import", "read_contacts", "write_contacts", "partners"]', true);

INSERT INTO public.api_tokens VALUES
	('e9c572ed360b9caf82e7582d63d652352907cdfa81c712f4ff707f3fd2473c8d', '5090c7ad', 1, NULL, 'da857931-f60f-47ef-b117-9bcde3c0f529', '2026-12-26 23:23:27.637444+00', '2026-12-27 23:23:27.630271+00', '2026-12-26 23:23:27.81315+00', NULL);

INSERT INTO public.audit_entries VALUES
	(1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:carl', 'Created list', 'exports.identifierlist:c2833f4b-3770-4d9b-8210-bcbef5be558a', 'Do not call', 'Phone number. No maximum age.', '2026-12-26 23:23:26.293525+00'),
	(2, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:carl', 'Added to list', 'exports.identifierlist:c2833f4b-3770-4d9b-8210-bcbef5be558a', 'Do not call', 'Version 1: 1 added, 0 removed. Import fd3debaa.', '2026-12-26 23:23:26.358565+00'),
	(3, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:dora', 'Recorded privacy request', 'exports.privacyrequest:623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', 'Objection 623cbc25', '', '2026-12-26 23:23:26.414623+00');

INSERT INTO public.auth_group VALUES
	(1, 'Export viewers'),
	(2, 'Export auditors'),
	(3, 'Export operators'),
	(4, 'Downloaders'),
	(5, 'Export replacement approvers'),
	(6, 'Reconciliation staff'),
	(7, 'Privacy officers'),
	(8, 'Contact managers'),
	(9, 'Export administrators');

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
	(19, 2, 8),
	(20, 2, 106),
	(21, 2, 43),
	(22, 2, 12),
	(23, 2, 72),
	(24, 2, 110),
	(25, 2, 92),
	(26, 2, 16),
	(27, 2, 49),
	(28, 2, 24),
	(29, 2, 60),
	(30, 3, 64),
	(31, 3, 34),
	(32, 3, 68),
	(33, 3, 4),
	(34, 3, 40),
	(35, 3, 72),
	(36, 3, 43),
	(37, 3, 110),
	(38, 3, 92),
	(39, 3, 16),
	(40, 3, 48),
	(41, 3, 50),
	(42, 3, 51),
	(43, 3, 49),
	(44, 3, 55),
	(45, 3, 24),
	(46, 3, 60),
	(47, 3, 93),
	(48, 4, 64),
	(49, 4, 34),
	(50, 4, 68),
	(51, 4, 4),
	(52, 4, 39),
	(53, 4, 40),
	(54, 4, 72),
	(55, 4, 43),
	(56, 4, 110),
	(57, 4, 92),
	(58, 4, 16),
	(59, 4, 48),
	(60, 4, 50),
	(61, 4, 49),
	(62, 4, 24),
	(63, 4, 56),
	(64, 4, 60),
	(65, 5, 64),
	(66, 5, 34),
	(67, 5, 68),
	(68, 5, 4),
	(69, 5, 40),
	(70, 5, 72),
	(71, 5, 43),
	(72, 5, 110),
	(73, 5, 92),
	(74, 5, 16),
	(75, 5, 49),
	(76, 5, 52),
	(77, 5, 24),
	(78, 5, 60),
	(79, 6, 64),
	(80, 6, 34),
	(81, 6, 68),
	(82, 6, 4),
	(83, 6, 40),
	(84, 6, 72),
	(85, 6, 43),
	(86, 6, 110),
	(87, 6, 92),
	(88, 6, 16),
	(89, 6, 49),
	(90, 6, 53),
	(91, 6, 54),
	(92, 6, 24),
	(93, 6, 60),
	(94, 7, 64),
	(95, 7, 34),
	(96, 7, 68),
	(97, 7, 4),
	(98, 7, 39),
	(99, 7, 40),
	(100, 7, 72);
INSERT INTO public.auth_group_permissions VALUES
	(101, 7, 43),
	(102, 7, 45),
	(103, 7, 46),
	(104, 7, 92),
	(105, 7, 16),
	(106, 7, 49),
	(107, 7, 47),
	(108, 7, 110),
	(109, 7, 24),
	(110, 7, 60),
	(111, 8, 64),
	(112, 8, 34),
	(113, 8, 35),
	(114, 8, 68),
	(115, 8, 4),
	(116, 8, 39),
	(117, 8, 40),
	(118, 8, 41),
	(119, 8, 42),
	(120, 8, 43),
	(121, 8, 44),
	(122, 8, 72),
	(123, 8, 110),
	(124, 8, 92),
	(125, 8, 16),
	(126, 8, 49),
	(127, 8, 24),
	(128, 8, 60),
	(129, 9, 4),
	(130, 9, 5),
	(131, 9, 7),
	(132, 9, 8),
	(133, 9, 9),
	(134, 9, 10),
	(135, 9, 12),
	(136, 9, 13),
	(137, 9, 14),
	(138, 9, 16),
	(139, 9, 21),
	(140, 9, 24),
	(141, 9, 25),
	(142, 9, 34),
	(143, 9, 40),
	(144, 9, 43),
	(145, 9, 49),
	(146, 9, 60),
	(147, 9, 64),
	(148, 9, 68),
	(149, 9, 72),
	(150, 9, 89),
	(151, 9, 90),
	(152, 9, 92),
	(153, 9, 106),
	(154, 9, 107),
	(155, 9, 108),
	(156, 9, 110);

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
	(111, 'Can add permission', 64, 'add_permission'),
	(112, 'Can change permission', 64, 'change_permission'),
	(113, 'Can delete permission', 64, 'delete_permission'),
	(114, 'Can view permission', 64, 'view_permission'),
	(115, 'Can add group', 65, 'add_group'),
	(116, 'Can change group', 65, 'change_group'),
	(117, 'Can delete group', 65, 'delete_group'),
	(118, 'Can view group', 65, 'view_group'),
	(119, 'Can add user', 66, 'add_user'),
	(120, 'Can change user', 66, 'change_user'),
	(121, 'Can delete user', 66, 'delete_user'),
	(122, 'Can view user', 66, 'view_user'),
	(123, 'Can add log entry', 67, 'add_logentry'),
	(124, 'Can change log entry', 67, 'change_logentry'),
	(125, 'Can delete log entry', 67, 'delete_logentry'),
	(126, 'Can view log entry', 67, 'view_logentry'),
	(127, 'Can add content type', 68, 'add_contenttype'),
	(128, 'Can change content type', 68, 'change_contenttype'),
	(129, 'Can delete content type', 68, 'delete_contenttype'),
	(130, 'Can view content type', 68, 'view_contenttype'),
	(131, 'Can add session', 69, 'add_session'),
	(132, 'Can change session', 69, 'change_session'),
	(133, 'Can delete session', 69, 'delete_session'),
	(134, 'Can view session', 69, 'view_session'),
	(135, 'Can add email address', 70, 'add_emailaddress'),
	(136, 'Can change email address', 70, 'change_emailaddress'),
	(137, 'Can delete email address', 70, 'delete_emailaddress'),
	(138, 'Can view email address', 70, 'view_emailaddress'),
	(139, 'Can add email confirmation', 71, 'add_emailconfirmation'),
	(140, 'Can change email confirmation', 71, 'change_emailconfirmation'),
	(141, 'Can delete email confirmation', 71, 'delete_emailconfirmation'),
	(142, 'Can view email confirmation', 71, 'view_emailconfirmation'),
	(143, 'Can add authenticator', 72, 'add_authenticator'),
	(144, 'Can change authenticator', 72, 'change_authenticator'),
	(145, 'Can delete authenticator', 72, 'delete_authenticator'),
	(146, 'Can view authenticator', 72, 'view_authenticator'),
	(147, 'Can add user session', 73, 'add_usersession'),
	(148, 'Can change user session', 73, 'change_usersession'),
	(149, 'Can delete user session', 73, 'delete_usersession'),
	(150, 'Can view user session', 73, 'view_usersession'),
	(151, 'Can add social account', 74, 'add_socialaccount'),
	(152, 'Can change social account', 74, 'change_socialaccount'),
	(153, 'Can delete social account', 74, 'delete_socialaccount'),
	(154, 'Can view social account', 74, 'view_socialaccount'),
	(155, 'Can add social application', 75, 'add_socialapp'),
	(156, 'Can change social application', 75, 'change_socialapp'),
	(157, 'Can delete social application', 75, 'delete_socialapp'),
	(158, 'Can view social application', 75, 'view_socialapp'),
	(159, 'Can add social application token', 76, 'add_socialtoken'),
	(160, 'Can change social application token', 76, 'change_socialtoken'),
	(161, 'Can delete social application token', 76, 'delete_socialtoken'),
	(162, 'Can view social application token', 76, 'view_socialtoken');

INSERT INTO public.auth_user VALUES
	(1, 'md5$3A6ABxZUMLGPGB5lG9fzk9$a000d59000faa67a7fb5f8404acb93be', NULL, false, 'olga', '', '', '', true, true, '2026-12-26 23:23:26.036282+00');

INSERT INTO public.auth_user_groups VALUES
	(1, 1, 4);

INSERT INTO public.authorized_files VALUES
	('697b013a-822f-4199-bc5f-afdf3b5165b0', 'c309a401-9595-4ee2-bb1a-c5866e48de53', 2, 1, '{"cut": {}, "added": null, "lists": [{"id": "c2833f4b-3770-4d9b-8210-bcbef5be558a", "name": "Do not call", "version": 1, "filled_at": "2026-12-26T23:23:26.357389Z", "max_age_days": null}], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 2, "empty_keys": 0, "exclusions": [{"step": "contract_condition", "count": 1, "label": "Country", "invalid": 0}, {"step": "contract_condition", "count": 1, "label": "On Do not call", "invalid": 0}, {"step": "privacy_requests", "count": 1, "label": "Privacy requests", "invalid": 0}], "imported_at": "2026-12-26T23:23:26.265426Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('2931ecb8-ff72-4ae5-a41d-7e1106f821c5', '1cff3f89-35e4-4741-80e1-7702727494e0', 4, 1, '{"cut": {}, "added": 4, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "label": "Privacy requests", "invalid": 0}], "imported_at": "2026-12-26T23:23:26.265426Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('720295da-98cb-47dc-962a-d1e40064ab66', 'be4bb42b-3539-4617-8810-07ad48a6311b', 4, 1, '{"cut": {}, "added": null, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "label": "Privacy requests", "invalid": 0}], "imported_at": "2026-12-26T23:23:26.265426Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('f4f82b99-ee65-4a36-9291-7291a125ac12', '22772043-2d25-41e0-91b0-91daf9571726', 1, 0, '{}'),
	('478f8dbc-363f-4906-87b2-0f44a1c5bbcf', '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', 1, 0, '{}'),
	('d31f2188-55a0-4e85-81ef-42f72e24a370', '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 1, 0, '{}'),
	('b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 1, 0, '{}'),
	('13fc39ac-764b-48e8-8c63-1928f18bafb3', 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', 1, 0, '{}'),
	('04122f5c-1005-450c-ac08-d22bc20c298d', '9b69424d-551e-4c56-bf16-2a7a14e992ce', 1, 0, '{}'),
	('ac3f0ef1-e08c-4580-af4c-7f9012dd4435', '8628150f-a78d-450b-8ba1-58cfa6b7091f', 1, 0, '{}'),
	('c6feb8ec-9587-423a-95e4-186881c8d308', '644a96a4-7499-4578-b902-342662b4f961', 1, 0, '{}'),
	('706d1292-a737-4fcd-8328-88de269cd456', '7666df57-15f9-4661-9a7b-81eb90d9709d', 1, 0, '{}'),
	('2e33ade6-dc6f-4c07-bc64-cef0de69c587', 'b621593d-8bce-4fa8-9b9f-62b2229ed163', 1, 0, '{}');

INSERT INTO public.cancellation_requests VALUES
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'b7f10bd2-839c-4a08-bf69-8d1274d2baba', '71110948-b7fa-440c-b66a-c4fe1d0b7b2c', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2026-12-26 23:23:26.86888+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '76f4adda-fb3f-41ec-9b76-ddf771f86ec2', '71110948-b7fa-440c-b66a-c4fe1d0b7b2c', 'user:ann', 'wrong list', 'AlreadyCanceled', 'Canceled', NULL, 0, NULL, '2026-12-26 23:23:26.874358+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '445a6c36-8e35-4451-b46b-fe683b086972', '0cc2fb09-b585-4e9c-8d25-5ae23659678c', 'user:ann', 'wrong list', 'StopRequested', 'Running', '95e74a96-1715-4583-905a-508b663991d7', 1, NULL, '2026-12-26 23:23:26.902963+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '54ceb53a-cf50-48e0-bd96-35e4846b05b4', '0cc2fb09-b585-4e9c-8d25-5ae23659678c', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '95e74a96-1715-4583-905a-508b663991d7', 1, NULL, '2026-12-26 23:23:26.907097+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '8683d39a-9315-420e-9a1c-cba4e32d8e24', 'ac5894f7-62d8-4d05-a609-09a31cde9e05', 'user:ann', 'wrong list', 'StopRequested', 'Running', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 1, NULL, '2026-12-26 23:23:26.921286+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'd240c2ba-221b-4950-951c-c21f4bfea9ac', 'ac5894f7-62d8-4d05-a609-09a31cde9e05', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 1, NULL, '2026-12-26 23:23:26.925068+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '809748f0-7d2d-4658-a375-12e515437a4b', 'ac5894f7-62d8-4d05-a609-09a31cde9e05', 'user:ann', 'wrong list', 'AlreadyEnded', 'Stopped', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 1, NULL, '2026-12-26 23:23:26.93384+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '8e65222e-ea15-4f67-8086-e3ad96b14674', '051b527e-6230-4b13-98d4-0007e504d3d8', 'user:ann', 'wrong list', 'StopRequested', 'Running', '7716c8fa-8a80-44c1-b203-e2c35706636a', 1, NULL, '2026-12-26 23:23:27.045692+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '9dd8a3b0-184b-46ed-8207-3386d0c32d0f', '051b527e-6230-4b13-98d4-0007e504d3d8', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '7716c8fa-8a80-44c1-b203-e2c35706636a', 1, NULL, '2026-12-26 23:23:27.049984+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'f2fbc06e-39cf-4a75-99bc-0f465824db21', '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', 'user:ann', 'wrong list', 'TooLate', 'Completed', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 1, '2026-12-26 23:23:27.269837+00', '2026-12-26 23:23:27.284232+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '672cbc1f-c426-4120-9376-856da2a66497', '644a96a4-7499-4578-b902-342662b4f961', 'user:ann', 'wrong list', 'TooLate', 'Completed', 'c6feb8ec-9587-423a-95e4-186881c8d308', 1, '2026-12-26 23:23:27.551707+00', '2026-12-26 23:23:27.563995+00'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '002505db-1186-4dac-a12d-12d9d3d65dc2', '6595d798-d4c7-4f82-8aa6-d0dc01ead63e', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2026-12-26 23:23:27.92428+00');

INSERT INTO public.contact_changes VALUES
	(1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 1, false, '{2}', '2026-12-26 23:23:26.832109+00');

INSERT INTO public.contact_fields VALUES
	(1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'email', 'Email', 'email', '', '', 1),
	(2, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'given_name', 'Given name', 'text', '', 'given_name', 2),
	(3, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'family_name', 'Family name', 'text', '', 'family_name', 3),
	(4, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'phone', 'Phone', 'phone', '', '', 4),
	(5, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'company', 'Company', 'text', '', 'company', 5),
	(6, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'country', 'Country', 'country', '', '', 6),
	(7, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'notes', 'Notes', 'text', '', '', 7),
	(8, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'street', 'Street', 'text', '', 'street', 8),
	(9, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'postal_code', 'Postal code', 'text', '', 'postal_code', 9),
	(10, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'city', 'City', 'text', '', 'city', 10),
	(11, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'region', 'State or region', 'text', '', 'region', 11),
	(12, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'birthday', 'Birthday', 'date', '', '', 12);

INSERT INTO public.contact_imports VALUES
	('ca3b6f9f-d348-47ab-9285-5d370d5ef02b', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 1, "decimal_separator": ""}', '328db0cf80a4f835ccec2e8358c94c5357391bb82b7d1ecad162bcc4d93100d9', NULL, '[]', false, 5, 0, 0, 0, 0, 0, 0, '[]', '[]', '[{"field": "email", "changed": 0, "emptied": 0, "headers": ["email"], "invalid": 0, "invalid_lines": []}, {"field": "phone", "changed": 0, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "country", "changed": 0, "emptied": 0, "headers": ["country"], "invalid": 0, "invalid_lines": []}, {"field": "city", "changed": 0, "emptied": 0, "headers": ["city"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', '80fcb8cd767fea43', '', '21a620ca-5b40-4738-8e1f-fe46569deef6', '2026-12-26 23:24:26.068527+00', 0, false, 0, 100, 'command:import_contacts', '2026-12-26 23:23:26.068528+00', '2026-12-26 23:23:26.068528+00', NULL, '', '2026-12-26 23:23:26.25982+00', false, DEFAULT, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', NULL, NULL, NULL, NULL, '', '', 0),
	('fd3debaa-9ccc-47b4-a20e-2b48d26b22c7', 'command', 'list', '', 'merge', 'Completed', '{"columns": {"phone": "phone"}, "schema_version": 1, "default_country": "DE"}', 'c30d29382f6c7a8b70897da435a3026e0a1c79a2d1dda66f810758df74c48733', NULL, '[]', false, 1, 0, 0, 0, 0, 0, 0, '[]', '["Phone numbers without a country code were read as numbers of DE.", "With this import, the list matches 1 of your contacts."]', '[]', '[]', 'UTF-8, comma', '[]', '5f08f719ff057058', '', 'b1f5d92b-981c-4be3-ba68-7a4eecbbaedf', '2026-12-26 23:24:26.29804+00', 0, false, 0, 100, 'user:carl', '2026-12-26 23:23:26.298041+00', '2026-12-26 23:23:26.298041+00', NULL, '', '2026-12-26 23:23:26.351916+00', false, DEFAULT, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', NULL, 'c2833f4b-3770-4d9b-8210-bcbef5be558a', NULL, NULL, '', '', 0);

INSERT INTO public.contact_stores VALUES
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '\x67414141414142724d4578756673656f6447564857454d6f76567a75766f435a5f34474e62474b7539625a71517246317441735f33356e776b4349426b3551396b6868765f79686f44576e3336433577353653684b71714c586735633153664b593941446f76426d412d31395247435a787144724a39786b55516f467a38794445684369357355344f4276344d643050424330442d4c7a6a6177343651503675364d724f35366165536e3872474538705736625774544a5734713637436a4b75506877317030443045666457', 2, '2026-12-26 23:23:26.265426+00', false, 2);

INSERT INTO public.contacts VALUES
	(1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'ann', 871021507271361101, '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-875071968663721094}', '{}', NULL, NULL, '{}', 0, '''ann@example.org''', '\x06a6494e81cc7873', '2026-12-26 23:23:26.236428+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}'),
	(3, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'cy', 3949462467820376058, '{cy@example.org,NULL,NULL,"+49 30 1234567",NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{cy@example.org,NULL,NULL,+49301234567,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-5546746001676637904}', '{7710083010850686817}', NULL, NULL, '{}', 0, '''49301234567'' ''cy@example.org''', '\x0397d7b878b0b26f', '2026-12-26 23:23:26.237656+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}'),
	(4, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'dee', -1077385465348201202, '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,Berlin,NULL,NULL}', '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{3721301247423205055}', '{}', NULL, NULL, '{}', 0, '''dee@example.org''', '\x03a5d654bbf44c52', '2026-12-26 23:23:26.237667+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}'),
	(5, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'eve', 1722942354793494919, '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{2326834506732115518}', '{}', NULL, NULL, '{}', 0, '''eve@example.org''', '\x0889eb72c5e0e0e6', '2026-12-26 23:23:26.237675+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}'),
	(2, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'bob', -1004249286447977683, '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Bonn,NULL,NULL}', '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,bonn,NULL,NULL}', false, '{-7685147427400995335}', '{}', NULL, NULL, '{1085626666742372689}', 0, '''robert@example.org''', NULL, '2026-12-26 23:23:26.828812+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}');

INSERT INTO public.contract_drafts VALUES
	(1, '7e6fb895-e51c-4d35-8868-b550e2f706a1', 'user:olga', 1, '{"delimiter": ";", "schema_version": 2}', NULL, '', '2026-12-26 23:23:27.942973+00');

INSERT INTO public.creation_requests VALUES
	('c309a401-9595-4ee2-bb1a-c5866e48de53', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:olga', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.575043+00'),
	('1cff3f89-35e4-4741-80e1-7702727494e0', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:olga', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.6894+00'),
	('be4bb42b-3539-4617-8810-07ad48a6311b', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:olga', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.786948+00'),
	('59ae4f95-5e8f-473e-9d65-9e9ad7f3b15a', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.851334+00'),
	('71110948-b7fa-440c-b66a-c4fe1d0b7b2c', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.857279+00'),
	('6f7be1bf-ce34-4452-afef-22213a56bf6f', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.879049+00'),
	('f583a28b-5057-408a-8f1a-244f65f0ad54', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.888766+00'),
	('0cc2fb09-b585-4e9c-8d25-5ae23659678c', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.89462+00'),
	('ac5894f7-62d8-4d05-a609-09a31cde9e05', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.910766+00'),
	('0c656f18-e49c-41b2-b916-6027404aa8b5', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.938625+00'),
	('cf73ba33-8319-4073-992f-78ef2db85460', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:26.94955+00'),
	('051b527e-6230-4b13-98d4-0007e504d3d8', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.020777+00'),
	('a937b69a-9353-4fbf-b8f9-078c0e8c0232', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.064763+00'),
	('22772043-2d25-41e0-91b0-91daf9571726', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.231549+00'),
	('8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.264406+00'),
	('359aaf67-a753-4d7b-bff6-4dc9aa1ba833', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.287784+00'),
	('8c73ff83-b7a6-487c-a519-f8dcd6514f05', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.302655+00'),
	('d79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.356931+00'),
	('9b69424d-551e-4c56-bf16-2a7a14e992ce', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.405684+00'),
	('8628150f-a78d-450b-8ba1-58cfa6b7091f', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.500123+00'),
	('644a96a4-7499-4578-b902-342662b4f961', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.544231+00'),
	('7666df57-15f9-4661-9a7b-81eb90d9709d', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.572879+00'),
	('b621593d-8bce-4fa8-9b9f-62b2229ed163', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:ann', '3c13b2e0-cac2-475c-852f-21c287fc3026', '7666df57-15f9-4661-9a7b-81eb90d9709d', NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.600084+00'),
	('4a7e5b60-3fcf-4543-82ba-4dbca6916251', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm-ae970749', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, 'd00977b1-2292-520f-98ec-050e43fdd13b', NULL, '', '{}', '240378c2-c518-440b-98f6-1f60aa8b334c', '2026-12-26 23:23:27.849481+00'),
	('1e1100ac-9f3f-4df6-bdf9-2d4d6d2794d0', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.9057+00'),
	('5aa0d3fc-b808-4942-b254-870b50eca034', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'user:olga', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.912993+00'),
	('6595d798-d4c7-4f82-8aa6-d0dc01ead63e', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.918806+00'),
	('4d531d77-3fae-41c6-a83d-519102943eac', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'client:crm', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, NULL, NULL, '', '{}', NULL, '2026-12-26 23:23:27.928766+00');

INSERT INTO public.database_identity VALUES
	('4ba837df-d281-4621-8d1c-e89689eec30a', 7723757341147296460, 1, 17116, '2026-12-26 23:23:22.971384+00');

INSERT INTO public.deliveries VALUES
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '272683ab-3a20-5928-bd02-a85f25e618ac', 'c309a401-9595-4ee2-bb1a-c5866e48de53'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3da4b850-02e1-5d29-a888-7e6ce854bf32', '1cff3f89-35e4-4741-80e1-7702727494e0'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'c56c7c14-55ef-50a7-9142-6b110e29037e', 'be4bb42b-3539-4617-8810-07ad48a6311b'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '28c3bc4c-59a3-5e14-b289-1ba4d9c15685', '59ae4f95-5e8f-473e-9d65-9e9ad7f3b15a'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3a6f91da-e925-58a7-8469-33e485cd5495', '71110948-b7fa-440c-b66a-c4fe1d0b7b2c'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '52fe24eb-28cf-52d4-b7d3-23275d433fee', '6f7be1bf-ce34-4452-afef-22213a56bf6f'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3d3704ba-92f3-5f79-884b-283b44531683', 'f583a28b-5057-408a-8f1a-244f65f0ad54'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'aa300478-291c-5f05-a984-f00c275e0d3e', '0cc2fb09-b585-4e9c-8d25-5ae23659678c'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '26bb38ed-4012-51f2-9094-cf3ef5e73384', 'ac5894f7-62d8-4d05-a609-09a31cde9e05'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'b74ab88e-49ff-5439-b21e-ffb4f48f880a', '0c656f18-e49c-41b2-b916-6027404aa8b5'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'baf5de5e-1842-57a2-9c6b-84d13f0bd510', 'cf73ba33-8319-4073-992f-78ef2db85460'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '0ceb9856-f722-5a1d-b2ed-7d180b870150', '051b527e-6230-4b13-98d4-0007e504d3d8'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'b3810909-f680-599a-b18f-895a9e33cc9c', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '63ab455c-1f3b-58ac-b88e-9db59bb085b0', '22772043-2d25-41e0-91b0-91daf9571726'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'c1449325-16d3-53d5-bc0c-73a987cecc1f', '8b2cd8af-bc7a-467f-86ef-079ab84e74b2'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'f790fd0c-ab20-5dc1-9a3e-d8cdd769b8f6', '359aaf67-a753-4d7b-bff6-4dc9aa1ba833'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '0f742a10-cda5-5644-bffa-085e664e8c1f', '8c73ff83-b7a6-487c-a519-f8dcd6514f05'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'f99e063a-7a39-518c-bf7f-e0551676105a', 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7ebe33a2-3063-5c5c-8564-f005d5cf1ec8', '9b69424d-551e-4c56-bf16-2a7a14e992ce'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'd1d1f0e2-7141-538e-b184-a7891b518a24', '8628150f-a78d-450b-8ba1-58cfa6b7091f'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '43064f16-1895-57ec-9ac6-7a070b7a5ac9', '644a96a4-7499-4578-b902-342662b4f961'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '5a3ff995-6111-5541-b912-7a2075525ef7', '7666df57-15f9-4661-9a7b-81eb90d9709d'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3b4eb061-a9f2-5053-a248-c2de9a2074ee', '4a7e5b60-3fcf-4543-82ba-4dbca6916251'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'c8671967-5afc-54a6-bf36-d75ed3f3005a', '1e1100ac-9f3f-4df6-bdf9-2d4d6d2794d0'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '8f2bde09-7e95-54a6-849e-9ede5c7980b2', '5aa0d3fc-b808-4942-b254-870b50eca034'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3399e8f4-e186-5dc6-b425-e52dc12179da', '6595d798-d4c7-4f82-8aa6-d0dc01ead63e'),
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '2234c180-b3f7-5bf7-a8d7-ea3c766705bb', '4d531d77-3fae-41c6-a83d-519102943eac');

INSERT INTO public.delta_files VALUES
	(1, '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', '1cff3f89-35e4-4741-80e1-7702727494e0', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', false, false, false, false);

INSERT INTO public.delta_rows VALUES
	(1, 1, 1, -7146188676161993222, 605482531370842629, true, 'ann'),
	(1, 2, 2, -8956707552566865779, -2523016328288481480, true, 'bob'),
	(1, 3, 3, 5911602846411476875, 4514592174439231309, true, 'cy'),
	(1, 4, 4, 2536521296779311849, -4765602363786983664, true, 'dee');

INSERT INTO public.destination_contracts VALUES
	('8dd386c8-273f-4e7c-923a-8a6a4b8d8a1a', '7e6fb895-e51c-4d35-8868-b550e2f706a1', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [{"field": "country", "values": ["DE"], "operator": "is", "include_empty": false}, {"field": ":phone", "values": ["Do not call"], "operator": "not_on_list", "include_empty": false}], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "list-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "e12151cb-b29b-4056-bba7-712fe440802e", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 2, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 23:23:26.519875+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', 'e12151cb-b29b-4056-bba7-712fe440802e', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL),
	('e8a56203-e4d2-4787-befe-1e01573c2de6', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "", "value": "added/changed/removed", "format": "change", "header": "change", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "delta-{nnn}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "87ee2593-ff2f-4049-a570-46ab8b290046", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "external_id", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": true, "header_record": "", "omit_removals": false, "schema_version": 2, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 23:23:26.531056+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', '87ee2593-ff2f-4049-a570-46ab8b290046', true, false, true, false, '[["external_id"], ["email"], []]', 'external_id', 'as_stored', true, NULL, false, false, 36500, 0, 60, NULL),
	('384959c0-4734-413b-80a8-af38c1efd687', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "download", "contact": "", "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 2, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 23:23:26.568511+00', '', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL),
	('c580a25c-fc93-4adc-99a6-e2ffae7aeea6', '3c13b2e0-cac2-475c-852f-21c287fc3026', 1, '{"header": true, "signed": false, "columns": [{"line": null, "field": "external_id", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}, {"line": null, "field": "email", "value": "", "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": []}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 9, "user": "nobody", "folder": "/", "contact": "", "may_read": false, "host_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "a24b110b-7c51-4dc2-91de-6eb525e48540", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 99, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 2, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2026-12-26 23:23:26.847917+00', 'nobody@127.0.0.1:9', 'nobody@127.0.0.1:/', '127.0.0.1:9:/', 'a24b110b-7c51-4dc2-91de-6eb525e48540', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL);

INSERT INTO public.destination_secrets VALUES
	('e12151cb-b29b-4056-bba7-712fe440802e', '7e6fb895-e51c-4d35-8868-b550e2f706a1', '', '\x67414141414142724d457875565f5266657532786e735f596d754a742d6356387433567441566b36446b454b554f4b31774e444379413671464b6e63534c646159565934455f454346666843574a6e4f65475f414563684a594b773867506a30664a4233774d7664556e5a32457851336c79717a45646b3d', 'user:tests', '2026-12-26 23:23:26.516386+00'),
	('87ee2593-ff2f-4049-a570-46ab8b290046', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', '', '\x67414141414142724d45787557677a726a37706c423877325f305473796d634772576571766b693756626570654236636b77734f48584844632d354a436e2d417a6c43596857784c4a5570776f4a61774d7275656b474e4b37617845455a324a5a4d54414576724e393246793837723747785a6e4a62383d', 'user:tests', '2026-12-26 23:23:26.528224+00');

INSERT INTO public.destinations VALUES
	('7e6fb895-e51c-4d35-8868-b550e2f706a1', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Printer', 'sftp', true, NULL, NULL, NULL, NULL, '8dd386c8-273f-4e7c-923a-8a6a4b8d8a1a'),
	('5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Mailer', 'sftp', true, NULL, NULL, NULL, NULL, 'e8a56203-e4d2-4787-befe-1e01573c2de6'),
	('3daa0d8a-a4b2-41a3-a664-5e43da3184b8', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Shop', 'download', true, NULL, NULL, NULL, NULL, '384959c0-4734-413b-80a8-af38c1efd687'),
	('3c13b2e0-cac2-475c-852f-21c287fc3026', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Archive', 'sftp', true, NULL, NULL, NULL, NULL, 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6');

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
	(63, 'exports', 'listmatch'),
	(64, 'auth', 'permission'),
	(65, 'auth', 'group'),
	(66, 'auth', 'user'),
	(67, 'admin', 'logentry'),
	(68, 'contenttypes', 'contenttype'),
	(69, 'sessions', 'session'),
	(70, 'account', 'emailaddress'),
	(71, 'account', 'emailconfirmation'),
	(72, 'mfa', 'authenticator'),
	(73, 'usersessions', 'usersession'),
	(74, 'socialaccount', 'socialaccount'),
	(75, 'socialaccount', 'socialapp'),
	(76, 'socialaccount', 'socialtoken');

INSERT INTO public.django_migrations VALUES
	(1, 'contenttypes', '0001_initial', '2026-12-26 23:23:19.936052+00'),
	(2, 'auth', '0001_initial', '2026-12-26 23:23:19.984071+00'),
	(3, 'account', '0001_initial', '2026-12-26 23:23:20.011988+00'),
	(4, 'account', '0002_email_max_length', '2026-12-26 23:23:20.024868+00'),
	(5, 'account', '0003_alter_emailaddress_create_unique_verified_email', '2026-12-26 23:23:20.042736+00'),
	(6, 'account', '0004_alter_emailaddress_drop_unique_email', '2026-12-26 23:23:20.062844+00'),
	(7, 'account', '0005_emailaddress_idx_upper_email', '2026-12-26 23:23:20.081073+00'),
	(8, 'account', '0006_emailaddress_lower', '2026-12-26 23:23:20.122663+00'),
	(9, 'account', '0007_emailaddress_idx_email', '2026-12-26 23:23:20.172136+00'),
	(10, 'account', '0008_emailaddress_unique_primary_email_fixup', '2026-12-26 23:23:20.183628+00'),
	(11, 'account', '0009_emailaddress_unique_primary_email', '2026-12-26 23:23:20.19625+00'),
	(12, 'admin', '0001_initial', '2026-12-26 23:23:20.223601+00'),
	(13, 'admin', '0002_logentry_remove_auto_add', '2026-12-26 23:23:20.23854+00'),
	(14, 'admin', '0003_logentry_add_action_flag_choices', '2026-12-26 23:23:20.253061+00'),
	(15, 'contenttypes', '0002_remove_content_type_name', '2026-12-26 23:23:20.297943+00'),
	(16, 'auth', '0002_alter_permission_name_max_length', '2026-12-26 23:23:20.311285+00'),
	(17, 'auth', '0003_alter_user_email_max_length', '2026-12-26 23:23:20.320079+00'),
	(18, 'auth', '0004_alter_user_username_opts', '2026-12-26 23:23:20.328466+00'),
	(19, 'auth', '0005_alter_user_last_login_null', '2026-12-26 23:23:20.341198+00'),
	(20, 'auth', '0006_require_contenttypes_0002', '2026-12-26 23:23:20.342302+00'),
	(21, 'auth', '0007_alter_validators_add_error_messages', '2026-12-26 23:23:20.350946+00'),
	(22, 'auth', '0008_alter_user_username_max_length', '2026-12-26 23:23:20.363528+00'),
	(23, 'auth', '0009_alter_user_last_name_max_length', '2026-12-26 23:23:20.379643+00'),
	(24, 'auth', '0010_alter_group_name_max_length', '2026-12-26 23:23:20.41389+00'),
	(25, 'auth', '0011_update_proxy_permissions', '2026-12-26 23:23:20.41881+00'),
	(26, 'auth', '0012_alter_user_first_name_max_length', '2026-12-26 23:23:20.428935+00'),
	(27, 'exports', '0001_tables', '2026-12-26 23:23:22.946902+00'),
	(28, 'exports', '0002_functions', '2026-12-26 23:23:22.977053+00'),
	(29, 'exports', '0003_retention', '2026-12-26 23:23:22.983034+00'),
	(30, 'exports', '0004_unattended', '2026-12-26 23:23:23.20874+00'),
	(31, 'exports', '0005_file_name_search', '2026-12-26 23:23:23.213185+00'),
	(32, 'exports', '0006_wake_ups', '2026-12-26 23:23:23.225357+00'),
	(33, 'exports', '0007_matching', '2026-12-26 23:23:24.099001+00'),
	(34, 'exports', '0008_partner_files', '2026-12-26 23:23:24.198403+00'),
	(35, 'exports', '0009_file_syncs', '2026-12-26 23:23:24.501934+00'),
	(36, 'exports', '0010_holds', '2026-12-26 23:23:24.760311+00'),
	(37, 'mfa', '0001_initial', '2026-12-26 23:23:24.854227+00'),
	(38, 'mfa', '0002_authenticator_timestamps', '2026-12-26 23:23:24.898337+00'),
	(39, 'mfa', '0003_authenticator_type_uniq', '2026-12-26 23:23:25.000431+00'),
	(40, 'sessions', '0001_initial', '2026-12-26 23:23:25.013214+00'),
	(41, 'socialaccount', '0001_initial', '2026-12-26 23:23:25.256321+00'),
	(42, 'socialaccount', '0002_token_max_lengths', '2026-12-26 23:23:25.298789+00'),
	(43, 'socialaccount', '0003_extra_data_default_dict', '2026-12-26 23:23:25.320772+00'),
	(44, 'socialaccount', '0004_app_provider_id_settings', '2026-12-26 23:23:25.36816+00'),
	(45, 'socialaccount', '0005_socialtoken_nullable_app', '2026-12-26 23:23:25.464888+00'),
	(46, 'socialaccount', '0006_alter_socialaccount_extra_data', '2026-12-26 23:23:25.48986+00'),
	(47, 'usersessions', '0001_initial', '2026-12-26 23:23:25.575288+00');

INSERT INTO public.export_attempt_events OVERRIDING SYSTEM VALUE VALUES
	(1, 'c309a401-9595-4ee2-bb1a-c5866e48de53', '697b013a-822f-4199-bc5f-afdf3b5165b0', 'Claimed', 1, 'worker:host:12982:ae4679', NULL, NULL, '2026-12-26 23:23:26.596001+00', '8dd386c8-273f-4e7c-923a-8a6a4b8d8a1a', NULL, NULL, NULL, NULL, NULL, false),
	(2, 'c309a401-9595-4ee2-bb1a-c5866e48de53', '697b013a-822f-4199-bc5f-afdf3b5165b0', 'DeliveryAuthorized', NULL, NULL, NULL, 'list-272683ab-3a20-5928-bd02-a85f25e618ac.csv', '2026-12-26 23:23:26.654251+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(3, 'c309a401-9595-4ee2-bb1a-c5866e48de53', '697b013a-822f-4199-bc5f-afdf3b5165b0', 'DeliveryEvidence', NULL, NULL, 'worker:host:12982:ae4679', '{"kind":"about_to_publish","files":[{"temporary":".list-272683ab-3a20-5928-bd02-a85f25e618ac.csv.697b013a-822f-4199-bc5f-afdf3b5165b0.1.part","final":"list-272683ab-3a20-5928-bd02-a85f25e618ac.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:ggPtSMCAdt0coVM+NNNdQEs1fImJYPeQ7VHwbh+45l0","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:26.677048+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(4, 'c309a401-9595-4ee2-bb1a-c5866e48de53', '697b013a-822f-4199-bc5f-afdf3b5165b0', 'DeliveryEvidence', NULL, NULL, 'worker:host:12982:ae4679', '{"kind":"published","files":[{"final":"list-272683ab-3a20-5928-bd02-a85f25e618ac.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":58,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.002,"schema_version":2}', '2026-12-26 23:23:26.68255+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(5, 'c309a401-9595-4ee2-bb1a-c5866e48de53', '697b013a-822f-4199-bc5f-afdf3b5165b0', 'Finished', NULL, 'worker:host:12982:ae4679', NULL, 'Completed: The file is in the partner''s folder with the right size.', '2026-12-26 23:23:26.682716+00', NULL, 'Completed', 'The file is in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(6, '1cff3f89-35e4-4741-80e1-7702727494e0', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 'Claimed', 1, 'worker:host:12982:ae4679', NULL, NULL, '2026-12-26 23:23:26.701178+00', 'e8a56203-e4d2-4787-befe-1e01573c2de6', NULL, NULL, NULL, NULL, NULL, false),
	(7, '1cff3f89-35e4-4741-80e1-7702727494e0', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 'DeliveryAuthorized', NULL, NULL, NULL, 'delta-001.csv', '2026-12-26 23:23:26.764509+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(8, '1cff3f89-35e4-4741-80e1-7702727494e0', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 'DeliveryEvidence', NULL, NULL, 'worker:host:12982:ae4679', '{"kind":"about_to_publish","files":[{"temporary":".delta-001.csv.2931ecb8-ff72-4ae5-a41d-7e1106f821c5.1.part","final":"delta-001.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:ggPtSMCAdt0coVM+NNNdQEs1fImJYPeQ7VHwbh+45l0","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:26.774241+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(9, '1cff3f89-35e4-4741-80e1-7702727494e0', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 'DeliveryEvidence', NULL, NULL, 'worker:host:12982:ae4679', '{"kind":"published","files":[{"final":"delta-001.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":127,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.003,"schema_version":2}', '2026-12-26 23:23:26.77968+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(10, '1cff3f89-35e4-4741-80e1-7702727494e0', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 'Finished', NULL, 'worker:host:12982:ae4679', NULL, 'Completed: The file is in the partner''s folder with the right size.', '2026-12-26 23:23:26.779906+00', NULL, 'Completed', 'The file is in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(11, 'be4bb42b-3539-4617-8810-07ad48a6311b', '720295da-98cb-47dc-962a-d1e40064ab66', 'Claimed', 1, 'worker:host:12982:ae4679', NULL, NULL, '2026-12-26 23:23:26.7948+00', '384959c0-4734-413b-80a8-af38c1efd687', NULL, NULL, NULL, NULL, NULL, false),
	(12, 'be4bb42b-3539-4617-8810-07ad48a6311b', '720295da-98cb-47dc-962a-d1e40064ab66', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-c56c7c14-55ef-50a7-9142-6b110e29037e.csv', '2026-12-26 23:23:26.805965+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(13, 'be4bb42b-3539-4617-8810-07ad48a6311b', '720295da-98cb-47dc-962a-d1e40064ab66', 'DeliveryEvidence', NULL, NULL, 'worker:host:12982:ae4679', '{"kind":"about_to_publish","files":[],"directly":false,"for_download":true,"host_key":"","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:26.809709+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(14, 'be4bb42b-3539-4617-8810-07ad48a6311b', '720295da-98cb-47dc-962a-d1e40064ab66', 'Finished', NULL, 'worker:host:12982:ae4679', NULL, 'Completed: The file was stored for download.', '2026-12-26 23:23:26.814575+00', NULL, 'Completed', 'The file was stored for download.', NULL, NULL, NULL, false),
	(15, 'f583a28b-5057-408a-8f1a-244f65f0ad54', 'f2351c32-f497-4e55-ba3d-afe7cc236881', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.891662+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(16, '0cc2fb09-b585-4e9c-8d25-5ae23659678c', '95e74a96-1715-4583-905a-508b663991d7', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.897852+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(17, 'ac5894f7-62d8-4d05-a609-09a31cde9e05', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.914934+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(18, 'ac5894f7-62d8-4d05-a609-09a31cde9e05', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 'Stopped', NULL, 'worker:test', NULL, 'build', '2026-12-26 23:23:26.928927+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(19, '0c656f18-e49c-41b2-b916-6027404aa8b5', '04eebce8-5f71-4470-8377-a698e0cbcbd0', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.942249+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(20, '0c656f18-e49c-41b2-b916-6027404aa8b5', '04eebce8-5f71-4470-8377-a698e0cbcbd0', 'Failed', NULL, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.944099+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(21, 'cf73ba33-8319-4073-992f-78ef2db85460', '378e982c-93c0-483c-8310-6b0f1fb98420', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:26.957448+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(22, 'cf73ba33-8319-4073-992f-78ef2db85460', '378e982c-93c0-483c-8310-6b0f1fb98420', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:1e860808', NULL, '2026-12-26 23:23:26.971558+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(23, 'cf73ba33-8319-4073-992f-78ef2db85460', '7a587960-6df3-4c48-8fa6-aa51ac51bfac', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.005711+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(24, 'cf73ba33-8319-4073-992f-78ef2db85460', '7a587960-6df3-4c48-8fa6-aa51ac51bfac', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:78bb8db3', NULL, '2026-12-26 23:23:27.012498+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(25, '051b527e-6230-4b13-98d4-0007e504d3d8', '7716c8fa-8a80-44c1-b203-e2c35706636a', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.039114+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(26, '051b527e-6230-4b13-98d4-0007e504d3d8', '7716c8fa-8a80-44c1-b203-e2c35706636a', 'StoppedByRecovery', NULL, NULL, 'recovery:host:12982:c430b941', NULL, '2026-12-26 23:23:27.057487+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(27, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '44640196-5317-451c-b0a3-f48403cd1a05', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.08687+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(28, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '44640196-5317-451c-b0a3-f48403cd1a05', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:08fef16f', NULL, '2026-12-26 23:23:27.095026+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(29, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '40b5b167-61f3-478e-8867-54b77551f041', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.118023+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(30, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '40b5b167-61f3-478e-8867-54b77551f041', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:99882b37', NULL, '2026-12-26 23:23:27.125809+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(31, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', 'b239ecae-dfad-4136-87a2-582564bcc2b2', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.148064+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(32, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', 'b239ecae-dfad-4136-87a2-582564bcc2b2', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:a919f80e', NULL, '2026-12-26 23:23:27.155984+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(33, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', 'c084f5fd-52b4-4700-a6f6-78bc2a420ed8', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.179654+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(34, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', 'c084f5fd-52b4-4700-a6f6-78bc2a420ed8', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:12982:3365409b', NULL, '2026-12-26 23:23:27.188309+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(35, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '9d69fff8-3417-4b63-b5b7-dd304276059d', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.2122+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(36, 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '9d69fff8-3417-4b63-b5b7-dd304276059d', 'AttemptsExhausted', NULL, NULL, 'recovery:host:12982:80f1047c', NULL, '2026-12-26 23:23:27.224307+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(37, '22772043-2d25-41e0-91b0-91daf9571726', 'f4f82b99-ee65-4a36-9291-7291a125ac12', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.249554+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(38, '22772043-2d25-41e0-91b0-91daf9571726', 'f4f82b99-ee65-4a36-9291-7291a125ac12', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-63ab455c-1f3b-58ac-b88e-9db59bb085b0.csv', '2026-12-26 23:23:27.255558+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(39, '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.267704+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(40, '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-c1449325-16d3-53d5-bc0c-73a987cecc1f.csv', '2026-12-26 23:23:27.269837+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(41, '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.275317+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(42, '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 23:23:27.277578+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(43, '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 'd31f2188-55a0-4e85-81ef-42f72e24a370', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.291117+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(44, '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 'd31f2188-55a0-4e85-81ef-42f72e24a370', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f790fd0c-ab20-5dc1-9a3e-d8cdd769b8f6.csv', '2026-12-26 23:23:27.292998+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(81, 'b621593d-8bce-4fa8-9b9f-62b2229ed163', '2e33ade6-dc6f-4c07-bc64-cef0de69c587', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 23:23:27.619857+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(45, '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 'd31f2188-55a0-4e85-81ef-42f72e24a370', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.29696+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(46, '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 'd31f2188-55a0-4e85-81ef-42f72e24a370', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 23:23:27.299114+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(47, '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 'b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.306122+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(48, '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 'b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-0f742a10-cda5-5644-bffa-085e664e8c1f.csv', '2026-12-26 23:23:27.30825+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(49, '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 'b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-0f742a10-cda5-5644-bffa-085e664e8c1f.csv.part","final":"contacts-0f742a10-cda5-5644-bffa-085e664e8c1f.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:27.312045+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(50, '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 'b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:12982:1db6a428', 'OutcomeUnknown: Nothing shows whether the file arrived. Only the partner can tell.', '2026-12-26 23:23:27.349895+00', NULL, 'OutcomeUnknown', 'Nothing shows whether the file arrived. Only the partner can tell.', NULL, NULL, NULL, false),
	(51, 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '13fc39ac-764b-48e8-8c63-1928f18bafb3', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.375625+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(52, 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '13fc39ac-764b-48e8-8c63-1928f18bafb3', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f99e063a-7a39-518c-bf7f-e0551676105a.csv', '2026-12-26 23:23:27.381477+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(53, 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '13fc39ac-764b-48e8-8c63-1928f18bafb3', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:12982:e39e4f04', 'Failed: The attempt ended before it published the file.', '2026-12-26 23:23:27.398992+00', NULL, 'Failed', 'The attempt ended before it published the file.', NULL, NULL, NULL, false),
	(54, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.42975+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(55, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-7ebe33a2-3063-5c5c-8564-f005d5cf1ec8.csv', '2026-12-26 23:23:27.438676+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(56, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-7ebe33a2-3063-5c5c-8564-f005d5cf1ec8.csv.part","final":"contacts-7ebe33a2-3063-5c5c-8564-f005d5cf1ec8.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:27.449277+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(57, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.451007+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(58, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 23:23:27.453033+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(59, '9b69424d-551e-4c56-bf16-2a7a14e992ce', '04122f5c-1005-450c-ac08-d22bc20c298d', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 23:23:27.491664+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(60, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.505329+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(61, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-d1d1f0e2-7141-538e-b184-a7891b518a24.csv', '2026-12-26 23:23:27.508352+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(62, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-d1d1f0e2-7141-538e-b184-a7891b518a24.csv.part","final":"contacts-d1d1f0e2-7141-538e-b184-a7891b518a24.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:27.513439+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(63, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.514219+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(64, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 23:23:27.515212+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(65, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 23:23:27.528265+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(66, '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 'Corrected', NULL, NULL, 'user:carl', 'Failed to Completed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2026-12-26 23:23:27.535587+00', NULL, 'Completed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(67, '644a96a4-7499-4578-b902-342662b4f961', 'c6feb8ec-9587-423a-95e4-186881c8d308', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.548355+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(68, '644a96a4-7499-4578-b902-342662b4f961', 'c6feb8ec-9587-423a-95e4-186881c8d308', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-43064f16-1895-57ec-9ac6-7a070b7a5ac9.csv', '2026-12-26 23:23:27.551707+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(69, '644a96a4-7499-4578-b902-342662b4f961', 'c6feb8ec-9587-423a-95e4-186881c8d308', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.556382+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(70, '644a96a4-7499-4578-b902-342662b4f961', 'c6feb8ec-9587-423a-95e4-186881c8d308', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2026-12-26 23:23:27.558015+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(71, '644a96a4-7499-4578-b902-342662b4f961', 'c6feb8ec-9587-423a-95e4-186881c8d308', 'Corrected', NULL, NULL, 'user:carl', 'Completed to Failed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2026-12-26 23:23:27.569128+00', NULL, 'Failed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(72, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.575942+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(73, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv', '2026-12-26 23:23:27.578042+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(74, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv.part","final":"contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":2}', '2026-12-26 23:23:27.583532+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(75, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.584488+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(76, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2026-12-26 23:23:27.58578+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(77, '7666df57-15f9-4661-9a7b-81eb90d9709d', '706d1292-a737-4fcd-8328-88de269cd456', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2026-12-26 23:23:27.5942+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(78, 'b621593d-8bce-4fa8-9b9f-62b2229ed163', '2e33ade6-dc6f-4c07-bc64-cef0de69c587', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.609734+00', 'c580a25c-fc93-4adc-99a6-e2ffae7aeea6', NULL, NULL, NULL, NULL, NULL, false),
	(79, 'b621593d-8bce-4fa8-9b9f-62b2229ed163', '2e33ade6-dc6f-4c07-bc64-cef0de69c587', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv', '2026-12-26 23:23:27.612633+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(80, 'b621593d-8bce-4fa8-9b9f-62b2229ed163', '2e33ade6-dc6f-4c07-bc64-cef0de69c587', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","schema_version":2}', '2026-12-26 23:23:27.617946+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(82, '4d531d77-3fae-41c6-a83d-519102943eac', 'ad60fa29-6b87-4660-be86-c075bb9e64d2', 'Claimed', 1, 'worker:test', NULL, NULL, '2026-12-26 23:23:27.934296+00', '8dd386c8-273f-4e7c-923a-8a6a4b8d8a1a', NULL, NULL, NULL, NULL, NULL, false);

INSERT INTO public.export_jobs VALUES
	('c309a401-9595-4ee2-bb1a-c5866e48de53', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '7e6fb895-e51c-4d35-8868-b550e2f706a1', '697b013a-822f-4199-bc5f-afdf3b5165b0', 1, 'worker:host:12982:ae4679', NULL, NULL, NULL, 'list-272683ab-3a20-5928-bd02-a85f25e618ac.csv', 58, '\xb194695dace8abbedb7455e7ecef5590340117203d1f58cd6373d95ebcec0a8e', '2026-12-26 23:23:26.654251+00', '2026-12-26 23:23:26.572626+00', NULL, '272683ab-3a20-5928-bd02-a85f25e618ac', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 23:23:26.572626+00'),
	('1cff3f89-35e4-4741-80e1-7702727494e0', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', 1, 'worker:host:12982:ae4679', NULL, NULL, NULL, 'delta-001.csv', 127, '\x3cb44093eb35095ecd09ffad0f8cd6a5340a8b5d044233383beebd2477eeb72f', '2026-12-26 23:23:26.764509+00', '2026-12-26 23:23:26.689191+00', NULL, '3da4b850-02e1-5d29-a888-7e6ce854bf32', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 23:23:26.689191+00'),
	('be4bb42b-3539-4617-8810-07ad48a6311b', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', '720295da-98cb-47dc-962a-d1e40064ab66', 1, 'worker:host:12982:ae4679', NULL, NULL, NULL, 'contacts-c56c7c14-55ef-50a7-9142-6b110e29037e.csv', 96, '\x2787d6883e45a7edf3cb287a0c6b473c2879169ff68b22ea4d491712586a263c', '2026-12-26 23:23:26.805965+00', '2026-12-26 23:23:26.786758+00', NULL, 'c56c7c14-55ef-50a7-9142-6b110e29037e', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 23:23:26.786758+00'),
	('59ae4f95-5e8f-473e-9d65-9e9ad7f3b15a', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Queued', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.851106+00', NULL, '28c3bc4c-59a3-5e14-b289-1ba4d9c15685', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.851107+00'),
	('71110948-b7fa-440c-b66a-c4fe1d0b7b2c', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Canceled', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, 0, NULL, NULL, NULL, 'b7f10bd2-839c-4a08-bf69-8d1274d2baba', NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.857082+00', NULL, '3a6f91da-e925-58a7-8469-33e485cd5495', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.857082+00'),
	('6f7be1bf-ce34-4452-afef-22213a56bf6f', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Rejected', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.878755+00', NULL, '52fe24eb-28cf-52d4-b7d3-23275d433fee', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.878755+00'),
	('ac5894f7-62d8-4d05-a609-09a31cde9e05', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Stopped', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '04f2b79f-67c9-4d0e-897b-dc2391ac38dd', 1, 'worker:test', NULL, '8683d39a-9315-420e-9a1c-cba4e32d8e24', NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.910274+00', NULL, '26bb38ed-4012-51f2-9094-cf3ef5e73384', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.910274+00'),
	('0c656f18-e49c-41b2-b916-6027404aa8b5', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '04eebce8-5f71-4470-8377-a698e0cbcbd0', 1, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.93799+00', 'BuildFailed', 'b74ab88e-49ff-5439-b21e-ffb4f48f880a', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.93799+00'),
	('cf73ba33-8319-4073-992f-78ef2db85460', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Queued', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.011971+00', NULL, 'baf5de5e-1842-57a2-9c6b-84d13f0bd510', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.949338+00'),
	('051b527e-6230-4b13-98d4-0007e504d3d8', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Stopped', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '7716c8fa-8a80-44c1-b203-e2c35706636a', 1, 'worker:test', NULL, '8e65222e-ea15-4f67-8086-e3ad96b14674', NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.020472+00', NULL, '0ceb9856-f722-5a1d-b2ed-7d180b870150', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.020472+00'),
	('a937b69a-9353-4fbf-b8f9-078c0e8c0232', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '9d69fff8-3417-4b63-b5b7-dd304276059d', 5, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.187694+00', 'AttemptsExhausted', 'b3810909-f680-599a-b18f-895a9e33cc9c', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.064545+00'),
	('8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '478f8dbc-363f-4906-87b2-0f44a1c5bbcf', 1, 'worker:test', NULL, NULL, NULL, 'contacts-c1449325-16d3-53d5-bc0c-73a987cecc1f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.269837+00', '2026-12-26 23:23:27.264194+00', NULL, 'c1449325-16d3-53d5-bc0c-73a987cecc1f', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.264194+00'),
	('359aaf67-a753-4d7b-bff6-4dc9aa1ba833', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'OutcomeUnknown', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'd31f2188-55a0-4e85-81ef-42f72e24a370', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f790fd0c-ab20-5dc1-9a3e-d8cdd769b8f6.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.292998+00', '2026-12-26 23:23:27.287536+00', NULL, 'f790fd0c-ab20-5dc1-9a3e-d8cdd769b8f6', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.287536+00'),
	('8c73ff83-b7a6-487c-a519-f8dcd6514f05', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'OutcomeUnknown', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'b2fb3f4e-a5f9-4de3-8433-f0e5bfa323f7', 1, 'worker:test', NULL, NULL, NULL, 'contacts-0f742a10-cda5-5644-bffa-085e664e8c1f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.30825+00', '2026-12-26 23:23:27.302354+00', NULL, '0f742a10-cda5-5644-bffa-085e664e8c1f', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.302354+00'),
	('d79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '13fc39ac-764b-48e8-8c63-1928f18bafb3', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f99e063a-7a39-518c-bf7f-e0551676105a.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.381477+00', '2026-12-26 23:23:27.356675+00', 'NotDelivered', 'f99e063a-7a39-518c-bf7f-e0551676105a', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.356675+00'),
	('9b69424d-551e-4c56-bf16-2a7a14e992ce', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '04122f5c-1005-450c-ac08-d22bc20c298d', 1, 'worker:test', NULL, NULL, NULL, 'contacts-7ebe33a2-3063-5c5c-8564-f005d5cf1ec8.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.438676+00', '2026-12-26 23:23:27.405444+00', 'NotDelivered', '7ebe33a2-3063-5c5c-8564-f005d5cf1ec8', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.405444+00'),
	('8628150f-a78d-450b-8ba1-58cfa6b7091f', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'ac3f0ef1-e08c-4580-af4c-7f9012dd4435', 1, 'worker:test', NULL, NULL, NULL, 'contacts-d1d1f0e2-7141-538e-b184-a7891b518a24.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.508352+00', '2026-12-26 23:23:27.499797+00', NULL, 'd1d1f0e2-7141-538e-b184-a7891b518a24', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.499797+00'),
	('644a96a4-7499-4578-b902-342662b4f961', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'c6feb8ec-9587-423a-95e4-186881c8d308', 1, 'worker:test', NULL, NULL, NULL, 'contacts-43064f16-1895-57ec-9ac6-7a070b7a5ac9.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.551707+00', '2026-12-26 23:23:27.54392+00', 'NotDelivered', '43064f16-1895-57ec-9ac6-7a070b7a5ac9', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.54392+00'),
	('7666df57-15f9-4661-9a7b-81eb90d9709d', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Failed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '706d1292-a737-4fcd-8328-88de269cd456', 1, 'worker:test', NULL, NULL, NULL, 'contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.578042+00', '2026-12-26 23:23:27.572666+00', 'NotDelivered', '5a3ff995-6111-5541-b912-7a2075525ef7', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.572667+00'),
	('b621593d-8bce-4fa8-9b9f-62b2229ed163', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Completed', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '2e33ade6-dc6f-4c07-bc64-cef0de69c587', 1, 'worker:test', NULL, NULL, NULL, 'contacts-5a3ff995-6111-5541-b912-7a2075525ef7.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.612633+00', '2026-12-26 23:23:27.599631+00', NULL, '5a3ff995-6111-5541-b912-7a2075525ef7', '7666df57-15f9-4661-9a7b-81eb90d9709d', 'user:ann', 'the partner never saw it', NULL, 0, '2026-12-26 23:23:27.599632+00'),
	('4a7e5b60-3fcf-4543-82ba-4dbca6916251', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Queued', 1, '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.849226+00', NULL, '3b4eb061-a9f2-5053-a248-c2de9a2074ee', NULL, 'client:crm-ae970749', NULL, NULL, 0, '2026-12-26 23:23:27.849226+00'),
	('1e1100ac-9f3f-4df6-bdf9-2d4d6d2794d0', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Queued', 1, '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.905361+00', NULL, 'c8671967-5afc-54a6-bf36-d75ed3f3005a', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.905361+00'),
	('5aa0d3fc-b808-4942-b254-870b50eca034', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Queued', 1, '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.912658+00', NULL, '8f2bde09-7e95-54a6-849e-9ede5c7980b2', NULL, 'user:olga', NULL, NULL, 0, '2026-12-26 23:23:27.912659+00'),
	('6595d798-d4c7-4f82-8aa6-d0dc01ead63e', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Canceled', 1, '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, 0, NULL, NULL, NULL, '002505db-1186-4dac-a12d-12d9d3d65dc2', NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.918534+00', NULL, '3399e8f4-e186-5dc6-b425-e52dc12179da', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.918534+00'),
	('f583a28b-5057-408a-8f1a-244f65f0ad54', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Running', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'f2351c32-f497-4e55-ba3d-afe7cc236881', 1, 'worker:test', '2026-12-26 23:23:26.95121+00', NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.888554+00', NULL, '3d3704ba-92f3-5f79-884b-283b44531683', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.888554+00'),
	('0cc2fb09-b585-4e9c-8d25-5ae23659678c', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Running', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', '95e74a96-1715-4583-905a-508b663991d7', 1, 'worker:test', '2026-12-26 23:23:26.95143+00', '445a6c36-8e35-4451-b46b-fe683b086972', NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:26.8943+00', NULL, 'aa300478-291c-5f05-a984-f00c275e0d3e', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:26.8943+00'),
	('4d531d77-3fae-41c6-a83d-519102943eac', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Running', 1, '7e6fb895-e51c-4d35-8868-b550e2f706a1', 'ad60fa29-6b87-4660-be86-c075bb9e64d2', 1, 'worker:test', '2026-12-26 23:23:26.952488+00', NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-26 23:23:27.928422+00', NULL, '2234c180-b3f7-5bf7-a8d7-ea3c766705bb', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.928422+00'),
	('22772043-2d25-41e0-91b0-91daf9571726', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Delivering', 1, '3c13b2e0-cac2-475c-852f-21c287fc3026', 'f4f82b99-ee65-4a36-9291-7291a125ac12', 1, 'worker:test', '2026-12-26 23:23:26.951468+00', NULL, NULL, 'contacts-63ab455c-1f3b-58ac-b88e-9db59bb085b0.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2026-12-26 23:23:27.255558+00', '2026-12-26 23:23:27.231318+00', NULL, '63ab455c-1f3b-58ac-b88e-9db59bb085b0', NULL, 'client:crm', NULL, NULL, 0, '2026-12-26 23:23:27.231318+00');

INSERT INTO public.export_rejections VALUES
	(1, '6f7be1bf-ce34-4452-afef-22213a56bf6f', 1, '["The partner is disabled."]', '2026-12-26 23:23:26.883223+00');

INSERT INTO public.exported_contacts VALUES
	(0, '697b013a-822f-4199-bc5f-afdf3b5165b0', '\x0600000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '2931ecb8-ff72-4ae5-a41d-7e1106f821c5', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '720295da-98cb-47dc-962a-d1e40064ab66', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');

INSERT INTO public.feed_events VALUES
	(1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, 'contract.Proposed', 'agreed', '2026-12-26 23:23:26.521092+00', NULL),
	(2, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', NULL, 'contract.Proposed', 'agreed', '2026-12-26 23:23:26.531343+00', NULL),
	(3, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', NULL, 'contract.Proposed', 'agreed', '2026-12-26 23:23:26.568783+00', NULL),
	(4, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1', 'c309a401-9595-4ee2-bb1a-c5866e48de53', 'export.Completed', NULL, '2026-12-26 23:23:26.682958+00', NULL),
	(5, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', '1cff3f89-35e4-4741-80e1-7702727494e0', 'export.Completed', NULL, '2026-12-26 23:23:26.779985+00', NULL),
	(6, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8', 'be4bb42b-3539-4617-8810-07ad48a6311b', 'export.Completed', NULL, '2026-12-26 23:23:26.814717+00', NULL),
	(7, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', NULL, 'contract.Proposed', 'agreed', '2026-12-26 23:23:26.848192+00', NULL),
	(8, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '71110948-b7fa-440c-b66a-c4fe1d0b7b2c', 'export.Canceled', NULL, '2026-12-26 23:23:26.866989+00', NULL),
	(9, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '6f7be1bf-ce34-4452-afef-22213a56bf6f', 'export.Rejected', NULL, '2026-12-26 23:23:26.883748+00', NULL),
	(10, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', 'ac5894f7-62d8-4d05-a609-09a31cde9e05', 'export.Stopped', NULL, '2026-12-26 23:23:26.929344+00', NULL),
	(11, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '0c656f18-e49c-41b2-b916-6027404aa8b5', 'export.Failed', 'BuildFailed', '2026-12-26 23:23:26.944268+00', NULL),
	(12, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '051b527e-6230-4b13-98d4-0007e504d3d8', 'export.Stopped', NULL, '2026-12-26 23:23:27.058036+00', NULL),
	(13, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', 'export.Failed', 'AttemptsExhausted', '2026-12-26 23:23:27.224735+00', NULL),
	(14, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', 'export.Completed', NULL, '2026-12-26 23:23:27.277905+00', NULL),
	(15, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', 'export.OutcomeUnknown', NULL, '2026-12-26 23:23:27.299268+00', NULL),
	(16, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '8c73ff83-b7a6-487c-a519-f8dcd6514f05', 'export.OutcomeUnknown', NULL, '2026-12-26 23:23:27.350052+00', NULL),
	(17, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', 'export.Failed', 'NotDelivered', '2026-12-26 23:23:27.399301+00', NULL),
	(18, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '9b69424d-551e-4c56-bf16-2a7a14e992ce', 'export.OutcomeUnknown', NULL, '2026-12-26 23:23:27.453461+00', NULL),
	(19, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '9b69424d-551e-4c56-bf16-2a7a14e992ce', 'export.Failed', 'NotDelivered', '2026-12-26 23:23:27.493382+00', NULL),
	(20, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'export.OutcomeUnknown', NULL, '2026-12-26 23:23:27.515339+00', NULL),
	(21, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'export.Failed', 'NotDelivered', '2026-12-26 23:23:27.528563+00', NULL),
	(22, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '8628150f-a78d-450b-8ba1-58cfa6b7091f', 'export.Completed', NULL, '2026-12-26 23:23:27.536213+00', NULL),
	(23, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '644a96a4-7499-4578-b902-342662b4f961', 'export.Completed', NULL, '2026-12-26 23:23:27.558191+00', NULL),
	(24, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '644a96a4-7499-4578-b902-342662b4f961', 'export.Failed', 'NotDelivered', '2026-12-26 23:23:27.569298+00', NULL),
	(25, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '7666df57-15f9-4661-9a7b-81eb90d9709d', 'export.OutcomeUnknown', NULL, '2026-12-26 23:23:27.585913+00', NULL),
	(26, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', '7666df57-15f9-4661-9a7b-81eb90d9709d', 'export.Failed', 'NotDelivered', '2026-12-26 23:23:27.59436+00', NULL),
	(27, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026', 'b621593d-8bce-4fa8-9b9f-62b2229ed163', 'export.Completed', NULL, '2026-12-26 23:23:27.620055+00', NULL),
	(28, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1', '6595d798-d4c7-4f82-8aa6-d0dc01ead63e', 'export.Canceled', NULL, '2026-12-26 23:23:27.923703+00', NULL);

INSERT INTO public.file_names VALUES
	(1, '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16', '1cff3f89-35e4-4741-80e1-7702727494e0', 'sample-account@127.0.0.1:/', 'delta-{nnn}.csv', 'delta-001.csv', '2026-12-26 23:23:26.689191+00', '', 1, true);

INSERT INTO public.former_identifiers VALUES
	(2, 1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'bob', '{bob@example.org}', '{bob@example.org}', '2026-12-26 23:23:26.84058+00');

INSERT INTO public.list_entries VALUES
	('c2833f4b-3770-4d9b-8210-bcbef5be558a', 7710083010850686817, false);

INSERT INTO public.lists VALUES
	('c2833f4b-3770-4d9b-8210-bcbef5be558a', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Do not call', 'phone', NULL, 1, 1, '2026-12-26 23:23:26.357389+00', false);

INSERT INTO public.memberships VALUES
	(1, 1, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368');

INSERT INTO public.outbox VALUES
	('3d4823c6-205c-448d-8e9b-7b2d3a0b2177', 'ExportReady', 'c309a401-9595-4ee2-bb1a-c5866e48de53', '2026-12-26 23:23:26.574601+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1'),
	('cfe3a000-75e6-45ff-a80f-21a9a8edc53e', 'ExportReady', '1cff3f89-35e4-4741-80e1-7702727494e0', '2026-12-26 23:23:26.689384+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16'),
	('e2f11800-f2fa-45c7-9b39-e891e1fdf973', 'ExportReady', 'be4bb42b-3539-4617-8810-07ad48a6311b', '2026-12-26 23:23:26.786931+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8'),
	('d7fbbfe5-1b1d-4557-a783-d335d7aa303a', 'ExportReady', '59ae4f95-5e8f-473e-9d65-9e9ad7f3b15a', '2026-12-26 23:23:26.851313+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('1a5a92c1-9cf0-4ccc-a050-8f90dbceda6b', 'ExportReady', '71110948-b7fa-440c-b66a-c4fe1d0b7b2c', '2026-12-26 23:23:26.857262+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('ab17d477-acee-4285-a67b-9742e877a30b', 'ExportReady', '6f7be1bf-ce34-4452-afef-22213a56bf6f', '2026-12-26 23:23:26.879013+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('56453198-601d-496e-b315-a842cae8db25', 'ExportReady', 'f583a28b-5057-408a-8f1a-244f65f0ad54', '2026-12-26 23:23:26.888749+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('464c33d6-4bf9-4741-90da-1b407d11ef59', 'ExportReady', '0cc2fb09-b585-4e9c-8d25-5ae23659678c', '2026-12-26 23:23:26.894598+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('328aaabc-f8ea-4184-ab5d-184fb68dafd2', 'ExportReady', 'ac5894f7-62d8-4d05-a609-09a31cde9e05', '2026-12-26 23:23:26.910728+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('7fe8ce2c-c6b6-4b33-bc68-877008fbc1d9', 'ExportReady', '0c656f18-e49c-41b2-b916-6027404aa8b5', '2026-12-26 23:23:26.938563+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('74ea8c38-4ed0-4d46-9496-b0e9d13472a8', 'ExportReady', 'cf73ba33-8319-4073-992f-78ef2db85460', '2026-12-26 23:23:26.949532+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('ce882e9c-c2db-417e-be5c-6e7bce73ed07', 'ExportReady', 'cf73ba33-8319-4073-992f-78ef2db85460', '2026-12-26 23:23:26.971321+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('5633e114-1120-4423-878b-00023f119eb4', 'ExportReady', 'cf73ba33-8319-4073-992f-78ef2db85460', '2026-12-26 23:23:27.01235+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('59bdb678-e44c-4b4d-9ca0-6f31216b9968', 'ExportReady', '051b527e-6230-4b13-98d4-0007e504d3d8', '2026-12-26 23:23:27.020751+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('16f44388-d290-4a9f-92eb-a00c6811214b', 'ExportReady', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '2026-12-26 23:23:27.064744+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('2ad68fbe-7a22-46f9-9385-f8193b3148f1', 'ExportReady', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '2026-12-26 23:23:27.094874+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('69e8d55a-28ae-418a-b5d7-e3e117697797', 'ExportReady', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '2026-12-26 23:23:27.125649+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('1b6893dd-1b62-4203-97a7-e502a6fb7057', 'ExportReady', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '2026-12-26 23:23:27.155839+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('7750076e-c274-4ec4-a148-a598fb2993a8', 'ExportReady', 'a937b69a-9353-4fbf-b8f9-078c0e8c0232', '2026-12-26 23:23:27.18815+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('bdd18fd3-3c47-4dc1-b778-8ac7d0bcfbe4', 'ExportReady', '22772043-2d25-41e0-91b0-91daf9571726', '2026-12-26 23:23:27.23153+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('1e4acf15-1089-4c08-99e5-63be51ce699c', 'ExportReady', '8b2cd8af-bc7a-467f-86ef-079ab84e74b2', '2026-12-26 23:23:27.264386+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('3c55d054-7a53-4f1a-b5cf-8941066f805f', 'ExportReady', '359aaf67-a753-4d7b-bff6-4dc9aa1ba833', '2026-12-26 23:23:27.287762+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('4224e05f-5e44-4e44-b0b3-759068ffdce1', 'ExportReady', '8c73ff83-b7a6-487c-a519-f8dcd6514f05', '2026-12-26 23:23:27.302632+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('cf5b612b-3032-4e57-be6f-bb60213f9374', 'ExportReady', 'd79a613c-4dd5-4428-b8f5-c3b367bbb1e9', '2026-12-26 23:23:27.356908+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('1b2dd9f0-6bb1-41b8-add3-f918e8041c60', 'ExportReady', '9b69424d-551e-4c56-bf16-2a7a14e992ce', '2026-12-26 23:23:27.405657+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('f1fd704a-4784-41f1-a642-d1a669c4e62f', 'ExportReady', '8628150f-a78d-450b-8ba1-58cfa6b7091f', '2026-12-26 23:23:27.500094+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('304601e7-41ce-4f5c-9ffc-12b0f20befde', 'ExportReady', '644a96a4-7499-4578-b902-342662b4f961', '2026-12-26 23:23:27.544204+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('6d338895-5197-4e48-b060-14a25fad8b66', 'ExportReady', '7666df57-15f9-4661-9a7b-81eb90d9709d', '2026-12-26 23:23:27.572861+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('c09acbc0-752d-4969-a483-0f49123e9aab', 'ExportReady', 'b621593d-8bce-4fa8-9b9f-62b2229ed163', '2026-12-26 23:23:27.600011+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3c13b2e0-cac2-475c-852f-21c287fc3026'),
	('11f1c2b0-f962-4702-889a-f11c93d3a7db', 'ExportReady', '4a7e5b60-3fcf-4543-82ba-4dbca6916251', '2026-12-26 23:23:27.849458+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1'),
	('3123ea55-9689-4555-8c1a-aec9f75bb150', 'ExportReady', '1e1100ac-9f3f-4df6-bdf9-2d4d6d2794d0', '2026-12-26 23:23:27.905661+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '5ca7a6f1-29cb-4d1d-afaf-e4aba0275b16'),
	('1556f057-433b-46be-a321-e07d6cbf0b30', 'ExportReady', '5aa0d3fc-b808-4942-b254-870b50eca034', '2026-12-26 23:23:27.912959+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '3daa0d8a-a4b2-41a3-a664-5e43da3184b8'),
	('5126bc7e-7283-40d6-abdc-6858ebb6c61d', 'ExportReady', '6595d798-d4c7-4f82-8aa6-d0dc01ead63e', '2026-12-26 23:23:27.91878+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1'),
	('dc47e204-61e5-4f23-b13e-c2682a343ad5', 'ExportReady', '4d531d77-3fae-41c6-a83d-519102943eac', '2026-12-26 23:23:27.928728+00', NULL, '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '7e6fb895-e51c-4d35-8868-b550e2f706a1');

INSERT INTO public.privacy_identifiers VALUES
	(2326834506732115518, '623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', 0, 'email'),
	(1722942354793494919, '623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', 1722942354793494919, 'id'),
	(2326834506732115518, '623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', 1722942354793494919, 'email');

INSERT INTO public.privacy_links VALUES
	('623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', 5, 'Confirmed', 0, NULL, '2026-12-26 23:23:26.413503+00', '2026-12-26 23:23:26.413503+00', NULL);

INSERT INTO public.privacy_requests VALUES
	('623cbc25-2dc2-4cb9-a9d3-4dd3da592dc1', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'Objection', '', false, 'user:dora', '2026-12-26 23:23:26.410595+00', '2026-12-26 23:23:27.538005+00', '', '2026-12-26 23:23:26.474635+00', '{}', '{}', NULL, '', '', NULL, '2026-12-26');

INSERT INTO public.schedules VALUES
	('71fb798b-9264-41ac-8785-2427ec04af4d', '7e6fb895-e51c-4d35-8868-b550e2f706a1', NULL, '', '{}', '0 0 1 1 *', 'UTC', 9000, '', false, '2026-01-01 00:00:00+00');

INSERT INTO public.selections VALUES
	('d00977b1-2292-520f-98ec-050e43fdd13b', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '{"conditions": [{"field": "city", "values": ["Berlin"], "operator": "is", "include_empty": false}], "one_row_per": null, "schema_version": 2}', NULL, 0, 0);

INSERT INTO public.stored_file_chunks VALUES
	('be4bb42b-3539-4617-8810-07ad48a6311b', 0, '\x5f2ff52016f143dbc4d50904970909f9a310dc9cd7e1aad0b4eee69f13963864029d95816f1c83179241d1c82fa0c63413ad5703344b13089170eea904048f48515b820633830e6d7911226c76e5cdb38488f4cb58c39af42f93eda60f4be024ec6d62c30a7b1bb71f482866e739cefb');

INSERT INTO public.stored_files VALUES
	('be4bb42b-3539-4617-8810-07ad48a6311b', '1e5f297c-b4ef-445b-97c8-d9a25f3ad368', '\x67414141414142724d457875627643516f6d5468456b3961436d384677326a38534d39634c3961735256424e336a32594c777a415444366159524c3175776d4a373347784b366a797a58346c38614779775544516b6956597a616c53353433555369784f78416b7a30594c73633545414f575770673439685545415f354c35776156306b48733861555a3231575a765f63377432524a4c384e58756a30654a4d49386e7973564e342d786c506f682d616579484c356876615f3947724541692d39595f473961716c4f337362', '2200-01-01 00:00:00+00', NULL, NULL);

INSERT INTO public.tenants VALUES
	('1e5f297c-b4ef-445b-97c8-d9a25f3ad368', 'sample', 'Sample', true, false);

SELECT pg_catalog.setval('public.account_emailaddress_id_seq', 1, false);

SELECT pg_catalog.setval('public.account_emailconfirmation_id_seq', 1, false);

SELECT pg_catalog.setval('public.api_client_tenants_id_seq', 1, true);

SELECT pg_catalog.setval('public.api_clients_id_seq', 1, true);

SELECT pg_catalog.setval('public.audit_entries_id_seq', 3, true);

SELECT pg_catalog.setval('public.auth_group_id_seq', 9, true);

SELECT pg_catalog.setval('public.auth_group_permissions_id_seq', 156, true);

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

SELECT pg_catalog.setval('public.django_content_type_id_seq', 76, true);

SELECT pg_catalog.setval('public.django_migrations_id_seq', 47, true);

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

ALTER TABLE ONLY public.list_matches
    ADD CONSTRAINT list_matches_pkey PRIMARY KEY (list_id, contact_id);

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

CREATE INDEX api_tokens_issued_by_id_5b817ce5 ON public.api_tokens USING btree (issued_by_id);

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

CREATE INDEX database_syncs_target_list_id_ba05d94a ON public.database_syncs USING btree (target_list_id);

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

CREATE INDEX ix_x_contact_imports_stalls ON public.contact_imports USING btree (stalls_at) WHERE (stalls_at IS NOT NULL);

CREATE INDEX ix_x_contact_imports_status ON public.contact_imports USING btree (status, is_dismissed);

CREATE INDEX ix_x_contact_imports_tenant ON public.contact_imports USING btree (tenant_id, created_at);

CREATE INDEX ix_x_contacts_identifiers ON public.contacts USING gin (((((((email_hashes || phone_hashes) || former_email_hashes) || (name_hash # postal_hash)) || (full_name_hash # address_hash)) || near_hashes))) WITH (gin_pending_list_limit='64');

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

CREATE INDEX ix_x_export_jobs_file_name ON public.export_jobs USING btree (lower(expected_file_name) text_pattern_ops) WHERE (expected_file_name IS NOT NULL);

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

CREATE INDEX ix_x_outbox_unpublished ON public.outbox USING btree (tenant_id, destination_id, created_at) WHERE (published_at IS NULL);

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

CREATE UNIQUE INDEX uq_subscriptions_default ON public.subscriptions USING btree (tenant_id, user_id) WHERE is_default;

CREATE INDEX usersessions_usersession_session_key_fd35de43_like ON public.usersessions_usersession USING btree (session_key varchar_pattern_ops);

CREATE INDEX usersessions_usersession_user_id_af5e0a6d ON public.usersessions_usersession USING btree (user_id);

CREATE STATISTICS public.st_x_export_jobs_failures (mcv) ON status, failure_reason FROM public.export_jobs;

CREATE TRIGGER tg_bulk_actions_wake AFTER UPDATE OF confirmed_at, finished_at ON public.bulk_actions FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_bulk_actions');

CREATE TRIGGER tg_connection_tests_wake AFTER INSERT ON public.connection_tests FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_contact_imports_feed AFTER UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_contact_imports_wake AFTER INSERT OR UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_imports', 'exports.schedule_imports');

CREATE TRIGGER tg_contacts_changes AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_log_changes();

CREATE TRIGGER tg_contacts_identifiers AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_keep_identifiers();

CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON public.contacts FOR EACH ROW WHEN (((old.email_hashes <> new.email_hashes) OR (old.name_hash <> new.name_hash) OR (old.full_name_hash <> new.full_name_hash))) EXECUTE FUNCTION public.contacts_follow_person();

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

CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON public.feed_events FOR EACH ROW WHEN (public.exports_is_subscribed(new.tenant_id, new.kind)) EXECUTE FUNCTION public.exports_wake('exports.notify');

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

ALTER TABLE ONLY public.api_tokens
    ADD CONSTRAINT api_tokens_issued_by_id_5b817ce5_fk_auth_user_id FOREIGN KEY (issued_by_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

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
    ADD CONSTRAINT database_syncs_target_list_id_ba05d94a_fk_lists_id FOREIGN KEY (target_list_id) REFERENCES public.lists(id) DEFERRABLE INITIALLY DEFERRED;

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
