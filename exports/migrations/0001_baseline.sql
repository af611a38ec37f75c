-- Purpose: Remembers the addresses that a contact drops, and when its ID passes to plainly someone else: a person with
-- another name and none of the identifiers, apart from shared ones (I16). A sample of a value's holders decides whether
-- it is shared, because a placeholder can have very many. 10 is `MIN_SHARING_NAMES`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row.
CREATE OR REPLACE FUNCTION contacts_follow_person() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off AS $$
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

-- Purpose: Keeps the identifiers that an update replaces, for the fields that some contract version sends. Writers hold
-- the store's lock and raise its revision afterwards, so the current revision is the last one with the old values.
-- Re-importing a tombstone stores an empty row, so that older files never resolve to the new values.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION contacts_keep_identifiers() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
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
END $$;

-- Purpose: Records changed and deleted contacts for exports_contains_changed (I11). Writers hold the store's lock and
-- raise its revision afterwards, so the current revision is the last one with the old values. One row per statement
-- keeps this cheap for large imports.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION contacts_log_changes() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog SET enable_nestloop = off AS $$
BEGIN
    INSERT INTO public.contact_changes (tenant_id, last_revision, is_deletion, contact_ids)
    SELECT n.tenant_id, (SELECT s.revision FROM public.contact_stores s WHERE s.tenant_id = n.tenant_id),
           n.external_id IS NULL, array_agg(n.id)
    FROM old_rows o JOIN new_rows n USING (id)
    WHERE o.external_id IS NOT NULL AND (o.updated_at <> n.updated_at OR n.external_id IS NULL)
    GROUP BY n.tenant_id, n.external_id IS NULL;
    RETURN NULL;
END $$;

-- Purpose: A rewind may have lost downloads, privacy requests and erasures. Every stored file is therefore deleted, and
-- one that was available during the lost period counts as downloaded, which needs notices for the people in it (I14).
-- Locks: the stored files, and the privacy requests that it reopens.
-- Role: exports_owner, through exports_check_rewind.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION database_rewinds_delete_files() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Allows only a later, approved version of a destination's own contract to become active.
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ007.
CREATE OR REPLACE FUNCTION destinations_active_contract() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Makes archiving final, and deletes the archived destination's credentials. The console may not delete a
-- credential itself, because it could then store another one under the ID that an approved contract names.
-- Locks: the credentials' rows.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: NULL. Raises XJ008.
CREATE OR REPLACE FUNCTION destinations_archive() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF OLD.archived_at IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'XJ008', MESSAGE = format('destination %s: archiving is final', OLD.id);
    END IF;
    DELETE FROM public.destination_secrets WHERE destination_id = NEW.id;
    RETURN NULL;
END $$;

-- Purpose: Late evidence that a failed export arrived calls for notices, even if its record is never corrected.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_attempt_events_arrival() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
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

