"""A CRM sends its contacts over REST: first all of them, then each change as it happens."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.background import run_job
from tests.support.constants import ALIASES
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_contacts_sent_over_rest_reach_the_partner(
    partner: PartnerAccount, local_worker: LocalWorker, web_client: RoleClient
) -> None:
    shop = LetterShop(partner, local_worker, {})
    token = shop.crm.headers

    everyone = "id,email\nann,ann@example.org\nbob,bob@example.org\ncy,cy@example.org\n"
    web_client.post("/api/v1/imports/", everyone, "text/csv", headers=token)
    run_job("exports.run_imports")
    web_client.put("/api/v1/contacts/bob/", {"values": {"email": "rob@example.org"}}, "application/json", headers=token)
    web_client.delete("/api/v1/contacts/cy/", headers=token)
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\nann,ann@example.org\nbob,rob@example.org\n"}
