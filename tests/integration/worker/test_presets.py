"""Each preset delivers its golden file. The golden files were written from the specifications, not by the builder."""

from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from exports.contracts.presets import load_presets
from tests.support.factories import ContactFactory, ExportFactory, RecipientFactory
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

GOLDEN = Path(__file__).with_name("presets")


@pytest.mark.parametrize("name", load_presets())
def test_preset_delivers_its_golden_file(local_worker: LocalWorker, partner: PartnerAccount, name: str) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms=load_presets()[name].get_terms())
    ContactFactory.create(
        tenant=recipient.tenant,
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
    ContactFactory.create(tenant=recipient.tenant, external_id="2", email="", phone="(202) 555-0102", country="USA")

    local_worker.run(job := ExportFactory.create(destination=recipient.destination))

    assert recipient.file_path(job).read_bytes() == (GOLDEN / f"{name}.csv").read_bytes()
