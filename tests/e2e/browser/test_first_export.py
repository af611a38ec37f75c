"""Set up a new installation in the browser, and deliver its first exports.

The test starts with `make run` in an empty directory, and checks the files on an OpenSSH server.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from config.dev.directory import StackDirectory, find_free_port
from tests.support.browser.contract_editor import set_up_partner
from tests.support.constants import PASSWORD
from tests.support.installation import TIMEOUT_SECONDS, manage, run_service
from tests.support.processes import Process
from tests.support.servers.stack_process import find_processes
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh
from tests.support.totp import generate_totp_code

pytestmark = [pytest.mark.processes, pytest.mark.soak]

FIRST_IMPORT = """\
ID;Last name;Street;Postal code;Country;Postal consent
0;Özil;Damm 9;10115;de;yes
1;Müller;Altmarkt 1;01067;Germany;yes
2;Weiß;Ring 2, Hof;04109;DE;yes
3;Schulz;Kai 3;20457;DE;yes
4;Becker;Zeil 4;60313;DE;no
5;Roux;Rue 5;75001;France;yes
6;Lang;Tal 6;80331;DE;
"""
# Weiß was deleted from the CRM, and Schulz withdrew consent.
SECOND_IMPORT = FIRST_IMPORT.replace("2;Weiß;Ring 2, Hof;04109;DE;yes\n", "").replace("20457;DE;yes", "20457;DE;no")
SECOND_FILE = "family_name,street,postal_code\nÖzil,Damm 9,10115\nMüller,Altmarkt 1,01067\n"
FIRST_FILE = SECOND_FILE + 'Weiß,"Ring 2, Hof",04109\nSchulz,Kai 3,20457\n'


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[Path]:
    path = tmp_path / "run data"
    yield path
    StackDirectory(path).remove()


@contextmanager
def make_run(directory: Path, port: int, log: Path) -> Iterator[Process]:
    # --old-file keeps make from reinstalling packages while other tests use them.
    command = ["make", "--old-file=.venv/.has-demo", "run", f"RUN_DIR={directory}"]
    environment = {"WEB_BIND": f"127.0.0.1:{port}", "EXPORT_ALLOWED_NETWORKS": "127.0.0.0/8"}
    with run_service(command, environment, log) as service:
        service.wait_for("Serving until Ctrl-C.", TIMEOUT_SECONDS)
        yield service
    assert find_processes(directory) == []


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def navigate(page: Page, section: str, link: str) -> None:
    page.get_by_role("navigation", name="Console").get_by_role("link", name=section, exact=True).click()
    page.get_by_role("link", name=link).first.click()


def create_first_user(page: Page) -> None:
    page.get_by_label("Organization").fill("Acme")
    page.get_by_label("Username").fill("ann")
    page.get_by_label("Email address").fill("ann@example.org")
    page.get_by_label("Password", exact=True).fill(PASSWORD)
    page.get_by_label("Password confirmation").fill(PASSWORD)
    page.get_by_label("Allow self-approval").check()
    press(page, "Create account")

    page.get_by_role("link", name="Activate").click()
    page.get_by_role("textbox", name="Code").fill(generate_totp_code(page.locator("code.id").inner_text()))
    press(page, "Add authenticator")
    page.get_by_role("heading", name="Recovery Codes").wait_for()


def import_contacts(page: Page, content: str) -> None:
    navigate(page, "Imports", "Import contacts")
    page.locator("input[type=file]").set_input_files(
        {"name": "crm.csv", "mimeType": "text/csv", "buffer": content.encode()}
    )
    page.get_by_label("Add, update, and delete missing contacts").check()
    for button in ("Continue", "Preview", "Confirm import"):
        press(page, button)
    page.get_by_text("Completed", exact=True).first.wait_for()


def add_partner(page: Page, partner: TestPartner) -> None:
    set_up_partner(
        page,
        name="Mailing house",
        host=partner.contract.host,
        port=partner.contract.port,
        user=partner.contract.user,
        private_key=partner.secret.private_key or "",
        folder=str(partner.root),
        conditions=[("Country", "is", "Germany"), ("Postal consent", "is", "Yes")],
        columns=["Family name", "Street", "Postal code"],
    )
    page.get_by_role("button", name="Approve").wait_for()
    page.get_by_label("Reason").fill("Matches the agreement")
    press(page, "Approve")
    page.get_by_text("Version 1 is in force").wait_for()


def schedule_weekly(page: Page) -> None:
    navigate(page, "Schedules", "Add a schedule")
    weekday = (datetime.now(UTC) + timedelta(days=3)).isoweekday()  # Never due during the test.
    page.get_by_label("Cron expression").fill(f"0 6 * * {weekday}")
    press(page, "Save")
    page.get_by_text("Saved the schedule.").wait_for()


def export(page: Page, partner: TestPartner) -> bytes:
    """Start an export, and return the file that arrives on the partner's server."""
    before = set(partner.root.iterdir())
    navigate(page, "Exports", "New export")
    for button in ("Start the export", "Send now"):
        press(page, button)
    page.get_by_text("Delivered.").first.wait_for()
    (file,) = set(partner.root.iterdir()) - before
    return file.read_bytes()


def test_new_installation_delivers_exports_before_and_after_a_restart(
    chromium: Browser, directory: Path, tmp_path: Path
) -> None:
    port = find_free_port()
    with run_openssh(tmp_path / "sshd") as partner, chromium.new_page(base_url=f"http://localhost:{port}") as page:
        page.set_default_timeout(60_000)
        with make_run(directory, port, tmp_path / "first.log") as service:
            (setup_link,) = re.findall(r"http://\S+/setup/\S+", service.read_output())
            page.goto(setup_link)
            create_first_user(page)
            page.goto("/")
            import_contacts(page, FIRST_IMPORT)
            add_partner(page, partner)
            schedule_weekly(page)
            assert export(page, partner) == FIRST_FILE.encode()

        with make_run(directory, port, tmp_path / "second.log") as service:
            assert "/setup/" not in service.read_output()
            page.goto(setup_link)
            assert page.get_by_label("Organization").count() == 0
            page.goto("/")
            import_contacts(page, SECOND_IMPORT)
            assert export(page, partner) == SECOND_FILE.encode()
            assert manage({"RUN_DIR": str(directory)}, "audit_exports") == "violations: 0\n"
