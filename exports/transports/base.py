"""The interface between a transport and the worker, the background jobs and the approval of contracts."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from datetime import datetime
from importlib import import_module
from typing import ClassVar, Final, NamedTuple, Protocol
from uuid import UUID

from exports.choices import HoldCause, TransportKind
from exports.contracts.connection_report import ConnectionReport
from exports.contracts.contract import Contract
from exports.delivery.evidence import AboutToPublish, Evidence
from exports.delivery.proof_rules import Verdict
from exports.errors import PartnerUnavailableError
from exports.files.spool import ExportFile
from exports.models import Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import FailureReason, PublishingResult, WriteResult
from exports.support.credentials import Credential
from exports.support.stop_signal import StopSignal

PutNotice = Callable[[str, bytes], None]
"""Takes a file's name and its content."""

POLL: Final = "the partner poll"
"""The actor that the records of a poll name."""


class DeliveryRecorder(Protocol):
    """The interface through which a delivery stores and reads evidence, and puts a partner's exports on hold.

    If the database is unreachable for longer than the lease, `append_to_original()` and
    `load_evidence_since_approval()` raise its error. Both precede the intent to publish, so nothing is published.
    The other methods do not raise an exception if the database is unreachable.
    """

    def append(self, record: Evidence) -> bool:
        """Store an evidence record about this attempt's delivery, and return whether the database confirmed it."""

    def record_intent(self, record: AboutToPublish, *, sends_contacts: bool) -> PublishingResult:
        """Record that the worker is about to publish files. Only `RECORDED` allows it to proceed.

        `sends_contacts` is false if the partner already has the data file, so that privacy requests cannot stop it.
        """

    def append_to_original(self, record: Evidence) -> None:
        """Store an evidence record about the delivery of the export that this one replaces."""

    def load_evidence_since_approval(self) -> Sequence[Evidence]:
        """Return what has been stored for this delivery key since this replacement was created, oldest first.

        The result is empty for an export that is no replacement.

        Raises:
            NewerDataError: A newer release has stored one of the records.
        """

    def hold(self, cause: HoldCause, message: str) -> None:
        """Put the partner on hold, so that its other exports wait."""

    def hold_unreachable(self, error: PartnerUnavailableError) -> None:
        """Put the partner on hold because its server is unreachable.

        The partner's other exports wait until a periodic check finds that the server is working again.
        """

    def end_hold(self) -> None:
        """End the hold that began when the partner's server refused a delivery (a `Refused` hold).

        Call this after a successful delivery.
        """


class AttemptContext(DeliveryRecorder, Protocol):
    """All that a transport may use of the worker's attempt. The lease and the authorization stay with the worker.

    Before authorization, a transport may end the attempt with `release()` or `fail()`. Afterwards, it must end it with
    `finish()` or `complete_in()`.
    """

    id: UUID
    worker_id: str
    job: ExportJob
    contract_id: UUID
    contract: Contract
    """The version that was active when the export was claimed."""
    stop: StopSignal
    """Set when the export is cancelled, the lease is lost, or the worker must shut down."""

    @property
    def final_name(self) -> str:
        """The data file's name at the partner. The first access reserves its sequence number."""

    def read[T](self, read: Callable[[], T]) -> T:
        """Run a query, and repeat it after a lost connection for as long as the lease lasts."""

    def write_idempotent[T](self, statement: Callable[[], T]) -> T:
        """Like `read()`, for a write that is safe to repeat. A change of status is not."""

    def report_uploaded(self, size: int) -> None:
        """Show users how many bytes have been uploaded so far."""

    def release(self) -> None:
        """Have the export queued again without counting the attempt, or stop it if it was cancelled."""

    def fail(self, reason: FailureReason, detail: str) -> None:
        """Fail an export of which nothing was sent."""

    def finish(self, file: ExportFile, verdict: Verdict, evidence: Evidence | None) -> None:
        """Record the outcome of the delivery, together with its last evidence."""

    def complete_in(self, transaction: Callable[[], WriteResult]) -> None:
        """Run a transaction that both hands over the file and completes the export.

        It is repeated if it did not commit and the attempt still owns the export.
        """


