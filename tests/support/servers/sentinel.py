"""A Redis Sentinel that monitors the test broker."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from config.dev.stack import Stack
from config.embedded.directory import LOOPBACK, StackDirectory

MASTER_NAME = "main"


@contextmanager
def run_sentinel(stack: Stack, path: Path) -> Iterator[str]:
    """Run a Redis Sentinel in the directory `path`, and yield a broker URL.

    The URL lists an unreachable Sentinel first, followed by the running Sentinel.
    """
    password = stack.directory.get_password("broker")
    configuration = path / "sentinel.conf"
    configuration.write_text(
        f"bind {LOOPBACK}\n"
        f"sentinel monitor {MASTER_NAME} {LOOPBACK} {stack.broker.port} 1\n"
        f"sentinel auth-pass {MASTER_NAME} {password}\n"
    )
    directory = StackDirectory(path / "sentinel")
    try:
        port = directory.start_server(
            "sentinel",
            lambda port: [stack.broker.build.program, configuration, "--port", str(port), "--sentinel"],
            ready="+monitor master",
            cwd=path,
        )
        yield f"sentinel://:{password}@{LOOPBACK}:1/0;sentinel://:{password}@{LOOPBACK}:{port}/0"
    finally:
        directory.remove()
