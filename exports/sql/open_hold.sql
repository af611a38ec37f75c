-- Transition: none; opens an automatic hold on a destination (I5).
-- Guard: if the destination has an open hold with this cause, that hold is extended instead.
-- Locks: the open hold's row, if one exists.
-- Role: exports_worker, exports_acknowledger
-- Returns: one row: the hold's ID.
INSERT INTO holds (id, tenant_id, destination_id, cause, reason, created_by, created_at, until, has_new_host_key,
                   is_outage)
SELECT gen_random_uuid(), tenant_id, id, %(cause)s::text, %(reason)s::text, %(created_by)s::text, clock_timestamp(),
       clock_timestamp() + make_interval(secs => %(for_seconds)s::float8), %(has_new_identity)s::boolean,
       %(is_outage)s::boolean
FROM destinations WHERE id = %(destination_id)s::uuid
ON CONFLICT (destination_id, cause) WHERE ended_at IS NULL AND cause IN ('Full', 'Refused', 'Unreachable')
DO UPDATE SET until = greatest(holds.until, excluded.until), reason = excluded.reason,
              has_new_host_key = excluded.has_new_host_key, is_outage = excluded.is_outage
RETURNING id;
