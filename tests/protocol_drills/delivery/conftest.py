"""SFTP server fixtures. The delivery tests need no database."""

import tempfile
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

import pytest

from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh, run_proftpd, run_rclone


@contextmanager
def _make_server_directory() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="contact-exports-partners-", ignore_cleanup_errors=True) as name:
        path = Path(name)
        path.chmod(0o755)
        yield path


@pytest.fixture
def server_directory() -> Iterator[Path]:
    """Return an empty directory that, unlike `tmp_path`, is accessible to servers that run as another user."""
    with _make_server_directory() as directory:
        yield directory


@pytest.fixture(scope="session", params=["openssh", "proftpd", "rclone", "rclone-cached"])
def partner(request: pytest.FixtureRequest) -> Iterator[TestPartner]:
    """Run a third-party SFTP server. Tests that use this fixture are repeated for each server."""
    with _make_server_directory() as directory:
        servers: dict[str, AbstractContextManager[TestPartner]] = {
            "openssh": run_openssh(directory),
            "proftpd": run_proftpd(directory),
            "rclone": run_rclone(directory),
            "rclone-cached": run_rclone(directory, "--vfs-cache-mode", "full"),
        }
        with servers[request.param] as running:
            yield running


@pytest.fixture(scope="session")
def openssh() -> Iterator[TestPartner]:
    """Run a shared OpenSSH server, for tests that do not depend on the server software."""
    with _make_server_directory() as directory, run_openssh(directory) as running:
        yield running
