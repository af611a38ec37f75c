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
