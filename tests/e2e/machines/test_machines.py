"""Tests that run the application on three simulated machines.

No export may be lost or duplicated, even during a network partition.
"""

import time
from pathlib import Path
from uuid import UUID

import pytest

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from tests.support.factories import ApiTestClientFactory, RecipientFactory
from tests.support.machines.client import claimed_by, create_exports, is_idle, verify_deliveries
from tests.support.machines.deployment import DEFAULT_VARIABLES, run_deployment
from tests.support.machines.inotify import watching
from tests.support.machines.network import one_machine, require_root, skewed_clocks, three_machines
from tests.support.plugins.fixtures import IncrementCounter
from tests.support.scale import SCALE
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]

EXPORT_COUNT = 200 * SCALE
TIMEOUT_SECONDS = 600.0 * SCALE
TWO_LEASES_SECONDS = 2 * float(DEFAULT_VARIABLES["EXPORT_LEASE_SECONDS"])
SLOTS = 4
"""The number of exports that one worker runs at once.

This is also the maximum number of deliveries that a network partition can interrupt.
"""


@pytest.mark.soak
def test_deployment_with_multiple_workers_delivers_every_export_once(
    stack: Stack, partner: PartnerAccount, tmp_path: Path
) -> None:
    network = one_machine()
    recipient = RecipientFactory.create(account=partner, contacts=200, terms={"host": network.servers})
    with watching(partner.directory) as log, run_deployment(network, stack.broker.url(), tmp_path) as deployment:
        requested = create_exports(
            EXPORT_COUNT, recipient, ApiTestClientFactory.create(tenants=[recipient.tenant]), deployment.web
        )
        wait_until(lambda: deployment.check_processes() and is_idle(), TIMEOUT_SECONDS)
        shares = [len(claimed_by(process.pid)) for process in deployment.workers]

    assert verify_deliveries(requested, recipient, max_interrupted=0) == 0
    assert sum(shares) == EXPORT_COUNT
    assert all(shares), shares
    assert {log.appearances(name) for name, _ in log.events if name.startswith("contacts-")} == {1}


@pytest.mark.soak
def test_network_partition_neither_loses_nor_duplicates_exports(
    stack: Stack, partner: PartnerAccount, tmp_path: Path, increment_counter: IncrementCounter
) -> None:
    require_root()
    ports = (stack.postgres.port, stack.broker.port, partner.port)
    with three_machines(ports, tmp_path, skewed_clocks(minutes=10)) as network, watching(partner.directory) as log:
        recipient = RecipientFactory.create(account=partner, contacts=200, terms={"host": network.servers})
        api_client = ApiTestClientFactory.create(tenants=[recipient.tenant])
        with run_deployment(network, stack.broker.url(), tmp_path) as deployment:
            worker = deployment.workers[-1]
            machine = network.machines[-1]
            requested = create_exports(EXPORT_COUNT // 2, recipient, api_client, deployment.web)
            wait_until(lambda: deployment.check_processes() and bool(claimed_by(worker.pid)), TIMEOUT_SECONDS)
            with machine.partitioned():
                requested |= create_exports(EXPORT_COUNT // 2, recipient, api_client, deployment.web)
                time.sleep(TWO_LEASES_SECONDS)  # The partition must outlast the leases.
                worker.wait_for("periodic_job_failed")
            wait_until(lambda: deployment.check_processes() and is_idle(), TIMEOUT_SECONDS)
            before = claimed_by(worker.pid)
            wait_until(
                lambda: has_resumed(
                    create_exports(1, recipient, api_client, deployment.web), requested, worker.pid, before
                ),
                TIMEOUT_SECONDS,
            )
            wait_until(lambda: deployment.check_processes() and is_idle(), TIMEOUT_SECONDS)
        unknown = verify_deliveries(requested, recipient, max_interrupted=SLOTS)

    assert {log.appearances(name) for name, _ in log.events if name.startswith("contacts-")} == {1}
    for _ in range(unknown):
        increment_counter("unknown outcomes after a network partition")


def has_resumed(another: set[UUID], requested: set[UUID], pid: int, before: set[UUID]) -> bool:
    """Add `another` to `requested`, then return whether worker process `pid` has claimed a new export.

    Args:
        another: The IDs of newly requested exports.
        requested: The IDs of all exports requested so far.
        before: The IDs of earlier exports, which do not count as new.
    """
    requested |= another
    return bool(claimed_by(pid) - before)
