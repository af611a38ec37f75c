"""Start a fresh demo and take the screenshots for the README. `make pictures` runs this module."""

from typing import Final

from playwright.sync_api import Page, sync_playwright

from config.embedded.processes import PROJECT
from tests.support.browser.admin_examples import follow_admin_guides
from tests.support.browser.chromium import find_chromium
from tests.support.demo import running_demo

SCREENSHOTS: Final = PROJECT / "docs" / "pictures"


def take_screenshots(page: Page) -> None:
    """Save screenshots of the overview, the export list and two exports. `page` must start on the overview."""

    def save(name: str, height: int = 800) -> None:
        page.wait_for_load_state("networkidle")
        page.mouse.move(0, 0)
        page.screenshot(path=SCREENSHOTS / f"{name}.png", clip={"x": 0, "y": 0, "width": 1280, "height": height})

    overview = page.url
    page.locator("#demo").evaluate("card => card.remove()")  # not part of the product
    save("overview")
    page.get_by_role("link", name="Exports", exact=True).click()
    save("list")
    page.get_by_role("row").filter(has_text="Outcome unknown").get_by_role("link").first.click()
    save("export")

    page.goto(overview)
    page.get_by_role("button", name="Cancel too late").click()
    page.locator("#action-form button[type=submit]").click()
    page.locator(".notice", has_text="Too late to stop").first.wait_for()
    save("too-late", height=420)


def main() -> None:
    """Regenerate the README's screenshots."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit("Install Chromium first.")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox", "--disable-lcd-text"])
        with running_demo() as demo:
            take_screenshots(demo.sign_in(browser))
        follow_admin_guides(browser)


if __name__ == "__main__":
    main()
