"""Tests that the console tells who got a person's data and who allowed it, and keeps colleagues' names from her."""

import csv

import pytest

from exports.models import AuditEntry, Contact
from tests.support.console.pages import search_and_submit
from tests.support.factories import ContractDecisionFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, send_from_console
from tests.support.people import post
from tests.support.privacy import suppress

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


@pytest.fixture
def shop(partner, local_worker):
    """Return a partner whose contract Paula has approved, and to which Oscar has sent a file."""
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, purposes=["marketing_post"])
    ContractDecisionFactory.create(contract=shop.destination.active_contract, decided_by="user:paula")
    send_from_console(shop.sign_in_as("Export operators", username="oscar"), shop.destination, local_worker)
    return shop


@pytest.mark.parametrize("page", ["contact", "request"])
def test_list_and_its_download_say_who_allowed_each_file(shop, page):
    officer = shop.sign_in_as("Privacy officers")
    url = f"/admin/contacts/{Contact.objects.get(external_id='ann').id}/"
    if page == "request":
        url = f"/admin/privacy-requests/{suppress(shop.tenant, external_id='ann').id}/"

    shown = " ".join(officer.get(url).content.decode().split())
    download = officer.post(url, {"download": "yes"}).content.decode("utf-8-sig")

    for text in ("Marketing by post", "version 1, approved by paula", "Started by oscar", "contacts-1.csv"):
        assert text in shown
    assert "Download disclosure list" in shown
    (row,) = csv.DictReader(download.splitlines())
    assert list(row.items())[1:] == [
        ("Recipient", "Letter shop"),
        ("Delivery", "Delivered"),
        ("Data", "external_id, email"),
        ("Purposes", "Marketing by post"),
        ("Contract version", "1"),
        ("Approved by", "paula"),
        ("Started by", "oscar"),
        ("File name", "contacts-1.csv"),
    ]
    assert AuditEntry.objects.filter(action="Downloaded disclosure records").count() == 1


def test_persons_own_download_has_the_purposes_and_names_no_colleague(shop):
    suppress(shop.tenant, external_id="ann")

    page = search_and_submit(shop.sign_in_as("Privacy officers", username="petra"), {"external_id": "ann"})
    answer = post(shop, "privacy-requests/personal-data/", external_id="ann")

    assert "<td>Marketing by post</td>" in page.content.decode()
    assert [each["purposes"] for each in answer.json()["disclosures"]] == [["marketing_post"]]
    for colleague in (b"paula", b"oscar", b"dora", b"petra"):
        assert colleague not in page.content + answer.content
