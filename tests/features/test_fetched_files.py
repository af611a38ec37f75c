"""A CRM puts files on its SFTP server. A contact manager confirms the first, and a sync fetches the later ones."""

import os
import time

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.models import Sync
from tests.support.background import run_job
from tests.support.console.pages import submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import preview_and_confirm, run_imports
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def put(account: PartnerAccount, name: str, text: str, *, hours_ago: int) -> None:
    """Write a file with an earlier time, because a sync waits to see whether a recent one still grows."""
    path = account.directory / name
    path.write_text(text)
    written_at = time.time() - 3600 * hours_ago
    os.utime(path, (written_at, written_at))


def test_newest_file_on_the_crms_server_reaches_the_partner(
    partner: PartnerAccount, local_worker: LocalWorker, stack: Stack
) -> None:
    shop = LetterShop(partner, local_worker, {})
    manager = shop.sign_in_as("Contact managers")
    crm = stack.partner.add_account(f"crm-of-{partner.username}")
    put(crm, "crm-1.csv", "id,email\n1,ann@example.org\n2,bob@example.org\n", hours_ago=25)

    first_import = submit_form(
        manager,
        "/admin/imports/files/new/?engine=sftp",
        name="CRM",
        host=crm.host,
        port=crm.port,
        host_keys=crm.host_key,
        user=crm.username,
        password=crm.password,
        folder="/",
        pattern="crm-*.csv",
        cron_line="0 5 1 1 *",
    )
    run_imports()
    preview_and_confirm(manager, first_import["Location"])
    put(crm, "crm-2.csv", "id,email\n1,ann@example.org\n2,rob@example.org\n", hours_ago=1)
    Sync.objects.update(next_run_at=timezone.now())
    run_job("exports.schedule_imports")
    run_job("exports.run_imports")
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\n1,ann@example.org\n2,rob@example.org\n"}
