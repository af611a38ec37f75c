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
