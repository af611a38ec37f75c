"""Partners for tests. None of these tests needs a database."""

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import AbstractContextManager
from pathlib import Path

import pytest

from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh, run_proftpd, run_rclone


@pytest.fixture(scope="session")
def open_path() -> Iterator[Path]:
    """Return a directory that servers running as another account can enter, unlike pytest's own."""
    path = Path(tempfile.mkdtemp(prefix="contact-exports-partners-"))
    path.chmod(0o755)
    yield path
    shutil.rmtree(path, ignore_errors=True)


@pytest.fixture(scope="session", params=["openssh", "proftpd", "rclone", "rclone-cached"])
def partner(request: pytest.FixtureRequest, open_path: Path) -> Iterator[TestPartner]:
    """Return each real server in turn."""
    name = request.param
    place = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=open_path))  # a second file of tests has it started anew
    place.chmod(0o755)
    servers: dict[str, AbstractContextManager[TestPartner]] = {
        "openssh": run_openssh(place),
        "proftpd": run_proftpd(place),
        "rclone": run_rclone(place),
        "rclone-cached": run_rclone(place, "--vfs-cache-mode", "full"),
    }
    with servers[name] as running:
        yield running


@pytest.fixture(scope="session")
def openssh(open_path: Path) -> Iterator[TestPartner]:
    """Return an OpenSSH server for what one server shows as well as any."""
    (open_path / "sshd").mkdir()
    with run_openssh(open_path / "sshd") as running:
        yield running
