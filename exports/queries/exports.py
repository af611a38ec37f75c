"""Finding exports: one by its id, what a pasted text means, or all that a person or client may see."""

import logging
import re
import uuid
from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django.db.models import BooleanField, F, Func, IntegerField, QuerySet, Value
from structlog.contextvars import bind_contextvars

from exports.access import TenantScope
from exports.models import CancellationRequest, CreationRequest, Delivery, Destination, ExportJob, OutboxMessage, Tenant
from exports.queries.keyset import Keyset
from exports.states import Status

NEWEST_FIRST = Keyset(("created_at", "id"))
"""The order of every list of exports; one index by tenant and one over all carry it."""
MAX_MATCHES = 100
"""Exports that one pasted text may mean: a key belongs to one original a tenant and its few replacements."""

access_log = logging.getLogger("exports.access")

_UUID = re.compile(r"[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}", re.IGNORECASE)
_FINAL_NAME = re.compile(r"(?:.*/)?(?:contacts-)?(?P<key>[A-Za-z0-9-]{1,200})(?:\.[A-Za-z0-9.]{1,20})?", re.IGNORECASE)


def as_uuid(text: str) -> UUID | None:
    """Read an id from a URL or a form; None when it is none, so that it looks like any unknown id."""
    return uuid.UUID(text) if _UUID.fullmatch(text) else None


def any_of(column: str, ids: Iterable[UUID]) -> Func:
    """Return the condition that a column is one of these ids, all sent as one value.

    `column__in` sends each as a value of its own, which for thousands costs more than the server's answer.
    """
    condition = "%(expressions)s)"
    return Func(F(column), Value(list(ids)), template=condition, arg_joiner=" = ANY(", output_field=BooleanField())


def visible_exports(scope: TenantScope) -> QuerySet[Any]:
    """Return every export in scope, with the names that pages and payloads show."""
    return scope.narrow(ExportJob.objects.select_related("tenant", "destination"))


def find_export(scope: TenantScope, job_id: UUID | None, *, actor: str) -> ExportJob | None:
    """Return one export in scope, or None: nobody's and somebody else's alike.

    Read by id alone and judged afterwards, so that both cases cost the same one row; the access log knows
    which it was, the asker never does (SECURITY: another tenant's data).
    """
    rows = ExportJob.objects.select_related("tenant", "destination").filter(id=job_id)
    job: ExportJob | None = rows.first() if job_id else None
    if job is not None and scope.covers(job.tenant_id):
        # Every later line of the request that asked carries them.
        bind_contextvars(job_id=str(job.id), tenant_id=str(job.tenant_id))
        return job
    why = "missing" if job is None else "foreign"
    access_log.warning("export_not_accessible", extra={"actor": actor, "asked_for": str(job_id), "why": why})
    return None


def search_exports(rows: QuerySet[Any], text: str, scope: TenantScope) -> QuerySet[Any]:
    """Filter by an ID, delivery key or file name (including replacements), or else by part of a partner's name."""
    ids = _find_originals(_keys_in(text), scope) | _find_by_dated_name(text.strip().rpartition("/")[2], scope)
    found = _UUID.search(text)
    if found:
        ids |= _find_by_id(uuid.UUID(found.group()), scope)
    if not ids:
        partners = scope.narrow(Destination.objects.filter(name__icontains=text.strip()))
        return rows.filter(destination_id__in=list(partners.values_list("id", flat=True)))
    return rows.filter(id__in=ids | _find_replacements(ids))


def filter_by_delivery_key(rows: QuerySet[Any], key: str, scope: TenantScope) -> QuerySet[Any]:
    """Keep the exports of one delivery key: each tenant's original, which its index knows, and its replacements."""
    ids = _find_originals({key}, scope)
    return rows.filter(id__in=ids | _find_replacements(ids))


def sort_by_urgency(rows: QuerySet[Any], most: int) -> list[tuple[UUID, UUID]]:
    """Return ids and tenants of up to `most` exports: those being prepared, those that wait longest, then the rest.

    One statement, whose parts are each read in their order from an index: an export that starts meanwhile is in one.
    """
    parts = (
        rows.filter(status=Status.RUNNING).order_by("created_at", "id"),
        rows.filter(status=Status.QUEUED).order_by("created_at", "id"),
        rows.exclude(status__in=(Status.RUNNING, Status.QUEUED)).order_by(*NEWEST_FIRST.ordering()),
    )
    ranked = [
        part.annotate(rank=Value(rank, IntegerField())).values_list("rank", "created_at", "id", "tenant_id")[:most]
        for rank, part in enumerate(parts)
    ]
    return [(job_id, tenant_id) for _, _, job_id, tenant_id in sorted(ranked[0].union(*ranked[1:], all=True))[:most]]


def match_creators(name: str) -> list[str]:
    """Return who is meant by a name as people type it, of those who have created anything.

    Mostly that is one, and one creator's exports are read in their order from an index, which several are not.
    """
    first, *others = (
        ExportJob.objects.filter(created_by=each)
        .order_by("-created_at", "-id")
        .values_list("created_by", flat=True)[:1]
        for each in (name, f"user:{name}", f"client:{name}")
    )
    return list(first.union(*others, all=True))


def _keys_in(text: str) -> set[str]:
    """Return the delivery keys that a text may name. Ours are in small letters; whoever reads one out may not be."""
    named = _FINAL_NAME.fullmatch(text.strip())
    pasted = _UUID.search(text)
    keys = {match.group(group) for match, group in ((named, "key"), (pasted, 0)) if match}
    return keys | {key.lower() for key in keys}


def _find_originals(keys: set[str], scope: TenantScope) -> set[UUID]:
    rows = _with_tenant(Delivery.objects.filter(delivery_key__in=sorted(keys)), scope)
    return set(rows.values_list("original_job_id", flat=True)[:MAX_MATCHES])


def _find_by_dated_name(name: str, scope: TenantScope) -> set[UUID]:
    """Return the exports whose file has this name, of those without the delivery key in it: an index has only them."""
    has_no_key = Func(
        *("delivery_key", "expected_file_name"),
        template="position(%(expressions)s) = 0",
        arg_joiner=" IN ",
        output_field=BooleanField(),
    )
    rows = scope.narrow(ExportJob.objects.filter(has_no_key, expected_file_name=name))
    return set(rows.values_list("id", flat=True)[:MAX_MATCHES])


def _find_replacements(ids: set[UUID]) -> set[UUID]:
    return set(ExportJob.objects.filter(replaces_job_id__in=ids).values_list("id", flat=True)[:MAX_MATCHES])


def _find_by_id(pasted: UUID, scope: TenantScope) -> set[UUID]:
    """Return the exports that an id names: their own, a cancellation's, a wake-up's or a web request's."""
    rows: tuple[QuerySet[Any], ...] = (
        CreationRequest.objects.filter(web_request_id=str(pasted)),
        _with_tenant(CancellationRequest.objects.filter(id=pasted), scope),
        OutboxMessage.objects.filter(message_id=pasted),
    )
    return {pasted, *(job_id for each in rows for job_id in each.values_list("job_id", flat=True)[:MAX_MATCHES])}


def _with_tenant(rows: QuerySet[Any], scope: TenantScope) -> QuerySet[Any]:
    """Name the tenants even where all are meant: the primary keys of these tables begin with theirs."""
    if scope.tenant_ids is None:
        return rows.filter(tenant_id__in=Tenant.objects.values("id"))
    return scope.narrow(rows)
