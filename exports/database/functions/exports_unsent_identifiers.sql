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
