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


class Suggestions(BaseModel, frozen=True):
    """The terms that should change to suit an SFTP server. None leaves a term as it is."""

    publishing: Publishing | None = None
    temporary_folder: str | None = None
    temporary_name: str | None = None
    existence_check: ExistenceCheck | None = None
    immediate_pickup: bool | None = None
    may_read: bool | None = None
    may_remove: bool | None = None
    accepted_is_delivered: bool | None = None


class SftpReport(ConnectionReport, frozen=True):
    """The result of testing an SFTP server.

    Attributes:
        host_key: The fingerprint of the host key that the server used.
        offered_host_key: The server's public key. Set only if the contract does not list this key.
            A user must verify the key.
    """

    server: str = ""
    host_key: str = ""
    offered_host_key: str = ""
    suggestions: Suggestions = Suggestions()

    @property
    def refuses_taken_names(self) -> bool | None:
        for step in self.steps:
            if step.name == StepName.REPLACE:
                return step.passed
        return None

    def suggest_changes(self, terms: ConnectionTerms) -> dict[str, Any]:
        suggested = self.suggestions.model_dump(exclude_none=True)
        return {name: value for name, value in suggested.items() if getattr(terms, name) != value}
