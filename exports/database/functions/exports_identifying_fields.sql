-- Purpose: Lists the fields by which a partner can find a person in the files of one contract version: the contact ID,
-- the delta key, email addresses and phone numbers, and, in files without the ID, the name and postal address.
-- Locks: none.
-- Role: the caller's.
-- Returns: the fields. A notice repeats whole cells, so the fields that are joined with these are included, with NULL
-- in is_postal.
CREATE OR REPLACE FUNCTION exports_identifying_fields(contract uuid) RETURNS TABLE (key text, array_index int, is_postal boolean)
LANGUAGE sql STABLE AS $$
    WITH sent AS (
        SELECT col.number, part.key, f.position, f.role,
               (part.key = 'external_id' OR f.type IN ('email', 'phone') OR part.key = c.key_field) IS TRUE AS is_direct
        FROM public.destination_contracts c
        JOIN public.destinations d ON d.id = c.destination_id
        CROSS JOIN jsonb_array_elements(c.cell_fields) WITH ORDINALITY col (fields, number)
        CROSS JOIN jsonb_array_elements_text(col.fields) part (key)
        LEFT JOIN public.contact_fields f ON f.tenant_id = d.tenant_id AND f.key = part.key
        WHERE c.id = contract),
    identifying AS (
        SELECT * FROM sent
        WHERE is_direct
           OR role IN ('given_name', 'family_name', 'full_name', 'street', 'house_number', 'address_line_2', 'address_line_3',
                       'postal_code', 'city')
              AND NOT EXISTS (SELECT FROM sent WHERE key = 'external_id'))
    SELECT s.key, s.position, NOT bool_or(i.is_direct)
    FROM sent s LEFT JOIN identifying i ON i.key = s.key
    WHERE s.number IN (SELECT number FROM identifying)
    GROUP BY 1, 2
$$;
