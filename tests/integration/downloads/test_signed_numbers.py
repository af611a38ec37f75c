"""In a file for a spreadsheet, a number stays a number, and everything else that could run is escaped."""

import csv

import pytest

from exports.contacts.store import save_contacts
from exports.transports.download.terms import DownloadTerms
from tests.support.constants import ALIASES
from tests.support.downloads import PrintShop
from tests.support.factories import ContactFieldFactory
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

COLUMNS = [
    "balance",
    {"field": "balance", "header": "plain", "format": "normalized"},
    {"field": "balance", "header": "joined", "joined_with": ["city"], "separator": "+"},
    "city",
]
CELLS = {
    "-12.50": ["-12.50", "-12.5", "'-12.50+-1", "'-1"],
    "+1,200": ["+1,200", "1200", "'+1,200+-1", "'-1"],
    "-$3": ["-$3", "-3", "'-$3+-1", "'-1"],
    "-USD 3": ["'-USD 3", "-3", "'-USD 3+-1", "'-1"],
    "-2+3": ["'-2+3", "", "'-2+3+-1", "'-1"],
    "=1": ["'=1", "", "'=1+-1", "'-1"],
}
"""The row of a contact by its balance. Its city is the text "-1"."""


def test_download_escapes_all_but_valid_numbers(local_worker: LocalWorker) -> None:
    only_ours = [{"field": "city", "values": ["-1"]}]
    shop = PrintShop.create(
        **DownloadTerms.suggested_terms, columns=COLUMNS, filters=only_ours, max_invalid_percent=100
    )
    field = ContactFieldFactory.create(tenant=shop.destination.tenant, key="balance", type="number")
    field.currency = "USD"
    field.save()
    contacts = {f"c{number}": {"balance": balance, "city": "-1"} for number, balance in enumerate(CELLS)}
    save_contacts(shop.destination.tenant_id, contacts)

    content = shop.download(shop.store(local_worker))

    _header, *rows = csv.reader(content.decode("utf-8-sig").splitlines())
    assert rows == list(CELLS.values())
