"""Lists and objections reach only phone fields, so the console suggests them, asks about them and names them."""

import pytest

from config.dev.partner import PartnerAccount
from exports.models import ContactImport
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import preview_and_confirm, run_imports, upload_text
from tests.support.contracts import change_terms, propose
from tests.support.factories import ContactFieldFactory, ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.privacy import suppress
from tests.support.queries import get_terms
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"], filters=[not_on("Do not call")])
    ListFactory.create(tenant=shop.tenant, name="Do not call", content="+441134960001\n+441134960002\n")
    return shop


def test_landline_is_compared_with_lists_and_objections(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    text = "external_id,Mobile,Landline\n1,+441134960001,\n2,,+441134960002\n3,,+441134960003\n4,,+441134960004\n"
    preview_and_confirm(manager, upload_text(manager, text))
    suppress(shop.tenant, phone="+441134960003")

    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id\n4\n"}


def test_mapping_page_asks_about_other_numbers_but_holds_nothing(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    url = upload_text(manager, "external_id,Landline,Contact number,Given\n1,+441134960001,0113 496 0002,120.50\n")

    page = manager.get(f"{url}mapping/")
    submit_form(manager, f"{url}mapping/")
    run_imports()

    assert "The examples in “Contact number” look like phone numbers" in text_of(page)
    assert fields_of(page)["column_2"] == "new:text"
    assert ContactImport.objects.get(status="Waiting").risks == []


def test_numbers_with_extensions_are_compared_if_the_mapping_follows_the_note(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    url = upload_text(manager, "external_id,Contact number\n1,+1 202 555 0123 x12\n2,+1 202 555 0199 x7\n")
    assert "The examples in “Contact number” look like phone numbers" in text_of(manager.get(f"{url}mapping/"))

    preview_and_confirm(manager, url, column_1="new:phone")
    suppress(shop.tenant, phone="+1 202 555 0123")
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id\n2\n"}


def test_approval_names_the_fields_that_its_lists_check(shop: LetterShop) -> None:
    ContactFieldFactory.create(tenant=shop.tenant, key="landline", type="phone")
    ContactFieldFactory.create(tenant=shop.tenant, key="contact_number")
    version = propose(shop.destination, contract=change_terms(get_terms(shop.destination), columns=["phone"]))

    page = shop.sign_in_as("Export administrators").get(f"/admin/exports/destinationcontract/{version.id}/change/")

    assert "Phone number lists check the phone fields (Phone, Landline), and text fields" in text_of(page)
    assert "the email fields" not in text_of(page)
