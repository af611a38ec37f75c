"""The SFTP implementation of `exports.transports.base.Transport`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Final

from exports.contracts.contract import Contract
from exports.files.spool import ExportFile
from exports.models import Destination, ExportJob, Hold
from exports.transports.base import OverlappingDestination, Transport
from exports.transports.sftp import contract_overlaps, file_checks, notices, polling, scans
from exports.transports.sftp.connection_test import run_connection_test
from exports.transports.sftp.connections import SessionPool, open_session
from exports.transports.sftp.delivery import SftpDelivery, hold_if_name_taken, hold_if_overlapping
from exports.transports.sftp.report import SftpReport
from exports.transports.sftp.terms import get_terms

if TYPE_CHECKING:
    from exports.worker.attempt import Attempt


class SftpTransport(Transport):
    report_class = SftpReport

    def __init__(self, contract: Contract) -> None:
        super().__init__(contract)
        self._terms: Final = get_terms(contract)

    def is_ready(self, attempt: Attempt) -> bool:
        pool = SessionPool(attempt.contract_id, self._terms)
        return not (hold_if_overlapping(attempt, pool) or hold_if_name_taken(attempt, pool))

    def start(self, attempt: Attempt, file: ExportFile) -> SftpDelivery:
        return SftpDelivery(attempt, file, SessionPool(attempt.contract_id, self._terms))

    def test_connection(self, save: Callable[[SftpReport], None]) -> SftpReport:
        return run_connection_test(self._terms, open_session, save)

    def find_overlap(self, destination: Destination, *, has_access: bool) -> OverlappingDestination | None:
        return contract_overlaps.find_overlap(destination, self.contract, has_access=has_access)

    def poll(self, destination: Destination, outage: Hold | None, now: datetime) -> list[ExportJob]:
        return polling.poll(destination, self.contract, outage, now)

    def check_files(self, jobs: Sequence[ExportJob], observed_by: str) -> None:
        file_checks.check_files(self._terms, jobs, observed_by)

    def scan(self, predicted: Sequence[str]) -> tuple[set[str], str]:
        return scans.scan(self._terms, self.contract.file_name, predicted)

    def put_notice(self, name: str, body: bytes) -> None:
        notices.put_notice(self._terms, self.contract.notices_to, name, body)


TRANSPORT: Final = SftpTransport
