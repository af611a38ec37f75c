"""Tests that Prometheus counters increase exactly once per event, such as a rejected export or a lost lease."""

import pytest

from exports.contracts.contract import Contract
from exports.models import Destination, DestinationContract, ExportJob
from exports.models.base import ClockTimestamp
from exports.queue import dispatcher, sweeper
from exports.states import Status
from exports.worker.lease_renewer import HeldLease
from reconciliation import recovery
from tests.support.factories import ExportFactory, Recipient
from tests.support.monitoring import CounterSnapshot
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.usefixtures("spool"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


@pytest.fixture
def counters() -> CounterSnapshot:
    return CounterSnapshot()


def test_worker_updates_metrics_at_every_step_of_a_delivery(
    recipient: Recipient, local_worker: LocalWorker, counters: CounterSnapshot
) -> None:
    job = ExportFactory.create(destination=recipient.destination)

    local_worker.run(job)

    size = len(recipient.file_path(job).read_bytes())
    assert reload(job).status == Status.COMPLETED
    assert counters.increase("policy_decisions_total", decision="Allow") == 1
    assert counters.increase("claims_total", result="Claimed") == 1
    assert counters.increase("authorizations_total", result="Authorized") == 1
    assert counters.increase("terminal_writes_total", status="Completed", reason="", result="Applied") == 1
    assert counters.increase("verdicts_total", conclusion="Completed", proof="size") == 1
    assert [counters.increase("phase_seconds_count", phase=phase) for phase in ("build", "connect", "deliver")] == [
        1,
        1,
        1,
    ]
    assert (counters.increase("built_rows_total"), counters.increase("built_bytes_total")) == (20, size)
    assert counters.increase("delivered_bytes_total") == size


def test_rejected_exports_are_counted_by_reason(
    recipient: Recipient, local_worker: LocalWorker, counters: CounterSnapshot
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.update(is_enabled=False)

    local_worker.run(job)

    assert reload(job).status == Status.REJECTED
    assert counters.increase("policy_decisions_total", decision="Reject") == 1
    assert counters.increase("rejections_total", reason="destination_disabled") == 1
    assert counters.increase("claims_total", result="Claimed") == 0


def test_connection_errors_are_counted_by_kind(
    recipient: Recipient, local_worker: LocalWorker, counters: CounterSnapshot
) -> None:
    terms = Contract.from_flat(recipient.contract.terms | {"port": 1}).model_dump(mode="json")
    DestinationContract.objects.filter(id=recipient.contract.id).update(terms=terms)

    local_worker.run(ExportFactory.create(destination=recipient.destination))

    assert counters.increase("sftp_errors_total", step="connect", kind="no_response") == 1
    assert counters.increase("terminal_writes_total", status="Running", reason="", result="Applied") == 1


def test_metrics_count_takeovers_and_lost_leases(recipient: Recipient, counters: CounterSnapshot) -> None:
    export = ExportFactory.create(destination=recipient.destination, running=True)
    ExportJob.objects.filter(id=export.id).update(lease_expires_at=ClockTimestamp())

    run_as("worker", recovery.recover)
    assert export.attempt_id is not None
    run_as("worker", HeldLease(export.id, export.attempt_id, lambda: None, 0.0).renew)

    assert counters.increase("takeovers_total", result="requeued") == 1
    assert counters.increase("renewals_failed_total", reason="lost") == 1


@pytest.mark.usefixtures("empty_broker")
def test_sweeps_and_dispatches_are_counted_in_metrics(recipient: Recipient, counters: CounterSnapshot) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    ExportJob.objects.filter(id=job.id).update(woken_at="2020-01-01T00:00:00Z", sweep_count=2)

    run_as("worker", sweeper.run_once, 10, time_budget_seconds=10)
    run_as("dispatcher", dispatcher.run_once, 10)

    assert (counters.increase("sweeps_per_job_count"), counters.increase("sweeps_per_job_sum")) == (1, 3)
    assert (
        counters.increase("swept_total"),
        counters.increase("swept_repeatedly_total"),
        counters.increase("dispatched_total"),
    ) == (
        1,
        1,
        2,
    )