-- Purpose: Allows each role to record only its own kinds of event (I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ005.
CREATE OR REPLACE FUNCTION export_attempt_events_kind() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: A partner's rejection changes no status, so it needs a feed event of its own. It also puts a delta in doubt.
-- Locks: the attempt's delta file.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_attempt_events_rejection() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF NEW.kind = 'DeliveryEvidence' AND public.exports_is_rejection(NEW.detail) THEN
        INSERT INTO public.feed_events (tenant_id, destination_id, job_id, kind)
        SELECT j.tenant_id, j.destination_id, j.id, 'export.RejectedByPartner'
        FROM public.export_jobs j WHERE j.id = NEW.job_id;
        UPDATE public.delta_files SET is_rejected = true WHERE attempt_id = NEW.attempt_id;
    END IF;
    RETURN NULL;
END $$;

-- Purpose: Allows only exports_api to create an export, and only in its initial state (I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ001.
CREATE OR REPLACE FUNCTION export_jobs_creation() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Requires a new export's creation request and first wake-up in the same transaction (I5).
-- Locks: none.
-- Role: the caller's.
-- Returns: nothing. Raises XJ006.
CREATE OR REPLACE FUNCTION export_jobs_creation_proof() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Requires a transition's history record, and the wake-up of a queued export, in the same transaction (I2,
-- I5).
-- Locks: none.
-- Role: the caller's.
-- Returns: nothing. Raises XJ006.
CREATE OR REPLACE FUNCTION export_jobs_proof() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: A failed export that is corrected to delivered needs notices for the people in its file.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION export_jobs_reopen_requests() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
BEGIN
    IF OLD.status = 'Failed' AND NEW.status = 'Completed' THEN
        PERFORM public.exports_reopen_requests(NEW);
    END IF;
    RETURN NULL;
END $$;

-- Purpose: Allows each role only its own transitions, with their preconditions and columns (I2, I10).
-- Locks: none.
-- Role: the caller's.
-- Returns: the new row. Raises XJ002, XJ003, XJ004 or, outside READ COMMITTED, 25000.
CREATE OR REPLACE FUNCTION export_jobs_transition() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Tells recovery whether a file may have reached the partner. VOLATILE, so that it sees what was committed
-- while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the attempt has recorded that it is about to publish.
CREATE OR REPLACE FUNCTION exports_about_to_publish(job uuid, attempt uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.exports_history(job, attempt)
                   WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'about_to_publish');
END $$;

-- Purpose: Decides whether a user may download an export's file now (I11). VOLATILE, so that it sees what was committed
-- while the download waited for its lock.
-- Locks: none.
-- Role: exports_api.
-- Returns: Allowed, NotStored, NotRecipient, NotDownloader, Expired, Deleted, ContactSuppressed, Disabled or Held.
CREATE OR REPLACE FUNCTION exports_check_download(job uuid, requester int) RETURNS text LANGUAGE plpgsql VOLATILE AS $$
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

-- Purpose: Accepts a new identity and opens the freeze in one transaction, so that no role can do the first without the
-- second. If the high-water mark was not read, checked_at is kept for the next check.
-- Locks: database_identity FOR UPDATE, then the hold of an unfinished review.
-- Role: exports_owner (SECURITY DEFINER), for exports_api, exports_worker and exports_acknowledger.
-- Returns: the installation's ID, the new high-water mark, and the signals that indicate a rewind.
CREATE OR REPLACE FUNCTION exports_check_rewind(
    mark_installation uuid, mark timestamptz, is_mark_read boolean, is_synchronous boolean,
    OUT installation uuid, OUT new_mark timestamptz, OUT found_signals text[])
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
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

-- Purpose: Finds the contract version that governs an attempt.
-- Locks: none.
-- Role: the caller's.
-- Returns: the contract of the attempt's claim, or NULL.
CREATE OR REPLACE FUNCTION exports_claimed_contract(job uuid, attempt uuid) RETURNS destination_contracts
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT c FROM public.destination_contracts c
            WHERE c.id = (SELECT e.contract_id FROM public.export_attempt_events e
                          WHERE e.job_id = job AND e.attempt_id = attempt AND e.kind = 'Claimed'));
END $$;

-- Purpose: Removes contacts from one part of a file's bitmap.
-- Locks: none.
-- Role: the caller's.
-- Returns: the part without them.
CREATE OR REPLACE FUNCTION exports_clear_bits(members bytea, numbers bigint[]) RETURNS bytea LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    number bigint;
BEGIN
    FOREACH number IN ARRAY numbers LOOP
        members := set_bit(members, number & 65535, 0);
    END LOOP;
    RETURN members;
END $$;

-- Purpose: Keeps about one row per key. An applied file makes earlier rows of its keys irrelevant: if it is later
-- corrected or rejected, those keys are in doubt and are sent again whatever came before. Sequential scans are off,
-- because one large first file makes the planner expect every file to be large.
-- Locks: each file that it deletes FOR UPDATE SKIP LOCKED, and the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_compact_baseline(destination uuid) RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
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

-- Purpose: Checks that a built file is still current (I11). `members` has 65536 bits for each of `parts`. VOLATILE, so
-- that it sees what was committed while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the file contains a contact that was deleted or, if not `deleted`, changed after the build's
-- snapshot.
CREATE OR REPLACE FUNCTION exports_contains_changed(tenant uuid, built_revision bigint, parts int[], members bytea, deleted boolean)
RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.contact_changes c, unnest(c.contact_ids) contact (id)
        WHERE c.tenant_id = tenant AND c.last_revision >= built_revision AND c.is_deletion = deleted
          AND get_bit(members, (array_position(parts, (contact.id >> 16)::int) - 1) * 65536 + (contact.id & 65535)) = 1);
END $$;

-- Purpose: Checks a built file against the privacy requests (I11). `members` has 65536 bits for each of `parts`.
-- VOLATILE, so that it sees what was committed while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the file contains a contact that is left out now, or one that may have dropped a request's address
-- only after the build's snapshot.
CREATE OR REPLACE FUNCTION exports_contains_suppressed(tenant uuid, built_revision bigint, parts int[], members bytea) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
        WHERE r.tenant_id = tenant AND r.lifted_at IS NULL
          AND get_bit(members, (array_position(parts, (l.contact_id >> 16)::int) - 1) * 65536 + (l.contact_id & 65535)) = 1
          AND (l.excluded_at IS NOT NULL OR l.state = 'Former' AND EXISTS (
                   SELECT FROM public.former_identifiers f
                   WHERE f.contact_id = l.contact_id AND f.last_revision >= built_revision OFFSET 0)));
