"""A contact manager uploads a do-not-call list. An export leaves out whoever is on it, in any notation."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.dev.partner import PartnerAccount
from tests.support.console.pages import submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_contact_on_a_do_not_call_list_is_left_out(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    contacts = {"ann": {"phone": "+49 30 1111111"}, "bob": {"phone": "+49 30 2222222"}}
    shop = LetterShop(partner, local_worker, contacts, columns=["external_id", "phone"])
    manager = shop.sign_in_as("Contact managers")

    file = SimpleUploadedFile("register.csv", b"phone\n+49 (30) 222-2222\n")
    submit_form(manager, "/admin/lists/new/", name="Do not call", kind="phone", file=file)
    run_imports()
    shop.export(selection={"conditions": [not_on("Do not call")]})

    assert shop.read_files() == {"contacts-1.csv": b"external_id,phone\nann,+49 30 1111111\n"}
