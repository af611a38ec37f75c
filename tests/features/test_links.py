"""A partner without a server collects its file, which is built only then."""

import hashlib

import pytest

from exports.models import Download, StoredFile
from exports.states import Status
from tests.support.console.pages import EXPORTS, text_of
from tests.support.constants import ALIASES
from tests.support.links import PIA, LinkShop, pass_time
from tests.support.privacy import suppress
from tests.support.queries import reload

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]


def test_collected_file_lacks_whoever_has_objected_since_the_link_went_out(settings, mail_server, local_worker):
    shop = LinkShop(settings, mail_server, local_worker)
    operator = shop.sign_in_as("Export operators")
    job = shop.offer()
    export_page = f"{EXPORTS}{job.id}/change/"

    assert "Waiting to be collected" in text_of(operator.get(export_page))
    assert "A file from Nordwind for Print shop" in shop.pia.read_page()
    assert (reload(job).status, StoredFile.objects.count()) == (Status.QUEUED, 0)

    pass_time(days=2)
    suppress(shop.tenant, external_id="ann")
    shop.pia.come()
    assert "We are preparing the file" in shop.pia.read_page()
    shop.work(job)
    assert "Download the file" in shop.pia.read_page()
    content = shop.pia.download()

    assert content == b"external_id\nbob\n"
    assert hashlib.sha256(content).digest() == bytes(reload(job).expected_file_sha256)
    assert Download.objects.get().downloaded_by == f"collector:{PIA}"
    assert f"Downloaded by {PIA}" in text_of(operator.get(export_page))
