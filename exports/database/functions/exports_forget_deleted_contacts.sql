-- Purpose: Clears the former identifiers of deleted contacts that only lapsed files contain. A file lapses when it has
-- expired and so has a narrowed export or a download of its partner that is no older. No full file may ever replace
-- its disclosure record, which stays. The rows stay too, so that a file never resolves to a later row's values.
-- Locks: the rows that it changes.
-- Role: the caller's.
-- Returns: nothing.
CREATE OR REPLACE FUNCTION exports_forget_deleted_contacts() RETURNS void LANGUAGE sql AS $$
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
