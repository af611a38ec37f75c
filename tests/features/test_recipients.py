"""After a mailing, the CRM learns who got it: from a file that a user downloads, or over REST."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.console.pages import EXPORTS, find_link
from tests.support.constants import ALIASES
from tests.support.downloads import read_body
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.queries import reload
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_recipients_are_the_contacts_in_the_partners_file(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    columns = ["external_id", {"format": "per_export", "header": "Campaign"}]
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, columns=columns)
    job = reload(shop.export(name="Spring", column_values={"Campaign": "SPR27"}, selection={"external_ids": ["bob"]}))
    manager = shop.sign_in_as("Contact managers")
    assert shop.read_files() == {"contacts-1.csv": b"external_id,Campaign\nbob,SPR27\n"}

    url = find_link(manager.get(f"{EXPORTS}{job.id}/change/"), "Recipients")
    download = manager.get(url + find_link(manager.get(url), "Download CSV"))
    [listed] = shop.crm.get(f"{job.id}/recipients/").json()["results"]

    assert (read_body(download) or b"").decode().splitlines() == [
        "external_id,export_id,export_name,partner,status,authorized_at,column_values.Campaign",
        f"bob,{job.id},Spring,Letter shop,Completed,{job.delivery_authorized_at:%Y-%m-%dT%H:%M:%SZ},SPR27",
    ]
    assert listed == {
        "external_id": "bob",
        "export_id": str(job.id),
        "export_name": "Spring",
        "column_values": {"Campaign": "SPR27"},
        "destination_name": "Letter shop",
        "status": "Completed",
        "authorized_at": f"{job.delivery_authorized_at:%Y-%m-%dT%H:%M:%S.%fZ}",
    }
