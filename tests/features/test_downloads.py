"""A partner has no server, so a downloader starts the export and takes its file from the console."""

import pytest

from tests.support.constants import ALIASES
from tests.support.downloads import PrintShop
from tests.support.letter_shop import send_from_console
from tests.support.privacy import suppress
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_downloader_gets_the_file_of_their_export(local_worker: LocalWorker) -> None:
    shop = PrintShop.create()

    job = send_from_console(shop.client, shop.destination, local_worker)

    assert shop.download(job) == (
        b"external_id,email\n000000,person0@example.org\n000001,person1@example.org\n000002,person2@example.org\n"
    )


def test_stored_file_is_withheld_once_someone_in_it_objects(local_worker: LocalWorker) -> None:
    shop = PrintShop.create()
    job = send_from_console(shop.client, shop.destination, local_worker)

    suppress(job.tenant, external_id="000002")

    assert "Cannot be downloaded" in shop.read_page(job)
    assert shop.download(job) is None
