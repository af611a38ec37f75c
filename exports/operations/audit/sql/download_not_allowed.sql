-- Invariant: I11
-- Violation: a file was downloaded by someone other than its user or an address that had entered a code, or after it
-- had expired (allowing a minute for the download's statement).
SELECT j.id, 'was downloaded by ' || d.downloaded_by || ' at ' || d.recorded_at
FROM downloads d JOIN stored_files f ON f.job_id = d.file_id JOIN export_jobs j ON j.id = d.file_id
JOIN destinations partner ON partner.id = j.destination_id
WHERE CASE WHEN exports_has_trait(partner.kind, 'is_collected') AND NOT d.is_presumed
           THEN NOT EXISTS (SELECT FROM links l JOIN link_codes c ON c.link_id = l.id
                            WHERE l.job_id = j.id AND 'collector:' || l.address = d.downloaded_by
                              AND c.used_at < d.recorded_at)
           ELSE d.downloaded_by <> j.created_by END
   OR NOT d.is_presumed AND d.recorded_at > f.expires_at + interval '1 minute';
