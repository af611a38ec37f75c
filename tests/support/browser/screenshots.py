"""Takes the pictures for the README and the guides. `make pictures` runs this module.

To add a picture, call `camera.save()` in a scene. To run only some scenes, name them: `make pictures ARGS=readme`.
"""

import sys
from collections.abc import Sequence
from typing import Final

from playwright.sync_api import Browser, sync_playwright

from tests.support.browser import guide_examples
from tests.support.browser.admin_examples import follow_admin_guides
from tests.support.browser.camera import PICTURES
from tests.support.browser.chromium import find_chromium
from tests.support.demo import Demo, running_demo


def show_demo(demo: Demo, browser: Browser) -> None:
    """Save screenshots of the overview, the export list and two exports."""
    page = demo.sign_in(browser)

    def save(name: str, height: int = 800) -> None:
        page.wait_for_load_state("networkidle")
        page.mouse.move(0, 0)
        page.screenshot(path=PICTURES / f"{name}.png", clip={"x": 0, "y": 0, "width": 1280, "height": height})

    page.locator("#demo").evaluate("card => card.remove()")  # not part of the product
    save("overview")
    page.get_by_role("link", name="Exports", exact=True).click()
    save("list")
    page.get_by_role("row").filter(has_text="Outcome unknown").get_by_role("link").first.click()
    save("export")

    page.goto(demo.url)
    page.get_by_role("button", name="Cancel too late").click()
    page.locator("#action-form button[type=submit]").click()
    page.locator(".notice", has_text="Too late to stop").first.wait_for()
    save("too-late", height=420)


DEMO_SCENES: Final = {
    "readme": show_demo,  # First, because the other scenes add to the demo's data.
    "problems": guide_examples.resolve_problems,
    "guides": guide_examples.follow_guides,
}
SCENES: Final = (*DEMO_SCENES, "admin")


def main(names: Sequence[str]) -> None:
    if not set(names) <= set(SCENES):
        raise SystemExit(f"The scenes are: {', '.join(SCENES)}.")
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit("Install Chromium first.")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox", "--disable-lcd-text"])
        if scenes := [scene for name, scene in DEMO_SCENES.items() if name in names]:
            with running_demo() as demo:
                for scene in scenes:
                    scene(demo, browser)
                    for context in browser.contexts:  # Open pages refresh themselves.
                        context.close()
        if "admin" in names:
            follow_admin_guides(browser)


if __name__ == "__main__":
    main(sys.argv[1:] or SCENES)
