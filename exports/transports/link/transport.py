"""The transport of a file that the partner collects with a link."""

import time
from collections.abc import Callable
from typing import Final

from exports.contracts.connection_report import ConnectionReport, ConnectionTestStep
from exports.support.mail_errors import log_mail_failure
from exports.transports.link.mails import find_missing_setting, send_test
from exports.transports.stored.transport import StoredTransport


class LinkTransport(StoredTransport):
    unscanned = "Links cannot be checked. Ask the partner which files it has collected."

    def test_connection(self, save: Callable[[ConnectionReport], None]) -> ConnectionReport:
        if problem := find_missing_setting():
            return ConnectionReport(problem=problem)
        steps: tuple[ConnectionTestStep, ...] = ()
        for address in self.contract.connection.collectors.addresses:
            started_at = time.monotonic()
            try:
                send_test(address, self.destination)
            except OSError as error:
                reason = log_mail_failure("test_mail_failed", error)
                return ConnectionReport(steps=steps, problem=f"The test message to {address} was not sent: {reason}")
            text = f"The mail server has accepted a test message to {address}. Ask whether it has arrived."
            steps += (ConnectionTestStep(name=address, passed=True, text=text, seconds=time.monotonic() - started_at),)
            save(ConnectionReport(steps=steps))
        return ConnectionReport(steps=steps)


TRANSPORT: Final = LinkTransport
