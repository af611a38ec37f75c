"""Set up a partner with a bucket in the browser, in a new installation, and deliver to it."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser

from config.embedded.directory import find_free_port
from tests.support.browser.contract_editor import set_up_bucket_partner
from tests.support.browser.installation import approve_contract, create_first_user, import_contacts, navigate, press
from tests.support.installation import make_run, manage
from tests.support.s3.partner import Server

pytestmark = [pytest.mark.processes, pytest.mark.soak]


def test_new_installation_delivers_to_a_bucket(
    chromium: Browser, minio: Server, directory: Path, tmp_path: Path
) -> None:
    minio.client.create_bucket(Bucket="mailing-house")
    port = find_free_port()
    with (
        chromium.new_page(base_url=f"http://localhost:{port}") as page,
        make_run(directory, port, tmp_path / "run.log") as service,
    ):
        page.set_default_timeout(60_000)
        page.goto(re.findall(r"http://\S+/setup/\S+", service.read_output())[0])
        create_first_user(page)
        page.goto("/")
        import_contacts(page, "ID;Last name;Postal code\n1;Özil;10115\n2;Müller;01067\n")
        set_up_bucket_partner(page, minio.account, bucket="mailing-house", columns=["Family name", "Postal code"])
        approve_contract(page)
        navigate(page, "Exports", "New export")
        press(page, "Start the export")
        press(page, "Send now")
        page.get_by_text("Delivered.").first.wait_for()
        assert manage({"RUN_DIR": str(directory)}, "audit_exports") == "violations: 0\n"

    (listed,) = minio.client.list_objects_v2(Bucket="mailing-house")["Contents"]
    content = minio.client.get_object(Bucket="mailing-house", Key=listed["Key"])["Body"].read()
    assert content.decode().splitlines() == ["family_name,postal_code", "Özil,10115", "Müller,01067"]
