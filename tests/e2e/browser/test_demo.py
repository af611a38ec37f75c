"""Follow each demo scenario in a browser, starting from the console's overview page."""

import pytest
from playwright.sync_api import Browser, Page

from tests.support.demo import Demo, running_demo


def start(page: Page, demo: Demo, scenario: str, action: str = "") -> None:
    page.goto(demo.url)
    page.get_by_role("button", name=scenario).click()
    if action:
        page.get_by_role("link", name=action, exact=True).click()
        page.wait_for_load_state()
    if "reauthenticate" in page.url:
        page.get_by_label("Password").fill(demo.password)
        page.get_by_role("button", name="Confirm").click()


def submit(page: Page, expected: str, **values: str) -> None:
    for label, value in values.items():
        page.get_by_label(label).fill(value)
    page.locator("#action-form button[type=submit]").click()
    page.locator(".notice", has_text=expected).first.wait_for(timeout=60_000)


def follow_scenarios(page: Page, demo: Demo) -> None:
    start(page, demo, "Cancel a queued export", "Cancel")
    submit(page, "Cancelled before it started.")

    start(page, demo, "Stop a running export")
    submit(page, "Stop requested in time.")
    page.locator("#badge", has_text="Stopped").wait_for(timeout=60_000)
    assert not list(demo.directory.glob("partner/schneckenpost/*.csv"))

    start(page, demo, "Cancel too late")
    submit(page, "Too late to stop")

    start(page, demo, "Download a file", "Download")
    with page.expect_download() as download:
        page.get_by_role("button", name="Download the file").click()
    assert download.value.path().read_text().startswith("external_id,given_name")

    start(page, demo, "Replace a failure", "Replace")
    page.get_by_label("Reason").fill("The contract is fixed.")
    page.locator("#action-form button[type=submit]").click()
    page.get_by_role("button", name="Send now").click()
    page.locator(".notice", has_text="Delivered.").first.wait_for(timeout=60_000)
    assert len(list(demo.directory.glob("partner/treuhaus/*.csv"))) == 1

    start(page, demo, "Reconcile an outcome", "Reconcile")
    page.get_by_label("It arrived").check()
    submit(page, "root confirmed it", reference="Ticket 7", reason="Confirmed by phone.")

    start(page, demo, "Correct a record")
    submit(page, "root recorded that it did not arrive", reference="Ticket 8", reason="Lost at the partner.")


@pytest.mark.soak
def test_every_demo_scenario_ends_with_the_expected_outcome(chromium: Browser) -> None:
    with running_demo() as demo:
        follow_scenarios(demo.sign_in(chromium), demo)
