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
	(1, 1, '1ce1dd96-8da4-4253-97de-2adf48aff549');

INSERT INTO public.api_clients VALUES
	(1, 'crm-7e3a91cf', '["create", "view", "cancel", "terms", "replace", "privacy", "import", "read_contacts", "write_contacts", "partners"]', true);

INSERT INTO public.api_tokens VALUES
	('9f3e7ccffc54e6b52927c6f9c83fe5f6e9f10f398214e9447793804e5e9a80e3', 'aaad33db', 1, NULL, 'aae42796-85f5-4d73-b8e6-db547f784952', '2027-01-08 16:33:27.55292+00', '2028-01-08 16:33:27.549939+00', '2027-01-08 16:33:27.642899+00', NULL);

INSERT INTO public.audit_entries VALUES
	(1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:carl', 'Created list', 'exports.identifierlist:dcca52e4-060a-4455-abc3-2f92464b837c', 'Do not call', 'Phone number. No maximum age.', '2027-01-08 16:33:26.742133+00', NULL, NULL),
	(2, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:carl', 'Added to list', 'exports.identifierlist:dcca52e4-060a-4455-abc3-2f92464b837c', 'Do not call', 'Version 1: 1 added, 0 removed. Import d1e701ee.', '2027-01-08 16:33:26.789161+00', NULL, NULL),
	(3, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:dora', 'Recorded privacy request', 'exports.privacyrequest:8f6319ad-be30-4749-9767-c4d176d47432', 'Objection 8f6319ad', '', '2027-01-08 16:33:26.814663+00', NULL, NULL);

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
	(1, 'md5$Lk4y1RvYlxIA3PIcLA7qnM$c0c8c3bde9c94951085a01617a53de52', NULL, false, 'olga', '', '', '', true, true, '2027-01-08 16:33:26.63253+00');

INSERT INTO public.auth_user_groups VALUES
	(1, 1, 4);

INSERT INTO public.authorized_files VALUES
	('2ef793a9-dc48-4f89-81cb-51a44ebab32b', '06314970-9f44-484c-8334-49b18adb2b9b', 2, 1, '{"cut": {}, "added": null, "lists": [{"id": "dcca52e4-060a-4455-abc3-2f92464b837c", "name": "Do not call", "version": 1, "filled_at": "2027-01-08T16:33:26.744279Z", "max_age_days": null}], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 2, "empty_keys": 0, "exclusions": [{"step": "contract_condition", "count": 1, "field": "", "label": "Country", "invalid": 0}, {"step": "contract_condition", "count": 1, "field": "", "label": "On Do not call", "invalid": 0}, {"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T16:33:26.659395Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('563c735d-d38c-4fc4-bf52-d45fadd32c30', '3d0c29cf-b023-498f-a5b2-bebf927b3c13', 4, 1, '{"cut": {}, "added": 4, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T16:33:26.659395Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('95f2622a-6287-4c30-a3a7-9f51b7458ca6', 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', 4, 1, '{"cut": {}, "added": null, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-08T16:33:26.659395Z", "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('a828a68a-7877-44b0-b95d-15431326990d', '70ac75c9-0567-49d9-8c72-70fcfb071959', 1, 0, '{}'),
	('5d24f34a-3c26-417f-b73a-fd77da5c810c', 'cc095885-623d-45e7-aacd-eda409503efe', 1, 0, '{}'),
	('d5ccdb93-7e65-4a9d-bfe5-513d64edaa75', '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 1, 0, '{}'),
	('25360d02-bc4b-4c8a-9370-ec97a119655c', '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', 1, 0, '{}'),
	('d886eef4-bdfd-49c2-b8ef-cce0bb2b11fe', '7fde890b-861d-47cd-9380-ead4fc58ebfc', 1, 0, '{}'),
	('09fc19c3-81f9-4026-9c64-dd6fede10b12', 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', 1, 0, '{}'),
	('4b2ca763-ee57-4dc9-89d9-1637e2a726ba', '290ff441-ea18-46e0-88b3-f16eb6ef12b9', 1, 0, '{}'),
	('9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', '3030b05a-e06f-43ed-9b36-6596194f316b', 1, 0, '{}'),
	('1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', '6cdfc0b8-9181-4491-80f1-6afd247b946c', 1, 0, '{}'),
	('d97cde35-b489-4194-a5dd-a5a0a60092e6', '025688d0-51d4-4c72-aa2a-4435d9352c91', 1, 0, '{}');

INSERT INTO public.background_jobs VALUES
	('reconciliation.recover', 'exports_worker', NULL, NULL, NULL, '', 'Took over interrupted exports: 1 found not to be delivered.', '2027-01-08 16:33:27.436438+00');

INSERT INTO public.cancellation_requests VALUES
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '5e3e49bc-9ed2-403e-b117-ae6101e06b3b', '195deb51-a31a-4884-8838-748159456620', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-08 16:33:27.068427+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'fa9c6e1f-198e-4c94-8672-c50457e2956b', '195deb51-a31a-4884-8838-748159456620', 'user:ann', 'wrong list', 'AlreadyCanceled', 'Canceled', NULL, 0, NULL, '2027-01-08 16:33:27.07203+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'a23bf89e-b5fa-44af-a5ce-0ddb80c02bd1', '1537f3a7-c0b6-46f5-a2be-c4cabc6be377', 'user:ann', 'wrong list', 'StopRequested', 'Running', '96815c20-7c31-415e-94e1-946a1894e339', 1, NULL, '2027-01-08 16:33:27.090366+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '50a6e02d-35ad-413c-adbf-707976481432', '1537f3a7-c0b6-46f5-a2be-c4cabc6be377', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '96815c20-7c31-415e-94e1-946a1894e339', 1, NULL, '2027-01-08 16:33:27.092922+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'a76ae883-e75e-404e-bf4b-92c40302d878', 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'user:ann', 'wrong list', 'StopRequested', 'Running', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 1, NULL, '2027-01-08 16:33:27.099894+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '3e79dcfc-7536-4fdd-9d5f-4ee011e8b864', 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 1, NULL, '2027-01-08 16:33:27.101991+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'b99dd731-21c9-4c22-a1c4-297fe8f1947d', 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'user:ann', 'wrong list', 'AlreadyEnded', 'Stopped', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 1, NULL, '2027-01-08 16:33:27.106416+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '16672595-8644-46f3-bd8b-ce6ca986f480', 'c7932ec7-0450-4678-babf-aa7b9c549de1', 'user:ann', 'wrong list', 'StopRequested', 'Running', '6ba4ef74-389d-4bab-b02b-27c7a420501c', 1, NULL, '2027-01-08 16:33:27.170355+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '70fd906f-8162-4999-a349-70430245ac51', 'c7932ec7-0450-4678-babf-aa7b9c549de1', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '6ba4ef74-389d-4bab-b02b-27c7a420501c', 1, NULL, '2027-01-08 16:33:27.172496+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '65b2b4aa-fe7c-4298-ad8f-3ed21ee18776', 'cc095885-623d-45e7-aacd-eda409503efe', 'user:ann', 'wrong list', 'TooLate', 'Completed', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 1, '2027-01-08 16:33:27.339606+00', '2027-01-08 16:33:27.347991+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'a0c15db2-0517-4383-93a0-64c516ab9a4c', '3030b05a-e06f-43ed-9b36-6596194f316b', 'user:ann', 'wrong list', 'TooLate', 'Completed', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 1, '2027-01-08 16:33:27.506119+00', '2027-01-08 16:33:27.512541+00'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'ce26590c-c717-4119-be76-9d4eb67ab006', '962297d6-6927-4004-8131-ac771d21134c', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-08 16:33:27.700366+00');

INSERT INTO public.contact_changes VALUES
	(1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 1, false, '{2}', '2027-01-08 16:33:27.045677+00');

INSERT INTO public.contact_fields VALUES
	(1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'email', 'Email', 'email', '', '', 1, '', '{}'),
	(2, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'given_name', 'Given name', 'text', '', 'given_name', 2, '', '{}'),
	(3, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'family_name', 'Family name', 'text', '', 'family_name', 3, '', '{}'),
	(4, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'phone', 'Phone', 'phone', '', '', 4, '', '{}'),
	(5, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'company', 'Company', 'text', '', 'company', 5, '', '{}'),
	(6, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'country', 'Country', 'country', '', '', 6, '', '{}'),
	(7, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'notes', 'Notes', 'text', '', '', 7, '', '{}'),
	(8, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'street', 'Street', 'text', '', 'street', 8, '', '{}'),
	(9, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'postal_code', 'Postal code', 'text', '', 'postal_code', 9, '', '{}'),
	(10, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'city', 'City', 'text', '', 'city', 10, '', '{}'),
	(11, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'region', 'State or region', 'text', '', 'region', 11, '', '{}'),
	(12, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'birthday', 'Birthday', 'date', '', '', 12, '', '{}');

INSERT INTO public.contact_imports VALUES
	('94c91f28-867d-4826-9307-f90a16d638ae', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 5, "decimal_separator": ""}', '328db0cf80a4f835ccec2e8358c94c5357391bb82b7d1ecad162bcc4d93100d9', NULL, '[]', false, 5, 0, 0, 0, 0, 0, 0, '[]', '[]', '[{"field": "email", "changed": 0, "emptied": 0, "headers": ["email"], "invalid": 0, "invalid_lines": []}, {"field": "phone", "changed": 0, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "country", "changed": 0, "emptied": 0, "headers": ["country"], "invalid": 0, "invalid_lines": []}, {"field": "city", "changed": 0, "emptied": 0, "headers": ["city"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', 'c2ee0de524551d14', '', '721bfa6f-5b0e-4bc9-8d17-1d52facdadff', '2027-01-08 16:34:26.659394+00', 0, false, 5, 100, 'command:import_contacts', '2027-01-08 16:33:26.659395+00', '2027-01-08 16:33:26.659395+00', NULL, '', '2027-01-08 16:33:26.724125+00', '1ce1dd96-8da4-4253-97de-2adf48aff549', NULL, NULL, NULL, NULL, '2027-01-08 16:33:26.659395+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}'),
	('d1e701ee-d8d1-439f-aeb1-66779e3fe275', 'command', 'list', '', 'merge', 'Completed', '{"columns": {"phone": "phone"}, "schema_version": 5, "default_country": "DE"}', 'c30d29382f6c7a8b70897da435a3026e0a1c79a2d1dda66f810758df74c48733', NULL, '[]', false, 1, 0, 0, 0, 0, 0, 0, '[]', '["Phone numbers without a country code were read as numbers of DE.", "With this import, the list matches 1 of your contacts."]', '[]', '[]', 'UTF-8, comma', '[]', '6eabc738ec6590dc', '', '6c42b06f-40d8-4a41-a66d-835688ab0a95', '2027-01-08 16:34:26.744279+00', 0, false, 1, 100, 'user:carl', '2027-01-08 16:33:26.744279+00', '2027-01-08 16:33:26.744279+00', NULL, '', '2027-01-08 16:33:26.77875+00', '1ce1dd96-8da4-4253-97de-2adf48aff549', NULL, 'dcca52e4-060a-4455-abc3-2f92464b837c', NULL, NULL, '2027-01-08 16:33:26.744279+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}');

INSERT INTO public.contact_lookups VALUES
	(1, '{-4204788756344138323}', '''ann@example.org'''),
	(4, '{-8253939550187832246}', '''dee@example.org'''),
	(3, '{1869362415488693250,-6586950674826473951}', '''49301234567'' ''cy@example.org'''),
	(5, '{5745400486858357557}', '''eve@example.org'''),
	(2, '{5862435961073670997,4755140890534905558}', '''robert@example.org''');

INSERT INTO public.contact_stores VALUES
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '\x674141414141427251515f57796157743235796e423961696d6d434d5f505362474571594a55486a6748315a384e436e65396b3163564a764d4370676a5a4e696a6e307748754b4a78693963674f3379427032434938306d4c706e3944594a657673786f486162767752723439537a6c6b41326a4f71673966536d6a7038466870595f6739746a457874493848636b69666a4a475751344d73514f727356416674446f7674564756517377613445473339456e73365271505773576151764a7673797a4d36304b382d317955', 2, '2027-01-08 16:33:26.659395+00', 2, NULL);

INSERT INTO public.contact_writes VALUES
	(1, '2027-01-08 16:33:26.659395+00', '2027-01-08 16:33:26.659395+00', 'values', '\x0100000000000000000000003b3000000100000400010001000400', '{10,6,1,4}', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549'),
	(2, '2027-01-08 16:33:26.659395+00', '2027-01-08 16:33:26.659395+00', 'addition', '\x0100000000000000000000003b3000000100000400010001000400', '{}', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549');

INSERT INTO public.contacts VALUES
	(1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ann', -7544064945921926986, '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-4204788756344138323}', '{}', '{}', 0, '\xd272bd3a4e8076a1', '2027-01-08 16:33:26.710817+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 3712165587817223564, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(3, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'cy', 4654603837334412942, '{cy@example.org,NULL,NULL,"+49 30 1234567",NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{cy@example.org,NULL,NULL,+49301234567,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{1869362415488693250}', '{-6586950674826473951}', '{}', 0, '\x5a5cc442d33376c7', '2027-01-08 16:33:26.711031+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 8512078779321427002, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(4, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'dee', -2461476869629438744, '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,Berlin,NULL,NULL}', '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-8253939550187832246}', '{}', '{}', 0, '\x28563591ef648275', '2027-01-08 16:33:26.711041+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 5294074749789746480, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(5, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'eve', 5212624897993647498, '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{5745400486858357557}', '{}', '{}', 0, '\xc894678abebed5a2', '2027-01-08 16:33:26.71105+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 1259218354849437424, NULL, NULL, '{}', '{}', NULL, '{}', '{}'),
	(2, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'bob', -8092394276362606087, '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Bonn,NULL,NULL}', '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,bonn,NULL,NULL}', false, '{5862435961073670997}', '{}', '{4755140890534905558}', 0, NULL, '2027-01-08 16:33:27.04444+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 4935643320169844392, NULL, NULL, '{}', '{}', NULL, '{}', '{}');

INSERT INTO public.contract_drafts VALUES
	(1, 'f5c7142d-23f1-4a93-985d-d4ae22311247', 'user:olga', 1, '{"delimiter": ";", "schema_version": 4}', NULL, '', '2027-01-08 16:33:27.707633+00');

INSERT INTO public.creation_requests VALUES
	('06314970-9f44-484c-8334-49b18adb2b9b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:olga', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:26.883031+00', NULL, false),
	('3d0c29cf-b023-498f-a5b2-bebf927b3c13', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:olga', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:26.962165+00', NULL, false),
	('b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:olga', '745becac-d1ce-4705-b661-7d4ca819af57', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.012019+00', NULL, false),
	('9a269d77-8560-4f7c-ad87-cc3a7abf1395', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.058219+00', NULL, false),
	('195deb51-a31a-4884-8838-748159456620', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.061229+00', NULL, false),
	('e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.074516+00', NULL, false),
	('f7c2f59c-f64c-4ef1-b01e-240b532bbc8b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.080295+00', NULL, false),
	('1537f3a7-c0b6-46f5-a2be-c4cabc6be377', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.084603+00', NULL, false),
	('c8d0609c-9f18-455c-a867-b1ddc17abb59', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.094967+00', NULL, false),
	('b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.108337+00', NULL, false),
	('f2117874-cda1-4245-a8c3-61ef3231e1fe', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.11354+00', NULL, false),
	('c7932ec7-0450-4678-babf-aa7b9c549de1', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.159038+00', NULL, false),
	('4b91099c-ac7b-46e4-968f-2803b36ba472', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.192263+00', NULL, false),
	('70ac75c9-0567-49d9-8c72-70fcfb071959', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.317323+00', NULL, false),
	('cc095885-623d-45e7-aacd-eda409503efe', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.335365+00', NULL, false),
	('9bee90f7-dd10-46c9-9eb3-26d601ca4111', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.351282+00', NULL, false),
	('6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.360466+00', NULL, false),
	('7fde890b-861d-47cd-9380-ead4fc58ebfc', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.402151+00', NULL, false),
	('cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.438323+00', NULL, false),
	('290ff441-ea18-46e0-88b3-f16eb6ef12b9', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.477321+00', NULL, false),
	('3030b05a-e06f-43ed-9b36-6596194f316b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.502398+00', NULL, false),
	('6cdfc0b8-9181-4491-80f1-6afd247b946c', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.518385+00', NULL, false),
	('025688d0-51d4-4c72-aa2a-4435d9352c91', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:ann', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '6cdfc0b8-9181-4491-80f1-6afd247b946c', NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.536945+00', NULL, false),
	('e4cfd3fb-7809-4713-a7eb-c9779fc1ff6e', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm-7e3a91cf', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, '626758ac-9895-5db5-8c4d-27455e8005f6', NULL, '', '{}', '4db2f7e5-8572-41b7-afd1-6ff99289f07b', '2027-01-08 16:33:27.654393+00', NULL, false),
	('b6943098-dca3-414c-bddf-02162ba8a2a2', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.690815+00', NULL, false),
	('f95f6f55-c034-413a-a718-2f0f6a0e9b13', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'user:olga', '745becac-d1ce-4705-b661-7d4ca819af57', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.694141+00', NULL, false),
	('962297d6-6927-4004-8131-ac771d21134c', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.696775+00', NULL, false),
	('3bf4e67b-a5a0-4b61-951b-5d52f4c17f96', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'client:crm', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, NULL, NULL, '', '{}', NULL, '2027-01-08 16:33:27.702916+00', NULL, false);

INSERT INTO public.database_identity VALUES
	('a665feb7-f071-48ea-a6b3-7ca6a8e4fae8', 7728472821686390310, 1, 16950, '2027-01-08 16:33:26.587803+00');

INSERT INTO public.deliveries VALUES
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '62794ebe-d373-5a2d-a28d-4f8cdc43250e', '06314970-9f44-484c-8334-49b18adb2b9b'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'c582ff47-4b86-5959-8483-bce7b6884a35', '3d0c29cf-b023-498f-a5b2-bebf927b3c13'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '7ccbf29c-7c77-5d87-aa2f-a68f47c815fd', 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'a3db40b7-2e05-581a-b5e6-a9be894c0b40', '9a269d77-8560-4f7c-ad87-cc3a7abf1395'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '90280fde-c382-5aa8-b7e4-ee71648b5fa7', '195deb51-a31a-4884-8838-748159456620'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '6801a102-a630-583a-bd1e-55bfea3f0401', 'e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '0148d30c-be40-5cef-8ed0-f231d363cd19', 'f7c2f59c-f64c-4ef1-b01e-240b532bbc8b'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'd6cdbe35-6385-5de0-949e-262ecb631e2b', '1537f3a7-c0b6-46f5-a2be-c4cabc6be377'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '8e03a16a-cfa7-5087-bcbb-98dad32a5b2e', 'c8d0609c-9f18-455c-a867-b1ddc17abb59'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '474b2321-1bcf-5856-903b-ae08b4abf570', 'b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '658b667d-2452-5be7-98b0-6c671e57336c', 'f2117874-cda1-4245-a8c3-61ef3231e1fe'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'e5de1670-5358-5f15-8316-c20a2c3ca337', 'c7932ec7-0450-4678-babf-aa7b9c549de1'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'f16f1ecf-8d85-5175-8a18-d77b50c8b9df', '4b91099c-ac7b-46e4-968f-2803b36ba472'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '8023687c-589f-5560-aad9-5042ded79586', '70ac75c9-0567-49d9-8c72-70fcfb071959'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'bc038c31-1e30-54e7-ae51-81f1bd3bfac6', 'cc095885-623d-45e7-aacd-eda409503efe'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '0992fc9a-b849-573b-8aa2-a876ac129600', '9bee90f7-dd10-46c9-9eb3-26d601ca4111'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'b4906bba-d114-5194-bce6-067293f84edc', '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '85befbfe-f97f-5483-a0c7-51aff0a945c0', '7fde890b-861d-47cd-9380-ead4fc58ebfc'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '6192abba-7595-5b09-8f6d-9f059c205114', 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'fadacdba-3944-575a-b22e-eb9b03169550', '290ff441-ea18-46e0-88b3-f16eb6ef12b9'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '1d3ecebd-1b63-5973-ad6a-d931ed1207e8', '3030b05a-e06f-43ed-9b36-6596194f316b'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'f713884e-ec02-5f87-a6df-9e82c8673755', '6cdfc0b8-9181-4491-80f1-6afd247b946c'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'b73e74d1-73f4-501c-8a05-9edb8bb8fcab', 'e4cfd3fb-7809-4713-a7eb-c9779fc1ff6e'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'f0e97695-c3c5-5bd1-bb90-a9638e8df78d', 'b6943098-dca3-414c-bddf-02162ba8a2a2'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '505f3673-b247-5839-8eb3-6677ea64054e', 'f95f6f55-c034-413a-a718-2f0f6a0e9b13'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', '3314854c-b474-5994-9546-006b9204b2a4', '962297d6-6927-4004-8131-ac771d21134c'),
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'fe4f24ec-d827-5abf-8ca6-31437862b5cb', '3bf4e67b-a5a0-4b61-951b-5d52f4c17f96');

INSERT INTO public.delta_files VALUES
	(1, '563c735d-d38c-4fc4-bf52-d45fadd32c30', '3d0c29cf-b023-498f-a5b2-bebf927b3c13', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', false, false, false, false, false);

INSERT INTO public.delta_rows VALUES
	(1, 1, 1, -7146188676161993222, 605482531370842629, true, 'ann'),
	(1, 2, 2, -8956707552566865779, -2523016328288481480, true, 'bob'),
	(1, 3, 3, 5911602846411476875, 4514592174439231309, true, 'cy'),
	(1, 4, 4, 2536521296779311849, -4765602363786983664, true, 'dee');

INSERT INTO public.destination_contracts VALUES
	('d4b1b457-8b96-47c3-8e7f-cb290e8e22ce', 'f5c7142d-23f1-4a93-985d-d4ae22311247', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [{"field": "country", "values": ["DE"], "operator": "is", "include_empty": false}, {"field": ":phone", "values": ["Do not call"], "operator": "not_on_list", "include_empty": false}], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "list-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "cdcf6759-9f33-4277-b576-0a9084eb1b4e", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 16:33:26.86794+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', 'cdcf6759-9f33-4277-b576-0a9084eb1b4e', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('af374b94-2476-4d9a-89a0-b7883863a28b', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "", "value": "added/changed/removed", "width": null, "format": "change", "header": "change", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "delta-{nnn}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "21b9c3b0-43c6-40c8-b822-72a472b90c8e", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "external_id", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": true, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 16:33:26.874164+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', '21b9c3b0-43c6-40c8-b822-72a472b90c8e', true, false, true, false, '[["external_id"], ["email"], []]', 'external_id', 'as_stored', true, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('1ac91ee8-3657-43b5-8bca-27f4821c99a0', '745becac-d1ce-4705-b661-7d4ca819af57', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "download", "contact": "", "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 16:33:26.878916+00', '', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('3c9fd2c5-f15a-4f12-8260-0907fa57cbea', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 9, "user": "nobody", "folder": "/", "contact": "", "may_read": false, "host_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "1fb04311-5794-43c5-bdad-64912d39e00b", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 99, "one_row_per": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 4, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-08 16:33:27.056011+00', 'nobody@127.0.0.1:9', 'nobody@127.0.0.1:/', '127.0.0.1:9:/', '1fb04311-5794-43c5-bdad-64912d39e00b', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}');

INSERT INTO public.destination_secrets VALUES
	('cdcf6759-9f33-4277-b576-0a9084eb1b4e', 'f5c7142d-23f1-4a93-985d-d4ae22311247', '', '\x674141414141427251515f575f373468336630793932696a6e4476756a4c6b6c4f597139567631535264485575507845637574326930396a513844336631596d724d4966785865446c6179666250797a5a4d6f4a44306a3843786165497a6e373261565f6d3144555251682d68564876422d776a4456453d', 'user:tests', '2027-01-08 16:33:26.86542+00'),
	('21b9c3b0-43c6-40c8-b822-72a472b90c8e', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', '', '\x674141414141427251515f57716f483269386f38466e44566435447a6c4c39306e486a416757344d444e57387031484b59686e386a656f724a57587971766a68684b6a4c4746365a746b5a754e6b5454434856766e4e36513435557048336a4e4a55765970737069634c76746637705a326d61385a78453d', 'user:tests', '2027-01-08 16:33:26.872696+00');

INSERT INTO public.destinations VALUES
	('f5c7142d-23f1-4a93-985d-d4ae22311247', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Printer', 'sftp', true, NULL, NULL, NULL, NULL, 'd4b1b457-8b96-47c3-8e7f-cb290e8e22ce'),
	('e548a9e8-4587-4cd7-92f5-554f8ebce85f', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Mailer', 'sftp', true, NULL, NULL, NULL, NULL, 'af374b94-2476-4d9a-89a0-b7883863a28b'),
	('745becac-d1ce-4705-b661-7d4ca819af57', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Shop', 'download', true, NULL, NULL, NULL, NULL, '1ac91ee8-3657-43b5-8bca-27f4821c99a0'),
	('ec32ed1d-71ed-488e-80bd-ade91945e26e', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Archive', 'sftp', true, NULL, NULL, NULL, NULL, '3c9fd2c5-f15a-4f12-8260-0907fa57cbea');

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
	(1, 'contenttypes', '0001_initial', '2027-01-08 16:21:43.943365+00'),
	(2, 'auth', '0001_initial', '2027-01-08 16:21:43.968349+00'),
	(3, 'account', '0001_initial', '2027-01-08 16:21:43.983596+00'),
	(4, 'account', '0002_email_max_length', '2027-01-08 16:21:43.990332+00'),
	(5, 'account', '0003_alter_emailaddress_create_unique_verified_email', '2027-01-08 16:21:44.000516+00'),
	(6, 'account', '0004_alter_emailaddress_drop_unique_email', '2027-01-08 16:21:44.009104+00'),
	(7, 'account', '0005_emailaddress_idx_upper_email', '2027-01-08 16:21:44.016601+00'),
	(8, 'account', '0006_emailaddress_lower', '2027-01-08 16:21:44.022697+00'),
	(9, 'account', '0007_emailaddress_idx_email', '2027-01-08 16:21:44.03205+00'),
	(10, 'account', '0008_emailaddress_unique_primary_email_fixup', '2027-01-08 16:21:44.03837+00'),
	(11, 'account', '0009_emailaddress_unique_primary_email', '2027-01-08 16:21:44.043321+00'),
	(12, 'admin', '0001_initial', '2027-01-08 16:21:44.057469+00'),
	(13, 'admin', '0002_logentry_remove_auto_add', '2027-01-08 16:21:44.06261+00'),
	(14, 'admin', '0003_logentry_add_action_flag_choices', '2027-01-08 16:21:44.068627+00'),
	(15, 'contenttypes', '0002_remove_content_type_name', '2027-01-08 16:21:44.081745+00'),
	(16, 'auth', '0002_alter_permission_name_max_length', '2027-01-08 16:21:44.087356+00'),
	(17, 'auth', '0003_alter_user_email_max_length', '2027-01-08 16:21:44.092508+00'),
	(18, 'auth', '0004_alter_user_username_opts', '2027-01-08 16:21:44.097042+00'),
	(19, 'auth', '0005_alter_user_last_login_null', '2027-01-08 16:21:44.103512+00'),
	(20, 'auth', '0006_require_contenttypes_0002', '2027-01-08 16:21:44.104251+00'),
	(21, 'auth', '0007_alter_validators_add_error_messages', '2027-01-08 16:21:44.109622+00'),
	(22, 'auth', '0008_alter_user_username_max_length', '2027-01-08 16:21:44.116745+00'),
	(23, 'auth', '0009_alter_user_last_name_max_length', '2027-01-08 16:21:44.122425+00'),
	(24, 'auth', '0010_alter_group_name_max_length', '2027-01-08 16:21:44.131399+00'),
	(25, 'auth', '0011_update_proxy_permissions', '2027-01-08 16:21:44.136154+00'),
	(26, 'auth', '0012_alter_user_first_name_max_length', '2027-01-08 16:21:44.141306+00'),
	(27, 'socialaccount', '0001_initial', '2027-01-08 16:21:44.170847+00'),
	(28, 'socialaccount', '0002_token_max_lengths', '2027-01-08 16:21:44.184325+00'),
	(29, 'socialaccount', '0003_extra_data_default_dict', '2027-01-08 16:21:44.189635+00'),
	(30, 'socialaccount', '0004_app_provider_id_settings', '2027-01-08 16:21:44.200394+00'),
	(31, 'socialaccount', '0005_socialtoken_nullable_app', '2027-01-08 16:21:44.210262+00'),
	(32, 'socialaccount', '0006_alter_socialaccount_extra_data', '2027-01-08 16:21:44.218205+00'),
	(33, 'exports', '0001_tables', '2027-01-08 16:21:44.519131+00'),
	(34, 'exports', '0002_functions', '2027-01-08 16:21:44.520741+00'),
	(35, 'exports', '0003_retention', '2027-01-08 16:21:44.521153+00'),
	(36, 'exports', '0004_unattended', '2027-01-08 16:21:44.521543+00'),
	(37, 'exports', '0005_file_name_search', '2027-01-08 16:21:44.521909+00'),
	(38, 'exports', '0006_wake_ups', '2027-01-08 16:21:44.522281+00'),
	(39, 'exports', '0007_matching', '2027-01-08 16:21:44.522672+00'),
	(40, 'exports', '0008_partner_files', '2027-01-08 16:21:44.523023+00'),
	(41, 'exports', '0009_file_syncs', '2027-01-08 16:21:44.523379+00'),
	(42, 'exports', '0010_holds', '2027-01-08 16:21:44.523717+00'),
	(43, 'exports', '0011_export_problems', '2027-01-08 16:21:44.524046+00'),
	(44, 'exports', '0012_health', '2027-01-08 16:21:44.524412+00'),
	(45, 'exports', '0013_preview_events', '2027-01-08 16:21:44.524747+00'),
	(46, 'exports', '0014_contact_lookups', '2027-01-08 16:21:44.52507+00'),
	(47, 'exports', '0015_replace_unsent', '2027-01-08 16:21:44.525411+00'),
	(48, 'exports', '0016_late_arrivals', '2027-01-08 16:21:44.525735+00'),
	(49, 'exports', '0017_match_keys', '2027-01-08 16:21:44.526057+00'),
	(50, 'exports', '0018_sources', '2027-01-08 16:21:44.526402+00'),
	(51, 'exports', '0019_newest_data', '2027-01-08 16:21:44.526748+00'),
	(52, 'exports', '0020_long_history', '2027-01-08 16:21:44.527075+00'),
	(53, 'exports', '0021_partner_notations', '2027-01-08 16:21:44.527415+00'),
	(54, 'exports', '0001_baseline', '2027-01-08 16:21:44.527743+00'),
	(55, 'exports', '0022_drop_old_forms', '2027-01-08 16:21:44.706301+00'),
	(56, 'exports', '0023_counted_rows', '2027-01-08 16:21:44.733233+00'),
	(57, 'exports', '0024_conclusion_of_corrections', '2027-01-08 16:21:44.736284+00'),
	(58, 'exports', '0025_import_resolutions', '2027-01-08 16:21:45.02699+00'),
	(59, 'exports', '0026_stall_causes', '2027-01-08 16:21:45.085242+00'),
	(60, 'exports', '0027_opt_out_marks', '2027-01-08 16:21:45.205683+00'),
	(61, 'exports', '0028_reused_ids', '2027-01-08 16:21:45.208362+00'),
	(62, 'exports', '0029_recalls', '2027-01-08 16:21:45.270457+00'),
	(63, 'exports', '0030_sign_on_issuers', '2027-01-08 16:21:45.368938+00'),
	(64, 'exports', '0031_recalled_deltas', '2027-01-08 16:21:45.387558+00'),
	(65, 'exports', '0032_duplicates', '2027-01-08 16:21:45.477877+00'),
	(66, 'exports', '0033_default_subscriptions', '2027-01-08 16:21:45.564503+00'),
	(67, 'exports', '0034_event_subjects', '2027-01-08 16:21:45.595377+00'),
	(68, 'exports', '0035_bulk_action_form_values', '2027-01-08 16:21:45.607097+00'),
	(69, 'exports', '0036_doubtful_matches', '2027-01-08 16:21:45.724901+00'),
	(70, 'exports', '0037_privacy_check_and_notifications', '2027-01-08 16:21:45.863554+00'),
	(71, 'exports', '0038_import_answers', '2027-01-08 16:21:45.867587+00'),
	(72, 'exports', '0039_convert_old_rows', '2027-01-08 16:21:45.871758+00'),
	(73, 'exports', '0040_audited_selections', '2027-01-08 16:21:45.96458+00'),
	(74, 'exports', '0041_problem_kinds_and_host_keys', '2027-01-08 16:21:45.966921+00'),
	(75, 'exports', '0042_purposes', '2027-01-08 16:21:46.188924+00'),
	(76, 'exports', '0043_further_doubts', '2027-01-08 16:21:46.196429+00'),
	(77, 'exports', '0044_reopen_by_scope', '2027-01-08 16:21:46.198086+00'),
	(78, 'exports', '0045_sync_purposes', '2027-01-08 16:21:46.220359+00'),
	(79, 'exports', '0046_unstored_further_addresses', '2027-01-08 16:21:46.222739+00'),
	(80, 'exports', '0047_several_mentions', '2027-01-08 16:21:46.224109+00'),
	(81, 'mfa', '0001_initial', '2027-01-08 16:21:46.27418+00'),
	(82, 'mfa', '0002_authenticator_timestamps', '2027-01-08 16:21:46.313113+00'),
	(83, 'mfa', '0003_authenticator_type_uniq', '2027-01-08 16:21:46.354983+00'),
	(84, 'sessions', '0001_initial', '2027-01-08 16:21:46.359609+00'),
	(85, 'usersessions', '0001_initial', '2027-01-08 16:21:46.423579+00');

INSERT INTO public.export_attempt_events OVERRIDING SYSTEM VALUE VALUES
	(1, '06314970-9f44-484c-8334-49b18adb2b9b', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 'Claimed', 1, 'worker:host:24503:a04e7c', NULL, NULL, '2027-01-08 16:33:26.899243+00', 'd4b1b457-8b96-47c3-8e7f-cb290e8e22ce', NULL, NULL, NULL, NULL, NULL, false),
	(2, '06314970-9f44-484c-8334-49b18adb2b9b', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 'DeliveryAuthorized', NULL, NULL, NULL, 'list-62794ebe-d373-5a2d-a28d-4f8cdc43250e.csv', '2027-01-08 16:33:26.941957+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(3, '06314970-9f44-484c-8334-49b18adb2b9b', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 'DeliveryEvidence', NULL, NULL, 'worker:host:24503:a04e7c', '{"kind":"about_to_publish","try_id":"52705a00-f074-492d-b08f-fad80ea858d8","files":[{"temporary":".list-62794ebe-d373-5a2d-a28d-4f8cdc43250e.csv.2ef793a9-dc48-4f89-81cb-51a44ebab32b.1.part","final":"list-62794ebe-d373-5a2d-a28d-4f8cdc43250e.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:IOqHeNzIscsGkM7KKmQkXfA/X28nH+yafPlvzornXMk","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:26.952918+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(4, '06314970-9f44-484c-8334-49b18adb2b9b', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 'DeliveryEvidence', NULL, NULL, 'worker:host:24503:a04e7c', '{"kind":"published","try_id":"52705a00-f074-492d-b08f-fad80ea858d8","files":[{"final":"list-62794ebe-d373-5a2d-a28d-4f8cdc43250e.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":58,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.001,"schema_version":6}', '2027-01-08 16:33:26.956766+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(5, '06314970-9f44-484c-8334-49b18adb2b9b', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 'Finished', NULL, 'worker:host:24503:a04e7c', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-08 16:33:26.956919+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(6, '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 'Claimed', 1, 'worker:host:24503:a04e7c', NULL, NULL, '2027-01-08 16:33:26.968396+00', 'af374b94-2476-4d9a-89a0-b7883863a28b', NULL, NULL, NULL, NULL, NULL, false),
	(7, '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 'DeliveryAuthorized', NULL, NULL, NULL, 'delta-001.csv', '2027-01-08 16:33:26.998574+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(8, '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 'DeliveryEvidence', NULL, NULL, 'worker:host:24503:a04e7c', '{"kind":"about_to_publish","try_id":"812ea6a7-5fdc-4046-a2c5-f7939649914c","files":[{"temporary":".delta-001.csv.563c735d-d38c-4fc4-bf52-d45fadd32c30.1.part","final":"delta-001.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:IOqHeNzIscsGkM7KKmQkXfA/X28nH+yafPlvzornXMk","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.005443+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(9, '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 'DeliveryEvidence', NULL, NULL, 'worker:host:24503:a04e7c', '{"kind":"published","try_id":"812ea6a7-5fdc-4046-a2c5-f7939649914c","files":[{"final":"delta-001.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":127,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.001,"schema_version":6}', '2027-01-08 16:33:27.008054+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(10, '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 'Finished', NULL, 'worker:host:24503:a04e7c', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-08 16:33:27.008204+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(11, 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '95f2622a-6287-4c30-a3a7-9f51b7458ca6', 'Claimed', 1, 'worker:host:24503:a04e7c', NULL, NULL, '2027-01-08 16:33:27.018686+00', '1ac91ee8-3657-43b5-8bca-27f4821c99a0', NULL, NULL, NULL, NULL, NULL, false),
	(12, 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '95f2622a-6287-4c30-a3a7-9f51b7458ca6', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-7ccbf29c-7c77-5d87-aa2f-a68f47c815fd.csv', '2027-01-08 16:33:27.026482+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(13, 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '95f2622a-6287-4c30-a3a7-9f51b7458ca6', 'DeliveryEvidence', NULL, NULL, 'worker:host:24503:a04e7c', '{"kind":"about_to_publish","files":[],"directly":false,"for_download":true,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.029605+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(14, 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '95f2622a-6287-4c30-a3a7-9f51b7458ca6', 'Finished', NULL, 'worker:host:24503:a04e7c', NULL, 'Completed: The file was stored for download.', '2027-01-08 16:33:27.032799+00', NULL, 'Completed', 'The file was stored for download.', NULL, NULL, NULL, false),
	(15, 'f7c2f59c-f64c-4ef1-b01e-240b532bbc8b', 'd47e4c15-7081-4e66-b12b-a044176d23ec', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.082362+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(16, '1537f3a7-c0b6-46f5-a2be-c4cabc6be377', '96815c20-7c31-415e-94e1-946a1894e339', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.086758+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(17, 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.096955+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(18, 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 'Stopped', NULL, 'worker:test', NULL, 'build', '2027-01-08 16:33:27.103783+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(19, 'b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', 'f3f2f346-3ac1-4ef1-b2f8-2fde344b4894', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.109872+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(20, 'b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', 'f3f2f346-3ac1-4ef1-b2f8-2fde344b4894', 'Failed', NULL, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.110971+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(21, 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '4b218097-3263-4697-abe6-038c89d8fb53', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.116203+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(22, 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '4b218097-3263-4697-abe6-038c89d8fb53', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:f7d430c5', NULL, '2027-01-08 16:33:27.120482+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(23, 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '29af5011-8251-4654-9b66-e930d72441b7', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.138906+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(24, 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '29af5011-8251-4654-9b66-e930d72441b7', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:71b53fab', NULL, '2027-01-08 16:33:27.144933+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(25, 'c7932ec7-0450-4678-babf-aa7b9c549de1', '6ba4ef74-389d-4bab-b02b-27c7a420501c', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.165639+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(26, 'c7932ec7-0450-4678-babf-aa7b9c549de1', '6ba4ef74-389d-4bab-b02b-27c7a420501c', 'StoppedByRecovery', NULL, NULL, 'recovery:host:24503:bf670469', NULL, '2027-01-08 16:33:27.176433+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(27, '4b91099c-ac7b-46e4-968f-2803b36ba472', 'd14c655a-6339-458f-be97-d67e7aaf3bc1', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.200105+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(28, '4b91099c-ac7b-46e4-968f-2803b36ba472', 'd14c655a-6339-458f-be97-d67e7aaf3bc1', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:83475677', NULL, '2027-01-08 16:33:27.205954+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(29, '4b91099c-ac7b-46e4-968f-2803b36ba472', '790a910f-e288-4c28-b9bc-492e9f1d1809', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.22453+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(30, '4b91099c-ac7b-46e4-968f-2803b36ba472', '790a910f-e288-4c28-b9bc-492e9f1d1809', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:8c4d1f51', NULL, '2027-01-08 16:33:27.230516+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(31, '4b91099c-ac7b-46e4-968f-2803b36ba472', 'b1aeb87e-15fa-4cd0-abd0-672ec2687fae', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.248621+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(32, '4b91099c-ac7b-46e4-968f-2803b36ba472', 'b1aeb87e-15fa-4cd0-abd0-672ec2687fae', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:0159e6d1', NULL, '2027-01-08 16:33:27.254633+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(33, '4b91099c-ac7b-46e4-968f-2803b36ba472', '74067b82-9e3d-41a3-89df-eaf9ac61de0d', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.273+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(34, '4b91099c-ac7b-46e4-968f-2803b36ba472', '74067b82-9e3d-41a3-89df-eaf9ac61de0d', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:24503:55816f53', NULL, '2027-01-08 16:33:27.279018+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(35, '4b91099c-ac7b-46e4-968f-2803b36ba472', '123f3c81-4948-4153-b747-610888a5cc91', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.296925+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(36, '4b91099c-ac7b-46e4-968f-2803b36ba472', '123f3c81-4948-4153-b747-610888a5cc91', 'AttemptsExhausted', NULL, NULL, 'recovery:host:24503:7cb0f2dc', NULL, '2027-01-08 16:33:27.303607+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(37, '70ac75c9-0567-49d9-8c72-70fcfb071959', 'a828a68a-7877-44b0-b95d-15431326990d', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.323848+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(38, '70ac75c9-0567-49d9-8c72-70fcfb071959', 'a828a68a-7877-44b0-b95d-15431326990d', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-8023687c-589f-5560-aad9-5042ded79586.csv', '2027-01-08 16:33:27.328336+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(39, 'cc095885-623d-45e7-aacd-eda409503efe', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.337612+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(40, 'cc095885-623d-45e7-aacd-eda409503efe', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-bc038c31-1e30-54e7-ae51-81f1bd3bfac6.csv', '2027-01-08 16:33:27.339606+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(41, 'cc095885-623d-45e7-aacd-eda409503efe', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.342654+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(42, 'cc095885-623d-45e7-aacd-eda409503efe', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 16:33:27.344129+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(43, '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 'd5ccdb93-7e65-4a9d-bfe5-513d64edaa75', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.353279+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(44, '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 'd5ccdb93-7e65-4a9d-bfe5-513d64edaa75', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-0992fc9a-b849-573b-8aa2-a876ac129600.csv', '2027-01-08 16:33:27.354878+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(45, '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 'd5ccdb93-7e65-4a9d-bfe5-513d64edaa75', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.357557+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(46, '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 'd5ccdb93-7e65-4a9d-bfe5-513d64edaa75', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 16:33:27.358483+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(47, '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '25360d02-bc4b-4c8a-9370-ec97a119655c', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.362434+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(48, '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '25360d02-bc4b-4c8a-9370-ec97a119655c', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-b4906bba-d114-5194-bce6-067293f84edc.csv', '2027-01-08 16:33:27.36403+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(49, '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '25360d02-bc4b-4c8a-9370-ec97a119655c', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-b4906bba-d114-5194-bce6-067293f84edc.csv.part","final":"contacts-b4906bba-d114-5194-bce6-067293f84edc.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.366257+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(50, '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '25360d02-bc4b-4c8a-9370-ec97a119655c', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:24503:9d57eec3', 'OutcomeUnknown: Nothing shows whether the file arrived. Only the partner can tell.', '2027-01-08 16:33:27.389813+00', NULL, 'OutcomeUnknown', 'Nothing shows whether the file arrived. Only the partner can tell.', NULL, NULL, NULL, false),
	(51, '7fde890b-861d-47cd-9380-ead4fc58ebfc', 'd886eef4-bdfd-49c2-b8ef-cce0bb2b11fe', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.408825+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(52, '7fde890b-861d-47cd-9380-ead4fc58ebfc', 'd886eef4-bdfd-49c2-b8ef-cce0bb2b11fe', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-85befbfe-f97f-5483-a0c7-51aff0a945c0.csv', '2027-01-08 16:33:27.413395+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(53, '7fde890b-861d-47cd-9380-ead4fc58ebfc', 'd886eef4-bdfd-49c2-b8ef-cce0bb2b11fe', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:24503:38db3335', 'Failed: Sending ended before the file was handed over.', '2027-01-08 16:33:27.425052+00', NULL, 'Failed', 'Sending ended before the file was handed over.', NULL, NULL, NULL, false),
	(54, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.44493+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(55, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-6192abba-7595-5b09-8f6d-9f059c205114.csv', '2027-01-08 16:33:27.44948+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(56, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-6192abba-7595-5b09-8f6d-9f059c205114.csv.part","final":"contacts-6192abba-7595-5b09-8f6d-9f059c205114.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.456279+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(57, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.45726+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(58, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 16:33:27.458428+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(59, 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 16:33:27.472388+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(60, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.479614+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(61, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-fadacdba-3944-575a-b22e-eb9b03169550.csv', '2027-01-08 16:33:27.481598+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(62, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-fadacdba-3944-575a-b22e-eb9b03169550.csv.part","final":"contacts-fadacdba-3944-575a-b22e-eb9b03169550.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.484416+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(63, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.485101+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(64, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 16:33:27.485917+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(65, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 16:33:27.493712+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(66, '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 'Corrected', NULL, NULL, 'user:carl', 'Failed to Completed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-08 16:33:27.497587+00', NULL, 'Completed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(67, '3030b05a-e06f-43ed-9b36-6596194f316b', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.504457+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(68, '3030b05a-e06f-43ed-9b36-6596194f316b', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-1d3ecebd-1b63-5973-ad6a-d931ed1207e8.csv', '2027-01-08 16:33:27.506119+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(69, '3030b05a-e06f-43ed-9b36-6596194f316b', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.508852+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(70, '3030b05a-e06f-43ed-9b36-6596194f316b', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 16:33:27.509729+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(71, '3030b05a-e06f-43ed-9b36-6596194f316b', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 'Corrected', NULL, NULL, 'user:carl', 'Completed to Failed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-08 16:33:27.516138+00', NULL, 'Failed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(72, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.520418+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(73, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv', '2027-01-08 16:33:27.521926+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(74, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv.part","final":"contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":6}', '2027-01-08 16:33:27.524252+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(75, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.524856+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(76, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-08 16:33:27.525565+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(77, '6cdfc0b8-9181-4491-80f1-6afd247b946c', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-08 16:33:27.532801+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(78, '025688d0-51d4-4c72-aa2a-4435d9352c91', 'd97cde35-b489-4194-a5dd-a5a0a60092e6', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.540102+00', '3c9fd2c5-f15a-4f12-8260-0907fa57cbea', NULL, NULL, NULL, NULL, NULL, false),
	(79, '025688d0-51d4-4c72-aa2a-4435d9352c91', 'd97cde35-b489-4194-a5dd-a5a0a60092e6', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv', '2027-01-08 16:33:27.54163+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(80, '025688d0-51d4-4c72-aa2a-4435d9352c91', 'd97cde35-b489-4194-a5dd-a5a0a60092e6', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":6}', '2027-01-08 16:33:27.544258+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(81, '025688d0-51d4-4c72-aa2a-4435d9352c91', 'd97cde35-b489-4194-a5dd-a5a0a60092e6', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-08 16:33:27.545096+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(82, '3bf4e67b-a5a0-4b61-951b-5d52f4c17f96', 'b9acd1f9-aa7a-4076-b3c4-89d50ca96865', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-08 16:33:27.705144+00', 'd4b1b457-8b96-47c3-8e7f-cb290e8e22ce', NULL, NULL, NULL, NULL, NULL, false);

INSERT INTO public.export_jobs VALUES
	('06314970-9f44-484c-8334-49b18adb2b9b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, 'f5c7142d-23f1-4a93-985d-d4ae22311247', '2ef793a9-dc48-4f89-81cb-51a44ebab32b', 1, 'worker:host:24503:a04e7c', NULL, NULL, NULL, 'list-62794ebe-d373-5a2d-a28d-4f8cdc43250e.csv', 58, '\xb194695dace8abbedb7455e7ecef5590340117203d1f58cd6373d95ebcec0a8e', '2027-01-08 16:33:26.941957+00', '2027-01-08 16:33:26.881561+00', NULL, '62794ebe-d373-5a2d-a28d-4f8cdc43250e', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 16:33:26.881561+00'),
	('3d0c29cf-b023-498f-a5b2-bebf927b3c13', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', '563c735d-d38c-4fc4-bf52-d45fadd32c30', 1, 'worker:host:24503:a04e7c', NULL, NULL, NULL, 'delta-001.csv', 127, '\x3cb44093eb35095ecd09ffad0f8cd6a5340a8b5d044233383beebd2477eeb72f', '2027-01-08 16:33:26.998574+00', '2027-01-08 16:33:26.961963+00', NULL, 'c582ff47-4b86-5959-8483-bce7b6884a35', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 16:33:26.961964+00'),
	('b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, '745becac-d1ce-4705-b661-7d4ca819af57', '95f2622a-6287-4c30-a3a7-9f51b7458ca6', 1, 'worker:host:24503:a04e7c', NULL, NULL, NULL, 'contacts-7ccbf29c-7c77-5d87-aa2f-a68f47c815fd.csv', 96, '\x2787d6883e45a7edf3cb287a0c6b473c2879169ff68b22ea4d491712586a263c', '2027-01-08 16:33:27.026482+00', '2027-01-08 16:33:27.011844+00', NULL, '7ccbf29c-7c77-5d87-aa2f-a68f47c815fd', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 16:33:27.011844+00'),
	('9a269d77-8560-4f7c-ad87-cc3a7abf1395', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Queued', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.058025+00', NULL, 'a3db40b7-2e05-581a-b5e6-a9be894c0b40', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.058025+00'),
	('195deb51-a31a-4884-8838-748159456620', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Canceled', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, 0, NULL, NULL, NULL, '5e3e49bc-9ed2-403e-b117-ae6101e06b3b', NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.061096+00', NULL, '90280fde-c382-5aa8-b7e4-ee71648b5fa7', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.061096+00'),
	('e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Rejected', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.074341+00', NULL, '6801a102-a630-583a-bd1e-55bfea3f0401', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.074341+00'),
	('c8d0609c-9f18-455c-a867-b1ddc17abb59', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Stopped', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'fe52f544-ac21-4c00-aaca-514d59f5730e', 1, 'worker:test', NULL, 'a76ae883-e75e-404e-bf4b-92c40302d878', NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.094812+00', NULL, '8e03a16a-cfa7-5087-bcbb-98dad32a5b2e', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.094812+00'),
	('b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'f3f2f346-3ac1-4ef1-b2f8-2fde344b4894', 1, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.108185+00', 'BuildFailed', '474b2321-1bcf-5856-903b-ae08b4abf570', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.108185+00'),
	('f2117874-cda1-4245-a8c3-61ef3231e1fe', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Queued', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.144408+00', NULL, '658b667d-2452-5be7-98b0-6c671e57336c', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.113417+00'),
	('c7932ec7-0450-4678-babf-aa7b9c549de1', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Stopped', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '6ba4ef74-389d-4bab-b02b-27c7a420501c', 1, 'worker:test', NULL, '16672595-8644-46f3-bd8b-ce6ca986f480', NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.158862+00', NULL, 'e5de1670-5358-5f15-8316-c20a2c3ca337', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.158862+00'),
	('4b91099c-ac7b-46e4-968f-2803b36ba472', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '123f3c81-4948-4153-b747-610888a5cc91', 5, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.27845+00', 'AttemptsExhausted', 'f16f1ecf-8d85-5175-8a18-d77b50c8b9df', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.192093+00'),
	('cc095885-623d-45e7-aacd-eda409503efe', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '5d24f34a-3c26-417f-b73a-fd77da5c810c', 1, 'worker:test', NULL, NULL, NULL, 'contacts-bc038c31-1e30-54e7-ae51-81f1bd3bfac6.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.339606+00', '2027-01-08 16:33:27.335195+00', NULL, 'bc038c31-1e30-54e7-ae51-81f1bd3bfac6', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.335195+00'),
	('9bee90f7-dd10-46c9-9eb3-26d601ca4111', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'OutcomeUnknown', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'd5ccdb93-7e65-4a9d-bfe5-513d64edaa75', 1, 'worker:test', NULL, NULL, NULL, 'contacts-0992fc9a-b849-573b-8aa2-a876ac129600.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.354878+00', '2027-01-08 16:33:27.351106+00', NULL, '0992fc9a-b849-573b-8aa2-a876ac129600', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.351106+00'),
	('6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'OutcomeUnknown', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '25360d02-bc4b-4c8a-9370-ec97a119655c', 1, 'worker:test', NULL, NULL, NULL, 'contacts-b4906bba-d114-5194-bce6-067293f84edc.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.36403+00', '2027-01-08 16:33:27.360314+00', NULL, 'b4906bba-d114-5194-bce6-067293f84edc', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.360314+00'),
	('7fde890b-861d-47cd-9380-ead4fc58ebfc', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'd886eef4-bdfd-49c2-b8ef-cce0bb2b11fe', 1, 'worker:test', NULL, NULL, NULL, 'contacts-85befbfe-f97f-5483-a0c7-51aff0a945c0.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.413395+00', '2027-01-08 16:33:27.401975+00', 'NotDelivered', '85befbfe-f97f-5483-a0c7-51aff0a945c0', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.401975+00'),
	('cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '09fc19c3-81f9-4026-9c64-dd6fede10b12', 1, 'worker:test', NULL, NULL, NULL, 'contacts-6192abba-7595-5b09-8f6d-9f059c205114.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.44948+00', '2027-01-08 16:33:27.438151+00', 'NotDelivered', '6192abba-7595-5b09-8f6d-9f059c205114', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.438152+00'),
	('290ff441-ea18-46e0-88b3-f16eb6ef12b9', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '4b2ca763-ee57-4dc9-89d9-1637e2a726ba', 1, 'worker:test', NULL, NULL, NULL, 'contacts-fadacdba-3944-575a-b22e-eb9b03169550.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.481598+00', '2027-01-08 16:33:27.477142+00', NULL, 'fadacdba-3944-575a-b22e-eb9b03169550', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.477142+00'),
	('3030b05a-e06f-43ed-9b36-6596194f316b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '9f9df9e3-a35a-4cbb-9626-61e1a57dfa02', 1, 'worker:test', NULL, NULL, NULL, 'contacts-1d3ecebd-1b63-5973-ad6a-d931ed1207e8.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.506119+00', '2027-01-08 16:33:27.502232+00', 'NotDelivered', '1d3ecebd-1b63-5973-ad6a-d931ed1207e8', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.502232+00'),
	('6cdfc0b8-9181-4491-80f1-6afd247b946c', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Failed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '1b93dd15-1d7f-4f0c-a1ca-26d33f5c71ba', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.521926+00', '2027-01-08 16:33:27.518221+00', 'NotDelivered', 'f713884e-ec02-5f87-a6df-9e82c8673755', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.518221+00'),
	('025688d0-51d4-4c72-aa2a-4435d9352c91', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Completed', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'd97cde35-b489-4194-a5dd-a5a0a60092e6', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f713884e-ec02-5f87-a6df-9e82c8673755.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.54163+00', '2027-01-08 16:33:27.536638+00', NULL, 'f713884e-ec02-5f87-a6df-9e82c8673755', '6cdfc0b8-9181-4491-80f1-6afd247b946c', 'user:ann', 'the partner never saw it', NULL, 0, '2027-01-08 16:33:27.536639+00'),
	('e4cfd3fb-7809-4713-a7eb-c9779fc1ff6e', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Queued', 1, 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.654218+00', NULL, 'b73e74d1-73f4-501c-8a05-9edb8bb8fcab', NULL, 'client:crm-7e3a91cf', NULL, NULL, 0, '2027-01-08 16:33:27.654218+00'),
	('b6943098-dca3-414c-bddf-02162ba8a2a2', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Queued', 1, 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.690574+00', NULL, 'f0e97695-c3c5-5bd1-bb90-a9638e8df78d', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.690574+00'),
	('f95f6f55-c034-413a-a718-2f0f6a0e9b13', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Queued', 1, '745becac-d1ce-4705-b661-7d4ca819af57', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.693992+00', NULL, '505f3673-b247-5839-8eb3-6677ea64054e', NULL, 'user:olga', NULL, NULL, 0, '2027-01-08 16:33:27.693992+00'),
	('962297d6-6927-4004-8131-ac771d21134c', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Canceled', 1, 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, 0, NULL, NULL, NULL, 'ce26590c-c717-4119-be76-9d4eb67ab006', NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.696628+00', NULL, '3314854c-b474-5994-9546-006b9204b2a4', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.696628+00'),
	('f7c2f59c-f64c-4ef1-b01e-240b532bbc8b', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Running', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'd47e4c15-7081-4e66-b12b-a044176d23ec', 1, 'worker:test', '2027-01-08 16:33:26.71179+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.080133+00', NULL, '0148d30c-be40-5cef-8ed0-f231d363cd19', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.080133+00'),
	('1537f3a7-c0b6-46f5-a2be-c4cabc6be377', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Running', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '96815c20-7c31-415e-94e1-946a1894e339', 1, 'worker:test', '2027-01-08 16:33:26.711907+00', 'a23bf89e-b5fa-44af-a5ce-0ddb80c02bd1', NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.08445+00', NULL, 'd6cdbe35-6385-5de0-949e-262ecb631e2b', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.08445+00'),
	('3bf4e67b-a5a0-4b61-951b-5d52f4c17f96', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Running', 1, 'f5c7142d-23f1-4a93-985d-d4ae22311247', 'b9acd1f9-aa7a-4076-b3c4-89d50ca96865', 1, 'worker:test', '2027-01-08 16:33:26.712128+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-08 16:33:27.702756+00', NULL, 'fe4f24ec-d827-5abf-8ca6-31437862b5cb', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.702756+00'),
	('70ac75c9-0567-49d9-8c72-70fcfb071959', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Delivering', 1, 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'a828a68a-7877-44b0-b95d-15431326990d', 1, 'worker:test', '2027-01-08 16:33:26.711936+00', NULL, NULL, 'contacts-8023687c-589f-5560-aad9-5042ded79586.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-08 16:33:27.328336+00', '2027-01-08 16:33:27.317149+00', NULL, '8023687c-589f-5560-aad9-5042ded79586', NULL, 'client:crm', NULL, NULL, 0, '2027-01-08 16:33:27.317149+00');

INSERT INTO public.export_rejections VALUES
	(1, 'e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0', 1, '["The partner is disabled."]', '2027-01-08 16:33:27.077062+00');

INSERT INTO public.exported_contacts VALUES
	(0, '2ef793a9-dc48-4f89-81cb-51a44ebab32b', '\x0600000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '563c735d-d38c-4fc4-bf52-d45fadd32c30', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, '95f2622a-6287-4c30-a3a7-9f51b7458ca6', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');

INSERT INTO public.feed_events VALUES
	(1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, 'contract.Proposed', 'agreed', '2027-01-08 16:33:26.868726+00', 1799426007713557, NULL),
	(2, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', NULL, 'contract.Proposed', 'agreed', '2027-01-08 16:33:26.874309+00', 1799426007713558, NULL),
	(3, '1ce1dd96-8da4-4253-97de-2adf48aff549', '745becac-d1ce-4705-b661-7d4ca819af57', NULL, 'contract.Proposed', 'agreed', '2027-01-08 16:33:26.879021+00', 1799426007713559, NULL),
	(4, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247', '06314970-9f44-484c-8334-49b18adb2b9b', 'export.Completed', NULL, '2027-01-08 16:33:26.957131+00', 1799426007713560, NULL),
	(5, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', '3d0c29cf-b023-498f-a5b2-bebf927b3c13', 'export.Completed', NULL, '2027-01-08 16:33:27.008266+00', 1799426007713561, NULL),
	(6, '1ce1dd96-8da4-4253-97de-2adf48aff549', '745becac-d1ce-4705-b661-7d4ca819af57', 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', 'export.Completed', NULL, '2027-01-08 16:33:27.03296+00', 1799426007713562, NULL),
	(7, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', NULL, 'contract.Proposed', 'agreed', '2027-01-08 16:33:27.056188+00', 1799426007713563, NULL),
	(8, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '195deb51-a31a-4884-8838-748159456620', 'export.Canceled', NULL, '2027-01-08 16:33:27.067267+00', 1799426007713564, NULL),
	(9, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0', 'export.Rejected', NULL, '2027-01-08 16:33:27.077416+00', 1799426007713565, NULL),
	(10, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'c8d0609c-9f18-455c-a867-b1ddc17abb59', 'export.Stopped', NULL, '2027-01-08 16:33:27.104016+00', 1799426007713566, NULL),
	(11, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', 'export.Failed', 'BuildFailed', '2027-01-08 16:33:27.111116+00', 1799426007713567, NULL),
	(12, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'c7932ec7-0450-4678-babf-aa7b9c549de1', 'export.Stopped', NULL, '2027-01-08 16:33:27.176832+00', 1799426007713568, NULL),
	(13, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '4b91099c-ac7b-46e4-968f-2803b36ba472', 'export.Failed', 'AttemptsExhausted', '2027-01-08 16:33:27.303947+00', 1799426007713569, NULL),
	(14, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'cc095885-623d-45e7-aacd-eda409503efe', 'export.Completed', NULL, '2027-01-08 16:33:27.344394+00', 1799426007713570, NULL),
	(15, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '9bee90f7-dd10-46c9-9eb3-26d601ca4111', 'export.OutcomeUnknown', NULL, '2027-01-08 16:33:27.358646+00', 1799426007713571, NULL),
	(16, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', 'export.OutcomeUnknown', NULL, '2027-01-08 16:33:27.389973+00', 1799426007713572, NULL),
	(17, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '7fde890b-861d-47cd-9380-ead4fc58ebfc', 'export.Failed', 'NotDelivered', '2027-01-08 16:33:27.42532+00', 1799426007713573, NULL),
	(18, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', 'export.OutcomeUnknown', NULL, '2027-01-08 16:33:27.45873+00', 1799426007713574, NULL),
	(19, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', 'export.Failed', 'NotDelivered', '2027-01-08 16:33:27.473239+00', 1799426007713575, NULL),
	(20, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '290ff441-ea18-46e0-88b3-f16eb6ef12b9', 'export.OutcomeUnknown', NULL, '2027-01-08 16:33:27.486043+00', 1799426007713576, NULL),
	(21, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '290ff441-ea18-46e0-88b3-f16eb6ef12b9', 'export.Failed', 'NotDelivered', '2027-01-08 16:33:27.493927+00', 1799426007713577, NULL),
	(22, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '290ff441-ea18-46e0-88b3-f16eb6ef12b9', 'export.Completed', NULL, '2027-01-08 16:33:27.497807+00', 1799426007713578, NULL),
	(23, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '3030b05a-e06f-43ed-9b36-6596194f316b', 'export.Completed', NULL, '2027-01-08 16:33:27.509861+00', 1799426007713579, NULL),
	(24, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '3030b05a-e06f-43ed-9b36-6596194f316b', 'export.Failed', 'NotDelivered', '2027-01-08 16:33:27.516292+00', 1799426007713580, NULL),
	(25, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '6cdfc0b8-9181-4491-80f1-6afd247b946c', 'export.OutcomeUnknown', NULL, '2027-01-08 16:33:27.525687+00', 1799426007713581, NULL),
	(26, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '6cdfc0b8-9181-4491-80f1-6afd247b946c', 'export.Failed', 'NotDelivered', '2027-01-08 16:33:27.532959+00', 1799426007713582, NULL),
	(27, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e', '025688d0-51d4-4c72-aa2a-4435d9352c91', 'export.Completed', NULL, '2027-01-08 16:33:27.545224+00', 1799426007713583, NULL),
	(28, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247', '962297d6-6927-4004-8131-ac771d21134c', 'export.Canceled', NULL, '2027-01-08 16:33:27.699946+00', 1799426007713584, NULL);

INSERT INTO public.file_names VALUES
	(1, 'e548a9e8-4587-4cd7-92f5-554f8ebce85f', '3d0c29cf-b023-498f-a5b2-bebf927b3c13', 'sample-account@127.0.0.1:/', 'delta-{nnn}.csv', 'delta-001.csv', '2027-01-08 16:33:26.961964+00', '', 1, true);

INSERT INTO public.former_identifiers VALUES
	(2, 1, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'bob', '{bob@example.org}', '{bob@example.org}', '2027-01-08 16:33:27.049126+00');

INSERT INTO public.list_entries VALUES
	('dcca52e4-060a-4455-abc3-2f92464b837c', -6586950674826473951, false, NULL, NULL, NULL, -8445384009695789591);

INSERT INTO public.lists VALUES
	('dcca52e4-060a-4455-abc3-2f92464b837c', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Do not call', 'phone', NULL, 1, 1, '2027-01-08 16:33:26.744279+00');

INSERT INTO public.memberships VALUES
	(1, 1, '1ce1dd96-8da4-4253-97de-2adf48aff549');

INSERT INTO public.outbox VALUES
	('5a4b2914-f30f-406c-a860-9be9a6a138f6', 'ExportReady', '06314970-9f44-484c-8334-49b18adb2b9b', '2027-01-08 16:33:26.882769+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247'),
	('f465a963-4b47-4458-b3a5-38f7e39c3af2', 'ExportReady', '3d0c29cf-b023-498f-a5b2-bebf927b3c13', '2027-01-08 16:33:26.962138+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f'),
	('e40ed7bd-aae2-4243-b0c5-74e11d314a5d', 'ExportReady', 'b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '2027-01-08 16:33:27.012001+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', '745becac-d1ce-4705-b661-7d4ca819af57'),
	('8f1f963f-4233-4a8a-ba95-073492fae525', 'ExportReady', '9a269d77-8560-4f7c-ad87-cc3a7abf1395', '2027-01-08 16:33:27.058198+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('fdfeca40-a1e0-4c2c-832e-5edb880eea9a', 'ExportReady', '195deb51-a31a-4884-8838-748159456620', '2027-01-08 16:33:27.061214+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('247bf0d6-9e94-4bc0-9524-e7f8578a6f76', 'ExportReady', 'e9579b60-e432-42d4-a0e0-fd9cdfdeb1f0', '2027-01-08 16:33:27.074493+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('5db438ff-f0af-4aa1-be05-9271395f1bde', 'ExportReady', 'f7c2f59c-f64c-4ef1-b01e-240b532bbc8b', '2027-01-08 16:33:27.080273+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('061cf255-d817-4e8e-8a4d-aef92bc8de8d', 'ExportReady', '1537f3a7-c0b6-46f5-a2be-c4cabc6be377', '2027-01-08 16:33:27.084586+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('523297f9-ed97-45ae-8b92-9c654655e798', 'ExportReady', 'c8d0609c-9f18-455c-a867-b1ddc17abb59', '2027-01-08 16:33:27.094949+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('cecd8b1d-d19f-43db-a0cd-c598288c6407', 'ExportReady', 'b5e8288e-5ff1-45bc-a8c1-c6f7888b3c36', '2027-01-08 16:33:27.10832+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('fc0d6c71-71f3-4fa1-a5bd-48489a22a9ef', 'ExportReady', 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '2027-01-08 16:33:27.113525+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('c6acda8c-7839-41d8-911c-1d41e975511f', 'ExportReady', 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '2027-01-08 16:33:27.120355+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('99ac5d1a-6e34-4b7a-b48e-15206785c886', 'ExportReady', 'f2117874-cda1-4245-a8c3-61ef3231e1fe', '2027-01-08 16:33:27.144802+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('585f9055-43ae-4d94-84eb-fc99ecfbb103', 'ExportReady', 'c7932ec7-0450-4678-babf-aa7b9c549de1', '2027-01-08 16:33:27.159019+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('b6109f00-31a7-47f7-a60a-db4bf666fe97', 'ExportReady', '4b91099c-ac7b-46e4-968f-2803b36ba472', '2027-01-08 16:33:27.192242+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('5655b6db-73e3-4c81-8d88-a5d5ef65d6e1', 'ExportReady', '4b91099c-ac7b-46e4-968f-2803b36ba472', '2027-01-08 16:33:27.205818+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('737dd6fb-99d7-406e-9ed5-a90c8c993946', 'ExportReady', '4b91099c-ac7b-46e4-968f-2803b36ba472', '2027-01-08 16:33:27.230388+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('3b962a79-b3bf-4303-8709-348036871691', 'ExportReady', '4b91099c-ac7b-46e4-968f-2803b36ba472', '2027-01-08 16:33:27.254437+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('221f4670-b942-409d-9dbc-5f2dc4071b85', 'ExportReady', '4b91099c-ac7b-46e4-968f-2803b36ba472', '2027-01-08 16:33:27.278884+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('8ad9ffdf-2f23-4413-8ea2-9879cf3b5bd5', 'ExportReady', '70ac75c9-0567-49d9-8c72-70fcfb071959', '2027-01-08 16:33:27.317304+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('5cc551e9-c1b8-4165-9017-87170d202c36', 'ExportReady', 'cc095885-623d-45e7-aacd-eda409503efe', '2027-01-08 16:33:27.335345+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('e195a5eb-0063-4d42-b8e5-4ca395800891', 'ExportReady', '9bee90f7-dd10-46c9-9eb3-26d601ca4111', '2027-01-08 16:33:27.351263+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('37246335-f302-4b03-b7d7-d30d1c9d390f', 'ExportReady', '6c56cdbf-e3fb-4d9f-a4b3-e5de869a1de2', '2027-01-08 16:33:27.360448+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('aea39063-7807-4626-bb27-dc7e242c0042', 'ExportReady', '7fde890b-861d-47cd-9380-ead4fc58ebfc', '2027-01-08 16:33:27.402131+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('780e6531-9262-452d-a0f5-632229088a9b', 'ExportReady', 'cb18e1fd-317c-4a64-9ed3-649c4cdbac7f', '2027-01-08 16:33:27.438302+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('cef7c640-e811-4f65-9d68-c9fa4e41ec0c', 'ExportReady', '290ff441-ea18-46e0-88b3-f16eb6ef12b9', '2027-01-08 16:33:27.4773+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('97a5a2cd-8867-42c3-98d0-c6e984218888', 'ExportReady', '3030b05a-e06f-43ed-9b36-6596194f316b', '2027-01-08 16:33:27.502377+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('03dcc18e-7fe7-488f-bba2-3385b82d9a1d', 'ExportReady', '6cdfc0b8-9181-4491-80f1-6afd247b946c', '2027-01-08 16:33:27.518365+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('df590400-002b-4311-8556-f5426819fe8d', 'ExportReady', '025688d0-51d4-4c72-aa2a-4435d9352c91', '2027-01-08 16:33:27.536909+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'ec32ed1d-71ed-488e-80bd-ade91945e26e'),
	('e7ddced6-cb4e-4617-b680-ccccc65624b7', 'ExportReady', 'e4cfd3fb-7809-4713-a7eb-c9779fc1ff6e', '2027-01-08 16:33:27.654373+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247'),
	('da74e3e3-ad42-4c27-a06a-8e4f590a38db', 'ExportReady', 'b6943098-dca3-414c-bddf-02162ba8a2a2', '2027-01-08 16:33:27.690791+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'e548a9e8-4587-4cd7-92f5-554f8ebce85f'),
	('d864da95-c51d-415e-ad82-5c3bdfb68f9a', 'ExportReady', 'f95f6f55-c034-413a-a718-2f0f6a0e9b13', '2027-01-08 16:33:27.694125+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', '745becac-d1ce-4705-b661-7d4ca819af57'),
	('b972eade-8299-474b-95c9-0ecfb11a935c', 'ExportReady', '962297d6-6927-4004-8131-ac771d21134c', '2027-01-08 16:33:27.696757+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247'),
	('1a4c3ef4-2829-4d0c-ab3d-710e59509a93', 'ExportReady', '3bf4e67b-a5a0-4b61-951b-5d52f4c17f96', '2027-01-08 16:33:27.702895+00', NULL, '1ce1dd96-8da4-4253-97de-2adf48aff549', 'f5c7142d-23f1-4a93-985d-d4ae22311247');

INSERT INTO public.privacy_identifiers VALUES
	(5745400486858357556, '8f6319ad-be30-4749-9767-c4d176d47432', 0, 'mention'),
	(5745400486858357557, '8f6319ad-be30-4749-9767-c4d176d47432', 0, 'email'),
	(5745400486858357556, '8f6319ad-be30-4749-9767-c4d176d47432', 5212624897993647498, 'mention'),
	(5745400486858357557, '8f6319ad-be30-4749-9767-c4d176d47432', 5212624897993647498, 'email'),
	(5212624897993647498, '8f6319ad-be30-4749-9767-c4d176d47432', 5212624897993647498, 'id');

INSERT INTO public.privacy_links VALUES
	('8f6319ad-be30-4749-9767-c4d176d47432', 5, 'Confirmed', 0, NULL, '2027-01-08 16:33:26.813927+00', '2027-01-08 16:33:26.813927+00', NULL, 'Decided');

INSERT INTO public.privacy_requests VALUES
	('8f6319ad-be30-4749-9767-c4d176d47432', '1ce1dd96-8da4-4253-97de-2adf48aff549', 'Objection', '', false, 'user:dora', '2027-01-08 16:33:26.81217+00', '2027-01-08 16:33:27.499546+00', '', '2027-01-08 16:33:26.848229+00', '{}', '{}', NULL, '', '', NULL, '2027-01-08', NULL, NULL, '{marketing_post,marketing_email,marketing_phone,marketing_other,service}', NULL, NULL);

INSERT INTO public.recalls VALUES
	(1, '65b2b4aa-fe7c-4298-ad8f-3ed21ee18776', true, 'Open', NULL, NULL, 'cc095885-623d-45e7-aacd-eda409503efe', false),
	(2, 'a0c15db2-0517-4383-93a0-64c516ab9a4c', true, 'Open', NULL, NULL, '3030b05a-e06f-43ed-9b36-6596194f316b', false);

INSERT INTO public.schedules VALUES
	('9cc0fe1c-4a7b-424b-bd4c-ff052a6cd031', 'f5c7142d-23f1-4a93-985d-d4ae22311247', NULL, '', '{}', '0 0 1 1 *', 'UTC', 9000, '', false, '2027-01-01 00:00:00+00');

INSERT INTO public.selections VALUES
	('626758ac-9895-5db5-8c4d-27455e8005f6', '1ce1dd96-8da4-4253-97de-2adf48aff549', '{"conditions": [{"field": "city", "values": ["Berlin"], "operator": "is", "include_empty": false}], "one_row_per": null, "schema_version": 3}', NULL, 0, 0);

INSERT INTO public.stored_file_chunks VALUES
	('b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', 0, '\x6f27bd7eab38c9266fd67f93135d7aebc79e87011fe0641222b5d6befe1772647445c7acf65f868a6a2f170131eb611bcac5675301b7be3150099c854914629e31a667223d4c1e191d9608597913fcf44ea3c59320eed5925051fab0144d88ebb05ac36c7d672c79a26abee95276d2c5');

INSERT INTO public.stored_files VALUES
	('b22700d0-9b46-4ca7-9028-ac1b9b7a8caa', '1ce1dd96-8da4-4253-97de-2adf48aff549', '\x674141414141427251515f583142525f5662712d327643566f736d51774a6e395671725a427477736e56365477715661396a6b6e73716645655355584e7243313955306a66414d66544233544e78454739424379675139475a5a2d5f4c555f366a7833754f7473534469557771514c7a424531516548714d31704d6d56544478546962427a395a2d484243384a6344516231585278314578692d455a6f62484b756669326a4a6c457a384a68793843506e44575679553855435a646378396a49424c6c546c556551695f7674', '2200-01-01 00:00:00+00', NULL, NULL);

INSERT INTO public.tenants VALUES
	('1ce1dd96-8da4-4253-97de-2adf48aff549', 'sample', 'Sample', true, false);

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

SELECT pg_catalog.setval('public.django_migrations_id_seq', 85, true);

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
