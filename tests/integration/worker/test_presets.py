"""Each preset delivers its golden file. The golden files were written from the specifications, not by the builder."""

from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from exports.contracts.presets import load_presets
from tests.support.factories import ContactFactory
from tests.support.worker import Waking
from tests.support.world import a_world

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

GOLDEN = Path(__file__).with_name("presets")


@pytest.mark.parametrize("name", load_presets())
def test_preset_delivers_its_golden_file(waking: Waking, partner: PartnerAccount, name: str) -> None:
    world = a_world(partner, contacts=0, **load_presets()[name].get_terms())
    ContactFactory.create(
        tenant=world.tenant,
        external_id="1",
        email=" Zoe@Example.ORG",
        phone="030 / 123 45 67",
        given_name="Zoë",
        family_name="ÖZ",
        company='Café "Elbe"',
        street="Lindenweg 4\nHinterhaus",
        postal_code="01067",
        city="Dresden",
        country="Germany",
        notes="Never sent",
    )
    ContactFactory.create(tenant=world.tenant, external_id="2", email="", phone="(202) 555-0102", country="USA")

    waking.run(job := world.queued())

    assert world.final(job).read_bytes() == (GOLDEN / f"{name}.csv").read_bytes()
