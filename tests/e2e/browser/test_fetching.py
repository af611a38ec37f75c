"""A nightly file that is fetched over SFTP, from the sync's form in the browser to the bytes in a partner's bucket."""

import os
import re
from collections.abc import Callable

import pytest

from config.dev.partner import PartnerAccount
from exports.contacts.store import delete_contacts
from exports.models import Contact
from tests.support.browser.installation import press
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.factories import UserFactory
from tests.support.s3.partner import BucketPartner, Server
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.exhaustive, pytest.mark.django_db(transaction=True, databases=ALIASES)]

NIGHTLY_FILE = "external_id,family_name\nC-1,Öst\nC-2,Lang\n".encode()


def test_nightly_file_is_fetched_and_delivered_to_a_bucket(
    open_tab: Callable[..., BrowserTab], partner: PartnerAccount, moto: Server, local_worker: LocalWorker
) -> None:
    bucket = BucketPartner(moto, local_worker, None, {"columns": ["external_id", "family_name"]})
    tenant = bucket.destination.tenant
    delete_contacts(tenant.id, list(Contact.objects.values_list("id", flat=True)))
    (path := partner.directory / "contacts-0131.csv").write_bytes(NIGHTLY_FILE)
    os.utime(path, (10**9, 10**9))
    tab = open_tab(UserFactory.create(tenants=[tenant], role="Contact managers"))
    page = tab.open("/admin/imports/")

    page.get_by_role("link", name="Fetch files").click()
    page.get_by_label("SFTP server").check()
    tab.check_accessibility("sync-choice")
    press(page, "Continue")
    server = {"Host": partner.host, "Port": str(partner.port), "User": partner.username, "Folder": "/"}
    for label, value in (server | {"Name": "CRM", "File name": "contacts-*.csv", "Schedule": "0 5 * * *"}).items():
        page.get_by_label(re.compile(rf"^\s*{label}")).fill(value)
    press(page, "Save")
    tab.check_accessibility("sync-host-key")
    page.get_by_label("SHA256:").check()
    page.get_by_label(re.compile(r"^\s*Password")).fill(partner.password)
    press(page, "Save")
    run_in_thread(run_imports)
    page.get_by_role("link", name="Map columns").click()
    press(page, "Preview")
    run_in_thread(run_imports)
    press(page, "Confirm import")
    run_in_thread(run_imports)
    tab.open("/admin/imports/")
    tab.check_accessibility("syncs")

    run_in_thread(bucket.run)
    assert list(bucket.read_files().values()) == [NIGHTLY_FILE]
