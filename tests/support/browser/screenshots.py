"""Start a fresh demo and take the screenshots for the README. `make pictures` runs this module."""

from typing import Final

from playwright.sync_api import Page, sync_playwright

from config.embedded.processes import PROJECT
from tests.support.browser.chromium import find_chromium
from tests.support.demo import running_demo

SCREENSHOTS: Final = PROJECT / "docs" / "pictures"


def take_screenshots(page: Page) -> None:
    """Save screenshots of the overview, the export list and one export. `page` must start on the overview."""

    def save(name: str) -> None:
        page.wait_for_load_state("networkidle")
        page.mouse.move(0, 0)
        page.screenshot(path=SCREENSHOTS / f"{name}.png")

    page.locator("#demo").evaluate("card => card.remove()")  # not part of the product
    save("overview")
    page.get_by_role("link", name="Exports", exact=True).click()
    save("list")
    page.get_by_role("row").filter(has_text="Outcome unknown").get_by_role("link").first.click()
    save("export")


def main() -> None:
    """Regenerate the README's screenshots."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit("Install Chromium first.")
    with running_demo() as demo, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox", "--disable-lcd-text"])
        take_screenshots(demo.sign_in(browser))


if __name__ == "__main__":
    main()
