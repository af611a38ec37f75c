-- Purpose: Recognizes a partner's rejection, which retention keeps.
-- Locks: none.
-- Role: the caller's.
-- Returns: whether the evidence is a negative acknowledgment.
CREATE OR REPLACE FUNCTION exports_is_rejection(evidence text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT public.exports_evidence(evidence) @> '{"kind": "acknowledged", "accepted": false}'
$$;
