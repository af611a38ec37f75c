"""Simulate several machines with Linux network namespaces on a bridge. Requires root.

Each machine has its own IP address, can have a skewed clock, and can be partitioned from the network.
"""

import os
import secrets
import subprocess
import sys
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from tests.support.clock import get_faketime_variables
from tests.support.dependencies import require_program
from tests.support.machines.port_forwarder import LISTENING
from tests.support.processes import Process

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

COMMAND_TIMEOUT_SECONDS = 20.0


@dataclass(frozen=True)
class Machine:
    """A simulated machine. Prepend `command_prefix` to a command to run it on this machine."""

    name: str
    address: str
    environment: dict[str, str] = field(default_factory=dict)
    command_prefix: tuple[str, ...] = ()

    @contextmanager
    def partitioned(self) -> Iterator[None]:
        """Drop all of the machine's packets during the block, without resetting its connections."""
        _ip("link", "set", f"v{self.name}", "down")
        try:
            yield
        finally:
            _ip("link", "set", f"v{self.name}", "up")


@dataclass(frozen=True)
class Network:
    """A network of simulated machines.

    The `servers` attribute is the IP address shared by the database, the broker and the SFTP server.
    """

    servers: str
    machines: tuple[Machine, ...]


def one_machine() -> Network:
    """Return a `Network` in which all three simulated machines share the address 127.0.0.1.

    Unlike `three_machines()`, this function does not require root privileges.
    """
    return Network("127.0.0.1", tuple(Machine(name, "127.0.0.1") for name in "abc"))


@contextmanager
def three_machines(ports: Sequence[int], directory: Path, clocks: Sequence[dict[str, str]]) -> Iterator[Network]:
    """Simulate three machines, each in its own network namespace.

    Through a network bridge, each machine can reach the given `ports` on this host's loopback interface.
    """
    require_root()
    tag = secrets.token_hex(3)
    net = 16 + secrets.randbelow(200)
    servers = f"10.213.{net}.1"
    with ExitStack() as cleanup:
        bridge = f"b{tag}"
        _ip("link", "add", bridge, "type", "bridge")
        cleanup.callback(_ip, "link", "del", bridge)
        _ip("addr", "add", f"{servers}/24", "dev", bridge)
        _ip("link", "set", bridge, "up")
        machines = tuple(
            _machine(cleanup, f"{name}{tag}", bridge, f"10.213.{net}.{10 + index}", clock)
            for index, (name, clock) in enumerate(zip("abc", clocks, strict=True))
        )
        command = [sys.executable, "-m", "tests.support.machines.port_forwarder", servers, *map(str, ports)]
        forwarder = Process(command, os.environ, directory / "forwarder.log")
        cleanup.callback(forwarder.kill)
        forwarder.wait_for(LISTENING)
        yield Network(servers, machines)


def _machine(cleanup: ExitStack, name: str, bridge: str, address: str, clock: dict[str, str]) -> Machine:
    _ip("netns", "add", name)
    cleanup.callback(_ip, "netns", "del", name)
    _ip("link", "add", f"v{name}", "type", "veth", "peer", "name", "eth0", "netns", name)
    _ip("link", "set", f"v{name}", "master", bridge, "up")
    _ip("-n", name, "addr", "add", f"{address}/24", "dev", "eth0")
    _ip("-n", name, "link", "set", "eth0", "up")
    _ip("-n", name, "link", "set", "lo", "up")
    return Machine(name, address, clock, (require_program("ip"), "netns", "exec", name))


def require_root() -> None:
    """Skip the test unless network namespaces can be created."""
    if os.geteuid() != 0:
        pytest.skip("Creating network namespaces requires root")
    require_program("ip")
    name = f"try{secrets.token_hex(3)}"
    try:
        _ip("netns", "add", name)
        _ip("netns", "del", name)
    except AssertionError as error:
        pytest.skip(f"Cannot create network namespaces: {error}")


def skewed_clocks(minutes: int) -> list[dict[str, str]]:
    """Return three sets of environment variables: for a correct clock, a fast clock, and a slow clock.

    `minutes` is the offset of the fast and slow clocks.
    """
    fake = get_faketime_variables() | {"PYTHONPATH": str(Path(__file__).parent / "clock")}
    return [{}, *(fake | {"FAKETIME": f"{sign}{minutes}m"} for sign in "+-")]


def _ip(*arguments: str) -> None:
    result = subprocess.run(
        [require_program("ip"), *arguments],
        capture_output=True,
        text=True,
        check=False,
        timeout=COMMAND_TIMEOUT_SECONDS,
    )
    assert result.returncode == 0, f"ip {' '.join(arguments)}: {result.stderr}"
