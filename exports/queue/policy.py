"""Decides whether a queued export may start. The policy is evaluated before a worker claims the export.

A duplicate wake-up message repeats the evaluation, so a policy must have no side effects. To add your own
rules, set EXPORT_POLICY to a class that implements `Policy`.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Protocol, cast
from uuid import UUID

from django.utils.module_loading import import_string

from exports.actor_names import ActorKind
from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.contracts.pgp import can_sign, find_usable_keys
from exports.contracts.versions import read_contract
from exports.files.selections import find_contract_conflict
from exports.models import ExportJob, Selection
from exports.models.for_policy import ExportForPolicy
from exports.queue.collection import NOT_COLLECTED, load_collection
from exports.queue.replacements import find_replacement_conflict


@dataclass(frozen=True, slots=True)
class Allow:
    contract_id: UUID
    contract: Contract


@dataclass(frozen=True, slots=True)
class Reject:
    reasons: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class PolicyHold:
    """A policy decision that keeps the export waiting in the queue.

    The policy is evaluated again when a worker receives the next wake-up message for the export.
    """

    reason: str
    until: datetime | None = None


Decision = Allow | Reject | PolicyHold

NO_CONTRACT = "The contract is not approved yet."
DAMAGED_CONTRACT = "The stored contract is damaged. Edit it and approve the new version."
EXPIRED_KEY = "The partner's PGP key has expired. Enter a new one in the contract."
NO_SIGNING_KEY = "This partner gets signed files, and PGP_SIGNING_KEY is missing or has expired."

NO_RECIPIENT = "Only a user in the console can start a download."


class BuiltInReason(StrEnum):
    """A reason for which the built-in policy rejects an export.

    The member's name, in lowercase, is used as a label in metrics.
    """

    TENANT_NOT_ACTIVE = "The organization is not active."
    NO_DESTINATION = "The partner does not exist in this organization."
    DESTINATION_DISABLED = "The partner is disabled."


class Policy(Protocol):
    """The interface of the class named by EXPORT_POLICY."""

    def evaluate(self, export: ExportForPolicy) -> Decision:
        """Decide whether a queued export may start. Implementations must let database errors propagate."""


class BuiltInPolicy:
    """The default policy for deciding whether an export may start.

    An export may start only if its tenant is active, its destination is enabled, the destination's
    contract is approved, and the export is not on hold.
    """

    def evaluate(self, export: ExportForPolicy) -> Decision:
        reasons = tuple(
            find_rejection_reasons(is_active=export.tenant_is_active, is_enabled=export.destination_is_enabled)
        )
        if reasons:
            return Reject(reasons)
        if export.hold_reason is not None:
            return PolicyHold(export.hold_reason)
        decision = evaluate_contract(export.contract_id)
        # Not part of evaluate_contract(), which the console also calls: only workers have the signing key.
        if isinstance(decision, Allow) and decision.contract.signed and not can_sign(get_settings().signing_key):
            return PolicyHold(NO_SIGNING_KEY)
        return decision


def find_rejection_reasons(*, is_active: bool | None, is_enabled: bool | None) -> Iterator[BuiltInReason]:
    """Yield the reasons to reject an export.

    Args:
        is_active: Whether the tenant is active. None means that the tenant does not exist.
        is_enabled: Whether the destination is enabled. None means that the destination does not exist.
    """
    if not is_active:
        yield BuiltInReason.TENANT_NOT_ACTIVE
    if is_enabled is None:
        yield BuiltInReason.NO_DESTINATION
    elif not is_enabled:
        yield BuiltInReason.DESTINATION_DISABLED


def evaluate_contract(contract_id: UUID | None) -> Allow | PolicyHold:
    """Return the policy decision for a partner's contract.

    Return `PolicyHold` if the contract is missing or unreadable, or if all of its PGP keys have expired.
    Otherwise, return `Allow`.
    """
    if contract_id is None:
        return PolicyHold(NO_CONTRACT)
    contract = read_contract(contract_id)
    if contract is None:
        return PolicyHold(DAMAGED_CONTRACT)
    if contract.pgp_keys and not find_usable_keys(contract.pgp_keys):
        return PolicyHold(EXPIRED_KEY)
    return Allow(contract_id, contract)


def decide(export: ExportForPolicy, selection: Selection | None) -> Decision:
    """Decide whether a queued export may start, using the configured policy.

    These rules apply regardless of the policy:

    - An export with a future start time waits until that time.
    - An export whose link has expired is rejected.
    - An export that conflicts with its contract is rejected.
    """
    if export.is_delayed:
        return PolicyHold("Waiting for its start time.", export.delayed_until)
    if has_link_expired(export):
        return Reject((NOT_COLLECTED,))
    decision = get_policy().evaluate(export)
    if isinstance(decision, Allow) and (conflict := _find_conflict(export, selection, decision.contract)):
        return Reject((conflict,))
    return decision


def has_link_expired(export: ExportForPolicy) -> bool:
    contract = read_contract(export.contract_id)
    if contract is None or not contract.connection.kind.traits.is_collected:
        return False
    return load_collection(export.job.id, contract.connection.collectors).has_expired


def _find_conflict(export: ExportForPolicy, selection: Selection | None, contract: Contract) -> str:
    """Return the reason why the export cannot be sent safely under `contract`, or an empty string."""
    job = export.job
    if contract.connection.kind.traits.needs_user and not _has_recipient(job):
        return NO_RECIPIENT
    if conflict := find_contract_conflict(contract, selection, export.column_values):
        return conflict
    if job.replaces_job_id is not None:
        return find_replacement_conflict(job, contract, overwrites=job.overwrite_agreement_ref is not None)
    return ""


def _has_recipient(job: ExportJob) -> bool:
    """Return whether a user started the export for this very partner, and so is there to download its file."""
    is_by_user = ActorKind.USER.matches(job.created_by)
    has_changed_partner = job.version != 1
    return is_by_user and job.replaces_job_id is None and not has_changed_partner


def get_policy() -> Policy:
    return cast("Policy", import_string(get_settings().policy)())
