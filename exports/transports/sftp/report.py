"""What a connection test found out about an SFTP server."""

from enum import StrEnum
from typing import Any

from pydantic import BaseModel

from exports.contracts.connection import ConnectionTerms
from exports.contracts.connection_report import ConnectionReport
from exports.transports.sftp.terms import ExistenceCheck, Publishing


class StepName(StrEnum):
    """The steps of a connection test, in their order."""

    CONNECT = "connect"
    WRITE = "write"
    STAT = "stat"
    READ = "read"
    RENAME = "rename"
    REPLACE = "replace"
    REMOVE = "remove"


class Findings(BaseModel, frozen=True):
    """The capabilities of an SFTP server, as detected by a connection test.

    Each attribute has the same name as the corresponding term.
    """

    publishing: Publishing = Publishing.RENAME
    immediate_pickup: bool = False
    existence_check: ExistenceCheck = ExistenceCheck.STAT
    may_read: bool = True
    may_remove: bool = True


class SftpReport(ConnectionReport, frozen=True):
    """The result of testing an SFTP server.

    Attributes:
        host_key: The fingerprint of the host key that the server used.
        offered_host_key: The server's public key. Set only if the contract does not list this key.
            A user must verify the key.
        findings: The server's capabilities, or None if the test ended early.
    """

    server: str = ""
    host_key: str = ""
    offered_host_key: str = ""
    findings: Findings | None = None

    @property
    def refuses_taken_names(self) -> bool | None:
        for step in self.steps:
            if step.name == StepName.REPLACE:
                return step.passed
        return None

    def suggest_changes(self, terms: ConnectionTerms) -> dict[str, Any]:
        found = dict(self.findings) if self.findings else {}
        if not found.get("immediate_pickup"):
            found.pop("immediate_pickup", None)  # The partner's importer may ignore test files.
        if found.get("publishing") is Publishing.DIRECT:
            found["temporary_folder"] = ""
        if found.get("may_read") and found["existence_check"] is not ExistenceCheck.NOT_ALLOWED:
            found.pop("may_read")  # Read-back doubles the traffic, so it is suggested only when necessary.
        return {name: value for name, value in found.items() if getattr(terms, name) != value}
