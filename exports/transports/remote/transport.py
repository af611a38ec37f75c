"""The base class of the transports with a server."""

from abc import ABC
from collections.abc import Sequence
from contextlib import closing
from datetime import datetime
from typing import Any

from exports.errors import PartnerUnavailableError
from exports.models import ExportJob, Hold
from exports.transports.base import AttemptContext, OverlappingDestination, ScanResult, get_transport_class
from exports.transports.remote import contract_overlaps, file_checks, polling, scans
from exports.transports.remote.readiness import hold_if_name_taken, hold_if_overlapping
from exports.transports.remote.server import ServerTransport
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import get_terms


class RemoteTransport[Session: RemoteSession](ServerTransport[Session], ABC):
    def is_ready(self, attempt: AttemptContext) -> bool:
        if hold_if_overlapping(self, attempt):
            return False
        return not hold_if_name_taken(self, attempt)

    def find_overlap(self, *, has_access: bool) -> OverlappingDestination | None:
        return contract_overlaps.find_overlap(self.destination, self.contract, has_access=has_access)

    def poll(self, outage: Hold | None, now: datetime) -> list[ExportJob]:
        return polling.poll(self, outage, now)

    def check_files(self, jobs: Sequence[ExportJob], observed_by: str) -> None:
        file_checks.check_files(self, jobs, observed_by)

    def scan(self, predicted: Sequence[str]) -> ScanResult:
        try:
            session = self.open_session()
        except PartnerUnavailableError as error:
            return ScanResult(set(), str(error))
        with closing(session):
            return scans.scan(session, get_terms(self.contract), self.contract.file_name, predicted)


def get_remote_class(kind: str) -> type[RemoteTransport[Any]]:
    """Return the transport of a `TransportKind`. Raise ValueError if it has no server."""
    transport = get_transport_class(kind)
    if not issubclass(transport, RemoteTransport):
        raise ValueError(f"The transport {kind} has no server.")  # noqa: TRY004 - the argument is the kind
    return transport
