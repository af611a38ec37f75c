"""May this export go out now? Evaluated from the row, before the claim, without side effects.

A duplicate wake-up repeats the evaluation, so it reads and decides, and nothing it does may need to happen
exactly once. A company with rules of its own sets EXPORT_POLICY to a class with the same `evaluate`.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol, cast

from django.utils.module_loading import import_string

from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.contracts.pgp import can_sign, find_usable_keys
from exports.contracts.versions import find_contract
from exports.errors import SelectionError
from exports.files.selections import check_selection
from exports.queue.replacements import find_replacement_conflict

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import datetime
    from uuid import UUID

    from exports.models import ExportJob, Selection


@dataclass(frozen=True, slots=True)
class Allow:
    """It may go out, under this version of the destination's contract."""

    contract_id: UUID
    contract: Contract


@dataclass(frozen=True, slots=True)
class Reject:
    """It may never go out in this version of its terms; the reasons are kept."""

    reasons: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class PolicyHold:
    """Not now: it stays queued, and whatever ends the hold writes its wake-up."""

    reason: str
    until: datetime | None = None


Decision = Allow | Reject | PolicyHold

TENANT_NOT_ACTIVE = "The tenant is not active."
NO_DESTINATION = "The destination does not exist for this tenant."
DESTINATION_DISABLED = "The partner is disabled."
NO_CONTRACT = "The contract is not approved yet."
OUTDATED_CONTRACT = "The destination's contract breaks a rule that was added since. Change it."
EXPIRED_KEY = "The partner's PGP key has expired. Enter a new one in the contract."
NO_SIGNING_KEY = "This partner gets signed files, and the workers' PGP_SIGNING_KEY is missing or has expired."
REJECTION_LABELS = {
    TENANT_NOT_ACTIVE: "tenant_not_active",
    NO_DESTINATION: "no_destination",
    DESTINATION_DISABLED: "destination_disabled",
}
"""What a reason is counted as; those of a policy of one's own are counted together, for they may say anything."""


class Policy(Protocol):
    """What EXPORT_POLICY must name."""

    def evaluate(self, job: ExportJob) -> Decision:
        """Decide about a queued export, read as `ExportJob.objects.woken` does; database errors pass through."""


class BuiltInPolicy:
    """An active tenant, an enabled destination of its own with an active contract, and no hold."""

    def evaluate(self, job: Any) -> Decision:
        """Reject what can never go out, hold what may not go now, allow the rest."""
        if reasons := tuple(
            find_rejection_reasons(is_active=job.tenant_is_active, is_enabled=job.destination_is_enabled)
        ):
            return Reject(reasons)
        if job.held_because is not None:
            return PolicyHold(job.held_because)
        answer = evaluate_contract(job.contract_id)
        # Asked here and not there, because only workers have the key: the console would see a hold where there is none.
        if isinstance(answer, Allow) and answer.contract.signed and not can_sign(get_settings().signing_key):
            return PolicyHold(NO_SIGNING_KEY)
        return answer


def find_rejection_reasons(*, is_active: bool | None, is_enabled: bool | None) -> Iterator[str]:
    """Yield why an export may never go out; None stands for a tenant or destination that does not exist."""
    if not is_active:
        yield TENANT_NOT_ACTIVE
    if is_enabled is None:
        yield NO_DESTINATION
    elif not is_enabled:
        yield DESTINATION_DISABLED


def evaluate_contract(contract_id: UUID | None) -> Allow | PolicyHold:
    """Allow under a destination's contract in force; hold without one, and under one that breaks a newer rule."""
    if contract_id is None:
        return PolicyHold(NO_CONTRACT)
    contract = find_contract(contract_id)
    if contract is None:
        return PolicyHold(OUTDATED_CONTRACT)
    if contract.pgp_keys and not find_usable_keys(contract.pgp_keys):
        return PolicyHold(EXPIRED_KEY)
    return Allow(contract_id, contract)


def decide(job: Any, selection: Selection | None) -> Decision:
    """Evaluate the configured policy for a woken export, within the rules that no policy can override."""
    if job.is_delayed:
        return PolicyHold("Waiting for its start time.", job.delayed_until)
    decision = get_policy().evaluate(job)
    if isinstance(decision, Allow) and (conflict := _find_conflict(job, selection, decision.contract)):
        return Reject((conflict,))
    return decision


def _find_conflict(job: ExportJob, selection: Selection | None, contract: Contract) -> str:
    """Return why an export would break an invariant under a contract, or an empty string."""
    if selection is not None:
        try:
            check_selection(selection, contract)
        except SelectionError as error:
            return str(error)
    if job.replaces_job_id is not None:
        return find_replacement_conflict(job, contract)
    return ""


def get_policy() -> Policy:
    """Return the policy this deployment is set to."""
    return cast("Policy", import_string(get_settings().policy)())
