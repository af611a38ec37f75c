"""Why queued exports wait (I5): the holds in force, and what policy would answer."""

import logging
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Any, Final
from uuid import UUID

from django.db.models import Q, QuerySet

from exports.access import TenantScope
from exports.models import ExportJob, Hold
from exports.queue import policy
from exports.states import HoldCause, Status

logger = logging.getLogger(__name__)


class Scope(StrEnum):
    """How much a hold holds, the narrowest first."""

    EXPORT = "export"
    DESTINATION = "destination"
    TENANT = "tenant"
    EVERYTHING = "everything"


@dataclass(frozen=True, slots=True)
class ActiveHold:
    """The hold that applies to an export. A policy hold is not stored, so it has no `id`, `since` or `cause`."""

    id: UUID | None
    scope: Scope
    reason: str
    created_by: str
    since: datetime | None
    until: datetime | None
    cause: str = ""
    has_new_host_key: bool = False

    @property
    def is_full(self) -> bool:
        """Whether the export only waits for the destination's concurrency limit."""
        return self.cause == HoldCause.FULL


_PARTNER_ERRORS: Final = (HoldCause.REFUSED, HoldCause.UNREACHABLE)
"""The holds that also explain why an authorized delivery is not progressing."""
_HOLDS: Final = """
    SELECT h.*, j.id AS held
    FROM unnest(%(ids)s::uuid[], %(versions)s::int[], %(destinations)s::uuid[], %(tenants)s::uuid[])
             AS j (id, version, destination, tenant)
    CROSS JOIN LATERAL exports_holds_on(j.id, j.version, j.destination, j.tenant) AS h"""


def find_holds(jobs: Iterable[ExportJob]) -> dict[UUID, ActiveHold]:
    """Return what holds each queued export that is held, in one query for all of them, read with their destinations.

    An export need not exist yet: a page asks beforehand whether it would wait.
    Where several apply, the narrowest is named: it is the one that somebody who asks can do most about.
    """
    waiting = {job.id: job for job in jobs if job.status in (Status.QUEUED, Status.DELIVERING)}
    if not waiting:
        return {}
    found: dict[UUID, list[Hold]] = {}
    asked = {
        "ids": list(waiting),
        "versions": [job.version for job in waiting.values()],
        "destinations": [job.destination_id for job in waiting.values()],
        "tenants": [job.tenant_id for job in waiting.values()],
    }
    holds: Any = Hold.objects.raw(_HOLDS, asked)
    for hold in holds:
        if waiting[hold.held].status == Status.QUEUED or hold.cause in _PARTNER_ERRORS:
            found.setdefault(hold.held, []).append(hold)
    held = {job_id: _as_held(min(mine, key=_narrowest)) for job_id, mine in found.items()}
    return held | _find_missing_contracts(
        [job for job in waiting.values() if job.status == Status.QUEUED and job.id not in held]
    )


def _narrowest(hold: Hold) -> tuple[int, datetime]:
    return list(Scope).index(scope_of(hold)), hold.created_at


def _as_held(hold: Hold) -> ActiveHold:
    return ActiveHold(
        hold.id,
        scope_of(hold),
        hold.reason,
        hold.created_by,
        hold.created_at,
        hold.until,
        hold.cause,
        hold.has_new_host_key,
    )


def _find_missing_contracts(jobs: list[ExportJob]) -> dict[UUID, ActiveHold]:
    """Return what policy answers for destinations whose contract lets nothing go: no hold is on record for that."""
    answered = ((job.id, policy.evaluate_contract(job.destination.active_contract_id)) for job in jobs)
    return {
        job_id: _by_policy(Scope.DESTINATION, each) for job_id, each in answered if isinstance(each, policy.PolicyHold)
    }


def _by_policy(scope: Scope, answer: policy.PolicyHold) -> ActiveHold:
    return ActiveHold(None, scope, answer.reason, "policy", None, answer.until)


def find_hold(job: ExportJob) -> tuple[ActiveHold | None, tuple[str, ...]]:
    """Return what holds one export, and why policy will refuse it once a worker takes it."""
    if job.status != Status.QUEUED:
        return find_holds([job]).get(job.id), ()
    held, answer = find_holds([job]).get(job.id), _ask_policy(job)
    if isinstance(answer, policy.Reject):
        return held, answer.reasons
    return (_by_policy(Scope.EXPORT, answer) if held is None and isinstance(answer, policy.PolicyHold) else held), ()


def _ask_policy(job: ExportJob) -> policy.Decision | None:
    """Return what a company's own policy says; the built-in one refuses by what has been read already."""
    try:
        own = policy.get_policy()
        if type(own) is not policy.BuiltInPolicy:
            return own.evaluate(ExportJob.objects.woken(job.id))
        tenant, destination = job.tenant, job.destination
        reasons = tuple(policy.find_rejection_reasons(is_active=tenant.is_active, is_enabled=destination.is_enabled))
        return policy.Reject(reasons) if reasons else None
    except Exception:  # a policy of one's own may need what only workers have; the page about the export opens
        logger.exception("policy_evaluation_failed")
        return None


def filter_holds(holds: QuerySet[Hold], scope: TenantScope) -> QuerySet[Hold]:
    """Keep the holds on tenants in scope, and those on everything, which hold everybody's exports."""
    if scope.tenant_ids is None:
        return holds
    ids = sorted(scope.tenant_ids)
    everything = Q(tenant=None, destination=None)
    return holds.filter(everything | Q(tenant_id__in=ids) | Q(destination__tenant_id__in=ids))


def scope_of(hold: Hold) -> Scope:
    """Return how much a hold holds."""
    if hold.job_id is not None:
        return Scope.EXPORT
    if hold.destination_id is not None:
        return Scope.DESTINATION
    return Scope.TENANT if hold.tenant_id is not None else Scope.EVERYTHING
