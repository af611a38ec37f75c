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
