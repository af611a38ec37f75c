"""Cells that are copied from a spreadsheet become separate values of a condition."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Locator, expect

from exports.models import ExportJob
from tests.support.browser.steps import press
from tests.support.browser.tab import BrowserTab
from tests.support.console.pages import EXPORTS
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, UserFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PASTED = {
    "10115\r\n20457\r\n80331\r\n": "10115, 20457, 80331",  # Excel ends each row with CRLF.
    "10115\t20457\n\t80331": "10115, 20457, 80331",  # Google Sheets does not end the last row.
    'Halle, Saale\nThe "Old" Town\n': '"Halle, Saale", "The ""Old"" Town"',
    '"Bad\n""Ems"""\r\nBonn\r\n': '"Bad ""Ems""", Bonn',
    "Berlin, Bonn\r\n": "Berlin, Bonn",
    "Berlin, Bonn,\nKiel": "Berlin, Bonn, Kiel",
}
"""The input's value for each text on the clipboard."""


@pytest.fixture
def value(open_tab: Callable[..., BrowserTab], german_partner: GermanPartner) -> Locator:
    """Return the input of "City is none of" on an operator's "New export" page."""
    german_partner.change_contract(console_cancellation_seconds=0)
    tab = open_tab(UserFactory.create(tenants=[german_partner.tenant], role="Export operators"))
    tab.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page = tab.open(f"{EXPORTS}start/")
    press(page, "Add condition")
    condition = page.get_by_role("group", name="Condition 1")
    condition.get_by_label("Field").select_option(label="City")
    condition.get_by_label("Comparison").select_option(label="is none of")
    page.wait_for_load_state()
    return condition.get_by_role("textbox")


def paste(value: Locator, text: str) -> None:
    value.page.evaluate("text => navigator.clipboard.writeText(text)", text)
    value.press("ControlOrMeta+v")


def test_pasted_cells_and_the_typed_value_are_left_out(value: Locator, german_partner: GermanPartner) -> None:
    for city in ("Halle, Saale", "Kiel"):
        ContactFactory.create(tenant=german_partner.tenant, country="DE", city=city)
    value.fill("Kiel")

    paste(value, "Berlin\r\nHalle, Saale\r\n")
    value.page.locator("#start").click()
    value.page.wait_for_url("**/change/")

    assert german_partner.receive(ExportJob.objects.get()) == ["bob"]


def test_only_several_cells_are_separated(value: Locator) -> None:
    for text, expected in PASTED.items():
        value.clear()
        paste(value, text)
        expect(value).to_have_value(expected)


def test_cells_pasted_into_a_comparison_with_one_value_get_a_note(value: Locator) -> None:
    value.page.get_by_label("Comparison").select_option(label="is not")
    value.fill("Kiel")
    value.press("Home")

    paste(value, "Berlin\tBonn\r\n")

    value.page.get_by_text("“Berlin, Bonn, Kiel” counts as one value").wait_for()
