"""A contact manager uploads a file, checks its columns and confirms the preview. Partners then get its contacts."""

from datetime import date

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.dev.partner import PartnerAccount
from tests.support.console.pages import submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import preview_and_confirm, run_imports
from tests.support.letter_shop import LetterShop
from tests.support.samples import xlsx_file
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def upload(shop: LetterShop, name: str, content: bytes) -> None:
    manager = shop.sign_in_as("Contact managers")
    response = submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile(name, content), mode="merge")
    run_imports()
    preview_and_confirm(manager, response["Location"].removesuffix("mapping/"))


def test_contacts_in_a_csv_file_reach_the_partner(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id", "family_name", "email"])

    upload(shop, "crm.csv", "ID;E-mail;Last name\r\n1;ann@example.org;Öst\r\n2;bob@example.org;Lee, Jr.\r\n".encode())
    shop.export()

    expected = 'external_id,family_name,email\n1,Öst,ann@example.org\n2,"Lee, Jr.",bob@example.org\n'
    assert shop.read_files() == {"contacts-1.csv": expected.encode()}


def test_contacts_in_an_excel_workbook_reach_the_partner(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id", "birthday"])

    upload(shop, "crm.xlsx", xlsx_file([["ID", "Birthday"], [1, date(1984, 2, 29)], [2, date(2007, 6, 5)]]))
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,birthday\n1,1984-02-29\n2,2007-06-05\n"}
