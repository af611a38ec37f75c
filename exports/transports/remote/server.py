"""What the shared code needs from a transport with a server."""

from abc import abstractmethod
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing
from typing import ClassVar, Self
from uuid import UUID

from exports.contracts.connection import ConnectionTerms
from exports.contracts.contract import Contract
from exports.contracts.versions import load_versions, read_contract
from exports.delivery.evidence import Evidence
from exports.delivery.facts import Case
from exports.support.credentials import Credential
from exports.transports.base import AttemptContext, Transport
from exports.transports.remote.session import RemoteSession


class ServerTransport[Session: RemoteSession](Transport):
    """The operations that differ between servers. `RemoteTransport` builds the rest of `Transport` on them."""

    credential_class: ClassVar[type[Credential]]

    @classmethod
    @abstractmethod
    def open_folder(cls, terms: ConnectionTerms, credential: Credential | None, tenant_id: UUID) -> RemoteSession:
        """Sign in for a sync, within its allowed networks. Raise PartnerUnavailableError on failure."""

    @abstractmethod
    def open_session(self) -> Session:
        """Sign in with the contract's credential, or raise PartnerUnavailableError."""

    def borrow_session(self, attempt: AttemptContext) -> AbstractContextManager[Session]:  # noqa: ARG002
        """Sign in for a check before the build. A transport may keep the session for the attempt's delivery."""
        return closing(self.open_session())

    def for_account_of(self, earlier: Contract) -> Self:
        """Return the transport for the account of an earlier version, with its latest approved credential."""
        for version in load_versions(self.destination).approved:
            contract = read_contract(version.id)
            if contract and contract.connection.account == earlier.connection.account:
                return type(self)(contract, self.destination)
        return type(self)(earlier, self.destination)

    @abstractmethod
    def check_uploads(self, session: Session) -> None:
        """Raise PartnerUnavailableError unless a delivery would get past its preparation. This publishes nothing."""

    @abstractmethod
    def clean_up(self, session: Session) -> None:
        """Remove the incomplete uploads of attempts that have ended, and record `CleanedUp` (invariant I14)."""

    @abstractmethod
    def publish_missing_files(
        self, session: Session, case: Case, attempt_id: UUID, record: Callable[[Evidence], bool]
    ) -> Iterator[Evidence]:
        """Publish the control files that the partner lacks, and yield the evidence of each try for the caller to store.

        Stop at the first file that fails, because a control file may promise that the ones before it are there.
        `record` stores evidence, and returns whether the attempt may still publish. Each try needs its intent first.
        """
