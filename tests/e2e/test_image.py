"""`make test-image`: build the container image and deliver one export with it. Requires host networking."""

import os
import secrets
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from config.dev.stack import Stack
from config.embedded.builds import choose_build
from config.embedded.directory import find_free_port, is_ready
from exports.support.program import BASE_DIR
from tests.support.constants import IMAGE_POSTGRES_MAJOR
from tests.support.installation import deliver_export, run_service, seed_partner, wait_for
from tests.support.servers.postgres import NON_DURABLE_OPTIONS

pytestmark = pytest.mark.image

IMAGE = "contact-exports:test"
RESTRICTIONS = ("--read-only", "--tmpfs=/tmp:size=64m", "--cap-drop=ALL", "--security-opt=no-new-privileges")
"""The container's security options, which match those in deploy/compose.yml."""


def find_engine() -> str:
    for program in filter(None, map(shutil.which, ("docker", "podman"))):
        if subprocess.run([program, "info"], capture_output=True, check=False, timeout=60).returncode == 0:
            return program
    pytest.fail("No container engine is available. Start Docker or install Podman.", pytrace=False)


def make_servers(path: Path) -> Stack:
    """Return servers whose PostgreSQL has the image's major version, even if the machine's own has another."""
    servers = Stack(path, postgres_options=NON_DURABLE_OPTIONS)
    requirement = replace(servers.postgres.requirement, major=IMAGE_POSTGRES_MAJOR, is_exact=True)
    servers.postgres.build = choose_build(requirement)
    return servers


def test_container_image_sets_up_database_and_delivers_export(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    engine = find_engine()
    build = [engine, "build", "--network=host", "--file=deploy/Dockerfile", f"--tag={IMAGE}", "."]
    subprocess.run(build, cwd=BASE_DIR, check=True, timeout=1800)
    servers = make_servers(tmp_path / "servers")
    request.addfinalizer(servers.remove)
    servers.start()
    port = find_free_port()
    settings = {
        "DATABASE_URL": servers.postgres.url(database="exports"),
        "BROKER_URL": servers.broker.url(),
        "MASTER_SECRET": secrets.token_hex(32),
        "PUBLIC_URL": "https://exports.example.org",
        "WEB_BIND": f"127.0.0.1:{port}",
        "EXPORT_ALLOWED_NETWORKS": "127.0.0.0/8",
    }
    command = [engine, "run", "--rm", "--network=host", *RESTRICTIONS, *(f"--env={name}" for name in settings), IMAGE]

    with run_service(command, os.environ | settings, tmp_path / "container.log") as container:
        wait_for(container, lambda: is_ready("127.0.0.1", port))
        assert "one-time link" in container.read_output()
        partner = servers.partner.add_account("partner")
        deliver_export(container, port, seed_partner(settings, partner, tmp_path), partner)
        for program in (["contact-exports"], ["python", "manage.py"]):
            backup = subprocess.check_output([*command, *program, "backup"], env=os.environ | settings, timeout=180)
            assert b"Wrote /backups/" in backup

    assert container.wait() == 0
