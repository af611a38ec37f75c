"""Whole lives of exports by the worker's own code, delivered to a partner that accepts everything at once."""

import hashlib
import io
import time
import uuid
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, cast

from exports.delivery.connections import Partner
from exports.delivery.publishing import PartnerDelivery
from exports.delivery.session import OpenFile, SftpSession
from exports.delivery.verdicts.control_files import list_files
from exports.delivery.verdicts.evidence import Found, Reply, ServerResponse, StatResult, encode
from exports.delivery.verdicts.facts import Case, ExpectedFile
from exports.files.spool import ExportFile
from exports.models import ExportJob
from exports.states import Authorization, Claim
from exports.stop_signal import StopSignal
from exports.worker.attempt import Attempt
from exports.worker.delivering import get_status
from exports.worker.recipients import Recipients
from exports.worker.writes import AttemptWrites, FinalWrite
from tests.bench.places import BenchDestination
from tests.support.routing import bind_role

WORKER = "bench:1:abcdef"
FILE = ExportFile(Path("nowhere"), 100, 6_400, hashlib.sha256(b"nothing").digest())
ACCEPTED = ServerResponse(reply=Reply.ACCEPTED)


class Nowhere:
    """As much of a Session as a delivery uses that meets no trouble; it remembers sizes alone."""

    is_broken = False
    has_posix_rename = True
    host_key = ""

    def __init__(self) -> None:
        self._sizes: dict[str, int] = {}

    def stat_many(self, names: Sequence[str], _folder: str = "") -> dict[str, StatResult]:
        """Show what was written."""
        sizes = {name: self._sizes.get(name) for name in names}
        return {
            name: StatResult(found=Found.ABSENT) if size is None else StatResult(found=Found.PRESENT, size=size)
            for name, size in sizes.items()
        }

    def stat_and_create(self, finals: Sequence[str], temporary: str) -> tuple[dict[str, StatResult], OpenFile]:
        """Show the final names and create the file."""
        return self.stat_many(finals), OpenFile(temporary, b"")

    def begin_stat_many(self, names: Sequence[str]) -> Callable[[], dict[str, StatResult]]:
        """Look later."""
        return lambda: self.stat_many(names)

    def open_early(self, _names: Sequence[str], _folder: str) -> dict[str, Any]:
        """Let nothing be read."""
        return {}

    def close_unread(self, _opened: Any) -> None:
        """Have nothing to close."""

    def identify(self, _name: str, seen: StatResult, _folder: str, _opened: None) -> StatResult:
        """Tell no more of a file than its size."""
        return seen

    def write(self, file: OpenFile, _source: Any, size: int, _progress: Any) -> Callable[[], ServerResponse]:
        """Say that all of it has arrived."""
        self._sizes[file.name] = size
        return lambda: ACCEPTED

    def begin_rename(self, temporary: str, final: str, **_: bool) -> Callable[[], ServerResponse]:
        """Rename."""
        self._sizes[final] = self._sizes.pop(temporary)
        return lambda: ACCEPTED

    def set_deadline(self, _seconds: float | None) -> None:
        """Need no bound: nothing here waits."""


class NowherePartner(Partner):
    """Needs no connection."""

    def open(self, stop: StopSignal | None = None) -> SftpSession:
        """Return a new session."""
        del stop
        return cast("SftpSession", Nowhere())

    def keep(self, session: SftpSession) -> None:
        """Forget it."""


def claim(place: BenchDestination, job: ExportJob) -> AttemptWrites:
    """Claim an export for a new attempt."""
    writes = bind_role("worker", AttemptWrites(job.id, uuid.uuid4(), WORKER, lambda: time.monotonic() + 60))
    assert writes.claim(job, place.contract_id, place.contract.max_running) is Claim.CLAIMED
    return writes


def live(place: BenchDestination) -> AttemptWrites:
    """Create, claim, authorize, deliver with all its evidence, and finish one export; return what it wrote with."""
    job = place.create()
    writes = claim(place, job)
    expected = ExpectedFile(place.contract.final_name(job.delivery_key), FILE.bytes, FILE.sha256.hex())
    delivery = PartnerDelivery(
        Case(place.contract, list_files(place.contract, expected)),
        writes.attempt_id,
        io.BytesIO,
        partner=NowherePartner(place.contract_id, place.contract),
        recorder=Attempt(job, place.contract_id, place.contract, writes, cast("Any", None)),  # only writes,
        progress=lambda _: None,
    )
    assert delivery.prepare(StopSignal()) is None
    word = writes.authorize(FILE, expected.name, Recipients([0], bytes(8192)), lease_until=time.monotonic() + 60)
    assert word is Authorization.AUTHORIZED
    verdict = delivery.run()
    delivery.close()
    status, reason = get_status(verdict.conclusion)
    assert delivery.last_evidence is not None
    detail, evidence = f"{status}: {verdict.reason}", encode(delivery.last_evidence)
    assert writes.finish_delivery(status, reason, detail, evidence) is FinalWrite.APPLIED
    return writes
