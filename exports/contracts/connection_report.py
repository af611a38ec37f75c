"""The report of a connection test, including suggested changes to the contract."""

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


class _FrozenModel(BaseModel):
    model_config = ConfigDict(frozen=True)


class Step(_FrozenModel):
    """The result of one step of a connection test. The connection test may continue after a failed step."""

    name: StepName
    passed: bool
    text: str
    seconds: float


class Findings(_FrozenModel):
    """The capabilities of an SFTP server, as detected by a connection test.

    Each attribute has the same name as the corresponding contract field.
    """

    publishing: Publishing = Publishing.RENAME
    immediate_pickup: bool = False
    existence_check: ExistenceCheck = ExistenceCheck.STAT
    may_read: bool = True
    may_remove: bool = True


class ConnectionReport(_FrozenModel):
    """The result of a connection test.

    Attributes:
        host_key: The fingerprint of the host key that the server used.
        offered_host_key: The server's public key. Set only if the contract does not list this key.
            A user must verify the key.
        findings: The server's capabilities, or None if the test ended early.
        problem: The error that ended the test early, and advice on fixing it.
        problem_step: The step at which `problem` occurred, if any.
    """

    steps: tuple[Step, ...] = ()
    server: str = ""
    host_key: str = ""
    offered_host_key: str = ""
    findings: Findings | None = None
    problem: str = ""
    problem_step: StepName | None = None

    @property
    def other_steps(self) -> list[Step]:
        """The steps of the connection test, excluding any failed step that is already described in `problem`."""
        return [step for step in self.steps if step.passed or step.name is not self.problem_step]

    @property
    def refuses_taken_names(self) -> bool | None:
        """Whether the server refuses to publish a file under a name that is taken. None if that was not tested."""
        return next((step.passed for step in self.steps if step.name is StepName.REPLACE), None)

    def suggest_changes(self, contract: Contract) -> dict[str, Any]:
        """Return the contract fields that should change, mapped to their suggested values.

        The suggestions are based on the results of the connection test.
        """
        found = dict(self.findings) if self.findings else {}
        if not found.get("immediate_pickup"):
            found.pop("immediate_pickup", None)  # The partner's importer may ignore test files.
        if found.get("publishing") is Publishing.DIRECT:
            found["temporary_folder"] = ""
        if found.get("may_read") and found["existence_check"] is not ExistenceCheck.NOT_ALLOWED:
            found.pop("may_read")  # Read-back doubles the traffic, so it is suggested only when necessary.
        return {name: value for name, value in found.items() if getattr(contract, name) != value}
