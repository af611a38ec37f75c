"""Delivers a file by storing it for download.

The intent to publish, the file and the outcome commit together, so the outcome is never unknown.
"""

# ruff: noqa: ARG002 - most operations need a server

from abc import ABC
from collections.abc import Sequence
from datetime import datetime
from typing import ClassVar, Final, NoReturn

from django.db import transaction

from exports.choices import Proof
from exports.contacts.locks import share_links
from exports.contracts.connection_report import ConnectionReport
from exports.delivery.evidence import REFUSED_INTENTS, AboutToPublish, NotPublished, NotPublishedReason, encode
from exports.delivery.proof_rules import STORED, Conclusion, Verdict
from exports.errors import ExportBuildError, ExportError, PartnerUnavailableError
from exports.files.spool import ExportFile
from exports.models import DeletionCause, ExportAttemptEvent, ExportJob, Hold, Recall, RecallState, StoredFile
from exports.models.downloads import MAX_FILE_BYTES, MAX_FILE_MEGABYTES
from exports.states import PublishingResult, Status, WriteResult
from exports.support.failpoints import failpoint
from exports.transports.base import AttemptContext, ScanResult, Transport, end_outage
from exports.transports.stored.storage import FileUnreadableError, store_file

_FILE_LOST: Final = NotPublished(
    reason=NotPublishedReason.FILE_LOST, text="Our system lost the file that it had built."
)


class _NotStoredError(ExportError):
    """Rolls the transaction back."""

    def __init__(self, evidence: NotPublished) -> None:
        super().__init__()
        self.evidence = evidence


class DownloadTransfer:
    def __init__(self, attempt: AttemptContext, file: ExportFile) -> None:
        self._attempt = attempt
        self._file = file

    def prepare(self) -> bool:
        if self._file.bytes > MAX_FILE_BYTES:
            raise ExportBuildError(
                f"The file is larger than {MAX_FILE_MEGABYTES} MB, the limit for a download.",
                "Compress it in the contract, or split the selection into several exports.",
            )
        return True

    def run(self) -> None:
        try:
            self._attempt.complete_in(self._store)
        except _NotStoredError as error:
            verdict = Verdict(Conclusion.NOT_DELIVERED, Proof.NOT_PUBLISHED, "The file was not stored.")
            self._attempt.finish(self._file, verdict, error.evidence)

    @transaction.atomic(durable=True)
    def _store(self) -> WriteResult:
        attempt = self._attempt

        # An erasure that committed during this transaction would miss the file.
        share_links(attempt.job.tenant_id)
        intent = ExportAttemptEvent.objects.record_publishing(
            job_id=attempt.job.id,
            attempt_id=attempt.id,
            observed_by=attempt.worker_id,
            detail=encode(AboutToPublish(files=(), for_download=True)),
            deadline_seconds=attempt.contract.connection.deadline_seconds,
            sends_contacts=True,
        )
        if intent is not PublishingResult.RECORDED:
            raise _NotStoredError(REFUSED_INTENTS[intent])
        failpoint("store.after_intent")
        try:
            store_file(attempt.job, self._file)
        except FileUnreadableError as error:
            raise _NotStoredError(_FILE_LOST) from error
        written = ExportJob.objects.finish_delivery(
            job_id=attempt.job.id,
            attempt_id=attempt.id,
            worker_id=attempt.worker_id,
            outcome=Status.COMPLETED,
            reason=None,
            explanation=STORED.reason,
        )
        # After the lock on the export's row: a recall is either seen here, or sees the file and deletes it itself.
        if Recall.objects.filter(job_id=attempt.job.id).exclude(state=RecallState.NOT_NEEDED).exists():
            StoredFile.objects.filter(job_id=attempt.job.id).delete_content(DeletionCause.RECALL)
        transaction.set_rollback(written is not WriteResult.APPLIED)
        failpoint("store.before_commit")
        return written

    def request_shutdown(self) -> None:
        """Do nothing: storing takes seconds, and an interrupted transaction leaves nothing behind."""

    def close(self) -> None:
        pass


class StoredTransport(Transport, ABC):
    """There is no server, so there is nothing to share with another partner, or to look at."""

    report_class = ConnectionReport
    unscanned: ClassVar[str]
    """Whom to ask instead of scanning a server."""

    def is_ready(self, attempt: AttemptContext) -> bool:
        return True

    def start(self, attempt: AttemptContext, file: ExportFile) -> DownloadTransfer:
        return DownloadTransfer(attempt, file)

    def find_overlap(self, *, has_access: bool) -> None:
        return None

    def poll(self, outage: Hold | None, now: datetime) -> list[ExportJob]:
        if outage:
            end_outage(outage)
        return []

    def check_files(self, jobs: Sequence[ExportJob], observed_by: str) -> None:
        pass

    def scan(self, predicted: Sequence[str]) -> ScanResult:
        return ScanResult(set(), self.unscanned)

    def open_notice_folder(self) -> NoReturn:
        raise PartnerUnavailableError("The partner has no folder for notices. Contact the partner.")
