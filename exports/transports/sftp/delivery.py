"""The steps that an export attempt takes on an SFTP server. `publishing` has the protocol itself."""

from typing import Final

from exports.files.spool import ExportFile
from exports.transports.base import AttemptContext
from exports.transports.remote.delivery_log import open_case
from exports.transports.remote.readiness import end_obstructed
from exports.transports.sftp.connections import SessionPool
from exports.transports.sftp.fencing import begin_fencing
from exports.transports.sftp.publishing import Publisher


class SftpTransfer:
    def __init__(self, attempt: AttemptContext, file: ExportFile, pool: SessionPool) -> None:
        self._attempt: Final = attempt
        self._file: Final = file
        self._publisher: Final = Publisher(
            open_case(attempt, file),
            attempt.id,
            file.open,
            pool=pool,
            recorder=attempt,
            progress=attempt.report_uploaded,
        )

    def prepare(self) -> bool:
        """Fence earlier attempts and check the folder. If the name is taken, the export waits or fails."""
        attempt = self._attempt
        verdict = self._publisher.prepare(attempt.stop, begin_fencing(attempt))
        if verdict is not None:
            end_obstructed(attempt, verdict)
        return verdict is None

    def run(self) -> None:
        verdict = self._publisher.run()
        self._attempt.finish(self._file, verdict, self._publisher.last_evidence)

    def request_shutdown(self) -> None:
        self._publisher.request_shutdown()

    def close(self) -> None:
        self._publisher.close()
