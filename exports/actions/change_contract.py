"""Actions for changing a contract.

One user proposes a version, the connection is tested, and a second user approves the version.

Every version is kept permanently (invariant I7). The database ensures that only an approved version
can be active.
"""

import logging
from enum import Enum, auto
from typing import Any, Final

from django.db import transaction
from django.db.models import F

from exports.access import find_possible_aliases
from exports.actions.change_destination import lock_unarchived
from exports.actions.proposed_schedules import apply_proposed, find_taken_names, list_changes_on_approval, read_proposed
from exports.actions.schedule_checks import find_clashing_exports, find_overlap
from exports.background.backlogs import Backlog
from exports.choices import Approval, BaselineChoice, HoldCause
from exports.conf import get_settings
from exports.contracts.columns import derive_columns
from exports.contracts.contract import Contract
from exports.contracts.versions import Versions, get_decision, load_versions, read_contract
from exports.files.baseline import apply_contract_change, list_choices
from exports.models import (
    ConnectionTest,
    ContractDecision,
    Destination,
    DestinationContract,
    DestinationSecret,
    Hold,
    PrivacyNotice,
)
from exports.models.base import ClockTimestamp
from exports.privacy.notices import retry_notices
from exports.privacy.scopes import follow_new_purposes
from exports.queue.holds import request_wake_ups
from exports.sql import execute
from exports.support.credentials import Credential, encrypt
from exports.transports.base import get_transport, get_transport_class

logger = logging.getLogger(__name__)

OVERWRITE_RISK_ACCEPTED: Final = "Accepted that the server overwrites a file that appears just before publishing."
CONNECTION_TESTS: Final = Backlog(ConnectionTest.objects.filter(started_at=None, finished_at=None), F("requested_at"))


def store_credential(
    destination: Destination, secret: Credential, created_by: str, public_key: str = ""
) -> DestinationSecret:
    """Encrypt and store a credential for use in a future contract version. `public_key` is shown to users."""
    with transaction.atomic():
        return DestinationSecret.objects.create(
            destination=lock_unarchived(destination),
            ciphertext=encrypt(secret, get_settings().credential_keys),
            public_key=public_key,
            created_by=created_by,
        )


def propose_contract(
    destination: Destination, contract: Contract, *, expected_version: int, reason: str, proposed_by: str
) -> DestinationContract | None:
    """Propose a new version of a contract, and request a connection test for that version.

    The new version's number is `expected_version + 1`. Repeating the call returns the same version. The
    caller must check the user's permission.

    If the new version reuses a stored credential for a different server or account, the connection test is
    deferred until the version is approved.

    Returns:
        The new version, or None if another version was proposed in the meantime.
    """
    terms = derive_columns(contract)["terms"]
    with transaction.atomic(durable=True):
        versions = _lock_versions(destination)
        latest = versions.latest
        # A repeated call finds its own version.
        if latest and latest == versions.base and (latest.created_by, latest.terms) == (proposed_by, terms):
            return latest
        if expected_version != versions.latest_number:
            return None
        return add_version(destination, versions, contract, reason=reason, proposed_by=proposed_by)


def add_version(
    destination: Destination,
    versions: Versions,
    contract: Contract,
    *,
    reason: str,
    proposed_by: str,
    schedules: list[dict[str, Any]] | None = None,
) -> DestinationContract:
    """Propose the next version. The caller has loaded `versions` under the partner's lock, which it still holds.

    Without `schedules`, the version keeps those of the proposal that it builds on.
    """
    credentials = DestinationSecret.objects.filter(destination=destination)
    credential = contract.connection.credential
    assert contract.connection.kind == destination.kind  # noqa: S101 - an internal invariant
    assert credential is None or credentials.filter(id=credential).exists()  # noqa: S101 - an internal invariant

    if schedules is None and versions.proposed:
        schedules = versions.proposed.schedules
    version = DestinationContract.objects.create(
        destination=destination,
        version=versions.latest_number + 1,
        reason=reason,
        created_by=proposed_by,
        schedules=schedules,
        **derive_columns(contract),
    )

    # Testing an unapproved server would send it the credential of the approved one.
    if destination.traits.has_test and not versions.redirects_credential(version.terms):
        ConnectionTest.objects.create(contract=version, requested_by=proposed_by)
    return version


def request_connection_test(version: DestinationContract, requested_by: str) -> bool:
    """Request a connection test of a contract version, unless one is already pending.

    Return False if the test is not allowed, which happens in these cases:

    - The version is neither active nor proposed.
    - The partner has nothing to test.
    - The version uses a credential that was stored for a different server or account.
    """
    with transaction.atomic():
        if not _lock_versions(version.destination).may_test(version):
            return False
        ConnectionTest.objects.get_or_create(
            contract=version, finished_at=None, defaults={"requested_by": requested_by}
        )
        return True


