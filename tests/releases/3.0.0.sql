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
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    -- A field's new role changes the hashes, but no value.
    IF OLD.full_name_hash <> NEW.full_name_hash AND OLD.updated_at <> NEW.updated_at
       AND (OLD.address_hash = NEW.address_hash) IS NOT TRUE THEN
        IF NOT EXISTS (
            SELECT FROM unnest(OLD.email_hashes || OLD.phone_hashes) kept (hash)
            WHERE kept.hash = ANY (NEW.email_hashes || NEW.phone_hashes)
              AND (SELECT count(DISTINCT holder) < 10 FROM (
                       SELECT coalesce(full_name_hash, id) AS holder
                       FROM public.contact_lookups lookup,
                       LATERAL (SELECT * FROM public.contacts WHERE id = lookup.contact_id OFFSET 0) contact
                       WHERE lookup.hashes @> ARRAY[kept.hash]
                         AND external_id IS NOT NULL AND kept.hash = ANY (email_hashes || phone_hashes) LIMIT 200) holders)
        ) THEN
            SELECT revision + 1 INTO STRICT NEW.first_revision FROM public.contact_stores WHERE tenant_id = NEW.tenant_id;
        END IF;
    END IF;
    RETURN NEW;
END $$;

CREATE FUNCTION public.contacts_keep_identifiers() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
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
      AND (r.widened_at > j.created_at
           OR r.id IN (SELECT request_id FROM public.privacy_links WHERE confirmed_at > j.created_at));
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

CREATE FUNCTION public.export_attempt_events_arrival() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog'
    AS $$
DECLARE
    job public.export_jobs;
BEGIN
    IF NEW.kind = 'DeliveryEvidence' THEN
        SELECT * INTO job FROM public.export_jobs WHERE id = NEW.job_id;
        IF job.status = 'Failed' AND public.exports_shows_arrival(job, NEW) THEN
            PERFORM public.exports_reopen_requests(job);
        END IF;
    END IF;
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
        PERFORM public.exports_reopen_requests(NEW);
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
    purposes text[] DEFAULT '{}'::text[] NOT NULL,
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
            PERFORM FROM public.delta_files
            WHERE id = file.id AND (file.state = 'Obsolete' OR NOT has_forgotten_removals) FOR UPDATE SKIP LOCKED;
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

CREATE FUNCTION public.exports_contains_suppressed(tenant uuid, contract_purposes text[], built_revision bigint, parts integer[], members bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
    -- OFFSET 0 forces one index lookup for each request. A session keeps its plan, and a join that was planned for
    -- empty tables would compare every request with every link.
    RETURN EXISTS (
        SELECT FROM public.privacy_requests r,
             LATERAL (SELECT * FROM public.privacy_links WHERE request_id = r.id OFFSET 0) l
        WHERE r.tenant_id = tenant AND r.lifted_at IS NULL AND public.exports_covers(r.purposes, contract_purposes)
          AND get_bit(members, (array_position(parts, (l.contact_id >> 16)::int) - 1) * 65536 + (l.contact_id & 65535)) = 1
          AND (l.excluded_at IS NOT NULL
               OR l.confirmed_at IS NOT NULL AND built_revision BETWEEN l.first_revision AND l.last_revision
               OR l.state = 'Former' AND EXISTS (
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

CREATE FUNCTION public.exports_covers(objected text[], purposes text[]) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT coalesce(purposes, '{}') = '{}' OR objected && purposes
$$;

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
                WHEN j.status = 'Completed' AND EXISTS (  -- the partner was asked to delete it unused
                    SELECT FROM public.recalls r WHERE r.job_id = j.id AND r.state = 'Asked') THEN 'InDoubt'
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
        -- If the ID was reused, the person can also be in files that never arrived, which `sent` omits.
        SELECT f.destination_id, r.key, r.ctid
        FROM public.delta_rows r
        JOIN public.contacts holder ON holder.id = r.contact_id
        JOIN public.delta_files f ON f.id = r.file_id
        JOIN public.exports_delta_files(f.destination_id) s ON s.id = f.id
        WHERE r.contact_id = ANY (contact_ids)
          AND (s.state = 'Obsolete' OR s.state = 'Failed' AND NOT EXISTS (
                   SELECT FROM public.authorized_files built
                   WHERE built.attempt_id = f.attempt_id AND built.revision >= holder.first_revision))
        UNION
        -- Earlier rows of other contacts under the same key would otherwise become its latest row again.
        SELECT f.destination_id, sent.key, r.row_id
        FROM sent, public.exports_rows_of_key(sent.key_hash, sent.key) r, public.delta_files f
        WHERE f.id = r.file_id AND f.destination_id = sent.destination_id AND r.file_id < sent.file_id),
    erased AS (
        DELETE FROM public.delta_rows
        WHERE ctid = ANY (ARRAY(SELECT row_id FROM candidate WHERE (destination_id, key) NOT IN (TABLE pending)))
        RETURNING file_id, row_hash),
    flagged AS (
        UPDATE public.delta_files SET has_forgotten_removals = true
        WHERE id IN (SELECT file_id FROM erased WHERE row_hash IS NULL)
          AND id IN (SELECT file_id FROM sent))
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

CREATE FUNCTION public.exports_failed_but_arrived(job public.export_jobs) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT job.status = 'Failed' AND EXISTS (
        SELECT FROM public.export_attempt_events e
        WHERE e.job_id = job.id AND e.attempt_id = job.attempt_id AND public.exports_shows_arrival(job, e))
$$;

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
    SET enable_seqscan TO 'off'
    AS $$
    SELECT given.hash, given.is_entered, holders.names >= min_names,
           coalesce(CASE WHEN given.is_entered OR holders.names < min_names THEN holders.numbers END, '{}')
    FROM unnest(hashes, entered) given (hash, is_entered),
    LATERAL (SELECT count(DISTINCT coalesce(full_name_hash, id))
                        FILTER (WHERE external_id IS NOT NULL AND given.hash <> ALL (former_email_hashes)) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR given.hash <> ALL (former_email_hashes)) AS numbers
             FROM public.contact_lookups lookup,
             -- OFFSET 0 forces an index lookup per contact, even while the statistics are out of date.
             LATERAL (SELECT * FROM public.contacts WHERE id = lookup.contact_id OFFSET 0) contact
             WHERE lookup.hashes @> ARRAY[given.hash]) holders
$$;

CREATE FUNCTION public.exports_forget_deleted_contacts() RETURNS void
    LANGUAGE sql
    AS $$
    WITH recorded AS (
        SELECT f.attempt_id, j.destination_id, e.recorded_at,
               d.kind = 'download' OR f.counts ->> 'before_narrowing' IS NOT NULL AS is_partial,
               j.status NOT IN ('Queued', 'Running', 'Delivering', 'OutcomeUnknown')
               AND e.recorded_at < clock_timestamp() - make_interval(days => c.keep_days) AS is_expired
        FROM public.authorized_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.export_attempt_events e ON (e.job_id, e.attempt_id, e.kind) = (j.id, f.attempt_id, 'Claimed')
        JOIN public.destination_contracts c ON c.id = e.contract_id
        JOIN public.destinations d ON d.id = j.destination_id),
    lapsed AS (
        SELECT attempt_id
        FROM (SELECT *, bool_or(is_partial AND is_expired)
                            OVER (PARTITION BY destination_id ORDER BY recorded_at DESC) AS is_followed
              FROM recorded) files
        WHERE is_expired AND is_followed)
    UPDATE public.former_identifiers i SET external_id = NULL, originals = '{}', normalized = '{}'
    FROM public.exports_unsent_identifiers(ARRAY(TABLE lapsed)) unsent
    JOIN public.contacts contact ON contact.id = unsent.contact_id AND contact.external_id IS NULL
    WHERE (i.contact_id, i.last_revision) = (unsent.contact_id, unsent.last_revision)
      AND (i.external_id IS NOT NULL OR i.originals <> '{}')
      AND i.recorded_at < clock_timestamp() - interval '2 days'
      AND i.contact_id NOT IN (SELECT unnest(contact_ids) FROM public.privacy_notices WHERE closed_at IS NULL)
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
        RETURNING r.file_id, r.contact_id, f.state, sent.location, sent.delivery_authorized_at),
    flagged AS (
        UPDATE public.delta_files SET has_forgotten_removals = true
        WHERE id IN (SELECT file_id FROM forgotten WHERE state = 'Applied')),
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
    CONSTRAINT ck_attempt_events_decision CHECK ((((kind = ANY (ARRAY['Reconciled'::text, 'Corrected'::text])) OR (evidence_conclusion IS NULL)) AND ((kind = 'Reconciled'::text) OR (justification IS NULL)) AND ((kind = 'Corrected'::text) OR (NOT is_self_approved)) AND (evidence_conclusion = ANY (ARRAY['Completed'::text, 'OutcomeUnknown'::text, 'NotDelivered'::text, 'FinalNameOccupied'::text, 'OriginalDelivered'::text])))),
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
    manual_reason text DEFAULT ''::text NOT NULL,
    is_outage boolean DEFAULT false NOT NULL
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
           OR role IN ('given_name', 'family_name', 'full_name', 'street', 'house_number', 'address_line_2', 'address_line_3',
                       'postal_code', 'city')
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
        WHERE f.attempt_id = attempt AND public.exports_contains_suppressed(
            tenant, (public.exports_claimed_contract(f.job_id, attempt)).purposes, f.revision, c.parts, c.members));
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
    former_email_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    first_revision bigint DEFAULT 0 NOT NULL,
    row_hash bytea,
    updated_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    deleted_at timestamp with time zone,
    address_hash bigint,
    building_hash bigint,
    family_name_hash bigint,
    full_name_hash bigint,
    mailbox_hash bigint,
    near_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    near_phone_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    keys_digest bigint,
    flat_hash bigint,
    initials_hash bigint,
    near_address_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    near_building_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    district_hash bigint,
    mention_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    other_email_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL
);

CREATE FUNCTION public.exports_lookup_hashes(contact public.contacts) RETURNS bigint[]
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT contact.email_hashes || contact.phone_hashes || contact.former_email_hashes || contact.near_hashes
           || contact.mention_hashes
           || array_remove(ARRAY[contact.full_name_hash # contact.address_hash, contact.district_hash], NULL)
$$;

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

CREATE FUNCTION public.exports_needs_notice(objected text[], notified text[], contract uuid) RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    IF notified @> objected THEN
        RETURN false;
    END IF;
    -- Only an objection to all five purposes asks for deletion, which is new even if every use was already forbidden.
    IF cardinality(objected) = 5 THEN
        RETURN true;
    END IF;
    RETURN public.exports_covers(
        ARRAY(SELECT unnest(objected) EXCEPT SELECT unnest(notified)),
        ARRAY(SELECT unnest(purposes) FROM (
            SELECT later.purposes, later.account = sent.account AS is_same_account,
                   row_number() OVER (ORDER BY later.version) = 1 AS is_first
            FROM public.destination_contracts sent
            JOIN public.destination_contracts later
              ON later.destination_id = sent.destination_id AND later.version >= sent.version
            WHERE sent.id = contract AND later.purposes <> '{}'
              AND (later.id = sent.id OR EXISTS (SELECT FROM public.contract_decisions d
                                                 WHERE d.contract_id = later.id AND d.decision = 'Confirmed'))) approved
              WHERE is_same_account OR is_first));
END $$;

CREATE FUNCTION public.exports_never_left(job public.export_jobs) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT EXISTS (SELECT FROM public.destinations d WHERE d.id = job.destination_id AND d.kind = 'download')
       AND (job.status = 'Failed' OR EXISTS (SELECT FROM public.stored_files f WHERE f.job_id = job.id))
       AND NOT EXISTS (SELECT FROM public.downloads r WHERE r.file_id = job.id)
$$;

CREATE FUNCTION public.exports_outlives_objection(job public.export_jobs, objected text[]) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT NOT public.exports_covers(objected, c.purposes) AND public.exports_needs_notice(objected, '{}', c.id)
    FROM public.exports_claimed_contract(job.id, job.attempt_id) c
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
                     AND public.exports_evidence(r.detail) ->> 'kind' = 'cleaned_up')
                   AND NOT public.exports_failed_but_arrived(j)) AS was_sent,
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
    text AS (  -- what determines the partner's holdings stays: rejections, clean-ups, and arrivals of failed exports
        UPDATE public.export_attempt_events e SET detail = NULL FROM expired x JOIN public.export_jobs j ON j.id = x.job_id
        WHERE e.job_id = x.job_id AND e.attempt_id = x.attempt_id AND e.kind = 'DeliveryEvidence'
          AND NOT public.exports_is_rejection(e.detail) AND NOT public.exports_evidence(e.detail) @> '{"kind": "cleaned_up"}'
          AND NOT (j.status = 'Failed' AND public.exports_shows_arrival(j, e))
          -- So does a later answer of the partner, or the arrival that it withdrew would dispute the record again.
          AND NOT (public.exports_evidence(e.detail) @> '{"kind": "partner_statement"}' AND public.exports_failed_but_arrived(j))
        RETURNING 1)
    SELECT (SELECT count(*) FROM list), (SELECT count(*) FROM text);

    -- Former identifiers that no recorded file contains. Recent ones may be in a file that is not authorized yet.
    DELETE FROM public.former_identifiers i USING public.exports_unsent_identifiers('{}') unsent
    WHERE (i.contact_id, i.last_revision) = (unsent.contact_id, unsent.last_revision)
      AND i.recorded_at < clock_timestamp() - interval '2 days';
    PERFORM public.exports_forget_deleted_contacts();
END $$;

CREATE FUNCTION public.exports_reopen_requests(job public.export_jobs) RETURNS void
    LANGUAGE sql
    AS $$
    -- Judged once for each scope, because a file of objections can give a tenant very many requests with the same one.
    WITH narrow AS MATERIALIZED (
        SELECT DISTINCT purposes FROM public.privacy_requests
        WHERE tenant_id = job.tenant_id AND lifted_at IS NULL AND cardinality(purposes) < 5)
    UPDATE public.privacy_requests r SET process_at = clock_timestamp()
    WHERE r.tenant_id = job.tenant_id AND r.lifted_at IS NULL
      AND (greatest(r.created_at, r.widened_at) > job.created_at - interval '1 minute'
           OR r.id IN (SELECT request_id FROM public.privacy_links WHERE confirmed_at > job.created_at - interval '1 minute')
           OR r.purposes IN (SELECT purposes FROM narrow WHERE public.exports_outlives_objection(job, purposes)))
$$;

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

CREATE FUNCTION public.exports_shows_arrival(job public.export_jobs, event public.export_attempt_events) RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
    evidence jsonb;
BEGIN
    IF event.kind <> 'DeliveryEvidence' THEN
        -- A person's decision records what the evidence proved at the time. Any other outcome needs proof.
        RETURN coalesce(event.evidence_conclusion, event.outcome, '') = 'Completed';
    END IF;
    evidence := public.exports_evidence(event.detail);
    RETURN (CASE evidence ->> 'kind'
        WHEN 'found_by_replacement' THEN true
        WHEN 'partner_statement' THEN evidence @> '{"received": true}'
        WHEN 'acknowledged' THEN evidence @> '{"accepted": true, "binding": "attempt"}'
        WHEN 'published' THEN evidence #>> '{files, 0, response, reply}' = 'accepted'
                           OR evidence #>> '{files, 0, after, sha256}' = encode(job.expected_file_sha256, 'hex')
        WHEN 'later_check' THEN evidence -> 'files' -> job.expected_file_name ->> 'sha256' = encode(job.expected_file_sha256, 'hex')
    END) IS TRUE;
END $$;

CREATE FUNCTION public.exports_suppressed_contacts(tenant uuid, contract_purposes text[]) RETURNS SETOF bigint
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN QUERY
    SELECT l.contact_id FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
    WHERE r.tenant_id = tenant AND r.lifted_at IS NULL AND l.excluded_at IS NOT NULL
      AND public.exports_covers(r.purposes, contract_purposes);
END $$;

CREATE FUNCTION public.exports_unsent_identifiers(ignored_attempts uuid[]) RETURNS TABLE(contact_id bigint, last_revision bigint)
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
    step record;
    sent bit(65536);  -- the contacts of the current part that were in a file since they last changed
    bit_number int;
