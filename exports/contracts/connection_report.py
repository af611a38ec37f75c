"""What a connection test found at a partner's server, and what that suggests to change in the contract."""

from enum import StrEnum
from typing import Any

from pydantic import BaseModel, ConfigDict

from exports.contracts.contract import Contract
from exports.contracts.delivery import ExistenceCheck, Publishing


class StepName(StrEnum):
    """The steps of a connection test, in their order."""

    CONNECT = "connect"
    WRITE = "write"
    STAT = "stat"
    READ = "read"
    RENAME = "rename"
    REPLACE = "replace"
    REMOVE = "remove"


class _Part(BaseModel):
    model_config = ConfigDict(frozen=True)


class Step(_Part):
    """One step and its result in a sentence. One that did not pass ends the test only if it says so in `problem`."""

    name: StepName
    passed: bool
    text: str
    seconds: float


class Findings(_Part):
    """How the server behaves, under the names of the contract's fields."""

    publishing: Publishing = Publishing.RENAME
    immediate_pickup: bool = False
    existence_check: ExistenceCheck = ExistenceCheck.STAT
    may_read: bool = True
    may_remove: bool = True


class ConnectionReport(_Part):
    """One connection test. `problem` says what ended it early and what to do; then there are no findings.

    `host_key` is the fingerprint of the key by which the server proved itself. `offered_host_key` is a whole public key
    that the contract does not name: compare it with the partner before you add it.
    """

    steps: tuple[Step, ...] = ()
    server: str = ""
    host_key: str = ""
    offered_host_key: str = ""
    findings: Findings | None = None
    problem: str = ""

    def suggest_changes(self, contract: Contract) -> dict[str, Any]:
        """Return the contract's fields that do not fit the server, each with the value that does."""
        found = dict(self.findings) if self.findings else {}
        if not found.get("immediate_pickup"):
            found.pop("immediate_pickup", None)  # the partner's program may not take test files
        if found.get("publishing") is Publishing.DIRECT:
            found["temporary_folder"] = ""
        if found.get("may_read") and found["existence_check"] is not ExistenceCheck.NOT_ALLOWED:
            found.pop("may_read")  # reading every file back costs as much as sending it: people decide
        return {name: value for name, value in found.items() if getattr(contract, name) != value}
