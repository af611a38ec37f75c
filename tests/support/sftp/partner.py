"""A partner under test: how it is reached, where its files lie, and a delivery to it without a database."""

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

from exports.contracts.contract import Contract
from exports.credentials import Secret
from exports.delivery import connections
from exports.delivery.preflight import EarlierFile
from exports.delivery.publishing import PartnerDelivery
from exports.delivery.session import OpenFile, SftpSession
from exports.delivery.verdicts.control_files import list_files
from exports.delivery.verdicts.evidence import AboutToPublish, Evidence, Reply
from exports.delivery.verdicts.facts import Case, ExpectedFile
from exports.delivery.verdicts.proof_rules import Conclusion, Verdict
from exports.states import HoldCause
from exports.stop_signal import StopSignal


@dataclass(frozen=True)
class TestPartner:
    """One server. `root` is its folder on this machine, to look behind its answers."""

    __test__ = False

    name: str
    root: Path
    contract: Contract
    secret: Secret

    def agree(self, **changes: Any) -> "TestPartner":
        """Return the same partner under a changed contract."""
        return replace(self, contract=Contract.model_validate(self.contract.model_dump() | changes))

    @contextmanager
    def session(self) -> Iterator[SftpSession]:
        """Open a session for the time of the block."""
        session = connections.connect(self.contract, self.secret)
        try:
            yield session
        finally:
            session.close()

    def put(self, name: str, content: bytes) -> None:
        """Have a file there that we did not deliver. Through the server, as some remember what is in a folder."""
        with self.session() as session:
            file = session.create(name)
            assert isinstance(file, OpenFile), file
            assert session.write(file, BytesIO(content), len(content))().reply is Reply.ACCEPTED

    def read(self, name: str) -> bytes | None:
        """Return what the server has under a name; some write to their disk only later."""
        with self.agree(may_read=True).session() as session:
            return session.read(name, "", 10_000_000)

    def names(self) -> list[str]:
        """Return what the server shows in the partner's folder."""
        with self.session() as session:
            return sorted(name for name, seen in (session.list_names() or {}).items() if seen.is_file)


@dataclass(frozen=True)
class _WithSecret(connections.Partner):
    """Connects with a secret at hand instead of a stored one."""

    secret: Secret = field(default_factory=Secret)

    def open(self, stop: StopSignal | None = None) -> SftpSession:
        return connections.connect(self.contract, self.secret, stop)

    def keep(self, session: SftpSession) -> None:
        session.close()


@dataclass
class DeliveryRecorder:
    """Keeps in memory what a delivery writes down. `may_publish` answers each announcement."""

    evidence: list[Evidence] = field(default_factory=list)
    holds: list[tuple[HoldCause, str]] = field(default_factory=list)
    ended_holds: int = 0
    may_publish: Callable[[AboutToPublish], bool] = lambda _: True
    on_hold: Callable[[], None] = lambda: None

    def append(self, record: Evidence) -> None:
        """Keep a record."""
        self.evidence.append(record)

    def announce(self, record: AboutToPublish) -> bool:
        """Keep an announcement, if the test allows it."""
        allowed = self.may_publish(record)
        if allowed:
            self.evidence.append(record)
        return allowed

    def confirm_ownership(self) -> bool:
        """Report that no takeover has happened."""
        return True

    def hold(self, cause: HoldCause, message: str) -> None:
        """Keep a hold."""
        self.holds.append((cause, message))
        self.on_hold()

    def hold_unreachable(self, error: Exception) -> None:
        self.hold(HoldCause.UNREACHABLE, str(error))

    def end_hold(self) -> None:
        """Count an end."""
        self.ended_holds += 1


@dataclass
class Export:
    """One attempt to deliver some content. Each has a delivery key of its own unless it replaces another."""

    partner: TestPartner
    content: bytes = field(default_factory=lambda: os.urandom(100_000))
    key: str = field(default_factory=lambda: uuid.uuid4().hex)
    attempt_id: UUID = field(default_factory=uuid.uuid4)
    recorder: DeliveryRecorder = field(default_factory=DeliveryRecorder)
    original: "Export | None" = None
    may_overwrite: bool = False

    @property
    def file(self) -> ExpectedFile:
        """The data file as cutoff 2 records it."""
        name = self.partner.contract.final_name(self.key)
        return ExpectedFile(name, len(self.content), hashlib.sha256(self.content).hexdigest())

    @property
    def delivered(self) -> bytes | None:
        """What the partner has under the final name."""
        return self.partner.read(self.file.name)

    def replace(self, content: bytes | None = None, **changes: Any) -> "Export":
        """Return a replacement of this export."""
        return Export(self.partner, content or os.urandom(100_000), self.key, original=self, **changes)

    def plan(self) -> PartnerDelivery:
        """Return the delivery, as a worker makes it after the build."""
        contract = self.partner.contract
        case = Case(
            contract=contract,
            files=list_files(contract, self.file),
            original=self.original.file if self.original else None,
            may_overwrite=self.may_overwrite,
        )
        return PartnerDelivery(
            case,
            self.attempt_id,
            lambda: BytesIO(self.content),
            partner=_WithSecret(uuid.uuid4(), contract, secret=self.partner.secret),
            recorder=self.recorder,
            progress=lambda _: None,
        )

    def deliver(self, earlier: tuple[EarlierFile, ...] = ()) -> Verdict:
        """Prepare, and deliver where nothing stands in the way; ConnectError and PartnerRefusedError pass through."""
        delivery = self.plan()
        try:
            return delivery.prepare(StopSignal(), earlier) or delivery.run()
        finally:
            delivery.close()

    def deliver_completely(self) -> Verdict:
        """Deliver, and check that it is completed and that the partner has exactly the right file."""
        verdict = self.deliver()
        assert verdict.conclusion is Conclusion.COMPLETED, (verdict, self.recorder)
        return verdict

    def deliver_until_held(self) -> Verdict:
        """Deliver, but shut down at the first hold instead of retrying until the deadline."""
        with closing(self.plan()) as delivery:
            self.recorder.on_hold = delivery.request_shutdown
            assert delivery.prepare(StopSignal()) is None
            return delivery.run()
