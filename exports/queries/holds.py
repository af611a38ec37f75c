"""Determines why an export is still queued (invariant I5).

The cause is either a hold that is stored in the database, or a decision of the export policy.
"""

import logging
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Any, Final
from uuid import UUID

from django.db.models import Q, QuerySet

from exports.access import TenantScope
from exports.choices import PLANNED_WAITS, HoldCause
from exports.contracts.versions import prefetch_contracts
from exports.models import ExportJob, Hold
from exports.models.for_policy import find_for_policy
from exports.queue import policy
from exports.states import Status

logger = logging.getLogger(__name__)

ALL_HELD: Final = "All exports are on hold."


class Scope(StrEnum):
    """The scope of a hold. The values are ordered from narrowest to widest."""

    EXPORT = "export"
    DESTINATION = "destination"
    TENANT = "tenant"
    EVERYTHING = "everything"


@dataclass(frozen=True, slots=True)
class ActiveHold:
    """A hold that currently keeps an export waiting.

    A hold imposed by the export policy is not stored in the database, so it has no `id`, `since` or `cause`.
    """

    id: UUID | None
    scope: Scope
    reason: str
    created_by: str
    since: datetime | None
    until: datetime | None
    cause: str = ""
    changed_identity: str = ""
    is_outage: bool = False

    @property
    def is_full(self) -> bool:
        return self.cause == HoldCause.FULL

    @property
    def is_ordinary_wait(self) -> bool:
        return self.cause in {HoldCause.DELAYED, HoldCause.COLLECTION, HoldCause.SOURCES, HoldCause.FULL}

    @property
    def public_reason(self) -> str | None:
        """The reason, unless the hold is on all tenants, whom it may mention."""
        return None if self.scope is Scope.EVERYTHING else self.reason


_PARTNER_ERRORS: Final = (HoldCause.REFUSED, HoldCause.UNREACHABLE)
"""The `HoldCause` values that indicate an error on the partner's server.

A hold is normally shown only for queued exports. A hold with one of these causes is also shown
during a delivery, because it explains why the delivery has stalled.
"""
_HOLDS: Final = """
    SELECT h.*, j.id AS held_job_id
    FROM unnest(%(ids)s::uuid[], %(versions)s::int[], %(destinations)s::uuid[], %(tenants)s::uuid[])
             AS j (id, version, destination, tenant)
    CROSS JOIN LATERAL exports_holds_on(j.id, j.version, j.destination, j.tenant) AS h"""


def find_holds(jobs: Iterable[ExportJob]) -> dict[UUID, ActiveHold]:
    """Return the narrowest hold of each held export, by export ID. See `list_holds()`."""
    return {job_id: holds[0] for job_id, holds in list_holds(jobs).items()}


def list_holds(jobs: Iterable[ExportJob]) -> dict[UUID, list[ActiveHold]]:
    """Return all active holds of each held export, narrowest first, by export ID.

    Args:
        jobs: Exports with their destinations already loaded. Pass an unsaved export to predict whether
            a new export would wait.
    """
    waiting = {job.id: job for job in jobs if job.is_waiting or job.status == Status.DELIVERING}
    if not waiting:
        return {}

    params = {
        "ids": list(waiting),
        "versions": [job.version for job in waiting.values()],
        "destinations": [job.destination_id for job in waiting.values()],
        "tenants": [job.tenant_id for job in waiting.values()],
    }
    holds: Any = Hold.objects.raw(_HOLDS, params)
    holds_by_job = defaultdict(list)
    for hold in holds:
        if waiting[hold.held_job_id].is_waiting or hold.cause in _PARTNER_ERRORS:
            holds_by_job[hold.held_job_id].append(hold)

    prefetch_contracts(job.destination.active_contract_id for job in waiting.values() if job.is_waiting)
    held = {}
    for job in waiting.values():
        active = [_to_active_hold(hold) for hold in sorted(holds_by_job[job.id], key=_rank_hold)]
        if job.is_waiting:
            # No hold is stored for a partner without a usable contract.
            decision = policy.evaluate_contract(job.destination.active_contract_id)
            if isinstance(decision, policy.PolicyHold):
                active.append(_from_policy(Scope.DESTINATION, decision))
        if active:
            held[job.id] = active
    return held


