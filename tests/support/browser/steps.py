"""Common steps in the console. They need only a browser, so they also work outside pytest."""

import re

from playwright.sync_api import Page


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()
    page.wait_for_load_state()  # A click returns while the next page is still being parsed.


def navigate(page: Page, section: str, link: str) -> None:
    page.get_by_role("navigation", name="Console").get_by_role("link", name=section, exact=True).click()
    page.get_by_role("link", name=link).first.click()
    page.wait_for_load_state()  # Until its script has run, a form does not react to input.


def approve_contract(page: Page) -> None:
    page.get_by_role("button", name="Approve").wait_for()
    page.get_by_label("Reason").fill("Matches the agreement")
    press(page, "Approve")
    page.get_by_text("is in force").wait_for()


def run_again(page: Page) -> None:
    """Open "New export" from a delivered export's page."""
    page.get_by_text("More", exact=True).click()
    page.get_by_role("link", name="Run again").click()
    page.wait_for_load_state()


def wait_for_banner(page: Page, heading: str, timeout_ms: int | None = None) -> None:
    """Wait until the banner on a page about an export has exactly this heading."""
    page.locator("#state").get_by_role("heading", name=heading, exact=True).wait_for(timeout=timeout_ms)


def enter_answer(page: Page, answer: str, source: str) -> None:
    """Select the partner's answer on "Reconcile" or "Correct", and say who gave it."""
    page.get_by_role("radio", name=answer).first.check()
    page.get_by_label("Who told you?").fill(source)


def choose_everyone(page: Page) -> None:
    page.get_by_label("Everyone whom the contract selects").check()


def send_rows(page: Page) -> None:
    """Start the export on "New export", once its button names the number of rows."""
    page.get_by_role("button", name=re.compile(r"^Send .+ rows?$")).click()


def send_second_file(page: Page) -> None:
    send_rows(page)
    press(page, "Send a second file")
