"""A partner that wants the same file name every time collects each file, or agrees to have it overwritten."""

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Destination
from reconciliation.polling import poll_destination
from tests.support.background import run_job
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import LetterShop, run_queued_exports
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

TERMS = {"file_name": "people.csv", "columns": ["external_id"]}


def poll(shop: LetterShop) -> None:
    Destination.objects.update(polled_at=None)  # The next poll is due.
    run_as("acknowledger", poll_destination, shop.destination.id)


def test_next_file_waits_until_the_partner_has_collected_the_last(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, {"ann": {}}, **TERMS)
    shop.export()
    import_text(shop.tenant, "id,city\nbob,Ulm\n")

    shop.export()
    run_job("reconciliation.recover")  # It returns the held export to the queue.
    poll(shop)
    run_queued_exports(local_worker)
    assert shop.read_files() == {"people.csv": b"external_id\nann\n"}

    (partner.directory / "people.csv").unlink()
    poll(shop)
    run_queued_exports(local_worker)

    assert shop.read_files() == {"people.csv": b"external_id\nann\nbob\n"}


def test_next_file_overwrites_the_last_if_the_partner_has_agreed(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    agreement = {"if_name_taken": "overwrite", "overwrite_agreement": "Pat, ticket 7"}
    shop = LetterShop(partner, local_worker, {"ann": {}}, **TERMS, **agreement)
    shop.export()
    import_text(shop.tenant, "id,city\nbob,Ulm\n")

    shop.export()

    assert shop.read_files() == {"people.csv": b"external_id\nann\nbob\n"}
