"""Queries for finding exports within a tenant scope."""

import logging
import re
from collections.abc import Iterable
from datetime import timedelta
from typing import Any
from uuid import UUID

from django.db.models import BooleanField, Exists, F, Func, IntegerField, OuterRef, Q, QuerySet, Value, Window
from django.db.models.functions import Greatest, Lower, RowNumber
from django.utils import timezone
from structlog.contextvars import bind_contextvars

from exports.access import TenantScope
from exports.models import CancellationRequest, CreationRequest, Delivery, Destination, ExportJob, OutboxMessage, Tenant
from exports.queries.evidence_text import SHOWN_KEY_LENGTH
from exports.queries.keyset import Keyset
from exports.states import UNFINISHED, FailureReason, Status

NEWEST_FIRST = Keyset(("created_at", "id"))
"""The sort order of export lists. A database index supports this order."""
MAX_MATCHES = 100
"""The row limit for each query that looks up exports by ID, delivery key or file name."""
MAX_NAME_MATCHES = 5_000
"""How many of the newest exports a search by name finds. A nightly schedule takes 13 years to create them."""
MIN_PREFIX_LENGTH = 3

IS_NOT_NEEDED = Q(
    Exists(ExportJob.objects.filter(id=OuterRef("replaces_job_id"), status=Status.COMPLETED)),
    status=Status.FAILED,
    failure_reason=FailureReason.ORIGINAL_DELIVERED,
)
"""A replacement that sent nothing, because its original is delivered. The console does not count it as failed."""

access_log = logging.getLogger("exports.access")

_UUID = re.compile(r"[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}", re.IGNORECASE)
_FINAL_NAME = re.compile(r"(?:.*/)?(?:contacts-)?(?P<key>[A-Za-z0-9-]{1,200})(?:\.[A-Za-z0-9.]{1,20})?", re.IGNORECASE)
_SHORT_KEY = re.compile(rf"(?P<start>[0-9a-f]{{{SHOWN_KEY_LENGTH}}})(?:…|\.\.\.|$)")
"""The start of a delivery key as `shorten_key()` prints it, or as someone types that."""


def as_uuid(text: str) -> UUID | None:
    """Parse a UUID, or return None so that a malformed ID is treated like an unknown ID."""
    return UUID(text) if _UUID.fullmatch(text) else None


def any_of(column: str, ids: Iterable[UUID] | Iterable[int]) -> Func:
    """Return the condition `column = ANY(ids)`, which Django compiles much faster than `__in` for long lists."""
    # The joiner opens the parenthesis, and the template closes it.
    return Func(
        F(column),
        Value(list(ids)),
        arg_joiner=" = ANY(",
        template="%(expressions)s)",
        output_field=BooleanField(),
    )


def visible_exports(scope: TenantScope) -> QuerySet[ExportJob]:
    return scope.narrow(ExportJob.objects.select_related("tenant", "destination"))


def match_sent_in_last_day(scope: TenantScope) -> Q:
    """Return the condition for the exports whose sending began in the last 24 hours, whenever they were requested."""
    partners = scope.narrow(Destination.objects.all())  # The index on that time begins with the partner.
    return Q(destination__in=partners, delivery_authorized_at__gte=timezone.now() - timedelta(days=1))


def has_unfinished_exports(scope: TenantScope) -> bool:
    return scope.narrow(ExportJob.objects.filter(status__in=UNFINISHED)).exists()


def find_export(scope: TenantScope, job_id: UUID | None, *, actor: str) -> ExportJob | None:
    """Return an export, or None if it does not exist or belongs to a tenant outside `scope`.

    The same query runs whether or not the ID exists, so timing does not reveal another tenant's export.
    Only the access log records why None was returned. The log entry includes `actor`.
    """
    rows = ExportJob.objects.select_related("tenant", "destination")
    job = rows.filter(id=job_id).first() if job_id else None
    if job is not None and scope.covers(job.tenant_id):
        # Add both IDs to the remaining log lines of this request.
        bind_contextvars(job_id=str(job.id), tenant_id=str(job.tenant_id))
        return job
    reason = "missing" if job is None else "other_tenant"
    access_log.warning("export_not_accessible", extra={"actor": actor, "requested_id": str(job_id), "reason": reason})
    return None


def search_exports(rows: QuerySet[ExportJob], text: str, scope: TenantScope) -> QuerySet[ExportJob]:
    """Filter exports by a search term.

    Return the exports whose ID, delivery key or file name matches, along with their replacements. If
    there are none, search by the names of exports and partners, and by the start of file names and keys, instead.
    """
    text = text.strip()
    # People paste whole paths from the partner's server.
    file_name = text.split("/")[-1].lower()
    files = scope.narrow(ExportJob.objects.alias(file=Lower("expected_file_name"))).values_list("id", flat=True)

    ids = _find_originals(Q(delivery_key__in=sorted(_extract_keys(text))), scope)
    ids.update(files.filter(file=file_name)[:MAX_MATCHES])
    if searched_id := _UUID.search(text):
        ids |= _find_by_id(UUID(searched_id.group()), scope)
    if ids:
        return rows.filter(id__in=ids | _find_replacements(ids))

    ids = find_by_name(text, scope)
    if len(file_name) >= MIN_PREFIX_LENGTH:
        ids.update(files.filter(file__startswith=file_name).order_by("-created_at")[:MAX_NAME_MATCHES])
    if short_key := _SHORT_KEY.search(file_name):
        originals = _find_originals(_match_start_of_key(short_key["start"]), scope)
        ids |= originals | _find_replacements(originals)

    partners = scope.narrow(Destination.objects.filter(name__icontains=text))
    condition = Q(destination_id__in=list(partners.values_list("id", flat=True)))
    if ids:
        condition |= Q(any_of("id", ids))
    return rows.filter(condition)


