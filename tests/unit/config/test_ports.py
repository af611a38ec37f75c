"""The port of an embedded server stays free between its choice and the server's start."""

import socket
import subprocess
import sys

import pytest

from config.embedded import directory
from config.embedded.directory import LOOPBACK, find_free_port
from config.embedded.processes import DevstackError
from exports.support.program import BASE_DIR


def test_port_is_reserved_against_other_processes_before_its_server_starts() -> None:
    port = find_free_port(count=2) + 1
    script = f"from config.embedded import directory; directory.SERVER_PORTS = [{port}]; directory.find_free_port()"

    other = subprocess.run(
        [sys.executable, "-c", script], cwd=BASE_DIR, capture_output=True, text=True, check=False, timeout=60
    )

    assert f"No port of [{port}] is free" in other.stderr
    socket.create_server((LOOPBACK, port)).close()


def test_port_of_another_server_is_skipped(monkeypatch: pytest.MonkeyPatch) -> None:
    with socket.create_server((LOOPBACK, 0)) as server:
        monkeypatch.setattr(directory, "SERVER_PORTS", [server.getsockname()[1]])
        with pytest.raises(DevstackError, match="No port"):
            find_free_port()
