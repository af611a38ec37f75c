"""Measure throughput and CPU time per component, using one, two and three worker machines."""

import os
import signal
from collections import Counter
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from django.db.models import Max, Min

from exports.models import ExportAttemptEvent
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.machines.client import is_idle
from tests.support.machines.deployment import run_deployment
from tests.support.machines.network import three_machines
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount
    from config.dev.stack import Stack

pytestmark = [
    pytest.mark.soak,
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]
EXPORTS = 300
TICKS = os.sysconf("SC_CLK_TCK")
COMPONENTS = {
    "dispatch_outbox": "dispatcher",
    "celery": "worker",
    "postgres": "database",
    "valkey": "broker",
    "machines.port_forwarder": "network",
    "partner_server": "partner",
    "sshd": "partner",
}


def measure_processor_time() -> Counter[str]:
    """Return the CPU milliseconds used by each component, including child processes that have exited."""
    parents: dict[int, int] = {}
    spent: dict[int, tuple[str, float]] = {}
    for process in Path("/proc").glob("[0-9]*"):
        try:
            fields = (process / "stat").read_text(encoding="ascii", errors="replace").rsplit(")", 1)[1].split()
            command = (process / "cmdline").read_text(errors="replace")
        except OSError:  # The process has exited.
            continue
        parents[int(process.name)] = int(fields[1])
        spent[int(process.name)] = (command, sum(map(int, fields[11:15])) / TICKS)
    total: Counter[str] = Counter()
    for pid, (command, seconds) in spent.items():
        ancestor = pid
        while ancestor not in {0, os.getpid()}:
            ancestor = parents.get(ancestor, 0)
        component = next((name for keyword, name in COMPONENTS.items() if keyword in command), "others")
        if ancestor and pid != os.getpid():
            total[component] += round(1000 * seconds)
    return total


@pytest.mark.parametrize("count", [1, 2, 3])
def test_throughput_is_measured_on_one_two_and_three_machines(
    count: int, stack: Stack, partner: PartnerAccount, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    ports = (stack.postgres.port, stack.broker.port, partner.port)
    with three_machines(ports, tmp_path, [{}] * 3) as network:
        recipient = RecipientFactory.create(
            account=partner, contacts=100, terms={"host": network.servers, "max_running": 50}
        )
        subset = replace(network, machines=network.machines[:count])
        with run_deployment(subset, stack.broker.url(), tmp_path) as deployment:
            dispatchers = [process for process in deployment.processes if process.log.name.startswith("dispatcher")]
            # Build a backlog first, because creating exports is slower than delivering them.
            for process in dispatchers:
                process.send(signal.SIGSTOP)
            for _ in range(EXPORTS):
                ExportFactory.create(destination=recipient.destination)
            before = measure_processor_time()
            for process in dispatchers:
                process.send(signal.SIGCONT)
            wait_until(lambda: deployment.check_processes() and is_idle(), 240)
            spent = measure_processor_time() - before

    times = ExportAttemptEvent.objects.aggregate(first=Min("recorded_at"), last=Max("recorded_at"))
    rate = EXPORTS / (times["last"] - times["first"]).total_seconds()
    each = {component: f"{spent_ms / EXPORTS:.1f} ms" for component, spent_ms in spent.most_common()}
    with capsys.disabled():
        print(f"\n{count} worker machines: {rate:.0f} exports a second; processor time for each: {each}")  # noqa: T201
    assert len(recipient.list_files()) == EXPORTS
