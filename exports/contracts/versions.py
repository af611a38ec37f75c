"""Loads the versions of a destination's contract, with their authors and approval decisions."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from itertools import takewhile
from typing import Any, Final
from uuid import UUID

from django.db.models import JSONField
from django.db.models.functions import Cast

from exports.choices import Approval
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import Contract, flatten
from exports.contracts.stored import restore_contract
from exports.errors import NewerDataError
from exports.models import ContractDecision, Destination, DestinationContract
from exports.stored_formats import CONTRACT

MAX_CACHED_CONTRACTS: Final = 1_024

_contracts: Final[dict[UUID, Contract | None]] = {}
"""The results of `read_contract()`. Unlike an `lru_cache`, a dictionary can be filled from one query."""


def read_contract(version_id: UUID | None) -> Contract | None:
    """Return the terms of a contract version, or None if the version is missing or damaged.

    The result is cached, because versions are immutable. Raise NewerDataError for a version of a newer release.
    """
    if version_id is None:
        return None
    with suppress(KeyError):
        return _contracts[version_id]

    _clear_if_full()
    terms_by_id = _load_terms([version_id])
    contract = _restore(terms_by_id[version_id]) if terms_by_id else None
    _contracts[version_id] = contract
    return contract


def prefetch_contracts(version_ids: Iterable[UUID | None]) -> None:
    """Cache the results of `read_contract()` for many versions, in at most one query."""
    wanted = {version_id for version_id in version_ids if version_id}
    if all(version_id in _contracts for version_id in wanted):
        return

    _clear_if_full()  # This may drop wanted versions too.
    missing = [version_id for version_id in wanted if version_id not in _contracts]
    for version_id, stored in _load_terms(missing).items():
        with suppress(NewerDataError):  # `read_contract()` raises it, if the version is needed.
            _contracts[version_id] = _restore(stored)


def forget_contracts() -> None:
    _contracts.clear()


def _clear_if_full() -> None:
    if len(_contracts) >= MAX_CACHED_CONTRACTS:
        forget_contracts()


def _load_terms(version_ids: list[UUID]) -> dict[UUID, Any]:
    # As plain JSON, because the field would fail the whole query if it could not upgrade one version.
    return dict(DestinationContract.objects.filter(id__in=version_ids).values_list("id", Cast("terms", JSONField())))


def _restore(stored: Mapping[str, Any]) -> Contract | None:
    try:
        return restore_contract(CONTRACT.upgrade(stored))
    except ValueError:
        return None


@dataclass(frozen=True, slots=True)
class Versions:
    """All versions of one destination's contract, the latest first."""

    all: tuple[DestinationContract, ...]
    active: DestinationContract | None

    @property
    def latest(self) -> DestinationContract | None:
        return self.all[0] if self.all else None

    @property
    def latest_number(self) -> int:
        """The number of the most recent version, or 0 if there is none."""
        return self.latest.version if self.latest else 0

    @property
    def proposed(self) -> DestinationContract | None:
        return self.latest if self.latest and self._is_undecided(self.latest) else None

    @property
    def base(self) -> DestinationContract | None:
        """The contract version on which a draft is based.

        This is the proposed version if there is one, and the active version otherwise.
        """
        return self.proposed or self.active

    @property
    def needs_purposes(self) -> bool:
        """Whether the next version must have purposes.

        A contract that has never had any can still get a new password or key without changing who is sent.
        """
        return self.base is None or bool(self.base.purposes)

    @property
    def authors(self) -> tuple[str, ...]:
        """The authors of the proposed contract version, newest first.

        If the proposal builds on earlier proposals that still await approval, their authors are included.
        """
        undecided = takewhile(self._is_undecided, self.all)
        return tuple(dict.fromkeys(version.created_by for version in undecided))

    @property
    def approved(self) -> list[DestinationContract]:
        return [version for version in self.all if self._is_approved(version)]

    def redirects_credential(self, terms: Mapping[str, Any]) -> bool:
        """Return whether using `terms` would send a stored credential to a different server or account.

        Compare the transport's `server_terms` with a contract version that uses the same credential: the active
        version if possible, or else the earliest.
        """
        new = flatten(terms)
        credential_id = new.get("credential_id")
        with_credential = [version for version in self.all if str(version.credential_id) == credential_id]
        if credential_id is None or not with_credential:
            return False
        if self.active and self.active in with_credential:
            trusted = flatten(self.active.terms)
        else:
            trusted = flatten(with_credential[-1].terms)

        for name in get_terms_class(new["kind"]).server_terms:
            if isinstance(new[name], list):
                # Removing an entry, such as a host key, sends the credential nowhere new.
                if not set(new[name]).issubset(trusted[name]):
                    return True
            elif new[name] != trusted[name]:
                return True
        return False

    def may_test(self, version: DestinationContract) -> bool:
        """Return whether a connection test is allowed for a contract version.

        The version must be active or proposed, and must not redirect a stored credential to a different
        server or account. A download has no connection to test.
        """
        is_current = version in (self.active, self.proposed)
        return is_current and version.destination.traits.has_test and not self.redirects_credential(version.terms)

    def _is_approved(self, version: DestinationContract) -> bool:
        if version == self.active:
            return True
        record = get_decision(version)
        return record is not None and record.decision == Approval.CONFIRMED

    def _is_undecided(self, version: DestinationContract) -> bool:
        return version != self.active and get_decision(version) is None


def load_versions(destination: Destination) -> Versions:
    rows = DestinationContract.objects.filter(destination_id=destination.id)
    return _build_versions(destination, tuple(rows.select_related("decision").order_by("-version")))


def load_versions_without_terms(destinations: Collection[Destination]) -> dict[UUID, Versions]:
    """Return the versions by destination ID, in one query. Use `read_contract()` for the terms of any of them."""
    rows = DestinationContract.objects.filter(destination__in=destinations).defer("terms")
    by_destination = defaultdict(list)
    for version in rows.select_related("decision").order_by("-version"):
        by_destination[version.destination_id].append(version)
    return {
        destination.id: _build_versions(destination, tuple(by_destination[destination.id]))
        for destination in destinations
    }


def _build_versions(destination: Destination, versions: tuple[DestinationContract, ...]) -> Versions:
    active = next((version for version in versions if version.id == destination.active_contract_id), None)
    return Versions(versions, active)


def get_decision(version: DestinationContract) -> ContractDecision | None:
    return getattr(version, "decision", None)
