"""SFTP server fixtures. The delivery tests need no database."""

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import AbstractContextManager
from pathlib import Path

import pytest

from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh, run_proftpd, run_rclone


@pytest.fixture(scope="session")
def shared_directory() -> Iterator[Path]:
    """Return a directory that, unlike `tmp_path`, is accessible to servers that run as another user."""
    path = Path(tempfile.mkdtemp(prefix="contact-exports-partners-"))
    path.chmod(0o755)
    yield path
    shutil.rmtree(path, ignore_errors=True)


@pytest.fixture(scope="session", params=["openssh", "proftpd", "rclone", "rclone-cached"])
def partner(request: pytest.FixtureRequest, shared_directory: Path) -> Iterator[TestPartner]:
    """Run a third-party SFTP server. Tests that use this fixture are repeated for each server."""
    name = request.param
    directory = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=shared_directory))
    directory.chmod(0o755)
    servers: dict[str, AbstractContextManager[TestPartner]] = {
        "openssh": run_openssh(directory),
        "proftpd": run_proftpd(directory),
        "rclone": run_rclone(directory),
        "rclone-cached": run_rclone(directory, "--vfs-cache-mode", "full"),
    }
    with servers[name] as running:
        yield running


@pytest.fixture(scope="session")
def openssh(shared_directory: Path) -> Iterator[TestPartner]:
    """Run a shared OpenSSH server, for tests that do not depend on the server software."""
    (shared_directory / "sshd").mkdir()
    with run_openssh(shared_directory / "sshd") as running:
        yield running
