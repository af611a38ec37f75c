"""Lists that are copied from a spreadsheet or an email become separate values of a condition."""

from collections.abc import Callable
from typing import NamedTuple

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

COPY = """
([text, html]) => {
    document.addEventListener("copy", (event) => {
        event.clipboardData.setData("text/plain", text);
        if (html) event.clipboardData.setData("text/html", html);
        event.preventDefault();
    }, { once: true });
    document.execCommand("copy");
}
"""
"""Fills the clipboard. `navigator.clipboard.write()` would parse the HTML, whose styles the page's policy forbids."""
TWO_LINES = "Berlin, Hamburg\nBremen, Köln"
FOUR_VALUES = "Berlin, Hamburg, Bremen, Köln"


class Paste(NamedTuple):
    """The clipboard's text and HTML, and the input's value after pasting them."""

    text: str
    expected: str
    html: str = ""
    has_warning: bool = False


def as_table(*cells: str) -> str:
    rows = "".join(f'<tr><td style="color: black">{cell}</td></tr>' for cell in cells)
    return f"<style>td {{ border: 0 }}</style><table>{rows}</table>"


PASTES = (
    # Tables
    Paste("10115\r\n20457\r\n80331\r\n", "10115, 20457, 80331"),  # Excel ends each row with CRLF.
    Paste("10115\t20457\n\t80331", "10115, 20457, 80331"),  # Google Sheets does not end the last row.
    Paste(
        'Halle, Saale\nThe "Old" Town\nA & B, Ulm\n',
        '"Halle, Saale", "The ""Old"" Town", "A & B, Ulm"',
        as_table("<b>Halle</b>,\n  Saale", "The &quot;Old&quot; Town", "A &amp; B,&nbsp;Ulm"),
    ),
    Paste('"Bad\n""Ems"""\r\nBonn\r\n', '"Bad ""Ems""", Bonn'),
    Paste("Berlin,\nBonn\n", "Berlin, Bonn", as_table("Berlin,", "Bonn")),
    # Emails that have a table for their layout or their signature
    Paste(TWO_LINES, FOUR_VALUES, as_table("Berlin, Hamburg<br>Bremen, Köln"), has_warning=True),
    Paste(f"{TWO_LINES}\nPia", f"{FOUR_VALUES}, Pia", f"<p>{TWO_LINES}</p>{as_table('Pia')}", has_warning=True),
    # Other text
    Paste("Berlin, Bonn\r\n", "Berlin, Bonn"),
    Paste("Berlin, Bonn,\nKiel", "Berlin, Bonn, Kiel"),
    Paste("Berlin\n, Bonn\n, Kiel", "Berlin, Bonn, Kiel"),
    Paste('Berlin, "Halle,\nSaale",\nKiel', 'Berlin, "Halle, Saale", Kiel'),
    Paste('"Berlin\nBonn\nKiel', '"""Berlin", Bonn, Kiel'),  # A stray quote must not swallow the other values.
    Paste("Cities:\nBerlin, Bonn", "Cities:, Berlin, Bonn", has_warning=True),
    Paste("Berlin, Bad\nHomburg", "Berlin, Bad, Homburg", has_warning=True),
    Paste("Halle, Saale\tBonn", "Halle, Saale, Bonn", has_warning=True),
)


@pytest.fixture
def value(open_tab: Callable[..., BrowserTab], german_partner: GermanPartner) -> Locator:
    """Return the input of "City is none of" on an operator's "New export" page."""
    german_partner.change_contract(console_cancellation_seconds=0)
    tab = open_tab(UserFactory.create(tenants=[german_partner.tenant], role="Export operators"))
    page = tab.open(f"{EXPORTS}start/")
    press(page, "Add condition")
    condition = page.get_by_role("group", name="Condition 1")
    condition.get_by_label("Field").select_option(label="City")
    condition.get_by_label("Comparison").select_option(label="is none of")
    page.wait_for_load_state()
    return condition.get_by_role("textbox")


def paste(value: Locator, text: str, html: str = "") -> None:
    value.page.evaluate(COPY, [text, html])
    value.press("ControlOrMeta+v")


def find_warning(value: Locator) -> Locator:
    return value.page.get_by_role("alert").filter(has_text="Check the pasted values.")


def test_pasted_cells_and_the_typed_value_are_left_out(value: Locator, german_partner: GermanPartner) -> None:
    for city in ("Halle, Saale", "Kiel"):
        ContactFactory.create(tenant=german_partner.tenant, country="DE", city=city)
    value.fill("Kiel")

    paste(value, "Berlin\r\nHalle, Saale\r\n", as_table("Berlin", "Halle, Saale"))
    value.page.locator("#start").click()
    value.page.wait_for_url("**/change/")

    assert german_partner.receive(ExportJob.objects.get()) == ["bob"]


def test_cities_on_two_lines_of_an_email_are_left_out(value: Locator, german_partner: GermanPartner) -> None:
    for city in ("Bremen", "Köln"):
        ContactFactory.create(tenant=german_partner.tenant, country="DE", city=city)

    paste(value, "Berlin, Kiel\nBremen, Köln")
    value.page.locator("#start").click()
    value.page.wait_for_url("**/change/")

    assert german_partner.receive(ExportJob.objects.get()) == ["bob"]


def test_only_cells_and_quoted_values_keep_their_commas(value: Locator) -> None:
    for text, expected, html, has_warning in PASTES:
        value.clear()
        paste(value, text, html)
        expect(value).to_have_value(expected)
        assert find_warning(value).is_visible() is has_warning, text


def test_warning_lasts_as_long_as_the_doubtful_values(value: Locator) -> None:
    warning = find_warning(value)
    paste(value, TWO_LINES)
    expect(warning).to_be_visible()

    paste(value, "Berlin;Bonn\nKiel")
    value.page.get_by_text("one value looks like several").wait_for()  # The preview has been updated.
    expect(warning).to_be_visible()

    value.page.get_by_label("Comparison").select_option(label="is empty")
    expect(warning).to_be_hidden()
    value.page.get_by_label("Comparison").select_option(label="is none of")
    expect(warning).to_be_visible()

    value.select_text()
    paste(value, "Berlin\nBonn")
    expect(warning).to_be_hidden()


def test_cells_pasted_into_a_comparison_with_one_value_are_refused(value: Locator) -> None:
    value.page.get_by_label("Comparison").select_option(label="is not")
    value.fill("Kiel")
    value.press("Home")

    paste(value, "Berlin\tBonn\r\n")

    value.page.get_by_text("To name several, use “is none of”").wait_for()


@pytest.mark.soak_except("1280")
@pytest.mark.parametrize("width", [1280, 1366])
def test_four_pasted_cities_can_be_read_without_scrolling(value: Locator, width: int) -> None:
    value.page.set_viewport_size({"width": width, "height": 800})

    paste(value, "Frankfurt am Main, Bad Homburg\nDüsseldorf, Hamburg")

    expect(find_warning(value)).to_be_visible()
    assert value.evaluate("input => input.scrollWidth <= input.clientWidth")