class ApprovalResult(Enum):
    """The result of approving or declining a contract version. Only RECORDED means that the decision is saved."""

    RECORDED = auto()
    ALREADY_DECIDED = auto()
    SUPERSEDED = auto()
    """A later version exists. Only the latest version can be approved or declined."""
    SAME_USER = auto()
    """The user is an author of this contract version, and therefore may not approve it.

    If this version is based on an earlier version that was neither approved nor declined, the authors
    of that version also count. So does a user who might be the same person as an author.
    """
    BASELINE_NOT_CHOSEN = auto()
    """The approver did not make a valid choice between keeping and resetting the delta baseline."""
    NOT_TESTED = auto()
    OVERWRITE_RISK_NOT_ACCEPTED = auto()
    """The server cannot refuse a name that is taken, and the approver has not accepted that."""
    OVERLAPS = auto()
    """Another destination's contract uses the same files on the same account."""
    SCHEDULE_NAME_TAKEN = auto()
    """A proposed schedule has the name of one that a proposal cannot replace."""
    SCHEDULES_OVERLAP = auto()
    """A proposed schedule would send the same file as another, in the same minute."""
    EXPORTS_CLASH = auto()
    """The unfinished exports of a schedule could repeat or overwrite each other under this version."""


def decide_contract(
    version: DestinationContract,
    decision: Approval,
    *,
    decided_by: str,
    reason: str,
    allow_same_user: bool = False,
    baseline: BaselineChoice | None = None,
    allow_untested: bool = False,
    accepts_overwrite_risk: bool = False,
) -> ApprovalResult:
    """Approve or decline a contract version.

    The call is idempotent. The caller must check the user's permission.

    Args:
        version: The latest version of the partner's contract. If it is approved, all later export attempts
            use it.
        baseline: What to do with the delta baseline. If `list_baseline_choices()` returns any choices,
            approval requires one of them.
        allow_untested: Whether approval is possible without a successful connection test.
        accepts_overwrite_risk: Required for approval if `has_overwrite_risk()`. It is saved with the reason.
    """
    with transaction.atomic(durable=True):
        versions = _lock_versions(version.destination)
        if versions.latest != version:
            return ApprovalResult.SUPERSEDED
        if earlier := get_decision(versions.all[0]):
            is_repeated = (earlier.decision, earlier.decided_by) == (decision, decided_by)
            return ApprovalResult.RECORDED if is_repeated else ApprovalResult.ALREADY_DECIDED

        # Its contract is set last, because that also sets `version.decision`, even if nothing is saved.
        record = ContractDecision(
            decision=decision,
            proposed_by=version.created_by,
            decided_by=decided_by,
            is_self_approved=decided_by in find_possible_authors(versions),
            reason=reason,
        )
        if decision is not Approval.CONFIRMED:
            record.contract = version
            record.save(force_insert=True)
            return ApprovalResult.RECORDED
        if record.is_self_approved and not allow_same_user:
            return ApprovalResult.SAME_USER
        return _approve(
            version,
            record,
            versions,
            baseline,
            allow_untested=allow_untested,
            accepts_overwrite_risk=accepts_overwrite_risk,
        )


def _approve(
    version: DestinationContract,
    approval: ContractDecision,
    versions: Versions,
    baseline: BaselineChoice | None,
    *,
    allow_untested: bool,
    accepts_overwrite_risk: bool,
) -> ApprovalResult:
    """Save `approval` and activate `version`, unless a check refuses it. The caller holds the partner's lock."""
    # A stored credential may go to another server only after this approval, so its test comes last.
    is_test_deferred = versions.redirects_credential(version.terms)
    if not (allow_untested or is_test_deferred or is_tested(version)):
        return ApprovalResult.NOT_TESTED

    choices = list_baseline_choices(versions)
    if not choices:
        baseline = None
    elif baseline not in choices:
        return ApprovalResult.BASELINE_NOT_CHOSEN

    if conflict := _find_conflict(version, has_access=not is_test_deferred):
        return conflict

    is_risky = has_overwrite_risk(version)
    if is_risky and not accepts_overwrite_risk:
        return ApprovalResult.OVERWRITE_RISK_NOT_ACCEPTED
    if is_risky:
        approval.reason = f"{approval.reason}\n{OVERWRITE_RISK_ACCEPTED}".lstrip()

    approval.contract = version
    approval.baseline = baseline
    approval.save(force_insert=True)
    # Privacy requests first: whoever holds one may go on to lock this partner's notices or baseline.
    if versions.active and (versions.active.purposes, versions.active.account) != (version.purposes, version.account):
        follow_new_purposes(version.destination, approval.decided_by)
    # Schedules next: a scheduled run also locks its schedule before the baseline.
    apply_proposed(version, approval.decided_by)
    _carry_over_baseline(versions, baseline)
    _activate(approval, is_first=versions.active is None)
    if is_test_deferred:
        ConnectionTest.objects.create(contract=version, requested_by=approval.decided_by)
    return ApprovalResult.RECORDED


