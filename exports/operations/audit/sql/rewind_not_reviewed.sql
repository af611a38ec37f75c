-- Invariant: I8
-- Violation: the database was restored or failed over, so its history may be incomplete, and the review is not finished.
SELECT 'database', 'may have lost changes between ' || r.lost_from || ' and ' || r.detected_at
FROM database_rewinds r JOIN holds h ON h.id = r.hold_id
WHERE h.ended_at IS NULL
UNION ALL
SELECT 'database', 'was restored or promoted after ' || known.checked_at || ', and no process has checked it yet'
FROM database_identity known, exports_current_identity() actual
WHERE (known.system_identifier, known.timeline, known.table_oid)
      <> (actual.system_identifier, actual.timeline, actual.table_oid);
