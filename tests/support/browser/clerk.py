"""Reads and uses a page as a clerk does."""

from exports.support.program import BASE_DIR
from tests.support.browser.tab import BrowserTab
from tests.support.console.text_rules import find_protocol_terms

PICTURES = BASE_DIR / "test-artifacts" / "clerk"


def look(tab: BrowserTab, name: str, *sentences: str) -> None:
    """Check that a page shows `sentences`, fits a phone and has only plain words, and save its pictures."""
    page = tab.page
    tab.check_accessibility(name)
    for width in (390, 1440):
        page.set_viewport_size({"width": width, "height": 700})
        page.screenshot(path=PICTURES / f"{name}-{width}.png", full_page=True)
        assert page.evaluate("document.documentElement.scrollWidth") <= width, name
    assert find_protocol_terms(page.content()) == []
    text = tab.text()
    assert [sentence for sentence in sentences if sentence not in text] == [], text


def press(tab: BrowserTab, button: str) -> None:
    with tab.page.expect_navigation():
        tab.page.get_by_role("button", name=button, exact=True).first.click()