def find_possible_authors(versions: Versions) -> set[str]:
    """Return the actors who wrote part of the proposed version, or might be the same person as someone who did."""
    return find_possible_aliases(*versions.authors)


def list_baseline_choices(versions: Versions) -> tuple[BaselineChoice, ...]:
    """Return the options for the delta baseline, such as keeping it or resetting it.

    A user chooses an option when approving the latest contract version. The result is empty if no choice
    is needed.
    """
    old, new = _load_change(versions)
    if new is None or versions.active is None:
        return ()
    if old is None:
        # The active version is damaged and its key column is unknown, so treat the change as enabling deltas.
        old = new.model_copy(update={"only_changes": False})
    return list_choices(old, new)


def _carry_over_baseline(versions: Versions, choice: BaselineChoice | None) -> None:
    old, new = _load_change(versions)
    if new is not None:
        apply_contract_change(versions.all[0].destination_id, old, new, choice)


def _load_change(versions: Versions) -> tuple[Contract | None, Contract | None]:
    """Return the active contract and the latest one. Each is None if it is missing or damaged."""
    old = read_contract(versions.active.id) if versions.active else None
    return old, read_contract(versions.all[0].id)


def is_tested(version: DestinationContract) -> bool:
    """Return whether a contract version has passed a connection test, or has no connection to test."""
    tests = ConnectionTest.objects.filter(contract=version, finished_at__isnull=False)
    return not version.destination.traits.has_test or tests.filter(report__problem="").exists()


def has_overwrite_risk(version: DestinationContract) -> bool:
    """Return whether a connection test saw the server replace a file that it should have refused to (invariant I8).

    This is no risk under a contract that overwrites files by agreement.
    """
    contract = read_contract(version.id)
    if contract is not None and contract.proof.overwrites:
        return False

    tests = ConnectionTest.objects.filter(contract=version, finished_at__isnull=False)
    reports = tests.values_list("report", flat=True)
    report_class = get_transport_class(version.destination.kind).report_class
    return any(report_class.model_validate(report).refuses_taken_names is False for report in reports)


def _find_conflict(version: DestinationContract, *, has_access: bool) -> ApprovalResult | None:
    if _overlaps(version, has_access=has_access):
        return ApprovalResult.OVERLAPS
    if find_taken_names(version.destination, read_proposed(version) or ()):
        return ApprovalResult.SCHEDULE_NAME_TAKEN
    if find_overlap(version.destination, list_changes_on_approval(version)):
        return ApprovalResult.SCHEDULES_OVERLAP
    if find_clashing_exports(version.destination, read_contract(version.id)):
        return ApprovalResult.EXPORTS_CLASH
    return None


def _overlaps(version: DestinationContract, *, has_access: bool) -> bool:
    """Return whether a version overlaps another destination's contract.

    Approvals for the same account wait until this transaction ends, so that they cannot overlook each other.
    """
    contract = read_contract(version.id)
    if contract is None:
        return False
    lock = {"account": f"approval {contract.connection.account}"}
    execute("SELECT pg_advisory_xact_lock(hashtextextended(%(account)s, 0))", lock, prepare=False)
    if found := get_transport(contract, version.destination).find_overlap(has_access=has_access):
        # The approver is not told about another tenant's partner, so the log is the only way to find it.
        ids = {"destination_id": str(version.destination_id), "other_destination_id": str(found.destination.id)}
        logger.warning("contract_overlaps", extra=ids)
    return found is not None


def _lock_versions(destination: Destination) -> Versions:
    return load_versions(lock_unarchived(destination))


def _activate(confirmed: ContractDecision, *, is_first: bool) -> None:
    """Activate an approved contract version, and wake the exports that were waiting for it.

    All later attempts use this version.
    """
    destination = confirmed.contract.destination
    if is_first or destination.traits.is_collected:  # An address that it adds needs its links.
        request_wake_ups(destination.id)
    # The connection error occurred under the previous version, so the new one is tried immediately.
    Hold.objects.filter(destination=destination, cause=HoldCause.UNREACHABLE, ended_at=None).update(
        ended_at=ClockTimestamp(), ended_by="contract approval", ended_reason=confirmed.reason
    )
    # The version may also add or correct the address for notices.
    retry_notices(PrivacyNotice.objects.filter(destination=destination))
    Destination.objects.filter(id=destination.id).update(active_contract=confirmed.contract)