BEGIN
    FOR step IN
        WITH changes AS (
            SELECT i.tenant_id, (i.contact_id >> 16)::int AS part, i.last_revision AS revision,
                   i.contact_id AS changed_id, NULL::bytea AS members
            FROM public.former_identifiers i),
        files AS (
            SELECT j.tenant_id, l.part, f.revision, NULL::bigint, l.members
            FROM public.exported_contacts l
            JOIN public.authorized_files f USING (attempt_id)
            JOIN public.export_jobs j ON j.id = f.job_id
            WHERE j.tenant_id IN (SELECT tenant_id FROM public.former_identifiers)
              AND NOT EXISTS (SELECT FROM unnest(ignored_attempts) ignored WHERE ignored = f.attempt_id))
        SELECT changed_id, revision, members,
               row_number() OVER (PARTITION BY tenant_id, part ORDER BY revision, changed_id NULLS FIRST) AS position
        FROM (TABLE changes UNION ALL TABLE files) steps
        ORDER BY tenant_id, part, position
    LOOP
        IF step.position = 1 THEN
            sent := B'0'::bit(65536);
        END IF;
        IF step.changed_id IS NULL THEN
            sent := sent | ('x' || encode(step.members, 'hex'))::bit(65536);  -- bytea has no OR
            CONTINUE;
        END IF;

        bit_number := (step.changed_id & 65535) # 7;  -- a bit string counts each byte's bits from the other end
        IF get_bit(sent, bit_number) = 0 THEN
            contact_id := step.changed_id;
            last_revision := step.revision;
            RETURN NEXT;
        END IF;
        sent := set_bit(sent, bit_number, 0);
    END LOOP;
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
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    new_selection_id uuid,
    old_selection_id uuid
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
    problem text DEFAULT ''::text NOT NULL,
    last_action text DEFAULT ''::text NOT NULL,
    acted_at timestamp with time zone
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
    lease_expires_at timestamp with time zone,
    form_values jsonb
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
    "position" smallint NOT NULL,
    opt_out_value character varying(5) DEFAULT ''::character varying NOT NULL,
    opt_out_purposes text[] DEFAULT '{}'::text[] NOT NULL,
    CONSTRAINT ck_contact_fields_opt_out_purposes CHECK ((((opt_out_purposes = '{}'::text[]) AND ((opt_out_value)::text = ''::text)) OR ((NOT ((opt_out_value)::text = ''::text)) AND (NOT (opt_out_purposes = '{}'::text[]))))),
    CONSTRAINT ck_contact_fields_opt_out_value CHECK ((((opt_out_value)::text = ''::text) OR (((opt_out_value)::text = ANY ((ARRAY['true'::character varying, 'false'::character varying])::text[])) AND ((type)::text = 'boolean'::text))))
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
    tenant_id uuid NOT NULL,
    sync_id uuid,
    target_list_id uuid,
    as_of timestamp with time zone,
    stalls_at timestamp with time zone,
    due_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    failing_since timestamp with time zone,
    kept_newer integer DEFAULT 0 NOT NULL,
    kept_numbers bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    file_id bigint,
    resolution text DEFAULT 'none'::text NOT NULL,
    holds_exports boolean GENERATED ALWAYS AS ((((source = ANY (ARRAY['api'::text, 'command'::text])) OR (created_by ~~ 'schedule:%'::text)) AND (((resolution = 'none'::text) AND (status = 'Failed'::text)) OR (status = ANY (ARRAY['Mapping'::text, 'Waiting'::text])) OR ((status = ANY (ARRAY['Queued'::text, 'Running'::text])) AND (NOT (risks = '[]'::jsonb)))))) STORED,
    stall_cause text DEFAULT ''::text NOT NULL,
    late_opt_outs integer DEFAULT 0 NOT NULL,
    late_opt_out_numbers bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    CONSTRAINT ck_contact_imports_choices CHECK (((mode = ANY (ARRAY['merge'::text, 'full'::text])) AND (source = ANY (ARRAY['console'::text, 'api'::text, 'command'::text, 'sync'::text, 'field'::text])) AND (status = ANY (ARRAY['Mapping'::text, 'Queued'::text, 'Running'::text, 'Waiting'::text, 'Completed'::text, 'Unchanged'::text, 'Failed'::text, 'Canceled'::text])) AND (target = ANY (ARRAY['contacts'::text, 'list'::text, 'objections'::text])))),
    CONSTRAINT ck_contact_imports_finished CHECK ((((status = ANY (ARRAY['Mapping'::text, 'Waiting'::text, 'Queued'::text, 'Running'::text])) AND (finished_at IS NULL)) OR ((NOT (status = ANY (ARRAY['Mapping'::text, 'Waiting'::text, 'Queued'::text, 'Running'::text]))) AND (finished_at IS NOT NULL)))),
    CONSTRAINT ck_contact_imports_lease CHECK (((NOT (status = 'Running'::text)) OR (lease_expires_at IS NOT NULL))),
    CONSTRAINT ck_contact_imports_resolution CHECK (((resolution = 'none'::text) OR ((resolution = ANY (ARRAY['skipped'::text, 'made_up_for'::text])) AND (status = 'Failed'::text)) OR ((resolution = 'seen'::text) AND (status = ANY (ARRAY['Completed'::text, 'Unchanged'::text]))))),
    CONSTRAINT ck_contact_imports_stall CHECK ((((stall_cause = ''::text) AND (stalls_at IS NULL)) OR ((stall_cause = ANY (ARRAY['no_change'::text, 'no_file'::text, 'old_files'::text, 'overwritten'::text])) AND (stalls_at IS NOT NULL)))),
    CONSTRAINT ck_contact_imports_sync CHECK (((source = 'sync'::text) OR ((file_id IS NULL) AND (sync_id IS NULL) AND (NOT (status = 'Unchanged'::text)))))
);

CREATE TABLE public.contact_lookups (
    contact_id bigint NOT NULL,
    hashes bigint[] NOT NULL,
    search_terms tsvector
);

CREATE TABLE public.contact_stores (
    tenant_id uuid NOT NULL,
    ciphertext bytea NOT NULL,
    revision bigint DEFAULT 0 NOT NULL,
    imported_at timestamp with time zone,
    hashed_revision bigint DEFAULT 0,
    logged_since timestamp with time zone,
    CONSTRAINT ck_contacts_hashed CHECK ((hashed_revision = revision))
);

CREATE TABLE public.contact_writes (
    id bigint NOT NULL,
    data_time timestamp with time zone NOT NULL,
    arrived_at timestamp with time zone NOT NULL,
    kind text NOT NULL,
    contacts bytea NOT NULL,
    field_ids bigint[] NOT NULL,
    id_hash bigint,
    tenant_id uuid NOT NULL,
    CONSTRAINT ck_contact_writes_kind CHECK ((kind = ANY (ARRAY['values'::text, 'addition'::text, 'full'::text, 'deletion'::text])))
);

ALTER TABLE public.contact_writes ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.contact_writes_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    recorded_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    counted_rows bigint,
    partner_deduplicates boolean DEFAULT false NOT NULL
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
    listed_at timestamp with time zone,
    is_running_list boolean DEFAULT false NOT NULL,
    purposes text[] DEFAULT '{}'::text[] NOT NULL,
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
    is_compacted boolean DEFAULT false NOT NULL,
    has_forgotten_removals boolean DEFAULT false NOT NULL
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

CREATE TABLE public.duplicate_closures (
    id bigint NOT NULL,
    state text NOT NULL,
    closed_by text,
    closed_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    job_id uuid NOT NULL,
    CONSTRAINT ck_duplicate_closures_state CHECK ((((closed_by IS NULL) AND (state = 'BeforeUpgrade'::text)) OR ((closed_by IS NOT NULL) AND (state = ANY (ARRAY['Asked'::text, 'NotNeeded'::text])))))
);

ALTER TABLE public.duplicate_closures ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.duplicate_closures_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

ALTER TABLE public.export_attempt_events ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.export_attempt_events_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.export_problems (
    job_id uuid NOT NULL,
    status text NOT NULL,
    attempt_count integer NOT NULL,
    error_type text NOT NULL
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
    number bigint,
    subject_id uuid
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
    is_variant boolean DEFAULT false NOT NULL,
    entry_hashes bigint[],
    import_id uuid,
    line integer,
    digits_hash bigint
);

CREATE TABLE public.list_matches (
    list_id uuid NOT NULL,
    contact_id bigint NOT NULL,
    address_hash bigint,
    building_hash bigint,
    closeness text DEFAULT 'Exact'::text NOT NULL,
    hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL
);

CREATE TABLE public.list_releases (
    hashes bigint[] NOT NULL,
    contact_id bigint NOT NULL,
    list_id uuid NOT NULL,
    full_name_hash bigint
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
    rejected_name bigint,
    basis text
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
    closed_at timestamp with time zone,
    purposes text[] DEFAULT '{marketing_post,marketing_email,marketing_phone,marketing_other,service}'::text[] NOT NULL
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
    received_on date DEFAULT (clock_timestamp())::date NOT NULL,
    import_id uuid,
    line integer,
    purposes text[] DEFAULT '{marketing_post,marketing_email,marketing_phone,marketing_other,service}'::text[] NOT NULL,
    entered_purposes text[],
    widened_at timestamp with time zone,
    CONSTRAINT ck_privacy_requests_purposes CHECK (((purposes <@ ARRAY['marketing_post'::text, 'marketing_email'::text, 'marketing_phone'::text, 'marketing_other'::text, 'service'::text]) AND ((
CASE
    WHEN (purposes IS NULL) THEN NULL::integer
    ELSE COALESCE(array_length(purposes, 1), 0)
END >= 1) AND (
CASE
    WHEN (purposes IS NULL) THEN NULL::integer
    ELSE COALESCE(array_length(purposes, 1), 0)
END <= 5)) AND ((kind = 'Objection'::text) OR (purposes @> ARRAY['marketing_post'::text, 'marketing_email'::text, 'marketing_phone'::text, 'marketing_other'::text, 'service'::text]))))
);

CREATE TABLE public.process_heartbeats (
    process_id text NOT NULL,
    role text NOT NULL,
    started_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    seen_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    problem text DEFAULT ''::text NOT NULL,
    label text DEFAULT ''::text NOT NULL
);

CREATE TABLE public.recalls (
    id bigint NOT NULL,
    request_id uuid NOT NULL,
    is_from_console boolean NOT NULL,
    state text DEFAULT 'Open'::text NOT NULL,
    closed_by text,
    closed_at timestamp with time zone,
    job_id uuid NOT NULL,
    is_mistake_report boolean DEFAULT false NOT NULL,
    CONSTRAINT ck_recalls_state CHECK ((((closed_at IS NULL) AND (closed_by IS NULL) AND (state = 'Open'::text)) OR ((closed_at IS NOT NULL) AND (closed_by IS NOT NULL) AND (state = ANY (ARRAY['Asked'::text, 'NotNeeded'::text])))))
);

ALTER TABLE public.recalls ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.recalls_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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

CREATE TABLE public.reported_problems (
    id bigint NOT NULL,
    kind text NOT NULL,
    job_id uuid NOT NULL
);

ALTER TABLE public.reported_problems ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.reported_problems_id_seq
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

