"""The transport of a file that the user who started its export downloads."""

from collections.abc import Callable
from typing import Final

from exports.contracts.connection_report import ConnectionReport
from exports.transports.stored.transport import StoredTransport


class DownloadTransport(StoredTransport):
    unscanned = "Downloads cannot be checked. Ask the downloaders which files they have passed on."

    def test_connection(self, save: Callable[[ConnectionReport], None]) -> ConnectionReport:  # noqa: ARG002
        return ConnectionReport()


TRANSPORT: Final = DownloadTransport
