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
DECLARE
    -- A field's new role changes the hashes, but no value.
    has_new_values boolean := OLD.updated_at <> NEW.updated_at;
    old_postal bigint := CASE WHEN has_new_values THEN OLD.full_name_hash # OLD.address_hash END;
BEGIN
    NEW.former_email_hashes := ARRAY(
        SELECT unnest(OLD.former_email_hashes || OLD.email_hashes) EXCEPT SELECT unnest(NEW.email_hashes) ORDER BY 1);
    NEW.former_phone_hashes := ARRAY(
        SELECT unnest(OLD.former_phone_hashes || OLD.phone_hashes) EXCEPT SELECT unnest(NEW.phone_hashes) ORDER BY 1);
    NEW.former_postal_hashes := array_remove(
        OLD.former_postal_hashes || array_remove(ARRAY[old_postal], NULL), NEW.full_name_hash # NEW.address_hash);

    IF OLD.full_name_hash IS NULL AND OLD.external_id IS NULL AND NEW.external_id IS NOT NULL
       OR OLD.full_name_hash IS NOT NULL AND has_new_values AND OLD.full_name_hash IS DISTINCT FROM NEW.full_name_hash THEN
        NEW.may_be_reused := true;
    END IF;

    IF OLD.full_name_hash <> NEW.full_name_hash AND has_new_values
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
            WHEN NOT public.exports_has_trait(d.kind, 'needs_user') OR j.created_by <> 'user:' || u.username THEN 'NotRecipient'
            WHEN NOT (u.is_active AND u.is_staff) THEN 'NotDownloader'
            WHEN NOT u.is_superuser AND NOT EXISTS (
                SELECT FROM public.memberships m, public.auth_permission p
                WHERE m.user_id = u.id AND m.tenant_id = j.tenant_id AND p.codename = 'download_exportjob'
                  AND p.id IN (SELECT permission_id FROM public.auth_user_user_permissions WHERE user_id = u.id
                               UNION ALL
                               SELECT permission_id FROM public.auth_user_groups
                               JOIN public.auth_group_permissions USING (group_id) WHERE user_id = u.id))
                THEN 'NotDownloader'
            ELSE public.exports_check_file(job) END
        FROM public.stored_files f
        JOIN public.export_jobs j ON j.id = f.job_id
        JOIN public.destinations d ON d.id = j.destination_id
        JOIN public.auth_user u ON u.id = requester
        WHERE f.job_id = job), 'NotStored');
END $$;

CREATE FUNCTION public.exports_check_file(job uuid) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE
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
    LATERAL (SELECT count(DISTINCT coalesce(full_name_hash, id)) FILTER (WHERE external_id IS NOT NULL AND is_held) AS names,
                    array_agg(id) FILTER (WHERE given.is_entered OR is_held) AS numbers
             FROM public.contact_lookups lookup,
             -- OFFSET 0 forces an index lookup per contact, even while the statistics are out of date.
             LATERAL (SELECT * FROM public.contacts WHERE id = lookup.contact_id OFFSET 0) contact,
             LATERAL (SELECT given.hash <> ALL (former_email_hashes || former_phone_hashes || former_postal_hashes)) held (is_held)
             WHERE lookup.hashes @> ARRAY[given.hash]) holders
$$;