CREATE TABLE public.sign_on_issuers (
    link_id integer NOT NULL,
    url text NOT NULL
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
    is_edited boolean DEFAULT false NOT NULL,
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

CREATE TABLE public.sync_files (
    id bigint NOT NULL,
    name text,
    version text NOT NULL,
    digest text NOT NULL,
    state text NOT NULL,
    data_time timestamp with time zone NOT NULL,
    time_source text NOT NULL,
    listed_at timestamp with time zone NOT NULL,
    is_listed boolean NOT NULL,
    due_at timestamp with time zone NOT NULL,
    sync_id uuid NOT NULL,
    is_too_old boolean DEFAULT false NOT NULL,
    CONSTRAINT ck_sync_files_state CHECK ((state = ANY (ARRAY['pending'::text, 'waiting'::text, 'failed'::text, 'lost'::text, 'imported'::text, 'superseded'::text, 'skipped'::text])))
);

ALTER TABLE public.sync_files ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.sync_files_id_seq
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
	(1, 1, '570708dc-ec72-402b-a8f8-28f961e5658a');

INSERT INTO public.api_clients VALUES
	(1, 'crm-a02df2eb', '["create", "view", "cancel", "terms", "replace", "privacy", "import", "read_contacts", "write_contacts", "partners"]', true);

INSERT INTO public.api_tokens VALUES
	('2d72f00ad9227fe5dcf0d2786b905ec2937088969bce452887f781c896ca725a', '1850f8eb', 1, NULL, 'acb88cb1-3d60-46c8-b415-469b1fec34d9', '2027-01-08 12:33:33.094745+00', '2028-01-08 12:33:33.087031+00', '2027-01-08 12:33:33.497692+00', NULL);

INSERT INTO public.audit_entries VALUES
	(1, '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:carl', 'Created list', 'exports.identifierlist:11301386-6b19-40d9-9f79-b922bf6db2aa', 'Do not call', 'Phone number. No maximum age.', '2027-01-08 12:33:30.227847+00', NULL, NULL),
	(2, '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:carl', 'Added to list', 'exports.identifierlist:11301386-6b19-40d9-9f79-b922bf6db2aa', 'Do not call', 'Version 1: 1 added, 0 removed. Import 24549534.', '2027-01-08 12:33:30.630973+00', NULL, NULL),
	(3, '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:dora', 'Recorded privacy request', 'exports.privacyrequest:1f9e6ba3-826e-4fa2-8e49-27edb68c133f', 'Objection 1f9e6ba3', '', '2027-01-08 12:33:30.743741+00', NULL, NULL);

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
	(1, 1, 65),
	(2, 1, 34),
	(3, 1, 4),
	(4, 1, 69),
	(5, 1, 40),
	(6, 1, 73),
	(7, 1, 43),
	(8, 1, 111),
	(9, 1, 16),
	(10, 1, 49),
	(11, 1, 93),
	(12, 1, 24),
	(13, 1, 61),
	(14, 2, 65),
	(15, 2, 34),
	(16, 2, 4),
	(17, 2, 69),
	(18, 2, 40),
	(19, 2, 8),
	(20, 2, 73),
	(21, 2, 43),
	(22, 2, 107),
	(23, 2, 12),
	(24, 2, 111),
	(25, 2, 16),
	(26, 2, 49),
	(27, 2, 93),
	(28, 2, 24),
	(29, 2, 61),
	(30, 3, 4),
	(31, 3, 16),
	(32, 3, 24),
	(33, 3, 34),
	(34, 3, 40),
	(35, 3, 43),
	(36, 3, 48),
	(37, 3, 49),
	(38, 3, 50),
	(39, 3, 51),
	(40, 3, 53),
	(41, 3, 56),
	(42, 3, 61),
	(43, 3, 65),
	(44, 3, 69),
	(45, 3, 73),
	(46, 3, 93),
	(47, 3, 94),
	(48, 3, 111),
	(49, 4, 65),
	(50, 4, 34),
	(51, 4, 4),
	(52, 4, 69),
	(53, 4, 39),
	(54, 4, 40),
	(55, 4, 73),
	(56, 4, 43),
	(57, 4, 111),
	(58, 4, 16),
	(59, 4, 48),
	(60, 4, 50),
	(61, 4, 49),
	(62, 4, 93),
	(63, 4, 24),
	(64, 4, 57),
	(65, 4, 61),
	(66, 5, 65),
	(67, 5, 34),
	(68, 5, 4),
	(69, 5, 69),
	(70, 5, 40),
	(71, 5, 73),
	(72, 5, 43),
	(73, 5, 111),
	(74, 5, 16),
	(75, 5, 49),
	(76, 5, 52),
	(77, 5, 53),
	(78, 5, 93),
	(79, 5, 24),
	(80, 5, 61),
	(81, 6, 65),
	(82, 6, 34),
	(83, 6, 4),
	(84, 6, 69),
	(85, 6, 40),
	(86, 6, 73),
	(87, 6, 43),
	(88, 6, 111),
	(89, 6, 16),
	(90, 6, 49),
	(91, 6, 93),
	(92, 6, 54),
	(93, 6, 55),
	(94, 6, 24),
	(95, 6, 61),
	(96, 7, 65),
	(97, 7, 34),
	(98, 7, 4),
	(99, 7, 69),
	(100, 7, 39);
INSERT INTO public.auth_group_permissions VALUES
	(101, 7, 40),
	(102, 7, 73),
	(103, 7, 43),
	(104, 7, 45),
	(105, 7, 46),
	(106, 7, 47),
	(107, 7, 16),
	(108, 7, 49),
	(109, 7, 111),
	(110, 7, 93),
	(111, 7, 24),
	(112, 7, 61),
	(113, 8, 65),
	(114, 8, 34),
	(115, 8, 35),
	(116, 8, 4),
	(117, 8, 69),
	(118, 8, 39),
	(119, 8, 40),
	(120, 8, 41),
	(121, 8, 73),
	(122, 8, 43),
	(123, 8, 44),
	(124, 8, 42),
	(125, 8, 111),
	(126, 8, 16),
	(127, 8, 49),
	(128, 8, 93),
	(129, 8, 24),
	(130, 8, 61),
	(131, 9, 4),
	(132, 9, 5),
	(133, 9, 7),
	(134, 9, 8),
	(135, 9, 9),
	(136, 9, 10),
	(137, 9, 12),
	(138, 9, 13),
	(139, 9, 14),
	(140, 9, 16),
	(141, 9, 21),
	(142, 9, 24),
	(143, 9, 25),
	(144, 9, 34),
	(145, 9, 40),
	(146, 9, 43),
	(147, 9, 49),
	(148, 9, 61),
	(149, 9, 65),
	(150, 9, 69),
	(151, 9, 73),
	(152, 9, 90),
	(153, 9, 91),
	(154, 9, 93),
	(155, 9, 107),
	(156, 9, 108),
	(157, 9, 109),
	(158, 9, 111);

INSERT INTO public.auth_permission VALUES
	(1, 'Can add tenant', 70, 'add_tenant'),
	(2, 'Can change tenant', 70, 'change_tenant'),
	(3, 'Can delete tenant', 70, 'delete_tenant'),
	(4, 'Can view tenant', 70, 'view_tenant'),
	(5, 'Can add membership', 47, 'add_membership'),
	(6, 'Can change membership', 47, 'change_membership'),
	(7, 'Can delete membership', 47, 'delete_membership'),
	(8, 'Can view membership', 47, 'view_membership'),
	(9, 'Can add API client', 8, 'add_client'),
	(10, 'Can change API client', 8, 'change_client'),
	(11, 'Can delete API client', 8, 'delete_client'),
	(12, 'Can view API client', 8, 'view_client'),
	(13, 'Can add destination', 27, 'add_destination'),
	(14, 'Can change destination', 27, 'change_destination'),
	(15, 'Can delete destination', 27, 'delete_destination'),
	(16, 'Can view destination', 27, 'view_destination'),
	(17, 'Can add destination secret', 29, 'add_destinationsecret'),
	(18, 'Can change destination secret', 29, 'change_destinationsecret'),
	(19, 'Can delete destination secret', 29, 'delete_destinationsecret'),
	(20, 'Can view destination secret', 29, 'view_destinationsecret'),
	(21, 'Can add destination contract', 28, 'add_destinationcontract'),
	(22, 'Can change destination contract', 28, 'change_destinationcontract'),
	(23, 'Can delete destination contract', 28, 'delete_destinationcontract'),
	(24, 'Can view destination contract', 28, 'view_destinationcontract'),
	(25, 'Can approve or decline a contract', 28, 'confirm_destinationcontract'),
	(26, 'Can add contract decision', 19, 'add_contractdecision'),
	(27, 'Can change contract decision', 19, 'change_contractdecision'),
	(28, 'Can delete contract decision', 19, 'delete_contractdecision'),
	(29, 'Can view contract decision', 19, 'view_contractdecision'),
	(30, 'Can add overwrite agreement', 49, 'add_overwriteagreement'),
	(31, 'Can change overwrite agreement', 49, 'change_overwriteagreement'),
	(32, 'Can delete overwrite agreement', 49, 'delete_overwriteagreement'),
	(33, 'Can view overwrite agreement', 49, 'view_overwriteagreement'),
	(34, 'Can view contact field', 13, 'view_contactfield'),
	(35, 'Can change contact field', 13, 'change_contactfield'),
	(36, 'Can add contact', 11, 'add_contact'),
	(37, 'Can change contact', 11, 'change_contact'),
	(38, 'Can delete contact', 11, 'delete_contact'),
	(39, 'Can view contact', 11, 'view_contact'),
	(40, 'Can view list', 42, 'view_identifierlist'),
	(41, 'Can change list', 42, 'change_identifierlist'),
	(42, 'Can change sync', 68, 'change_databasesync'),
	(43, 'Can view contact import', 14, 'view_contactimport'),
	(44, 'Can add contact import', 14, 'add_contactimport'),
	(45, 'Can add privacy request', 53, 'add_privacyrequest'),
	(46, 'Can change privacy request', 53, 'change_privacyrequest'),
	(47, 'Can view privacy request', 53, 'view_privacyrequest'),
	(48, 'Can add export', 35, 'add_exportjob'),
	(49, 'Can view export', 35, 'view_exportjob'),
	(50, 'Can cancel an export', 35, 'cancel_exportjob'),
	(51, 'Can move a queued export to another destination', 35, 'change_terms_exportjob'),
	(52, 'Can replace an export', 35, 'replace_exportjob'),
	(53, 'Can replace an export that is proved unsent', 35, 'replace_unsent_exportjob'),
	(54, 'Can reconcile an unknown outcome', 35, 'reconcile_exportjob'),
	(55, 'Can correct a recorded outcome', 35, 'correct_exportjob'),
	(56, 'Can dismiss a failed export', 35, 'dismiss_exportjob'),
	(57, 'Can start a download export and download its file', 35, 'download_exportjob'),
	(58, 'Can add delivery', 24, 'add_delivery'),
	(59, 'Can change delivery', 24, 'change_delivery'),
	(60, 'Can delete delivery', 24, 'delete_delivery'),
	(61, 'Can view delivery', 24, 'view_delivery'),
	(62, 'Can add attempt event', 33, 'add_exportattemptevent'),
	(63, 'Can change attempt event', 33, 'change_exportattemptevent'),
	(64, 'Can delete attempt event', 33, 'delete_exportattemptevent'),
	(65, 'Can view attempt event', 33, 'view_exportattemptevent'),
	(66, 'Can add cancellation request', 7, 'add_cancellationrequest'),
	(67, 'Can change cancellation request', 7, 'change_cancellationrequest'),
	(68, 'Can delete cancellation request', 7, 'delete_cancellationrequest'),
	(69, 'Can view cancellation request', 7, 'view_cancellationrequest'),
	(70, 'Can add outbox message', 48, 'add_outboxmessage'),
	(71, 'Can change outbox message', 48, 'change_outboxmessage'),
	(72, 'Can delete outbox message', 48, 'delete_outboxmessage'),
	(73, 'Can view outbox message', 48, 'view_outboxmessage'),
	(74, 'Can add creation request', 21, 'add_creationrequest'),
	(75, 'Can change creation request', 21, 'change_creationrequest'),
	(76, 'Can delete creation request', 21, 'delete_creationrequest'),
	(77, 'Can view creation request', 21, 'view_creationrequest'),
	(78, 'Can add terms change', 71, 'add_termschange'),
	(79, 'Can change terms change', 71, 'change_termschange'),
	(80, 'Can delete terms change', 71, 'delete_termschange'),
	(81, 'Can view terms change', 71, 'view_termschange'),
	(82, 'Can add export rejection', 37, 'add_exportrejection'),
	(83, 'Can change export rejection', 37, 'change_exportrejection'),
	(84, 'Can delete export rejection', 37, 'delete_exportrejection'),
	(85, 'Can view export rejection', 37, 'view_exportrejection'),
	(86, 'Can add authorized file', 3, 'add_authorizedfile'),
	(87, 'Can change authorized file', 3, 'change_authorizedfile'),
	(88, 'Can delete authorized file', 3, 'delete_authorizedfile'),
	(89, 'Can view authorized file', 3, 'view_authorizedfile'),
	(90, 'Can add hold', 41, 'add_hold'),
	(91, 'Can change hold', 41, 'change_hold'),
	(92, 'Can delete hold', 41, 'delete_hold'),
	(93, 'Can view hold', 41, 'view_hold'),
	(94, 'Can release an export held by a safety check', 41, 'release_guard'),
	(95, 'Can add attempt progress', 1, 'add_attemptprogress'),
	(96, 'Can change attempt progress', 1, 'change_attemptprogress'),
	(97, 'Can delete attempt progress', 1, 'delete_attemptprogress'),
	(98, 'Can view attempt progress', 1, 'view_attemptprogress'),
	(99, 'Can add process heartbeat', 54, 'add_processheartbeat'),
	(100, 'Can change process heartbeat', 54, 'change_processheartbeat');
INSERT INTO public.auth_permission VALUES
	(101, 'Can delete process heartbeat', 54, 'delete_processheartbeat'),
	(102, 'Can view process heartbeat', 54, 'view_processheartbeat'),
	(103, 'Can add background job', 4, 'add_backgroundjob'),
	(104, 'Can change background job', 4, 'change_backgroundjob'),
	(105, 'Can delete background job', 4, 'delete_backgroundjob'),
	(106, 'Can view background job', 4, 'view_backgroundjob'),
	(107, 'Can view audit entry', 2, 'view_auditentry'),
	(108, 'Can add schedule', 60, 'add_schedule'),
	(109, 'Can change schedule', 60, 'change_schedule'),
	(110, 'Can delete schedule', 60, 'delete_schedule'),
	(111, 'Can view schedule', 60, 'view_schedule'),
	(112, 'Can add permission', 74, 'add_permission'),
	(113, 'Can change permission', 74, 'change_permission'),
	(114, 'Can delete permission', 74, 'delete_permission'),
	(115, 'Can view permission', 74, 'view_permission'),
	(116, 'Can add group', 73, 'add_group'),
	(117, 'Can change group', 73, 'change_group'),
	(118, 'Can delete group', 73, 'delete_group'),
	(119, 'Can view group', 73, 'view_group'),
	(120, 'Can add user', 75, 'add_user'),
	(121, 'Can change user', 75, 'change_user'),
	(122, 'Can delete user', 75, 'delete_user'),
	(123, 'Can view user', 75, 'view_user'),
	(124, 'Can add log entry', 76, 'add_logentry'),
	(125, 'Can change log entry', 76, 'change_logentry'),
	(126, 'Can delete log entry', 76, 'delete_logentry'),
	(127, 'Can view log entry', 76, 'view_logentry'),
	(128, 'Can add content type', 77, 'add_contenttype'),
	(129, 'Can change content type', 77, 'change_contenttype'),
	(130, 'Can delete content type', 77, 'delete_contenttype'),
	(131, 'Can view content type', 77, 'view_contenttype'),
	(132, 'Can add session', 78, 'add_session'),
	(133, 'Can change session', 78, 'change_session'),
	(134, 'Can delete session', 78, 'delete_session'),
	(135, 'Can view session', 78, 'view_session'),
	(136, 'Can add email address', 79, 'add_emailaddress'),
	(137, 'Can change email address', 79, 'change_emailaddress'),
	(138, 'Can delete email address', 79, 'delete_emailaddress'),
	(139, 'Can view email address', 79, 'view_emailaddress'),
	(140, 'Can add email confirmation', 80, 'add_emailconfirmation'),
	(141, 'Can change email confirmation', 80, 'change_emailconfirmation'),
	(142, 'Can delete email confirmation', 80, 'delete_emailconfirmation'),
	(143, 'Can view email confirmation', 80, 'view_emailconfirmation'),
	(144, 'Can add authenticator', 81, 'add_authenticator'),
	(145, 'Can change authenticator', 81, 'change_authenticator'),
	(146, 'Can delete authenticator', 81, 'delete_authenticator'),
	(147, 'Can view authenticator', 81, 'view_authenticator'),
	(148, 'Can add user session', 82, 'add_usersession'),
	(149, 'Can change user session', 82, 'change_usersession'),
	(150, 'Can delete user session', 82, 'delete_usersession'),
	(151, 'Can view user session', 82, 'view_usersession'),
	(152, 'Can add social account', 83, 'add_socialaccount'),
	(153, 'Can change social account', 83, 'change_socialaccount'),
	(154, 'Can delete social account', 83, 'delete_socialaccount'),
	(155, 'Can view social account', 83, 'view_socialaccount'),
	(156, 'Can add social application', 84, 'add_socialapp'),
	(157, 'Can change social application', 84, 'change_socialapp'),
	(158, 'Can delete social application', 84, 'delete_socialapp'),
	(159, 'Can view social application', 84, 'view_socialapp'),
	(160, 'Can add social application token', 85, 'add_socialtoken'),
	(161, 'Can change social application token', 85, 'change_socialtoken'),
	(162, 'Can delete social application token', 85, 'delete_socialtoken'),
	(163, 'Can view social application token', 85, 'view_socialtoken');

INSERT INTO public.auth_user VALUES
	(1, 'md5$y0I8UQuoLiviSgvPhFcDaE$5d12bcbb54585814667e96119a6dbe0d', NULL, false, 'olga', '', '', '', true, true, '2027-01-08 12:33:29.738782+00');

INSERT INTO public.auth_user_groups VALUES
	(1, 1, 4);

INSERT INTO public.authorized_files VALUES
	('25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', 2, 1, '{"cut": {}, "added": null, "lists": [{"id": "11301386-6b19-40d9-9f79-b922bf6db2aa", "name": "Do not call", "version": 1, "filled_at": "2027-01-08T12:33:30.270447Z", "max_age_days": null}], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 2, "empty_keys": 0, "exclusions": [{"step": "contract_condition", "count": 1, "field": "", "label": "Country", "invalid": 0}, {"step": "contract_condition", "count": 1, "field": "", "label": "On Do not call", "invalid": 0}, {"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T12:33:29.824094Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('2fe42c15-3717-421e-b81c-76e66c5bfb43', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', 4, 1, '{"cut": {}, "added": 4, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T12:33:29.824094Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('37f96cd5-4a50-4e3b-b43c-092d5c72a688', '2330e868-919a-44c0-9d51-e6f8399e1747', 4, 1, '{"cut": {}, "added": null, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T12:33:29.824094Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('86e94b51-8301-4272-a0bd-ebf1339164fb', '0bb02213-5c29-4c0c-85ef-4f16d780f546', 1, 0, '{}'),
	('fa532215-40e7-42cd-8852-a731502ffbe9', '90a65fd5-db58-443d-9165-64377dbd3e40', 1, 0, '{}'),
	('3e1fa6f9-470e-4361-aa96-25c9ff0139b5', '159155a8-d337-4e23-abd0-7c9358a8348d', 1, 0, '{}'),
	('c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 'c83f1157-f313-4805-8b5f-465a4dd1312b', 1, 0, '{}'),
	('8b94531c-a7fe-4d4a-b7e7-b8b3034acdd9', '2de8678f-71bb-454f-bbbf-79eb83828f83', 1, 0, '{}'),
	('222181de-0835-46b9-8378-f0466cfd2c1a', 'b233b6a8-95bd-45f8-b952-5bd764324d31', 1, 0, '{}'),
	('a596b5a3-212c-43c9-8030-a9ba2b1f6673', '64425caa-1c07-4af9-a102-bc39323643d0', 1, 0, '{}'),
	('9e5d1d47-8430-4e52-add7-a974947a0796', '2000c8cf-12ed-4b66-b674-23288152bcdf', 1, 0, '{}'),
	('decfdcc0-1568-49fc-8318-25b97648f4c2', '585026df-4d63-46a6-a349-ea68e8db931b', 1, 0, '{}'),
	('8461a0fd-1101-4b8c-9309-60a0d86f85d3', '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', 1, 0, '{}');

INSERT INTO public.background_jobs VALUES
	('reconciliation.recover', 'exports_worker', NULL, NULL, NULL, '', 'Took over interrupted exports: 1 found not to be delivered.', '2027-01-08 12:33:32.619845+00');

INSERT INTO public.cancellation_requests VALUES
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'e1178f4d-a219-4dab-a12c-7cf5b3b9f6b4', 'ac46efd4-765f-4479-84b8-2ae6a916bc32', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-08 12:33:31.455137+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '5a64d2cc-bfc7-47f1-bc77-c4378972d32a', 'ac46efd4-765f-4479-84b8-2ae6a916bc32', 'user:ann', 'wrong list', 'AlreadyCanceled', 'Canceled', NULL, 0, NULL, '2027-01-08 12:33:31.468618+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'cbacc6c5-d573-41bd-8207-ec9977f4797e', '161dbdb4-bd8f-4c9c-9df4-406a5946bd65', 'user:ann', 'wrong list', 'StopRequested', 'Running', 'ce981f7c-687e-4962-9516-53b61d5ecdb6', 1, NULL, '2027-01-08 12:33:31.542103+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'd405d6f2-2c7c-4b93-931f-5026df75a46f', '161dbdb4-bd8f-4c9c-9df4-406a5946bd65', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', 'ce981f7c-687e-4962-9516-53b61d5ecdb6', 1, NULL, '2027-01-08 12:33:31.556924+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'ccc790fb-e478-4548-b575-06af5ed1db57', '75b38a7f-6ee1-420a-b480-53750207cac2', 'user:ann', 'wrong list', 'StopRequested', 'Running', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 1, NULL, '2027-01-08 12:33:31.592729+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'fe678cbd-a501-4ec9-bd96-2293f682c58f', '75b38a7f-6ee1-420a-b480-53750207cac2', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 1, NULL, '2027-01-08 12:33:31.602893+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '1916778d-67a5-4f3e-9258-2b5fe2ffa854', '75b38a7f-6ee1-420a-b480-53750207cac2', 'user:ann', 'wrong list', 'AlreadyEnded', 'Stopped', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 1, NULL, '2027-01-08 12:33:31.62559+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'd5d82cba-8f43-42e7-83d0-8937b0a3c00b', '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', 'user:ann', 'wrong list', 'StopRequested', 'Running', '591870fd-428d-412a-8894-2019b8478b4b', 1, NULL, '2027-01-08 12:33:31.836586+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '38d600ea-7e24-44d2-ac35-736464c8b9de', '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '591870fd-428d-412a-8894-2019b8478b4b', 1, NULL, '2027-01-08 12:33:31.844875+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '45fecc1d-e37c-4491-8f86-9872fe5d933c', '90a65fd5-db58-443d-9165-64377dbd3e40', 'user:ann', 'wrong list', 'TooLate', 'Completed', 'fa532215-40e7-42cd-8852-a731502ffbe9', 1, '2027-01-08 12:33:32.297422+00', '2027-01-08 12:33:32.324797+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'a9a1133e-f8aa-4aad-9eef-98bb8de2f8c9', '2000c8cf-12ed-4b66-b674-23288152bcdf', 'user:ann', 'wrong list', 'TooLate', 'Completed', '9e5d1d47-8430-4e52-add7-a974947a0796', 1, '2027-01-08 12:33:32.911086+00', '2027-01-08 12:33:32.935716+00'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'c47e4520-d812-423e-b520-77b0ed9b4ac7', 'be45f6fb-c65a-464f-9050-3405ba98ff8a', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-08 12:33:33.750382+00');

INSERT INTO public.contact_changes VALUES
	(1, '570708dc-ec72-402b-a8f8-28f961e5658a', 1, false, '{2}', '2027-01-08 12:33:31.358941+00');

INSERT INTO public.contact_fields VALUES
	(1, '570708dc-ec72-402b-a8f8-28f961e5658a', 'email', 'Email', 'email', '', '', 1, '', '{}'),
	(2, '570708dc-ec72-402b-a8f8-28f961e5658a', 'given_name', 'Given name', 'text', '', 'given_name', 2, '', '{}'),
	(3, '570708dc-ec72-402b-a8f8-28f961e5658a', 'family_name', 'Family name', 'text', '', 'family_name', 3, '', '{}'),
	(4, '570708dc-ec72-402b-a8f8-28f961e5658a', 'phone', 'Phone', 'phone', '', '', 4, '', '{}'),
	(5, '570708dc-ec72-402b-a8f8-28f961e5658a', 'company', 'Company', 'text', '', 'company', 5, '', '{}'),
	(6, '570708dc-ec72-402b-a8f8-28f961e5658a', 'country', 'Country', 'country', '', '', 6, '', '{}'),
	(7, '570708dc-ec72-402b-a8f8-28f961e5658a', 'notes', 'Notes', 'text', '', '', 7, '', '{}'),
	(8, '570708dc-ec72-402b-a8f8-28f961e5658a', 'street', 'Street', 'text', '', 'street', 8, '', '{}'),
	(9, '570708dc-ec72-402b-a8f8-28f961e5658a', 'postal_code', 'Postal code', 'text', '', 'postal_code', 9, '', '{}'),
	(10, '570708dc-ec72-402b-a8f8-28f961e5658a', 'city', 'City', 'text', '', 'city', 10, '', '{}'),
	(11, '570708dc-ec72-402b-a8f8-28f961e5658a', 'region', 'State or region', 'text', '', 'region', 11, '', '{}'),
	(12, '570708dc-ec72-402b-a8f8-28f961e5658a', 'birthday', 'Birthday', 'date', '', '', 12, '', '{}');

INSERT INTO public.contact_imports VALUES
	('8b006bca-81e3-42be-baf9-2e724c043e70', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 5, "decimal_separator": ""}', '328db0cf80a4f835ccec2e8358c94c5357391bb82b7d1ecad162bcc4d93100d9', NULL, '[]', false, 5, 0, 0, 0, 0, 0, 0, '[]', '[]', '[{"field": "email", "changed": 0, "emptied": 0, "headers": ["email"], "invalid": 0, "invalid_lines": []}, {"field": "phone", "changed": 0, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "country", "changed": 0, "emptied": 0, "headers": ["country"], "invalid": 0, "invalid_lines": []}, {"field": "city", "changed": 0, "emptied": 0, "headers": ["city"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', '39dadb21ae7476c3', '', '5ec2c26c-71f7-4144-88e2-f657e6032205', '2027-01-08 12:34:29.824094+00', 0, false, 5, 100, 'command:import_contacts', '2027-01-08 12:33:29.824094+00', '2027-01-08 12:33:29.824094+00', NULL, '', '2027-01-08 12:33:30.111633+00', '570708dc-ec72-402b-a8f8-28f961e5658a', NULL, NULL, NULL, NULL, '2027-01-08 12:33:29.824094+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}'),
	('24549534-f2b6-4864-93ac-589f3483f55f', 'command', 'list', '', 'merge', 'Completed', '{"columns": {"phone": "phone"}, "schema_version": 5, "default_country": "DE"}', 'c30d29382f6c7a8b70897da435a3026e0a1c79a2d1dda66f810758df74c48733', NULL, '[]', false, 1, 0, 0, 0, 0, 0, 0, '[]', '["Phone numbers without a country code were read as numbers of DE.", "With this import, the list matches 1 of your contacts."]', '[]', '[]', 'UTF-8, comma', '[]', '59b3e581fdf96c64', '', '65e9285c-0a23-43a1-8387-aeb5f5b01219', '2027-01-08 12:34:30.270447+00', 0, false, 1, 100, 'user:carl', '2027-01-08 12:33:30.270447+00', '2027-01-08 12:33:30.270447+00', NULL, '', '2027-01-08 12:33:30.590605+00', '570708dc-ec72-402b-a8f8-28f961e5658a', NULL, '11301386-6b19-40d9-9f79-b922bf6db2aa', NULL, NULL, '2027-01-08 12:33:30.270447+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}');

INSERT INTO public.contact_lookups VALUES
	(1, '{-8044292277857840837}', '''ann@example.org'''),
	(3, '{-1481609396570083407,2920944909141640060}', '''49301234567'' ''cy@example.org'''),
	(5, '{2014355878879227606}', '''eve@example.org'''),
	(4, '{15009715125491879}', '''dee@example.org'''),
	(2, '{-2499690341280488562,8658290133626276664}', '''robert@example.org''');

INSERT INTO public.contact_stores VALUES
	('570708dc-ec72-402b-a8f8-28f961e5658a', '\x6741414141414272514e655a66304c7a30616534464362782d786f73315438536856657839595262747a336f70634f6e614578314c64512d586477516262543543724a41566e632d586468705f3545495f594d7a32535a467a694d6f36636b7a49625239556e4e73645a3477646b462d5949796747367a556368676475535436494e5142365f3169555741344c4676424671545262326e31705243356f54644a4a59465533444b346759723652414e34676269666b4a464a71766b34704175314f4f66704d765063574a694d', 2, '2027-01-08 12:33:29.824094+00', 2, NULL);

INSERT INTO public.contact_writes VALUES
	(1, '2027-01-08 12:33:29.824094+00', '2027-01-08 12:33:29.824094+00', 'values', '\x0100000000000000000000003b3000000100000400010001000400', '{10,6,1,4}', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a'),
	(2, '2027-01-08 12:33:29.824094+00', '2027-01-08 12:33:29.824094+00', 'addition', '\x0100000000000000000000003b3000000100000400010001000400', '{}', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a');

INSERT INTO public.contacts VALUES
	(1, '570708dc-ec72-402b-a8f8-28f961e5658a', 'ann', -7358646812453886699, '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-8044292277857840837}', '{}', '{}', 0, '\x450d6cb9e7e18931', '2027-01-08 12:33:30.059911+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 8571555724491277076, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(3, '570708dc-ec72-402b-a8f8-28f961e5658a', 'cy', -6941440689822956095, '{cy@example.org,NULL,NULL,"+49 30 1234567",NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{cy@example.org,NULL,NULL,+49301234567,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-1481609396570083407}', '{2920944909141640060}', '{}', 0, '\x354e8522a75c5fc7', '2027-01-08 12:33:30.060166+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 732266993316132870, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(4, '570708dc-ec72-402b-a8f8-28f961e5658a', 'dee', 7848704434769566035, '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,Berlin,NULL,NULL}', '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{15009715125491879}', '{}', '{}', 0, '\x43e92b65c4024cf5', '2027-01-08 12:33:30.060187+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 9124831951446054333, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(5, '570708dc-ec72-402b-a8f8-28f961e5658a', 'eve', -2725865924141084574, '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{2014355878879227606}', '{}', '{}', 0, '\xb9630e192caf8c51', '2027-01-08 12:33:30.060205+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 1346364503583696075, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(2, '570708dc-ec72-402b-a8f8-28f961e5658a', 'bob', -4587756306957528519, '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Bonn,NULL,NULL}', '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,bonn,NULL,NULL}', false, '{-2499690341280488562}', '{}', '{8658290133626276664}', 0, NULL, '2027-01-08 12:33:31.35587+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 7745251371059662134, NULL, NULL, '{}', '{}', NULL, '{}', '{}');

INSERT INTO public.contract_drafts VALUES
	(1, 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', 'user:olga', 1, '{"delimiter": ";", "schema_version": 4}', NULL, '', '2027-01-08 12:33:33.795042+00');

INSERT INTO public.creation_requests VALUES
	('06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:olga', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:30.883012+00', NULL, false),
	('fe7ab0a9-7d18-49cf-83d9-5121a6393320', '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:olga', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.05885+00', NULL, false),
	('2330e868-919a-44c0-9d51-e6f8399e1747', '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:olga', '325058af-eba1-4443-a69b-6fab21c409d5', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.239269+00', NULL, false),
	('74044df6-87a4-4a52-8506-df2f43ff8610', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.410355+00', NULL, false),
	('ac46efd4-765f-4479-84b8-2ae6a916bc32', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.422021+00', NULL, false),
	('7b004354-582f-43ec-a3eb-4cbae579462e', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.473532+00', NULL, false),
	('7e306daa-a025-455a-9094-5c0bf36b0826', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.494342+00', NULL, false),
	('161dbdb4-bd8f-4c9c-9df4-406a5946bd65', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.512927+00', NULL, false),
	('75b38a7f-6ee1-420a-b480-53750207cac2', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.566668+00', NULL, false),
	('92b37f17-6e33-4b5f-b09b-1a29d201b3c5', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.634112+00', NULL, false),
	('a5d17fc5-6b74-4c76-bbef-9ad134581f63', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.658081+00', NULL, false),
	('8ccd13d5-dfb6-4347-8558-b9a2c41a5066', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.80414+00', NULL, false),
	('d07d4c41-cfbc-42ce-a03d-9fc0a158e828', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:31.897329+00', NULL, false),
	('0bb02213-5c29-4c0c-85ef-4f16d780f546', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.238136+00', NULL, false),
	('90a65fd5-db58-443d-9165-64377dbd3e40', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.287227+00', NULL, false),
	('159155a8-d337-4e23-abd0-7c9358a8348d', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.33451+00', NULL, false),
	('c83f1157-f313-4805-8b5f-465a4dd1312b', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.367491+00', NULL, false),
	('2de8678f-71bb-454f-bbbf-79eb83828f83', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.523401+00', NULL, false),
	('b233b6a8-95bd-45f8-b952-5bd764324d31', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.627916+00', NULL, false),
	('64425caa-1c07-4af9-a102-bc39323643d0', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.782277+00', NULL, false),
	('2000c8cf-12ed-4b66-b674-23288152bcdf', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.898802+00', NULL, false),
	('585026df-4d63-46a6-a349-ea68e8db931b', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:32.958643+00', NULL, false),
	('5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:ann', '4b8c0420-489a-4191-af70-d732bad996e4', '585026df-4d63-46a6-a349-ea68e8db931b', NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:33.03119+00', NULL, false),
	('4ea1dc85-cd15-4620-a7e4-e8bf71cd93e2', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm-a02df2eb', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, '89fd4369-2320-5025-b4e6-a44e16f75b6f', NULL, '', '{}', '4e755005-3d76-4fc2-898e-8e6d1dff4826', '2027-01-08 12:33:33.549388+00', NULL, false),
	('9d360afc-080e-49e6-b947-f7c3e0f8dd62', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:33.693198+00', NULL, false),
	('7ab18808-cc88-4681-a338-994d8acdac2c', '570708dc-ec72-402b-a8f8-28f961e5658a', 'user:olga', '325058af-eba1-4443-a69b-6fab21c409d5', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:33.711095+00', NULL, false),
	('be45f6fb-c65a-464f-9050-3405ba98ff8a', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:33.723766+00', NULL, false),
	('e2446f87-937a-4e1f-9e2c-c11d31606a5a', '570708dc-ec72-402b-a8f8-28f961e5658a', 'client:crm', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 12:33:33.765009+00', NULL, false);

INSERT INTO public.database_identity VALUES
	('7fa25e47-885e-4d8c-88a9-870718377ecb', 7728411045766395394, 1, 16950, '2027-01-08 12:33:29.603027+00');

INSERT INTO public.deliveries VALUES
	('570708dc-ec72-402b-a8f8-28f961e5658a', '80696d05-9957-5b02-81f9-74d1bd285fb4', '06412a15-fa5b-4b67-a46a-baa08ca5e0ad'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'cec11aaa-419f-5fc8-ba45-2e45749ab9d9', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '1ba49497-9615-5d03-a49a-f185601a7c08', '2330e868-919a-44c0-9d51-e6f8399e1747'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'a45ff1a0-8477-54b0-b112-ebc2d8b28cec', '74044df6-87a4-4a52-8506-df2f43ff8610'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'cf2cb7c6-15ad-5409-8381-51b046028e65', 'ac46efd4-765f-4479-84b8-2ae6a916bc32'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'c07759b6-7017-5012-a9d6-fc92e6e6cd99', '7b004354-582f-43ec-a3eb-4cbae579462e'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '0b4bbe5b-27e7-547c-b009-ed6d45b5e8c4', '7e306daa-a025-455a-9094-5c0bf36b0826'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'e530c231-143a-51c0-a140-55c5fe9f4859', '161dbdb4-bd8f-4c9c-9df4-406a5946bd65'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'd9cc2439-8fa5-5713-94b4-31a9b034bbe0', '75b38a7f-6ee1-420a-b480-53750207cac2'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '45ece36e-d20f-5e0a-b2b6-d40237b21273', '92b37f17-6e33-4b5f-b09b-1a29d201b3c5'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'c4f8d351-f6a0-5488-9a4e-4e6fbd0d8578', 'a5d17fc5-6b74-4c76-bbef-9ad134581f63'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'ab07ba7c-8bf7-529a-a6e5-3c922b4266f5', '8ccd13d5-dfb6-4347-8558-b9a2c41a5066'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '31153b0c-4661-5ca4-8cbf-646ce8fd21b4', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'd5394756-cdac-50bf-b99a-4e6a2a175e43', '0bb02213-5c29-4c0c-85ef-4f16d780f546'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '8d6a1ddb-2432-5c5c-9033-5dfa80772807', '90a65fd5-db58-443d-9165-64377dbd3e40'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'ce2fa0af-ac07-5e97-b457-3ae8a2f94b8f', '159155a8-d337-4e23-abd0-7c9358a8348d'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '2fa5228b-370f-517a-91e7-544946f99e8f', 'c83f1157-f313-4805-8b5f-465a4dd1312b'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '870959ab-76f2-5ccd-87a1-bcacfbac54d3', '2de8678f-71bb-454f-bbbf-79eb83828f83'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '8c192bfa-ee90-59de-8052-16cafe724dfa', 'b233b6a8-95bd-45f8-b952-5bd764324d31'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'cab3c137-6335-506b-9af9-10c3a771f909', '64425caa-1c07-4af9-a102-bc39323643d0'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '24ce5d54-ad89-5d9b-9ed3-d0a704481dfc', '2000c8cf-12ed-4b66-b674-23288152bcdf'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7', '585026df-4d63-46a6-a349-ea68e8db931b'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'a4a9d32d-27c1-57f0-a0b2-331e4a25fb42', '4ea1dc85-cd15-4620-a7e4-e8bf71cd93e2'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '2d7037f9-4817-5402-ab98-725314148a3a', '9d360afc-080e-49e6-b947-f7c3e0f8dd62'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '0819c405-d500-573e-891e-98e15c16c254', '7ab18808-cc88-4681-a338-994d8acdac2c'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'f0b6c76e-ae2d-56f0-ace4-3a313ab6e290', 'be45f6fb-c65a-464f-9050-3405ba98ff8a'),
	('570708dc-ec72-402b-a8f8-28f961e5658a', '1fc785db-5699-5e5f-a6a4-4004ef7f28fd', 'e2446f87-937a-4e1f-9e2c-c11d31606a5a');

INSERT INTO public.delta_files VALUES
	(1, '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', false, false, false, false, false);

INSERT INTO public.delta_rows VALUES
	(1, 1, 1, -7146188676161993222, 605482531370842629, true, 'ann'),
	(1, 2, 2, -8956707552566865779, -2523016328288481480, true, 'bob'),
	(1, 3, 3, 5911602846411476875, 4514592174439231309, true, 'cy'),
	(1, 4, 4, 2536521296779311849, -4765602363786983664, true, 'dee');

INSERT INTO public.destination_contracts VALUES
	('42016e93-14d9-4a58-9dbb-79feeaf54838', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [{"field": "country", "values": ["DE"], "operator": "is", "include_empty": false}, {"field": ":phone", "values": ["Do not call"], "operator": "not_on_list", "include_empty": false}], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "list-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "007ba60d-e721-4d16-adfc-619430901e29", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 12:33:30.853018+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', '007ba60d-e721-4d16-adfc-619430901e29', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('f8e2343f-58f4-4531-ac1a-631c1ceafbb8', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "", "value": "added/changed/removed", "width": null, "format": "change", "header": "change", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "delta-{nnn}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "154a02ef-3429-4cda-af4f-5749382f7ad1", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "external_id", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": true, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 12:33:30.865271+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', '154a02ef-3429-4cda-af4f-5749382f7ad1', true, false, true, false, '[["external_id"], ["email"], []]', 'external_id', 'as_stored', true, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('9521ba26-8cf5-4fe7-bdfa-d9e28166fdf3', '325058af-eba1-4443-a69b-6fab21c409d5', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "download", "contact": "", "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 12:33:30.875458+00', '', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('cbaccb9d-43a6-46da-acde-3c0d1392b341', '4b8c0420-489a-4191-af70-d732bad996e4', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 9, "user": "nobody", "folder": "/", "contact": "", "may_read": false, "host_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "300e289d-eb54-4c26-ace2-19bc82cc483e", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 99, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 12:33:31.398026+00', 'nobody@127.0.0.1:9', 'nobody@127.0.0.1:/', '127.0.0.1:9:/', '300e289d-eb54-4c26-ace2-19bc82cc483e', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}');

INSERT INTO public.destination_secrets VALUES
	('007ba60d-e721-4d16-adfc-619430901e29', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', '', '\x6741414141414272514e656149306e375569525657484c726b4b49507777444a725a7154524d376a6e4944657a654e39797a44324b616348505557697742795379795142424e4777755a47344f466e716f697a4346384d516d6f653330707334594e654c795f433450515243365f3476464431747433453d', 'user:tests', '2027-01-08 12:33:30.848196+00'),
	('154a02ef-3429-4cda-af4f-5749382f7ad1', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', '', '\x6741414141414272514e6561784753465152483242665a796645646a35756f364c31344b6e4b39787930444e42304c41565070506d32482d7841776c79485956393966427261654a4e4c534247346638624d706b627148344d49644a72686a5968386f6343356659713247687663313868526e495459453d', 'user:tests', '2027-01-08 12:33:30.862099+00');

INSERT INTO public.destinations VALUES
	('e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Printer', 'sftp', true, NULL, NULL, NULL, NULL, '42016e93-14d9-4a58-9dbb-79feeaf54838'),
	('4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Mailer', 'sftp', true, NULL, NULL, NULL, NULL, 'f8e2343f-58f4-4531-ac1a-631c1ceafbb8'),
	('325058af-eba1-4443-a69b-6fab21c409d5', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Shop', 'download', true, NULL, NULL, NULL, NULL, '9521ba26-8cf5-4fe7-bdfa-d9e28166fdf3'),
	('4b8c0420-489a-4191-af70-d732bad996e4', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Archive', 'sftp', true, NULL, NULL, NULL, NULL, 'cbaccb9d-43a6-46da-acde-3c0d1392b341');

INSERT INTO public.django_content_type VALUES
	(1, 'exports', 'attemptprogress'),
	(2, 'exports', 'auditentry'),
	(3, 'exports', 'authorizedfile'),
	(4, 'exports', 'backgroundjob'),
	(5, 'exports', 'bulkaction'),
	(6, 'exports', 'bulkactionitem'),
	(7, 'exports', 'cancellationrequest'),
	(8, 'exports', 'client'),
	(9, 'exports', 'clienttoken'),
	(10, 'exports', 'connectiontest'),
	(11, 'exports', 'contact'),
	(12, 'exports', 'contactchange'),
	(13, 'exports', 'contactfield'),
	(14, 'exports', 'contactimport'),
	(15, 'exports', 'contactimportchunk'),
	(16, 'exports', 'contactlookup'),
	(17, 'exports', 'contactstore'),
	(18, 'exports', 'contactwrite'),
	(19, 'exports', 'contractdecision'),
	(20, 'exports', 'contractdraft'),
	(21, 'exports', 'creationrequest'),
	(22, 'exports', 'databaseidentity'),
	(23, 'exports', 'databaserewind'),
	(24, 'exports', 'delivery'),
	(25, 'exports', 'deltafile'),
	(26, 'exports', 'deltarow'),
	(27, 'exports', 'destination'),
	(28, 'exports', 'destinationcontract'),
	(29, 'exports', 'destinationsecret'),
	(30, 'exports', 'dismissal'),
	(31, 'exports', 'download'),
	(32, 'exports', 'duplicateclosure'),
	(33, 'exports', 'exportattemptevent'),
	(34, 'exports', 'exportedcontacts'),
	(35, 'exports', 'exportjob'),
	(36, 'exports', 'exportproblem'),
	(37, 'exports', 'exportrejection'),
	(38, 'exports', 'feedevent'),
	(39, 'exports', 'filename'),
	(40, 'exports', 'formeridentifiers'),
	(41, 'exports', 'hold'),
	(42, 'exports', 'identifierlist'),
	(43, 'exports', 'invitation'),
	(44, 'exports', 'listentry'),
	(45, 'exports', 'listmatch'),
	(46, 'exports', 'listrelease'),
	(47, 'exports', 'membership'),
	(48, 'exports', 'outboxmessage'),
	(49, 'exports', 'overwriteagreement'),
	(50, 'exports', 'privacyidentifier'),
	(51, 'exports', 'privacylink'),
	(52, 'exports', 'privacynotice'),
	(53, 'exports', 'privacyrequest'),
	(54, 'exports', 'processheartbeat'),
	(55, 'exports', 'recall'),
	(56, 'exports', 'refusedevent'),
	(57, 'exports', 'reportedproblem'),
	(58, 'exports', 'rewindrelease'),
	(59, 'exports', 'rewindscan'),
	(60, 'exports', 'schedule'),
	(61, 'exports', 'schedulerun'),
	(62, 'exports', 'selection'),
	(63, 'exports', 'signonissuer'),
	(64, 'exports', 'storedfile'),
	(65, 'exports', 'storedfilechunk'),
	(66, 'exports', 'subscription'),
	(67, 'exports', 'subscriptionsecret'),
	(68, 'exports', 'sync'),
	(69, 'exports', 'syncfile'),
	(70, 'exports', 'tenant'),
	(71, 'exports', 'termschange'),
	(72, 'exports', 'unconfirmedaccount'),
	(73, 'auth', 'group'),
	(74, 'auth', 'permission'),
	(75, 'auth', 'user'),
	(76, 'admin', 'logentry'),
	(77, 'contenttypes', 'contenttype'),
	(78, 'sessions', 'session'),
	(79, 'account', 'emailaddress'),
	(80, 'account', 'emailconfirmation'),
	(81, 'mfa', 'authenticator'),
	(82, 'usersessions', 'usersession'),
	(83, 'socialaccount', 'socialaccount'),
	(84, 'socialaccount', 'socialapp'),
	(85, 'socialaccount', 'socialtoken');

INSERT INTO public.django_migrations VALUES
	(1, 'contenttypes', '0001_initial', '2027-01-08 12:22:06.490774+00'),
	(2, 'auth', '0001_initial', '2027-01-08 12:22:06.54184+00'),
	(3, 'account', '0001_initial', '2027-01-08 12:22:06.578122+00'),
	(4, 'account', '0002_email_max_length', '2027-01-08 12:22:06.588685+00'),
	(5, 'account', '0003_alter_emailaddress_create_unique_verified_email', '2027-01-08 12:22:06.618502+00'),
	(6, 'account', '0004_alter_emailaddress_drop_unique_email', '2027-01-08 12:22:06.649604+00'),
	(7, 'account', '0005_emailaddress_idx_upper_email', '2027-01-08 12:22:06.674247+00'),
	(8, 'account', '0006_emailaddress_lower', '2027-01-08 12:22:06.689224+00'),
	(9, 'account', '0007_emailaddress_idx_email', '2027-01-08 12:22:06.707279+00'),
	(10, 'account', '0008_emailaddress_unique_primary_email_fixup', '2027-01-08 12:22:06.72032+00'),
	(11, 'account', '0009_emailaddress_unique_primary_email', '2027-01-08 12:22:06.730521+00'),
	(12, 'admin', '0001_initial', '2027-01-08 12:22:06.748955+00'),
	(13, 'admin', '0002_logentry_remove_auto_add', '2027-01-08 12:22:06.757849+00'),
	(14, 'admin', '0003_logentry_add_action_flag_choices', '2027-01-08 12:22:06.7783+00'),
	(15, 'contenttypes', '0002_remove_content_type_name', '2027-01-08 12:22:06.80846+00'),
	(16, 'auth', '0002_alter_permission_name_max_length', '2027-01-08 12:22:06.818656+00'),
	(17, 'auth', '0003_alter_user_email_max_length', '2027-01-08 12:22:06.828993+00'),
	(18, 'auth', '0004_alter_user_username_opts', '2027-01-08 12:22:06.837767+00'),
	(19, 'auth', '0005_alter_user_last_login_null', '2027-01-08 12:22:06.848239+00'),
	(20, 'auth', '0006_require_contenttypes_0002', '2027-01-08 12:22:06.849276+00'),
	(21, 'auth', '0007_alter_validators_add_error_messages', '2027-01-08 12:22:06.857706+00'),
	(22, 'auth', '0008_alter_user_username_max_length', '2027-01-08 12:22:06.878466+00'),
	(23, 'auth', '0009_alter_user_last_name_max_length', '2027-01-08 12:22:06.892732+00'),
	(24, 'auth', '0010_alter_group_name_max_length', '2027-01-08 12:22:06.918783+00'),
	(25, 'auth', '0011_update_proxy_permissions', '2027-01-08 12:22:06.931921+00'),
	(26, 'auth', '0012_alter_user_first_name_max_length', '2027-01-08 12:22:06.950208+00'),
	(27, 'socialaccount', '0001_initial', '2027-01-08 12:22:07.032034+00'),
	(28, 'socialaccount', '0002_token_max_lengths', '2027-01-08 12:22:07.077205+00'),
	(29, 'socialaccount', '0003_extra_data_default_dict', '2027-01-08 12:22:07.091457+00'),
	(30, 'socialaccount', '0004_app_provider_id_settings', '2027-01-08 12:22:07.121834+00'),
	(31, 'socialaccount', '0005_socialtoken_nullable_app', '2027-01-08 12:22:07.152071+00'),
	(32, 'socialaccount', '0006_alter_socialaccount_extra_data', '2027-01-08 12:22:07.171656+00'),
	(33, 'exports', '0001_tables', '2027-01-08 12:22:08.019629+00'),
	(34, 'exports', '0002_functions', '2027-01-08 12:22:08.021739+00'),
	(35, 'exports', '0003_retention', '2027-01-08 12:22:08.022747+00'),
	(36, 'exports', '0004_unattended', '2027-01-08 12:22:08.025459+00'),
	(37, 'exports', '0005_file_name_search', '2027-01-08 12:22:08.026363+00'),
	(38, 'exports', '0006_wake_ups', '2027-01-08 12:22:08.027015+00'),
	(39, 'exports', '0007_matching', '2027-01-08 12:22:08.027964+00'),
	(40, 'exports', '0008_partner_files', '2027-01-08 12:22:08.029022+00'),
	(41, 'exports', '0009_file_syncs', '2027-01-08 12:22:08.030363+00'),
	(42, 'exports', '0010_holds', '2027-01-08 12:22:08.031101+00'),
	(43, 'exports', '0011_export_problems', '2027-01-08 12:22:08.033147+00'),
	(44, 'exports', '0012_health', '2027-01-08 12:22:08.033904+00'),
	(45, 'exports', '0013_preview_events', '2027-01-08 12:22:08.034528+00'),
	(46, 'exports', '0014_contact_lookups', '2027-01-08 12:22:08.03652+00'),
	(47, 'exports', '0015_replace_unsent', '2027-01-08 12:22:08.037423+00'),
	(48, 'exports', '0016_late_arrivals', '2027-01-08 12:22:08.038068+00'),
	(49, 'exports', '0017_match_keys', '2027-01-08 12:22:08.038629+00'),
	(50, 'exports', '0018_sources', '2027-01-08 12:22:08.039193+00'),
	(51, 'exports', '0019_newest_data', '2027-01-08 12:22:08.040344+00'),
	(52, 'exports', '0020_long_history', '2027-01-08 12:22:08.041012+00'),
	(53, 'exports', '0021_partner_notations', '2027-01-08 12:22:08.042561+00'),
	(54, 'exports', '0001_baseline', '2027-01-08 12:22:08.043325+00'),
	(55, 'exports', '0022_drop_old_forms', '2027-01-08 12:22:08.619071+00'),
	(56, 'exports', '0023_counted_rows', '2027-01-08 12:22:08.732096+00'),
	(57, 'exports', '0024_conclusion_of_corrections', '2027-01-08 12:22:08.740878+00'),
	(58, 'exports', '0025_import_resolutions', '2027-01-08 12:22:09.530128+00'),
	(59, 'exports', '0026_stall_causes', '2027-01-08 12:22:09.694009+00'),
	(60, 'exports', '0027_opt_out_marks', '2027-01-08 12:22:09.972742+00'),
	(61, 'exports', '0028_reused_ids', '2027-01-08 12:22:09.977258+00'),
	(62, 'exports', '0029_recalls', '2027-01-08 12:22:10.08657+00'),
	(63, 'exports', '0030_sign_on_issuers', '2027-01-08 12:22:10.302468+00'),
	(64, 'exports', '0031_recalled_deltas', '2027-01-08 12:22:10.3809+00'),
	(65, 'exports', '0032_duplicates', '2027-01-08 12:22:10.613623+00'),
	(66, 'exports', '0033_default_subscriptions', '2027-01-08 12:22:10.795445+00'),
	(67, 'exports', '0034_event_subjects', '2027-01-08 12:22:10.85582+00'),
	(68, 'exports', '0035_bulk_action_form_values', '2027-01-08 12:22:10.882478+00'),
	(69, 'exports', '0036_doubtful_matches', '2027-01-08 12:22:11.152908+00'),
	(70, 'exports', '0037_privacy_check_and_notifications', '2027-01-08 12:22:11.461746+00'),
	(71, 'exports', '0038_import_answers', '2027-01-08 12:22:11.469796+00'),
	(72, 'exports', '0039_convert_old_rows', '2027-01-08 12:22:11.478567+00'),
	(73, 'exports', '0040_audited_selections', '2027-01-08 12:22:11.71151+00'),
	(74, 'exports', '0041_problem_kinds_and_host_keys', '2027-01-08 12:22:11.71519+00'),
	(75, 'exports', '0042_purposes', '2027-01-08 12:22:12.321836+00'),
	(76, 'exports', '0043_further_doubts', '2027-01-08 12:22:12.338038+00'),
	(77, 'exports', '0044_reopen_by_scope', '2027-01-08 12:22:12.34248+00'),
	(78, 'exports', '0045_sync_purposes', '2027-01-08 12:22:12.390412+00'),
	(79, 'exports', '0046_unstored_further_addresses', '2027-01-08 12:22:12.396115+00'),
	(80, 'mfa', '0001_initial', '2027-01-08 12:22:12.502541+00'),
	(81, 'mfa', '0002_authenticator_timestamps', '2027-01-08 12:22:12.556111+00'),
	(82, 'mfa', '0003_authenticator_type_uniq', '2027-01-08 12:22:12.649834+00'),
	(83, 'sessions', '0001_initial', '2027-01-08 12:22:12.67031+00'),
	(84, 'usersessions', '0001_initial', '2027-01-08 12:22:12.893565+00');

INSERT INTO public.export_attempt_events OVERRIDING SYSTEM VALUE VALUES
	(1, '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 'Claimed', 1, 'worker:host:4384:7d9352', NULL, NULL, '2027-01-08 12:33:30.911753+00', '42016e93-14d9-4a58-9dbb-79feeaf54838', NULL, NULL, NULL, NULL, NULL, false),
	(2, '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 'DeliveryAuthorized', NULL, NULL, NULL, 'list-80696d05-9957-5b02-81f9-74d1bd285fb4.csv', '2027-01-08 12:33:30.987835+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(3, '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 'DeliveryEvidence', NULL, NULL, 'worker:host:4384:7d9352', '{"kind":"about_to_publish","try_id":"298cea66-2823-4465-801b-01041274a39a","files":[{"temporary":".list-80696d05-9957-5b02-81f9-74d1bd285fb4.csv.25af86b1-e373-4c4f-9e42-5d0c7d6bed6d.1.part","final":"list-80696d05-9957-5b02-81f9-74d1bd285fb4.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:ciFkiyaedpfq/RJoC7CoRcWI6Y6/mmbEgo2NL9IiRHE","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:31.020505+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(4, '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 'DeliveryEvidence', NULL, NULL, 'worker:host:4384:7d9352', '{"kind":"published","try_id":"298cea66-2823-4465-801b-01041274a39a","files":[{"final":"list-80696d05-9957-5b02-81f9-74d1bd285fb4.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":58,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.01,"schema_version":6}', '2027-01-08 12:33:31.039177+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(5, '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 'Finished', NULL, 'worker:host:4384:7d9352', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-08 12:33:31.039442+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(6, 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'Claimed', 1, 'worker:host:4384:7d9352', NULL, NULL, '2027-01-08 12:33:31.07885+00', 'f8e2343f-58f4-4531-ac1a-631c1ceafbb8', NULL, NULL, NULL, NULL, NULL, false),
	(7, 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'DeliveryAuthorized', NULL, NULL, NULL, 'delta-001.csv', '2027-01-08 12:33:31.197394+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(8, 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'DeliveryEvidence', NULL, NULL, 'worker:host:4384:7d9352', '{"kind":"about_to_publish","try_id":"605ea172-9006-462f-9e65-4e64591b6f5f","files":[{"temporary":".delta-001.csv.2fe42c15-3717-421e-b81c-76e66c5bfb43.1.part","final":"delta-001.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:ciFkiyaedpfq/RJoC7CoRcWI6Y6/mmbEgo2NL9IiRHE","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:31.217015+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(9, 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'DeliveryEvidence', NULL, NULL, 'worker:host:4384:7d9352', '{"kind":"published","try_id":"605ea172-9006-462f-9e65-4e64591b6f5f","files":[{"final":"delta-001.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":127,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.004,"schema_version":6}', '2027-01-08 12:33:31.224044+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(10, 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 'Finished', NULL, 'worker:host:4384:7d9352', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-08 12:33:31.224331+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(11, '2330e868-919a-44c0-9d51-e6f8399e1747', '37f96cd5-4a50-4e3b-b43c-092d5c72a688', 'Claimed', 1, 'worker:host:4384:7d9352', NULL, NULL, '2027-01-08 12:33:31.266796+00', '9521ba26-8cf5-4fe7-bdfa-d9e28166fdf3', NULL, NULL, NULL, NULL, NULL, false),
	(12, '2330e868-919a-44c0-9d51-e6f8399e1747', '37f96cd5-4a50-4e3b-b43c-092d5c72a688', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-1ba49497-9615-5d03-a49a-f185601a7c08.csv', '2027-01-08 12:33:31.298853+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(13, '2330e868-919a-44c0-9d51-e6f8399e1747', '37f96cd5-4a50-4e3b-b43c-092d5c72a688', 'DeliveryEvidence', NULL, NULL, 'worker:host:4384:7d9352', '{"kind":"about_to_publish","files":[],"directly":false,"for_download":true,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:31.308638+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(14, '2330e868-919a-44c0-9d51-e6f8399e1747', '37f96cd5-4a50-4e3b-b43c-092d5c72a688', 'Finished', NULL, 'worker:host:4384:7d9352', NULL, 'Completed: The file was stored for download.', '2027-01-08 12:33:31.321155+00', NULL, 'Completed', 'The file was stored for download.', NULL, NULL, NULL, false),
	(15, '7e306daa-a025-455a-9094-5c0bf36b0826', 'ae5430fc-81ea-4625-90e0-291eb0704cc7', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.504519+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(16, '161dbdb4-bd8f-4c9c-9df4-406a5946bd65', 'ce981f7c-687e-4962-9516-53b61d5ecdb6', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.524176+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(17, '75b38a7f-6ee1-420a-b480-53750207cac2', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.573651+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(18, '75b38a7f-6ee1-420a-b480-53750207cac2', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 'Stopped', NULL, 'worker:test', NULL, 'build', '2027-01-08 12:33:31.611361+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(19, '92b37f17-6e33-4b5f-b09b-1a29d201b3c5', '8431f961-b755-4eee-b29c-846155f38caf', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.642726+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(20, '92b37f17-6e33-4b5f-b09b-1a29d201b3c5', '8431f961-b755-4eee-b29c-846155f38caf', 'Failed', NULL, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.647621+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(21, 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', '60cf4b9a-aae1-4a9e-b0f8-1b7350e332d8', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.676197+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(22, 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', '60cf4b9a-aae1-4a9e-b0f8-1b7350e332d8', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:924797e8', NULL, '2027-01-08 12:33:31.694028+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(23, 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', 'aa0761fb-74bf-47d4-8446-f269ea098f32', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.748436+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(24, 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', 'aa0761fb-74bf-47d4-8446-f269ea098f32', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:aa0d02db', NULL, '2027-01-08 12:33:31.767025+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(25, '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', '591870fd-428d-412a-8894-2019b8478b4b', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.822614+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(26, '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', '591870fd-428d-412a-8894-2019b8478b4b', 'StoppedByRecovery', NULL, NULL, 'recovery:host:4384:bed53f6b', NULL, '2027-01-08 12:33:31.855146+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(27, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2ec8c8b8-8a92-47dc-a376-5d813555620c', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.916897+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(28, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2ec8c8b8-8a92-47dc-a376-5d813555620c', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:b27ac07c', NULL, '2027-01-08 12:33:31.934777+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(29, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', 'ac02ab5e-f617-4aa6-803a-e7a00bbefcc7', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:31.988265+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(30, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', 'ac02ab5e-f617-4aa6-803a-e7a00bbefcc7', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:9c08be5c', NULL, '2027-01-08 12:33:32.00848+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(31, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '661f7873-4ef6-4880-a167-ccfb969a085a', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.055247+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(32, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '661f7873-4ef6-4880-a167-ccfb969a085a', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:fde75b1f', NULL, '2027-01-08 12:33:32.07211+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(33, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', 'ed993680-59ab-44c5-84de-a664a9d2bab9', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.125471+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(34, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', 'ed993680-59ab-44c5-84de-a664a9d2bab9', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:4384:2824d83e', NULL, '2027-01-08 12:33:32.137721+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(35, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '24efaee6-cd02-4192-9461-0243948161f6', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.183961+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(36, 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '24efaee6-cd02-4192-9461-0243948161f6', 'AttemptsExhausted', NULL, NULL, 'recovery:host:4384:86560929', NULL, '2027-01-08 12:33:32.202199+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(37, '0bb02213-5c29-4c0c-85ef-4f16d780f546', '86e94b51-8301-4272-a0bd-ebf1339164fb', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.259277+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(38, '0bb02213-5c29-4c0c-85ef-4f16d780f546', '86e94b51-8301-4272-a0bd-ebf1339164fb', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-d5394756-cdac-50bf-b99a-4e6a2a175e43.csv', '2027-01-08 12:33:32.269399+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(39, '90a65fd5-db58-443d-9165-64377dbd3e40', 'fa532215-40e7-42cd-8852-a731502ffbe9', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.29402+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(40, '90a65fd5-db58-443d-9165-64377dbd3e40', 'fa532215-40e7-42cd-8852-a731502ffbe9', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-8d6a1ddb-2432-5c5c-9033-5dfa80772807.csv', '2027-01-08 12:33:32.297422+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(41, '90a65fd5-db58-443d-9165-64377dbd3e40', 'fa532215-40e7-42cd-8852-a731502ffbe9', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.308997+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(42, '90a65fd5-db58-443d-9165-64377dbd3e40', 'fa532215-40e7-42cd-8852-a731502ffbe9', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 12:33:32.312228+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(43, '159155a8-d337-4e23-abd0-7c9358a8348d', '3e1fa6f9-470e-4361-aa96-25c9ff0139b5', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.341541+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(44, '159155a8-d337-4e23-abd0-7c9358a8348d', '3e1fa6f9-470e-4361-aa96-25c9ff0139b5', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-ce2fa0af-ac07-5e97-b457-3ae8a2f94b8f.csv', '2027-01-08 12:33:32.348804+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(45, '159155a8-d337-4e23-abd0-7c9358a8348d', '3e1fa6f9-470e-4361-aa96-25c9ff0139b5', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.356733+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(46, '159155a8-d337-4e23-abd0-7c9358a8348d', '3e1fa6f9-470e-4361-aa96-25c9ff0139b5', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 12:33:32.359447+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(47, 'c83f1157-f313-4805-8b5f-465a4dd1312b', 'c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.373124+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(48, 'c83f1157-f313-4805-8b5f-465a4dd1312b', 'c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-2fa5228b-370f-517a-91e7-544946f99e8f.csv', '2027-01-08 12:33:32.382892+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(49, 'c83f1157-f313-4805-8b5f-465a4dd1312b', 'c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-2fa5228b-370f-517a-91e7-544946f99e8f.csv.part","final":"contacts-2fa5228b-370f-517a-91e7-544946f99e8f.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:32.393615+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(50, 'c83f1157-f313-4805-8b5f-465a4dd1312b', 'c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:4384:94deeff4', 'OutcomeUnknown: Nothing shows whether the file arrived. Only the partner can tell.', '2027-01-08 12:33:32.481491+00', NULL, 'OutcomeUnknown', 'Nothing shows whether the file arrived. Only the partner can tell.', NULL, NULL, NULL, false),
	(51, '2de8678f-71bb-454f-bbbf-79eb83828f83', '8b94531c-a7fe-4d4a-b7e7-b8b3034acdd9', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.540094+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(52, '2de8678f-71bb-454f-bbbf-79eb83828f83', '8b94531c-a7fe-4d4a-b7e7-b8b3034acdd9', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-870959ab-76f2-5ccd-87a1-bcacfbac54d3.csv', '2027-01-08 12:33:32.550441+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(53, '2de8678f-71bb-454f-bbbf-79eb83828f83', '8b94531c-a7fe-4d4a-b7e7-b8b3034acdd9', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:4384:3881d84d', 'Failed: Sending ended before the file was handed over.', '2027-01-08 12:33:32.582027+00', NULL, 'Failed', 'Sending ended before the file was handed over.', NULL, NULL, NULL, false),
	(54, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.646924+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(55, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-8c192bfa-ee90-59de-8052-16cafe724dfa.csv', '2027-01-08 12:33:32.661465+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(56, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-8c192bfa-ee90-59de-8052-16cafe724dfa.csv.part","final":"contacts-8c192bfa-ee90-59de-8052-16cafe724dfa.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:32.692751+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(57, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.695065+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(58, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 12:33:32.702132+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(59, 'b233b6a8-95bd-45f8-b952-5bd764324d31', '222181de-0835-46b9-8378-f0466cfd2c1a', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 12:33:32.762411+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(60, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.790185+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(61, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-cab3c137-6335-506b-9af9-10c3a771f909.csv', '2027-01-08 12:33:32.793563+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(62, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-cab3c137-6335-506b-9af9-10c3a771f909.csv.part","final":"contacts-cab3c137-6335-506b-9af9-10c3a771f909.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:32.799751+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(63, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.805675+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(64, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 12:33:32.807836+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(65, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 12:33:32.869064+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(66, '64425caa-1c07-4af9-a102-bc39323643d0', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 'Corrected', NULL, NULL, 'user:carl', 'Failed to Completed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-08 12:33:32.8863+00', NULL, 'Completed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(67, '2000c8cf-12ed-4b66-b674-23288152bcdf', '9e5d1d47-8430-4e52-add7-a974947a0796', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.904862+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(68, '2000c8cf-12ed-4b66-b674-23288152bcdf', '9e5d1d47-8430-4e52-add7-a974947a0796', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-24ce5d54-ad89-5d9b-9ed3-d0a704481dfc.csv', '2027-01-08 12:33:32.911086+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(69, '2000c8cf-12ed-4b66-b674-23288152bcdf', '9e5d1d47-8430-4e52-add7-a974947a0796', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.918769+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(70, '2000c8cf-12ed-4b66-b674-23288152bcdf', '9e5d1d47-8430-4e52-add7-a974947a0796', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 12:33:32.923161+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(71, '2000c8cf-12ed-4b66-b674-23288152bcdf', '9e5d1d47-8430-4e52-add7-a974947a0796', 'Corrected', NULL, NULL, 'user:carl', 'Completed to Failed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-08 12:33:32.94968+00', NULL, 'Failed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(72, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:32.965099+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(73, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv', '2027-01-08 12:33:32.972161+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(74, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv.part","final":"contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 12:33:32.98086+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(75, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:32.982256+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(76, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 12:33:32.983784+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(77, '585026df-4d63-46a6-a349-ea68e8db931b', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 12:33:33.015621+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(78, '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '8461a0fd-1101-4b8c-9309-60a0d86f85d3', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:33.04705+00', 'cbaccb9d-43a6-46da-acde-3c0d1392b341', NULL, NULL, NULL, NULL, NULL, false),
	(79, '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '8461a0fd-1101-4b8c-9309-60a0d86f85d3', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv', '2027-01-08 12:33:33.054437+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(80, '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '8461a0fd-1101-4b8c-9309-60a0d86f85d3', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 12:33:33.066717+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(81, '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '8461a0fd-1101-4b8c-9309-60a0d86f85d3', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 12:33:33.071399+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(82, 'e2446f87-937a-4e1f-9e2c-c11d31606a5a', '604b800f-bc0a-4ac3-86ec-5e6de9abafdc', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 12:33:33.779097+00', '42016e93-14d9-4a58-9dbb-79feeaf54838', NULL, NULL, NULL, NULL, NULL, false);

INSERT INTO public.export_jobs VALUES
	('06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', 1, 'worker:host:4384:7d9352', NULL, NULL, NULL, 'list-80696d05-9957-5b02-81f9-74d1bd285fb4.csv', 58, '\xb194695dace8abbedb7455e7ecef5590340117203d1f58cd6373d95ebcec0a8e', '2027-01-08 12:33:30.987835+00', '2027-01-08 12:33:30.880895+00', NULL, '80696d05-9957-5b02-81f9-74d1bd285fb4', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 12:33:30.880896+00'),
	('fe7ab0a9-7d18-49cf-83d9-5121a6393320', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', '2fe42c15-3717-421e-b81c-76e66c5bfb43', 1, 'worker:host:4384:7d9352', NULL, NULL, NULL, 'delta-001.csv', 127, '\x3cb44093eb35095ecd09ffad0f8cd6a5340a8b5d044233383beebd2477eeb72f', '2027-01-08 12:33:31.197394+00', '2027-01-08 12:33:31.058544+00', NULL, 'cec11aaa-419f-5fc8-ba45-2e45749ab9d9', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 12:33:31.058544+00'),
	('2330e868-919a-44c0-9d51-e6f8399e1747', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, '325058af-eba1-4443-a69b-6fab21c409d5', '37f96cd5-4a50-4e3b-b43c-092d5c72a688', 1, 'worker:host:4384:7d9352', NULL, NULL, NULL, 'contacts-1ba49497-9615-5d03-a49a-f185601a7c08.csv', 96, '\x2787d6883e45a7edf3cb287a0c6b473c2879169ff68b22ea4d491712586a263c', '2027-01-08 12:33:31.298853+00', '2027-01-08 12:33:31.239017+00', NULL, '1ba49497-9615-5d03-a49a-f185601a7c08', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 12:33:31.239017+00'),
	('74044df6-87a4-4a52-8506-df2f43ff8610', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Queued', 1, '4b8c0420-489a-4191-af70-d732bad996e4', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.410083+00', NULL, 'a45ff1a0-8477-54b0-b112-ebc2d8b28cec', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.410083+00'),
	('ac46efd4-765f-4479-84b8-2ae6a916bc32', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Canceled', 1, '4b8c0420-489a-4191-af70-d732bad996e4', NULL, 0, NULL, NULL, NULL, 'e1178f4d-a219-4dab-a12c-7cf5b3b9f6b4', NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.421735+00', NULL, 'cf2cb7c6-15ad-5409-8381-51b046028e65', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.421735+00'),
	('7b004354-582f-43ec-a3eb-4cbae579462e', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Rejected', 1, '4b8c0420-489a-4191-af70-d732bad996e4', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.473265+00', NULL, 'c07759b6-7017-5012-a9d6-fc92e6e6cd99', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.473265+00'),
	('75b38a7f-6ee1-420a-b480-53750207cac2', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Stopped', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '4d7f9903-9bd0-484a-a0ae-ff83b4b9721b', 1, 'worker:test', NULL, 'ccc790fb-e478-4548-b575-06af5ed1db57', NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.566354+00', NULL, 'd9cc2439-8fa5-5713-94b4-31a9b034bbe0', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.566355+00'),
	('92b37f17-6e33-4b5f-b09b-1a29d201b3c5', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '8431f961-b755-4eee-b29c-846155f38caf', 1, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.633814+00', 'BuildFailed', '45ece36e-d20f-5e0a-b2b6-d40237b21273', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.633815+00'),
	('a5d17fc5-6b74-4c76-bbef-9ad134581f63', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Queued', 1, '4b8c0420-489a-4191-af70-d732bad996e4', NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.766102+00', NULL, 'c4f8d351-f6a0-5488-9a4e-4e6fbd0d8578', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.657815+00'),
	('8ccd13d5-dfb6-4347-8558-b9a2c41a5066', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Stopped', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '591870fd-428d-412a-8894-2019b8478b4b', 1, 'worker:test', NULL, 'd5d82cba-8f43-42e7-83d0-8937b0a3c00b', NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.803864+00', NULL, 'ab07ba7c-8bf7-529a-a6e5-3c922b4266f5', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.803864+00'),
	('d07d4c41-cfbc-42ce-a03d-9fc0a158e828', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '24efaee6-cd02-4192-9461-0243948161f6', 5, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:32.136851+00', 'AttemptsExhausted', '31153b0c-4661-5ca4-8cbf-646ce8fd21b4', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.89703+00'),
	('90a65fd5-db58-443d-9165-64377dbd3e40', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'fa532215-40e7-42cd-8852-a731502ffbe9', 1, 'worker:test', NULL, NULL, NULL, 'contacts-8d6a1ddb-2432-5c5c-9033-5dfa80772807.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.297422+00', '2027-01-08 12:33:32.286944+00', NULL, '8d6a1ddb-2432-5c5c-9033-5dfa80772807', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.286944+00'),
	('159155a8-d337-4e23-abd0-7c9358a8348d', '570708dc-ec72-402b-a8f8-28f961e5658a', 'OutcomeUnknown', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '3e1fa6f9-470e-4361-aa96-25c9ff0139b5', 1, 'worker:test', NULL, NULL, NULL, 'contacts-ce2fa0af-ac07-5e97-b457-3ae8a2f94b8f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.348804+00', '2027-01-08 12:33:32.334209+00', NULL, 'ce2fa0af-ac07-5e97-b457-3ae8a2f94b8f', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.334209+00'),
	('c83f1157-f313-4805-8b5f-465a4dd1312b', '570708dc-ec72-402b-a8f8-28f961e5658a', 'OutcomeUnknown', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'c798b6c2-5da6-4b37-9112-ae9ecf0909e7', 1, 'worker:test', NULL, NULL, NULL, 'contacts-2fa5228b-370f-517a-91e7-544946f99e8f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.382892+00', '2027-01-08 12:33:32.367198+00', NULL, '2fa5228b-370f-517a-91e7-544946f99e8f', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.367198+00'),
	('2de8678f-71bb-454f-bbbf-79eb83828f83', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '8b94531c-a7fe-4d4a-b7e7-b8b3034acdd9', 1, 'worker:test', NULL, NULL, NULL, 'contacts-870959ab-76f2-5ccd-87a1-bcacfbac54d3.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.550441+00', '2027-01-08 12:33:32.5231+00', 'NotDelivered', '870959ab-76f2-5ccd-87a1-bcacfbac54d3', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.5231+00'),
	('b233b6a8-95bd-45f8-b952-5bd764324d31', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '222181de-0835-46b9-8378-f0466cfd2c1a', 1, 'worker:test', NULL, NULL, NULL, 'contacts-8c192bfa-ee90-59de-8052-16cafe724dfa.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.661465+00', '2027-01-08 12:33:32.62759+00', 'NotDelivered', '8c192bfa-ee90-59de-8052-16cafe724dfa', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.627591+00'),
	('64425caa-1c07-4af9-a102-bc39323643d0', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'a596b5a3-212c-43c9-8030-a9ba2b1f6673', 1, 'worker:test', NULL, NULL, NULL, 'contacts-cab3c137-6335-506b-9af9-10c3a771f909.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.793563+00', '2027-01-08 12:33:32.781946+00', NULL, 'cab3c137-6335-506b-9af9-10c3a771f909', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.781947+00'),
	('2000c8cf-12ed-4b66-b674-23288152bcdf', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '9e5d1d47-8430-4e52-add7-a974947a0796', 1, 'worker:test', NULL, NULL, NULL, 'contacts-24ce5d54-ad89-5d9b-9ed3-d0a704481dfc.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.911086+00', '2027-01-08 12:33:32.898457+00', 'NotDelivered', '24ce5d54-ad89-5d9b-9ed3-d0a704481dfc', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.898458+00'),
	('585026df-4d63-46a6-a349-ea68e8db931b', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Failed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'decfdcc0-1568-49fc-8318-25b97648f4c2', 1, 'worker:test', NULL, NULL, NULL, 'contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.972161+00', '2027-01-08 12:33:32.955469+00', 'NotDelivered', 'aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.955469+00'),
	('5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Completed', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '8461a0fd-1101-4b8c-9309-60a0d86f85d3', 1, 'worker:test', NULL, NULL, NULL, 'contacts-aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:33.054437+00', '2027-01-08 12:33:33.030759+00', NULL, 'aaa1a2b3-22b4-5df8-aa66-9a899c17c9e7', '585026df-4d63-46a6-a349-ea68e8db931b', 'user:ann', 'the partner never saw it', NULL, 0, '2027-01-08 12:33:33.030761+00'),
	('4ea1dc85-cd15-4620-a7e4-e8bf71cd93e2', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Queued', 1, 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:33.549106+00', NULL, 'a4a9d32d-27c1-57f0-a0b2-331e4a25fb42', NULL, 'client:crm-a02df2eb', NULL, NULL, 0, '2027-01-08 12:33:33.549106+00'),
	('9d360afc-080e-49e6-b947-f7c3e0f8dd62', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Queued', 1, '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:33.69291+00', NULL, '2d7037f9-4817-5402-ab98-725314148a3a', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:33.69291+00'),
	('7ab18808-cc88-4681-a338-994d8acdac2c', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Queued', 1, '325058af-eba1-4443-a69b-6fab21c409d5', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:33.710803+00', NULL, '0819c405-d500-573e-891e-98e15c16c254', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 12:33:33.710803+00'),
	('be45f6fb-c65a-464f-9050-3405ba98ff8a', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Canceled', 1, 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, 0, NULL, NULL, NULL, 'c47e4520-d812-423e-b520-77b0ed9b4ac7', NULL, NULL, NULL, NULL, '2027-01-08 12:33:33.723463+00', NULL, 'f0b6c76e-ae2d-56f0-ace4-3a313ab6e290', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:33.723463+00'),
	('7e306daa-a025-455a-9094-5c0bf36b0826', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Running', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'ae5430fc-81ea-4625-90e0-291eb0704cc7', 1, 'worker:test', '2027-01-08 12:33:32.813982+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.494065+00', NULL, '0b4bbe5b-27e7-547c-b009-ed6d45b5e8c4', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.494065+00'),
	('161dbdb4-bd8f-4c9c-9df4-406a5946bd65', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Running', 1, '4b8c0420-489a-4191-af70-d732bad996e4', 'ce981f7c-687e-4962-9516-53b61d5ecdb6', 1, 'worker:test', '2027-01-08 12:33:32.814213+00', 'cbacc6c5-d573-41bd-8207-ec9977f4797e', NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:31.512587+00', NULL, 'e530c231-143a-51c0-a140-55c5fe9f4859', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:31.512587+00'),
	('e2446f87-937a-4e1f-9e2c-c11d31606a5a', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Running', 1, 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', '604b800f-bc0a-4ac3-86ec-5e6de9abafdc', 1, 'worker:test', '2027-01-08 12:33:32.814522+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 12:33:33.764706+00', NULL, '1fc785db-5699-5e5f-a6a4-4004ef7f28fd', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:33.764706+00'),
	('0bb02213-5c29-4c0c-85ef-4f16d780f546', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Delivering', 1, '4b8c0420-489a-4191-af70-d732bad996e4', '86e94b51-8301-4272-a0bd-ebf1339164fb', 1, 'worker:test', '2027-01-08 12:33:32.814263+00', NULL, NULL, 'contacts-d5394756-cdac-50bf-b99a-4e6a2a175e43.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 12:33:32.269399+00', '2027-01-08 12:33:32.237824+00', NULL, 'd5394756-cdac-50bf-b99a-4e6a2a175e43', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 12:33:32.237825+00');

INSERT INTO public.export_rejections VALUES
	(1, '7b004354-582f-43ec-a3eb-4cbae579462e', 1, '["The partner is disabled."]', '2027-01-08 12:33:31.482253+00');

INSERT INTO public.exported_contacts VALUES
	(0, '25af86b1-e373-4c4f-9e42-5d0c7d6bed6d', '\x0600000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '2fe42c15-3717-421e-b81c-76e66c5bfb43', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '37f96cd5-4a50-4e3b-b43c-092d5c72a688', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');

INSERT INTO public.feed_events VALUES
	(1, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, 'contract.Proposed', 'agreed', '2027-01-08 12:33:30.854221+00', 1799411613823745, NULL),
	(2, '570708dc-ec72-402b-a8f8-28f961e5658a', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', NULL, 'contract.Proposed', 'agreed', '2027-01-08 12:33:30.865595+00', 1799411613823746, NULL),
	(3, '570708dc-ec72-402b-a8f8-28f961e5658a', '325058af-eba1-4443-a69b-6fab21c409d5', NULL, 'contract.Proposed', 'agreed', '2027-01-08 12:33:30.875742+00', 1799411613823747, NULL),
	(4, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', 'export.Completed', NULL, '2027-01-08 12:33:31.039798+00', 1799411613823748, NULL),
	(5, '570708dc-ec72-402b-a8f8-28f961e5658a', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', 'export.Completed', NULL, '2027-01-08 12:33:31.224431+00', 1799411613823749, NULL),
	(6, '570708dc-ec72-402b-a8f8-28f961e5658a', '325058af-eba1-4443-a69b-6fab21c409d5', '2330e868-919a-44c0-9d51-e6f8399e1747', 'export.Completed', NULL, '2027-01-08 12:33:31.321428+00', 1799411613823750, NULL),
	(7, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', NULL, 'contract.Proposed', 'agreed', '2027-01-08 12:33:31.39837+00', 1799411613823751, NULL),
	(8, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', 'ac46efd4-765f-4479-84b8-2ae6a916bc32', 'export.Canceled', NULL, '2027-01-08 12:33:31.452844+00', 1799411613823752, NULL),
	(9, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '7b004354-582f-43ec-a3eb-4cbae579462e', 'export.Rejected', NULL, '2027-01-08 12:33:31.482754+00', 1799411613823753, NULL),
	(10, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '75b38a7f-6ee1-420a-b480-53750207cac2', 'export.Stopped', NULL, '2027-01-08 12:33:31.611794+00', 1799411613823754, NULL),
	(11, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '92b37f17-6e33-4b5f-b09b-1a29d201b3c5', 'export.Failed', 'BuildFailed', '2027-01-08 12:33:31.647932+00', 1799411613823755, NULL),
	(12, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', 'export.Stopped', NULL, '2027-01-08 12:33:31.856716+00', 1799411613823756, NULL),
	(13, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', 'export.Failed', 'AttemptsExhausted', '2027-01-08 12:33:32.20279+00', 1799411613823757, NULL),
	(14, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '90a65fd5-db58-443d-9165-64377dbd3e40', 'export.Completed', NULL, '2027-01-08 12:33:32.312813+00', 1799411613823758, NULL),
	(15, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '159155a8-d337-4e23-abd0-7c9358a8348d', 'export.OutcomeUnknown', NULL, '2027-01-08 12:33:32.359775+00', 1799411613823759, NULL),
	(16, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', 'c83f1157-f313-4805-8b5f-465a4dd1312b', 'export.OutcomeUnknown', NULL, '2027-01-08 12:33:32.481802+00', 1799411613823760, NULL),
	(17, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '2de8678f-71bb-454f-bbbf-79eb83828f83', 'export.Failed', 'NotDelivered', '2027-01-08 12:33:32.582572+00', 1799411613823761, NULL),
	(18, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', 'b233b6a8-95bd-45f8-b952-5bd764324d31', 'export.OutcomeUnknown', NULL, '2027-01-08 12:33:32.702638+00', 1799411613823762, NULL),
	(19, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', 'b233b6a8-95bd-45f8-b952-5bd764324d31', 'export.Failed', 'NotDelivered', '2027-01-08 12:33:32.763849+00', 1799411613823763, NULL),
	(20, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '64425caa-1c07-4af9-a102-bc39323643d0', 'export.OutcomeUnknown', NULL, '2027-01-08 12:33:32.808115+00', 1799411613823764, NULL),
	(21, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '64425caa-1c07-4af9-a102-bc39323643d0', 'export.Failed', 'NotDelivered', '2027-01-08 12:33:32.869413+00', 1799411613823765, NULL),
	(22, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '64425caa-1c07-4af9-a102-bc39323643d0', 'export.Completed', NULL, '2027-01-08 12:33:32.886632+00', 1799411613823766, NULL),
	(23, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '2000c8cf-12ed-4b66-b674-23288152bcdf', 'export.Completed', NULL, '2027-01-08 12:33:32.923432+00', 1799411613823767, NULL),
	(24, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '2000c8cf-12ed-4b66-b674-23288152bcdf', 'export.Failed', 'NotDelivered', '2027-01-08 12:33:32.949947+00', 1799411613823768, NULL),
	(25, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '585026df-4d63-46a6-a349-ea68e8db931b', 'export.OutcomeUnknown', NULL, '2027-01-08 12:33:32.984046+00', 1799411613823769, NULL),
	(26, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '585026df-4d63-46a6-a349-ea68e8db931b', 'export.Failed', 'NotDelivered', '2027-01-08 12:33:33.01593+00', 1799411613823770, NULL),
	(27, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4', '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', 'export.Completed', NULL, '2027-01-08 12:33:33.071761+00', 1799411613823771, NULL),
	(28, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', 'be45f6fb-c65a-464f-9050-3405ba98ff8a', 'export.Canceled', NULL, '2027-01-08 12:33:33.748052+00', 1799411613823772, NULL);

INSERT INTO public.file_names VALUES
	(1, '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', 'sample-account@127.0.0.1:/', 'delta-{nnn}.csv', 'delta-001.csv', '2027-01-08 12:33:31.058544+00', '', 1, true);

INSERT INTO public.former_identifiers VALUES
	(2, 1, '570708dc-ec72-402b-a8f8-28f961e5658a', 'bob', '{bob@example.org}', '{bob@example.org}', '2027-01-08 12:33:31.36646+00');

INSERT INTO public.list_entries VALUES
	('11301386-6b19-40d9-9f79-b922bf6db2aa', 2920944909141640060, false, NULL, NULL, NULL, 6851945543258818158);

INSERT INTO public.lists VALUES
	('11301386-6b19-40d9-9f79-b922bf6db2aa', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Do not call', 'phone', NULL, 1, 1, '2027-01-08 12:33:30.270447+00');

INSERT INTO public.memberships VALUES
	(1, 1, '570708dc-ec72-402b-a8f8-28f961e5658a');

INSERT INTO public.outbox VALUES
	('f7d628a5-8d1b-46c6-a9c5-9612a547681b', 'ExportReady', '06412a15-fa5b-4b67-a46a-baa08ca5e0ad', '2027-01-08 12:33:30.882629+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575'),
	('1f630104-b037-435f-a3bf-e356880c1f3d', 'ExportReady', 'fe7ab0a9-7d18-49cf-83d9-5121a6393320', '2027-01-08 12:33:31.058823+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66'),
	('2071f02a-f322-475c-8f3d-e977ea9abc39', 'ExportReady', '2330e868-919a-44c0-9d51-e6f8399e1747', '2027-01-08 12:33:31.239244+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '325058af-eba1-4443-a69b-6fab21c409d5'),
	('95d62d0c-4d10-40b6-a4c4-d4947b6625b1', 'ExportReady', '74044df6-87a4-4a52-8506-df2f43ff8610', '2027-01-08 12:33:31.410328+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('4e8547db-c103-4f51-88e0-f382cea7282b', 'ExportReady', 'ac46efd4-765f-4479-84b8-2ae6a916bc32', '2027-01-08 12:33:31.421995+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('fb6be515-7ef1-4587-9164-8b6feb5079f2', 'ExportReady', '7b004354-582f-43ec-a3eb-4cbae579462e', '2027-01-08 12:33:31.473505+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('44dfc37f-27ab-4ed3-a6a2-d669d5bdb89a', 'ExportReady', '7e306daa-a025-455a-9094-5c0bf36b0826', '2027-01-08 12:33:31.494314+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('c3e558fe-efa6-4395-8930-bc0d3bc542c4', 'ExportReady', '161dbdb4-bd8f-4c9c-9df4-406a5946bd65', '2027-01-08 12:33:31.512895+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('d1af2374-5e79-4d9b-9dc3-0cde6956f38e', 'ExportReady', '75b38a7f-6ee1-420a-b480-53750207cac2', '2027-01-08 12:33:31.566639+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('9dace503-aa4f-4338-95ae-f559e62fdaf8', 'ExportReady', '92b37f17-6e33-4b5f-b09b-1a29d201b3c5', '2027-01-08 12:33:31.63408+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('773e7772-b183-4480-a45e-6a46bd1ddaef', 'ExportReady', 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', '2027-01-08 12:33:31.658053+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('39e091dd-b06f-4be5-ab44-f925d2ef2b17', 'ExportReady', 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', '2027-01-08 12:33:31.693824+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('43f2bfc8-0fbc-4207-941b-cf4e931e6f7c', 'ExportReady', 'a5d17fc5-6b74-4c76-bbef-9ad134581f63', '2027-01-08 12:33:31.766782+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('0c8038cd-e13b-4140-a880-4b6b33aa6f16', 'ExportReady', '8ccd13d5-dfb6-4347-8558-b9a2c41a5066', '2027-01-08 12:33:31.804112+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('5e935812-639a-43d5-8b02-a465da432322', 'ExportReady', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2027-01-08 12:33:31.8973+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('3641dc4f-8249-44d5-bac3-2e859b4ab805', 'ExportReady', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2027-01-08 12:33:31.934515+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('9bac7475-14d0-4af0-b1ee-c750843c4c5d', 'ExportReady', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2027-01-08 12:33:32.00823+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('bc1bfe49-4701-474e-8565-a9a353851889', 'ExportReady', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2027-01-08 12:33:32.071877+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('b1d5b609-6f25-4e0e-839a-ede7a45dfa06', 'ExportReady', 'd07d4c41-cfbc-42ce-a03d-9fc0a158e828', '2027-01-08 12:33:32.137462+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('9b1925c7-ede7-456d-b39b-6aa383833460', 'ExportReady', '0bb02213-5c29-4c0c-85ef-4f16d780f546', '2027-01-08 12:33:32.238104+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('562fc18f-46ca-44b3-a36b-1970667e9498', 'ExportReady', '90a65fd5-db58-443d-9165-64377dbd3e40', '2027-01-08 12:33:32.287198+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('e22525fe-5d37-49c8-ab06-9eedcff9cbd9', 'ExportReady', '159155a8-d337-4e23-abd0-7c9358a8348d', '2027-01-08 12:33:32.334479+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('1597de75-8886-4105-b066-e8b9272bf172', 'ExportReady', 'c83f1157-f313-4805-8b5f-465a4dd1312b', '2027-01-08 12:33:32.367462+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('da6acdcd-eee5-416e-a830-9e2cb675597e', 'ExportReady', '2de8678f-71bb-454f-bbbf-79eb83828f83', '2027-01-08 12:33:32.52337+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('259bf5ff-66cd-4c08-a3f8-5acbf5eb7b58', 'ExportReady', 'b233b6a8-95bd-45f8-b952-5bd764324d31', '2027-01-08 12:33:32.627884+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('017ed5d4-565a-4020-9b57-780b8d8c137a', 'ExportReady', '64425caa-1c07-4af9-a102-bc39323643d0', '2027-01-08 12:33:32.782245+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('7f59ff38-e3ec-4082-bcaf-34e76395d521', 'ExportReady', '2000c8cf-12ed-4b66-b674-23288152bcdf', '2027-01-08 12:33:32.89877+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('65245f79-155b-4c64-96b6-c6510b6fe36e', 'ExportReady', '585026df-4d63-46a6-a349-ea68e8db931b', '2027-01-08 12:33:32.958606+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('cf4ebc10-e9a1-4b28-a43c-fb23521313b1', 'ExportReady', '5c6a7be0-fe12-4099-8d11-2b5e10bfc334', '2027-01-08 12:33:33.031134+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4b8c0420-489a-4191-af70-d732bad996e4'),
	('c5d0afa3-a1d8-491a-8708-60baa0e2c599', 'ExportReady', '4ea1dc85-cd15-4620-a7e4-e8bf71cd93e2', '2027-01-08 12:33:33.549359+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575'),
	('fa06b14d-afb6-4b49-a0d0-44352ec8cb7b', 'ExportReady', '9d360afc-080e-49e6-b947-f7c3e0f8dd62', '2027-01-08 12:33:33.693169+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '4d8cffdb-ef35-47d1-b05e-ed60d6c08a66'),
	('d29a0438-3e80-4375-93a6-b066f87eb864', 'ExportReady', '7ab18808-cc88-4681-a338-994d8acdac2c', '2027-01-08 12:33:33.711064+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', '325058af-eba1-4443-a69b-6fab21c409d5'),
	('fbab919f-31b7-4ac7-8e19-1978cdcda371', 'ExportReady', 'be45f6fb-c65a-464f-9050-3405ba98ff8a', '2027-01-08 12:33:33.723736+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575'),
	('99a31586-e8be-48ac-ad46-75f01f9526f6', 'ExportReady', 'e2446f87-937a-4e1f-9e2c-c11d31606a5a', '2027-01-08 12:33:33.764978+00', NULL, '570708dc-ec72-402b-a8f8-28f961e5658a', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575');

INSERT INTO public.privacy_identifiers VALUES
	(2014355878879227607, '1f9e6ba3-826e-4fa2-8e49-27edb68c133f', 0, 'mention'),
	(2014355878879227606, '1f9e6ba3-826e-4fa2-8e49-27edb68c133f', 0, 'email'),
	(-2725865924141084574, '1f9e6ba3-826e-4fa2-8e49-27edb68c133f', -2725865924141084574, 'id'),
	(2014355878879227606, '1f9e6ba3-826e-4fa2-8e49-27edb68c133f', -2725865924141084574, 'email');

INSERT INTO public.privacy_links VALUES
	('1f9e6ba3-826e-4fa2-8e49-27edb68c133f', 5, 'Confirmed', 0, NULL, '2027-01-08 12:33:30.739965+00', '2027-01-08 12:33:30.739965+00', NULL, 'Decided');

INSERT INTO public.privacy_requests VALUES
	('1f9e6ba3-826e-4fa2-8e49-27edb68c133f', '570708dc-ec72-402b-a8f8-28f961e5658a', 'Objection', '', false, 'user:dora', '2027-01-08 12:33:30.734663+00', '2027-01-08 12:33:32.893532+00', '', '2027-01-08 12:33:30.813476+00', '{}', '{}', NULL, '', '', NULL, '2027-01-08', NULL, NULL, '{marketing_post,marketing_email,marketing_phone,marketing_other,service}', NULL, NULL);

INSERT INTO public.recalls VALUES
	(1, '45fecc1d-e37c-4491-8f86-9872fe5d933c', true, 'Open', NULL, NULL, '90a65fd5-db58-443d-9165-64377dbd3e40', false),
	(2, 'a9a1133e-f8aa-4aad-9eef-98bb8de2f8c9', true, 'Open', NULL, NULL, '2000c8cf-12ed-4b66-b674-23288152bcdf', false);

INSERT INTO public.schedules VALUES
	('33263b27-98f9-41c1-9736-05114fb980b0', 'e8aa6073-cc78-4ae6-9bd7-b2635a2b8575', NULL, '', '{}', '0 0 1 1 *', 'UTC', 9000, '', false, '2027-01-01 00:00:00+00');

INSERT INTO public.selections VALUES
	('89fd4369-2320-5025-b4e6-a44e16f75b6f', '570708dc-ec72-402b-a8f8-28f961e5658a', '{"conditions": [{"field": "city", "values": ["Berlin"], "operator": "is", "include_empty": false}], "one_row_per": null, "schema_version": 3}', NULL, 0, 0);

INSERT INTO public.stored_file_chunks VALUES
	('2330e868-919a-44c0-9d51-e6f8399e1747', 0, '\x1289a082dbee9a64a4cbe608e5a10fd641d744d42032db6af55966d8d160dd04d366034d612bd799a2f984e936c3bfe4a6032ed4dfb9416347836beb29588eb9d9a298d8d6142c14f6e1936616518797ee5a8b848dca83612189881502f41080bae4500f021a1a6aec9530b5c8b77995');

INSERT INTO public.stored_files VALUES
	('2330e868-919a-44c0-9d51-e6f8399e1747', '570708dc-ec72-402b-a8f8-28f961e5658a', '\x6741414141414272514e6562785a47666b3367705f59764a7654754768744c6873576c75557957656e50693861324c714b71426f787269377a6b352d5035574467744d374d375f396f6c773469516f6d6c524131356c41473368642d47336876797544494763564c536d704d39535053476333734155674f5464445f374571397051306e4b58554a78626f7373714366796e496d33655258616d56373733534b44637a4269466e4b31385843635551316e61536c344c7376694b777230384d38385252737a5946345a546333', '2200-01-01 00:00:00+00', NULL, NULL);

INSERT INTO public.tenants VALUES
	('570708dc-ec72-402b-a8f8-28f961e5658a', 'sample', 'Sample', true, false);

SELECT pg_catalog.setval('public.account_emailaddress_id_seq', 1, false);

SELECT pg_catalog.setval('public.account_emailconfirmation_id_seq', 1, false);

SELECT pg_catalog.setval('public.api_client_tenants_id_seq', 1, true);

SELECT pg_catalog.setval('public.api_clients_id_seq', 1, true);

SELECT pg_catalog.setval('public.audit_entries_id_seq', 3, true);

SELECT pg_catalog.setval('public.auth_group_id_seq', 9, true);

SELECT pg_catalog.setval('public.auth_group_permissions_id_seq', 158, true);

SELECT pg_catalog.setval('public.auth_permission_id_seq', 163, true);

SELECT pg_catalog.setval('public.auth_user_groups_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_user_permissions_id_seq', 1, false);

SELECT pg_catalog.setval('public.bulk_action_items_id_seq', 1, false);

SELECT pg_catalog.setval('public.contact_changes_id_seq', 1, true);

SELECT pg_catalog.setval('public.contact_fields_id_seq', 12, true);

SELECT pg_catalog.setval('public.contact_writes_id_seq', 2, true);

SELECT pg_catalog.setval('public.contacts_id_seq', 5, true);

SELECT pg_catalog.setval('public.contract_drafts_id_seq', 1, true);

SELECT pg_catalog.setval('public.delta_files_id_seq', 1, true);

SELECT pg_catalog.setval('public.dismissals_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_admin_log_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_content_type_id_seq', 85, true);

SELECT pg_catalog.setval('public.django_migrations_id_seq', 84, true);

SELECT pg_catalog.setval('public.duplicate_closures_id_seq', 1, false);

SELECT pg_catalog.setval('public.export_attempt_events_id_seq', 82, true);

SELECT pg_catalog.setval('public.export_rejections_id_seq', 1, true);

SELECT pg_catalog.setval('public.feed_events_id_seq', 28, true);

SELECT pg_catalog.setval('public.file_names_id_seq', 1, true);

SELECT pg_catalog.setval('public.invitation_roles_id_seq', 1, false);

SELECT pg_catalog.setval('public.invitation_tenants_id_seq', 1, false);

SELECT pg_catalog.setval('public.memberships_id_seq', 1, true);

SELECT pg_catalog.setval('public.mfa_authenticator_id_seq', 1, false);

SELECT pg_catalog.setval('public.recalls_id_seq', 2, true);

SELECT pg_catalog.setval('public.refused_events_id_seq', 1, false);

SELECT pg_catalog.setval('public.reported_problems_id_seq', 1, false);

SELECT pg_catalog.setval('public.rewind_releases_id_seq', 1, false);

SELECT pg_catalog.setval('public.schedule_runs_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialaccount_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialapp_id_seq', 1, false);

SELECT pg_catalog.setval('public.socialaccount_socialtoken_id_seq', 1, false);

SELECT pg_catalog.setval('public.subscription_secrets_id_seq', 1, false);

SELECT pg_catalog.setval('public.subscriptions_id_seq', 1, false);

SELECT pg_catalog.setval('public.sync_files_id_seq', 1, false);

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

ALTER TABLE ONLY public.contact_lookups
    ADD CONSTRAINT contact_lookups_pkey PRIMARY KEY (contact_id);

ALTER TABLE ONLY public.contact_stores
    ADD CONSTRAINT contact_stores_pkey PRIMARY KEY (tenant_id);

ALTER TABLE ONLY public.contact_writes
    ADD CONSTRAINT contact_writes_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.duplicate_closures
    ADD CONSTRAINT duplicate_closures_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_attempt_events
    ADD CONSTRAINT export_attempt_events_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_jobs
    ADD CONSTRAINT export_jobs_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.export_problems
    ADD CONSTRAINT export_problems_pkey PRIMARY KEY (job_id);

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

ALTER TABLE ONLY public.list_releases
    ADD CONSTRAINT list_releases_pkey PRIMARY KEY (list_id, contact_id);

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

ALTER TABLE ONLY public.recalls
    ADD CONSTRAINT recalls_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.reported_problems
    ADD CONSTRAINT reported_problems_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.sign_on_issuers
    ADD CONSTRAINT sign_on_issuers_pkey PRIMARY KEY (link_id);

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

ALTER TABLE ONLY public.sync_files
    ADD CONSTRAINT sync_files_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.duplicate_closures
    ADD CONSTRAINT uq_duplicate_closures_job UNIQUE (job_id);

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

ALTER TABLE ONLY public.recalls
    ADD CONSTRAINT uq_recalls_request UNIQUE (job_id, request_id);

ALTER TABLE ONLY public.refused_events
    ADD CONSTRAINT uq_refused_events UNIQUE (subscription_id, event_id);

ALTER TABLE ONLY public.reported_problems
    ADD CONSTRAINT uq_reported_problems UNIQUE (job_id, kind);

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

CREATE INDEX contact_imports_file_id_60f1ebd7 ON public.contact_imports USING btree (file_id);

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

CREATE INDEX ix_x_contact_imports_recent ON public.contact_imports USING btree (created_at);

CREATE INDEX ix_x_contact_imports_stalls ON public.contact_imports USING btree (stalls_at) WHERE (stalls_at IS NOT NULL);

CREATE INDEX ix_x_contact_imports_status ON public.contact_imports USING btree (status, resolution);

CREATE INDEX ix_x_contact_imports_tenant ON public.contact_imports USING btree (tenant_id, created_at);

CREATE INDEX ix_x_contact_lookups_hashes ON public.contact_lookups USING gin (hashes) WITH (fastupdate=off);

CREATE INDEX ix_x_contact_lookups_search ON public.contact_lookups USING gin (search_terms);

CREATE INDEX ix_x_contact_writes_time ON public.contact_writes USING btree (tenant_id, data_time);

CREATE INDEX ix_x_contacts_invalid ON public.contacts USING btree (tenant_id) WHERE has_invalid;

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

CREATE INDEX ix_x_list_entries_digits ON public.list_entries USING btree (digits_hash, list_id) WHERE (digits_hash IS NOT NULL);

CREATE INDEX ix_x_outbox_job ON public.outbox USING btree (job_id, created_at);

CREATE INDEX ix_x_outbox_unpublished ON public.outbox USING btree (tenant_id, destination_id, created_at) WHERE (published_at IS NULL);

CREATE INDEX ix_x_overwrite_agreements_audit ON public.overwrite_agreements USING btree (recorded_at);

CREATE INDEX ix_x_privacy_links_contact ON public.privacy_links USING btree (contact_id);

CREATE INDEX ix_x_privacy_links_undecided ON public.privacy_links USING btree (request_id) WHERE (state = ANY (ARRAY['Linked'::text, 'Possible'::text, 'Former'::text, 'Namesake'::text]));

CREATE INDEX ix_x_privacy_notices_open ON public.privacy_notices USING btree (due_at) WHERE (closed_at IS NULL);

CREATE INDEX ix_x_privacy_requests_due ON public.privacy_requests USING btree (process_at) WHERE (process_at IS NOT NULL);

CREATE INDEX ix_x_privacy_requests_stale ON public.privacy_requests USING btree (tenant_id) WHERE is_stale;

CREATE INDEX ix_x_privacy_requests_tenant ON public.privacy_requests USING btree (tenant_id, created_at);

CREATE INDEX ix_x_recalls_open ON public.recalls USING btree (job_id) WHERE (is_from_console AND (state = 'Open'::text));

CREATE INDEX ix_x_requests_named ON public.creation_requests USING btree (tenant_id, recorded_at) WHERE (NOT (name = ''::text));

CREATE INDEX ix_x_stored_files ON public.stored_files USING btree (expires_at) WHERE (deleted_at IS NULL);

CREATE INDEX ix_x_sync_files_name ON public.sync_files USING btree (sync_id, name);

CREATE INDEX ix_x_sync_files_state ON public.sync_files USING btree (sync_id, state, data_time);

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

CREATE UNIQUE INDEX uq_holds_automatic ON public.holds USING btree (destination_id, cause) WHERE ((cause = ANY (ARRAY['Full'::text, 'Refused'::text, 'Unreachable'::text])) AND (ended_at IS NULL));

CREATE UNIQUE INDEX uq_subscriptions_default ON public.subscriptions USING btree (tenant_id, user_id) WHERE is_default;

CREATE UNIQUE INDEX uq_sync_files_listed ON public.sync_files USING btree (sync_id, name) WHERE is_listed;

CREATE INDEX usersessions_usersession_session_key_fd35de43_like ON public.usersessions_usersession USING btree (session_key varchar_pattern_ops);

CREATE INDEX usersessions_usersession_user_id_af5e0a6d ON public.usersessions_usersession USING btree (user_id);

CREATE STATISTICS public.st_x_export_jobs_failures (mcv) ON status, failure_reason FROM public.export_jobs;

CREATE TRIGGER tg_bulk_actions_wake AFTER UPDATE OF confirmed_at, finished_at ON public.bulk_actions FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_bulk_actions');

CREATE TRIGGER tg_connection_tests_wake AFTER INSERT ON public.connection_tests FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_contact_imports_feed AFTER UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_contact_imports_wake AFTER INSERT OR UPDATE OF status ON public.contact_imports FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.run_imports', 'exports.schedule_imports');

CREATE TRIGGER tg_contacts_changes AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_log_changes();

CREATE TRIGGER tg_contacts_identifiers AFTER UPDATE ON public.contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION public.contacts_keep_identifiers();

CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON public.contacts FOR EACH ROW WHEN (((old.email_hashes <> new.email_hashes) OR (old.full_name_hash <> new.full_name_hash))) EXECUTE FUNCTION public.contacts_follow_person();

CREATE TRIGGER tg_database_rewinds_files AFTER INSERT ON public.database_rewinds FOR EACH ROW EXECUTE FUNCTION public.database_rewinds_delete_files();

CREATE TRIGGER tg_database_rewinds_wake AFTER INSERT ON public.database_rewinds FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_database_syncs_wake AFTER INSERT OR UPDATE OF next_run_at ON public.database_syncs FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.schedule_imports');

CREATE TRIGGER tg_destination_contracts_feed AFTER INSERT ON public.destination_contracts FOR EACH ROW EXECUTE FUNCTION public.feed_events_write();

CREATE TRIGGER tg_destinations_active BEFORE INSERT OR UPDATE ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.destinations_active_contract();

CREATE TRIGGER tg_destinations_archive AFTER UPDATE OF archived_at ON public.destinations FOR EACH ROW WHEN ((new.archived_at IS DISTINCT FROM old.archived_at)) EXECUTE FUNCTION public.destinations_archive();

CREATE TRIGGER tg_destinations_wake AFTER UPDATE OF wake_requested_at, is_enabled ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.wake_held');

CREATE TRIGGER tg_destinations_wake_poll AFTER UPDATE OF polled_at ON public.destinations FOR EACH ROW EXECUTE FUNCTION public.exports_wake('reconciliation.poll_partners');

CREATE TRIGGER tg_export_attempt_events_arrival AFTER INSERT ON public.export_attempt_events FOR EACH ROW EXECUTE FUNCTION public.export_attempt_events_arrival();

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
    ADD CONSTRAINT contact_imports_file_id_60f1ebd7_fk_sync_files_id FOREIGN KEY (file_id) REFERENCES public.sync_files(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_sync_id_c920abf7_fk_database_syncs_id FOREIGN KEY (sync_id) REFERENCES public.database_syncs(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_target_list_id_acc033ab_fk_lists_id FOREIGN KEY (target_list_id) REFERENCES public.lists(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_imports
    ADD CONSTRAINT contact_imports_tenant_id_c245e4bb_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_stores
    ADD CONSTRAINT contact_stores_tenant_id_727f90b1_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.contact_writes
    ADD CONSTRAINT contact_writes_tenant_id_f2c82c54_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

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

ALTER TABLE ONLY public.sign_on_issuers
    ADD CONSTRAINT sign_on_issuers_link_id_30630aaa_fk_socialacc FOREIGN KEY (link_id) REFERENCES public.socialaccount_socialaccount(id) DEFERRABLE INITIALLY DEFERRED;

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

ALTER TABLE ONLY public.sync_files
    ADD CONSTRAINT sync_files_sync_id_98ffd879_fk_database_syncs_id FOREIGN KEY (sync_id) REFERENCES public.database_syncs(id) DEFERRABLE INITIALLY DEFERRED;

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
