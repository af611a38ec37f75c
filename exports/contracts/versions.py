"""The versions of a destination's contract: who wrote them, what was decided about them, and which is in force."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import takewhile
from typing import Any
from uuid import UUID

from pydantic import ValidationError

from exports.contracts.contract import Contract
from exports.models import ContractDecision, Destination, DestinationContract
from exports.states import Approval


@lru_cache(maxsize=1_024)
def find_contract(version_id: UUID | str | None) -> Contract | None:
    """Return the terms of a version. They are cached, because versions are immutable.

    None where there is no such version, or where it breaks a rule that was added since. Database errors pass through.
    """
    try:
        version = DestinationContract.objects.get(id=UUID(str(version_id)))
        return Contract.model_validate(version.terms)
    except (ValueError, ValidationError, DestinationContract.DoesNotExist):
        return None


@dataclass(frozen=True, slots=True)
class Versions:
    """All versions of one destination's contract, the latest first."""

    all: tuple[DestinationContract, ...]
    active: DestinationContract | None

    @property
    def latest(self) -> DestinationContract | None:
        """The version written last, whatever was decided about it."""
        return self.all[0] if self.all else None

    @property
    def latest_number(self) -> int:
        """Its number; 0 before the first version."""
        return self.latest.version if self.latest else 0

    @property
    def proposed(self) -> DestinationContract | None:
        """The version that waits for a second person."""
        return self.latest if self.latest and self._is_open(self.latest) else None

    @property
    def base(self) -> DestinationContract | None:
        """The version that the next one changes: the proposed one, else the one in force."""
        return self.proposed or self.active

    @property
    def authors(self) -> tuple[str, ...]:
        """Who wrote the proposed version and the undecided ones it builds upon, the latest first."""
        return tuple(dict.fromkeys(version.created_by for version in takewhile(self._is_open, self.all)))

    @property
    def approved(self) -> list[DestinationContract]:
        """The versions that are or were in force, the latest first."""
        return [
            version
            for version in self.all
            if version == self.active or ((made := get_decision(version)) and made.decision == Approval.CONFIRMED)
        ]

    def redirects_credential(self, terms: Mapping[str, Any]) -> bool:
        """Return whether `terms` would send a stored credential to a server that it was not entered or approved for.

        A credential belongs to the host, port, user and host keys of the version in force if that version uses it, and
        otherwise to those of the first version that used it.
        """
        credential_id = terms.get("credential_id")
        users = [version for version in self.all if version.terms.get("credential_id") == credential_id]
        if credential_id is None or not users:
            return False
        trusted = (self.active if self.active and self.active in users else users[-1]).terms
        is_same_account = all(terms[name] == trusted[name] for name in ("host", "port", "user"))
        return not (is_same_account and set(terms["host_keys"]) <= set(trusted["host_keys"]))

    def may_test(self, version: DestinationContract) -> bool:
        """Return whether a connection test may authenticate with this version's credential at its server."""
        return version in (self.active, self.proposed) and not self.redirects_credential(version.terms)

    def _is_open(self, version: DestinationContract) -> bool:
        return version != self.active and get_decision(version) is None


def load_versions(destination: Destination) -> Versions:
    """Read all versions of a destination's contract with their decisions, in one query."""
    rows = DestinationContract.objects.filter(destination_id=destination.id)
    versions = tuple(rows.select_related("decision").order_by("-version"))
    active = next((each for each in versions if each.id == destination.active_contract_id), None)
    return Versions(versions, active)


def get_decision(version: DestinationContract) -> ContractDecision | None:
    """Return the decision about a version, None while there is none."""
    return getattr(version, "decision", None)
