"""A partner gets everyone once, and after that only who was added, changed or removed."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_second_file_has_only_the_changes(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(
        partner,
        local_worker,
        {},
        only_changes=True,
        key_column="external_id",
        max_removed_percent=50,
        columns=["external_id", "city", {"header": "change", "format": "change", "value": "new/changed/gone"}],
    )

    import_text(shop.tenant, "id,city\n1,Ulm\n2,Bonn\n3,Kiel\n")
    shop.export()
    import_text(shop.tenant, "id,city\n1,Ulm\n2,Mainz\n4,Jena\n", "--full", "--confirm")
    shop.export()

    assert shop.read_files() == {
        "contacts-1.csv": b"external_id,city,change\n1,Ulm,new\n2,Bonn,new\n3,Kiel,new\n",
        "contacts-2.csv": b"external_id,city,change\n3,,gone\n2,Mainz,changed\n4,Jena,new\n",
    }
