"""Helpers that connect to a test SFTP server, and run the connection test against it."""

from functools import partial
from typing import Any

import pytest

from exports.support.credentials import Secret
from exports.transports.sftp import connections
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connection_test import run_connection_test
from exports.transports.sftp.report import SftpReport
from tests.support.sftp.partner import TestPartner


def get_connect_error(partner: TestPartner, secret: Secret | None = None, **changes: Any) -> ConnectError:
    """Assert that connecting fails, and return the error."""
    with pytest.raises(ConnectError) as caught:
        connections.connect(partner.with_terms(**changes).terms, secret or partner.secret)
    return caught.value


def run_test(partner: TestPartner) -> SftpReport:
    """Run the connection test with the partner's contract and credential."""
    return run_connection_test(partner.contract, partial(connections.connect, secret=partner.secret))


def get_advice(partner: TestPartner, **terms: Any) -> tuple[SftpReport, dict[str, Any]]:
    """Run the connection test with changed terms. Return its report, and the changes that it suggests."""
    partner = partner.with_terms(**terms)
    report = run_test(partner)
    return report, report.suggest_changes(partner.terms)
