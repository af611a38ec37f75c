"""A call centre returns the outcomes of its calls. Only those who said "do not call" become objections."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.dev.partner import PartnerAccount
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_only_the_refusals_among_a_call_centres_outcomes_are_left_out(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, {"ann": {}, "bob": {}, "cy": {}}, columns=["external_id"])
    officer = shop.sign_in_as("Privacy officers")

    file = SimpleUploadedFile("calls.csv", b"external_id,Outcome\nann,Pledged\nbob,Do not  call\ncy,No answer\n")
    only = {"only_column": "outcome", "only_values": "DO NOT CALL"}
    page = submit_form(officer, "/admin/imports/objections/new/", file=file, **only)["Location"]
    run_imports()
    assert "Other rows: 2." in text_of(officer.get(page))
    submit_form(officer, page, action="confirm")
    run_imports()
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id\nann\ncy\n"}