def filter_by_delivery_key(rows: QuerySet[ExportJob], key: str, scope: TenantScope) -> QuerySet[ExportJob]:
    ids = _find_originals(Q(delivery_key=key), scope)
    return rows.filter(id__in=ids | _find_replacements(ids))


def order_by_turn(rows: QuerySet[ExportJob]) -> QuerySet[ExportJob]:
    """Put first the oldest export of each partner and status, then the second oldest, and so on.

    A limit on the result then cannot be used up by one partner's incident.
    """
    turn = Window(RowNumber(), partition_by=("destination_id", "status"), order_by=("created_at", "id"))
    return rows.order_by(turn, "created_at", "id")


def sort_by_urgency(rows: QuerySet[ExportJob], limit: int) -> list[UUID]:
    """Return the IDs of up to `limit` exports. Running exports come first, then queued exports, then the rest.

    One SQL statement reads all three groups. An export therefore appears exactly once, even if a worker starts it
    during the query.
    """
    parts = (
        rows.filter(status=Status.RUNNING).order_by("created_at", "id"),
        rows.filter(status=Status.QUEUED).order_by("created_at", "id"),
        rows.exclude(status__in=(Status.RUNNING, Status.QUEUED)).order_by(*NEWEST_FIRST.ordering()),
    )
    running, queued, others = (
        part.annotate(rank=Value(rank, IntegerField())).values_list("rank", "created_at", "id")[:limit]
        for rank, part in enumerate(parts)
    )
    ranked = sorted(running.union(queued, others, all=True))
    return [job_id for _rank, _created_at, job_id in ranked[:limit]]


def _extract_keys(text: str) -> set[str]:
    """Return the parts of a search term that could be delivery keys.

    Each part is returned both as typed and in lowercase.
    """
    keys = set()
    if file_name := _FINAL_NAME.fullmatch(text):
        keys.add(file_name["key"])
    if searched_id := _UUID.search(text):
        keys.add(searched_id.group())
    return keys | {key.lower() for key in keys}


def _find_originals(key_condition: Q, scope: TenantScope) -> set[UUID]:
    rows = _filter_by_tenant(Delivery.objects.filter(key_condition), scope)
    return set(rows.values_list("original_job_id", flat=True)[:MAX_MATCHES])


def _match_start_of_key(start: str) -> Q:
    """Return the condition for a delivery key that is a UUID with `start` as its first group."""
    # LIKE can use the primary key only under the collation "C", so a range narrows the search. The database chooses
    # its end, because "f" is not the last digit everywhere: Danish sorts "aa" after it. Six digits sort after any
    # second group, which has four.
    end = Greatest(*(Value(f"{start}-{digit * 6}") for digit in "0123456789abcdef"))
    return Q(delivery_key__range=(start, end), delivery_key__startswith=start)


def find_by_name(text: str, scope: TenantScope) -> set[UUID]:
    named = _filter_by_tenant(CreationRequest.objects.exclude(name=""), scope).filter(name__icontains=text)
    return set(named.order_by("-recorded_at").values_list("job_id", flat=True)[:MAX_NAME_MATCHES])


def _find_replacements(ids: set[UUID]) -> set[UUID]:
    return set(ExportJob.objects.filter(replaces_job_id__in=ids).values_list("id", flat=True)[:MAX_MATCHES])


def _find_by_id(searched_id: UUID, scope: TenantScope) -> set[UUID]:
    """Return the IDs of the exports that are related to `searched_id`.

    `searched_id` may be the ID of an export, a cancellation request, an outbox message or an HTTP request.
    """
    sources: tuple[QuerySet[CreationRequest | CancellationRequest | OutboxMessage], ...] = (
        CreationRequest.objects.filter(web_request_id=str(searched_id)),
        _filter_by_tenant(CancellationRequest.objects.filter(id=searched_id), scope),
        OutboxMessage.objects.filter(message_id=searched_id),
    )
    ids = {searched_id}
    for rows in sources:
        ids.update(rows.values_list("job_id", flat=True)[:MAX_MATCHES])
    return ids


def _filter_by_tenant[Rows: QuerySet[Any]](rows: Rows, scope: TenantScope) -> Rows:
    """Filter `rows` to the tenants in `scope`.

    Filter even if `scope` includes all tenants, because the query needs a condition on the tenant ID to use
    the primary key index.
    """
    if scope.tenant_ids is None:
        return rows.filter(tenant_id__in=Tenant.objects.values("id"))
    return scope.narrow(rows)
