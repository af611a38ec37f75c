"""What `make run` says and does when its user presses Ctrl-C."""

import os
import signal
from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from config.embedded.directory import find_free_port
from tests.support.installation import CONTACT_COUNT, TIMEOUT_SECONDS, Client, make_run, seed_partner, wait_for
from tests.support.sftp.gated import run_gated_partner

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True)]


@pytest.mark.soak
def test_make_run_says_that_it_waits_for_an_upload(partner: PartnerAccount, directory: Path, tmp_path: Path) -> None:
    port = find_free_port()
    with (
        make_run(directory, port, tmp_path / "run.log") as service,
        run_gated_partner(partner, tmp_path / "partner", "write") as gated,
    ):
        client = Client(port, seed_partner({"RUN_DIR": str(directory)}, gated.account, tmp_path))
        export = client.create()
        wait_for(service, lambda: client.call(f"{export}/")["status"] == "Delivering")
        file = gated.account.directory / client.call(f"{export}/")["expected_file_name"]

        os.killpg(service.pid, signal.SIGINT)

        service.wait_for("Serving until Ctrl-C.\nStopping. Any export in progress gets up to 120 seconds to finish.\n")
        assert not file.exists()
        gated.opened.set()
        service.wait(TIMEOUT_SECONDS)

    assert len(file.read_text().splitlines()) == 1 + CONTACT_COUNT
