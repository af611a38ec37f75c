"""Helpers for delivering files to a test SFTP server. They do not need a database."""

import hashlib
import os
import uuid
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace
from io import BytesIO
from pathlib import Path
from typing import Any
from uuid import UUID

from exports.choices import HoldCause
from exports.contracts.contract import Contract
from exports.delivery.control_files import list_files
from exports.delivery.evidence import AboutToPublish, Evidence, Reply
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.proof_rules import Conclusion, Verdict
from exports.states import PublishingResult
from exports.support.credentials import Secret
from exports.support.stop_signal import StopSignal
from exports.transports.sftp import connections
from exports.transports.sftp.preflight import EarlierFile
from exports.transports.sftp.publishing import Publisher
from exports.transports.sftp.session import OpenFile, SftpSession
from exports.transports.sftp.terms import SftpTerms, get_terms


@dataclass(frozen=True)
class TestPartner:
    """A running SFTP server with its contract and credential. `root` is its delivery folder on the local disk."""

    __test__ = False

    name: str
    root: Path
    contract: Contract
    secret: Secret

    @property
    def terms(self) -> SftpTerms:
        return get_terms(self.contract)

    def with_terms(self, **changes: Any) -> TestPartner:
        """Return a copy of this test partner with the given contract terms changed."""
        return replace(self, contract=Contract.from_flat(self.contract.model_dump() | changes))

    @contextmanager
    def session(self) -> Iterator[SftpSession]:
        """Open an SFTP session for the duration of the block."""
        session = connections.connect(self.terms, self.secret)
        try:
            yield session
        finally:
            session.close()

    def read_folder(self) -> dict[str, bytes]:
        """Return the content of each file in `root` by its name. The server need not allow reading, or still run."""
        return {path.name: path.read_bytes() for path in self.root.iterdir()}

    def put(self, name: str, content: bytes) -> None:
        """Create a file over SFTP.

        The file is not written directly to the local folder `root`, because that would bypass the directory
        cache of some servers.
        """
        with self.session() as session:
            file = session.create(name)
            assert isinstance(file, OpenFile), file
            assert session.write(file, BytesIO(content), len(content))().reply is Reply.ACCEPTED

    def read(self, name: str) -> bytes | None:
        """Read a file over SFTP.

        Reading directly from the local folder `root` would miss writes that the server has cached.
        """
        with self.with_terms(may_read=True).session() as session:
            return session.read(name, "", 10_000_000)

    def names(self) -> list[str]:
        """List the files in the delivery folder over SFTP."""
        with self.session() as session:
            return sorted(name for name, seen in (session.list_names() or {}).items() if seen.is_file)


@dataclass(frozen=True)
class _WithSecret(connections.SessionPool):
    """A `SessionPool` that connects with a given credential and never reuses a session."""

    secret: Secret = field(default_factory=Secret)

    def open(self, stop: StopSignal | None = None) -> SftpSession:
        return connections.connect(self.terms, self.secret, stop)

    def release(self, session: SftpSession) -> None:
        session.close()


@dataclass
class MemoryRecorder:
    """An in-memory `DeliveryRecorder` for tests. The `may_publish` callback decides whether a file may be published."""

    evidence: list[Evidence] = field(default_factory=list)
    holds: list[tuple[HoldCause, str]] = field(default_factory=list)
    ended_holds: int = 0
    may_publish: Callable[[AboutToPublish], bool] = lambda _: True
    has_objection: Callable[[], bool] = lambda: False
    on_hold: Callable[[], None] = lambda: None

    def append(self, record: Evidence) -> bool:
        self.evidence.append(record)
        return True

    def record_intent(self, record: AboutToPublish, *, sends_contacts: bool) -> PublishingResult:
        if not self.may_publish(record):
            return PublishingResult.NOT_OWNER
        if sends_contacts and self.has_objection():
            return PublishingResult.CONTACT_SUPPRESSED
        self.evidence.append(record)
        return PublishingResult.RECORDED

    def append_to_original(self, record: Evidence) -> None:
        """Discard the record: these tests have no history for the original."""

    def load_evidence_since_approval(self) -> tuple[Evidence, ...]:
        return ()

    def hold(self, cause: HoldCause, message: str) -> None:
        self.holds.append((cause, message))
        self.on_hold()

    def hold_unreachable(self, error: Exception) -> None:
        self.hold(HoldCause.UNREACHABLE, str(error))

    def end_hold(self) -> None:
        self.ended_holds += 1


@dataclass
class DeliveryAttempt:
    """A simulated export that makes one attempt to deliver `content` over SFTP.

    A new export gets a random delivery key. A replacement reuses the delivery key of the original export.
    """

    partner: TestPartner
    content: bytes = field(default_factory=lambda: os.urandom(100_000))
    key: str = field(default_factory=lambda: uuid.uuid4().hex)
    attempt_id: UUID = field(default_factory=uuid.uuid4)
    recorder: MemoryRecorder = field(default_factory=MemoryRecorder)
    original: DeliveryAttempt | None = None
    may_overwrite: bool = False

    @property
    def file(self) -> ExpectedFile:
        """The data file's name, size and hash."""
        name = self.partner.contract.final_name(self.key)
        return ExpectedFile(name, len(self.content), hashlib.sha256(self.content).hexdigest())

    @property
    def delivered(self) -> bytes | None:
        """The content of the delivered file on the SFTP server."""
        return self.partner.read(self.file.name)

    def replace(self, content: bytes | None = None, **changes: Any) -> DeliveryAttempt:
        """Return a `DeliveryAttempt` for a replacement of this export, with the same delivery key."""
        return DeliveryAttempt(self.partner, content or os.urandom(100_000), self.key, original=self, **changes)

    def plan(self) -> Publisher:
        """Return a `Publisher` for this export's file, like the one that a worker creates after a build."""
        proof = self.partner.contract.proof
        case = Case(
            terms=proof,
            files=list_files(proof, self.file),
            original=self.original.file if self.original else None,
            may_overwrite=self.may_overwrite,
        )
        return Publisher(
            case,
            self.attempt_id,
            lambda: BytesIO(self.content),
            pool=_WithSecret(uuid.uuid4(), self.partner.terms, secret=self.partner.secret),
            recorder=self.recorder,
            progress=lambda _: None,
        )

    def deliver(self, earlier: tuple[EarlierFile, ...] = ()) -> Verdict:
        """Prepare the delivery, run it, and return its verdict. Exceptions from `prepare()` are not caught."""
        delivery = self.plan()
        try:
            return delivery.prepare(StopSignal(), earlier) or delivery.run()
        finally:
            delivery.close()

    def deliver_completely(self) -> Verdict:
        """Run the delivery and assert that its verdict is `Completed`."""
        verdict = self.deliver()
        assert verdict.conclusion is Conclusion.COMPLETED, (verdict, self.recorder)
        return verdict

    def deliver_until_held(self) -> Verdict:
        """Run the delivery until it calls `recorder.hold()`, then stop it and return its `Verdict`.

        Otherwise, the delivery would keep retrying until its deadline.
        """
        with closing(self.plan()) as delivery:
            self.recorder.on_hold = delivery.request_shutdown
            assert delivery.prepare(StopSignal()) is None
            return delivery.run()