class Transfer(Protocol):
    """Sends one built file. The worker calls `prepare()`, authorizes the delivery, and calls `run()` and `close()`."""

    def prepare(self) -> bool:
        """Get ready, without sending contact data. Return False after releasing or ending the attempt.

        Raises:
            PartnerUnavailableError: The worker holds the partner, and releases the attempt.
            ExportBuildError: The export fails.
            BuildStoppedError: The attempt's stop signal was set.
        """

    def run(self) -> None:
        """Hand over the file and record the outcome. Nothing is published unless `record_publishing` has applied."""

    def request_shutdown(self) -> None:
        """Make `run()` end soon. This is called from another thread."""

    def close(self) -> None:
        """Release what the transfer holds, whether or not it has run."""


class ScanResult(NamedTuple):
    """What a search of the partner's server for delivered files found."""

    names: set[str]
    problem: str
    """Why `names` may be incomplete, or an empty string."""


@dataclass(frozen=True, slots=True)
class OverlappingDestination:
    """A destination whose contract overlaps another. It may belong to a tenant that the user must not see."""

    destination: Destination
    overlap: str
    """The possible harm, and what to change."""

    def describe(self, tenant_id: UUID) -> str:
        """Explain the overlap to a user of the given tenant, revealing nothing else about other tenants."""
        is_own = self.destination.tenant_id == tenant_id
        other = f"The contract with {self.destination.name}" if is_own else "Another contract"
        return f"{other} uses the same account and the same file names. {self.overlap}"


class Transport(ABC):
    """What a transport does for one partner, under one contract version. No operation has a default.

    A transport calls `network.before_remote_wait.get()()` before it blocks on a partner or pauses, so that a
    silent server holds no database connection.
    """

    report_class: ClassVar[type[ConnectionReport]]
    credential_class: ClassVar[type[Credential]] = Credential

    def __init__(self, contract: Contract, destination: Destination) -> None:
        self.contract = contract
        self.destination = destination

    @abstractmethod
    def is_ready(self, attempt: AttemptContext) -> bool:
        """Return whether the file is worth building now. The result and the errors are as in `Transfer.prepare()`."""

    @abstractmethod
    def start(self, attempt: AttemptContext, file: ExportFile) -> Transfer:
        """Plan the delivery of a file, without contacting the partner."""

    @abstractmethod
    def test_connection(self, save: Callable[[ConnectionReport], None]) -> ConnectionReport:
        """Test the terms without sending contact data, passing the partial report to `save` after each step."""

    @abstractmethod
    def find_overlap(self, *, has_access: bool) -> OverlappingDestination | None:
        """Return another destination whose files could be mistaken for this contract's, or destroyed by them (I8).

        `has_access` is whether the contract has signed in to its account.
        """

    @abstractmethod
    def poll(self, outage: Hold | None, now: datetime) -> list[ExportJob]:
        """Do the partner's periodic work, and end its `Unreachable` hold, `outage`, if its server works again.

        Return the exports with an unknown outcome for which there may be new evidence.
        """

    @abstractmethod
    def check_files(self, jobs: Sequence[ExportJob], observed_by: str) -> None:
        """Look for the files of exports that were authorized under this contract, and record what is found.

        Raises:
            PartnerUnavailableError: Some exports were not checked.
        """

    @abstractmethod
    def scan(self, predicted: Sequence[str]) -> ScanResult:
        """Find the names of the data files that the partner shows any trace of.

        `predicted` has names to ask for in case the server hides the content of its folders.
        """

    @abstractmethod
    def open_notice_folder(self) -> AbstractContextManager[PutNotice]:
        """Yield a function that publishes a privacy notice in the folder that `notices_to` names.

        Both raise PartnerUnavailableError.
        """


def end_outage(outage: Hold) -> None:
    held = Hold.objects.filter(id=outage.id, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by=POLL, ended_reason="The destination works again.")


def get_transport_class(kind: str) -> type[Transport]:
    transport: type[Transport] = import_module(f"exports.transports.{TransportKind(kind)}.transport").TRANSPORT
    return transport


def get_transport(contract: Contract, destination: Destination) -> Transport:
    return get_transport_class(contract.connection.kind)(contract, destination)
