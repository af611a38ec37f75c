"""Everything runs twice, on three machines: nothing is lost, nothing is sent twice, whichever machine is cut off."""

import os
import time
from pathlib import Path
from uuid import UUID

import pytest

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from tests.support.factories import CallerFactory, Recipient, RecipientFactory
from tests.support.machines.client import ask_for, at_rest, claimed_by, nothing_lost_or_doubled
from tests.support.machines.deployment import ROOM, deployed
from tests.support.machines.network import Network, clocks_apart, one_machine, require_root, three_machines
from tests.support.machines.watcher import watching
from tests.support.plugins.fixtures import Count
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]

SMALL, LARGE = (60, 240.0), pytest.param((5_000, 7_200.0), marks=pytest.mark.soak)
"""How many exports, and within how many seconds: what takes twenty alone, on a machine that others use too."""
COVERED = pytest.mark.skipif(os.geteuid() == 0, reason="as root the next test shows this and more")
TWO_LEASES_SECONDS = 2 * float(ROOM["EXPORT_LEASE_SECONDS"])
SLOTS = 4
"""Of one worker: no more of its deliveries can be under way when it is cut off."""


def a_partners_world(partner: PartnerAccount, network: Network) -> Recipient:
    return RecipientFactory.create(account=partner, contacts=200, terms={"host": network.servers})


@pytest.mark.parametrize("size", [pytest.param(SMALL, marks=COVERED), LARGE])
def test_three_workers_two_beats_two_dispatchers_and_two_web_processes_lose_and_double_nothing(
    size: tuple[int, float], stack: Stack, partner: PartnerAccount, tmp_path: Path
) -> None:
    count, seconds = size
    network = one_machine()
    recipient = a_partners_world(partner, network)
    with watching(partner.directory) as seen, deployed(network, stack.broker.url(), tmp_path) as running:
        asked = ask_for(count, recipient, CallerFactory.create(tenants=[recipient.tenant]), running.web)
        wait_until(lambda: running.still_runs() and at_rest(), seconds)
        shares = [len(claimed_by(process.pid)) for process in running.workers]

    assert nothing_lost_or_doubled(asked, recipient, interrupted_at_most=0) == 0
    assert sum(shares) == count
    assert all(shares), shares
    assert {seen.appearances(name) for name, _ in seen.events if name.startswith("contacts-")} == {1}


@pytest.mark.parametrize("size", [SMALL, LARGE])
def test_on_three_machines_with_clocks_ten_minutes_apart_one_is_cut_off_for_two_leases_and_nothing_is_lost_or_doubled(
    size: tuple[int, float], stack: Stack, partner: PartnerAccount, tmp_path: Path, count: Count
) -> None:
    require_root()
    exports, seconds = size
    ports = (stack.postgres.port, stack.broker.port, partner.port)
    with three_machines(ports, tmp_path, clocks_apart(minutes=10)) as network, watching(partner.directory) as seen:
        recipient = a_partners_world(partner, network)
        caller = CallerFactory.create(tenants=[recipient.tenant])
        with deployed(network, stack.broker.url(), tmp_path) as running:
            worker, machine = running.workers[-1], network.machines[-1]
            asked = ask_for(exports // 2, recipient, caller, running.web)
            wait_until(lambda: running.still_runs() and bool(claimed_by(worker.pid)), seconds)
            with machine.cut_off():
                asked |= ask_for(exports - exports // 2, recipient, caller, running.web)
                time.sleep(TWO_LEASES_SECONDS)  # itself what is tested
                worker.wait_for("periodic_job_failed")
            wait_until(lambda: running.still_runs() and at_rest(), seconds)
            before = claimed_by(worker.pid)
            wait_until(
                lambda: works_again(ask_for(1, recipient, caller, running.web), asked, worker.pid, before), seconds
            )
            wait_until(lambda: running.still_runs() and at_rest(), seconds)
        unknown = nothing_lost_or_doubled(asked, recipient, interrupted_at_most=SLOTS)

    assert {seen.appearances(name) for name, _ in seen.events if name.startswith("contacts-")} == {1}
    for _ in range(unknown):
        count("exports of a machine that was cut off whose outcome is unknown")


def works_again(another: set[UUID], asked: set[UUID], pid: int, before: set[UUID]) -> bool:
    """Whether the worker that was cut off has taken an export since; each look asks for one more."""
    asked |= another
    return bool(claimed_by(pid) - before)
