"""Runs connection tests on behalf of the console, which cannot decrypt credentials."""

import logging
from datetime import timedelta
from functools import partial
from uuid import UUID

from exports.actions.change_contract import CONNECTION_TESTS
from exports.background.backlogs import claim_next
from exports.contracts.connection_report import MAX_TEST_SECONDS, ConnectionReport
from exports.contracts.versions import load_versions, read_contract
from exports.models import ConnectionTest
from exports.models.base import ClockTimestamp
from exports.transports.base import get_transport

logger = logging.getLogger(__name__)


def run_connection_tests(destination_id: UUID) -> None:
    """Run the pending connection tests for a destination. Each test runs only once."""
    pending = CONNECTION_TESTS.find_due().filter(contract__destination_id=destination_id)
    while test := claim_next(pending.select_related("contract"), started_at=ClockTimestamp()):
        _save_report(test, _test_connection(test))
        ConnectionTest.objects.filter(id=test.id).update(finished_at=ClockTimestamp())


def _test_connection(test: ConnectionTest) -> ConnectionReport:
    contract = read_contract(test.contract_id)
    if contract is None:
        return ConnectionReport(problem="This version of the contract is damaged.")
    if load_versions(test.contract.destination).redirects_credential(test.contract.terms):
        return ConnectionReport(problem="The stored credential belongs to another server. Enter it again.")
    try:
        return get_transport(contract, test.contract.destination).test_connection(partial(_save_report, test))
    except Exception:
        logger.exception("connection_test_failed", extra={"connection_test_id": str(test.id)})
        return ConnectionReport(problem="The test failed with an internal error. See the worker's log.")


def _save_report(test: ConnectionTest, report: ConnectionReport) -> None:
    test.report = report.model_dump(mode="json")
    test.save(update_fields=["report"])


def end_interrupted_tests() -> None:
    cutoff = ClockTimestamp() - timedelta(seconds=2 * MAX_TEST_SECONDS)
    report = ConnectionReport(problem="The test was interrupted. Start it again.").model_dump(mode="json")
    interrupted = ConnectionTest.objects.filter(finished_at=None, started_at__lt=cutoff)
    interrupted.update(report=report, finished_at=ClockTimestamp())
