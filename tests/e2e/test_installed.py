"""The installed command runs an installation outside the clone, among files that are named like its modules."""

import os
import re
from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from config.embedded.directory import StackDirectory, find_free_port, is_listening
from config.local_installation import read_env_file
from config.postgres_programs import SERVERS_DIRECTORY
from tests.support.distributions import Installed, build, write_decoys
from tests.support.installation import TIMEOUT_SECONDS, Client, run_service, seed_partner, wait_for
from tests.support.servers.stack_process import SAME_SERVERS

pytestmark = pytest.mark.processes

SETTINGS = """\
EXPORT_ALLOWED_NETWORKS=127.0.0.0/8
EXPORT_SPOOL_DIR=own-spool
GUNICORN_CMD_ARGS='--pid web.pid'
"""


@pytest.mark.soak
def test_installed_command_delivers_and_keeps_its_data_in_the_working_directory(
    partner: PartnerAccount, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    installed = Installed(build("wheel", tmp_path / "dist"), tmp_path / "venv")
    files = installed.list_files()
    work, port = tmp_path / "my work", find_free_port()
    (work / "run-data").mkdir(parents=True)
    request.addfinalizer(lambda: StackDirectory(work / "run-data").remove())
    (work / "run-data/settings.env").write_text(SETTINGS)
    write_decoys(work)
    (tmp_path / ".local/share").mkdir(parents=True)
    (tmp_path / ".local/share/contact-exports").symlink_to(SERVERS_DIRECTORY.parent)  # Saves the downloads.
    environment = {"HOME": str(tmp_path), "PATH": os.environ["PATH"], **SAME_SERVERS}
    command = ["sh", "-c", 'cd "$0" && exec "$@"', str(work), str(installed.script)]

    with run_service([*command, "run"], environment | {"WEB_BIND": f"127.0.0.1:{port}"}, tmp_path / "log") as service:
        service.wait_for("Serving until Ctrl-C.", TIMEOUT_SECONDS)
        client = Client(port, seed_partner({"RUN_DIR": str(work / "run-data")}, partner, tmp_path))
        assert (partner.directory / client.wait_for_file(service, client.create())).exists()
        style = re.findall(r'href="(/static/\S+\.css)', client.get("/admin/account/login/").text)[0]
        assert client.get(style).headers["Content-Type"].startswith("text/css")
        assert (work / "web.pid").exists()
        assert (work / "own-spool").is_dir()
        assert f"Wrote {work}/backups/" in installed.run(work, "backup", **environment).stdout

        # A single process replaces `serve`, instead of being forked from it.
        other_port = find_free_port()
        settings = read_env_file(work / "run-data/env") | {
            "WEB_BIND": f"127.0.0.1:{other_port}",
            "GUNICORN_CMD_ARGS": "",
        }
        with run_service([*command, "serve", "web"], settings, tmp_path / "web.log") as web:
            wait_for(web, lambda: is_listening(other_port))
            assert Client(other_port, {}).get("/healthz/web").ok

    assert installed.list_files() == files
