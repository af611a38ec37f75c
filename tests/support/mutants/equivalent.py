"""The SQL mutants that the interleaving tests are not required to detect.

A mutant is an SQL statement with one safety check removed. For each mutant listed here, the removed
check is either redundant or covered by another test.
"""

_ONE_ATTEMPT = "attempt IDs are unique, so the condition on the attempt already identifies the export"
_LOCKED = "the condition was already checked under the row lock"
_FAIRNESS = "affects only fairness between tenants, which queue/test_fair_dispatch.py covers"
_VALUES = "creation requests never change, so there is no race; selections/test_columns.py fails without it"
_EVALUATED = "only the evaluated row is updated, and the statement returns a single result code"

_REASONS: dict[str, dict[str, str]] = {
    "authorize_delivery": {
        "id = %(job_id)s::uuid": _EVALUATED,
        "o.tenant_id = locked.tenant_id": "a foreign key lets a replacement name only an original of its own tenant",
        "o.id = locked.replaces_job_id": _EVALUATED,
    },
    "cancel_queued": {
        "tenant_id = %(tenant_id)s::uuid": "the locking read has already checked the tenant",
        "status || '' = 'Queued'": _LOCKED,
    },
    "change_terms": {
        "FOR NO KEY UPDATE": "the update waits for the row itself, and an edit it waits for has changed the version",
        "NOT EXISTS (SELECT FROM creation_requests c WHERE c.job_id = before.id AND c.column_values <> '{}')": _VALUES,
        "c.job_id = before.id": _VALUES,
        "c.column_values <> '{}'": _VALUES,
    },
    "create_replacement": {
        "replaces_job_id IS NULL": "fk_export_jobs_replaces refuses the replacement of a replacement",
        "status || '' = 'Failed'": "ck_export_jobs_failure lets no other status have a reason",
    },
    "exhaust": {
        "j.id = before.id": _ONE_ATTEMPT,
        "e.kind = 'RequeuedByRecovery'": "no other event kind has this detail",
    },
    "finish_delivery": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "finish_failed": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "finish_stopped": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "mark_published": {"published_at IS NULL": _LOCKED},
    "renew_lease": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "request_stop": {
        "tenant_id = %(tenant_id)s::uuid": "the locking read has already checked the tenant",
        "status || '' = 'Running'": _LOCKED,
        "stop_request_id IS NULL": _LOCKED,
    },
    "requeue": {
        "j.id = before.id": _ONE_ATTEMPT,
        "e.kind = 'RequeuedByRecovery'": "no other event kind has this detail",
    },
    "return_lease": {"id = %(job_id)s::uuid": _ONE_ATTEMPT},
    "stop_expired": {
        "id = %(job_id)s::uuid": _ONE_ATTEMPT,
        "status || '' = 'Running'": "with a stop request and a lease a row can only be Running",
    },
    "sweep": {"j.status || '' = 'Queued'": _LOCKED},
    "take_outbox": {
        "published_at IS NULL": _FAIRNESS,
        "tenant_id > %(after_tenant)s::uuid": _FAIRNESS,
        "published_at IS NULL (2)": _FAIRNESS,
        "tenant_id IS NOT NULL": _FAIRNESS,
        "published_at IS NULL (3)": _FAIRNESS,
        "tenant_id > turn.tenant_id": _FAIRNESS,
        "published_at IS NULL (4)": _FAIRNESS,
        "turn.ordinal < %(batch)s::int": _FAIRNESS,
        "following.tenant_id <> first_tenant.tenant_id": _FAIRNESS,
        "tenant_id = turn.tenant_id": _FAIRNESS,
        "published_at IS NULL (5)": _FAIRNESS,
        "destination_id > (%(after_destinations)s::jsonb ->> turn.tenant_id::text)::uuid": _FAIRNESS,
        "published_at IS NULL (6)": _FAIRNESS,
        "tenant_id = turn.tenant_id (2)": _FAIRNESS,
        "published_at IS NULL (7)": _FAIRNESS,
        "tenant_id = p.tenant_id": _FAIRNESS,
        "destination_id > p.destination_id": _FAIRNESS,
        "p.place < p.tenant_share": _FAIRNESS,
        "tenant_id = partner.tenant_id": _FAIRNESS,
        "destination_id = partner.destination_id": _FAIRNESS,
    },
    "wake_waiting": {"j.status || '' = 'Queued'": _LOCKED},
}
EQUIVALENT = {
    f"{statement} without {guard}": reason
    for statement, reasons in _REASONS.items()
    for guard, reason in reasons.items()
}
"""The SQL mutants that the interleaving tests are not required to detect.

Each entry maps a mutant's name to the reason for the exemption.
"""