CREATE FUNCTION public.exports_forget_deleted_contacts() RETURNS void
    LANGUAGE sql
    AS $$
    WITH recorded AS (
        SELECT f.attempt_id, j.destination_id, e.recorded_at,
               public.exports_has_trait(d.kind, 'stores_files') OR f.counts ->> 'before_narrowing' IS NOT NULL AS is_partial,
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

CREATE FUNCTION public.exports_has_trait(kind text, trait text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT CASE trait WHEN 'stores_files' THEN kind IN ('download', 'link')
                      WHEN 'needs_user' THEN kind = 'download'
                      WHEN 'is_collected' THEN kind = 'link' END
$$;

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
    other_email_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    former_phone_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    former_postal_hashes bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    may_be_reused boolean DEFAULT false NOT NULL
);

CREATE FUNCTION public.exports_lookup_hashes(contact public.contacts) RETURNS bigint[]
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT contact.email_hashes || contact.phone_hashes || contact.former_email_hashes || contact.near_hashes
           || contact.mention_hashes || contact.former_phone_hashes || contact.former_postal_hashes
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
    SELECT EXISTS (SELECT FROM public.destinations d
                   WHERE d.id = job.destination_id AND public.exports_has_trait(d.kind, 'stores_files'))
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
               f.attempt_id IS NOT NULL AND j.status = 'Completed' AND j.replaces_job_id IS NULL
               AND NOT public.exports_has_trait(d.kind, 'stores_files')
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
    LANGUAGE plpgsql STABLE PARALLEL SAFE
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
    holds_no_opt_out boolean DEFAULT false NOT NULL,
    is_someone_elses boolean DEFAULT false NOT NULL,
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
    kept_opt_out_numbers bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    kept_opt_outs integer DEFAULT 0 NOT NULL,
    feed_id uuid,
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

CREATE TABLE public.feeds (
    id uuid NOT NULL,
    name character varying(100) NOT NULL,
    target text NOT NULL,
    senders text[] NOT NULL,
    header text[] NOT NULL,
    settings jsonb NOT NULL,
    accepted_risks jsonb NOT NULL,
    open_questions jsonb NOT NULL,
    upload_name text NOT NULL,
    upload_mode text NOT NULL,
    last_full_at timestamp with time zone,
    created_at timestamp with time zone DEFAULT statement_timestamp() NOT NULL,
    sync_id uuid,
    target_list_id uuid,
    tenant_id uuid NOT NULL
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

CREATE TABLE public.link_codes (
    id bigint NOT NULL,
    digest text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    guesses smallint NOT NULL,
    used_at timestamp with time zone,
    link_id bigint NOT NULL,
    CONSTRAINT link_codes_guesses_check CHECK ((guesses >= 0))
);

ALTER TABLE public.link_codes ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.link_codes_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.links (
    id bigint NOT NULL,
    key uuid NOT NULL,
    address text NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    next_mail text NOT NULL,
    mail_at timestamp with time zone DEFAULT clock_timestamp(),
    mailed_at timestamp with time zone,
    problem text NOT NULL,
    job_id uuid NOT NULL
);

ALTER TABLE public.links ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.links_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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

CREATE TABLE public.opt_out_reports (
    id bigint NOT NULL,
    client text NOT NULL,
    contacts bytea NOT NULL,
    invalid_contacts bytea NOT NULL,
    feed_id uuid,
    field_id bigint NOT NULL,
    CONSTRAINT ck_opt_out_reports_reporter CHECK ((((client = ''::text) AND (feed_id IS NOT NULL)) OR ((feed_id IS NULL) AND (NOT (client = ''::text)))))
);

ALTER TABLE public.opt_out_reports ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.opt_out_reports_id_seq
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
    finished_at timestamp with time zone,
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
	(1, 1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323');

INSERT INTO public.api_clients VALUES
	(1, 'crm-9864a39a', '["create", "view", "cancel", "terms", "replace", "privacy", "import", "read_contacts", "write_contacts", "partners"]', true);

INSERT INTO public.api_tokens VALUES
	('99645832e6c00bf53e72f98717d33fa0738486f51aeeebe617d6e0ee006c7169', '91234d4a', 1, NULL, '8323ef6a-a657-4f03-8f05-534bc207425e', '2027-01-10 14:21:25.879411+00', '2028-01-10 14:21:25.876179+00', '2027-01-10 14:21:26.275469+00', NULL);

INSERT INTO public.audit_entries VALUES
	(1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'command:import_contacts', 'Changed field', 'exports.contactfield:13', 'Do not contact', '“Yes” means opt-out of all marketing. Import de3ebadb.', '2027-01-10 14:21:23.309537+00', NULL, NULL),
	(2, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:carl', 'Created list', 'exports.identifierlist:90709c28-d60c-4df4-b3c4-2e8aa78ea55e', 'Do not call', 'Phone number. No maximum age.', '2027-01-10 14:21:23.518737+00', NULL, NULL),
	(3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:carl', 'Added to list', 'exports.identifierlist:90709c28-d60c-4df4-b3c4-2e8aa78ea55e', 'Do not call', 'Version 1: 1 added, 0 removed. Import 6e7a71f5.', '2027-01-10 14:21:23.730443+00', NULL, NULL),
	(4, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:dora', 'Recorded privacy request', 'exports.privacyrequest:5607043f-6179-499e-861f-1f04d22626c5', 'Objection 5607043f', '', '2027-01-10 14:21:23.832861+00', NULL, NULL);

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
	(1, 'Can add tenant', 74, 'add_tenant'),
	(2, 'Can change tenant', 74, 'change_tenant'),
	(3, 'Can delete tenant', 74, 'delete_tenant'),
	(4, 'Can view tenant', 74, 'view_tenant'),
	(5, 'Can add membership', 50, 'add_membership'),
	(6, 'Can change membership', 50, 'change_membership'),
	(7, 'Can delete membership', 50, 'delete_membership'),
	(8, 'Can view membership', 50, 'view_membership'),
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
	(30, 'Can add overwrite agreement', 53, 'add_overwriteagreement'),
	(31, 'Can change overwrite agreement', 53, 'change_overwriteagreement'),
	(32, 'Can delete overwrite agreement', 53, 'delete_overwriteagreement'),
	(33, 'Can view overwrite agreement', 53, 'view_overwriteagreement'),
	(34, 'Can view contact field', 13, 'view_contactfield'),
	(35, 'Can change contact field', 13, 'change_contactfield'),
	(36, 'Can add contact', 11, 'add_contact'),
	(37, 'Can change contact', 11, 'change_contact'),
	(38, 'Can delete contact', 11, 'delete_contact'),
	(39, 'Can view contact', 11, 'view_contact'),
	(40, 'Can view list', 43, 'view_identifierlist'),
	(41, 'Can change list', 43, 'change_identifierlist'),
	(42, 'Can change sync', 72, 'change_databasesync'),
	(43, 'Can view contact import', 14, 'view_contactimport'),
	(44, 'Can add contact import', 14, 'add_contactimport'),
	(45, 'Can add privacy request', 57, 'add_privacyrequest'),
	(46, 'Can change privacy request', 57, 'change_privacyrequest'),
	(47, 'Can view privacy request', 57, 'view_privacyrequest'),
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
	(70, 'Can add outbox message', 52, 'add_outboxmessage'),
	(71, 'Can change outbox message', 52, 'change_outboxmessage'),
	(72, 'Can delete outbox message', 52, 'delete_outboxmessage'),
	(73, 'Can view outbox message', 52, 'view_outboxmessage'),
	(74, 'Can add creation request', 21, 'add_creationrequest'),
	(75, 'Can change creation request', 21, 'change_creationrequest'),
	(76, 'Can delete creation request', 21, 'delete_creationrequest'),
	(77, 'Can view creation request', 21, 'view_creationrequest'),
	(78, 'Can add terms change', 75, 'add_termschange'),
	(79, 'Can change terms change', 75, 'change_termschange'),
	(80, 'Can delete terms change', 75, 'delete_termschange'),
	(81, 'Can view terms change', 75, 'view_termschange'),
	(82, 'Can add export rejection', 37, 'add_exportrejection'),
	(83, 'Can change export rejection', 37, 'change_exportrejection'),
	(84, 'Can delete export rejection', 37, 'delete_exportrejection'),
	(85, 'Can view export rejection', 37, 'view_exportrejection'),
	(86, 'Can add authorized file', 3, 'add_authorizedfile'),
	(87, 'Can change authorized file', 3, 'change_authorizedfile'),
	(88, 'Can delete authorized file', 3, 'delete_authorizedfile'),
	(89, 'Can view authorized file', 3, 'view_authorizedfile'),
	(90, 'Can add hold', 42, 'add_hold'),
	(91, 'Can change hold', 42, 'change_hold'),
	(92, 'Can delete hold', 42, 'delete_hold'),
	(93, 'Can view hold', 42, 'view_hold'),
	(94, 'Can release an export held by a safety check', 42, 'release_guard'),
	(95, 'Can add attempt progress', 1, 'add_attemptprogress'),
	(96, 'Can change attempt progress', 1, 'change_attemptprogress'),
	(97, 'Can delete attempt progress', 1, 'delete_attemptprogress'),
	(98, 'Can view attempt progress', 1, 'view_attemptprogress'),
	(99, 'Can add process heartbeat', 58, 'add_processheartbeat'),
	(100, 'Can change process heartbeat', 58, 'change_processheartbeat');
INSERT INTO public.auth_permission VALUES
	(101, 'Can delete process heartbeat', 58, 'delete_processheartbeat'),
	(102, 'Can view process heartbeat', 58, 'view_processheartbeat'),
	(103, 'Can add background job', 4, 'add_backgroundjob'),
	(104, 'Can change background job', 4, 'change_backgroundjob'),
	(105, 'Can delete background job', 4, 'delete_backgroundjob'),
	(106, 'Can view background job', 4, 'view_backgroundjob'),
	(107, 'Can view audit entry', 2, 'view_auditentry'),
	(108, 'Can add schedule', 64, 'add_schedule'),
	(109, 'Can change schedule', 64, 'change_schedule'),
	(110, 'Can delete schedule', 64, 'delete_schedule'),
	(111, 'Can view schedule', 64, 'view_schedule'),
	(112, 'Can add permission', 78, 'add_permission'),
	(113, 'Can change permission', 78, 'change_permission'),
	(114, 'Can delete permission', 78, 'delete_permission'),
	(115, 'Can view permission', 78, 'view_permission'),
	(116, 'Can add group', 77, 'add_group'),
	(117, 'Can change group', 77, 'change_group'),
	(118, 'Can delete group', 77, 'delete_group'),
	(119, 'Can view group', 77, 'view_group'),
	(120, 'Can add user', 79, 'add_user'),
	(121, 'Can change user', 79, 'change_user'),
	(122, 'Can delete user', 79, 'delete_user'),
	(123, 'Can view user', 79, 'view_user'),
	(124, 'Can add log entry', 80, 'add_logentry'),
	(125, 'Can change log entry', 80, 'change_logentry'),
	(126, 'Can delete log entry', 80, 'delete_logentry'),
	(127, 'Can view log entry', 80, 'view_logentry'),
	(128, 'Can add content type', 81, 'add_contenttype'),
	(129, 'Can change content type', 81, 'change_contenttype'),
	(130, 'Can delete content type', 81, 'delete_contenttype'),
	(131, 'Can view content type', 81, 'view_contenttype'),
	(132, 'Can add session', 82, 'add_session'),
	(133, 'Can change session', 82, 'change_session'),
	(134, 'Can delete session', 82, 'delete_session'),
	(135, 'Can view session', 82, 'view_session'),
	(136, 'Can add email address', 83, 'add_emailaddress'),
	(137, 'Can change email address', 83, 'change_emailaddress'),
	(138, 'Can delete email address', 83, 'delete_emailaddress'),
	(139, 'Can view email address', 83, 'view_emailaddress'),
	(140, 'Can add email confirmation', 84, 'add_emailconfirmation'),
	(141, 'Can change email confirmation', 84, 'change_emailconfirmation'),
	(142, 'Can delete email confirmation', 84, 'delete_emailconfirmation'),
	(143, 'Can view email confirmation', 84, 'view_emailconfirmation'),
	(144, 'Can add authenticator', 85, 'add_authenticator'),
	(145, 'Can change authenticator', 85, 'change_authenticator'),
	(146, 'Can delete authenticator', 85, 'delete_authenticator'),
	(147, 'Can view authenticator', 85, 'view_authenticator'),
	(148, 'Can add user session', 86, 'add_usersession'),
	(149, 'Can change user session', 86, 'change_usersession'),
	(150, 'Can delete user session', 86, 'delete_usersession'),
	(151, 'Can view user session', 86, 'view_usersession'),
	(152, 'Can add social account', 87, 'add_socialaccount'),
	(153, 'Can change social account', 87, 'change_socialaccount'),
	(154, 'Can delete social account', 87, 'delete_socialaccount'),
	(155, 'Can view social account', 87, 'view_socialaccount'),
	(156, 'Can add social application', 88, 'add_socialapp'),
	(157, 'Can change social application', 88, 'change_socialapp'),
	(158, 'Can delete social application', 88, 'delete_socialapp'),
	(159, 'Can view social application', 88, 'view_socialapp'),
	(160, 'Can add social application token', 89, 'add_socialtoken'),
	(161, 'Can change social application token', 89, 'change_socialtoken'),
	(162, 'Can delete social application token', 89, 'delete_socialtoken'),
	(163, 'Can view social application token', 89, 'view_socialtoken');

INSERT INTO public.auth_user VALUES
	(1, 'md5$V1otaBy1SoD66nzKDYolsD$deb77950da6b6ccb0fdf3e77bdaf8de4', NULL, false, 'olga', '', '', '', true, true, '2027-01-10 14:21:22.791963+00');

INSERT INTO public.auth_user_groups VALUES
	(1, 1, 4);

INSERT INTO public.authorized_files VALUES
	('e1615412-2184-4996-b8ed-00ac0beaa7b0', 'cbd2b186-6773-4814-a5b1-573522483a48', 2, 3, '{"cut": {}, "added": null, "lists": [{"id": "90709c28-d60c-4df4-b3c4-2e8aa78ea55e", "name": "Do not call", "version": 1, "filled_at": "2027-01-10T14:21:23.522577Z", "max_age_days": null}], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 2, "empty_keys": 0, "exclusions": [{"step": "contract_condition", "count": 1, "field": "", "label": "Country", "invalid": 0}, {"step": "contract_condition", "count": 1, "field": "", "label": "On Do not call", "invalid": 0}, {"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-10T14:21:23.255124Z", "flag_digests": {}, "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('f56f42e9-d0ed-4855-8ab7-278a35f8f174', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 4, 3, '{"cut": {}, "added": 4, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-10T14:21:23.255124Z", "flag_digests": {}, "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('f3a37213-1853-44fd-92d6-11e9c724a8ec', '757f52ff-a70b-467e-b16c-1847b9221754', 4, 3, '{"cut": {}, "added": null, "lists": [], "untold": 0, "blanked": {}, "changed": 0, "invalid": {}, "removed": 0, "baseline": 0, "selected": 4, "empty_keys": 0, "exclusions": [{"step": "privacy_requests", "count": 1, "field": "", "label": "Privacy requests", "invalid": 0}], "imported_at": "2027-01-10T14:21:23.255124Z", "flag_digests": {}, "duplicate_keys": 0, "before_narrowing": null, "placeholder_keys": 0, "unmatched_invalid": 0}'),
	('47b28ded-310e-4d90-831a-adb8fc74ca59', '5f4efe91-d2ba-496f-ab7f-8d49b37c9643', 1, 0, '{}'),
	('95217881-363f-4270-8658-f50a056acf69', '98d130ba-42cb-4195-bbaa-1bf4181e4e41', 1, 0, '{}'),
	('397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 'b3c60567-930c-462b-a8ad-22a0e751b82e', 1, 0, '{}'),
	('0a166614-1274-4c5e-905a-3deee8dab23d', '3402906c-55ff-4fde-8ff2-4b426810bc75', 1, 0, '{}'),
	('7daae846-56a3-44d4-bc20-57fb9f649803', '57d41b70-7740-4b80-ba1c-f4f371afc1dd', 1, 0, '{}'),
	('1cd2e88a-f7da-4d35-9199-c9b091be1267', '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', 1, 0, '{}'),
	('b98115ef-9e6f-4a25-a876-fe0fd336a9bd', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 1, 0, '{}'),
	('42cc80c9-9f45-496b-9417-66187da0ea77', '2d496303-4cb8-4c19-bd35-6cffdfe74abe', 1, 0, '{}'),
	('72f7349d-a0ca-4780-814d-20c67f8ec3a3', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 1, 0, '{}'),
	('1e4da54e-5199-4043-a2ac-9429e46d33d0', 'd532606c-dd2d-468f-be1c-f2836cd6a081', 1, 0, '{}');

INSERT INTO public.background_jobs VALUES
	('reconciliation.recover', 'exports_worker', NULL, NULL, NULL, '', 'Took over interrupted exports: 1 found not to be delivered.', '2027-01-10 14:21:25.53855+00');

INSERT INTO public.cancellation_requests VALUES
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '26c290fc-8276-46fb-b85c-37365c7b5638', 'b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-10 14:21:24.597325+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '40b170bf-f74c-4862-9dea-285aec54a564', 'b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', 'user:ann', 'wrong list', 'AlreadyCanceled', 'Canceled', NULL, 0, NULL, '2027-01-10 14:21:24.602567+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'aa90f5de-32b3-40cd-bbdc-8a1fdfa6aa50', '712bb6f7-1c69-4917-a357-dd70f5c47f2c', 'user:ann', 'wrong list', 'StopRequested', 'Running', 'f723481f-d541-4ea8-b160-561612f81bc5', 1, NULL, '2027-01-10 14:21:24.643675+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'd3606430-ef04-44a2-8276-3809593e6d7d', '712bb6f7-1c69-4917-a357-dd70f5c47f2c', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', 'f723481f-d541-4ea8-b160-561612f81bc5', 1, NULL, '2027-01-10 14:21:24.650776+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '812bbde1-611e-4787-af34-486ed4ece8f4', '9965a2de-d448-469e-a6fa-104c2166e62e', 'user:ann', 'wrong list', 'StopRequested', 'Running', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 1, NULL, '2027-01-10 14:21:24.665454+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '48c2ed4f-e150-4040-8709-1d341666eade', '9965a2de-d448-469e-a6fa-104c2166e62e', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 1, NULL, '2027-01-10 14:21:24.671263+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '4e374789-65bc-48fd-bd8b-5c8a2b831bff', '9965a2de-d448-469e-a6fa-104c2166e62e', 'user:ann', 'wrong list', 'AlreadyEnded', 'Stopped', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 1, NULL, '2027-01-10 14:21:24.681801+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '95affb5f-1c23-4a10-aa25-966719da727e', 'e081f612-ecf6-4e15-95f1-b0c590b6d920', 'user:ann', 'wrong list', 'StopRequested', 'Running', 'd160604b-3134-420d-87aa-d7354db8c8b7', 1, NULL, '2027-01-10 14:21:24.841966+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'dd8354a1-fa9f-44a6-84e1-7f7d853f6948', 'e081f612-ecf6-4e15-95f1-b0c590b6d920', 'user:ann', 'wrong list', 'StopAlreadyRequested', 'Running', 'd160604b-3134-420d-87aa-d7354db8c8b7', 1, NULL, '2027-01-10 14:21:24.845295+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'dd2b2023-dde1-4030-9096-80ebdb452ff2', '98d130ba-42cb-4195-bbaa-1bf4181e4e41', 'user:ann', 'wrong list', 'TooLate', 'Completed', '95217881-363f-4270-8658-f50a056acf69', 1, '2027-01-10 14:21:25.282864+00', '2027-01-10 14:21:25.304289+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '1fe38b1e-f16d-44d0-8576-ebde54b9d3c7', '2d496303-4cb8-4c19-bd35-6cffdfe74abe', 'user:ann', 'wrong list', 'TooLate', 'Completed', '42cc80c9-9f45-496b-9417-66187da0ea77', 1, '2027-01-10 14:21:25.746589+00', '2027-01-10 14:21:25.776224+00'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '0de4cd74-b59b-458d-8e0d-6f0f75e73259', 'd8c1818b-afdd-478b-a0c3-24120c135cba', 'user:ann', 'wrong list', 'CanceledWhileQueued', 'Queued', NULL, 0, NULL, '2027-01-10 14:21:26.638942+00');

INSERT INTO public.contact_changes VALUES
	(1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 1, false, '{5}', '2027-01-10 14:21:23.361549+00'),
	(2, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 2, false, '{5}', '2027-01-10 14:21:23.496897+00'),
	(3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 3, false, '{2}', '2027-01-10 14:21:24.548492+00');

INSERT INTO public.contact_fields VALUES
	(1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'email', 'Email', 'email', '', '', 1, '', '{}', false, false),
	(2, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'given_name', 'Given name', 'text', '', 'given_name', 2, '', '{}', false, false),
	(3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'family_name', 'Family name', 'text', '', 'family_name', 3, '', '{}', false, false),
	(4, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'phone', 'Phone', 'phone', '', '', 4, '', '{}', false, false),
	(5, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'company', 'Company', 'text', '', 'company', 5, '', '{}', false, false),
	(6, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'country', 'Country', 'country', '', '', 6, '', '{}', false, false),
	(7, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'notes', 'Notes', 'text', '', '', 7, '', '{}', false, false),
	(8, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'street', 'Street', 'text', '', 'street', 8, '', '{}', false, false),
	(9, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'postal_code', 'Postal code', 'text', '', 'postal_code', 9, '', '{}', false, false),
	(10, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'city', 'City', 'text', '', 'city', 10, '', '{}', false, false),
	(11, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'region', 'State or region', 'text', '', 'region', 11, '', '{}', false, false),
	(12, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'birthday', 'Birthday', 'date', '', '', 12, '', '{}', false, false),
	(13, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'do_not_contact', 'Do not contact', 'boolean', '', '', 13, 'true', '{marketing_post,marketing_email,marketing_phone,marketing_other}', false, false);

INSERT INTO public.contact_imports VALUES
	('a3f2a82a-be3d-47c8-bddc-ffd47ae1e7f8', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 7, "decimal_separator": ""}', '328db0cf80a4f835ccec2e8358c94c5357391bb82b7d1ecad162bcc4d93100d9', NULL, '[]', false, 5, 0, 0, 0, 0, 0, 0, '[]', '[]', '[{"field": "email", "changed": 0, "emptied": 0, "headers": ["email"], "invalid": 0, "invalid_lines": []}, {"field": "phone", "changed": 0, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "country", "changed": 0, "emptied": 0, "headers": ["country"], "invalid": 0, "invalid_lines": []}, {"field": "city", "changed": 0, "emptied": 0, "headers": ["city"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', '52e308be1aa63571', '', '734d454d-37b4-4853-a57f-b7a60c118c35', '2027-01-10 14:22:22.880287+00', 0, false, 5, 100, 'command:import_contacts', '2027-01-10 14:21:22.880287+00', '2027-01-10 14:21:22.880287+00', NULL, '', '2027-01-10 14:21:23.189121+00', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', NULL, NULL, NULL, NULL, '2027-01-10 14:21:22.880287+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}', '{}', 0, 'a3f2a82a-be3d-47c8-bddc-ffd47ae1e7f8'),
	('de3ebadb-76e4-4d55-840e-7ba7583c092d', 'command', 'contacts', 'contacts.csv', 'merge', 'Completed', '{"columns": {"phone": "phone", "Do not contact": "do_not_contact"}, "feed_name": "Web form", "id_column": "id", "field_types": {"do_not_contact": "boolean"}, "opt_out_values": {"do_not_contact": "true"}, "schema_version": 7, "opt_out_answers": {"Do not contact": {"value": "true", "purposes": ["marketing_post", "marketing_email", "marketing_phone", "marketing_other"]}}, "unknown_columns": "add", "decimal_separator": ""}', '39ae115fa9fc5fb9ad624fd09c57ce20c97778b05b1112293319d07618816722', NULL, '[]', false, 0, 1, 0, 0, 0, 0, 0, '[]', '["The field “Do not contact” is marked: “Yes” means opt-out of all marketing."]', '[{"field": "phone", "changed": 1, "emptied": 0, "headers": ["phone"], "invalid": 0, "invalid_lines": []}, {"field": "do_not_contact", "changed": 1, "emptied": 0, "headers": ["Do not contact"], "invalid": 0, "invalid_lines": []}]', '[]', 'UTF-8, comma', '[]', '9939a0beb318cd3d', '', 'ac6a61d0-ae3d-4d92-89c0-0efb210fc621', '2027-01-10 14:22:23.255123+00', 0, false, 1, 100, 'command:import_contacts', '2027-01-10 14:21:23.255124+00', '2027-01-10 14:21:23.255124+00', NULL, '', '2027-01-10 14:21:23.412133+00', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', NULL, NULL, NULL, NULL, '2027-01-10 14:21:23.255124+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}', '{}', 0, 'de3ebadb-76e4-4d55-840e-7ba7583c092d'),
	('6e7a71f5-fc55-4997-831d-c20d57dfa352', 'command', 'list', '', 'merge', 'Completed', '{"columns": {"phone": "phone"}, "schema_version": 7, "default_country": "DE"}', 'c30d29382f6c7a8b70897da435a3026e0a1c79a2d1dda66f810758df74c48733', NULL, '[]', false, 1, 0, 0, 0, 0, 0, 0, '[]', '["Phone numbers without a country code were read as numbers of DE.", "With this import, the list matches 1 of your contacts."]', '[]', '[]', 'UTF-8, comma', '[]', '1488da52e9b3842d', '', '59462e9a-470f-4cf5-bef2-950e92ec06e7', '2027-01-10 14:22:23.522576+00', 0, false, 1, 100, 'user:carl', '2027-01-10 14:21:23.522577+00', '2027-01-10 14:21:23.522577+00', NULL, '', '2027-01-10 14:21:23.696741+00', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', NULL, '90709c28-d60c-4df4-b3c4-2e8aa78ea55e', NULL, NULL, '2027-01-10 14:21:23.522577+00', NULL, 0, '{}', NULL, 'none', DEFAULT, '', 0, '{}', '{}', 0, '6e7a71f5-fc55-4997-831d-c20d57dfa352');

INSERT INTO public.contact_lookups VALUES
	(3, '{-790992130290916270,-2860548661913296565}', '''49301234567'' ''cy@example.org'''),
	(1, '{5939030270060754388}', '''ann@example.org'''),
	(4, '{-4987731364034156444}', '''dee@example.org'''),
	(5, '{2174757586948522814,-80035079743491837}', '''eve@example.org'''),
	(2, '{-3221269418631000176,-2016537893656841035}', '''robert@example.org''');

INSERT INTO public.contact_stores VALUES
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '\x674141414141427251355069674a74394844466d4b66377a70397963636163415f4358716e6e475a75356b546574776a386a7844424258625776436634375232374a7a315659704e474e49776c693050706b416a396b5670512d35625179704538555775573451546f51475237346f4a594e47717a716a6435396f64373667344e66756a6f7653756535426e565f36316139323767612d3656706d596d58644f766d6155696f4661506e2d546e69486a71514e6f643651414b7a6358687756687453302d5758356949346d61', 4, '2027-01-10 14:21:23.255124+00', 4, NULL);

INSERT INTO public.contact_writes VALUES
	(1, '2027-01-10 14:21:22.880287+00', '2027-01-10 14:21:22.880287+00', 'values', '\x0100000000000000000000003b3000000100000400010001000400', '{10,6,1,4}', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323'),
	(2, '2027-01-10 14:21:22.880287+00', '2027-01-10 14:21:22.880287+00', 'addition', '\x0100000000000000000000003b3000000100000400010001000400', '{}', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323'),
	(3, '2027-01-10 14:21:23.255124+00', '2027-01-10 14:21:23.255124+00', 'values', '\x0100000000000000000000003a3000000100000000000000100000000500', '{13,4}', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323');

INSERT INTO public.contacts VALUES
	(1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'ann', -259312028910583753, '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{ann@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{5939030270060754388}', '{}', '{}', 0, '\xaaf72e3174787cf6', '2027-01-10 14:21:23.125723+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 1687994928310193906, NULL, NULL, '{}', '{}', NULL, '{}', '{}', '{}', '{}', false),
	(3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'cy', -2869248410751708653, '{cy@example.org,NULL,NULL,"+49 30 1234567",NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL}', '{cy@example.org,NULL,NULL,+49301234567,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-790992130290916270}', '{-2860548661913296565}', '{}', 0, '\x031c2b327702b71f', '2027-01-10 14:21:23.126164+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 1910759330459466555, NULL, NULL, '{}', '{}', NULL, '{}', '{}', '{}', '{}', false),
	(4, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'dee', 2619592800085906000, '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,Berlin,NULL,NULL}', '{dee@example.org,NULL,NULL,NULL,NULL,US,NULL,NULL,NULL,berlin,NULL,NULL}', false, '{-4987731364034156444}', '{}', '{}', 0, '\x585ec80d99e328bf', '2027-01-10 14:21:23.126177+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 3612094111304185207, NULL, NULL, '{}', '{}', NULL, '{}', '{}', '{}', '{}', false),
	(5, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'eve', -780685135171366816, '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Berlin,NULL,NULL,yes}', '{eve@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,berlin,NULL,NULL,true}', false, '{2174757586948522814}', '{}', '{}', 0, NULL, '2027-01-10 14:21:23.492032+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 261573983019450570, NULL, NULL, '{}', '{}', NULL, '{}', '{}', '{-80035079743491837}', '{}', false),
	(2, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'bob', -4829212550729725211, '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,Bonn,NULL,NULL,NULL}', '{robert@example.org,NULL,NULL,NULL,NULL,DE,NULL,NULL,NULL,bonn,NULL,NULL,NULL}', false, '{-3221269418631000176}', '{}', '{-2016537893656841035}', 0, NULL, '2027-01-10 14:21:24.548096+00', NULL, NULL, NULL, NULL, NULL, NULL, '{}', '{}', 648043096980154902, NULL, NULL, '{}', '{}', NULL, '{}', '{}', '{}', '{}', false);

INSERT INTO public.contract_drafts VALUES
	(1, '007d2386-1d8f-4105-a77a-be0da6e16433', 'user:olga', 1, '{"delimiter": ";", "schema_version": 5}', NULL, '', '2027-01-10 14:21:26.655466+00');

INSERT INTO public.creation_requests VALUES
	('cbd2b186-6773-4814-a5b1-573522483a48', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:olga', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.046064+00', NULL, false),
	('0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:olga', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.353535+00', NULL, false),
	('757f52ff-a70b-467e-b16c-1847b9221754', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:olga', '3c11075a-1760-445c-91c1-2011a38a65ca', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.493837+00', NULL, false),
	('961e3d7d-fce7-41b6-8e52-b74cb17ba624', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.569526+00', NULL, false),
	('b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.574296+00', NULL, false),
	('b063d7b4-28ad-493f-870d-d33fdb8e644d', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.608551+00', NULL, false),
	('8852c4b5-3475-4ec0-bee8-bf748617245a', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.62329+00', NULL, false),
	('712bb6f7-1c69-4917-a357-dd70f5c47f2c', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.632346+00', NULL, false),
	('9965a2de-d448-469e-a6fa-104c2166e62e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.656422+00', NULL, false),
	('f774f9a5-f695-435d-add3-6950630eaad9', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.684821+00', NULL, false),
	('c6319d0b-1cc9-4c07-9132-2f0723ff2aae', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.69751+00', NULL, false),
	('e081f612-ecf6-4e15-95f1-b0c590b6d920', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.820948+00', NULL, false),
	('eb4dc1cc-a345-46f5-ab9e-602b8d139104', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:24.88742+00', NULL, false),
	('5f4efe91-d2ba-496f-ab7f-8d49b37c9643', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.22901+00', NULL, false),
	('98d130ba-42cb-4195-bbaa-1bf4181e4e41', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.273127+00', NULL, false),
	('b3c60567-930c-462b-a8ad-22a0e751b82e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.318162+00', NULL, false),
	('3402906c-55ff-4fde-8ff2-4b426810bc75', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.341633+00', NULL, false),
	('57d41b70-7740-4b80-ba1c-f4f371afc1dd', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.449136+00', NULL, false),
	('1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.543013+00', NULL, false),
	('3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.669289+00', NULL, false),
	('2d496303-4cb8-4c19-bd35-6cffdfe74abe', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.734777+00', NULL, false),
	('2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.789946+00', NULL, false),
	('d532606c-dd2d-468f-be1c-f2836cd6a081', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:ann', '2159b7c4-2635-4719-abed-6d1ab84f2481', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:25.844092+00', NULL, false),
	('c16a759d-1514-4a95-83cb-5c8dc0faf557', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm-9864a39a', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, 'c939ef84-87f4-544a-9af2-6dc26b5348b2', NULL, '', '{}', 'b2af63df-2ea3-456e-816b-342b48929292', '2027-01-10 14:21:26.305028+00', NULL, false),
	('6ad8c048-037f-4556-a56f-6da9d79aff35', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm-9864a39a', 'f41ea78a-ba1b-4087-aee3-dc1ccb101e3f', NULL, '8a7b4b83-ce95-5edf-862a-fc2a65d8d2eb', NULL, 'Spring appeal', '{}', '73ab4524-82ae-4d5d-8977-5107d1992af3', '2027-01-10 14:21:26.526034+00', NULL, false),
	('7425b468-6bd6-4b5e-a884-f7b1a817a1e4', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:26.624143+00', NULL, false),
	('20a3efeb-fffb-4e73-b5c2-e1c053239f14', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'user:olga', '3c11075a-1760-445c-91c1-2011a38a65ca', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:26.627559+00', NULL, false),
	('d8c1818b-afdd-478b-a0c3-24120c135cba', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:26.632095+00', NULL, false),
	('103379cd-e30c-443a-8dbf-37bcff9b5708', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'client:crm', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, NULL, NULL, '', '{}', NULL, '2027-01-10 14:21:26.642502+00', NULL, false);

INSERT INTO public.database_identity VALUES
	('c951dd21-c51c-42e9-abb2-84c768bbfdd3', 7729183914289384763, 1, 16950, '2027-01-10 14:21:22.666596+00');

INSERT INTO public.deliveries VALUES
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79', 'cbd2b186-6773-4814-a5b1-573522483a48'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '8badac19-bd99-5c66-993a-0871ac0551b1', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '522362f3-a21a-5a05-ae96-2100b47078c9', '757f52ff-a70b-467e-b16c-1847b9221754'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '6e78124b-0dd0-5793-8bdd-74a152eb1917', '961e3d7d-fce7-41b6-8e52-b74cb17ba624'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'c4d43b54-a756-5f59-b7d9-1fd3b7269572', 'b3e84cbc-7e91-4596-9d21-ba5c8fd0020f'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '4ab18ae2-5dc0-567d-a60d-000aefe02b73', 'b063d7b4-28ad-493f-870d-d33fdb8e644d'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'b8a584e5-305a-526e-8932-658c36cf6332', '8852c4b5-3475-4ec0-bee8-bf748617245a'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f3e2ce6a-66bf-54ad-8412-2162820f3d72', '712bb6f7-1c69-4917-a357-dd70f5c47f2c'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '77c91775-e808-57bb-94d2-4db04a6d5d33', '9965a2de-d448-469e-a6fa-104c2166e62e'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '5a140e18-c19d-59e3-a668-a836df01da72', 'f774f9a5-f695-435d-add3-6950630eaad9'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'e0c16ce1-a088-593d-a51c-6256ca60fc76', 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '96f970b4-565b-59ec-bb80-9f120a5f1e69', 'e081f612-ecf6-4e15-95f1-b0c590b6d920'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '5b1d7849-45fd-5059-9465-0758a2cc0608', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '1584ac86-b16a-5439-8472-9cdc3a74c3a2', '5f4efe91-d2ba-496f-ab7f-8d49b37c9643'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'b424ee19-04be-5d54-a00d-ef7988f86732', '98d130ba-42cb-4195-bbaa-1bf4181e4e41'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '89d42d58-55cd-5114-81e9-d0cdf5c8cdc7', 'b3c60567-930c-462b-a8ad-22a0e751b82e'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '12880b17-0119-5326-96d8-7c39de7da677', '3402906c-55ff-4fde-8ff2-4b426810bc75'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f9b4c472-0a21-550e-8ff5-5cd3c94d349a', '57d41b70-7740-4b80-ba1c-f4f371afc1dd'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '165bbb7e-36ca-51b2-a154-39e086ac555f', '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '23ff7c92-c902-53f1-950b-da94b010f915', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '03fd6ddc-c5ef-5884-b866-b9bf94fd4283', '2d496303-4cb8-4c19-bd35-6cffdfe74abe'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '625981ee-5525-5ebe-b4a0-74be5093cdb8', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'e13d11e5-042c-5fae-9a2f-f3745bdd5aea', 'c16a759d-1514-4a95-83cb-5c8dc0faf557'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '1b04054b-9919-50da-8b62-d8c945705159', '6ad8c048-037f-4556-a56f-6da9d79aff35'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '4416b7b4-6827-539d-9b18-018562f402c6', '7425b468-6bd6-4b5e-a884-f7b1a817a1e4'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '53a8c175-288d-50f1-b556-e72085ad478d', '20a3efeb-fffb-4e73-b5c2-e1c053239f14'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', '56663b93-25a0-50b8-9bba-e774552a6620', 'd8c1818b-afdd-478b-a0c3-24120c135cba'),
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'b1b9d6d4-2701-5686-9529-4e0b22271367', '103379cd-e30c-443a-8dbf-37bcff9b5708');

INSERT INTO public.delta_files VALUES
	(1, 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', false, false, false, false, false);

INSERT INTO public.delta_rows VALUES
	(1, 1, 1, -7146188676161993222, 605482531370842629, true, 'ann'),
	(1, 2, 2, -8956707552566865779, -2523016328288481480, true, 'bob'),
	(1, 3, 3, 5911602846411476875, 4514592174439231309, true, 'cy'),
	(1, 4, 4, 2536521296779311849, -4765602363786983664, true, 'dee');

INSERT INTO public.destination_contracts VALUES
	('71b382d7-1530-4a9c-81d3-cbd703143ce8', '007d2386-1d8f-4105-a77a-be0da6e16433', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [{"field": "country", "values": ["DE"], "operator": "is", "include_empty": false}, {"field": ":phone", "values": ["Do not call"], "operator": "not_on_list", "include_empty": false}], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "list-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "b8a29fc8-59aa-45ac-a03b-f4677563a415", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "is_stop_file": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 5, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-10 14:21:24.003055+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', 'b8a29fc8-59aa-45ac-a03b-f4677563a415', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('aaa05c94-f996-42d3-a1c7-197eee4c6e03', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "", "value": "added/changed/removed", "width": null, "format": "change", "header": "change", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "delta-{nnn}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 2222, "user": "sample-account", "folder": "/", "contact": "", "may_read": true, "host_keys": ["ssh-ed25519 SAMPLE-HOST-KEY"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "d2d3bb94-d304-4a85-a677-dad49e5c5983", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "external_id", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "is_stop_file": null, "max_contacts": null, "only_changes": true, "header_record": "", "omit_removals": false, "schema_version": 5, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-10 14:21:24.023369+00', 'sample-account@127.0.0.1:2222', 'sample-account@127.0.0.1:/', '127.0.0.1:2222:/', 'd2d3bb94-d304-4a85-a677-dad49e5c5983', true, false, true, false, '[["external_id"], ["email"], []]', 'external_id', 'as_stored', true, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('d8b37168-d737-44c2-a3fe-3e52e487128d', '3c11075a-1760-445c-91c1-2011a38a65ca', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "download", "contact": "", "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "is_stop_file": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 5, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-10 14:21:24.038171+00', '', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('010888a2-475a-4c98-a1ca-66a0736c3740', '2159b7c4-2635-4719-abed-6d1ab84f2481', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"host": "127.0.0.1", "kind": "sftp", "port": 9, "user": "nobody", "folder": "/", "contact": "", "may_read": false, "host_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"], "may_remove": true, "publishing": "rename", "test_folder": "", "control_files": [], "credential_id": "59210221-6203-4065-a9e4-6898bdda56eb", "if_name_taken": "wait", "rejection_name": "", "temporary_name": ".{name}.part", "acknowledged_by": "appears", "existence_check": "stat", "size_identifies": false, "timeout_seconds": 60, "deadline_seconds": 3600, "immediate_pickup": false, "temporary_folder": "", "test_writes_files": true, "acknowledgment_name": "", "overwrite_agreement": "", "acknowledgment_hours": 24, "accepted_is_delivered": false, "acknowledgment_completes": false}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 99, "one_row_per": null, "is_stop_file": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 5, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-10 14:21:24.563963+00', 'nobody@127.0.0.1:9', 'nobody@127.0.0.1:/', '127.0.0.1:9:/', '59210221-6203-4065-a9e4-6898bdda56eb', false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}'),
	('0086ffca-c534-4150-8298-d65fa24e9b91', 'f41ea78a-ba1b-4087-aee3-dc1ccb101e3f', 1, '{"order": [], "header": true, "layout": "csv", "signed": false, "columns": [{"pad": " ", "line": null, "align": "left", "field": "external_id", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}, {"pad": " ", "line": null, "align": "left", "field": "email", "value": "", "width": null, "format": "as_stored", "header": "", "separator": " ", "max_length": null, "joined_with": [], "letter_case": "unchanged"}], "filters": [], "encoding": "utf-8", "line_end": "lf", "pgp_keys": "", "purposes": ["service"], "too_long": "hold", "delimiter": ",", "file_name": "contacts-{key}.csv", "keep_days": 36500, "quote_all": false, "time_zone": "UTC", "connection": {"kind": "link", "contact": "", "addresses": "pia@agency.example", "link_days": 6, "deadline_seconds": 3600}, "key_column": "", "notices_to": "", "send_empty": false, "compression": "none", "line_breaks": "keep", "max_running": 4, "one_row_per": null, "is_stop_file": null, "max_contacts": null, "only_changes": false, "header_record": "", "omit_removals": false, "schema_version": 5, "trailer_record": "", "unquoted_header": false, "spreadsheet_safe": false, "check_size_change": true, "max_invalid_percent": 10, "max_removed_percent": 20, "cancellation_seconds": 0, "max_import_age_hours": null, "console_cancellation_seconds": 60}', 'agreed', 'user:tests', '2027-01-10 14:21:26.489468+00', 'agency.example', '', '', NULL, false, false, false, false, '[["external_id"], ["email"]]', NULL, NULL, false, NULL, false, false, 36500, 0, 60, NULL, '{service}');

INSERT INTO public.destination_secrets VALUES
	('b8a29fc8-59aa-45ac-a03b-f4677563a415', '007d2386-1d8f-4105-a77a-be0da6e16433', '', '\x67414141414142725135506a325a4d7734525a626e45586131675468484542362d64724a5948644e395956576141773774666f6f424a626e566e78787751584f456a7a725f6759423977593061575666674a724e4f41465933375371676d49714b38796d6f4d694a506b31726e71753365445a67656f493d', 'user:tests', '2027-01-10 14:21:23.998468+00'),
	('d2d3bb94-d304-4a85-a677-dad49e5c5983', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', '', '\x67414141414142725135506b33336b51384e5050364863745559535f6b6649506b6265765f773864326e645f677849465534524d43726846764c5131414759625032675138795f4f376c636b5250776f5a5f66636154533848574453465049665356675171464d396756306144665a483468644a4f77413d', 'user:tests', '2027-01-10 14:21:24.016084+00');

INSERT INTO public.destinations VALUES
	('007d2386-1d8f-4105-a77a-be0da6e16433', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Printer', 'sftp', true, NULL, NULL, NULL, NULL, '71b382d7-1530-4a9c-81d3-cbd703143ce8'),
	('f9f0d1b0-f464-4079-b5c5-b919e210cfe1', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Mailer', 'sftp', true, NULL, NULL, NULL, NULL, 'aaa05c94-f996-42d3-a1c7-197eee4c6e03'),
	('3c11075a-1760-445c-91c1-2011a38a65ca', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Shop', 'download', true, NULL, NULL, NULL, NULL, 'd8b37168-d737-44c2-a3fe-3e52e487128d'),
	('2159b7c4-2635-4719-abed-6d1ab84f2481', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Archive', 'sftp', true, NULL, NULL, NULL, NULL, '010888a2-475a-4c98-a1ca-66a0736c3740'),
	('f41ea78a-ba1b-4087-aee3-dc1ccb101e3f', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Agency', 'link', true, NULL, NULL, NULL, NULL, '0086ffca-c534-4150-8298-d65fa24e9b91');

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
	(38, 'exports', 'feed'),
	(39, 'exports', 'feedevent'),
	(40, 'exports', 'filename'),
	(41, 'exports', 'formeridentifiers'),
	(42, 'exports', 'hold'),
	(43, 'exports', 'identifierlist'),
	(44, 'exports', 'invitation'),
	(45, 'exports', 'link'),
	(46, 'exports', 'linkcode'),
	(47, 'exports', 'listentry'),
	(48, 'exports', 'listmatch'),
	(49, 'exports', 'listrelease'),
	(50, 'exports', 'membership'),
	(51, 'exports', 'optoutreport'),
	(52, 'exports', 'outboxmessage'),
	(53, 'exports', 'overwriteagreement'),
	(54, 'exports', 'privacyidentifier'),
	(55, 'exports', 'privacylink'),
	(56, 'exports', 'privacynotice'),
	(57, 'exports', 'privacyrequest'),
	(58, 'exports', 'processheartbeat'),
	(59, 'exports', 'recall'),
	(60, 'exports', 'refusedevent'),
	(61, 'exports', 'reportedproblem'),
	(62, 'exports', 'rewindrelease'),
	(63, 'exports', 'rewindscan'),
	(64, 'exports', 'schedule'),
	(65, 'exports', 'schedulerun'),
	(66, 'exports', 'selection'),
	(67, 'exports', 'signonissuer'),
	(68, 'exports', 'storedfile'),
	(69, 'exports', 'storedfilechunk'),
	(70, 'exports', 'subscription'),
	(71, 'exports', 'subscriptionsecret'),
	(72, 'exports', 'sync'),
	(73, 'exports', 'syncfile'),
	(74, 'exports', 'tenant'),
	(75, 'exports', 'termschange'),
	(76, 'exports', 'unconfirmedaccount'),
	(77, 'auth', 'group'),
	(78, 'auth', 'permission'),
	(79, 'auth', 'user'),
	(80, 'admin', 'logentry'),
	(81, 'contenttypes', 'contenttype'),
	(82, 'sessions', 'session'),
	(83, 'account', 'emailaddress'),
	(84, 'account', 'emailconfirmation'),
	(85, 'mfa', 'authenticator'),
	(86, 'usersessions', 'usersession'),
	(87, 'socialaccount', 'socialaccount'),
	(88, 'socialaccount', 'socialapp'),
	(89, 'socialaccount', 'socialtoken');

INSERT INTO public.django_migrations VALUES
	(1, 'contenttypes', '0001_initial', '2027-01-10 14:21:09.675263+00'),
	(2, 'auth', '0001_initial', '2027-01-10 14:21:09.73537+00'),
	(3, 'account', '0001_initial', '2027-01-10 14:21:09.770452+00'),
	(4, 'account', '0002_email_max_length', '2027-01-10 14:21:09.78352+00'),
	(5, 'account', '0003_alter_emailaddress_create_unique_verified_email', '2027-01-10 14:21:09.81069+00'),
	(6, 'account', '0004_alter_emailaddress_drop_unique_email', '2027-01-10 14:21:09.827603+00'),
	(7, 'account', '0005_emailaddress_idx_upper_email', '2027-01-10 14:21:09.836013+00'),
	(8, 'account', '0006_emailaddress_lower', '2027-01-10 14:21:09.851859+00'),
	(9, 'account', '0007_emailaddress_idx_email', '2027-01-10 14:21:09.870546+00'),
	(10, 'account', '0008_emailaddress_unique_primary_email_fixup', '2027-01-10 14:21:09.880387+00'),
	(11, 'account', '0009_emailaddress_unique_primary_email', '2027-01-10 14:21:09.893288+00'),
	(12, 'admin', '0001_initial', '2027-01-10 14:21:09.91137+00'),
	(13, 'admin', '0002_logentry_remove_auto_add', '2027-01-10 14:21:09.918428+00'),
	(14, 'admin', '0003_logentry_add_action_flag_choices', '2027-01-10 14:21:09.925213+00'),
	(15, 'contenttypes', '0002_remove_content_type_name', '2027-01-10 14:21:09.946993+00'),
	(16, 'auth', '0002_alter_permission_name_max_length', '2027-01-10 14:21:09.95509+00'),
	(17, 'auth', '0003_alter_user_email_max_length', '2027-01-10 14:21:09.962579+00'),
	(18, 'auth', '0004_alter_user_username_opts', '2027-01-10 14:21:09.969765+00'),
	(19, 'auth', '0005_alter_user_last_login_null', '2027-01-10 14:21:09.977334+00'),
	(20, 'auth', '0006_require_contenttypes_0002', '2027-01-10 14:21:09.978285+00'),
	(21, 'auth', '0007_alter_validators_add_error_messages', '2027-01-10 14:21:09.986017+00'),
	(22, 'auth', '0008_alter_user_username_max_length', '2027-01-10 14:21:09.99612+00'),
	(23, 'auth', '0009_alter_user_last_name_max_length', '2027-01-10 14:21:10.004445+00'),
	(24, 'auth', '0010_alter_group_name_max_length', '2027-01-10 14:21:10.017658+00'),
	(25, 'auth', '0011_update_proxy_permissions', '2027-01-10 14:21:10.024638+00'),
	(26, 'auth', '0012_alter_user_first_name_max_length', '2027-01-10 14:21:10.032203+00'),
	(27, 'socialaccount', '0001_initial', '2027-01-10 14:21:10.074368+00'),
	(28, 'socialaccount', '0002_token_max_lengths', '2027-01-10 14:21:10.089541+00'),
	(29, 'socialaccount', '0003_extra_data_default_dict', '2027-01-10 14:21:10.101699+00'),
	(30, 'socialaccount', '0004_app_provider_id_settings', '2027-01-10 14:21:10.117205+00'),
	(31, 'socialaccount', '0005_socialtoken_nullable_app', '2027-01-10 14:21:10.132447+00'),
	(32, 'socialaccount', '0006_alter_socialaccount_extra_data', '2027-01-10 14:21:10.143453+00'),
	(33, 'exports', '0001_tables', '2027-01-10 14:21:10.614897+00'),
	(34, 'exports', '0002_functions', '2027-01-10 14:21:10.61648+00'),
	(35, 'exports', '0003_retention', '2027-01-10 14:21:10.617064+00'),
	(36, 'exports', '0004_unattended', '2027-01-10 14:21:10.617512+00'),
	(37, 'exports', '0005_file_name_search', '2027-01-10 14:21:10.618875+00'),
	(38, 'exports', '0006_wake_ups', '2027-01-10 14:21:10.619378+00'),
	(39, 'exports', '0007_matching', '2027-01-10 14:21:10.619832+00'),
	(40, 'exports', '0008_partner_files', '2027-01-10 14:21:10.620294+00'),
	(41, 'exports', '0009_file_syncs', '2027-01-10 14:21:10.620725+00'),
	(42, 'exports', '0010_holds', '2027-01-10 14:21:10.621178+00'),
	(43, 'exports', '0011_export_problems', '2027-01-10 14:21:10.621606+00'),
	(44, 'exports', '0012_health', '2027-01-10 14:21:10.62209+00'),
	(45, 'exports', '0013_preview_events', '2027-01-10 14:21:10.622518+00'),
	(46, 'exports', '0014_contact_lookups', '2027-01-10 14:21:10.623004+00'),
	(47, 'exports', '0015_replace_unsent', '2027-01-10 14:21:10.623429+00'),
	(48, 'exports', '0016_late_arrivals', '2027-01-10 14:21:10.62385+00'),
	(49, 'exports', '0017_match_keys', '2027-01-10 14:21:10.624295+00'),
	(50, 'exports', '0018_sources', '2027-01-10 14:21:10.624711+00'),
	(51, 'exports', '0019_newest_data', '2027-01-10 14:21:10.625162+00'),
	(52, 'exports', '0020_long_history', '2027-01-10 14:21:10.625582+00'),
	(53, 'exports', '0021_partner_notations', '2027-01-10 14:21:10.626026+00'),
	(54, 'exports', '0001_baseline', '2027-01-10 14:21:10.626525+00'),
	(55, 'exports', '0022_drop_old_forms', '2027-01-10 14:21:10.922383+00'),
	(56, 'exports', '0023_counted_rows', '2027-01-10 14:21:10.964582+00'),
	(57, 'exports', '0024_conclusion_of_corrections', '2027-01-10 14:21:10.968317+00'),
	(58, 'exports', '0025_import_resolutions', '2027-01-10 14:21:11.396871+00'),
	(59, 'exports', '0026_stall_causes', '2027-01-10 14:21:11.490871+00'),
	(60, 'exports', '0027_opt_out_marks', '2027-01-10 14:21:11.732353+00'),
	(61, 'exports', '0028_reused_ids', '2027-01-10 14:21:11.735705+00'),
	(62, 'exports', '0029_recalls', '2027-01-10 14:21:11.806562+00'),
	(63, 'exports', '0030_sign_on_issuers', '2027-01-10 14:21:11.956085+00'),
	(64, 'exports', '0031_recalled_deltas', '2027-01-10 14:21:11.990576+00'),
	(65, 'exports', '0032_duplicates', '2027-01-10 14:21:12.192003+00'),
	(66, 'exports', '0033_default_subscriptions', '2027-01-10 14:21:12.340215+00'),
	(67, 'exports', '0034_event_subjects', '2027-01-10 14:21:12.383714+00'),
	(68, 'exports', '0035_bulk_action_form_values', '2027-01-10 14:21:12.406019+00'),
	(69, 'exports', '0036_doubtful_matches', '2027-01-10 14:21:12.600403+00'),
	(70, 'exports', '0037_privacy_check_and_notifications', '2027-01-10 14:21:12.888922+00'),
	(71, 'exports', '0038_import_answers', '2027-01-10 14:21:12.895102+00'),
	(72, 'exports', '0039_convert_old_rows', '2027-01-10 14:21:12.90108+00'),
	(73, 'exports', '0040_audited_selections', '2027-01-10 14:21:13.030505+00'),
	(74, 'exports', '0041_problem_kinds_and_host_keys', '2027-01-10 14:21:13.034252+00'),
	(75, 'exports', '0042_purposes', '2027-01-10 14:21:13.348875+00'),
	(76, 'exports', '0043_further_doubts', '2027-01-10 14:21:13.367272+00'),
	(77, 'exports', '0044_reopen_by_scope', '2027-01-10 14:21:13.370184+00'),
	(78, 'exports', '0045_sync_purposes', '2027-01-10 14:21:13.409045+00'),
	(79, 'exports', '0046_unstored_further_addresses', '2027-01-10 14:21:13.41338+00'),
	(80, 'exports', '0047_several_mentions', '2027-01-10 14:21:13.416669+00'),
	(81, 'exports', '0048_feeds', '2027-01-10 14:21:14.170633+00'),
	(82, 'exports', '0049_feeds_from_history', '2027-01-10 14:21:14.29787+00'),
	(83, 'exports', '0050_former_details', '2027-01-10 14:21:14.507968+00'),
	(84, 'exports', '0051_whose_fields', '2027-01-10 14:21:14.691324+00'),
	(85, 'exports', '0052_stop_files', '2027-01-10 14:21:14.692681+00'),
	(86, 'exports', '0053_links', '2027-01-10 14:21:15.066584+00'),
	(87, 'exports', '0054_finished_requests', '2027-01-10 14:21:15.18381+00'),
	(88, 'exports', '0055_parallel_builds', '2027-01-10 14:21:15.188477+00'),
	(89, 'exports', '0056_optional_columns', '2027-01-10 14:21:15.189761+00'),
	(90, 'mfa', '0001_initial', '2027-01-10 14:21:15.317182+00'),
	(91, 'mfa', '0002_authenticator_timestamps', '2027-01-10 14:21:15.373835+00'),
	(92, 'mfa', '0003_authenticator_type_uniq', '2027-01-10 14:21:15.647433+00'),
	(93, 'sessions', '0001_initial', '2027-01-10 14:21:15.660557+00'),
	(94, 'usersessions', '0001_initial', '2027-01-10 14:21:15.781734+00');

INSERT INTO public.export_attempt_events OVERRIDING SYSTEM VALUE VALUES
	(1, 'cbd2b186-6773-4814-a5b1-573522483a48', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 'Claimed', 1, 'worker:host:7333:7b0465', NULL, NULL, '2027-01-10 14:21:24.085832+00', '71b382d7-1530-4a9c-81d3-cbd703143ce8', NULL, NULL, NULL, NULL, NULL, false),
	(2, 'cbd2b186-6773-4814-a5b1-573522483a48', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 'DeliveryAuthorized', NULL, NULL, NULL, 'list-ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79.csv', '2027-01-10 14:21:24.300033+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(3, 'cbd2b186-6773-4814-a5b1-573522483a48', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 'DeliveryEvidence', NULL, NULL, 'worker:host:7333:7b0465', '{"kind":"about_to_publish","try_id":"7854c511-0b7d-47b3-b7e8-ad790473baf8","files":[{"temporary":".list-ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79.csv.e1615412-2184-4996-b8ed-00ac0beaa7b0.1.part","final":"list-ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:5eOrJjvip8wzcRyJWhuoqVB3g/K2I5iA3htcok4AyQg","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:24.326951+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(4, 'cbd2b186-6773-4814-a5b1-573522483a48', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 'DeliveryEvidence', NULL, NULL, 'worker:host:7333:7b0465', '{"kind":"published","try_id":"7854c511-0b7d-47b3-b7e8-ad790473baf8","files":[{"final":"list-ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":58,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.007,"schema_version":7}', '2027-01-10 14:21:24.337421+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(5, 'cbd2b186-6773-4814-a5b1-573522483a48', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 'Finished', NULL, 'worker:host:7333:7b0465', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-10 14:21:24.337604+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(6, '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 'Claimed', 1, 'worker:host:7333:7b0465', NULL, NULL, '2027-01-10 14:21:24.374343+00', 'aaa05c94-f996-42d3-a1c7-197eee4c6e03', NULL, NULL, NULL, NULL, NULL, false),
	(7, '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 'DeliveryAuthorized', NULL, NULL, NULL, 'delta-001.csv', '2027-01-10 14:21:24.453113+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(8, '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 'DeliveryEvidence', NULL, NULL, 'worker:host:7333:7b0465', '{"kind":"about_to_publish","try_id":"eca85553-d699-46cf-8347-f0a78c01989b","files":[{"temporary":".delta-001.csv.f56f42e9-d0ed-4855-8ab7-278a35f8f174.1.part","final":"delta-001.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"ssh-ed25519 SHA256:5eOrJjvip8wzcRyJWhuoqVB3g/K2I5iA3htcok4AyQg","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:24.482058+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(9, '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 'DeliveryEvidence', NULL, NULL, 'worker:host:7333:7b0465', '{"kind":"published","try_id":"eca85553-d699-46cf-8347-f0a78c01989b","files":[{"final":"delta-001.csv","response":{"reply":"accepted","text":""},"after":{"found":"present","size":127,"is_file":true,"text":""},"temporary":{"found":"no_response","is_file":true,"text":""}}],"seconds":0.002,"schema_version":7}', '2027-01-10 14:21:24.48581+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(10, '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 'Finished', NULL, 'worker:host:7333:7b0465', NULL, 'Completed: The file was seen in the partner''s folder with the right size.', '2027-01-10 14:21:24.486006+00', NULL, 'Completed', 'The file was seen in the partner''s folder with the right size.', NULL, NULL, NULL, false),
	(11, '757f52ff-a70b-467e-b16c-1847b9221754', 'f3a37213-1853-44fd-92d6-11e9c724a8ec', 'Claimed', 1, 'worker:host:7333:7b0465', NULL, NULL, '2027-01-10 14:21:24.504968+00', 'd8b37168-d737-44c2-a3fe-3e52e487128d', NULL, NULL, NULL, NULL, NULL, false),
	(12, '757f52ff-a70b-467e-b16c-1847b9221754', 'f3a37213-1853-44fd-92d6-11e9c724a8ec', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-522362f3-a21a-5a05-ae96-2100b47078c9.csv', '2027-01-10 14:21:24.523361+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(13, '757f52ff-a70b-467e-b16c-1847b9221754', 'f3a37213-1853-44fd-92d6-11e9c724a8ec', 'DeliveryEvidence', NULL, NULL, 'worker:host:7333:7b0465', '{"kind":"about_to_publish","files":[],"directly":false,"for_download":true,"host_key":"","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:24.527763+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(14, '757f52ff-a70b-467e-b16c-1847b9221754', 'f3a37213-1853-44fd-92d6-11e9c724a8ec', 'Finished', NULL, 'worker:host:7333:7b0465', NULL, 'Completed: The file was stored for download.', '2027-01-10 14:21:24.531881+00', NULL, 'Completed', 'The file was stored for download.', NULL, NULL, NULL, false),
	(15, '8852c4b5-3475-4ec0-bee8-bf748617245a', '1fad6e05-5b81-495b-9d30-0eb32e983404', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.629424+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(16, '712bb6f7-1c69-4917-a357-dd70f5c47f2c', 'f723481f-d541-4ea8-b160-561612f81bc5', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.635667+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(17, '9965a2de-d448-469e-a6fa-104c2166e62e', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.659518+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(18, '9965a2de-d448-469e-a6fa-104c2166e62e', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 'Stopped', NULL, 'worker:test', NULL, 'build', '2027-01-10 14:21:24.675478+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(19, 'f774f9a5-f695-435d-add3-6950630eaad9', '11bd953e-17ba-4bd6-b962-e9ba8c5362a0', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.688338+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(20, 'f774f9a5-f695-435d-add3-6950630eaad9', '11bd953e-17ba-4bd6-b962-e9ba8c5362a0', 'Failed', NULL, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.692036+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(21, 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2d214ab7-371a-4ffa-8550-9abcea30cbc9', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.703994+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(22, 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2d214ab7-371a-4ffa-8550-9abcea30cbc9', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:de8d78e5', NULL, '2027-01-10 14:21:24.714166+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(23, 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2b4473d0-843f-4807-84d9-01d94e722997', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.774248+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(24, 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2b4473d0-843f-4807-84d9-01d94e722997', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:483f56b0', NULL, '2027-01-10 14:21:24.78824+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(25, 'e081f612-ecf6-4e15-95f1-b0c590b6d920', 'd160604b-3134-420d-87aa-d7354db8c8b7', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.834627+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(26, 'e081f612-ecf6-4e15-95f1-b0c590b6d920', 'd160604b-3134-420d-87aa-d7354db8c8b7', 'StoppedByRecovery', NULL, NULL, 'recovery:host:7333:77482e64', NULL, '2027-01-10 14:21:24.852613+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(27, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '9684aea9-14da-49e7-9050-f2a40e4baa28', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.909542+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(28, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '9684aea9-14da-49e7-9050-f2a40e4baa28', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:31e2b2c3', NULL, '2027-01-10 14:21:24.927272+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(29, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '9985327f-f7b0-4add-bbfb-af356317c5a1', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:24.963716+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(30, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '9985327f-f7b0-4add-bbfb-af356317c5a1', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:154437d7', NULL, '2027-01-10 14:21:24.979576+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(31, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '491ac1fe-a90d-4592-9928-b42591462f34', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.033615+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(32, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '491ac1fe-a90d-4592-9928-b42591462f34', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:ea0b5e04', NULL, '2027-01-10 14:21:25.049694+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(33, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '428e9166-3c58-4ca8-8f2a-bf6cf34c27c0', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.109213+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(34, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '428e9166-3c58-4ca8-8f2a-bf6cf34c27c0', 'RequeuedByRecovery', NULL, NULL, 'recovery:host:7333:64267156', NULL, '2027-01-10 14:21:25.122024+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(35, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '89c8bce1-6ea9-4d6e-8a0f-6bbe1a4f9504', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.172743+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(36, 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '89c8bce1-6ea9-4d6e-8a0f-6bbe1a4f9504', 'AttemptsExhausted', NULL, NULL, 'recovery:host:7333:40203f5e', NULL, '2027-01-10 14:21:25.191592+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(37, '5f4efe91-d2ba-496f-ab7f-8d49b37c9643', '47b28ded-310e-4d90-831a-adb8fc74ca59', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.247757+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(38, '5f4efe91-d2ba-496f-ab7f-8d49b37c9643', '47b28ded-310e-4d90-831a-adb8fc74ca59', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-1584ac86-b16a-5439-8472-9cdc3a74c3a2.csv', '2027-01-10 14:21:25.255705+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(39, '98d130ba-42cb-4195-bbaa-1bf4181e4e41', '95217881-363f-4270-8658-f50a056acf69', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.28005+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(40, '98d130ba-42cb-4195-bbaa-1bf4181e4e41', '95217881-363f-4270-8658-f50a056acf69', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-b424ee19-04be-5d54-a00d-ef7988f86732.csv', '2027-01-10 14:21:25.282864+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(41, '98d130ba-42cb-4195-bbaa-1bf4181e4e41', '95217881-363f-4270-8658-f50a056acf69', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.28825+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(42, '98d130ba-42cb-4195-bbaa-1bf4181e4e41', '95217881-363f-4270-8658-f50a056acf69', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-10 14:21:25.290351+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(43, 'b3c60567-930c-462b-a8ad-22a0e751b82e', '397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.323861+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(44, 'b3c60567-930c-462b-a8ad-22a0e751b82e', '397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-89d42d58-55cd-5114-81e9-d0cdf5c8cdc7.csv', '2027-01-10 14:21:25.327113+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(45, 'b3c60567-930c-462b-a8ad-22a0e751b82e', '397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.336105+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(46, 'b3c60567-930c-462b-a8ad-22a0e751b82e', '397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-10 14:21:25.337656+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(47, '3402906c-55ff-4fde-8ff2-4b426810bc75', '0a166614-1274-4c5e-905a-3deee8dab23d', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.349538+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(48, '3402906c-55ff-4fde-8ff2-4b426810bc75', '0a166614-1274-4c5e-905a-3deee8dab23d', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-12880b17-0119-5326-96d8-7c39de7da677.csv', '2027-01-10 14:21:25.353837+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(49, '3402906c-55ff-4fde-8ff2-4b426810bc75', '0a166614-1274-4c5e-905a-3deee8dab23d', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-12880b17-0119-5326-96d8-7c39de7da677.csv.part","final":"contacts-12880b17-0119-5326-96d8-7c39de7da677.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:25.358185+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(50, '3402906c-55ff-4fde-8ff2-4b426810bc75', '0a166614-1274-4c5e-905a-3deee8dab23d', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:7333:c572b3c4', 'OutcomeUnknown: Nothing shows whether the file arrived. Only the partner can tell.', '2027-01-10 14:21:25.417342+00', NULL, 'OutcomeUnknown', 'Nothing shows whether the file arrived. Only the partner can tell.', NULL, NULL, NULL, false),
	(51, '57d41b70-7740-4b80-ba1c-f4f371afc1dd', '7daae846-56a3-44d4-bc20-57fb9f649803', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.462378+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(52, '57d41b70-7740-4b80-ba1c-f4f371afc1dd', '7daae846-56a3-44d4-bc20-57fb9f649803', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-f9b4c472-0a21-550e-8ff5-5cd3c94d349a.csv', '2027-01-10 14:21:25.468681+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(53, '57d41b70-7740-4b80-ba1c-f4f371afc1dd', '7daae846-56a3-44d4-bc20-57fb9f649803', 'ResolvedByRecovery', NULL, NULL, 'recovery:host:7333:77789ce3', 'Failed: Sending ended before the file was handed over.', '2027-01-10 14:21:25.50086+00', NULL, 'Failed', 'Sending ended before the file was handed over.', NULL, NULL, NULL, false),
	(54, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.566157+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(55, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-165bbb7e-36ca-51b2-a154-39e086ac555f.csv', '2027-01-10 14:21:25.577633+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(56, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-165bbb7e-36ca-51b2-a154-39e086ac555f.csv.part","final":"contacts-165bbb7e-36ca-51b2-a154-39e086ac555f.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:25.607463+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(57, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.615195+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(58, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-10 14:21:25.618076+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(59, '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-10 14:21:25.659892+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(60, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.673469+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(61, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-23ff7c92-c902-53f1-950b-da94b010f915.csv', '2027-01-10 14:21:25.680163+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(62, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-23ff7c92-c902-53f1-950b-da94b010f915.csv.part","final":"contacts-23ff7c92-c902-53f1-950b-da94b010f915.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:25.6923+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(63, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.693768+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(64, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-10 14:21:25.69524+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(65, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-10 14:21:25.714966+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(66, '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 'Corrected', NULL, NULL, 'user:carl', 'Failed to Completed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-10 14:21:25.72583+00', NULL, 'Completed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(67, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '42cc80c9-9f45-496b-9417-66187da0ea77', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.743086+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(68, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '42cc80c9-9f45-496b-9417-66187da0ea77', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-03fd6ddc-c5ef-5884-b866-b9bf94fd4283.csv', '2027-01-10 14:21:25.746589+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(69, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '42cc80c9-9f45-496b-9417-66187da0ea77', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.759467+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(70, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '42cc80c9-9f45-496b-9417-66187da0ea77', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-10 14:21:25.762019+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(71, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '42cc80c9-9f45-496b-9417-66187da0ea77', 'Corrected', NULL, NULL, 'user:carl', 'Completed to Failed: ticket 2; late acknowledgment to Completed: as the partner wrote', '2027-01-10 14:21:25.784524+00', NULL, 'Failed', 'late acknowledgment to Completed: as the partner wrote', 'ticket 2', NULL, NULL, false),
	(72, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.795438+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(73, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv', '2027-01-10 14:21:25.800058+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(74, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"kind":"about_to_publish","files":[{"temporary":".contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv.part","final":"contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv","before":{"found":"absent","is_file":true,"text":""}}],"directly":false,"for_download":false,"host_key":"","existing_responses":{},"schema_version":7}', '2027-01-10 14:21:25.806609+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(75, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.807992+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(76, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'Finished', NULL, 'worker:test', NULL, 'OutcomeUnknown: test', '2027-01-10 14:21:25.809477+00', NULL, 'OutcomeUnknown', 'test', NULL, NULL, NULL, false),
	(77, '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 'Reconciled', NULL, NULL, 'user:rosa', 'Failed: ticket 7; the partner confirmed it by telephone', '2027-01-10 14:21:25.833858+00', NULL, 'Failed', 'the partner confirmed it by telephone', 'ticket 7', 'OutcomeUnknown', 'the evidence is inconclusive', false),
	(78, 'd532606c-dd2d-468f-be1c-f2836cd6a081', '1e4da54e-5199-4043-a2ac-9429e46d33d0', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:25.850001+00', '010888a2-475a-4c98-a1ca-66a0736c3740', NULL, NULL, NULL, NULL, NULL, false),
	(79, 'd532606c-dd2d-468f-be1c-f2836cd6a081', '1e4da54e-5199-4043-a2ac-9429e46d33d0', 'DeliveryAuthorized', NULL, NULL, NULL, 'contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv', '2027-01-10 14:21:25.852744+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(80, 'd532606c-dd2d-468f-be1c-f2836cd6a081', '1e4da54e-5199-4043-a2ac-9429e46d33d0', 'DeliveryEvidence', NULL, NULL, 'worker:test', '{"reference":"ticket 1","observed_by":"user:ann","observed_at":"2026-05-03T00:00:00Z","note":"","kind":"document","is_partner_answer":false,"schema_version":7}', '2027-01-10 14:21:25.858389+00', NULL, NULL, NULL, NULL, NULL, NULL, false),
	(81, 'd532606c-dd2d-468f-be1c-f2836cd6a081', '1e4da54e-5199-4043-a2ac-9429e46d33d0', 'Finished', NULL, 'worker:test', NULL, 'Completed: test', '2027-01-10 14:21:25.86006+00', NULL, 'Completed', 'test', NULL, NULL, NULL, false),
	(82, '103379cd-e30c-443a-8dbf-37bcff9b5708', '1d61ebef-4dde-4d2f-8c39-580e86bfab3c', 'Claimed', 1, 'worker:test', NULL, NULL, '2027-01-10 14:21:26.651545+00', '71b382d7-1530-4a9c-81d3-cbd703143ce8', NULL, NULL, NULL, NULL, NULL, false);

INSERT INTO public.export_jobs VALUES
	('cbd2b186-6773-4814-a5b1-573522483a48', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, '007d2386-1d8f-4105-a77a-be0da6e16433', 'e1615412-2184-4996-b8ed-00ac0beaa7b0', 1, 'worker:host:7333:7b0465', NULL, NULL, NULL, 'list-ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79.csv', 58, '\xb194695dace8abbedb7455e7ecef5590340117203d1f58cd6373d95ebcec0a8e', '2027-01-10 14:21:24.300033+00', '2027-01-10 14:21:24.043395+00', NULL, 'ff565f2c-a40f-55b2-9ca7-48d4ea4b4a79', NULL, 'user:olga', NULL, NULL, 0, '2027-01-10 14:21:24.043395+00'),
	('0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', 1, 'worker:host:7333:7b0465', NULL, NULL, NULL, 'delta-001.csv', 127, '\x3cb44093eb35095ecd09ffad0f8cd6a5340a8b5d044233383beebd2477eeb72f', '2027-01-10 14:21:24.453113+00', '2027-01-10 14:21:24.353137+00', NULL, '8badac19-bd99-5c66-993a-0871ac0551b1', NULL, 'user:olga', NULL, NULL, 0, '2027-01-10 14:21:24.353137+00'),
	('757f52ff-a70b-467e-b16c-1847b9221754', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, '3c11075a-1760-445c-91c1-2011a38a65ca', 'f3a37213-1853-44fd-92d6-11e9c724a8ec', 1, 'worker:host:7333:7b0465', NULL, NULL, NULL, 'contacts-522362f3-a21a-5a05-ae96-2100b47078c9.csv', 96, '\x2787d6883e45a7edf3cb287a0c6b473c2879169ff68b22ea4d491712586a263c', '2027-01-10 14:21:24.523361+00', '2027-01-10 14:21:24.493518+00', NULL, '522362f3-a21a-5a05-ae96-2100b47078c9', NULL, 'user:olga', NULL, NULL, 0, '2027-01-10 14:21:24.493518+00'),
	('961e3d7d-fce7-41b6-8e52-b74cb17ba624', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.569214+00', NULL, '6e78124b-0dd0-5793-8bdd-74a152eb1917', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.569214+00'),
	('b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Canceled', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, 0, NULL, NULL, NULL, '26c290fc-8276-46fb-b85c-37365c7b5638', NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.574026+00', NULL, 'c4d43b54-a756-5f59-b7d9-1fd3b7269572', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.574026+00'),
	('b063d7b4-28ad-493f-870d-d33fdb8e644d', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Rejected', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.608252+00', NULL, '4ab18ae2-5dc0-567d-a60d-000aefe02b73', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.608252+00'),
	('9965a2de-d448-469e-a6fa-104c2166e62e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Stopped', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '4a3b39c7-1558-4b2b-b458-ac3a82ae50d5', 1, 'worker:test', NULL, '812bbde1-611e-4787-af34-486ed4ece8f4', NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.656032+00', NULL, '77c91775-e808-57bb-94d2-4db04a6d5d33', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.656032+00'),
	('f774f9a5-f695-435d-add3-6950630eaad9', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '11bd953e-17ba-4bd6-b962-e9ba8c5362a0', 1, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.684461+00', 'BuildFailed', '5a140e18-c19d-59e3-a668-a836df01da72', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.684461+00'),
	('c6319d0b-1cc9-4c07-9132-2f0723ff2aae', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.78663+00', NULL, 'e0c16ce1-a088-593d-a51c-6256ca60fc76', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.69714+00'),
	('e081f612-ecf6-4e15-95f1-b0c590b6d920', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Stopped', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', 'd160604b-3134-420d-87aa-d7354db8c8b7', 1, 'worker:test', NULL, '95affb5f-1c23-4a10-aa25-966719da727e', NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.820565+00', NULL, '96f970b4-565b-59ec-bb80-9f120a5f1e69', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.820565+00'),
	('eb4dc1cc-a345-46f5-ab9e-602b8d139104', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '89c8bce1-6ea9-4d6e-8a0f-6bbe1a4f9504', 5, 'worker:test', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:25.121359+00', 'AttemptsExhausted', '5b1d7849-45fd-5059-9465-0758a2cc0608', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.887065+00'),
	('98d130ba-42cb-4195-bbaa-1bf4181e4e41', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '95217881-363f-4270-8658-f50a056acf69', 1, 'worker:test', NULL, NULL, NULL, 'contacts-b424ee19-04be-5d54-a00d-ef7988f86732.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.282864+00', '2027-01-10 14:21:25.272731+00', NULL, 'b424ee19-04be-5d54-a00d-ef7988f86732', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.272732+00'),
	('b3c60567-930c-462b-a8ad-22a0e751b82e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'OutcomeUnknown', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '397823c3-44d3-4a06-b9c6-c9cbeb3ee02b', 1, 'worker:test', NULL, NULL, NULL, 'contacts-89d42d58-55cd-5114-81e9-d0cdf5c8cdc7.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.327113+00', '2027-01-10 14:21:25.317676+00', NULL, '89d42d58-55cd-5114-81e9-d0cdf5c8cdc7', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.317677+00'),
	('3402906c-55ff-4fde-8ff2-4b426810bc75', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'OutcomeUnknown', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '0a166614-1274-4c5e-905a-3deee8dab23d', 1, 'worker:test', NULL, NULL, NULL, 'contacts-12880b17-0119-5326-96d8-7c39de7da677.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.353837+00', '2027-01-10 14:21:25.341235+00', NULL, '12880b17-0119-5326-96d8-7c39de7da677', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.341235+00'),
	('57d41b70-7740-4b80-ba1c-f4f371afc1dd', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '7daae846-56a3-44d4-bc20-57fb9f649803', 1, 'worker:test', NULL, NULL, NULL, 'contacts-f9b4c472-0a21-550e-8ff5-5cd3c94d349a.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.468681+00', '2027-01-10 14:21:25.448789+00', 'NotDelivered', 'f9b4c472-0a21-550e-8ff5-5cd3c94d349a', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.44879+00'),
	('1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '1cd2e88a-f7da-4d35-9199-c9b091be1267', 1, 'worker:test', NULL, NULL, NULL, 'contacts-165bbb7e-36ca-51b2-a154-39e086ac555f.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.577633+00', '2027-01-10 14:21:25.542571+00', 'NotDelivered', '165bbb7e-36ca-51b2-a154-39e086ac555f', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.542571+00'),
	('3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', 'b98115ef-9e6f-4a25-a876-fe0fd336a9bd', 1, 'worker:test', NULL, NULL, NULL, 'contacts-23ff7c92-c902-53f1-950b-da94b010f915.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.680163+00', '2027-01-10 14:21:25.669057+00', NULL, '23ff7c92-c902-53f1-950b-da94b010f915', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.669057+00'),
	('2d496303-4cb8-4c19-bd35-6cffdfe74abe', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '42cc80c9-9f45-496b-9417-66187da0ea77', 1, 'worker:test', NULL, NULL, NULL, 'contacts-03fd6ddc-c5ef-5884-b866-b9bf94fd4283.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.746589+00', '2027-01-10 14:21:25.734556+00', 'NotDelivered', '03fd6ddc-c5ef-5884-b866-b9bf94fd4283', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.734556+00'),
	('2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Failed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '72f7349d-a0ca-4780-814d-20c67f8ec3a3', 1, 'worker:test', NULL, NULL, NULL, 'contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.800058+00', '2027-01-10 14:21:25.789705+00', 'NotDelivered', '625981ee-5525-5ebe-b4a0-74be5093cdb8', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.789705+00'),
	('d532606c-dd2d-468f-be1c-f2836cd6a081', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Completed', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '1e4da54e-5199-4043-a2ac-9429e46d33d0', 1, 'worker:test', NULL, NULL, NULL, 'contacts-625981ee-5525-5ebe-b4a0-74be5093cdb8.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.852744+00', '2027-01-10 14:21:25.843712+00', NULL, '625981ee-5525-5ebe-b4a0-74be5093cdb8', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 'user:ann', 'the partner never saw it', NULL, 0, '2027-01-10 14:21:25.843713+00'),
	('c16a759d-1514-4a95-83cb-5c8dc0faf557', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.304793+00', NULL, 'e13d11e5-042c-5fae-9a2f-f3745bdd5aea', NULL, 'client:crm-9864a39a', NULL, NULL, 0, '2027-01-10 14:21:26.304793+00'),
	('6ad8c048-037f-4556-a56f-6da9d79aff35', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, 'f41ea78a-ba1b-4087-aee3-dc1ccb101e3f', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.52578+00', NULL, '1b04054b-9919-50da-8b62-d8c945705159', NULL, 'client:crm-9864a39a', NULL, NULL, 0, '2027-01-10 14:21:26.525781+00'),
	('7425b468-6bd6-4b5e-a884-f7b1a817a1e4', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.623929+00', NULL, '4416b7b4-6827-539d-9b18-018562f402c6', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:26.623929+00'),
	('20a3efeb-fffb-4e73-b5c2-e1c053239f14', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Queued', 1, '3c11075a-1760-445c-91c1-2011a38a65ca', NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.627389+00', NULL, '53a8c175-288d-50f1-b556-e72085ad478d', NULL, 'user:olga', NULL, NULL, 0, '2027-01-10 14:21:26.627389+00'),
	('d8c1818b-afdd-478b-a0c3-24120c135cba', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Canceled', 1, '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, 0, NULL, NULL, NULL, '0de4cd74-b59b-458d-8e0d-6f0f75e73259', NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.631939+00', NULL, '56663b93-25a0-50b8-9bba-e774552a6620', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:26.631939+00'),
	('8852c4b5-3475-4ec0-bee8-bf748617245a', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Running', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '1fad6e05-5b81-495b-9d30-0eb32e983404', 1, 'worker:test', '2027-01-10 14:21:25.660776+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.622895+00', NULL, 'b8a584e5-305a-526e-8932-658c36cf6332', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.622895+00'),
	('712bb6f7-1c69-4917-a357-dd70f5c47f2c', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Running', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', 'f723481f-d541-4ea8-b160-561612f81bc5', 1, 'worker:test', '2027-01-10 14:21:25.66094+00', 'aa90f5de-32b3-40cd-bbdc-8a1fdfa6aa50', NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:24.631986+00', NULL, 'f3e2ce6a-66bf-54ad-8412-2162820f3d72', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:24.631986+00'),
	('5f4efe91-d2ba-496f-ab7f-8d49b37c9643', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Delivering', 1, '2159b7c4-2635-4719-abed-6d1ab84f2481', '47b28ded-310e-4d90-831a-adb8fc74ca59', 1, 'worker:test', '2027-01-10 14:21:25.660975+00', NULL, NULL, 'contacts-1584ac86-b16a-5439-8472-9cdc3a74c3a2.csv', 25, '\xdbb43ff089544bf6ec428d1f8b50274883873c9c2e649b363964ec09950a9317', '2027-01-10 14:21:25.255705+00', '2027-01-10 14:21:25.228605+00', NULL, '1584ac86-b16a-5439-8472-9cdc3a74c3a2', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:25.228606+00'),
	('103379cd-e30c-443a-8dbf-37bcff9b5708', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Running', 1, '007d2386-1d8f-4105-a77a-be0da6e16433', '1d61ebef-4dde-4d2f-8c39-580e86bfab3c', 1, 'worker:test', '2027-01-10 14:21:25.661244+00', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-10 14:21:26.642292+00', NULL, 'b1b9d6d4-2701-5686-9529-4e0b22271367', NULL, 'client:crm', NULL, NULL, 0, '2027-01-10 14:21:26.642292+00');

INSERT INTO public.export_rejections VALUES
	(1, 'b063d7b4-28ad-493f-870d-d33fdb8e644d', 1, '["The partner is disabled."]', '2027-01-10 14:21:24.613583+00');

INSERT INTO public.exported_contacts VALUES
	(0, 'e1615412-2184-4996-b8ed-00ac0beaa7b0', '\x0600000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, 'f56f42e9-d0ed-4855-8ab7-278a35f8f174', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'),
	(0, 'f3a37213-1853-44fd-92d6-11e9c724a8ec', '\x1e00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');

INSERT INTO public.feed_events VALUES
	(1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, 'contract.Proposed', 'agreed', '2027-01-10 14:21:24.003975+00', 1799590886666302, NULL),
	(2, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', NULL, 'contract.Proposed', 'agreed', '2027-01-10 14:21:24.023606+00', 1799590886666303, NULL),
	(3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '3c11075a-1760-445c-91c1-2011a38a65ca', NULL, 'contract.Proposed', 'agreed', '2027-01-10 14:21:24.038359+00', 1799590886666304, NULL),
	(4, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433', 'cbd2b186-6773-4814-a5b1-573522483a48', 'export.Completed', NULL, '2027-01-10 14:21:24.337892+00', 1799590886666305, NULL),
	(5, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'export.Completed', NULL, '2027-01-10 14:21:24.486076+00', 1799590886666306, NULL),
	(6, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '3c11075a-1760-445c-91c1-2011a38a65ca', '757f52ff-a70b-467e-b16c-1847b9221754', 'export.Completed', NULL, '2027-01-10 14:21:24.532093+00', 1799590886666307, NULL),
	(7, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', NULL, 'contract.Proposed', 'agreed', '2027-01-10 14:21:24.56421+00', 1799590886666308, NULL),
	(8, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', 'export.Canceled', NULL, '2027-01-10 14:21:24.595217+00', 1799590886666309, NULL),
	(9, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'b063d7b4-28ad-493f-870d-d33fdb8e644d', 'export.Rejected', NULL, '2027-01-10 14:21:24.614088+00', 1799590886666310, NULL),
	(10, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '9965a2de-d448-469e-a6fa-104c2166e62e', 'export.Stopped', NULL, '2027-01-10 14:21:24.675822+00', 1799590886666311, NULL),
	(11, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'f774f9a5-f695-435d-add3-6950630eaad9', 'export.Failed', 'BuildFailed', '2027-01-10 14:21:24.692304+00', 1799590886666312, NULL),
	(12, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'e081f612-ecf6-4e15-95f1-b0c590b6d920', 'export.Stopped', NULL, '2027-01-10 14:21:24.853102+00', 1799590886666313, NULL),
	(13, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', 'export.Failed', 'AttemptsExhausted', '2027-01-10 14:21:25.19234+00', 1799590886666314, NULL),
	(14, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '98d130ba-42cb-4195-bbaa-1bf4181e4e41', 'export.Completed', NULL, '2027-01-10 14:21:25.290664+00', 1799590886666315, NULL),
	(15, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'b3c60567-930c-462b-a8ad-22a0e751b82e', 'export.OutcomeUnknown', NULL, '2027-01-10 14:21:25.337827+00', 1799590886666316, NULL),
	(16, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '3402906c-55ff-4fde-8ff2-4b426810bc75', 'export.OutcomeUnknown', NULL, '2027-01-10 14:21:25.417794+00', 1799590886666317, NULL),
	(17, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '57d41b70-7740-4b80-ba1c-f4f371afc1dd', 'export.Failed', 'NotDelivered', '2027-01-10 14:21:25.503195+00', 1799590886666318, NULL),
	(18, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', 'export.OutcomeUnknown', NULL, '2027-01-10 14:21:25.622647+00', 1799590886666319, NULL),
	(19, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', 'export.Failed', 'NotDelivered', '2027-01-10 14:21:25.663001+00', 1799590886666320, NULL),
	(20, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'export.OutcomeUnknown', NULL, '2027-01-10 14:21:25.695458+00', 1799590886666321, NULL),
	(21, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'export.Failed', 'NotDelivered', '2027-01-10 14:21:25.715236+00', 1799590886666322, NULL),
	(22, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', 'export.Completed', NULL, '2027-01-10 14:21:25.726132+00', 1799590886666323, NULL),
	(23, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '2d496303-4cb8-4c19-bd35-6cffdfe74abe', 'export.Completed', NULL, '2027-01-10 14:21:25.762297+00', 1799590886666324, NULL),
	(24, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '2d496303-4cb8-4c19-bd35-6cffdfe74abe', 'export.Failed', 'NotDelivered', '2027-01-10 14:21:25.784728+00', 1799590886666325, NULL),
	(25, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 'export.OutcomeUnknown', NULL, '2027-01-10 14:21:25.809733+00', 1799590886666326, NULL),
	(26, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', 'export.Failed', 'NotDelivered', '2027-01-10 14:21:25.834088+00', 1799590886666327, NULL),
	(27, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481', 'd532606c-dd2d-468f-be1c-f2836cd6a081', 'export.Completed', NULL, '2027-01-10 14:21:25.860293+00', 1799590886666328, NULL),
	(28, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f41ea78a-ba1b-4087-aee3-dc1ccb101e3f', NULL, 'contract.Proposed', 'agreed', '2027-01-10 14:21:26.490102+00', 1799590886666329, NULL),
	(29, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433', 'd8c1818b-afdd-478b-a0c3-24120c135cba', 'export.Canceled', NULL, '2027-01-10 14:21:26.637415+00', 1799590886666330, NULL);

INSERT INTO public.feeds VALUES
	('a3f2a82a-be3d-47c8-bddc-ffd47ae1e7f8', 'contacts', 'contacts', '{command}', '{id,email,phone,country,city}', '{"columns": {"city": "city", "email": "email", "phone": "phone", "country": "country"}, "id_column": "id", "schema_version": 7, "decimal_separator": ""}', '[]', '[]', '', '', NULL, '2027-01-10 14:21:23.182323+00', NULL, NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323'),
	('de3ebadb-76e4-4d55-840e-7ba7583c092d', 'Web form', 'contacts', '{command}', '{id,phone,"Do not contact"}', '{"columns": {"phone": "phone", "Do not contact": "do_not_contact"}, "id_column": "id", "schema_version": 7, "decimal_separator": ""}', '[]', '[]', '', '', NULL, '2027-01-10 14:21:23.408717+00', NULL, NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323'),
	('6e7a71f5-fc55-4997-831d-c20d57dfa352', 'List', 'list', '{command}', '{phone}', '{"columns": {"phone": "phone"}, "schema_version": 7, "default_country": "DE"}', '[]', '[]', '', '', NULL, '2027-01-10 14:21:23.693033+00', NULL, '90709c28-d60c-4df4-b3c4-2e8aa78ea55e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323');

INSERT INTO public.file_names VALUES
	(1, 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', 'sample-account@127.0.0.1:/', 'delta-{nnn}.csv', 'delta-001.csv', '2027-01-10 14:21:24.353137+00', '', 1, true);

INSERT INTO public.former_identifiers VALUES
	(2, 3, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'bob', '{bob@example.org}', '{bob@example.org}', '2027-01-10 14:21:24.555532+00');

INSERT INTO public.holds VALUES
	('cdb0a981-495f-4096-9ff9-2dd222cf1c43', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', NULL, '6ad8c048-037f-4556-a56f-6da9d79aff35', 1, 'Collection', 'The file is built when the partner comes for it.', false, '[]', 'worker:host:7333:7b0465', '2027-01-10 14:21:26.613178+00', '2200-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, '', false);

INSERT INTO public.links VALUES
	(1, 'e573c106-8790-47a9-9e92-2591594554e3', 'pia@agency.example', '2200-01-01 00:00:00+00', 'Offer', '2027-01-10 14:21:26.610267+00', NULL, '', '6ad8c048-037f-4556-a56f-6da9d79aff35');

INSERT INTO public.list_entries VALUES
	('90709c28-d60c-4df4-b3c4-2e8aa78ea55e', -2860548661913296565, false, NULL, NULL, NULL, -8723592286590915458);

INSERT INTO public.lists VALUES
	('90709c28-d60c-4df4-b3c4-2e8aa78ea55e', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Do not call', 'phone', NULL, 1, 1, '2027-01-10 14:21:23.522577+00');

INSERT INTO public.memberships VALUES
	(1, 1, 'a1e29244-7e1b-4a50-8112-0ece81fe5323');

INSERT INTO public.opt_out_reports VALUES
	(1, '', '\x0100000000000000000000003a3000000100000000000000100000000500', '\x0000000000000000', 'de3ebadb-76e4-4d55-840e-7ba7583c092d', 13);

INSERT INTO public.outbox VALUES
	('1df8a943-bb0c-401d-b2b2-5e881f68d683', 'ExportReady', 'cbd2b186-6773-4814-a5b1-573522483a48', '2027-01-10 14:21:24.045493+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433'),
	('9f82405f-8ed7-4646-97fc-0ddf983ddec3', 'ExportReady', '0cc0c2ab-fdb5-43e5-b2db-587a773a2507', '2027-01-10 14:21:24.353488+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1'),
	('42eecb82-1878-4f63-84cb-9e8dc94438ef', 'ExportReady', '757f52ff-a70b-467e-b16c-1847b9221754', '2027-01-10 14:21:24.493802+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '3c11075a-1760-445c-91c1-2011a38a65ca'),
	('922841fa-4f4d-4dd6-bd77-533b8e717102', 'ExportReady', '961e3d7d-fce7-41b6-8e52-b74cb17ba624', '2027-01-10 14:21:24.56949+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('dc3ed45d-3595-41c1-9407-e7f8c6665328', 'ExportReady', 'b3e84cbc-7e91-4596-9d21-ba5c8fd0020f', '2027-01-10 14:21:24.574265+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('cdf847b4-7a72-4def-9e2b-02f53ea92bac', 'ExportReady', 'b063d7b4-28ad-493f-870d-d33fdb8e644d', '2027-01-10 14:21:24.608519+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('66af8e12-ce9d-4e10-bc2c-16f24c172f75', 'ExportReady', '8852c4b5-3475-4ec0-bee8-bf748617245a', '2027-01-10 14:21:24.623222+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('311e9318-02f1-4bbe-83cf-bf380c2b4650', 'ExportReady', '712bb6f7-1c69-4917-a357-dd70f5c47f2c', '2027-01-10 14:21:24.632301+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('5399e066-8b52-47be-abd5-22a3837fbe5b', 'ExportReady', '9965a2de-d448-469e-a6fa-104c2166e62e', '2027-01-10 14:21:24.656371+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('efd6e66b-b1fd-4ec4-a5c5-8d4ff163acec', 'ExportReady', 'f774f9a5-f695-435d-add3-6950630eaad9', '2027-01-10 14:21:24.684761+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('0fc73f7e-98b0-4b87-ad0b-424418c96e16', 'ExportReady', 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2027-01-10 14:21:24.697464+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('638a29b2-28cb-4eb6-8b97-473063f8a616', 'ExportReady', 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2027-01-10 14:21:24.713937+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('82599666-01a0-43c2-8da1-345c377a123b', 'ExportReady', 'c6319d0b-1cc9-4c07-9132-2f0723ff2aae', '2027-01-10 14:21:24.787921+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('c477ae09-ca81-4d4c-bedb-04fd4512570e', 'ExportReady', 'e081f612-ecf6-4e15-95f1-b0c590b6d920', '2027-01-10 14:21:24.820876+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('e5373842-1ff9-4731-845b-06c476d15324', 'ExportReady', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '2027-01-10 14:21:24.887376+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('59139368-50b1-49cb-aec0-c9b237f8bcd1', 'ExportReady', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '2027-01-10 14:21:24.926993+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('368fac06-da46-42ec-8158-38ae169b9ac8', 'ExportReady', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '2027-01-10 14:21:24.979382+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('660cdcaa-7757-4637-9e3a-c0054666d9f9', 'ExportReady', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '2027-01-10 14:21:25.049417+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('c75f585a-f333-45cf-aac9-af0e400e1181', 'ExportReady', 'eb4dc1cc-a345-46f5-ab9e-602b8d139104', '2027-01-10 14:21:25.121819+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('1f7965bd-b56e-4874-9f00-b2e3931f0394', 'ExportReady', '5f4efe91-d2ba-496f-ab7f-8d49b37c9643', '2027-01-10 14:21:25.228941+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('ff1191ac-51a4-4729-bc3b-f6fa2db3bfcb', 'ExportReady', '98d130ba-42cb-4195-bbaa-1bf4181e4e41', '2027-01-10 14:21:25.273079+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('a89e11d8-1caa-4deb-a95a-f72bb4437680', 'ExportReady', 'b3c60567-930c-462b-a8ad-22a0e751b82e', '2027-01-10 14:21:25.318099+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('dea860b3-3d5e-44d2-9514-6b6053178c9d', 'ExportReady', '3402906c-55ff-4fde-8ff2-4b426810bc75', '2027-01-10 14:21:25.341582+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('6d105f33-3ece-4324-b80d-f14311366ece', 'ExportReady', '57d41b70-7740-4b80-ba1c-f4f371afc1dd', '2027-01-10 14:21:25.449099+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('1d2650d5-fb12-4789-8ee8-f06625a9dd63', 'ExportReady', '1fa06154-8ddf-40b5-98e7-cb8ba4ea4bee', '2027-01-10 14:21:25.542961+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('fd552736-3539-4681-8dfc-1650499ba924', 'ExportReady', '3b3ab5ab-e9d1-482a-9e42-2a9a6b223d79', '2027-01-10 14:21:25.669263+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('fe73f2d4-b246-4c59-ae89-7fb867f6f4ab', 'ExportReady', '2d496303-4cb8-4c19-bd35-6cffdfe74abe', '2027-01-10 14:21:25.734755+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('439c67da-9e18-42ae-a7f0-ef7e1a4980fb', 'ExportReady', '2d46f6a4-996b-4854-b4f0-13ae06d68ef0', '2027-01-10 14:21:25.789898+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('6f097464-4dcb-48ed-a23f-d7fd3bbde0eb', 'ExportReady', 'd532606c-dd2d-468f-be1c-f2836cd6a081', '2027-01-10 14:21:25.844044+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '2159b7c4-2635-4719-abed-6d1ab84f2481'),
	('e3d4480a-5058-4ac0-96cf-ff41dadd0f8c', 'ExportReady', 'c16a759d-1514-4a95-83cb-5c8dc0faf557', '2027-01-10 14:21:26.305005+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433'),
	('bfb373ba-4d1f-4060-a86c-1b5ff5c04e02', 'ExportReady', '6ad8c048-037f-4556-a56f-6da9d79aff35', '2027-01-10 14:21:26.526007+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f41ea78a-ba1b-4087-aee3-dc1ccb101e3f'),
	('37f7c5d9-ca48-4297-8bb4-f644f48e13a8', 'ExportReady', '7425b468-6bd6-4b5e-a884-f7b1a817a1e4', '2027-01-10 14:21:26.62412+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'f9f0d1b0-f464-4079-b5c5-b919e210cfe1'),
	('7470d4a8-6ea3-480d-9eac-282b241a0b78', 'ExportReady', '20a3efeb-fffb-4e73-b5c2-e1c053239f14', '2027-01-10 14:21:26.627537+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '3c11075a-1760-445c-91c1-2011a38a65ca'),
	('1285ff53-7f12-44a4-bc96-3f5abb5070be', 'ExportReady', 'd8c1818b-afdd-478b-a0c3-24120c135cba', '2027-01-10 14:21:26.632078+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433'),
	('e8543211-6871-4b0e-91f5-2c7d0b0b5245', 'ExportReady', '103379cd-e30c-443a-8dbf-37bcff9b5708', '2027-01-10 14:21:26.642476+00', NULL, 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '007d2386-1d8f-4105-a77a-be0da6e16433');

INSERT INTO public.privacy_identifiers VALUES
	(2174757586948522815, '5607043f-6179-499e-861f-1f04d22626c5', 0, 'mention'),
	(2174757586948522814, '5607043f-6179-499e-861f-1f04d22626c5', 0, 'email'),
	(-780685135171366816, '5607043f-6179-499e-861f-1f04d22626c5', -780685135171366816, 'id'),
	(2174757586948522815, '5607043f-6179-499e-861f-1f04d22626c5', -780685135171366816, 'mention'),
	(2174757586948522814, '5607043f-6179-499e-861f-1f04d22626c5', -780685135171366816, 'email');

INSERT INTO public.privacy_links VALUES
	('5607043f-6179-499e-861f-1f04d22626c5', 5, 'Confirmed', 0, NULL, '2027-01-10 14:21:23.831514+00', '2027-01-10 14:21:23.831514+00', NULL, 'Decided');

INSERT INTO public.privacy_requests VALUES
	('5607043f-6179-499e-861f-1f04d22626c5', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', 'Objection', '', false, 'user:dora', '2027-01-10 14:21:23.818969+00', '2027-01-10 14:21:25.728841+00', '', '2027-01-10 14:21:23.934517+00', '{}', '{}', NULL, '', '', NULL, '2027-01-10', NULL, NULL, '{marketing_post,marketing_email,marketing_phone,marketing_other,service}', NULL, NULL, '2027-01-10 14:21:23.988852+00');

INSERT INTO public.recalls VALUES
	(1, 'dd2b2023-dde1-4030-9096-80ebdb452ff2', true, 'Open', NULL, NULL, '98d130ba-42cb-4195-bbaa-1bf4181e4e41', false),
	(2, '1fe38b1e-f16d-44d0-8576-ebde54b9d3c7', true, 'Open', NULL, NULL, '2d496303-4cb8-4c19-bd35-6cffdfe74abe', false);

INSERT INTO public.schedules VALUES
	('4a456065-daae-422c-be17-2f8dcbf14e82', '007d2386-1d8f-4105-a77a-be0da6e16433', NULL, '', '{}', '0 0 1 1 *', 'UTC', 9000, '', false, '2027-01-01 00:00:00+00');

INSERT INTO public.selections VALUES
	('c939ef84-87f4-544a-9af2-6dc26b5348b2', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '{"conditions": [{"field": "city", "values": ["Berlin"], "operator": "is", "include_empty": false}], "one_row_per": null, "schema_version": 4}', NULL, 0, 0),
	('8a7b4b83-ce95-5edf-862a-fc2a65d8d2eb', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '{"limit": {"rows": 500, "lowest": false, "prefer": ""}, "conditions": [], "one_row_per": null, "schema_version": 4, "not_sent_recently": {"days": 90, "partners": ["007d2386-1d8f-4105-a77a-be0da6e16433"]}}', NULL, 0, 0);

INSERT INTO public.stored_file_chunks VALUES
	('757f52ff-a70b-467e-b16c-1847b9221754', 0, '\x3a36db89edcd26d3cb9861714c45dbb6f860314ca5f13517a3bfacdbddac8446c204051f7dfbb9b8984845d4106cde76019e5803782e3c087f69154c4bda404b4ffe4702efed3976f36653c89d290fcd270727aab19ba82de81ccafb035bffa22b1fd6ecceba61ed0578f0b8e9102ae8');

INSERT INTO public.stored_files VALUES
	('757f52ff-a70b-467e-b16c-1847b9221754', 'a1e29244-7e1b-4a50-8112-0ece81fe5323', '\x67414141414142725135506b674d436538304275443567794e524446594f584c57644e65575365537968795131726b4d396b3370586f7039354e4b5a4445633050614c752d39736c6f4730484f6843734d4d75667a476f4f336f6a67596672506e494f4670757170645137535f4f5959766e6965724a347549434b694f6f6e714968374f694e55543953305a765736446f544d425455554e6b7934324d5a4a445256684a454a743134577174535a525258327155547a6379586163396d566f514236547a675f433655314354', '2200-01-01 00:00:00+00', NULL, NULL);

INSERT INTO public.tenants VALUES
	('a1e29244-7e1b-4a50-8112-0ece81fe5323', 'sample', 'Sample', true, false);

SELECT pg_catalog.setval('public.account_emailaddress_id_seq', 1, false);

SELECT pg_catalog.setval('public.account_emailconfirmation_id_seq', 1, false);

SELECT pg_catalog.setval('public.api_client_tenants_id_seq', 1, true);

SELECT pg_catalog.setval('public.api_clients_id_seq', 1, true);

SELECT pg_catalog.setval('public.audit_entries_id_seq', 4, true);

SELECT pg_catalog.setval('public.auth_group_id_seq', 9, true);

SELECT pg_catalog.setval('public.auth_group_permissions_id_seq', 158, true);

SELECT pg_catalog.setval('public.auth_permission_id_seq', 163, true);

SELECT pg_catalog.setval('public.auth_user_groups_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_id_seq', 1, true);

SELECT pg_catalog.setval('public.auth_user_user_permissions_id_seq', 1, false);

SELECT pg_catalog.setval('public.bulk_action_items_id_seq', 1, false);

SELECT pg_catalog.setval('public.contact_changes_id_seq', 3, true);

SELECT pg_catalog.setval('public.contact_fields_id_seq', 13, true);

SELECT pg_catalog.setval('public.contact_writes_id_seq', 3, true);

SELECT pg_catalog.setval('public.contacts_id_seq', 5, true);

SELECT pg_catalog.setval('public.contract_drafts_id_seq', 1, true);

SELECT pg_catalog.setval('public.delta_files_id_seq', 1, true);

SELECT pg_catalog.setval('public.dismissals_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_admin_log_id_seq', 1, false);

SELECT pg_catalog.setval('public.django_content_type_id_seq', 89, true);

SELECT pg_catalog.setval('public.django_migrations_id_seq', 94, true);

SELECT pg_catalog.setval('public.duplicate_closures_id_seq', 1, false);

SELECT pg_catalog.setval('public.export_attempt_events_id_seq', 82, true);

SELECT pg_catalog.setval('public.export_rejections_id_seq', 1, true);

SELECT pg_catalog.setval('public.feed_events_id_seq', 29, true);

SELECT pg_catalog.setval('public.file_names_id_seq', 1, true);

SELECT pg_catalog.setval('public.invitation_roles_id_seq', 1, false);

SELECT pg_catalog.setval('public.invitation_tenants_id_seq', 1, false);

SELECT pg_catalog.setval('public.link_codes_id_seq', 1, false);

SELECT pg_catalog.setval('public.links_id_seq', 1, true);

SELECT pg_catalog.setval('public.memberships_id_seq', 1, true);

SELECT pg_catalog.setval('public.mfa_authenticator_id_seq', 1, false);

SELECT pg_catalog.setval('public.opt_out_reports_id_seq', 1, true);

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

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT feeds_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT feeds_sync_id_key UNIQUE (sync_id);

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

ALTER TABLE ONLY public.link_codes
    ADD CONSTRAINT link_codes_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.links
    ADD CONSTRAINT links_key_key UNIQUE (key);

ALTER TABLE ONLY public.links
    ADD CONSTRAINT links_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.opt_out_reports
    ADD CONSTRAINT opt_out_reports_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT uq_feeds_name UNIQUE (tenant_id, name);

ALTER TABLE ONLY public.file_names
    ADD CONSTRAINT uq_file_names_number UNIQUE (destination_id, period, number);

ALTER TABLE ONLY public.links
    ADD CONSTRAINT uq_links_address UNIQUE (job_id, address);

ALTER TABLE ONLY public.lists
    ADD CONSTRAINT uq_lists_name UNIQUE (tenant_id, name);

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT uq_memberships_user_tenant UNIQUE (user_id, tenant_id);

ALTER TABLE ONLY public.opt_out_reports
    ADD CONSTRAINT uq_opt_out_reports_reporter UNIQUE NULLS NOT DISTINCT (field_id, feed_id, client);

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

CREATE INDEX contact_imports_feed_id_c5b4353b ON public.contact_imports USING btree (feed_id);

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

CREATE INDEX feeds_target_list_id_5c8b5036 ON public.feeds USING btree (target_list_id);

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

CREATE INDEX ix_x_links_due ON public.links USING btree (mail_at) WHERE (mail_at IS NOT NULL);

CREATE INDEX ix_x_list_entries_digits ON public.list_entries USING btree (digits_hash, list_id) WHERE (digits_hash IS NOT NULL);

CREATE INDEX ix_x_outbox_job ON public.outbox USING btree (job_id, created_at);

CREATE INDEX ix_x_outbox_unpublished ON public.outbox USING btree (tenant_id, destination_id, created_at) WHERE (published_at IS NULL);

CREATE INDEX ix_x_overwrite_agreements_audit ON public.overwrite_agreements USING btree (recorded_at);

CREATE INDEX ix_x_privacy_links_contact ON public.privacy_links USING btree (contact_id);

CREATE INDEX ix_x_privacy_links_undecided ON public.privacy_links USING btree (request_id) WHERE (state = ANY (ARRAY['Linked'::text, 'Possible'::text, 'Former'::text, 'Namesake'::text]));

CREATE INDEX ix_x_privacy_notices_open ON public.privacy_notices USING btree (due_at) WHERE (closed_at IS NULL);

CREATE INDEX ix_x_privacy_requests_due ON public.privacy_requests USING btree (process_at) WHERE (process_at IS NOT NULL);

CREATE INDEX ix_x_privacy_requests_open ON public.privacy_requests USING btree (tenant_id) WHERE ((finished_at IS NULL) AND (lifted_at IS NULL));

CREATE INDEX ix_x_privacy_requests_stale ON public.privacy_requests USING btree (tenant_id) WHERE is_stale;

CREATE INDEX ix_x_privacy_requests_tenant ON public.privacy_requests USING btree (tenant_id, created_at);

CREATE INDEX ix_x_recalls_open ON public.recalls USING btree (job_id) WHERE (is_from_console AND (state = 'Open'::text));

CREATE INDEX ix_x_requests_named ON public.creation_requests USING btree (tenant_id, recorded_at) WHERE (NOT (name = ''::text));

CREATE INDEX ix_x_stored_files ON public.stored_files USING btree (expires_at) WHERE (deleted_at IS NULL);

CREATE INDEX ix_x_sync_files_name ON public.sync_files USING btree (sync_id, name);

CREATE INDEX ix_x_sync_files_state ON public.sync_files USING btree (sync_id, state, data_time);

CREATE INDEX ix_x_terms_changes_audit ON public.terms_changes USING btree (recorded_at);

CREATE INDEX link_codes_link_id_7fa95d51 ON public.link_codes USING btree (link_id);

CREATE INDEX memberships_tenant_id_35f4aa0b ON public.memberships USING btree (tenant_id);

CREATE INDEX memberships_user_id_5a99f855 ON public.memberships USING btree (user_id);

CREATE INDEX mfa_authenticator_user_id_0c3a50c0 ON public.mfa_authenticator USING btree (user_id);

CREATE INDEX opt_out_reports_feed_id_c75ba7ef ON public.opt_out_reports USING btree (feed_id);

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

CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON public.contacts FOR EACH ROW WHEN (((old.email_hashes <> new.email_hashes) OR (old.phone_hashes <> new.phone_hashes) OR ((old.full_name_hash IS DISTINCT FROM new.full_name_hash) OR (old.address_hash IS DISTINCT FROM new.address_hash)) OR (old.external_id IS NULL))) EXECUTE FUNCTION public.contacts_follow_person();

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

CREATE TRIGGER tg_links_wake AFTER INSERT OR UPDATE OF mail_at ON public.links FOR EACH ROW EXECUTE FUNCTION public.exports_wake('exports.mail_links');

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
    ADD CONSTRAINT contact_imports_feed_id_c5b4353b_fk_feeds_id FOREIGN KEY (feed_id) REFERENCES public.feeds(id) DEFERRABLE INITIALLY DEFERRED;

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

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT feeds_sync_id_7260ce8e_fk_database_syncs_id FOREIGN KEY (sync_id) REFERENCES public.database_syncs(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT feeds_target_list_id_5c8b5036_fk_lists_id FOREIGN KEY (target_list_id) REFERENCES public.lists(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.feeds
    ADD CONSTRAINT feeds_tenant_id_54d634ca_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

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

ALTER TABLE ONLY public.link_codes
    ADD CONSTRAINT link_codes_link_id_7fa95d51_fk_links_id FOREIGN KEY (link_id) REFERENCES public.links(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.lists
    ADD CONSTRAINT lists_tenant_id_6601a967_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT memberships_tenant_id_35f4aa0b_fk_tenants_id FOREIGN KEY (tenant_id) REFERENCES public.tenants(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.memberships
    ADD CONSTRAINT memberships_user_id_5a99f855_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.mfa_authenticator
    ADD CONSTRAINT mfa_authenticator_user_id_0c3a50c0_fk_auth_user_id FOREIGN KEY (user_id) REFERENCES public.auth_user(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.opt_out_reports
    ADD CONSTRAINT opt_out_reports_feed_id_c75ba7ef_fk_feeds_id FOREIGN KEY (feed_id) REFERENCES public.feeds(id) DEFERRABLE INITIALLY DEFERRED;

ALTER TABLE ONLY public.opt_out_reports
    ADD CONSTRAINT opt_out_reports_field_id_f458a646_fk_contact_fields_id FOREIGN KEY (field_id) REFERENCES public.contact_fields(id) DEFERRABLE INITIALLY DEFERRED;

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
