"""Guards whose absence changes nothing that could be noticed: something else stands behind each of them."""

_ONE_ATTEMPT = "an attempt's id is minted once, and the condition on it finds the one export that ever had it"
_LOCKED = "the row is held by then, and whoever holds it has looked at its last version"
_TURN = "says whose turn it is, not what may be taken; queue/test_fair_dispatch.py shows it with many tenants"
_PEOPLE = "concerns the contacts in a file; the tests in tests/integration/privacy fail without it"
_JUDGED = "the row is the one that was judged, and the same statement answers with one word only"

_REASONS: dict[str, dict[str, str]] = {
    "authorize_delivery": {
        "id = %(job_id)s::uuid": _JUDGED,
        "o.tenant_id = locked.tenant_id": "a foreign key lets a replacement name only an original of its own tenant",
        "o.id = locked.replaces_job_id": _JUDGED,
        "exports_contains_suppressed(tenant_id, %(revision)s::bigint, %(parts)s::int[], %(members)s::bytea)": _PEOPLE,
        "its row in exported_contacts": _PEOPLE,
    },
    "cancel_queued": {
        "tenant_id = %(tenant_id)s::uuid": "the locking read has asked for the tenant's own",
        "status || '' = 'Queued'": _LOCKED,
    },
    "change_terms": {
        "FOR NO KEY UPDATE": "the update waits for the row itself, and an edit it waits for has changed the version",
    },
    "create_replacement": {
        "replaces_job_id IS NULL": "fk_export_jobs_replaces refuses the replacement of a replacement",
        "status || '' = 'Failed'": "ck_export_jobs_failure lets no other status have a reason",
    },
    "exhaust": {
        "j.id = before.id": _ONE_ATTEMPT,
        "e.kind = 'RequeuedByRecovery'": "no other event has that word for its detail",
    },
    "finish_delivery": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "finish_failed": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "finish_stopped": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "mark_published": {"published_at IS NULL": _LOCKED},
    "renew_lease": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "request_stop": {
        "tenant_id = %(tenant_id)s::uuid": "the locking read has asked for the tenant's own",
        "status || '' = 'Running'": _LOCKED,
        "stop_request_id IS NULL": _LOCKED,
    },
    "requeue": {
        "j.id = before.id": _ONE_ATTEMPT,
        "e.kind = 'RequeuedByRecovery'": "no other event has that word for its detail",
    },
    "return_lease": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "stop_expired": {
        "id = %(job_id)s::uuid": _ONE_ATTEMPT,
        "status || '' = 'Running'": "with a stop request and a lease a row can only be Running",
    },
    "sweep": {"j.status || '' = 'Queued'": _LOCKED},
    "take_outbox": {
        "published_at IS NULL": _TURN,
        "tenant_id > %(after_tenant)s::uuid": _TURN,
        "published_at IS NULL (2)": _TURN,
        "tenant_id IS NOT NULL": _TURN,
        "published_at IS NULL (3)": _TURN,
        "tenant_id > turn.tenant_id": _TURN,
        "published_at IS NULL (4)": _TURN,
        "turn.place < %(batch)s::int": _TURN,
        "following.tenant_id <> first_tenant.tenant_id": _TURN,
        "tenant_id = turn.tenant_id": _TURN,
    },
    "wake_waiting": {"j.status || '' = 'Queued'": _LOCKED},
}
EQUIVALENT = {
    f"{statement} without {guard}": reason
    for statement, reasons in _REASONS.items()
    for guard, reason in reasons.items()
}
"""The mutant, and what stands behind the guard."""