def choose_shown_hold(holds: Sequence[ActiveHold]) -> ActiveHold | None:
    """Return the hold that the console names. A planned wait reads as a promise, so any other hold comes first."""
    return min(holds, key=lambda hold: hold.cause in PLANNED_WAITS, default=None)


def _rank_hold(hold: Hold) -> tuple[int, float, datetime]:
    """Return a sort key that puts first the hold to show: the narrowest, and among those the oldest."""
    width = list(Scope).index(scope_of(hold))
    # A terms edit can add a second delay. The one that ends last decides when the export starts.
    ends_at = 0.0
    if hold.cause == HoldCause.DELAYED and hold.until:
        ends_at = hold.until.timestamp()
    return width, -ends_at, hold.created_at


def _to_active_hold(hold: Hold) -> ActiveHold:
    return ActiveHold(
        id=hold.id,
        scope=scope_of(hold),
        reason=hold.reason,
        created_by=hold.created_by,
        since=hold.created_at,
        until=hold.until,
        cause=hold.cause,
        changed_identity=hold.changed_identity,
        is_outage=hold.is_outage,
    )


def _from_policy(scope: Scope, decision: policy.PolicyHold) -> ActiveHold:
    return ActiveHold(
        id=None,
        scope=scope,
        reason=decision.reason,
        created_by="policy",
        since=None,
        until=decision.until,
    )


def find_hold(job: ExportJob) -> tuple[ActiveHold | None, tuple[str, ...]]:
    """Return the reasons why an export cannot run, as a pair `(hold, rejection_reasons)`.

    `hold` is the active hold, or None if the export is not on hold. `rejection_reasons` is empty unless
    the export policy would reject the export.
    """
    policy_hold, rejections = ask_policy(job)
    return find_holds([job]).get(job.id, policy_hold), rejections


def ask_policy(job: ExportJob) -> tuple[ActiveHold | None, tuple[str, ...]]:
    """Return the hold that the export policy imposes on a queued export, and its reasons to reject it."""
    decision = _evaluate_policy(job) if job.status == Status.QUEUED else None
    if isinstance(decision, policy.Reject):
        return None, decision.reasons
    if isinstance(decision, policy.PolicyHold):
        return _from_policy(Scope.EXPORT, decision), ()
    return None, ()


def _evaluate_policy(job: ExportJob) -> policy.Decision | None:
    """Return the policy's decision on whether `job` may start, or None if the policy cannot be evaluated.

    For the built-in policy, evaluate only the rules that can reject an export, because they need no
    database query. If the export passes these rules, return None.
    """
    try:
        configured = policy.get_policy()
        if type(configured) is not policy.BuiltInPolicy:
            stored = find_for_policy(job.id)
            if stored is None:
                return None
            decision = configured.evaluate(stored)
            # Only workers have the signing key, so it always seems to be missing here.
            if decision == policy.PolicyHold(policy.NO_SIGNING_KEY):
                return None
            return decision

        tenant = job.tenant
        destination = job.destination
        reasons = tuple(policy.find_rejection_reasons(is_active=tenant.is_active, is_enabled=destination.is_enabled))
        return policy.Reject(reasons) if reasons else None
    except Exception:  # a custom policy may work only on workers, and must not break the page
        logger.exception("policy_evaluation_failed")
        return None


def filter_holds(holds: QuerySet[Hold], scope: TenantScope) -> QuerySet[Hold]:
    """Return the holds that belong to the tenants in `scope`, and the holds that apply to all tenants."""
    if scope.tenant_ids is None:
        return holds
    ids = sorted(scope.tenant_ids)
    everything = Q(tenant=None, destination=None)
    return holds.filter(everything | Q(tenant_id__in=ids) | Q(destination__tenant_id__in=ids))


def scope_of(hold: Hold) -> Scope:
    if hold.job_id is not None:
        return Scope.EXPORT
    if hold.destination_id is not None:
        return Scope.DESTINATION
    if hold.tenant_id is not None:
        return Scope.TENANT
    return Scope.EVERYTHING
