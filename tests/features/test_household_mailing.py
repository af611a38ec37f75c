"""One export narrows the contract's selection for a mailing: one town, and one letter for each household."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


CONTACTS = """\
id,given_name,family_name,street,postal_code,city,country,donated
1,Ann,Adler,Dorfstraße 1,89073,Ulm,DE,20
2,Max,Adler,Dorfstr. 1,89073,Ulm,DE,50
3,Ida,Adler,Dorfstraße 2,89073,Ulm,DE,10
4,Tim,Berg,Kai 3,20457,Hamburg,DE,90
"""


def test_each_household_in_the_town_gets_one_letter_to_its_best_donor(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=["given_name", "family_name", "street"])
    import_text(shop.tenant, CONTACTS, "--add-fields")

    shop.export(
        selection={
            "conditions": [{"field": "city", "operator": "is", "values": ["Ulm"]}],
            "one_row_per": {"field": "postal-household", "prefer": "donated"},
        }
    )

    expected = "given_name,family_name,street\nMax,Adler,Dorfstr. 1\nIda,Adler,Dorfstraße 2\n"
    assert shop.read_files() == {"contacts-1.csv": expected.encode()}