END $$;

-- Purpose: An ordinary export finishes under the contract of its claim. A replacement, or a file in a sequence, must
-- start again after a contract change, because the change may forbid it or reset the baseline it was built on.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the attempt must start again.
CREATE OR REPLACE FUNCTION exports_contract_changed(job uuid, attempt uuid, original uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    claimed public.destination_contracts := public.exports_claimed_contract(job, attempt);
BEGIN
    RETURN EXISTS (
        SELECT FROM public.destinations d JOIN public.destination_contracts active ON active.id = d.active_contract_id
        WHERE d.id = claimed.destination_id AND d.active_contract_id <> claimed.id
          AND (original IS NOT NULL OR claimed.is_sequential OR active.is_sequential));
END $$;

-- Purpose: Reads the signals of a restore or failover, which exports.database.rewinds explains.
-- Locks: none.
-- Role: the caller's.
-- Returns: one row. A signal that the server withholds is NULL.
CREATE OR REPLACE FUNCTION exports_current_identity(OUT system_identifier bigint, OUT timeline bigint, OUT table_oid bigint)
LANGUAGE plpgsql AS $$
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

-- Purpose: Deletes the content and the keys of stored files, and records why. Idempotent.
-- Locks: the files' rows, in the order of their IDs.
-- Role: exports_worker (expiry), exports_api (erasure), exports_owner (rewind).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_delete_files(jobs uuid[], cause text) RETURNS void LANGUAGE sql AS $$
    WITH deleted AS (
        UPDATE public.stored_files SET ciphertext = NULL, deleted_at = clock_timestamp(), deletion_cause = cause
        WHERE job_id IN (SELECT job_id FROM public.stored_files WHERE job_id = ANY (jobs) AND deleted_at IS NULL
                         ORDER BY job_id FOR NO KEY UPDATE)
        RETURNING job_id)
    DELETE FROM public.stored_file_chunks c USING deleted WHERE c.file_id = deleted.job_id
$$;

-- Purpose: Derives the state of each file in a delta baseline from its export (I12).
-- Locks: none.
-- Role: the caller's.
-- Returns: the destination's delta files. `state` is Building (not authorized yet), Applied (the partner has it),
-- InDoubt (the partner may have applied it), Failed (it did not arrive; kept in case that outcome is corrected) or
-- Obsolete (never authorized, or discarded with its baseline).
CREATE OR REPLACE FUNCTION exports_delta_files(destination uuid)
RETURNS TABLE (id bigint, state text, needs_resend boolean, is_compacted boolean) LANGUAGE plpgsql STABLE AS $$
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

-- Purpose: Deletes an erased person's identifiers, which no process may delete directly, except those that an unsent
-- notice or a pending removal row needs. Idempotent.
-- Locks: the request FOR NO KEY UPDATE, then the rows that it deletes.
-- Role: exports_owner (SECURITY DEFINER), for exports_worker.
-- Returns: whether nothing is left.
CREATE OR REPLACE FUNCTION exports_erase(erasure uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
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

-- Purpose: Deletes the keys of erased contacts, except pending ones.
-- Locks: the rows that it deletes.
-- Role: the caller's.
-- Returns: the destinations that still await a removal.
CREATE OR REPLACE FUNCTION exports_erase_delta_keys(contact_ids bigint[], dismissed_destinations uuid[]) RETURNS SETOF uuid
LANGUAGE sql AS $$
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

-- Purpose: Parses the detail of an evidence event. jsonb cannot store NUL characters, so they become spaces.
-- Locks: none.
-- Role: the caller's.
-- Returns: the evidence, or an empty object for invalid JSON, which must not break a query.
CREATE OR REPLACE FUNCTION exports_evidence(detail text) RETURNS jsonb LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN replace(detail, '\u0000', '\u0020')::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    RETURN '{}';
END $$;

-- Purpose: Finds the failed exports that still count as received (I14).
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the export is recorded as failed, although an event of its attempt shows that the file arrived.
CREATE OR REPLACE FUNCTION exports_failed_but_arrived(job export_jobs) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT job.status = 'Failed' AND EXISTS (
        SELECT FROM public.export_attempt_events e
        WHERE e.job_id = job.id AND e.attempt_id = job.attempt_id AND public.exports_shows_arrival(job, e))
$$;

-- Purpose: Assembles the bitmap of a file's contacts. `members` has 65536 bits for each of `parts`.
-- Locks: none.
-- Role: the caller's.
-- Returns: the parts that are already stored, followed by the given ones.
CREATE OR REPLACE FUNCTION exports_file_contacts(attempt uuid, last_parts int[], last_members bytea, OUT parts int[], OUT members bytea)
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
    SELECT array_agg(c.part ORDER BY c.part) || last_parts, coalesce(string_agg(c.members, '' ORDER BY c.part), '') || last_members
    INTO parts, members FROM public.exported_contacts c WHERE c.attempt_id = attempt;
END $$;

-- Purpose: Finds the contacts, live or deleted, that hold each hash. Hashes are keyed by tenant.
-- Locks: none.
-- Role: the caller's.
-- Returns: each hash's holders, and whether live contacts with `min_names` names share it. The holders of a shared
-- value, and those that once had a value, are returned only if it was entered.
CREATE OR REPLACE FUNCTION exports_find_holders(hashes bigint[], entered boolean[], min_names int)
RETURNS TABLE (hash bigint, is_entered boolean, is_shared boolean, numbers bigint[])
LANGUAGE sql STABLE SET enable_seqscan = off AS $$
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

-- Purpose: Clears the former identifiers of deleted contacts that only lapsed files contain. A file lapses when it has
-- expired and so has a narrowed export or a download of its partner that is no older. No full file may ever replace
-- its disclosure record, which stays. The rows stay too, so that a file never resolves to a later row's values.
-- Locks: the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_forget_deleted_contacts() RETURNS void LANGUAGE sql AS $$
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

-- Purpose: Forgets the keys that a delta partner no longer holds, once the file that says so has expired: the removals
-- of a delivered file, and all rows of a failed one. No later delta replaces the earlier files, so a removed contact
-- also leaves their disclosure records. That releases its former identifiers. Call this after compaction.
-- Locks: the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_forget_removed_keys(destination uuid) RETURNS void LANGUAGE sql AS $$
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

-- Purpose: Stops authorizations during a freeze and after a restore. VOLATILE, so that it sees what was committed while
-- its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether all exports are frozen.
CREATE OR REPLACE FUNCTION exports_frozen() RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.holds h
                   WHERE h.cause IN ('Frozen', 'Rewound') AND h.ended_at IS NULL
                     AND (h.until IS NULL OR h.until > clock_timestamp()))
        -- `pg_restore --clean` replaces the tables without ending any session, so the check on connect cannot detect it.
        OR NOT EXISTS (SELECT FROM public.database_identity WHERE table_oid = 'public.export_jobs'::regclass::bigint);
END $$;

-- Purpose: Reads the history of one attempt. VOLATILE, so that it sees what was committed while its caller waited for a
-- lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: the attempt's events, in no particular order.
CREATE OR REPLACE FUNCTION exports_history(job uuid, attempt uuid) RETURNS SETOF export_attempt_events
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY SELECT * FROM public.export_attempt_events e WHERE e.job_id = job AND e.attempt_id = attempt;
END $$;

-- Purpose: Decides which holds apply to an export or, if `export` is NULL, to a whole destination. The planner inlines
-- this.
-- Locks: none.
-- Role: the caller's.
-- Returns: the open holds that apply.
CREATE OR REPLACE FUNCTION exports_holds_on(export uuid, terms integer, destination uuid, tenant uuid) RETURNS SETOF holds
LANGUAGE sql STABLE AS $$
    SELECT * FROM public.holds h
    WHERE h.ended_at IS NULL AND (h.until IS NULL OR h.until > clock_timestamp())
      AND (h.destination_id = destination
           OR h.tenant_id = tenant AND h.destination_id IS NULL AND h.job_id IS NULL
           OR h.job_id = export AND (h.version = terms OR h.cause = 'Delayed')
           OR h.destination_id IS NULL AND h.tenant_id IS NULL AND h.job_id IS NULL)
$$;

-- Purpose: Lists the fields by which a partner can find a person in the files of one contract version: the contact ID,
-- the delta key, email addresses and phone numbers, and, in files without the ID, the name and postal address.
-- Locks: none.
-- Role: the caller's.
-- Returns: the fields. A notice repeats whole cells, so the fields that are joined with these are included, with NULL
-- in is_postal.
CREATE OR REPLACE FUNCTION exports_identifying_fields(contract uuid) RETURNS TABLE (key text, array_index int, is_postal boolean)
LANGUAGE sql STABLE AS $$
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

-- Purpose: Checks an authorized file against the privacy requests once more before it is published (I11).
-- Locks: none.
-- Role: the caller's.
-- Returns: whether a request now excludes one of its contacts.
CREATE OR REPLACE FUNCTION exports_is_objected_to(tenant uuid, attempt uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.authorized_files f, public.exports_file_contacts(attempt, '{}', '') c
        WHERE f.attempt_id = attempt AND public.exports_contains_suppressed(tenant, f.revision, c.parts, c.members));
END $$;

-- Purpose: Tells the proof triggers which rows are new. A subtransaction has a later ID than its parent, and a visible
-- row whose transaction is still in progress must be our own.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether a visible row was written by the current transaction or one of its subtransactions.
CREATE OR REPLACE FUNCTION exports_is_own_xid(written_by xid) RETURNS boolean LANGUAGE plpgsql AS $$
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

-- Purpose: Recognizes a partner's rejection, which retention keeps.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the evidence is a negative acknowledgment.
CREATE OR REPLACE FUNCTION exports_is_rejection(evidence text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT public.exports_evidence(evidence) @> '{"kind": "acknowledged", "accepted": false}'
$$;

-- Purpose: Keeps ordinary evidence out of the index ix_x_attempt_events_late. Rebuild that index if the result changes.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the evidence is a step of the attempt or a positive acknowledgment.
CREATE OR REPLACE FUNCTION exports_is_routine_evidence(detail text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE COST 1000 AS $$
BEGIN
    RETURN public.exports_evidence(detail) @> ANY (ARRAY[
        '{"kind": "about_to_publish"}', '{"kind": "published"}', '{"kind": "not_published"}', '{"kind": "interrupted"}',
        '{"kind": "acknowledged", "accepted": true}']::jsonb[]);
END $$;

-- Purpose: Lets an export finish although its contacts keep changing.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether each of the three attempts before this one was refused only because values had changed.
CREATE OR REPLACE FUNCTION exports_is_starving(job uuid, attempt uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT count(*) = 3
        FROM (SELECT e.attempt_id FROM public.export_attempt_events e
              WHERE e.job_id = job AND e.kind = 'Claimed' AND e.attempt_id <> attempt ORDER BY e.id DESC LIMIT 3) earlier
        WHERE EXISTS (SELECT FROM public.exports_history(job, earlier.attempt_id)
                      WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'reason' = 'contact_changed'));
END $$;

-- Purpose: Keeps events that nobody receives from waking the notification job.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the tenant has an active subscription to this kind of event.
CREATE OR REPLACE FUNCTION exports_is_subscribed(tenant uuid, kind text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM public.subscriptions s WHERE s.tenant_id = tenant AND s.is_active AND s.kinds ? kind);
END $$;

-- Purpose: Finds the keys under which partners may have received these contacts.
-- Locks: none.
-- Role: the caller's.
-- Returns: the keys. A key is pending until a delta has certainly removed it or given it to another contact, unless the
-- contract has no removal rows.
CREATE OR REPLACE FUNCTION exports_keys_of_contacts(contact_ids bigint[])
RETURNS TABLE (destination_id uuid, file_id bigint, key_hash bigint, key text, is_pending boolean)
LANGUAGE sql STABLE AS $$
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

-- Purpose: Checks the lists that a build used, given as its statistics name them (I11). VOLATILE, so that it sees what
-- was committed while its caller waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether one of them has another version now or is gone.
CREATE OR REPLACE FUNCTION exports_lists_changed(used jsonb) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM jsonb_to_recordset(used) built (id uuid, version int)
        WHERE NOT EXISTS (SELECT FROM public.lists l WHERE l.id = built.id AND l.version = built.version));
END $$;

-- Purpose: Defines `contact_lookups.hashes`. A postal address is combined with the name by XOR, because it identifies
-- no one alone.
-- Locks: none.
-- Role: the caller's.
-- Returns: the hashes by which the contact can be looked up.
CREATE OR REPLACE FUNCTION exports_lookup_hashes(contact public.contacts) RETURNS bigint[] LANGUAGE sql IMMUTABLE AS $$
    SELECT contact.email_hashes || contact.phone_hashes || contact.former_email_hashes || contact.near_hashes
           || array_remove(ARRAY[contact.name_hash # contact.postal_hash, contact.full_name_hash # contact.address_hash], NULL)
$$;

-- Purpose: Keeps a removal pending until the partner can no longer reject the delta that carries it.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the file's contract allows rejections, and the file is neither acknowledged nor overdue.
CREATE OR REPLACE FUNCTION exports_may_be_rejected(delta_file bigint) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT c.may_reject
           AND j.delivery_authorized_at > now() - make_interval(hours => c.response_hours)
           AND NOT EXISTS (SELECT FROM public.exports_history(j.id, j.attempt_id)
                           WHERE kind = 'DeliveryEvidence' AND public.exports_evidence(detail) ->> 'kind' = 'acknowledged')
    FROM public.delta_files f JOIN public.export_jobs j ON j.id = f.job_id,
         public.exports_claimed_contract(j.id, j.attempt_id) c
    WHERE f.id = delta_file
$$;

-- Purpose: A delivery key keeps the name of its first authorization. Before that, a numbered name must be reserved
-- (I8).
-- Locks: the reserved name FOR NO KEY UPDATE.
-- Role: the caller's.
-- Returns: whether the attempt may be authorized under this name.
CREATE OR REPLACE FUNCTION exports_may_use_name(job uuid, attempt uuid, original uuid, final_name text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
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

-- Purpose: A download export discloses nothing until a download is recorded (I14). One that a rewind interrupted has no
-- stored file to show that, so it counts as received unless it has failed.
-- Locks: none.
-- Role: exports_api, exports_worker, exports_auditor, exports_owner (retention).
-- Returns: whether the export is a download whose file is known not to have left.
CREATE OR REPLACE FUNCTION exports_never_left(job export_jobs) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT EXISTS (SELECT FROM public.destinations d WHERE d.id = job.destination_id AND d.kind = 'download')
       AND (job.status = 'Failed' OR EXISTS (SELECT FROM public.stored_files f WHERE f.job_id = job.id))
       AND NOT EXISTS (SELECT FROM public.downloads r WHERE r.file_id = job.id)
$$;

-- Purpose: Finds the delta partners that must still remove one of these contacts.
-- Locks: none.
-- Role: the caller's.
-- Returns: their destination IDs.
CREATE OR REPLACE FUNCTION exports_pending_removals(contact_ids bigint[]) RETURNS SETOF uuid LANGUAGE sql STABLE AS $$
    SELECT DISTINCT destination_id FROM public.exports_keys_of_contacts(contact_ids) WHERE is_pending
$$;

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

-- Purpose: Makes the privacy job plan notices again, for the requests that are too recent to have kept their people out
-- of an export's file.
-- Locks: the privacy requests that it reopens.
-- Role: exports_owner (triggers).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_reopen_requests(job export_jobs) RETURNS void LANGUAGE sql AS $$
    UPDATE public.privacy_requests r SET process_at = clock_timestamp()
    WHERE r.tenant_id = job.tenant_id AND r.lifted_at IS NULL
      AND (r.created_at > job.created_at - interval '1 minute' OR r.id IN (
               SELECT request_id FROM public.privacy_links WHERE confirmed_at > job.created_at - interval '1 minute'))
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

-- Purpose: Looks up a delta key. OFFSET 0 makes this one index lookup per call, whatever the planner estimates for a
-- file that was just written.
-- Locks: none.
-- Role: the caller's.
-- Returns: the key's rows in the files of all destinations.
CREATE OR REPLACE FUNCTION exports_rows_of_key(wanted_hash bigint, wanted_key text)
RETURNS TABLE (row_id tid, file_id bigint, contact_id bigint, row_hash bigint) LANGUAGE sql STABLE AS $$
    SELECT ctid, file_id, contact_id, row_hash FROM public.delta_rows WHERE key_hash = wanted_hash AND key = wanted_key OFFSET 0
$$;

-- Purpose: Enforces a destination's concurrency limit. VOLATILE, so that it sees what was committed while its caller
-- waited for a lock.
-- Locks: none.
-- Role: the caller's.
-- Returns: the number of its Running and Delivering exports.
CREATE OR REPLACE FUNCTION exports_running_at(destination uuid) RETURNS bigint LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (SELECT count(*) FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering'));
END $$;

-- Purpose: Makes an attempt under a sequential contract run alone, even if a newer contract allows concurrency (I12).
-- Because it runs alone, checking any one running attempt is enough.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether such an attempt is running at the destination.
CREATE OR REPLACE FUNCTION exports_running_in_sequence(destination uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (SELECT (public.exports_claimed_contract(j.id, j.attempt_id)).is_sequential
            FROM public.export_jobs j
            WHERE j.destination_id = destination AND j.status IN ('Running', 'Delivering') LIMIT 1) IS TRUE;
END $$;

-- Purpose: A partner may have the file of a failed export, because a person can record that outcome against the
-- evidence, and evidence can arrive later. Disclosures, notices and retention follow these events, not the status (I14).
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the event proved the delivery, or says that the partner has all or part of the file.
CREATE OR REPLACE FUNCTION exports_shows_arrival(job export_jobs, event export_attempt_events) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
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

-- Purpose: Lists the contacts that no file may contain (I11, I15).
-- Locks: none.
-- Role: the caller's.
-- Returns: their IDs. A contact appears once for each request that leaves it out.
CREATE OR REPLACE FUNCTION exports_suppressed_contacts(tenant uuid) RETURNS SETOF bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT l.contact_id FROM public.privacy_requests r JOIN public.privacy_links l ON l.request_id = r.id
    WHERE r.tenant_id = tenant AND r.lifted_at IS NULL AND l.excluded_at IS NOT NULL;
END $$;

-- Purpose: Finds the former identifiers that no recorded file contains. A row applies to the files that were built after
-- its contact's previous row, up to its own last revision. Searching those files for each row would take rows × files,
-- so this replays each tenant's files and changes in order, and reads each bitmap once.
-- Locks: none.
-- Role: the caller's.
-- Returns: the keys of those rows. The files of `ignored_attempts` do not count.
CREATE OR REPLACE FUNCTION exports_unsent_identifiers(ignored_attempts uuid[])
RETURNS TABLE (contact_id bigint, last_revision bigint) LANGUAGE plpgsql STABLE AS $$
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

-- Purpose: Notifies the background jobs that the trigger's arguments name. A notification is only a hint; see
-- exports.background.jobs. The application's sessions get a notice instead, and notify after their commit; see
-- exports.database.notifier.
-- Locks: in other sessions, NOTIFY's lock on the whole server, until the commit is durable.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_wake() RETURNS trigger LANGUAGE plpgsql AS $$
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

-- Purpose: Writes a feed event in the same transaction as its change. The roles that cause events need no privilege on
-- the feed.
-- Locks: none.
-- Role: exports_owner (SECURITY DEFINER).
-- Returns: nothing.
CREATE OR REPLACE FUNCTION feed_events_write() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $$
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

-- Purpose: Starts a confirmed bulk action.
CREATE TRIGGER tg_bulk_actions_wake AFTER UPDATE OF confirmed_at, finished_at ON bulk_actions
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.run_bulk_actions');

-- Purpose: Starts a requested connection test.
CREATE TRIGGER tg_connection_tests_wake AFTER INSERT ON connection_tests
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');

-- Purpose: Publishes failed and waiting imports in the feed.
CREATE TRIGGER tg_contact_imports_feed AFTER UPDATE OF status ON contact_imports
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();

-- Purpose: Starts an import, or the sync that waited for it.
CREATE TRIGGER tg_contact_imports_wake AFTER INSERT OR UPDATE OF status ON contact_imports
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.run_imports', 'exports.schedule_imports');

-- Purpose: Logs the contacts that a statement changes.
CREATE TRIGGER tg_contacts_changes AFTER UPDATE ON contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION contacts_log_changes();

-- Purpose: Keeps the identifiers that a statement replaces.
CREATE TRIGGER tg_contacts_identifiers AFTER UPDATE ON contacts REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION contacts_keep_identifiers();

-- Purpose: Follows a contact whose addresses or name change.
CREATE TRIGGER tg_contacts_person BEFORE UPDATE ON contacts FOR EACH ROW
    WHEN (OLD.email_hashes <> NEW.email_hashes OR OLD.name_hash <> NEW.name_hash OR OLD.full_name_hash <> NEW.full_name_hash)
    EXECUTE FUNCTION contacts_follow_person();

-- Purpose: Deletes the stored files in the transaction that detects a rewind.
CREATE TRIGGER tg_database_rewinds_files AFTER INSERT ON database_rewinds
    FOR EACH ROW EXECUTE FUNCTION database_rewinds_delete_files();

-- Purpose: Starts the scan of the partners' folders after a rewind.
CREATE TRIGGER tg_database_rewinds_wake AFTER INSERT ON database_rewinds
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');

-- Purpose: Tells the import scheduler about a new or moved sync.
CREATE TRIGGER tg_database_syncs_wake AFTER INSERT OR UPDATE OF next_run_at ON database_syncs
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.schedule_imports');

-- Purpose: Publishes a proposed contract in the feed.
CREATE TRIGGER tg_destination_contracts_feed AFTER INSERT ON destination_contracts
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();

-- Purpose: Checks every change of the active contract.
CREATE TRIGGER tg_destinations_active BEFORE INSERT OR UPDATE ON destinations
    FOR EACH ROW EXECUTE FUNCTION destinations_active_contract();

-- Purpose: Acts on the archiving of a destination.
CREATE TRIGGER tg_destinations_archive AFTER UPDATE OF archived_at ON destinations
    FOR EACH ROW WHEN (NEW.archived_at IS DISTINCT FROM OLD.archived_at) EXECUTE FUNCTION destinations_archive();

-- Purpose: Wakes a destination's waiting exports on request, or when it is enabled.
CREATE TRIGGER tg_destinations_wake AFTER UPDATE OF wake_requested_at, is_enabled ON destinations
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.wake_held');

-- Purpose: Wakes the poller when a destination's next poll moves.
CREATE TRIGGER tg_destinations_wake_poll AFTER UPDATE OF polled_at ON destinations
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');

-- Purpose: Reopens privacy requests when a failed export turns out to have arrived.
CREATE TRIGGER tg_export_attempt_events_arrival AFTER INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_arrival();

-- Purpose: Checks every new event.
CREATE TRIGGER tg_export_attempt_events_kind BEFORE INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_kind();

-- Purpose: Reacts to a partner's rejection.
CREATE TRIGGER tg_export_attempt_events_rejection AFTER INSERT ON export_attempt_events
    FOR EACH ROW EXECUTE FUNCTION export_attempt_events_rejection();

-- Purpose: Checks every new export.
CREATE TRIGGER tg_export_jobs_creation BEFORE INSERT ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_creation();

-- Purpose: Checks a new export's records at commit, when all of them have been written.
CREATE CONSTRAINT TRIGGER tg_export_jobs_creation_proof AFTER INSERT ON export_jobs
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION export_jobs_creation_proof();

-- Purpose: Publishes an export's outcome in the feed.
CREATE TRIGGER tg_export_jobs_feed AFTER UPDATE OF status ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();

-- Purpose: Checks a transition's records at commit, because a cancellation records its request after it updates the
-- export. It lists only the columns whose changes need proof, so lease renewals do not fire it.
CREATE CONSTRAINT TRIGGER tg_export_jobs_proof AFTER UPDATE OF status, version, woken_at, stop_request_id ON export_jobs
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION export_jobs_proof();

-- Purpose: Reopens privacy requests when a failure is corrected.
CREATE TRIGGER tg_export_jobs_reopen_requests AFTER UPDATE OF failure_reason ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_reopen_requests();

-- Purpose: Checks every update of an export.
CREATE TRIGGER tg_export_jobs_transition BEFORE UPDATE ON export_jobs
    FOR EACH ROW EXECUTE FUNCTION export_jobs_transition();

-- Purpose: Starts the notifications for a new feed event.
CREATE TRIGGER tg_feed_events_wake AFTER INSERT ON feed_events
    FOR EACH ROW WHEN (exports_is_subscribed(NEW.tenant_id, NEW.kind)) EXECUTE FUNCTION exports_wake('exports.notify');

-- Purpose: Publishes automatic holds in the feed.
CREATE TRIGGER tg_holds_feed AFTER INSERT ON holds
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();

-- Purpose: Wakes the held exports when a hold begins, ends or changes its end.
CREATE TRIGGER tg_holds_wake AFTER INSERT OR UPDATE OF until, ended_at ON holds
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.wake_held');

-- Purpose: Wakes the dispatcher for a new wake-up message.
CREATE TRIGGER tg_outbox_wake AFTER INSERT ON outbox
    FOR EACH ROW EXECUTE FUNCTION exports_wake('outbox');

-- Purpose: Schedules a notice to a partner.
CREATE TRIGGER tg_privacy_notices_wake AFTER INSERT OR UPDATE OF due_at ON privacy_notices
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.process_privacy');

-- Purpose: Starts the processing of a new or reopened privacy request.
CREATE TRIGGER tg_privacy_requests_wake AFTER INSERT OR UPDATE OF process_at ON privacy_requests
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.process_privacy');

-- Purpose: Schedules the retry of a refused notification.
CREATE TRIGGER tg_refused_events_wake AFTER INSERT OR UPDATE OF due_at ON refused_events
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.notify');

-- Purpose: Starts a repeated scan of a partner's folder.
CREATE TRIGGER tg_rewind_scans_wake AFTER UPDATE OF started_at ON rewind_scans
    FOR EACH ROW EXECUTE FUNCTION exports_wake('reconciliation.poll_partners');

-- Purpose: Publishes scheduled runs that did not start in the feed.
CREATE TRIGGER tg_schedule_runs_feed AFTER INSERT ON schedule_runs
    FOR EACH ROW EXECUTE FUNCTION feed_events_write();

-- Purpose: Tells the scheduler about a new or moved run.
CREATE TRIGGER tg_schedules_wake AFTER INSERT OR UPDATE OF next_run_at ON schedules
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.start_scheduled');

-- Purpose: Resumes a subscription's notifications.
CREATE TRIGGER tg_subscriptions_wake AFTER UPDATE OF is_active, due_at ON subscriptions
    FOR EACH ROW EXECUTE FUNCTION exports_wake('exports.notify');
