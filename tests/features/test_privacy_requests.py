"""A person objects or asks for erasure. The partner that has their data gets a notice, and never gets them again."""

import json
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Contact
from tests.support.background import run_job
from tests.support.console.pages import search_and_submit
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


BOTH = b"external_id,email\nann,ann@example.org\nbob,bob@example.org\n"
ONLY_ANN = b"external_id,email\nann,ann@example.org\n"
ABOUT_BOB = {
    "identifiers": [{"external_id": "bob", "email": "bob@example.org"}],
    "files": ["contacts-1.csv"],
    "purposes": ["marketing_post", "marketing_email", "marketing_phone", "marketing_other", "service"],
}


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    """Return a partner that has received Ann and Bob, and takes notices in a folder."""
    (partner.directory / "privacy").mkdir()
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, notices_to="/privacy", check_size_change=False)
    shop.export()
    return shop


def take_notice(shop: LetterShop) -> tuple[str, Any]:
    """Remove the partner's only notice, and return its type and data."""
    (path,) = (shop.account.directory / "privacy").iterdir()
    notice = json.loads(path.read_bytes())
    path.unlink()
    return notice["type"], notice["data"]


def test_objection_over_rest_is_passed_on_and_respected(shop: LetterShop, web_client: RoleClient) -> None:
    objection = {"kind": "Objection", "email": "bob@example.org"}

    web_client.post("/api/v1/privacy-requests/", objection, "application/json", headers=shop.crm.headers)
    run_job("exports.process_privacy")
    shop.export()

    assert take_notice(shop) == ("person.Objection", ABOUT_BOB)
    assert shop.read_files() == {"contacts-1.csv": BOTH, "contacts-2.csv": ONLY_ANN}


def test_erasure_in_the_console_is_passed_on_and_outlasts_the_next_import(shop: LetterShop) -> None:
    officer = shop.sign_in_as("Privacy officers")

    search_and_submit(officer, {"email": "bob@example.org"}, kind="Erasure", confirms_erasure="on")
    run_job("exports.process_privacy")
    import_text(shop.tenant, BOTH)
    shop.export()

    assert take_notice(shop) == ("person.Erasure", ABOUT_BOB)
    assert shop.read_files() == {"contacts-1.csv": BOTH, "contacts-2.csv": ONLY_ANN}
    assert [contact.external_id for contact in Contact.objects.all()] == ["ann"]
