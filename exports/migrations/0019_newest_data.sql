-- Otherwise, the pending checks of foreign keys would keep the old columns from being dropped.
SET CONSTRAINTS ALL IMMEDIATE;

-- No earlier write is in the log. A file whose age was questioned must be questioned again when it is fetched again.
UPDATE contact_stores s
SET logged_since = (
    SELECT max(least(coalesce(i.as_of, i.created_at), i.finished_at)
               + CASE WHEN i.status = 'Completed' THEN interval '0' ELSE interval '1 microsecond' END)
    FROM contact_imports i
    WHERE i.tenant_id = s.tenant_id AND i.target = 'contacts' AND i.source <> 'field'
      AND (i.status = 'Completed'
           OR (i.holds_exports AND i.file_version <> '' AND i.risks::text LIKE '%could undo later changes%')));

-- A change that followed the last import came through the REST API, and counts from its own time.
UPDATE contact_stores s
SET logged_since = greatest(s.logged_since, changed.at)
FROM (SELECT tenant_id, max(updated_at) AS at FROM contacts GROUP BY tenant_id) changed
WHERE changed.tenant_id = s.tenant_id
  AND NOT EXISTS (SELECT FROM contact_imports i
                  WHERE i.tenant_id = s.tenant_id AND i.target = 'contacts' AND i.status = 'Completed'
                    AND i.finished_at >= changed.at);

UPDATE database_syncs s
SET listed_at = (SELECT max(i.started_at) FROM contact_imports i WHERE i.sync_id = s.id AND i.file_version <> '')
WHERE s.listed_at IS NULL;

-- A failed run that no later one has made up for may have missed a file. Release 1.2 calls an unknown file '/'.
UPDATE contact_imports i SET file_name = '/'
WHERE i.status = 'Failed' AND i.holds_exports AND i.file_name = '' AND i.mode = 'merge'
  AND EXISTS (SELECT FROM contact_imports later
              WHERE later.sync_id = i.sync_id AND later.created_at > i.created_at
                AND (later.file_version <> '' OR later.status = 'Unchanged'));

-- Over HTTPS, a version is only a digest. Earlier content that has come back since the last import is a new version.
UPDATE contact_imports i SET file_version = i.file_version || ' ' || last.id
FROM (SELECT DISTINCT ON (sync_id) id, sync_id, file_version, created_at FROM contact_imports
      WHERE status = 'Completed' ORDER BY sync_id, created_at DESC) last
WHERE i.sync_id = last.sync_id AND i.created_at > last.created_at
  AND i.file_version = i.request_digest AND i.file_version NOT IN ('', last.file_version);

-- Each version that a run has chosen. One that was only cancelled gets its row from the next listing.
INSERT INTO sync_files (sync_id, name, version, digest, state, data_time, time_source, listed_at, is_listed, due_at)
SELECT sync_id, nullif(file_name, '/'), file_version, max(request_digest),
       CASE WHEN bool_or(status = 'Completed') THEN 'imported'
            WHEN bool_or(status = 'Unchanged') AND bool_or(is_dismissed AND status <> 'Unchanged') THEN 'skipped'
            WHEN bool_or(status = 'Unchanged') THEN 'superseded'
            WHEN bool_or(status = 'Waiting') THEN 'waiting'
            WHEN bool_or(finished_at IS NULL) THEN 'pending'
            WHEN bool_and(is_dismissed) OR bool_or(status = 'Canceled') THEN 'skipped'
            WHEN file_version = '' THEN 'lost'
            ELSE 'failed' END,
       min(coalesce(as_of, created_at)), 'upgrade', min(created_at), false, min(due_at)
FROM contact_imports
WHERE sync_id IS NOT NULL AND file_name <> '' AND (status <> 'Canceled' OR is_dismissed)
GROUP BY sync_id, file_name, file_version
ORDER BY max(created_at);

UPDATE contact_imports i SET file_id = f.id
FROM sync_files f
WHERE (f.sync_id, coalesce(f.name, '/'), f.version) = (i.sync_id, i.file_name, i.file_version);

-- Of the files that no run has reached, only the names are known. The next listing replaces them, or finds them lost.
-- A run from before the last listing may have had another file of the same name.
INSERT INTO sync_files (sync_id, name, version, digest, state, data_time, time_source, listed_at, is_listed, due_at)
SELECT s.id, pending.name, '', '', 'pending', s.listed_at, 'fetch', s.listed_at, false, s.listed_at
FROM database_syncs s, jsonb_array_elements_text(s.pending_files) pending (name)
WHERE NOT EXISTS (SELECT FROM contact_imports i
                  WHERE (i.sync_id, i.file_name) = (s.id, pending.name) AND i.file_id IS NOT NULL
                    AND i.file_version <> '' AND (i.finished_at IS NULL OR i.finished_at >= s.listed_at));

UPDATE sync_files SET is_listed = true
WHERE id IN (SELECT max(id) FROM sync_files WHERE name IS NOT NULL GROUP BY sync_id, name) AND state <> 'lost';
