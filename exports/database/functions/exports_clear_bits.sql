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
